//! What a run has seen of its cluster: the views, and what each step has changed.

use crate::checks::summary::{NodeSummary, Summaries};
use crate::interface::shape::mixed;
use crate::world::{InFlight, Simulator, World};
use crate::{Id, Step};
use highwater_engine::collections::Set;
use highwater_invariants::MAX_NODES;
use highwater_ticks::kernel::MessageId;

/// What a step has changed at its node, from the most frequent to the rarest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Change {
    Nothing,
    /// Its log or its disk.
    Data,
    /// Its epoch, role, ISR or voters; or it has restarted; or it is a controller, and has decided something.
    Role,
    /// It has truncated its log, or has taken a snapshot from another node.
    Rewrite,
}

impl Change {
    fn between(before: &NodeSummary, after: &NodeSummary) -> Self {
        let role = |it: &NodeSummary| (it.epoch, it.leads, it.isr, it.voters);
        let data = |it: &NodeSummary| (it.entries, it.last, it.compacted);
        if after.entries < before.entries || after.compacted > before.entries {
            Self::Rewrite
        } else if role(before) != role(after) {
            Self::Role
        } else if data(before) != data(after) {
            Self::Data
        } else {
            Self::Nothing
        }
    }
}

/// The effects of a step in which a node's code has run.
pub(super) struct Seen {
    pub node: Id,
    /// The sender of its message.
    pub sender: Option<Id>,
    pub change: Change,
    /// Whether the node has begun to lead, or has committed as a leader.
    pub has_led: bool,
    /// The receiver of a message whose kind is new in this run.
    pub gets_new_kind: Option<Id>,
    pub first_sent: MessageId,
}

/// A step whose effects are not seen yet.
struct Taken {
    sender: Option<Id>,
    runs_code: bool,
    is_restart: bool,
    first_sent: MessageId,
}

pub(super) struct Watch {
    pub views: Summaries,
    /// The node of the last step.
    pub active: Id,
    /// Number of steps since a view has changed, or a scene has had a cause.
    pub unchanged: u32,
    /// Whether the last step was a timeout.
    pub has_timed_out: bool,
    taken: Option<Taken>,
    /// For each node, the first message of its present epoch.
    advanced: [MessageId; MAX_NODES + 1],
    /// The kinds of messages so far, as a Bloom filter.
    kinds: u64,
}

impl Watch {
    pub(super) fn new() -> Self {
        Self {
            views: Summaries::default(),
            active: Id::new(0),
            unchanged: 0,
            has_timed_out: false,
            taken: None,
            advanced: [MessageId(0); _],
            kinds: 0,
        }
    }

    /// The node among these that leads in the latest epoch, by its own view.
    pub(super) fn leader(&self, nodes: Set<Id>) -> Option<Id> {
        let leaders = nodes.into_iter().filter(|&it| self.views.of(it).leads);
        leaders.max_by_key(|&it| self.views.of(it).epoch)
    }

    /// The other replicas among these nodes.
    pub(super) fn followers(&self, nodes: Set<Id>) -> Set<Id> {
        nodes - self.leader(nodes).into_iter().chain([Id::CONTROLLER]).collect()
    }

    /// The leader's ISR if it has one, or else all replicas. Nobody misses a spare node.
    pub(super) fn members(&self, nodes: usize) -> Set<Id> {
        let all: Set<Id> = Id::all(nodes).collect();
        let isr = self.leader(all).map_or_default(|it| self.views.of(it).isr);
        all.iter().filter(|&it| isr.is_empty() || isr.contains(it.into())).collect()
    }

    /// Whether the sender of a message has had another epoch since.
    pub(super) fn is_outdated(&self, message: InFlight) -> bool {
        message.id < self.advanced[message.from.index()]
    }

    pub(super) fn before_step(&mut self, world: &World, step: &Step) {
        if matches!(step, Step::Duplicate { .. } | Step::Drop { .. }) {
            return;
        }
        let sender = if let Step::Deliver { from, .. } = *step { Some(from) } else { None };
        let is_restart = matches!(step, Step::Restart { .. });
        let runs_code = sender.is_some()
            || is_restart
            || matches!(step, Step::Timeout { .. } | Step::Act { .. })
            || step.request().is_some();
        let first_sent = world.shared.wire.next_id();
        self.has_timed_out = matches!(step, Step::Timeout { .. });
        self.active = step.node().unwrap_or(self.active);
        self.taken = Some(Taken { sender, runs_code, is_restart, first_sent });
    }

    /// Brings the views up to date. It returns the effects of a step only once.
    pub(super) fn after_step(&mut self, simulator: Simulator<'_>, world: &World) -> Option<Seen> {
        let Taken { sender, runs_code, is_restart, first_sent } = self.taken.take()?;
        let node = self.active;
        let before = self.views.of(node);
        // Without logs, a node's summary depends on the answers of others.
        if simulator.log.is_none() || world.simulation.is_some() {
            self.views = Summaries::new(simulator, world);
        } else if node != Id::CONTROLLER {
            self.views.set(node, NodeSummary::of_node(simulator, world, node));
        }
        if !runs_code {
            return None;
        }
        let after = self.views.of(node);
        let wire = &world.shared.wire;
        let (mut sent, mut gets_new_kind) = (0, None);
        for message in wire.newest().take_while(|it| it.id >= first_sent) {
            let bit = 1 << (mixed(wire.content(message).kind().into()) >> 58);
            if self.kinds & bit == 0 {
                gets_new_kind = Some(message.to);
            }
            self.kinds |= bit;
            sent += 1;
        }
        let has_saved = world.shared.has_saved;
        // A controller tells several nodes of a decision.
        let has_decided = node == Id::CONTROLLER && (has_saved || sent >= simulator.nodes.min(3));
        let change = match Change::between(&before, &after) {
            _ if has_decided || is_restart => Change::Role,
            Change::Nothing if has_saved => Change::Data,
            change => change,
        };
        if change > Change::Nothing || after.committed != before.committed {
            self.unchanged = 0;
        }
        if after.epoch != before.epoch {
            self.advanced[node.index()] = first_sent;
        }
        let has_led = after.leads && (after.committed > before.committed || !before.leads);
        Some(Seen { node, sender, change, has_led, gets_new_kind, first_sent })
    }
}
