//! Single steps, each drawn alone.
//!
//! A walk over all possible steps drowns in faults, because there are many more of them than messages. So a run draws
//! the kind of its next step first, and then a step of that kind. Each run has its own weights (swarm testing), and its
//! own priorities among links, which change a few times (as in PCT).

use super::rng::{next_timer, vary, weighted};
use super::{MIXES, Strategy};
use crate::interface::step::{self, KINDS};
use crate::world::{InFlight, Simulator, World};
use crate::{Id, Step};
use highwater_base::dice::Dice;
use highwater_engine::collections::Set;
use highwater_engine::model::Kind;
use highwater_engine::search::{SequenceOptions, swarm};
use highwater_invariants::MAX_NODES;

/// Maximum weight. Greater weights are reduced to this.
pub(super) const WEIGHT_MAX: u32 = 1 << 24;

/// The weight of deliveries grows by its base value for every `BACKLOG` messages in flight.
const BACKLOG: u32 = 4;

const ALL_FAST: [Set<Id>; MAX_NODES + 1] = [Set::new(); MAX_NODES + 1];

/// The random decisions of one run.
pub(super) struct Steps<'m> {
    simulator: Simulator<'m>,
    rng: Dice,
    /// Number of steps that are left.
    length: u32,
    weights: [u32; KINDS],
    /// For each sender, the receivers whose messages wait.
    slow: [Set<Id>; MAX_NODES + 1],
    /// A step changes the priorities with probability 1 / `changes_one_in`; 0 if links have no priorities.
    changes_one_in: u32,
    /// With probability 1 / `early_one_in`, a timeout fires a random timer instead of the next one that is due.
    early_one_in: u32,
    /// The node that has taken the last step. Faults hit it more often, because it is in the middle of something.
    active: Id,
    candidates: Vec<Step>,
    ready: Vec<InFlight>,
    working: Vec<(Id, usize)>,
}

impl<'m> Steps<'m> {
    pub(super) fn new(simulator: Simulator<'m>, options: &SequenceOptions, mut rng: Dice) -> Self {
        let mut weights = std::array::from_fn(|kind| step::weight(Kind(kind)));
        for (name, weight) in
            options.profile.unwrap_or_else(|| rng.pick(&super::PROFILES[..MIXES])).weights
        {
            let kind = Step::NAMES.iter().position(|kind| kind == name);
            weights[kind.expect("profiles name kinds of steps")] = *weight;
        }
        // Only faults and requests are left out: without the other kinds, a run would be stuck.
        let (usual, declared) = weights.split_at_mut(step::OPTIONAL.start);
        let (progress, rest) = usual.split_at_mut(step::WRITE.0);
        let (optional, repairs) = rest.split_at_mut(step::HEAL.0 - step::WRITE.0);
        swarm(optional, 5, &mut rng);
        progress.iter_mut().chain(repairs).for_each(|weight| *weight *= rng.pick(&[1, 2, 4]));
        for (weight, kind) in declared.chunks_mut(1).zip(step::OPTIONAL) {
            if simulator.declares(Kind(kind)) {
                swarm(weight, 3, &mut rng);
            } else {
                weight.fill(0);
            }
        }
        for &(kind, weight) in &options.weights {
            weights[kind.0] = weight.min(WEIGHT_MAX);
        }
        Self {
            simulator,
            length: rng.within(&options.operations),
            weights,
            slow: ALL_FAST,
            changes_one_in: rng.pick(&[0, 8, 16, 32]),
            early_one_in: rng.pick(&[1, 2, 4, 16]),
            active: Id::new(0),
            candidates: Vec::with_capacity(32),
            ready: Vec::with_capacity(32),
            working: Vec::new(),
            rng,
        }
    }

    /// Makes one node slow, or some links. Their messages wait, and arrive when they are stale.
    fn change_priorities(&mut self) {
        let Self { simulator, rng, slow, .. } = self;
        let node =
            rng.chance(1, 2).then(|| simulator.id(rng.below(simulator.hosts() as u32) as usize));
        for from in simulator.ids() {
            let is_slow =
                |&to: &Id| node.map_or_else(|| rng.chance(1, 3), |node| from == node || to == node);
            slow[from.index()] = simulator.ids().filter(is_slow).collect();
        }
    }

    fn draw(&mut self, world: &World) -> Option<Step> {
        let mut weights = self.weights;
        // The more messages wait, the sooner one arrives.
        weights[step::DELIVER.0] *= 1 + (world.shared.wire.len() as u32 / BACKLOG).min(8);
        while let Some(kind) = weighted(&mut self.rng, &weights) {
            let step = match Kind(kind) {
                step::DELIVER => self.delivery(world),
                step::TIMEOUT if !self.rng.chance(1, self.early_one_in) => next_timer(
                    &self.simulator,
                    world,
                    self.simulator.all(),
                    Set::new(),
                    &mut self.rng,
                ),
                kind => self.any(world, kind),
            };
            if step.is_some() {
                return step;
            }
            weights[kind] = 0;
        }
        None
    }

    fn delivery(&mut self, world: &World) -> Option<Step> {
        self.ready.clear();
        for message in world.shared.wire.messages() {
            if !self.slow[message.from.index()].contains(&message.to)
                && world.can_deliver(&self.simulator, message)
            {
                self.ready.push(message);
            }
        }
        let setup = self.simulator.setup;
        // Timers of 0 ticks are work in progress, and as urgent as messages.
        self.working.clear();
        for (host_index, host) in world.hosts.iter().enumerate() {
            let work = host.timers.set.iter().position(|timer| timer.ticks == 0);
            self.working.extend(
                work.map(|index| (setup.id(host_index), index))
                    .filter(|&(node, _)| world.runs(node)),
            );
        }
        let index = self.rng.below((self.ready.len() + self.working.len()) as u32) as usize;
        match index.checked_sub(self.ready.len()) {
            None => Some(world.delivery(self.ready[index])),
            Some(index) => {
                self.working.get(index).map(|&(node, timer)| world.timeout(setup, node, timer))
            }
        }
    }

    /// Any step of a kind. Requests prefer a leader, and faults the active node.
    fn any(&mut self, world: &World, kind: Kind) -> Option<Step> {
        let Self { simulator, rng, candidates, active, .. } = self;
        candidates.clear();
        world.offer_kind(*simulator, kind, candidates);
        let at_leader = [step::WRITE, step::READ, step::ACT, step::LEADER_WRITE, step::LEADER_READ];
        let is_request = at_leader.contains(&kind) && !candidates.is_empty();
        let leads = |&node: &Id| {
            world.runs(node) && world.log(*simulator, node).is_some_and(|log| log.leads)
        };
        let leaders: Set<Id> =
            Id::all(if is_request { simulator.nodes } else { 0 }).filter(leads).collect();
        let is_preferred = |step: &Step| match *step {
            Step::Write { node, .. }
            | Step::Read { node, .. }
            | Step::LeaderWrite { node, .. }
            | Step::LeaderRead { node, .. }
            | Step::Act { node, peer: Some(_), .. } => leaders.contains(&node),
            Step::Act { .. } => true,
            Step::Cut { from, .. } => from == *active,
            _ => step.node() == Some(*active),
        };
        let prefers =
            if is_request { rng.chance(7, 8) } else { kind != step::TIMEOUT && rng.chance(1, 3) };
        if prefers && candidates.iter().any(is_preferred) {
            candidates.retain(is_preferred);
        }
        let index = rng.below(candidates.len() as u32) as usize;
        (!candidates.is_empty()).then(|| candidates.swap_remove(index))
    }
}

impl Strategy for Steps<'_> {
    fn next(&mut self, world: &World) -> Option<Step> {
        self.length = self.length.checked_sub(1)?;
        if self.changes_one_in > 0 && self.rng.chance(1, self.changes_one_in) {
            self.change_priorities();
        }
        let step = self.draw(world).or_else(|| {
            // Slow links may have messages left.
            self.slow = ALL_FAST;
            self.draw(world)
        })?;
        self.active = step.node().unwrap_or(self.active);
        Some(vary(&self.simulator, world, step, &mut self.rng))
    }
}
