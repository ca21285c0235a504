//! The faults that last.

use crate::Id;
use crate::claims::stress::NodeFault;
use highwater_engine::collections::Set;
use highwater_invariants::MAX_NODES;
use std::fmt;

/// The lasting fault of each replica. A broken link is the fault of one of its ends.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Outage {
    nodes: Set<Id>,
    faults: [Option<NodeFault>; MAX_NODES],
}

impl Outage {
    pub(crate) fn add(&mut self, node: Id, fault: NodeFault) {
        self.nodes.insert(node);
        self.faults[node.index()] = Some(fault);
    }

    pub(crate) fn of(&self, node: Id) -> Option<NodeFault> {
        *self.faults.get(node.index())?
    }

    pub(crate) fn each(self) -> impl Iterator<Item = (Id, NodeFault)> {
        self.nodes.into_iter().filter_map(move |node| Some((node, self.of(node)?)))
    }

    #[inline]
    pub(crate) fn is_none(&self) -> bool {
        self.nodes.is_empty()
    }

    #[inline]
    pub(crate) const fn nodes(&self) -> Set<Id> {
        self.nodes
    }

    /// The nodes whose faults meet a condition.
    #[inline]
    pub(crate) fn with(&self, condition: impl Fn(NodeFault) -> bool) -> Set<Id> {
        self.nodes.iter().filter(|&node| self.of(node).is_some_and(&condition)).collect()
    }

    #[inline]
    pub(crate) fn has_slow_node(&self) -> bool {
        !self.slow().is_empty()
    }

    #[inline]
    pub(crate) fn slow(&self) -> Set<Id> {
        self.with(|it| it == NodeFault::Slow)
    }

    pub(crate) fn one_way(&self) -> Set<Id> {
        self.with(NodeFault::is_one_way)
    }

    #[inline]
    pub(crate) fn hung(&self) -> Set<Id> {
        self.with(|it| it == NodeFault::HungDisk)
    }

    /// The replicas with a gray failure, and those at the other end of a broken link, unless they have a worse fault.
    pub(crate) fn gray(&self) -> Set<Id> {
        let peers = self.each().filter_map(|(_, fault)| match fault {
            NodeFault::BrokenLink(peer, _) if peer != Id::CONTROLLER => Some(peer),
            _ => None,
        });
        self.with(NodeFault::is_gray) | (peers.collect::<Set<_>>() - self.nodes)
    }
}

impl fmt::Display for Outage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let each = self.each().map(|(node, fault)| format!("{node} {fault}"));
        match &each.collect::<Vec<_>>()[..] {
            [] => f.write_str("all nodes are healthy"),
            each => f.write_str(&each.join(" and ")),
        }
    }
}
