//! The state of a cluster, and the effect of each step on it. It knows no type of node.

mod apply;
pub(crate) mod clients;
mod clocks;
mod context;
pub(crate) mod declarations;
pub(crate) mod disk;
mod disk_faults;
mod down_log;
mod hints;
mod identity;
mod input;
mod limits;
mod offers;
mod process;
mod roles;
mod services;
pub(crate) mod setup;
mod shared;
mod simulation;
mod simulator;
mod stale;
pub(crate) mod storage;
pub(crate) mod tell;
mod time;
mod timers;
mod wire;

pub(crate) use clocks::{Clocks, TICK};
pub(crate) use context::{Context, Effects};
pub(crate) use disk_faults::SUCCESSES_MAX;
pub(crate) use input::Input;
pub(crate) use process::Process;
pub(crate) use services::Service;
pub(crate) use shared::{Local, Shared};
pub(crate) use simulation::{AnySimulation, Output, Shown};
pub(crate) use simulator::{Factories, Simulator};
pub(crate) use stale::{Fence, StaleDelivery};
pub(crate) use timers::{Timer, Timers};
pub(crate) use wire::{InFlight, Wire};

use crate::interface::step::OUTCOMES_MAX;
use crate::{Id, LogView, Step};
use down_log::DownLog;
use highwater_base::panics::caught;
use highwater_engine::panel::Story;
use highwater_invariants::{Stamped, clone_in_place};

/// The state of a cluster.
#[derive(Debug)]
pub(crate) struct World {
    /// The replicas, then the controller. A step changes one, so the others are neither copied nor hashed again.
    pub hosts: Vec<Stamped<Host>>,
    /// Number of hosts without the controller.
    pub replicas: usize,
    pub shared: Shared,
    /// Runs all nodes, if another simulator does that. The hosts then only show them.
    pub simulation: Option<Box<dyn AnySimulation>>,
}

clone_in_place!(World: copied {} each { hosts } cloned { replicas, shared, simulation });

/// A node with its disk and its timers.
#[derive(Debug)]
pub(crate) struct Host {
    pub process: Box<dyn Process>,
    pub timers: Timers,
    down_log: DownLog,
}

clone_in_place!(Host: copied {} cloned { process, timers, down_log });

impl Host {
    /// The digest of the node, its disk and its timers.
    #[inline]
    pub(crate) fn state_digest(&self) -> u128 {
        self.process.digest(&self.timers)
    }

    /// The node, its disk and its timers, as the `Debug` text of a struct.
    pub(crate) fn fields(&self) -> String {
        let mut timers: Vec<_> = self.timers.set.iter().map(|it| (it.name, it.ticks)).collect();
        timers.sort_unstable();
        format!("{{ {}, timers: {timers:?} }}", self.process.fields())
    }
}

impl World {
    /// Initial state number `start`. The number encodes each node's `Io::choose` at its start, in mixed radix.
    pub(crate) fn start(
        simulator: Simulator<'_>,
        mut start: usize,
        mut story: Option<&mut Story>,
    ) -> Option<Self> {
        let Factories { replica, controller, simulation } = *simulator.factories;
        let host = |id| {
            let new = match controller {
                Some(controller) if id == Id::CONTROLLER => controller,
                _ => replica,
            };
            Host { process: new(), timers: Timers::default(), down_log: DownLog::default() }
        };
        let hosts = simulator.ids().map(host).map(Stamped::new).collect();
        let simulation = simulation.map(|new| new());
        let clocks = simulator.drift().map(|drift| Box::new(Clocks::new(drift)));
        let shared = Shared { clocks, ..Shared::default() };
        let mut world = Self { hosts, replicas: simulator.nodes, shared, simulation };
        world.simulate(simulator, None, &mut Effects::default(), None);
        for id in simulator.ids() {
            let try_start = |choice, effects: &mut Effects| {
                world.clone().handle(simulator, id, Input::Start, choice, effects, None);
            };
            let outcomes = if simulator.role(id).chooses { outcomes(try_start) } else { 1 };
            let choice = (start % outcomes) as u8;
            world.handle(
                simulator,
                id,
                Input::Start,
                choice,
                &mut Effects::default(),
                story.as_deref_mut(),
            );
            start /= outcomes;
        }
        (start == 0).then_some(world)
    }

    /// Runs the code of a copy of a node, and returns that copy. Its messages, timers and answers are discarded.
    fn handle_in_isolation(
        &self,
        Simulator { setup, config, .. }: Simulator<'_>,
        id: Id,
        local: Local,
        input: Input<'_>,
        choice: u8,
        effects: &mut Effects,
    ) -> Box<dyn Process> {
        let mut process = self.hosts[setup.host_index(id)].process.clone();
        let timers = &mut Timers::default();
        let shared = &mut Shared::isolated(id, local);
        process.handle(
            input,
            config,
            Context { id, choice, setup, timers, shared, effects, story: None },
        );
        process
    }

    /// Whether a node can take a step.
    #[inline]
    pub(crate) fn runs(&self, id: Id) -> bool {
        !(self.shared.down | self.shared.paused).contains(&id)
    }

    /// Runs a node's code.
    #[inline]
    fn handle(
        &mut self,
        simulator: Simulator<'_>,
        id: Id,
        input: Input<'_>,
        choice: u8,
        effects: &mut Effects,
        mut story: Option<&mut Story>,
    ) {
        let first = self.shared.wire.next_id();
        let Host { process, timers, .. } = &mut *self.hosts[simulator.host_index(id)];
        let setup = simulator.setup;
        let shared = &mut self.shared;
        let context =
            Context { id, choice, setup, timers, shared, effects, story: story.as_deref_mut() };
        process.handle(input, simulator.config, context);
        self.shared.has_saved = effects.has_saved;
        if effects.has_stopped {
            self.abort(setup, id, first, effects, story);
        }
    }

    /// Hands a step that the cluster has allowed to its simulation, if it has one.
    fn simulate(
        &mut self,
        Simulator { setup, config, .. }: Simulator<'_>,
        step: Option<&Step>,
        effects: &mut Effects,
        mut story: Option<&mut Story>,
    ) {
        let Some(simulation) = &mut self.simulation else { return };
        let Output { answers, nodes } = simulation.apply(setup, config, step);
        for (host, shown) in self.hosts.iter_mut().zip(nodes) {
            assert!(
                setup.log.is_none() || shown.log.is_some(),
                "the invariants of a log need the simulation's `log`"
            );
            host.process.copy(shown);
        }
        for (id, request, answer) in answers {
            let timers = &mut Timers::default();
            let shared = &mut self.shared;
            let story = story.as_deref_mut();
            Context { id: *id, choice: 0, setup, timers, shared, effects, story }
                .answer(*request, answer.clone());
        }
    }

    /// The log of a replica; for one that is down, the log that it would start with. `None` if the model has no logs.
    #[inline]
    pub(crate) fn log(&self, simulator: Simulator<'_>, id: Id) -> Option<LogView> {
        let mut log = self.hosts[id.index()].process.log(simulator.log?.view);
        if log.is_none() {
            log = self.log_at_restart(simulator, id);
        }
        if let Some(log) = &mut log
            && self.shared.down.contains(&id)
        {
            log.leads = false;
        }
        log
    }

    #[cold]
    fn log_at_restart(&self, simulator: Simulator<'_>, id: Id) -> Option<LogView> {
        let view = simulator.log?.view;
        let start = |clock| {
            let local = Local { clock, failing: 0, ..self.shared.local(id) };
            let mut effects = Effects::default();
            // A start that panics is reported when the node really starts.
            let started = caught(|| {
                self.handle_in_isolation(simulator, id, local, Input::Start, 0, &mut effects)
                    .log(view)
            });
            match started {
                Ok(log) if !effects.has_stopped => log,
                _ => Some(LogView::default()),
            }
        };
        self.hosts[id.index()].down_log.get(start)
    }
}

/// The number of choices that cover all outcomes of a step. A later choice may depend on an earlier one, so each is
/// tried. A panic is left to the real step.
fn outcomes(try_step: impl Fn(u8, &mut Effects)) -> usize {
    let mut tried = 0;
    let mut outcomes = 1;
    while tried < outcomes {
        let mut effects = Effects::default();
        let _ = caught(|| try_step(tried as u8, &mut effects));
        tried += 1;
        outcomes = outcomes.max(effects.outcomes).min(OUTCOMES_MAX);
    }
    outcomes
}
