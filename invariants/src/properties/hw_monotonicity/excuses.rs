//! The falls of a HW that are no violation.

use super::goes_back;
use crate::{MAX_NODE_IDS, NodeId, NodeSet, Offset};

/// The reasons for which nodes and traced processes may lower their HW.
#[derive(Clone, Copy, Debug, Default)]
pub struct Excuses {
    /// The nodes that have crashed, and have shown no HW since their restart.
    crashed: NodeSet,
    /// The nodes whose HW is from an earlier epoch than their own.
    with_old_hw: NodeSet,
    /// For each node, the number of excused falls. The ledger looks only at whether it changes.
    falls: [u8; MAX_NODE_IDS],
}

impl Excuses {
    /// The node may forget its HW, until it has restarted and shown one.
    #[inline]
    pub fn crash(&mut self, node: NodeId) {
        self.crashed.insert(node);
    }

    /// Under the waiver `follower-hw`: the node has learned of a new epoch, whose leader may know a lower HW.
    #[inline]
    pub fn enter_epoch(&mut self, node: NodeId) {
        self.with_old_hw.insert(node);
    }

    /// Notes that a node shows its HW, and returns whether that may move so. `follows` tells whether the node is a
    /// follower that keeps the entries below its old HW.
    #[inline]
    pub fn allow(
        &mut self,
        node: NodeId,
        [before, after]: [Offset; 2],
        is_up: bool,
        follows: impl FnOnce() -> bool,
    ) -> bool {
        let has_crashed = if is_up { self.crashed.remove(node) } else { self.has_crashed(node) };
        let is_first_in_epoch = if after == before { false } else { self.with_old_hw.remove(node) };
        if !goes_back(before, after) {
            return true;
        }
        let is_excused = has_crashed || is_first_in_epoch && follows();
        let falls = &mut self.falls[node.index()];
        *falls = falls.wrapping_add(is_excused.into());
        is_excused
    }

    /// The nodes whose next change of HW may be a fall under `follower-hw`.
    pub const fn with_old_hw(&self) -> NodeSet {
        self.with_old_hw
    }

    #[inline]
    pub(crate) const fn has_crashed(&self, node: NodeId) -> bool {
        self.crashed.contains(node)
    }

    #[inline]
    pub(crate) const fn falls(&self, node: NodeId) -> u8 {
        self.falls[node.index()]
    }
}
