//! Code that talks TCP or UDP, under the simulator [turmoil](https://docs.rs/turmoil). It uses `turmoil::net` in place of
//! `tokio::net`. A node's host name is its [`Id`], as in `node-1`.

mod machine;
mod network;
mod process;

use crate::{Disk, Host};
use highwater_engine::machine::Declared;
use highwater_engine::symmetry::digest;
use highwater_nodes::{Answer, Id, LogView, Loss, Request, Simulation, Step};
use machine::Machine;
use network::Network;
use process::Process;
use std::cell::RefCell;
use std::fmt::{self, Debug};
use std::net::IpAddr;
use std::rc::Rc;
use std::time::{Duration, SystemTime};
use turmoil::Sim;

/// A server. `Nodes::<Simulated<Turmoil<YourServer>>>::simulated(…)` makes it a model.
pub trait Server: Sized + 'static {
    /// The parameters and rules, declared by `model!`. Its name is the model's name.
    type Config: Declared;
    /// The content of the disk. A new disk has the default.
    type Disk: Clone + Default + 'static;

    /// The time that passes in one `tick`, for all nodes. A packet takes up to one tick, and so does a sync. Once faults
    /// have stopped, clients try again every 16 ticks.
    ///
    /// Tokio's timers count whole milliseconds. So with a tick below 2 ms, a packet or a sync can take up to 2 ms.
    const TICK: Duration = Duration::from_millis(10);

    /// Makes the server from its disk, also after a crash.
    fn new(host: Host<Self::Config, Self::Disk>) -> Self;

    /// Serves until the node crashes. An error is a violation.
    fn run(self: Rc<Self>) -> impl Future<Output = turmoil::Result>;

    /// The client: asks `node` over the network, from a host that no partition hits. `None` leaves the outcome unknown.
    fn request(node: Id, request: Request) -> impl Future<Output = Option<Answer>>;

    /// The node's log, for `Nodes::with_log_invariants`. `running` is `None` while the node is down.
    fn log(disk: &Self::Disk, running: Option<&Self>) -> Option<LogView> {
        let _ = (disk, running);
        None
    }
}

/// The [`Simulation`] that runs a [`Server`] at each node.
pub struct Turmoil<S: Server> {
    sim: Sim<'static>,
    network: Network,
    machines: Vec<Machine<S>>,
    /// The process of all clients.
    clients: Process,
    config: S::Config,
    seed: u64,
    /// The sum of all ticks. Turmoil's clock lags by less than a step.
    time: Duration,
    answers: Rc<RefCell<Vec<(Id, Request, Answer)>>>,
}

impl<S: Server> Debug for Turmoil<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Turmoil").field("elapsed", &self.sim.elapsed()).finish_non_exhaustive()
    }
}

impl<S: Server> Turmoil<S> {
    /// The length of turmoil's steps: half a tick, but in whole milliseconds, because tokio rounds sleeps up to those.
    fn step_length() -> Duration {
        Duration::from_millis((S::TICK.as_millis() as u64 / 2).max(1))
    }

    fn nodes(&self) -> impl Iterator<Item = Id> + Clone + use<S> {
        Id::all(self.machines.len())
    }

    fn address(&self, node: Id) -> IpAddr {
        self.machines[node.index()].process.address
    }

    fn start_node(&mut self, id: Id) {
        // A step of SplitMix64's sequence.
        self.seed = self.seed.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let (seed, nodes) = (self.seed, self.nodes().collect());
        let machine = &mut self.machines[id.index()];
        let process = &machine.process;
        self.network.power_on(&mut self.sim, process.address, |sim| process.reset(sim, seed));
        let disk = Disk::with(machine.content());
        machine.start(Host { id, nodes, config: self.config.clone(), seed, disk });
    }

    /// Ends a node's process. Its kernel goes on, and closes the sockets.
    fn crash(&mut self, node: Id) {
        let machine = &mut self.machines[node.index()];
        machine.stop(Loss::Nothing);
        machine.process.reset(&mut self.sim, self.seed);
    }

    fn power_off(&mut self, node: Id, loss: Loss) {
        self.machines[node.index()].stop(loss);
        self.network.power_off(&self.sim, self.address(node));
    }

    fn cut(&mut self, from: Id, to: Id) {
        self.network.cut(&self.sim, self.address(from), self.address(to));
    }

    fn ask(&self, node: Id, request: Request) {
        let answers = Rc::clone(&self.answers);
        self.clients.spawn(async move {
            let answer = S::request(node, request).await;
            answers.borrow_mut().extend(answer.map(|answer| (node, request, answer)));
        });
    }

    fn tick(&mut self) {
        self.time += S::TICK;
        let (length, mut begins_tick) = (Self::step_length(), true);
        while self.sim.elapsed() + length <= self.time {
            // This only moves packets.
            self.sim.step().expect("no host's software ends");
            for (index, machine) in self.machines.iter_mut().enumerate() {
                let dice = digest(&(self.seed, self.sim.elapsed(), index as u64)) as u16;
                machine.step(&mut self.sim, length, begins_tick, dice.into());
            }
            self.clients.run(&mut self.sim, length);
            begins_tick = false;
        }
    }
}

impl<S: Server> Simulation for Turmoil<S> {
    type Config = S::Config;

    fn start(config: &S::Config, nodes: usize, seed: u64) -> Self {
        let mut sim = turmoil::Builder::new()
            .rng_seed(seed)
            .epoch(SystemTime::UNIX_EPOCH)
            .simulation_duration(Duration::MAX)
            .tick_duration(Self::step_length())
            .max_message_latency(S::TICK)
            // Turmoil panics when a queue is full, as that of a paused node can be.
            .tcp_capacity(4096)
            .udp_capacity(4096)
            .build();
        let machine = |id: Id| Machine::of(Process::new(&mut sim, &id.to_string(), seed));
        let machines: Vec<_> = Id::all(nodes).map(machine).collect();
        let clients = Process::new(&mut sim, "clients", seed);
        let processes = machines.iter().map(|machine| &machine.process).chain([&clients]);
        let network = Network::of(processes.map(|process| process.address).collect());
        let (config, time, answers) = (config.clone(), Duration::ZERO, Rc::default());
        let mut all = Self { sim, network, machines, clients, config, seed, time, answers };
        all.nodes().for_each(|id| all.start_node(id));
        all
    }

    fn apply(&mut self, step: &Step) -> Vec<(Id, Request, Answer)> {
        match *step {
            Step::Tick => self.tick(),
            Step::Write { node, value, .. } => self.ask(node, Request::Write(value)),
            Step::Read { node, read, .. } => self.ask(node, Request::Read(read)),
            Step::Cut { from, to } => self.cut(from, to),
            Step::Partition { nodes: side } => {
                let nodes = self.nodes();
                let links = self.nodes().flat_map(|from| nodes.clone().map(move |to| (from, to)));
                links
                    .filter(|(from, to)| side.contains(from) != side.contains(to))
                    .for_each(|(from, to)| self.cut(from, to));
            }
            Step::Heal => self.network.heal(&self.sim),
            Step::Pause { node } => self.machines[node.index()].is_paused = true,
            Step::Resume { node } => self.machines[node.index()].is_paused = false,
            Step::Crash { node } => self.crash(node),
            Step::PowerLoss { node, keep } => self.power_off(node, Loss::Unsynced(keep.into())),
            Step::LoseDisk { node } => self.power_off(node, Loss::Everything),
            Step::Restart { node, .. } => self.start_node(node),
            _ => {}
        }
        self.answers.take()
    }

    fn log(&self, node: Id) -> Option<LogView> {
        self.machines[node.index()].log()
    }

    fn unsynced(&self, node: Id) -> usize {
        self.machines[node.index()].stored.unsynced()
    }
}
