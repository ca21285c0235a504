//! The operations of a scenario, and their simpler replacements for shrinking.

use crate::raft::prelude::*;

operations! {
    /// An operation of a client, a step of time, or a fault. Each row ends with its weight in random runs, and its
    /// complexity for shrinking.
    ///
    /// Nodes are numbered from 1. Messages in flight are numbered from 0, in the order of their arrival.
    #[derive(Copy)]
    pub enum Op: (u32, u64) {
        /// A client writes at a node that believes it leads, and waits until a quorum has the write.
        Write "write k{key}=v{value} at {node}" { node: NodeId as ByNumber, key: u8, value: u8 } = (24, 10),
        /// A client reads at level LINEARIZABLE at a node that believes it leads, and waits until a quorum confirms the
        /// leader.
        Read "linearizable read of k{key} at {node}" { node: NodeId as ByNumber, key: u8 } = (16, 40),
        /// A client reads at level LEADER at a node that believes it leads, and is answered at once.
        ReadAtOnce "leader read of k{key} at {node}" { node: NodeId as ByNumber, key: u8 } = (2, 40),
        /// A tick passes: due messages arrive, leaders send heartbeats, clients are answered.
        Tick = (160, 0),
        /// A node has not heard from a leader for too long, and stands for election.
        TimeOut "{node} stands for election" { node: NodeId as ByNumber } = (2, 10),
        /// A node goes down.
        Crash "crash {node}" { node: NodeId as ByNumber } = (1, 20),
        /// A node that is down restarts.
        Restart "restart {node}" { node: NodeId as ByNumber } = (8, 40),
        /// A node is cut off from all others.
        Isolate "isolate {node}" { node: NodeId as ByNumber } = (1, 20),
        /// All links of a node are healed.
        Heal "heal {node}" { node: NodeId as ByNumber } = (6, 40),
        /// A message in flight is lost.
        DropMessage "lose message {nth}" { nth: u8 } = (1, 30),
        /// A message in flight will arrive twice.
        DuplicateMessage "copy message {nth}" { nth: u8 } = (1, 40),
        /// A message in flight takes longer.
        DelayMessage "hold message {nth} back for {ticks} ticks" { nth: u8, ticks: u8 } = (1, 40),
        /// The next message overtakes a message in flight.
        ReorderMessage "let a message overtake message {nth}" { nth: u8 } = (1, 40),
        /// The link from a node to a peer is cut, in this direction only.
        CutLink "cut the link from {node} to {peer}" { node: NodeId as ByNumber, peer: NodeId as ByNumber } = (1, 40),
        /// The link from a node to a peer is healed, in this direction only.
        HealLink "heal the link from {node} to {peer}" { node: NodeId as ByNumber, peer: NodeId as ByNumber } = (2, 40),
        /// Time passes while faults persist, long enough for every node to stand for election twice.
        Wait "wait, whatever is broken" = (1, 40),
        /// Faults stop: all nodes restart, all links heal, and time passes until all logs are equal.
        Recover = (1, 40),
    }
}

has_fields!(Op);

/// Complexity of a scenario, apart from its length.
pub(super) fn complexity(model: &RaftModel, operations: &[Op]) -> u64 {
    let Settings { nodes, heartbeat_interval_ticks, network_delay_ticks, .. } = model.settings;
    let numbers = nodes as u64 + heartbeat_interval_ticks + network_delay_ticks;
    operations.iter().copied().map(weight).sum::<u64>() * 64 + numbers
}

/// Complexity of an operation: that of its kind, plus message positions and delays. Nodes and keys do not count.
fn weight(operation: Op) -> u64 {
    Op::ROWS[operation.kind().0].1 + operation.sum(|field| matches!(field, "nth" | "ticks"))
}

/// Adds simpler replacements for `operation`, to try when shrinking.
pub(super) fn simplify(operation: Op, simpler: &mut Vec<Op>) {
    simpler.push(Op::Tick);
    match operation {
        Op::CutLink { node, peer } => {
            simpler.extend([node, peer].map(|node| Op::Isolate { node }));
        }
        Op::HealLink { node, peer } => {
            simpler.extend([node, peer].map(|node| Op::Heal { node }));
        }
        Op::DropMessage { nth } => {
            simpler.extend((0..nth).map(|nth| Op::DropMessage { nth }));
        }
        Op::DelayMessage { nth, ticks } => {
            simpler.push(Op::DropMessage { nth });
            simpler.extend((1..ticks).map(|ticks| Op::DelayMessage { nth, ticks }));
            simpler.extend((0..nth).map(|nth| Op::DelayMessage { nth, ticks }));
        }
        _ => {}
    }
    simpler.retain(|other| weight(*other) < weight(operation));
}

/// The same operations with nodes and values numbered in the order of their first use.
pub(super) fn renumbered(operations: &[Op]) -> Vec<Op> {
    let mut renamed = renamed(operations, 0);
    let writes = renamed.iter_mut().filter_map(|operation| match operation {
        Op::Write { value, .. } => Some(value),
        _ => None,
    });
    writes.zip(1..).for_each(|(value, number)| *value = number);
    renamed
}

pub(super) fn smaller_cluster(
    model: &RaftModel,
    operations: &[Op],
    node: usize,
) -> Option<(RaftModel, Vec<Op>)> {
    let nodes = model.settings.nodes.checked_sub(1).filter(|&nodes| nodes >= 3)?;
    let settings = Settings { nodes, ..model.settings };
    Some((RaftModel { settings, ..*model }, without_node(operations, node)))
}
