//! Computes the coverage features of a run from its steps and states.

use super::features::{Family, Hits};
use crate::checks::summary::{Facts, NodeSummary, Summaries};
use crate::interface::shape::{mixed, words};
use crate::world::{Effects, InFlight, Simulator, World};
use crate::{Answer, Id, Step};
use highwater_base::panics::caught;
use highwater_engine::model::Operation;
use highwater_invariants::{LeaderEpoch, MAX_NODES};

/// Watches all steps of a run. Only new ones, after the prefix, have features.
pub(super) struct Coverage<'m> {
    simulator: Simulator<'m>,
    summaries: Summaries,
    nodes: [Watched; MAX_NODES + 1],
    /// For each link, the next message id at its last delivery.
    arrived: [[u32; MAX_NODES + 1]; MAX_NODES + 1],
    /// The input of the last step; `None` within the prefix.
    input: Option<Input>,
}

#[derive(Clone, Copy, Default)]
struct Watched {
    /// The node's shape. It is not computed within the prefix.
    shape: u64,
    /// The next message id at the node's last restart, at its last change of epoch, and at its last step.
    restarted: u32,
    advanced: u32,
    sent: u32,
    /// The next message id at the last change of its role or ISR.
    regrouped: u32,
    /// If its epoch has decreased: the lost epoch, and the range of message ids that it sent in that epoch.
    forgotten: (LeaderEpoch, u32, u32),
}

#[derive(Clone, Copy)]
struct Input {
    node: Id,
    kind: u64,
    staleness: u64,
    /// For a message: a digest of [`Family::Stale`], or 0.
    outdated: u64,
}

impl<'m> Coverage<'m> {
    pub(super) fn new(simulator: Simulator<'m>) -> Self {
        Self {
            simulator,
            summaries: Summaries::default(),
            nodes: Default::default(),
            arrived: Default::default(),
            input: None,
        }
    }

    /// Takes the views after a step, and adds its features if it is new.
    pub(super) fn after_step(&mut self, world: &World, views: &Summaries, hits: &mut Hits) {
        if let Some(input) = self.input.take() {
            self.add_transition(world, input, views, hits);
        }
        for (index, after) in views.all().iter().enumerate() {
            let node = Id::new(index);
            let (before, watched) = (self.summaries.of(node), &mut self.nodes[index]);
            // A damaged disk may forget anything.
            if after.epoch < before.epoch && !world.shared.damaged().contains(&node) {
                watched.forgotten = (before.epoch, watched.advanced, watched.sent);
            }
            if after.epoch != before.epoch {
                watched.advanced = watched.sent;
            }
            if (after.leads, after.isr) != (before.leads, before.isr) {
                watched.regrouped = watched.sent;
            }
        }
        self.summaries.clone_from(views);
    }

    pub(super) fn end_prefix(&mut self, world: &World) {
        for node in self.simulator.all() {
            self.nodes[node.index()].shape = self.shape(world, node);
        }
    }

    /// A node's shape. For real code and programs, it comes from the words of the summary.
    fn shape(&self, world: &World, node: Id) -> u64 {
        let process = &world.hosts[self.simulator.host_index(node)].process;
        let shape = process.shape().filter(|_| !self.simulator.is_hosted);
        shape.or_else(|| process.summary().map(|summary| words(&summary))).unwrap_or(0)
    }

    pub(super) fn before_step(&mut self, world: &World, step: &Step, is_new: bool) {
        let simulator = self.simulator;
        let wire = &world.shared.wire;
        let node = step.node().filter(|_| !matches!(step, Step::Duplicate { .. }));
        let Some(node) = node else { return };
        let next = wire.next_id().0 as u32;
        self.nodes[node.index()].sent = next;
        let mut staleness = 0;
        let mut outdated = 0;
        let kind = match *step {
            Step::Deliver { from, to, ref message, .. } => {
                if is_new && let Some(found) = wire.find(from, to, message, simulator.is_fifo()) {
                    staleness = self.staleness(found);
                    outdated = self.outdated(found);
                }
                self.arrived[from.index()][to.index()] = next;
                message.kind().into()
            }
            Step::Timeout { ref timer, .. } => words(timer.as_str()),
            Step::Act { ref action, .. } => words(action),
            _ => step.kind().0 as u64,
        };
        if let Step::Restart { .. } = step {
            self.nodes[node.index()].restarted = next;
        }
        self.input = is_new.then_some(Input { node, kind, staleness, outdated });
    }

    fn add_transition(&mut self, world: &World, input: Input, views: &Summaries, hits: &mut Hits) {
        let Input { node, kind: input, staleness, outdated } = input;
        let (before, after) = (self.summaries.of(node), views.of(node));
        let wire = &world.shared.wire;
        let shape = self.shape(world, node);
        let watched = &mut self.nodes[node.index()];
        let reshaped = shape.wrapping_sub(std::mem::replace(&mut watched.shape, shape));
        let change = change(&before, &after);
        let first_sent = u64::from(watched.sent);
        let kind = |it| u64::from(wire.content(it).kind());
        let sent = wire.newest().take_while(|it| it.id.0 >= first_sent);
        let sent = sent.fold(0, |kinds, it| kinds | 1 << (mixed(kind(it)) >> 58));
        for &feature in self.simulator.declared.features_of(world, self.simulator.host_index(node))
        {
            hits.add(Family::Reported, &[input, feature]);
            if self.simulator.declared.situations.iter().any(|&(it, _)| it == feature) {
                let all = views.all();
                let committed = all.iter().map(|it| it.committed).max().unwrap_or(0);
                let state = bits([committed > 0, all.iter().any(|it| it.entries > committed)]);
                hits.add(Family::Goal, &[feature, state, self.simulator.nodes as u64]);
            }
        }
        if outdated != 0 {
            hits.add(Family::Stale, &[input, outdated, change, after.leads.into()]);
        }
        if (reshaped, change, sent) != (0, 0, 0) && world.runs(node) {
            hits.add(Family::Transition, &[input, staleness, sent, change, reshaped]);
        }
    }

    /// Adds the features of the state after a scene.
    pub(super) fn after_scene(&self, world: &World, hits: &mut Hits) {
        let Self { simulator, summaries, .. } = self;
        let facts = summaries.facts().coarse();
        let wire = &world.shared.wire;
        if summaries.all().iter().any(|it| !it.voters.is_empty()) {
            add_voters(summaries, facts, hits);
        }
        // Real code would have to be replayed for each trial.
        if world.shared.clocks.is_some() && !simulator.replica.is_replayed {
            add_leases(self, world, hits);
        }
        let state = facts.state();
        for message in wire.messages() {
            let kind = wire.content(message).kind().into();
            hits.add(Family::Message, &[state, kind, self.staleness(message)]);
            let (epoch, first, end) = self.nodes[message.from.index()].forgotten;
            if (first..end).contains(&(message.id.0 as u32))
                && summaries.all().iter().all(|it| it.epoch < epoch)
            {
                let recovering = world.recovering(simulator).len() as u64;
                hits.add(Family::Forgotten, &[state, kind, recovering]);
            }
        }
    }

    /// A bit for each event since a message was sent: its sender changed epoch or restarted, its receiver restarted.
    fn staleness(&self, InFlight { id, from, to, .. }: InFlight) -> u64 {
        let [from, to] = [from, to].map(|node| self.nodes[node.index()]);
        bits([from.advanced, from.restarted, to.restarted].map(|first| id.0 < first.into()))
    }

    /// A bit for each change of epoch, role or ISR at a message's sender or receiver since it was sent. Only a
    /// program with a controller needs that guidance, because it has few runs.
    fn outdated(&self, InFlight { id, from, to, .. }: InFlight) -> u64 {
        if !(self.simulator.keeps_instances() && self.simulator.controller.is_some()) {
            return 0;
        }
        let [from, to] = [from, to].map(|node| self.nodes[node.index()]);
        bits(
            [from.advanced, from.regrouped, to.advanced, to.regrouped]
                .map(|first| id.0 < first.into()),
        )
    }
}

fn bits<const N: usize>(facts: [bool; N]) -> u64 {
    facts.into_iter().fold(0, |bits, fact| bits << 1 | u64::from(fact))
}

/// A bit for each kind of change that a step has made to a node's log.
fn change(before: &NodeSummary, after: &NodeSummary) -> u64 {
    bits([
        after.epoch != before.epoch,
        after.leads != before.leads,
        after.entries > before.entries,
        after.entries < before.entries,
        after.last != before.last,
        after.committed > before.committed,
        after.compacted > before.compacted,
        after.compacted > before.committed,
        after.voters != before.voters,
        after.isr.len() > before.isr.len(),
        after.isr.len() < before.isr.len(),
    ])
}

fn add_voters(summaries: &Summaries, facts: Facts, hits: &mut Hits) {
    let nodes =
        || Id::all(summaries.all().len()).map(|node| (facts.of(node) as usize, summaries.of(node)));
    // A node whose last entry is committed has no change under way.
    for (of_one, one) in
        nodes().filter(|(_, it)| it.entries > it.committed && !it.voters.is_empty())
    {
        let later = nodes().filter(|(_, it)| it.last > one.last).count();
        for (of_other, other) in nodes().filter(|(_, it)| it.voters != one.voters) {
            let [all, fewer, more] =
                [one.voters, one.voters - other.voters, other.voters - one.voters]
                    .map(|it| it.len());
            let is_settled = usize::from(other.entries == other.committed);
            let numbers = [of_one, of_other, all, fewer, more, later, is_settled];
            hits.add(Family::Voters, &numbers.map(|it| it as u64));
        }
    }
}

fn add_leases(coverage: &Coverage<'_>, world: &World, hits: &mut Hits) {
    let Coverage { simulator, ref summaries, ref nodes, ref arrived, .. } = *coverage;
    let Some(read) = world.shared.clients.next_read() else { return };
    for node in Id::all(simulator.nodes).filter(|&node| summaries.of(node).leads) {
        let leader = summaries.of(node);
        let later = |holds: &dyn Fn(&NodeSummary) -> bool| {
            summaries.all().iter().filter(|it| it.epoch > leader.epoch && holds(it)).count()
        };
        let step = Step::Read { node, read, choice: 0 };
        let mut effects = Effects::default();
        if later(&|_| true) > 0 {
            let _ = caught(|| world.clone().apply(simulator, &step, &mut effects, None));
        }
        if effects.answers.iter().any(|(_, _, answer)| *answer != Answer::Refused) {
            // Such a follower may have forgotten its promise.
            let has_restarted = |peer: &Id| {
                *peer != node
                    && summaries.of(*peer).epoch == leader.epoch
                    && nodes[peer.index()].restarted >= arrived[node.index()][peer.index()].max(1)
            };
            let numbers = [
                Id::all(simulator.nodes).filter(has_restarted).count(),
                simulator.nodes,
                leader.voters.len(),
                later(&|_| true),
                later(&|it| it.entries >= leader.entries),
                later(&|it| it.leads),
                later(&|it| it.committed > leader.committed),
            ];
            hits.add(Family::Lease, &numbers.map(|it| it as u64));
        }
    }
}
