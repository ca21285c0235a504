//! The further epochs of nodes: the controller epoch, and an epoch for each broker's process.
//!
//! - A message of an earlier epoch has no effect, except that the controller may begin a new controller epoch, and
//!   that any node may note a later broker epoch.
//! - The controller is judged by the highest epoch that it has shown for a broker, even if it has lost that since.
//! - The controller's epoch never decreases. A broker's view of it decreases only if the broker restarts.
//! - A controller epoch names one assignment, at all nodes and at all times.
//!
//! ```text
//! the leader proposes to add c to the ISR, as c has fetched in broker epoch 1
//! c restarts, and the controller gives it broker epoch 2
//! the proposal arrives, and the controller adds c: violated
//! ```

mod decisions;
mod epochs;
mod words;

pub use decisions::Decisions;
pub use epochs::Epochs;

use super::arrivals::Receiver;
use crate::{Evidence, LeaderEpoch, NodeId, NodeSet};
use epochs::{Stale, stale};

/// A leader epoch, its leader and the ISR.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Decision(pub LeaderEpoch, pub Option<NodeId>, pub NodeSet);

/// What a running node shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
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
    /// Whether to judge as old findings expect: only by the broker epochs that the node shows, and with any change of
    /// them as an effect.
    pub is_first_revision: bool,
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
    /// Of the controller: the broker epochs that it no longer shows, and those that it shows at its start.
    lost: Option<Epochs>,
    restored: Option<Epochs>,
    /// The epochs of a message that has changed the controller, which takes none of them for stale.
    obeyed: Option<Epochs>,
}

impl Turn<'_> {
    /// Whether there is nothing to see, as in most steps. That is quicker to find out than a [`Sighting`].
    #[inline]
    pub fn is_idle(&self) -> bool {
        let known = &self.after.epochs;
        self.before == Some(self.after)
            && self
                .carried
                .is_none_or(|it| !it.is_of_earlier_decision(known) && !it.is_of_dead_process(known))
    }

    /// Compares the node with the message, and with itself before the step.
    #[inline]
    pub fn sighting(self) -> Sighting {
        let named = |it: &Known| it.epochs.controller.zip(it.decision);
        let mut sighting = Sighting::default();
        if named(self.after) != self.before.and_then(named) {
            sighting.named = named(self.after);
        }
        let remembers_brokers = self.is_controller && !self.is_first_revision;
        let Some(before) = self.before else {
            let shown = self.after.epochs.brokers_beyond(&Epochs::default());
            sighting.restored = shown.filter(|_| remembers_brokers);
            return sighting;
        };
        let (known, after) = (&before.epochs, self.after.epochs.controller);
        sighting.decrease = known.controller.filter(|&it| after < Some(it)).map(|it| (it, after));
        if let Some(carried) = self.carried {
            sighting.of_controller = stale(carried.controller, known.controller);
            sighting.of_broker = carried.stale_broker(known);
        }
        if sighting.is_stale() || self.has_stale_leader_epoch {
            sighting.change = self.change(before);
        } else if let Some(carried) =
            self.carried.filter(|it| remembers_brokers && !it.brokers.is_empty())
        {
            sighting.change = self.change(before);
            sighting.obeyed = sighting.change.map(|_| *carried);
        }
        if remembers_brokers {
            sighting.lost = known.brokers_beyond(&self.after.epochs);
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
        let is_effect = |old, new| new < old || new > old && self.is_first_revision;
        brokers.find(|&it| is_effect(old.broker(it), new.broker(it))).map(Change::BrokerEpoch)
    }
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
    /// The controller stops, and has known this.
    pub fn of_stop(before: &Known) -> Self {
        Self { lost: before.epochs.brokers_beyond(&Epochs::default()), ..Self::default() }
    }

    /// Whether the controller has obeyed a message that is stale if it has lost a later broker epoch.
    #[inline]
    pub const fn may_be_stale(&self) -> bool {
        self.obeyed.is_some()
    }

    /// Whether the node has handled a message with a stale further epoch.
    #[inline]
    pub const fn is_stale(&self) -> bool {
        self.of_controller.is_some() || self.of_broker.is_some()
    }

    /// Whether the step is harmless and leaves the [`Decisions`] alone, provided that the node's log stays the same.
    pub const fn is_plain(&self) -> bool {
        self.change.is_none()
            && self.decrease.is_none()
            && self.named.is_none()
            && self.lost.is_none()
            && self.restored.is_none()
    }

    /// Checks that a stale message has had no effect on `node`.
    pub fn obeyed(&self, node: NodeId, delivery: &Delivery) -> Option<Evidence> {
        let [before, after] = delivery.receiver;
        let has_effect = super::has_effect(before, after) || self.change.is_some();
        has_effect.then(|| words::obeyed(self, node, delivery)).flatten()
    }
}
