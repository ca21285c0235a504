//! The further epochs of a message or a node, and which of them are stale.

use crate::{MAX_NODES, NodeId, NodeSet};

/// The further epochs that a message carries, or that a node knows.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Epochs {
    /// The controller epoch.
    pub controller: Option<u32>,
    /// The brokers that have an entry in `of_brokers`. The other entries are 0.
    pub(super) brokers: NodeSet,
    of_brokers: [u32; MAX_NODES],
}

impl Epochs {
    /// Sets the epoch of a broker.
    #[inline]
    pub fn set_broker(&mut self, broker: NodeId, epoch: u32) {
        self.brokers.insert(broker);
        self.of_brokers[broker.index()] = epoch;
    }

    /// These without the brokers' epochs.
    #[must_use]
    pub fn without_brokers(self) -> Self {
        Self { controller: self.controller, ..Self::default() }
    }

    pub(super) fn broker(&self, broker: NodeId) -> Option<u32> {
        self.brokers.contains(broker).then(|| self.of_brokers[broker.index()])
    }

    /// The brokers with their epochs.
    #[inline]
    pub fn each_broker(&self) -> impl Iterator<Item = (NodeId, u32)> {
        self.brokers.iter().map(|it| (it, self.of_brokers[it.index()]))
    }

    /// The brokers' epochs that are later than those of `other`, or that it lacks.
    #[inline]
    pub fn brokers_beyond(&self, other: &Self) -> Option<Self> {
        let mut later =
            self.each_broker().filter(|&(it, epoch)| other.broker(it) < Some(epoch)).peekable();
        later.peek()?;
        let mut all = Self::default();
        later.for_each(|(broker, epoch)| all.set_broker(broker, epoch));
        Some(all)
    }

    /// The first broker whose epoch is earlier than in `known`.
    #[inline]
    pub(super) fn stale_broker(&self, known: &Self) -> Option<(NodeId, Stale)> {
        self.each_broker().find_map(|(it, epoch)| Some((it, stale(Some(epoch), known.broker(it))?)))
    }

    /// Whether a message with these has an earlier controller epoch than a node knows.
    #[inline]
    pub fn is_of_earlier_decision(&self, known: &Self) -> bool {
        stale(self.controller, known.controller).is_some()
    }

    /// Whether it has an earlier broker epoch.
    #[inline]
    pub fn is_of_dead_process(&self, known: &Self) -> bool {
        self.stale_broker(known).is_some()
    }
}

/// An epoch of a message, and the later one that its receiver knows.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Stale {
    pub(super) carried: u32,
    pub(super) known: u32,
}

/// An epoch is stale once its receiver knows of a later one.
#[inline]
pub(super) fn stale(carried: Option<u32>, known: Option<u32>) -> Option<Stale> {
    let (carried, known) = carried.zip(known)?;
    (carried < known).then_some(Stale { carried, known })
}
