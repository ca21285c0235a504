//! The operations, one per row, the names of levels and values, and simpler replacements for shrinking.

use crate::wal::prelude::*;
use std::fmt;
use std::num::NonZeroU16;

/// The requested ack level.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub enum WalAck {
    /// The record is on the primary's disk.
    Leader,
    /// The record is also on the disks of all synchronous standbys.
    Quorum,
}

impl fmt::Debug for WalAck {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(["LEADER", "QUORUM"][*self as usize])
    }
}

impl Field for WalAck {
    fn number(&self) -> u64 {
        *self as u64 * 2
    }
}

/// Values are distinct for this many timelines, and for this many LSNs in each.
const VALUES: u32 = 255;

/// The value written at an LSN of a timeline. Values repeat after [`VALUES`] LSNs, and after [`VALUES`] timelines.
pub(super) fn value_at(lsn: Offset, timeline: LeaderEpoch) -> ValueId {
    let place = |number: u32| number.saturating_sub(1) % VALUES;
    let index = place(timeline.0) * VALUES + place(lsn.0);
    // The index is always valid.
    ValueId::from_index(index as usize).unwrap_or(ValueId(NonZeroU16::MIN))
}

/// The name of a value: `b3` is written at LSN 3 of the second timeline.
pub(super) fn value_in_words(value: ValueId) -> String {
    let (timeline, lsn) = (value.index() as u32 / VALUES, value.index() as u32 % VALUES + 1);
    let letter = char::from(b'a' + (timeline % 26) as u8);
    let round = timeline / 26;
    if round == 0 { format!("{letter}{lsn}") } else { format!("{letter}{round}-{lsn}") }
}

/// As in `k0=a1`.
pub(super) fn record_in_words(record: Entry) -> String {
    format!("k{}={}", record.key().0, value_in_words(record.value()))
}

operations! {
    /// An operation of a client or an operator, or a fault. Each row ends with its weight in random runs, and its
    /// complexity for shrinking.
    ///
    /// Each write has a new value. Messages in flight are numbered from 0, in the order of their arrival.
    #[derive(Copy, PartialOrd, Ord)]
    pub enum Op: (u32, u64) {
        /// a client writes, and nothing else happens until it has its answer
        Write "a client writes {key} at {ack}" { key: KeyId as ByName, ack: WalAck } = (4, 0),
        /// a client writes at QUORUM, and other things happen while it waits
        Submit "a client writes {key} at QUORUM, and waits" { key: KeyId as ByName } = (2, 4),
        /// a client reads at one node
        Read "a client reads {key} at {node}" { key: KeyId as ByName, node: NodeId as ByName } = (1, 0),
        /// one tick: due messages arrive
        Tick "a tick goes by" = (12, 0),
        /// time passes until no message is in flight
        RunUntilIdle "time goes by until nothing is in flight" = (4, 1),
        /// an operator makes a standby the primary of a new timeline
        Promote "{node} is promoted" { node: NodeId as ByName } = (5, 0),
        /// a node flushes its log
        Fsync "{node} flushes its log" { node: NodeId as ByName } = (1, 0),
        /// a node goes down; with `lose_unfsynced` it loses its unflushed records
        Crash "{node} crashes; loses what is not flushed: {lose_unfsynced}" { node: NodeId as ByName, lose_unfsynced: bool } = (3, 0),
        /// a node that is down starts again
        Restart "{node} restarts" { node: NodeId as ByName } = (5, 0),
        /// a node is cut off from all others
        Isolate "{node} is cut off" { node: NodeId as ByName } = (3, 0),
        /// a node is connected to all others
        Heal "{node} is connected again" { node: NodeId as ByName } = (5, 0),
        /// the network loses a message
        DropMessage "message #{nth} is lost" { nth: u16 } = (1, 16),
        /// the network delivers a message twice
        DuplicateMessage "message #{nth} will arrive twice" { nth: u16 } = (1, 16),
        /// the network delivers a message later
        DelayMessage "message #{nth} is {ticks} ticks late" { nth: u16, ticks: u16 } = (1, 16),
        /// the network delivers the next message before this one
        ReorderMessage "message #{nth} is overtaken by the next one" { nth: u16 } = (1, 16),
        /// messages from one node to another are lost from now on
        CutLink "messages from {node} to {peer} are lost from now on" { node: NodeId as ByName, peer: NodeId as ByName } = (1, 16),
        /// messages from one node to another arrive again
        HealLink "messages from {node} to {peer} arrive again" { node: NodeId as ByName, peer: NodeId as ByName } = (2, 16),
    }
}

has_fields!(Op);

/// Complexity of a scenario, apart from its length: its parameters, and the kinds and fields of its operations.
pub(super) fn complexity(model: &WalModel, operations: &[Op]) -> u64 {
    let parameters = model.parameters();
    let numbers = parameters.iter().filter_map(|it| it.get(model).as_u64());
    let is_counted = |field: &str| !matches!(field, "node" | "peer");
    let operations = operations.iter().map(|it| Op::ROWS[it.kind().0].1 + it.sum(is_counted));
    operations.sum::<u64>() * 64 + numbers.sum::<u64>()
}

/// Adds simpler replacements for an operation, to try when shrinking.
pub(super) fn simplify(operation: Op, simpler: &mut Vec<Op>) {
    let first = KeyId(0);
    match operation {
        Op::Write { key, ack } => {
            if ack == WalAck::Quorum {
                simpler.push(Op::Write { key: first, ack: WalAck::Leader });
            }
            if key != first {
                simpler.push(Op::Write { key: first, ack });
            }
        }
        Op::Submit { .. } => {
            let write = |ack| Op::Write { key: first, ack };
            simpler.extend([write(WalAck::Leader), write(WalAck::Quorum)]);
            simpler.push(Op::Submit { key: first });
        }
        Op::RunUntilIdle => simpler.push(Op::Tick),
        Op::Crash { node, lose_unfsynced: true } => {
            simpler.push(Op::Crash { node, lose_unfsynced: false });
        }
        Op::DelayMessage { nth, ticks } => {
            simpler.push(Op::ReorderMessage { nth });
            simpler.extend((1..ticks).map(|ticks| Op::DelayMessage { nth, ticks }));
            simpler.extend((0..nth).map(|nth| Op::DelayMessage { nth, ticks }));
        }
        Op::DropMessage { nth } => simpler.extend((0..nth).map(|nth| Op::DropMessage { nth })),
        Op::DuplicateMessage { nth } => {
            simpler.extend((0..nth).map(|nth| Op::DuplicateMessage { nth }));
        }
        Op::ReorderMessage { nth } => {
            simpler.extend((0..nth).map(|nth| Op::ReorderMessage { nth }));
        }
        _ => {}
    }
}

/// Keeps the first node, because it starts as primary.
pub(super) fn smaller_cluster(
    model: &WalModel,
    operations: &[Op],
    node: usize,
) -> Option<(WalModel, Vec<Op>)> {
    let mut smaller = (node > 0).then_some(*model)?;
    smaller.settings.nodes -= 1;
    smaller.synchronous_standbys -= usize::from(node <= model.synchronous_standbys);
    Some((smaller, without_node(operations, node)))
}

/// Merges operations that only advance time.
pub(super) fn merged(first: Op, second: Op) -> Option<Op> {
    let is_time = |it| matches!(it, Op::Tick | Op::RunUntilIdle);
    (is_time(first) && is_time(second)).then_some(Op::RunUntilIdle)
}
