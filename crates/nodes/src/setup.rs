//! The description of a cluster, without the types of its nodes. So the simulator is compiled once for all protocols.

use crate::faults::Faults;
use crate::simulation::AnySimulation;
use crate::world::{Process, View};
use crate::{Action, Id, MessageName};
use highwater_engine::collections::Set;
use highwater_invariants::PropertyId;
use std::any::Any;

#[derive(Clone, Debug)]
pub(crate) struct Setup {
    /// Number of nodes, without the controller.
    pub nodes: usize,
    pub replica: Role,
    pub controller: Option<Role>,
    pub faults: Faults,
    /// The most equal messages that a link holds, if messages can be lost.
    pub copies: u8,
    pub has_writes: bool,
    pub has_reads: bool,
    pub is_linearizable: bool,
    /// The minimum number of ticks before recovery fails.
    pub recovery_ticks: u32,
    pub log: Option<LogAccess>,
    /// Invariants that cannot apply, each with the reason.
    pub excepted: Vec<(PropertyId, &'static str)>,
    pub renames_nodes: bool,
    pub renamed_values: usize,
    /// The offered kinds of steps, a bit each.
    pub offered: u32,
    /// The smallest number of nodes that a search draws.
    pub fewest: Option<usize>,
    /// The seed of real code.
    pub seed: u32,
    /// Makes the simulation that runs all nodes, if there is one.
    pub simulation: Option<fn() -> Box<dyn AnySimulation>>,
}

/// A type of nodes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Role {
    /// Makes a process that has not started.
    pub process: fn() -> Box<dyn Process>,
    pub chooses: bool,
    /// Whether it is real code, whose states have no complete identity.
    pub is_replayed: bool,
    pub actions: &'static [Action],
}

/// The functions of a [`LogNode`](crate::LogNode).
#[derive(Clone, Copy, Debug)]
pub(crate) struct LogAccess {
    pub view: View,
    pub epoch_of: fn(&MessageName) -> Option<u64>,
}

impl Setup {
    /// Number of nodes, with the controller.
    #[inline]
    pub fn hosts(&self) -> usize {
        self.nodes + usize::from(self.controller.is_some())
    }

    /// The index of a node among the hosts and in pictures.
    #[inline]
    pub fn place(&self, id: Id) -> usize {
        id.index().min(self.nodes)
    }

    /// The node with this index among the hosts.
    #[inline]
    pub fn id(&self, place: usize) -> Id {
        if place < self.nodes { Id::new(place) } else { Id::CONTROLLER }
    }

    /// All nodes, with the controller.
    #[inline]
    pub fn ids(&self) -> impl Iterator<Item = Id> + Clone {
        (0..self.hosts()).map(|place| self.id(place))
    }

    pub fn all(&self) -> Set<Id> {
        self.ids().collect()
    }

    #[inline]
    pub fn has(&self, id: Id) -> bool {
        id.index() < self.nodes || id == Id::CONTROLLER && self.controller.is_some()
    }

    #[inline]
    pub fn role(&self, id: Id) -> &Role {
        self.controller.as_ref().filter(|_| id == Id::CONTROLLER).unwrap_or(&self.replica)
    }

    pub fn excepts(&self, invariant: PropertyId) -> bool {
        self.excepted.iter().any(|(excepted, _)| excepted.index() == invariant.index())
    }
}

/// A setup with the protocol's configuration.
#[derive(Clone, Copy)]
pub(crate) struct Simulator<'m> {
    pub setup: &'m Setup,
    pub config: &'m dyn Any,
}

impl std::ops::Deref for Simulator<'_> {
    type Target = Setup;

    #[inline]
    fn deref(&self) -> &Setup {
        self.setup
    }
}
