//! Simplifies operations and configurations for shrinking.

use crate::{IsrModel, Operation, Settings};
use highwater_engine::model::Operation as _;
use highwater_invariants::{AckLevel, KeyId, NodeId, NodeSet, ReadLevel, ValueId};
use highwater_ticks::number_of;

/// Complexity of a scenario, apart from its length.
pub(super) fn complexity(model: &IsrModel, operations: &[Operation]) -> u64 {
    operations.iter().map(complexity_of).sum::<u64>() * 64 + settings_complexity(&model.settings)
}

fn complexity_of(operation: &Operation) -> u64 {
    let of_fields = match *operation {
        Operation::Write { ack, .. } | Operation::Submit { ack, .. } => match ack {
            AckLevel::AllIsr => 0,
            AckLevel::Leader => 1,
            AckLevel::None | AckLevel::Quorum => 2,
        },
        Operation::Read { node, .. } => node.is_some().into(),
        Operation::SetReplicaSlow { slow, .. } => (!slow).into(),
        Operation::Crash { lose_unfsynced, .. } => 2 * u64::from(lose_unfsynced),
        Operation::DropMessage { message }
        | Operation::DuplicateMessage { message }
        | Operation::ReorderMessage { message } => message as u64,
        Operation::DelayMessage { message, ticks } => message as u64 + ticks,
        _ => 0,
    };
    Operation::ROWS[operation.kind().0].complexity + of_fields
}

/// Adds simpler operations that may replace `operation`, the simplest first.
pub(super) fn simplify(operation: Operation, simpler: &mut Vec<Operation>) {
    let write = |key, value, ack| Operation::Write { key, value, ack };
    let crash = |node| Operation::Crash { node, lose_unfsynced: false };
    // The first message, and the one before `message`.
    let earlier = |message: usize| message.checked_sub(1).into_iter().flat_map(|it| [0, it]);
    match operation {
        Operation::Write { key, value, .. } => {
            simpler.extend([AckLevel::AllIsr, AckLevel::Leader].map(|ack| write(key, value, ack)));
        }
        Operation::Submit { key, value, ack } => simpler.extend([
            write(key, value, AckLevel::AllIsr),
            write(key, value, ack),
            Operation::Submit { key, value, ack: AckLevel::AllIsr },
        ]),
        Operation::Read { key, .. } | Operation::LeaseRead { key, .. } => {
            simpler.push(Operation::Read { key, level: ReadLevel::Linearizable, node: None });
        }
        Operation::SetReplicaSlow { node, slow: false } | Operation::Restart { node } => {
            simpler.push(Operation::Heal { node });
        }
        Operation::Crash { node, .. } => simpler.push(crash(node)),
        Operation::Isolate { node } => {
            simpler.extend([Operation::SetReplicaSlow { node, slow: true }, crash(node)]);
        }
        Operation::DropMessage { message } => {
            simpler.extend(earlier(message).map(|message| Operation::DropMessage { message }));
        }
        Operation::DuplicateMessage { message } => {
            simpler.push(Operation::DropMessage { message });
            simpler.extend(earlier(message).map(|message| Operation::DuplicateMessage { message }));
        }
        Operation::ReorderMessage { message } => {
            simpler.push(Operation::DropMessage { message });
            simpler.extend(earlier(message).map(|message| Operation::ReorderMessage { message }));
        }
        Operation::DelayMessage { message, ticks } => simpler.extend([
            Operation::DropMessage { message },
            Operation::DelayMessage { message: 0, ticks },
            Operation::DelayMessage { message, ticks: 1 },
        ]),
        _ => {}
    }
    simpler.push(Operation::Tick);
    simpler.retain(|other| complexity_of(other) < complexity_of(&operation));
}

/// The explicit form of the recovery phase: restart and reconnect everything, then write.
pub(super) fn written_out_recovery(settings: &Settings) -> Vec<Operation> {
    let nodes = || NodeSet::first(settings.nodes).iter();
    let mut operations: Vec<_> = nodes().map(|node| Operation::Restart { node }).collect();
    // Healing lets a follower catch up if it restarted before its leader.
    operations.extend(nodes().map(|node| Operation::Heal { node }));
    operations.extend(nodes().map(|node| Operation::SetReplicaSlow { node, slow: false }));
    let (key, value) = (Settings::PROBE_KEY, Settings::PROBE_VALUE);
    let write = Operation::Write { key, value, ack: AckLevel::AllIsr };
    operations.extend([write, Operation::Tick, Operation::RunUntilIdle].repeat(4));
    operations
}

/// Each replaces one number by its default.
const SIMPLER: [fn(&mut Settings, &Settings); 8] = [
    |it, usual| it.leader = usual.leader,
    |it, usual| it.min_insync_replicas = usual.min_insync_replicas.min(it.nodes),
    |it, usual| it.replica_lag_timeout_ticks = usual.replica_lag_timeout_ticks,
    |it, usual| it.log_retention_entries = usual.log_retention_entries,
    |it, usual| it.replication_delay_ticks = usual.replication_delay_ticks,
    |it, usual| it.ack_timeout_ticks = usual.ack_timeout_ticks,
    |it, usual| it.lease_duration_ticks = usual.lease_duration_ticks,
    |it, usual| it.seed = usual.seed,
];

fn with_defaults(mut settings: Settings, changes: &[fn(&mut Settings, &Settings)]) -> Settings {
    for change in changes {
        change(&mut settings, &Settings::DEFAULTS);
    }
    settings
}

/// Simpler configurations. The first resets all settings but the leader to their defaults. The others each reset one
/// setting.
pub(super) fn settings(settings: &Settings) -> impl Iterator<Item = Settings> {
    let all_then_one = std::iter::once(&SIMPLER[1..]).chain(SIMPLER.chunks(1));
    let simpler = all_then_one.map(|changes| with_defaults(*settings, changes));
    simpler.filter(|one| settings_complexity(one) < settings_complexity(settings))
}

/// Complexity of a configuration: mainly its number of nodes, then the number of settings that differ from the
/// defaults.
fn settings_complexity(settings: &Settings) -> u64 {
    let differs = |change: &&[_]| with_defaults(*settings, change) != *settings;
    settings.nodes as u64 * 8 + SIMPLER.chunks(1).filter(differs).count() as u64
}

/// Removes a node and its operations from a scenario. Later nodes move up.
pub(super) fn without_node(
    settings: &Settings,
    operations: &[Operation],
    node: usize,
) -> Option<(Settings, Vec<Operation>)> {
    let nodes = settings.nodes - 1;
    if nodes < 2 || node == settings.leader.index() || node >= settings.nodes {
        return None;
    }
    let moved = |other: NodeId| match other.index() {
        index if index == node => None,
        index => Some(NodeId::new(index - usize::from(index > node))),
    };
    let smaller = Settings {
        nodes,
        leader: moved(settings.leader)?,
        min_insync_replicas: settings.min_insync_replicas.min(nodes),
        ..*settings
    };
    let moved = operations.iter().filter_map(|it| it.renamed(moved, |key| key, |value| value));
    Some((smaller, moved.collect()))
}

/// Renumbers nodes, keys and values in order of first use.
pub(super) fn renamed(settings: &Settings, operations: &[Operation]) -> (Settings, Vec<Operation>) {
    let mut nodes = vec![settings.leader];
    let mut keys = Vec::new();
    let mut values = Vec::new();
    let renamed = operations.iter().filter_map(|operation| {
        operation.renamed(
            |node| Some(NodeId::new(number_of(node, &mut nodes))),
            |key| KeyId(number_of(key, &mut keys) as u16),
            |value| ValueId::from_index(number_of(value, &mut values)).unwrap_or(value),
        )
    });
    let operations = renamed.collect();
    (Settings { leader: NodeId::new(0), ..*settings }, operations)
}

/// Merges operations that only advance time.
pub(super) fn merged(first: Operation, second: Operation) -> Option<Operation> {
    let is_time = |it| matches!(it, Operation::Tick | Operation::RunUntilIdle);
    (is_time(first) && is_time(second)).then_some(Operation::RunUntilIdle)
}
