//! The operations of a scenario, one per row, and their simpler replacements for shrinking.

use crate::async_primary::prelude::*;

operations! {
    /// An operation of a client or an operator, or a fault. Each row ends with its weight in random runs, and its
    /// complexity for shrinking.
    ///
    /// Each write has a new value, starting with `v1`. Writes have no ack level, because both levels behave alike. The
    /// messages in flight to each node are numbered from 0.
    #[derive(Copy)]
    pub enum Op: (u32, u64) {
        /// write a new value at the primary, which answers at once
        Write "write k{key}" { key: u8 } = (12, 1),
        /// read at any node that is up
        Read "read k{key} at {node}" { node: NodeId as ByNumber, key: u8 } = (2, 2),
        /// one tick: deliver due messages
        Tick "tick" = (12, 0),
        /// tick until all nodes are idle
        RunUntilIdle "run until idle" = (3, 1),
        /// sync a node's data to disk
        Fsync "fsync {node}" { node: NodeId as ByNumber } = (3, 3),
        /// take a node down; it keeps all its data
        Crash "crash {node}" { node: NodeId as ByNumber } = (2, 4),
        /// take a node down; it loses its unsynced data
        CrashLosing "crash {node}, which loses what is not durable" { node: NodeId as ByNumber } = (3, 5),
        /// restart a node that is down, heal its links, and catch it up
        Restart "restart {node}" { node: NodeId as ByNumber } = (6, 3),
        /// cut a node off from every peer
        Isolate "isolate {node}" { node: NodeId as ByNumber } = (3, 5),
        /// heal all links of a node, and catch it up
        Heal "heal {node}" { node: NodeId as ByNumber } = (4, 3),
        /// make a node the primary
        Promote "promote {node}" { node: NodeId as ByNumber } = (3, 4),
        /// lose a message in flight
        DropMessage "lose message {message} to {node}" { node: NodeId as ByNumber, message: u8 } = (2, 5),
        /// let a message in flight arrive twice
        DuplicateMessage "duplicate message {message} to {node}" { node: NodeId as ByNumber, message: u8 } = (2, 6),
        /// let a message in flight arrive some ticks later
        DelayMessage "delay message {message} to {node} by {ticks}" { node: NodeId as ByNumber, message: u8, ticks: u8 } = (2, 6),
        /// let the next message to the same node overtake a message in flight
        ReorderMessage "message {message} to {node} is overtaken by the next" { node: NodeId as ByNumber, message: u8 } = (2, 6),
        /// cut the link from a node to a peer, in this direction only
        CutLink "cut {node} to {peer}" { node: NodeId as ByNumber, peer: NodeId as ByNumber } = (1, 5),
        /// heal the link from a node to a peer, in this direction only
        HealLink "heal {node} to {peer}" { node: NodeId as ByNumber, peer: NodeId as ByNumber } = (1, 4),
    }
}

has_fields!(Op);

/// Complexity of a scenario, apart from its length.
pub(super) fn complexity(model: &AsyncPrimaryModel, operations: &[Op]) -> u64 {
    let Settings { nodes, backlog_entries, delay_ticks, .. } = model.settings;
    let constants = nodes as u64 * 64 + backlog_entries as u64 + delay_ticks;
    let operations = operations.iter().map(|it| Op::ROWS[it.kind().0].1 * 16 + it.sum(|_| true));
    constants + operations.sum::<u64>()
}

/// Adds simpler replacements for an operation, to try when shrinking.
pub(super) fn simplify(operation: Op, simpler: &mut Vec<Op>) {
    match operation {
        Op::Write { key } if key > 0 => simpler.push(Op::Write { key: 0 }),
        Op::Read { node, key } => {
            simpler.extend((key > 0).then_some(Op::Read { node, key: 0 }));
            let others = (0..node.index()).map(NodeId::new);
            simpler.extend(others.map(|node| Op::Read { node, key }));
        }
        Op::RunUntilIdle => simpler.push(Op::Tick),
        Op::CrashLosing { node } | Op::Isolate { node } => simpler.push(Op::Crash { node }),
        Op::DelayMessage { node, message, ticks } => {
            simpler.push(Op::DropMessage { node, message });
            simpler.extend((1..ticks).map(|ticks| Op::DelayMessage { node, message, ticks }));
        }
        Op::DuplicateMessage { node, message } | Op::ReorderMessage { node, message } => {
            simpler.push(Op::DropMessage { node, message });
        }
        _ => {}
    }
}

pub(super) fn smaller_cluster(
    model: &AsyncPrimaryModel,
    operations: &[Op],
    node: usize,
) -> Option<(AsyncPrimaryModel, Vec<Op>)> {
    let nodes = model.settings.nodes.checked_sub(1).filter(|&nodes| nodes > 0)?;
    let settings = Settings { nodes, ..model.settings };
    Some((AsyncPrimaryModel { settings, ..*model }, without_node(operations, node)))
}
