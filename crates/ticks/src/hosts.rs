//! The common parts of simulated groups: nodes that are up or down, their network, and recorded events.

use crate::kernel::{Arrival, Message, Network, NetworkFault, Tick};
use crate::{Granted, HasFields, Refusal, Trace, draw_links};
use highwater_engine::model::Outcome;
use highwater_engine::panel::{Actor, Look, Looks, Panel};
use highwater_invariants::{NodeId, NodeSet};
use smallvec::SmallVec;
use std::ops::{Deref, Index, IndexMut};

/// The nodes of a group and the network between them. Messages carry `P`, which traces show as `S`; `E` is the type of
/// the protocol's events.
#[derive(Debug)]
pub struct Hosts<P: Copy, S, E> {
    /// All nodes.
    pub all: NodeSet,
    /// The nodes that are up.
    pub up: NodeSet,
    /// Messages in flight, and links.
    pub network: Network<P>,
    /// The recorded events.
    pub trace: Trace<S, E>,
    /// The limit that ended the run, if one did.
    pub limit: Option<&'static str>,
}

impl<P: Copy, S: Clone, E: Clone> Clone for Hosts<P, S, E> {
    #[inline]
    fn clone(&self) -> Self {
        let Self { all, up, limit, .. } = *self;
        Self { all, up, network: self.network.clone(), trace: self.trace.clone(), limit }
    }

    #[inline]
    fn clone_from(&mut self, other: &Self) {
        (self.all, self.up, self.limit) = (other.all, other.up, other.limit);
        self.network.clone_from(&other.network);
        self.trace.clone_from(&other.trace);
    }
}

impl<P: Copy, S, E> Hosts<P, S, E> {
    /// A group of `nodes` nodes, all up. Messages take `delay_ticks`.
    pub fn new(nodes: usize, delay_ticks: u64, trace: Trace<S, E>) -> Self {
        let all = NodeSet::first(nodes);
        Self { all, up: all, network: Network::new(delay_ticks), trace, limit: None }
    }

    /// The current tick.
    #[inline]
    pub fn now(&self) -> Tick {
        self.network.now()
    }

    /// All nodes but `node`, in configuration order.
    #[inline]
    pub fn peers(&self, node: NodeId) -> impl Iterator<Item = NodeId> + use<P, S, E> {
        self.all.iter().filter(move |&peer| peer != node)
    }

    /// Refuses an operation if a node that it names does not exist, or if its link connects a node to itself.
    #[inline]
    pub fn check(&self, operation: impl HasFields) -> Granted<()> {
        let (mut end, mut checked) = (None, Ok(()));
        operation.placed(|_, node| {
            if node >= self.all.len() {
                checked = Err(Refusal::NoSuchNode);
            } else if end.replace(node) == Some(node) {
                checked = Err(Refusal::NoLinkToItself);
            }
            Some(node)
        });
        checked
    }

    /// The outcome of an operation with this answer.
    #[inline]
    pub fn outcome<A>(&self, answer: Granted<A>) -> Outcome<A> {
        match (answer, self.limit) {
            (Err(refusal), _) => Outcome::Refused(refusal.in_short()),
            (Ok(_), Some(limit)) => Outcome::Halted(limit),
            (Ok(answer), None) => Outcome::Applied(answer),
        }
    }

    /// Refuses the request if `node` is down.
    #[inline]
    pub fn require_up(&self, node: NodeId) -> Granted<()> {
        if self.up.contains(node) { Ok(()) } else { Err(Refusal::NodeCrashed(node)) }
    }

    /// Records an event, if events are recorded.
    #[inline]
    pub fn tell(&mut self, event: impl FnOnce() -> E) {
        if self.trace.is_on() {
            self.trace.tell(self.network.now(), event());
        }
    }

    /// Sends a message. Over a cut link, it is lost at once.
    #[inline]
    pub fn send(&mut self, from: NodeId, to: NodeId, payload: P, shown: impl FnOnce() -> S) {
        self.network.send(from, to, payload, shown, &mut self.trace);
    }

    /// Takes the next message that is due, if any. Drops due messages whose links are cut.
    #[inline]
    pub fn arrive(&mut self, shown: impl Fn(P) -> S) -> Option<Message<P>> {
        loop {
            if let Arrival::Delivered(message) = self.network.arrive(&shown, &mut self.trace)? {
                return Some(message);
            }
        }
    }

    /// Applies a fault of the network. Refused if it names a message that does not exist.
    #[inline]
    pub fn inject(&mut self, fault: NetworkFault) -> Granted<()> {
        let result = self.network.inject(fault, |payload| payload, &mut self.trace);
        result.map(|_| ()).map_err(|_| Refusal::NoSuchMessage)
    }

    /// Takes `node` down, and cuts it off.
    pub fn take_down(&mut self, node: NodeId) {
        self.up.remove(node);
        self.isolate(node);
    }

    /// Brings `node` up again, unless it is already up, and heals its links.
    pub fn bring_up(&mut self, node: NodeId) -> Granted<()> {
        if !self.up.insert(node) {
            return Err(Refusal::AlreadyRunning(node));
        }
        self.reconnect(node);
        Ok(())
    }

    /// Cuts `node` off from every peer.
    pub fn isolate(&mut self, node: NodeId) {
        self.network.isolate(node, self.all, &mut self.trace);
    }

    /// Heals all links of `node`.
    pub fn reconnect(&mut self, node: NodeId) {
        self.network.reconnect(node, self.all, &mut self.trace);
    }

    /// Whether all links of `node` are cut, in both directions.
    pub fn is_isolated(&self, node: NodeId) -> bool {
        self.all.len() > 1 && self.network.is_isolated(node, self.all)
    }

    /// How a node is drawn: as leader, down, or cut off.
    pub fn looks(&self, node: NodeId, leads: bool) -> Looks {
        let (is_down, is_cut_off) = (!self.up.contains(node), self.is_isolated(node));
        Looks::of([(Look::Leads, leads), (Look::Down, is_down), (Look::CutOff, is_cut_off)])
    }

    /// Draws the clock, the cut links, and each node: its name, and the details that `draw` adds.
    pub fn draw(
        &self,
        panel: &mut Panel,
        name: fn(NodeId) -> String,
        draw: impl Fn(NodeId, &mut Actor),
    ) {
        panel.tick = Some(self.now().0);
        draw_links(&self.network, self.all, panel);
        for node in self.all.iter() {
            let actor = panel.actor(node.index());
            actor.name = name(node);
            draw(node, actor);
        }
    }
}

/// A value for each node of a group, indexed by node id.
#[derive(Debug)]
pub struct PerNode<T>(SmallVec<T, 3>);

impl<T> PerNode<T> {
    /// Calls `new` for each of `nodes` nodes.
    pub fn new(nodes: usize, mut new: impl FnMut() -> T) -> Self {
        Self((0..nodes).map(|_| new()).collect())
    }
}

impl<T: Clone> Clone for PerNode<T> {
    #[inline]
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }

    #[inline]
    fn clone_from(&mut self, other: &Self) {
        self.0.clone_from(&other.0);
    }
}

impl<T> Deref for PerNode<T> {
    type Target = [T];

    #[inline]
    fn deref(&self) -> &[T] {
        &self.0
    }
}

impl<T> Index<NodeId> for PerNode<T> {
    type Output = T;

    #[inline]
    fn index(&self, node: NodeId) -> &T {
        &self.0[node.index()]
    }
}

impl<T> IndexMut<NodeId> for PerNode<T> {
    #[inline]
    fn index_mut(&mut self, node: NodeId) -> &mut T {
        &mut self.0[node.index()]
    }
}
