//! A cluster that another simulator runs as a whole, with the faults, clients, checks and pictures of nodes.

use crate::world::setup::{Role, Setup};
use crate::world::{AnySimulation, Output, Shown};
use crate::{Answer, Fault, Id, Io, LogNode, LogView, Node, Nodes, Request, Step};
use highwater_engine::machine::Declared;
use highwater_engine::system::History;
use std::any::Any;
use std::marker::PhantomData;
use std::sync::Arc;

/// A running cluster with its own network and clock, such as a simulation of turmoil. It need not be `Clone`, `Hash` or
/// `Send`. [`Nodes::simulated`] makes it a model.
pub trait Simulation: Sized + 'static {
    /// The parameters and rules, declared by `model!`. Its name is the model's name.
    type Config: Declared;

    /// Starts this number of nodes. `seed` is for all random numbers.
    fn start(config: &Self::Config, nodes: usize, seed: u64) -> Self;

    /// Applies [`Step::Tick`], a request, or a fault of links or nodes. The step is always valid, and never names a
    /// message or a timer. Returns the answers that clients have received, as `(node, request, answer)`.
    fn apply(&mut self, step: &Step) -> Vec<(Id, Request, Answer)>;

    /// A node's log; for one that is down, the log on its disk. Needed for [`Nodes::with_log_invariants`].
    fn log(&self, node: Id) -> Option<LogView> {
        let _ = node;
        None
    }

    /// The number of a node's unsynced writes, of which a power loss keeps some.
    fn unsynced(&self, node: Id) -> usize {
        let _ = node;
        0
    }
}

/// The node type of a [`Simulation`]. It is only a marker, and cannot be constructed.
#[derive(Debug)]
pub struct Simulated<S>(std::convert::Infallible, PhantomData<S>);

impl<S: Simulation> Node for Simulated<S> {
    type Config = S::Config;
    type Message = ();
    type Disk = ();

    fn start(_disk: Option<()>, _io: &mut Io<Self>) -> Self {
        panic!("make the model of a simulation by `Nodes::simulated`")
    }

    fn receive(&mut self, _from: Id, (): (), _io: &mut Io<Self>) {
        match self.0 {}
    }
}

impl<S: Simulation> LogNode for Simulated<S> {
    fn log(&self) -> LogView {
        match self.0 {}
    }
}

impl<S: Simulation> Nodes<Simulated<S>> {
    /// A simulation of `nodes` nodes, without clients. Faults of single messages are left to the other simulator.
    ///
    /// # Panics
    /// Unless there are 1 to 8 nodes.
    pub fn simulated(nodes: usize, config: S::Config) -> Self {
        let replica =
            Role { chooses: false, is_replayed: true, actions: &[], has_action: |_, _| false };
        let mut model = Self::of(nodes, config, replica, || Box::<Shown>::default())
            .without_faults([Fault::Drop, Fault::Duplicate, Fault::Reorder]);
        model.factories.simulation = Some(|| Box::new(Running::<S>(History::default())));
        model
    }
}

#[derive(Debug)]
enum Cause<C> {
    Start { config: Arc<C>, nodes: usize, seed: u32 },
    Step(Step),
}

struct Running<S: Simulation>(History<Cause<S::Config>, Output>);

fn execute<S: Simulation>(running: &mut Option<(S, usize)>, cause: &Cause<S::Config>) -> Output {
    if let Cause::Start { config, nodes, seed } = cause {
        *running = Some((S::start(config, *nodes, (*seed).into()), *nodes));
    }
    let (simulation, nodes) = running.as_mut().expect("the first input starts it");
    let answers = if let Cause::Step(step) = cause { simulation.apply(step) } else { Vec::new() };
    let shown = |node| Shown { log: simulation.log(node), unsynced: simulation.unsynced(node) };
    Output { answers, nodes: Id::all(*nodes).map(shown).collect() }
}

impl<S: Simulation> AnySimulation for Running<S> {
    fn apply(&mut self, setup: &Setup, config: &dyn Any, step: Option<&Step>) -> &Output {
        let cause = step.cloned().map_or_else(
            || {
                let config = Arc::clone(
                    config.downcast_ref().expect("it is the simulation's configuration"),
                );
                self.0 = History::seeded(setup.seed.into());
                Cause::Start { config, nodes: setup.nodes, seed: setup.seed }
            },
            Cause::Step,
        );
        self.0.step(cause, execute::<S>, execute::<S>);
        self.0.output().expect("it has an input")
    }

    fn boxed(&self) -> Box<dyn AnySimulation> {
        Box::new(Self(self.0.clone()))
    }
}
