//! Keeps a copy of a node from before a stale message, so that a check can ask what it would do without that message.

use crate::world::setup::Setup;
use crate::world::{Effects, Host, World};
use crate::{Id, MessageName};
use highwater_invariants::Stamped;
use highwater_invariants::distributed::Epochs;

/// What makes a message stale for the node of a step, besides the further epochs that it knows.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Fence {
    /// The leader epoch that the node knows.
    pub leader_epoch: u32,
    /// Reads the further epochs of a message to it.
    pub carried: Option<fn(Id, &MessageName) -> Option<Epochs>>,
    /// Whether only an earlier broker epoch counts.
    pub is_for_dead_processes: bool,
}

/// A stale message has been delivered.
#[derive(Debug)]
pub(crate) struct StaleDelivery {
    pub from: Id,
    pub to: Id,
    /// The receiver before its step.
    pub host: Stamped<Host>,
    /// Whether the message has an earlier broker epoch.
    pub is_of_dead_process: bool,
}

impl World {
    /// Sets [`Effects::carried`] and [`Effects::stale`], before the receiver handles a message.
    pub(super) fn note_stale(
        &self,
        setup: &Setup,
        [from, to]: [Id; 2],
        message: &MessageName,
        fence: Fence,
        effects: &mut Effects,
    ) {
        effects.carried = fence.carried.and_then(|read| read(from, message));
        let further = effects.carried.as_ref().zip(effects.known.as_ref());
        let is_of_dead_process =
            further.is_some_and(|(it, known)| it.is_of_dead_process(&known.epochs));
        let has_earlier_epoch = || {
            let leader_epoch = setup.log.and_then(|log| {
                (log.epoch_of)(message).filter(|&it| it > 0 || !log.is_zero_ambiguous)
            });
            leader_epoch.is_some_and(|it| it < fence.leader_epoch.into())
                || further.is_some_and(|(it, known)| it.is_of_earlier_decision(&known.epochs))
        };
        if is_of_dead_process || !fence.is_for_dead_processes && has_earlier_epoch() {
            let host = self.hosts[setup.host_index(to)].clone();
            effects.stale = Some(Box::new(StaleDelivery { from, to, host, is_of_dead_process }));
        }
    }
}
