//! Random protocols: a seed decides what a node does with each input in each state.

use crate::{
    Action, Answer, Assigning, Assignment, Cluster, Electing, Epochs, Fault, Fencing, Id, Io,
    Level, Limit, LogNode, LogView, Node, Nodes, Request, Step, Value,
};
use highwater_base::dice::Dice;
use highwater_base::parallel::lock;
use highwater_engine::collections::Set;
use highwater_engine::machine::Declared;
use highwater_engine::model::{Parameter, Rule};
use highwater_engine::property::{Property, Transition, always, step};
use highwater_engine::symmetry::digest;
use std::collections::BTreeSet;
use std::hash::Hash;
use std::sync::{Arc, Mutex};

#[derive(Clone, Debug, Default)]
pub(crate) struct Config {
    seed: u64,
    /// The digests of all that the properties have seen.
    pub seen: Arc<Mutex<BTreeSet<u128>>>,
    /// The one that violates them.
    pub forbidden: u128,
}

impl Declared for Config {
    fn declared_name() -> &'static str {
        "random"
    }

    fn declared_parameters() -> Vec<Parameter<Self>> {
        Vec::new()
    }

    fn declared_rules() -> Vec<Rule<Self>> {
        Vec::new()
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Automaton {
    /// No view shows it.
    phase: u8,
    epoch: u8,
    value: Option<Value>,
    is_committed: bool,
    request: Option<Request>,
    /// Selects what the phase means to [`Fencing`], so that one check does not hide the others.
    fences: u64,
}

/// A kind, an epoch and a value.
type Message = (u8, u8, Option<Value>);

fn allows(model: &Nodes<Automaton>, cluster: &Cluster<Automaton>, more: impl Hash) -> bool {
    let nodes: Vec<_> = cluster.nodes().collect();
    let waiting: BTreeSet<_> = cluster.waiting().collect();
    let seen = digest(&(nodes, cluster.controller::<Automaton>(), waiting, more));
    lock(&model.config.seen).insert(seen);
    seen != model.config.forbidden
}

impl Node for Automaton {
    type Config = Config;
    type Message = Message;
    type Disk = (u8, Option<Value>);

    const CHOOSES: bool = true;
    const ACTIONS: &'static [Action] = &[Action::Alone("poke")];
    const PROPERTIES: &'static [Property<Nodes<Self>>] = &[
        always("states", |model, cluster| allows(model, cluster, ())),
        step("steps", |model, step: &Transition<'_, Nodes<Self>>| {
            matches!(step.operation, Step::Cut { .. } | Step::Heal | Step::Pause { .. })
                || allows(model, step.after, format!("{:?}", step.operation))
        }),
    ];

    fn start(disk: Option<Self::Disk>, io: &mut Io<Self>) -> Self {
        let (phase, value) = disk.unwrap_or_default();
        let mut node = Self { phase, value, fences: io.config().seed / 3 % 3, ..Self::default() };
        node.react("start", None, io);
        node
    }

    fn receive(&mut self, from: Id, (kind, _, value): Message, io: &mut Io<Self>) {
        self.react((from, kind), value, io);
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        self.react(timer, None, io);
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        self.request = Some(request);
        self.react(request, request.value(), io);
    }

    fn weak_request(&mut self, request: Request, _: Level, io: &mut Io<Self>) {
        self.request(request, io);
    }

    fn act(&mut self, action: &'static str, _: Id, io: &mut Io<Self>) {
        self.react(action, None, io);
    }
}

impl Automaton {
    fn react(&mut self, input: impl Hash, value: Option<Value>, io: &mut Io<Self>) {
        let seed = io.config().seed;
        let mut dice = Dice::new(seed, digest(&(io.id(), self.phase, input)) as u64);
        for _ in 0..dice.pick(&[0, 2, 3, 4]) {
            match dice.below(32) {
                0..=5 => self.phase = dice.below(2 + (seed % 2) as u32) as u8,
                6 => self.phase = io.choose(0..2),
                7..=12 => {
                    let all = [Id::new(0), Id::new(1), Id::CONTROLLER];
                    let to = dice.pick(&all[..2 + usize::from(has_controller(seed))]);
                    io.send(to, (dice.below(2) as u8, self.epoch, self.value));
                }
                13..=15 => io.set_timer("timer", 1),
                16..=19 => self.value = value.or(self.value),
                20 => self.is_committed = self.value.is_some() && dice.chance(3, 4),
                21 => self.epoch = 1,
                22 | 23 => {
                    // Unsynced writes must not pile up without end.
                    io.sync();
                    io.save((self.phase, self.value));
                }
                24..=26 => match self.request {
                    Some(it @ Request::Write(_)) => {
                        io.answer(
                            it,
                            if dice.chance(3, 4) { Answer::Done } else { Answer::Refused },
                        );
                    }
                    Some(read) => io.answer(read, Answer::Value(self.value)),
                    None => {}
                },
                27 if dice.chance(1, 4) => io.stop(),
                _ => {}
            }
        }
    }
}

impl LogNode for Automaton {
    fn log(&self) -> LogView {
        LogView::new(self.epoch, self.value.map(|it| (0, it)), self.is_committed.into())
            .leading(self.epoch == 1)
    }

    fn epoch_of(message: &Message) -> Option<u64> {
        Some(message.1.into())
    }
}

impl Assigning for Automaton {
    fn assignment(&self) -> Assignment {
        Assignment::new(self.epoch, None, self.electable())
    }
}

impl Fencing for Automaton {
    fn known_epochs(&self) -> Epochs {
        match self.fences {
            0 => Epochs::new().with_broker(Id::new(0), self.phase),
            1 => Epochs::new().with_controller(self.phase + 3 * self.epoch),
            _ => Epochs::new().with_controller(self.epoch),
        }
    }

    fn epochs_of(from: Id, &(kind, ..): &Message) -> Epochs {
        Epochs::new().with_brokers((from != Id::CONTROLLER).then_some((Id::new(0), kind)))
    }

    fn metadata(&self) -> Option<Assignment> {
        (self.fences == 2 && self.phase == 1).then(|| Assignment::new(0, Id::new(0), []))
    }
}

impl Electing for Automaton {
    fn electable(&self) -> Set<Id> {
        Id::all(self.value.iter().len()).collect()
    }
}

const fn has_controller(seed: u64) -> bool {
    seed.is_multiple_of(3)
}

/// A protocol, and bounds of its requests and faults.
pub(super) fn protocol(seed: u64) -> (Nodes<Automaton>, String) {
    let mut dice = Dice::new(seed, 0);
    let mut model = Nodes::<Automaton>::new(2, Config { seed, ..Config::default() })
        .with_log_invariants()
        .surviving(Fault::LoseDisk, Limit::AtMost(1))
        .surviving(Fault::IoError, Limit::All)
        .surviving(Fault::Crash, dice.pick(&[Limit::All, Limit::AtMost(1)]))
        .with_corruption(Limit::All, |disk| vec![(disk.0, None)]);
    if has_controller(seed) {
        model = model.with_controller::<Automaton>().surviving(Fault::Controller, Limit::All);
        model = model.with_assignment::<Automaton>().with_electable::<Automaton>();
    }
    model = match dice.below(6) {
        0 => model.with_leader_writes().with_reads_at(Level::Local),
        1 => model.surviving(Fault::LossesInTurn, Limit::All),
        2 => model.except("follower-hw", "to test that"),
        _ => model,
    };
    let bounds = [
        "write=1,read=1",
        "write=2",
        "write=1,act=1",
        "write=1,power_loss+lose_disk=1",
        "write=1,io_error=1",
        "write+read=1,corruption=1",
        "crash+act=2",
    ];
    (model, dice.pick(&bounds).into())
}
