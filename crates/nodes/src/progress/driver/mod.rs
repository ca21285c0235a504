//! Takes the steps of a recovery: passes time, delivers messages, and keeps the lasting faults. It judges nothing.
//!
//! Only the driver changes the cluster, and it asserts two invariants:
//!
//! - There is one clock. It counts the ticks since the recovery began, and never goes back.
//! - Each request that the cluster has open is in the [log](Requests).

mod budget;
mod delays;
mod executor;
mod healing;
mod outage;
mod quorum;
mod requests;
mod snapshot;
mod time;
mod usual_time;

pub(super) use delays::{Delays, slow_delay};
pub(crate) use executor::{Executor, Halt};
pub(crate) use healing::stop_faults;
pub(super) use healing::{impaired, kept_down};
pub(crate) use outage::Outage;
pub(super) use quorum::Quorum;
pub(super) use requests::Requests;
pub(crate) use requests::{RequestKind, RequestOutcome, Sent};
pub(super) use snapshot::Snapshot;
pub(crate) use time::Timeout;

use crate::claims::stress::{Latency, NodeFault};
use crate::claims::{Claims, Spec};
use crate::interface::step;
use crate::world::{Effects, Simulator, World};
use crate::{Id, Step};
use budget::Budget;
use highwater_base::dice::Dice;
use highwater_engine::model::{Outcome, Words};
use std::hash::Hash;

pub(super) struct Driver<'r> {
    pub simulator: Simulator<'r>,
    pub claims: &'r Claims,
    executor: &'r mut dyn Executor,
    state: State,
}

/// What a driver knows besides the cluster.
#[derive(Clone)]
struct State {
    /// The clock. The cluster has a copy, from which its timers count.
    now: u64,
    budget: Budget,
    /// Has a fixed seed, so that recovery depends only on the cluster.
    dice: Dice,
    requests: Requests,
    outage: Outage,
    /// Whether a hung disk has kept a timer from firing.
    has_hung: bool,
    delays: Delays,
    /// That of the last leader.
    quorum: Option<Quorum>,
    /// The node that has led last, which most likely still does.
    last_leader: Id,
    /// Number of steps so far, other than waits.
    busy_steps: u32,
    /// The time by which the nodes' clocks lag the ticks. A timer moves them too, but a wait only by whole ticks.
    clock_lag: u64,
}

impl<'r> Driver<'r> {
    /// Starts the clock. Call [`Self::begin_phase`] before any time passes.
    pub(super) fn new(spec: Spec<'r>, executor: &'r mut dyn Executor) -> Self {
        let world = executor.world_mut();
        world.shared.now = 0;
        let state = State {
            now: 0,
            budget: Budget::new(spec, world),
            dice: Dice::new(0, 0),
            requests: Requests::new(&world.shared.clients),
            outage: Outage::default(),
            has_hung: false,
            delays: Delays::new(Latency::ONE_TICK),
            quorum: None,
            last_leader: Id::new(0),
            busy_steps: 0,
            clock_lag: 0,
        };
        Self { simulator: spec.simulator, claims: spec.claims, executor, state }
    }

    pub(super) const fn spec(&self) -> Spec<'r> {
        Spec { simulator: self.simulator, claims: self.claims }
    }

    #[inline]
    pub(super) fn world(&self) -> &World {
        self.executor.world()
    }

    pub(super) const fn requests(&self) -> &Requests {
        &self.state.requests
    }

    /// For clients, which take their answers from the log.
    pub(crate) const fn requests_mut(&mut self) -> &mut Requests {
        &mut self.state.requests
    }

    pub(super) const fn outage(&self) -> Outage {
        self.state.outage
    }

    pub(crate) const fn has_hung(&self) -> bool {
        self.state.has_hung
    }

    pub(super) const fn delays(&self) -> &Delays {
        &self.state.delays
    }

    pub(super) const fn latency(&self) -> Latency {
        self.state.delays.latency
    }

    pub(crate) fn set_latency(&mut self, latency: Latency) {
        self.state.delays = Delays::new(latency);
    }

    pub(super) const fn dice(&mut self) -> &mut Dice {
        &mut self.state.dice
    }

    pub(crate) const fn busy_steps(&self) -> u32 {
        self.state.busy_steps
    }

    pub(super) const fn quorum(&self) -> Option<Quorum> {
        self.state.quorum
    }

    /// Remembers a quorum for times without a leader.
    pub(crate) const fn note_quorum(&mut self, quorum: Quorum) {
        self.state.quorum = Some(quorum);
    }

    /// Draws the choice of a step, takes it, and counts it against the budget.
    fn take(&mut self, step: Step) -> Result<(), Halt> {
        self.take_with(step, &mut Effects::default())
    }

    #[inline]
    fn take_with(&mut self, mut step: Step, effects: &mut Effects) -> Result<(), Halt> {
        self.simulator.draw_choice(&mut step, &mut self.state.dice);
        self.apply(&step, effects)?;
        budget::spend(self)?;
        self.state.busy_steps += u32::from(!matches!(step, Step::Wait { .. }));
        Ok(())
    }

    /// Every step passes through here.
    #[inline]
    fn apply(&mut self, step: &Step, effects: &mut Effects) -> Result<(), Halt> {
        effects.is_driven = true;
        self.state.now += u64::from(matches!(step, Step::Tick));
        let now = self.state.now;
        if let Outcome::Halted(limit) = self.executor.apply(step, effects) {
            return Err(Halt::Limit(limit));
        }
        assert!(self.world().shared.now == now, "a step has moved the clock of the recovery");
        self.state.requests.follow(step, effects, now);
        Ok(())
    }

    /// Makes a new request, for which `client` waits.
    pub(super) fn send(
        &mut self,
        kind: RequestKind,
        node: Id,
        client: Option<usize>,
    ) -> Result<Effects, Halt> {
        let step = kind.step(node, &self.world().shared.clients).ok_or(Halt::NoNumbers)?;
        let (request, level) = step.request().expect("the step makes a request");
        self.state.requests.add(Sent { client, ..Sent::new(request, level, node, self.now()) });
        let mut effects = Effects::default();
        self.take_with(step, &mut effects)?;
        let is_logged = self.state.requests.covers(&self.world().shared.clients);
        assert!(is_logged, "a request is missing in the log");
        Ok(effects)
    }

    /// Gives the leader or the controller one of their possible commands, which `number` selects.
    pub(super) fn command(&mut self, number: u8) -> Result<(), Halt> {
        let mut offered = Vec::new();
        self.world().offer_kind(self.simulator, step::ACT, &mut offered);
        let nodes = [self.leader(), Id::CONTROLLER].map(Some);
        offered.retain(|it| nodes.contains(&it.node()));
        let Some(index) = usize::from(number).checked_rem(offered.len()) else { return Ok(()) };
        self.take(offered.swap_remove(index))
    }

    /// The node that the controller has elected, or that leads.
    pub(crate) fn shown_leader(&self) -> Option<Id> {
        let world = self.world();
        let elected = world.assignment(self.simulator).and_then(|it| it.leader);
        let elected = elected.map(|it| Id::new(it.index()));
        elected.or_else(|| Some(world.leader(self.simulator)?.0))
    }

    /// Without a shown one, the node that has served stands for it.
    pub(super) fn leader(&self) -> Id {
        self.shown_leader().unwrap_or(self.state.requests.writer())
    }

    /// Starts nodes again that have stopped themselves, as a supervisor would.
    pub(crate) fn supervise(&mut self) -> Result<(), Halt> {
        let stopped = self.world().shared.stopped();
        stopped.iter().try_for_each(|node| self.take(Step::Restart { node, choice: 0 }))
    }

    pub(super) fn inject(&mut self, node: Id, fault: NodeFault) -> Result<(), Halt> {
        let steps = match fault {
            NodeFault::Down => vec![Step::Crash { node }],
            NodeFault::Restarts => vec![Step::Crash { node }, Step::Restart { node, choice: 0 }],
            NodeFault::Paused => vec![Step::Pause { node }],
            NodeFault::CutOff => vec![Step::Partition { nodes: [node].into() }],
            _ => {
                let cuts = fault.cuts(node, self.simulator.all());
                cuts.into_iter().map(|[from, to]| Step::Cut { from, to }).collect()
            }
        };
        if fault != NodeFault::Restarts {
            self.keep_fault(node, fault);
            self.executor.note_outage(self.state.outage);
        }
        steps.into_iter().try_for_each(|step| self.take(step))
    }

    /// Lets a fault of the run outlast [`Self::end_other_faults`].
    pub(crate) fn keep_fault(&mut self, node: Id, fault: NodeFault) {
        self.state.outage.add(node, fault);
    }

    /// Heals all links, and brings up the nodes without a lasting fault.
    pub(crate) fn end_other_faults(&mut self) -> Result<(), Halt> {
        let steps = healing::steps(self.world(), self.state.outage.nodes());
        steps.iter().try_for_each(|step| self.apply(step, &mut Effects::default()))
    }

    pub(super) fn heal(&mut self) -> Result<(), Halt> {
        self.state.outage = Outage::default();
        self.executor.note_outage(self.state.outage);
        self.end_other_faults()
    }

    /// Ends the recovery if the executor knows its rest. `script` is all that decides it, besides cluster and driver.
    pub(crate) fn end_if_known(&mut self, script: &impl Hash) -> Result<(), Halt> {
        let state = &self.state;
        let position = |words: &mut Words| {
            // Two draws stand for the state of the dice.
            let mut dice = state.dice.clone();
            let draws = [(); 2].map(|()| dice.below(u32::MAX));
            (draws, state.requests.service(), state.budget.messages, script).hash(words);
        };
        if self.executor.try_skip_rest(&position) { Err(Halt::Known) } else { Ok(()) }
    }
}
