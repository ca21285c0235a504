//! The state of a cluster, as properties see it.

use crate::world::{Effects, World};
use crate::{Id, Node, Nodes, Request, Step};
use highwater_engine::model::{Identity, Outcome, Words};
use highwater_engine::panel::Story;
use highwater_engine::watch::{Trail, is_trailed};
use std::cell::Cell;
use std::fmt;

/// How code has looked at the messages in flight.
#[derive(Clone, Copy)]
pub(crate) struct NetworkRead {
    /// By the list of possible steps.
    pub is_listed: bool,
    /// By the cluster's `Debug` text, as the evidence of a violation does.
    pub is_printed: bool,
    /// In any other way.
    pub is_inspected: bool,
}

const UNREAD: NetworkRead =
    NetworkRead { is_listed: false, is_printed: false, is_inspected: false };

thread_local! {
    static NETWORK_READ: Cell<NetworkRead> = const { Cell::new(UNREAD) };
}

/// How this thread has looked at the messages in flight since it last asked.
pub(crate) fn take_network_read() -> NetworkRead {
    NETWORK_READ.replace(UNREAD)
}

/// The state of [`Nodes`], for properties of your own.
pub struct Cluster<N: Node> {
    pub(crate) world: World,
    /// The run so far, in case a step never ends.
    trail: Option<Trail<Nodes<N>>>,
}

impl<N: Node> Cluster<N> {
    pub(crate) fn start(model: &Nodes<N>, start: usize, story: Option<&mut Story>) -> Option<Self> {
        let is_real = model.setup.replica.is_replayed || model.setup.is_hosted;
        let trail = (is_real || is_trailed()).then(|| Trail::new(model, start));
        let begin = || World::start(model.simulator(), start, story);
        let world = match &trail {
            Some(trail) => trail.watch(begin),
            None => begin(),
        };
        Some(Self { world: world?, trail })
    }

    /// A cluster whose steps are no single run.
    pub(crate) fn without_trail(self) -> Self {
        Self { trail: None, ..self }
    }

    #[inline]
    pub(crate) fn apply(
        &mut self,
        model: &Nodes<N>,
        step: &Step,
        effects: &mut Effects,
        story: Option<&mut Story>,
    ) -> Outcome {
        if let Step::WarmStart { steps } = *step {
            return model.warm_start(self, steps, &mut |cluster, step, effects| {
                cluster.apply_single(model, step, effects, None)
            });
        }
        self.apply_single(model, step, effects, story)
    }

    /// Applies a step that is no warm start.
    #[inline]
    pub(crate) fn apply_single(
        &mut self,
        model: &Nodes<N>,
        step: &Step,
        effects: &mut Effects,
        story: Option<&mut Story>,
    ) -> Outcome {
        let apply = || self.world.apply(model.simulator(), step, effects, story);
        let Some(trail) = &mut self.trail else { return apply() };
        trail.push(step);
        trail.watch(apply)
    }

    /// The world, for a public method whose result depends on the messages in flight.
    #[inline]
    pub(crate) fn with_network(&self) -> &World {
        NETWORK_READ.set(NetworkRead { is_inspected: true, ..NETWORK_READ.get() });
        &self.world
    }

    /// Adds the possible steps.
    #[inline]
    pub(crate) fn offer(&self, model: &Nodes<N>, steps: &mut Vec<Step>) {
        NETWORK_READ.set(NetworkRead { is_listed: true, ..NETWORK_READ.get() });
        self.world.offer(model.simulator(), steps);
    }

    /// Trying a step shows whether its message is in flight.
    #[inline]
    pub(crate) fn note_network_read(&self, step: &Step) {
        if matches!(step, Step::Deliver { .. } | Step::Drop { .. } | Step::Duplicate { .. }) {
            self.with_network();
        }
    }

    /// Looks at a node, if it is up. Unlike [`Cluster::node`], this also works under [`Nodes::replayed`].
    pub fn inspect<T>(&self, id: Id, look: impl Fn(&N) -> T) -> Option<T> {
        let host = self.world.hosts[..self.world.replicas].get(id.index())?;
        let mut seen = None;
        host.process.inspect(&mut |node| seen = node.downcast_ref().map(&look));
        seen
    }

    /// The nodes that are up, without the controller.
    pub fn nodes(&self) -> impl Iterator<Item = (Id, &N)> + Clone {
        Id::all(self.world.hosts.len()).filter_map(|id| Some((id, self.node(id)?)))
    }

    /// A node, if it is up.
    ///
    /// # Panics
    /// Under [`Nodes::replayed`], as does [`Cluster::nodes`]; use [`Cluster::inspect`] there.
    pub fn node(&self, id: Id) -> Option<&N> {
        let is_replica = id.index() < self.world.replicas;
        self.world.hosts.get(id.index()).filter(|_| is_replica)?.process.node()?.downcast_ref()
    }

    /// The controller, if it is up and has the type `C`.
    pub fn controller<C: Node>(&self) -> Option<&C> {
        self.world.hosts.get(self.world.replicas)?.process.node()?.downcast_ref()
    }

    /// The messages in flight, as `(sender, receiver, message)`.
    pub fn messages(&self) -> impl Iterator<Item = (Id, Id, &N::Message)> {
        let wire = &self.with_network().shared.wire;
        wire.messages().filter_map(|it| Some((it.from, it.to, wire.content(it).get()?)))
    }

    /// The requests without an answer, unless the node that took them has stopped since.
    pub fn waiting(&self) -> impl Iterator<Item = Request> {
        self.world.shared.clients.waiting()
    }
}

impl<N: Node> Clone for Cluster<N> {
    #[inline]
    fn clone(&self) -> Self {
        Self { world: self.world.clone(), trail: self.trail.clone() }
    }

    #[inline]
    fn clone_from(&mut self, other: &Self) {
        self.world.clone_from(&other.world);
        self.trail.clone_from(&other.trail);
    }
}

impl<N: Node> fmt::Debug for Cluster<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        NETWORK_READ.set(NetworkRead { is_printed: true, ..NETWORK_READ.get() });
        let World { hosts, replicas, shared, .. } = &self.world;
        let named = hosts.iter().enumerate().map(|(host_index, host)| {
            (
                if host_index < *replicas { Id::new(host_index) } else { Id::CONTROLLER },
                &host.process,
            )
        });
        if f.alternate() {
            let mut all = f.debug_struct("Cluster");
            for (id, process) in named {
                all.field(&id.to_string(), process);
            }
            return all
                .field("in_flight", &shared.wire)
                .field("clients", &shared.clients)
                .finish_non_exhaustive();
        }
        for (id, process) in named {
            write!(f, "{id}: {}; ", process.in_words())?;
        }
        write!(f, "{} in flight", shared.wire.len())
    }
}

impl<N: Node> Identity for Cluster<N> {
    fn identify(&self, words: &mut Words) {
        self.with_network().identify_in_order(words);
    }
}
