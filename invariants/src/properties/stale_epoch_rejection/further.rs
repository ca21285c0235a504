//! The further epochs of nodes: the controller epoch, and an epoch for each broker's process.
//!
//! - A message of an earlier epoch has no effect, except that the controller may begin a new controller epoch.
//! - The controller's epoch never decreases. A broker's view of it decreases only if the broker restarts.
//! - A controller epoch names one assignment, at all nodes and at all times.
//!
//! ```text
//! the leader proposes to add c to the ISR, as c has fetched in broker epoch 1
//! c restarts, and the controller gives it broker epoch 2
//! the proposal arrives, and the controller adds c: violated
//! ```

mod words;

use super::arrivals::Receiver;
use crate::{Evidence, LeaderEpoch, MAX_NODES, NodeId, NodeSet};

/// The further epochs that a message carries, or that a node knows.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Epochs {
    /// The controller epoch.
    pub controller: Option<u32>,
    /// The brokers that have an entry in `of_brokers`. The other entries are 0.
    brokers: NodeSet,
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

    fn broker(&self, broker: NodeId) -> Option<u32> {
        self.brokers.contains(broker).then(|| self.of_brokers[broker.index()])
    }
}

/// A leader epoch, its leader and the ISR.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Decision(pub LeaderEpoch, pub Option<NodeId>, pub NodeSet);

/// What a running node shows.
#[derive(Clone, Copy, Debug)]
pub struct Known {
    /// The latest that it knows.
    pub epochs: Epochs,
    /// The assignment of its controller epoch, if it keeps that.
    pub decision: Option<Decision>,
}

/// A step of a node that runs afterwards.
#[derive(Clone, Copy, Debug)]
pub struct Turn<'t> {
    /// Whether the node is the controller.
    pub is_controller: bool,
    /// `None` if the node has just started.
    pub before: Option<&'t Known>,
    /// What it shows after the step.
    pub after: &'t Known,
    /// The further epochs of the message that it has handled, if any.
    pub carried: Option<&'t Epochs>,
    /// Whether that message has an earlier leader epoch than the node knew.
    pub has_stale_leader_epoch: bool,
}

/// An epoch of a message, and the later one that its receiver knows.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Stale {
    carried: u32,
    known: u32,
}

/// A change of a node's [`Known`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Change {
    Leader,
    Isr(NodeSet),
    LeaderEpoch,
    /// It has got or dropped an assignment.
    Metadata,
    ControllerEpoch,
    BrokerEpoch(NodeId),
}

/// All that the checks need of a [`Turn`]. Most turns have none of it, which lets proofs treat them alike.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Sighting {
    /// The message's controller epoch, if it is stale.
    pub of_controller: Option<Stale>,
    /// The first of its broker epochs that is stale.
    pub of_broker: Option<(NodeId, Stale)>,
    /// What a stale message has changed.
    change: Option<Change>,
    /// The controller epoch before and after the step, if it has decreased.
    decrease: Option<(u32, Option<u32>)>,
    /// The node's controller epoch and its assignment, if either is new.
    named: Option<(u32, Decision)>,
}

impl Turn<'_> {
    /// Compares the node with the message, and with itself before the step.
    #[inline]
    pub fn sighting(self) -> Sighting {
        let named = |it: &Known| it.epochs.controller.zip(it.decision);
        let mut sighting = Sighting::default();
        if named(self.after) != self.before.and_then(named) {
            sighting.named = named(self.after);
        }
        let Some(before) = self.before else { return sighting };
        let (known, after) = (&before.epochs, self.after.epochs.controller);
        sighting.decrease = known.controller.filter(|&it| after < Some(it)).map(|it| (it, after));
        if let Some(carried) = self.carried {
            sighting.of_controller = stale(carried.controller, known.controller);
            let of_broker = |it| Some((it, stale(carried.broker(it), known.broker(it))?));
            sighting.of_broker = carried.brokers.iter().find_map(of_broker);
        }
        if sighting.is_stale() || self.has_stale_leader_epoch {
            sighting.change = self.change(before);
        }
        sighting
    }

    fn change(self, before: &Known) -> Option<Change> {
        if before.decision != self.after.decision {
            return Some(match before.decision.zip(self.after.decision) {
                Some((Decision(_, old, _), Decision(_, new, _))) if old != new => Change::Leader,
                Some((Decision(.., old), Decision(.., new))) if old != new => Change::Isr(new),
                Some(_) => Change::LeaderEpoch,
                None => Change::Metadata,
            });
        }
        let (old, new) = (&before.epochs, &self.after.epochs);
        // A refusal may end the controller epoch, so that no copy of the proposal counts.
        let is_refusal = self.is_controller && new.controller > old.controller;
        if old.controller != new.controller && !is_refusal {
            return Some(Change::ControllerEpoch);
        }
        let mut brokers = old.brokers.iter().chain(new.brokers.iter());
        brokers.find(|&it| old.broker(it) != new.broker(it)).map(Change::BrokerEpoch)
    }
}

/// An epoch is stale once its receiver knows of a later one.
#[inline]
fn stale(carried: Option<u32>, known: Option<u32>) -> Option<Stale> {
    let (carried, known) = carried.zip(known)?;
    (carried < known).then_some(Stale { carried, known })
}

/// A delivery that must have no effect.
#[derive(Clone, Copy, Debug)]
pub struct Delivery {
    /// The sender.
    pub source: NodeId,
    /// The message's leader epoch, if it is stale.
    pub leader_epoch: Option<LeaderEpoch>,
    /// The receiver before and after its step.
    pub receiver: [Receiver; 2],
}

impl Sighting {
    /// Whether the node has handled a message with a stale further epoch.
    #[inline]
    pub const fn is_stale(&self) -> bool {
        self.of_controller.is_some() || self.of_broker.is_some()
    }

    /// Whether the step is harmless and leaves the [`Decisions`] alone, provided that the node's log stays the same.
    pub const fn is_plain(&self) -> bool {
        self.change.is_none() && self.decrease.is_none() && self.named.is_none()
    }

    /// Checks that a stale message has had no effect on `node`.
    pub fn obeyed(&self, node: NodeId, delivery: &Delivery) -> Option<Evidence> {
        let [before, after] = delivery.receiver;
        let has_effect = super::has_effect(before, after) || self.change.is_some();
        has_effect.then(|| words::obeyed(self, node, delivery)).flatten()
    }
}

/// The assignment of each controller epoch so far.
#[derive(Debug, Default)]
pub struct Decisions {
    /// Sorted by the controller epoch.
    named: Vec<(u32, Decision)>,
    /// The latest epoch that the controller has had.
    latest: Option<u32>,
}

highwater_types::clone_in_place!(Decisions: copied { named } cloned { latest });

impl Decisions {
    /// Checks the controller epoch that `node` has after a step.
    #[inline]
    pub fn check(&mut self, node: NodeId, is_controller: bool, it: &Sighting) -> Option<Evidence> {
        if let Some((before, after)) = it.decrease {
            return Some(words::decreased(node, before, after));
        }
        let (epoch, decision) = it.named?;
        if is_controller && let Some(latest) = self.latest.replace(epoch).filter(|&it| epoch < it) {
            return Some(words::lost(node, latest, epoch));
        }
        match self.named.binary_search_by_key(&epoch, |it| it.0) {
            Ok(index) if self.named[index].1 == decision => None,
            Ok(index) => Some(words::ambiguous(node, epoch, [self.named[index].1, decision])),
            Err(index) => {
                self.named.insert(index, (epoch, decision));
                None
            }
        }
    }

    /// All that later checks depend on: the controller's latest epoch, and the assignments.
    pub fn memory(&self) -> (Option<u32>, &[(u32, Decision)]) {
        (self.latest, &self.named)
    }
}
