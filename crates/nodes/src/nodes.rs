//! The model of a protocol's nodes, as a user sets it up, and its state, as properties see it.

use crate::faults::Faults;
use crate::setup::{LogAccess, Role, Setup, Simulator};
use crate::world::{InMemory, World};
use crate::{Fault, Id, Limit, LogNode, Node, Request, checks};
use highwater_engine::model::{Identity, Words};
use highwater_invariants::MAX_NODES;
use std::fmt;
use std::hash::Hash;
use std::marker::PhantomData;

/// A cluster of nodes of the type `N`, with a network, disks, faults and clients. It is a
/// [`Model`](highwater_engine::model::Model), so every engine and command runs it.
pub struct Nodes<N: Node> {
    pub(crate) config: N::Config,
    pub(crate) setup: Setup,
}

impl<N: Node> Clone for Nodes<N> {
    fn clone(&self) -> Self {
        Self { config: self.config.clone(), setup: self.setup.clone() }
    }
}

impl<N: Node> fmt::Debug for Nodes<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { config, setup } = self;
        f.debug_struct("Nodes")
            .field("nodes", &setup.nodes)
            .field("config", config)
            .finish_non_exhaustive()
    }
}

fn role<N: Node + Clone + Hash + Send + Sync>() -> Role {
    Role { process: InMemory::<N>::down, chooses: N::CHOOSES }
}

impl<N: Node> Nodes<N> {
    /// This number of nodes, without clients. They suffer every [`Fault`] that is not marked as "not a default".
    ///
    /// # Panics
    /// Unless there are 1 to 8 nodes.
    pub fn new(nodes: usize, config: N::Config) -> Self
    where
        N: Clone + Hash + Send + Sync,
    {
        assert!(
            (1..=MAX_NODES).contains(&nodes),
            "{nodes} nodes are out of range 1 to {MAX_NODES}"
        );
        let setup = Setup {
            nodes,
            replica: role::<N>(),
            controller: None,
            faults: Faults::USUAL,
            copies: 2,
            has_writes: false,
            has_reads: false,
            is_linearizable: false,
            log: None,
            excepted: Vec::new(),
            renames_nodes: false,
            renamed_values: 0,
            offered: u32::MAX,
        };
        Self { config, setup }
    }

    /// Adds a node of another type, [`Id::CONTROLLER`]. It stands for a replicated service, so only its links fail,
    /// unless you add [`Fault::Controller`].
    #[must_use]
    pub fn with_controller<C>(mut self) -> Self
    where
        C: Node<Config = N::Config, Message = N::Message> + Clone + Hash + Send + Sync,
    {
        self.setup.controller = Some(role::<C>());
        self
    }

    /// Adds clients that write and read at any node. After faults have stopped, a read and a write must succeed.
    #[must_use]
    pub const fn with_clients(mut self) -> Self {
        self.setup.has_reads |= !self.setup.has_writes;
        self.setup.has_writes = true;
        self
    }

    /// Adds clients, and checks that their answers are linearizable: as a register for
    /// [`Answer::Value`](crate::Answer::Value), as a log for [`Answer::Log`](crate::Answer::Log).
    #[must_use]
    pub const fn linearizable(mut self) -> Self {
        self.setup.is_linearizable = true;
        self.with_clients()
    }

    /// Adds clients, and checks the invariants of a replicated log, and linearizability.
    #[must_use]
    pub fn with_log_invariants(mut self) -> Self
    where
        N: LogNode,
    {
        self.setup.log = Some(LogAccess {
            view: |process| process.node()?.downcast_ref().map(N::log),
            epoch_of: |message| N::epoch_of(message.get()?),
        });
        self.linearizable()
    }

    /// Lets the clients only write. Invariants about reads are reported as not applicable.
    #[must_use]
    pub const fn without_reads(mut self) -> Self {
        (self.setup.has_writes, self.setup.has_reads) = (true, false);
        self
    }

    /// Declares that a built-in invariant cannot apply to this protocol. Reports name it, with the reason.
    ///
    /// # Panics
    /// If there is no such invariant.
    #[must_use]
    #[track_caller]
    pub fn except(mut self, invariant: &str, reason: &'static str) -> Self {
        let Some(known) = checks::named(invariant) else {
            panic!("there is no built-in invariant {invariant:?}; `list invariants` names them")
        };
        self.setup.excepted.push((known, reason));
        self
    }

    /// Claims that the protocol survives a fault of this many nodes, as in `surviving(Fault::LoseDisk, Limit::Minority)`.
    ///
    /// # Panics
    /// If the fault does not hit nodes, and the limit is not [`Limit::All`].
    #[must_use]
    #[track_caller]
    pub fn surviving(mut self, fault: Fault, limit: Limit) -> Self {
        if let Err(why) = self.setup.faults.set(fault, limit) {
            panic!("{why}");
        }
        self
    }

    /// Removes faults that the protocol does not claim to survive.
    #[must_use]
    pub fn without_faults(self, faults: impl IntoIterator<Item = Fault>) -> Self {
        faults.into_iter().fold(self, |nodes, fault| nodes.surviving(fault, Limit::AtMost(0)))
    }

    /// Declares that all nodes behave alike, for `explore --symmetry`: see [`symmetry`](highwater_engine::symmetry).
    #[must_use]
    pub const fn symmetric(mut self) -> Self {
        self.setup.renames_nodes = true;
        self
    }

    /// Declares that the protocol treats the first `values` values alike, for `explore --symmetry`.
    #[must_use]
    pub const fn symmetric_in_values(mut self, values: usize) -> Self {
        self.setup.renamed_values = values;
        self
    }

    /// The protocol's parameters and rules.
    pub const fn config(&self) -> &N::Config {
        &self.config
    }

    #[inline]
    pub(crate) fn simulator(&self) -> Simulator<'_> {
        Simulator { setup: &self.setup, config: &self.config }
    }
}

/// The state of [`Nodes`], for properties of your own.
pub struct Cluster<N> {
    pub(crate) world: World,
    pub(crate) nodes: PhantomData<fn() -> N>,
}

impl<N: Node> Cluster<N> {
    /// The nodes that are up, without the controller.
    pub fn nodes(&self) -> impl Iterator<Item = (Id, &N)> + Clone {
        Id::all(self.world.hosts.len()).filter_map(|id| Some((id, self.node(id)?)))
    }

    /// A node, if it is up.
    pub fn node(&self, id: Id) -> Option<&N> {
        let is_replica = id.index() < self.world.replicas;
        self.world.hosts.get(id.index()).filter(|_| is_replica)?.process.node()?.downcast_ref()
    }

    /// The controller, if it is up and has the type `C`.
    pub fn controller<C: Node>(&self) -> Option<&C> {
        self.world.hosts.get(self.world.replicas)?.process.node()?.downcast_ref()
    }

    /// The messages in flight, each after its sender and its receiver.
    pub fn messages(&self) -> impl Iterator<Item = (Id, Id, &N::Message)> {
        let wire = &self.world.shared.wire;
        wire.messages().filter_map(|it| Some((it.from, it.to, wire.content(it).get()?)))
    }

    /// The requests without an answer, unless the node that took them has stopped since.
    pub fn waiting(&self) -> impl Iterator<Item = Request> {
        self.world.shared.clients.waiting()
    }
}

impl<N> Clone for Cluster<N> {
    #[inline]
    fn clone(&self) -> Self {
        Self { world: self.world.clone(), nodes: PhantomData }
    }

    #[inline]
    fn clone_from(&mut self, other: &Self) {
        self.world.clone_from(&other.world);
    }
}

impl<N> fmt::Debug for Cluster<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let World { hosts, replicas, shared } = &self.world;
        for (place, host) in hosts.iter().enumerate() {
            let id = if place < *replicas { Id::new(place) } else { Id::CONTROLLER };
            write!(f, "{id}: {}; ", host.process.in_words())?;
        }
        if f.alternate() {
            write!(f, "in flight: {:?}", shared.wire)
        } else {
            write!(f, "{} in flight", shared.wire.len())
        }
    }
}

impl<N> Identity for Cluster<N> {
    fn identify(&self, words: &mut Words) {
        self.world.identify_in_order(words);
    }
}

impl<N> AsMut<World> for Cluster<N> {
    fn as_mut(&mut self) -> &mut World {
        &mut self.world
    }
}
