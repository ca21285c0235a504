//! A controller's own description of its partition.

use crate::Id;
use crate::interface::log_view::epoch_of;
use highwater_invariants::{LeaderEpoch, NodeId, NodeSet};

/// What a controller has decided: the epoch, the leader and the ISR. A message of an earlier epoch must change none of
/// them.
///
/// ```
/// use highwater::nodes::{Assignment, Id};
///
/// let (first, second) = (Id::new(0), Id::new(1));
/// let offline = Assignment::new(3, None, [first]);
/// assert_ne!(offline, Assignment::new(2, first, [first, second]));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Assignment {
    pub(crate) epoch: LeaderEpoch,
    pub(crate) leader: Option<NodeId>,
    pub(crate) isr: NodeSet,
}

impl Assignment {
    /// `epoch` is the latest that the controller has begun, as [`LogNode::epoch_of`](crate::LogNode::epoch_of) counts
    /// them. `leader` is `None` while there is none.
    ///
    /// # Panics
    /// If the epoch is negative, or 2³² or more.
    #[inline]
    pub fn new(
        epoch: impl TryInto<u32>,
        leader: impl Into<Option<Id>>,
        isr: impl IntoIterator<Item = Id>,
    ) -> Self {
        let isr = isr.into_iter().map(NodeId::from).collect();
        Self { epoch: epoch_of(epoch), leader: leader.into().map(NodeId::from), isr }
    }
}
