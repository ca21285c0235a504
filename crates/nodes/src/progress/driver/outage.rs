//! The faults that last.

use crate::Id;
use crate::progress::plan::NodeFault;
use highwater_engine::collections::Set;
use highwater_invariants::MAX_NODES;
use std::fmt;

/// The lasting fault of each replica.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Outage([Option<NodeFault>; MAX_NODES]);

impl Outage {
    pub fn add(&mut self, node: Id, fault: NodeFault) {
        self.0[node.index()] = Some(fault);
    }

    pub fn each(self) -> impl Iterator<Item = (Id, NodeFault)> {
        Id::all(MAX_NODES).zip(self.0).filter_map(|(node, fault)| Some((node, fault?)))
    }

    #[inline]
    pub fn is_none(self) -> bool {
        self.0 == [None; MAX_NODES]
    }

    pub fn nodes(self) -> Set<Id> {
        self.each().map(|(node, _)| node).collect()
    }

    #[inline]
    pub fn has_slow_node(self) -> bool {
        self.0.contains(&Some(NodeFault::Slow))
    }

    pub fn slow(self) -> Set<Id> {
        self.each().filter(|&(_, fault)| fault == NodeFault::Slow).map(|(node, _)| node).collect()
    }

    pub fn one_way(self) -> Set<Id> {
        self.each().filter(|(_, fault)| fault.is_one_way()).map(|(node, _)| node).collect()
    }
}

impl fmt::Display for Outage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let each = self.each().map(|(node, fault)| format!("{node} {}", fault.in_words()));
        match &each.collect::<Vec<_>>()[..] {
            [] => f.write_str("all nodes are healthy"),
            each => f.write_str(&each.join(" and ")),
        }
    }
}
