//! Takes the steps of a recovery: passes time, delivers messages, and keeps the lasting faults. It judges nothing.

mod budget;
mod delays;
mod executor;
pub(super) mod healing;
pub(super) mod late_ticks;
mod outage;
mod requests;
mod snapshot;
mod time;

pub(super) use delays::{Delays, slow_delay};
pub(crate) use executor::{Executor, Halt};
pub(crate) use healing::stop_faults;
pub(crate) use outage::Outage;
pub(crate) use requests::{RequestKind, Sent};
pub(super) use requests::{Requests, Service};
pub(super) use snapshot::Snapshot;
pub(crate) use time::longest_timeout;

use super::judge::quorum::Quorum;
use crate::progress::plan::{Latency, NodeFault, Stress};
use crate::world::{Effects, Simulator, World};
use crate::{Id, Step};
use budget::Budget;
use healing::bring_up;
use highwater_base::dice::Dice;
use highwater_engine::collections::Set;
use highwater_engine::model::Outcome;

pub(super) struct Driver<'r> {
    pub simulator: Simulator<'r>,
    pub executor: &'r mut dyn Executor,
    pub state: State,
}

/// What a driver knows besides the cluster.
#[derive(Clone)]
pub(super) struct State {
    pub budget: Budget,
    /// Has a fixed seed, so that recovery depends only on the cluster.
    pub dice: Dice,
    pub service: Service,
    /// Only a run with a stress follows them.
    pub requests: Requests,
    pub outage: Outage,
    pub delays: Delays,
    pub quorum: Option<Quorum>,
    /// Number of steps so far, other than waits. Only a run with a stress counts them.
    pub busy_steps: u32,
    /// Number of [punctual](time) ticks so far.
    ticks: u64,
    /// The time by which the clocks lag those ticks. A timer moves them too, but a wait only by whole ticks.
    clock_lag: u64,
}

impl State {
    fn new(simulator: Simulator<'_>, world: &World) -> Self {
        Self {
            budget: Budget::new(&simulator, world),
            dice: Dice::new(0, 0),
            service: Service::default(),
            requests: Requests::new(),
            outage: Outage::default(),
            delays: Delays::new(Latency::ONE_TICK),
            quorum: None,
            busy_steps: 0,
            ticks: 0,
            clock_lag: 0,
        }
    }
}

impl<'r> Driver<'r> {
    pub fn new(simulator: Simulator<'r>, executor: &'r mut dyn Executor) -> Self {
        Self { state: State::new(simulator, executor.world()), simulator, executor }
    }

    #[inline]
    pub fn world(&mut self) -> &mut World {
        self.executor.world()
    }

    pub fn take(&mut self, mut step: Step) -> Result<Effects, Halt> {
        self.simulator.draw_choice(&mut step, &mut self.state.dice);
        let mut effects = Effects::default();
        if let Outcome::Halted(limit) = self.executor.apply(&step, &mut effects) {
            return Err(Halt::Limit(limit));
        }
        budget::spend(self)?;
        if !matches!(self.simulator.stress, Stress::None) {
            self.state.busy_steps += u32::from(!matches!(step, Step::Wait { .. }));
            self.state.requests.follow(&step, &effects, self.state.ticks);
        }
        self.state.service.follow(&effects);
        Ok(effects)
    }

    /// Makes a new request, for which `client` waits.
    pub fn send(
        &mut self,
        kind: RequestKind,
        node: Id,
        client: Option<usize>,
    ) -> Result<Effects, Halt> {
        let step = kind.step(node, &self.world().shared.clients).ok_or(Halt::NoNumbers)?;
        self.state.requests.sender = client;
        self.take(step)
    }

    /// The node that the controller has elected, or that leads.
    pub fn shown_leader(&mut self) -> Option<Id> {
        let world = &*self.executor.world();
        let elected = world.assignment(self.simulator).and_then(|it| it.leader);
        let elected = elected.map(|it| Id::new(it.index()));
        elected.or_else(|| Some(world.leader(self.simulator)?.0))
    }

    /// Without a shown one, the node that has served stands for it.
    pub fn leader(&mut self) -> Id {
        self.shown_leader().unwrap_or(self.state.requests.writer)
    }

    /// Starts nodes again that have stopped themselves, as a supervisor would.
    pub fn supervise(&mut self) -> Result<(), Halt> {
        let stopped = self.world().shared.stopped();
        stopped.iter().try_for_each(|node| self.take(Step::Restart { node, choice: 0 }).map(drop))
    }

    pub fn inject(&mut self, node: Id, fault: NodeFault) -> Result<(), Halt> {
        let others = (self.simulator.all() - [node].into()).into_iter();
        let steps = match fault {
            NodeFault::Down => vec![Step::Crash { node }],
            NodeFault::Restarts => vec![Step::Crash { node }, Step::Restart { node, choice: 0 }],
            NodeFault::Paused => vec![Step::Pause { node }],
            NodeFault::CutOff => vec![Step::Partition { nodes: [node].into() }],
            NodeFault::Slow => Vec::new(),
            NodeFault::SendsOnly => others.map(|from| Step::Cut { from, to: node }).collect(),
            NodeFault::ReceivesOnly => others.map(|to| Step::Cut { from: node, to }).collect(),
        };
        if fault != NodeFault::Restarts {
            self.state.outage.add(node, fault);
            self.executor.note_outage(self.state.outage);
        }
        steps.into_iter().try_for_each(|step| self.take(step).map(drop))
    }

    pub fn heal(&mut self) -> Result<(), Halt> {
        self.state.outage = Outage::default();
        self.executor.note_outage(self.state.outage);
        bring_up(self.executor, Set::new())
    }

    pub fn snapshot(&mut self) -> Snapshot {
        Snapshot { world: self.world().clone(), state: self.state.clone() }
    }

    /// [`Snapshot::play`], from the present moment.
    pub fn dry_run<T, E>(
        &mut self,
        play: impl FnOnce(&mut Driver<'_>) -> Result<T, E>,
    ) -> Option<T> {
        self.snapshot().play(self.simulator, play)
    }
}
