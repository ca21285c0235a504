//! What nodes in another process need: they tell at run time what a type tells by its constants.

use crate::setup::{Role, Wording};
use crate::{Action, Io, Node, Nodes};
use std::ops::RangeInclusive;

/// The description of such nodes.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Hosted {
    /// [`Node::ACTIONS`] and [`Node::CHOOSES`], of the replicas and of the controller.
    pub roles: [(&'static [Action], bool); 2],
    /// Whether equal states have equal hashes.
    pub reports_state: bool,
    /// Number of seeds that a search draws from.
    pub seeds: u32,
    /// [`Node::LENGTHS`].
    pub lengths: Option<RangeInclusive<u32>>,
    /// [`LogNode::EPOCH`](crate::LogNode::EPOCH).
    pub epoch: Option<&'static str>,
    /// Whether the epoch 0 of a message may stand for none. It then counts only for kinds that have had another epoch.
    pub is_zero_ambiguous: bool,
    /// Phrases of advice about Rust, each with its replacement.
    pub wording: Wording,
}

impl Hosted {
    /// Applies the description to a model that is otherwise complete.
    pub fn describe<N: Node>(self, model: &mut Nodes<N>) {
        let setup = &mut model.setup;
        let roles = [&mut setup.replica].into_iter().chain(&mut setup.controller);
        for (role, (actions, chooses)) in roles.zip(self.roles) {
            *role = Role { actions, chooses, is_replayed: !self.reports_state, ..*role };
        }
        if let Some(log) = &mut setup.log {
            (log.epoch, log.is_zero_ambiguous) =
                (self.epoch.unwrap_or(log.epoch), self.is_zero_ambiguous);
        }
        setup.lengths = self.lengths.unwrap_or(N::LENGTHS);
        (setup.seeds, setup.hosted) = (self.seeds, Some(self.wording));
    }

    /// The content of the node's disk.
    pub fn disk<'i, N: Node>(io: &'i Io<'_, N>) -> Option<&'i N::Disk> {
        io.disk.read()
    }

    /// In a restart: a number from 1 that has grown if any earlier process of the node has sent a message since its own.
    pub fn restart<N: Node>(io: &Io<'_, N>) -> Option<u64> {
        io.context.effects.is_restart.then(|| io.context.shared.wire.next_id().0 + 1)
    }

    /// The seed of the run.
    pub fn seed<N: Node>(io: &Io<'_, N>) -> u32 {
        io.context.setup.seed
    }

    /// What a node in Rust would ask for during the step: its clock in microseconds, the step's choice, and the number
    /// of the disk operation that fails, or 0.
    pub fn circumstances<N: Node>(io: &Io<'_, N>) -> (Option<u64>, u8, u8) {
        let local = io.context.shared.local(io.id());
        (local.clock, io.context.choice, local.failing)
    }
}
