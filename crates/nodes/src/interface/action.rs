//! Commands of an operator.

/// A command of an operator. Unlike a timer, it is never needed for recovery.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Action {
    /// It concerns one node, such as "snapshot".
    Alone(&'static str),
    /// It names any node, also the acting one, such as "remove". A search mostly asks the leader.
    WithPeer(&'static str),
}

impl Action {
    pub(crate) const fn name(self) -> &'static str {
        let (Self::Alone(name) | Self::WithPeer(name)) = self;
        name
    }
}
