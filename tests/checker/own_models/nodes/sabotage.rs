//! Correct protocols of six families are clean. Wrapped in a saboteur, they are violated exactly if the naive checker of
//! the clients' contract objects.

use super::naive_contract::judge;
use super::{chain, isr, raft};
use highwater::nodes::*;
use highwater::prelude::*;
use highwater_base::dice::seeds;
use highwater_base::test_size::sized;
use highwater_engine::explore::Bounds;
use highwater_engine::live;
use highwater_engine::search::{Dice, SequenceOptions, Sequences};
use own_models::examples::{abd, multi_paxos, snapshots, viewstamped};
use std::cell::Cell;
use std::collections::BTreeSet;
use std::fmt::Debug;
use std::hash::Hash;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Sabotage {
    None,
    Loses,
    Repeats,
    Reorders,
    Invents,
    RefusesWrongly,
    AnswersFromThePast,
    StopsAnswering,
    /// It starts with an empty disk, and refuses everything if it had one.
    ForgetsAndStops,
}

const ALL: [Sabotage; 9] = [
    Sabotage::None,
    Sabotage::Loses,
    Sabotage::Repeats,
    Sabotage::Reorders,
    Sabotage::Invents,
    Sabotage::RefusesWrongly,
    Sabotage::AnswersFromThePast,
    Sabotage::StopsAnswering,
    Sabotage::ForgetsAndStops,
];

thread_local! {
    /// What the saboteurs do, and at which request of each node. A wrapper has no configuration of its own.
    static PLAN: Cell<(Sabotage, u32)> = const { Cell::new((Sabotage::None, 0)) };
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Saboteur<N> {
    node: N,
    requests: u32,
    /// A write that is passed on after the next one.
    held: Option<Request>,
    has_forgotten: bool,
}

impl<N: Node> Node for Saboteur<N> {
    type Config = N::Config;
    type Message = N::Message;
    type Disk = N::Disk;

    const CHOOSES: bool = N::CHOOSES;
    const ACTIONS: &'static [Action] = N::ACTIONS;

    fn clock_drift(config: &N::Config) -> Option<u8> {
        N::clock_drift(config)
    }

    fn act(&mut self, action: &'static str, peer: Id, io: &mut Io<Self>) {
        self.node.act(action, peer, &mut io.of_inner());
    }

    fn start(mut disk: Option<N::Disk>, io: &mut Io<Self>) -> Self {
        let has_forgotten = disk.take_if(|_| PLAN.get().0 == Sabotage::ForgetsAndStops).is_some();
        Self { node: N::start(disk, &mut io.of_inner()), requests: 0, held: None, has_forgotten }
    }

    fn receive(&mut self, from: Id, message: N::Message, io: &mut Io<Self>) {
        self.node.receive(from, message, &mut io.of_inner());
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        self.node.timeout(timer, &mut io.of_inner());
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        let (sabotage, at) = PLAN.get();
        self.requests += 1;
        let (is_due, is_write) = (self.requests == at, request.value().is_some());
        match sabotage {
            _ if self.has_forgotten => io.answer(request, Answer::Refused),
            Sabotage::StopsAnswering if self.requests >= at => {}
            Sabotage::Loses if is_due && is_write => io.answer(request, Answer::Done),
            Sabotage::Reorders | Sabotage::RefusesWrongly if is_due && is_write => {
                self.held = Some(request);
                io.answer(
                    request,
                    if sabotage == Sabotage::Reorders { Answer::Done } else { Answer::Refused },
                );
            }
            Sabotage::Invents if is_due && !is_write => {
                io.answer(request, Answer::Log(vec![Value::new(999)]));
            }
            Sabotage::AnswersFromThePast if self.requests >= at && !is_write => {
                io.answer(request, Answer::Value(None));
            }
            _ => {
                for request in [request].into_iter().chain(self.held.take_if(|_| is_write)) {
                    self.node.request(request, &mut io.of_inner());
                }
                if sabotage == Sabotage::Repeats && is_due && is_write {
                    self.held = Some(request);
                }
            }
        }
    }

    fn is_recovering(&self) -> bool {
        self.node.is_recovering()
    }
}

impl<N: LogNode> LogNode for Saboteur<N> {
    fn log(&self) -> LogView {
        if self.has_forgotten { self.node.log().leading(false) } else { self.node.log() }
    }

    fn epoch_of(message: &N::Message) -> Option<u64> {
        N::epoch_of(message)
    }
}

/// Compares the verdicts of random runs under random options. `declare` sets the protocol up, with or without its log.
fn compare<N>(
    correct: &Nodes<N>,
    sizes: &[usize],
    declare: impl Fn(Nodes<Saboteur<N>>, bool) -> Nodes<Saboteur<N>>,
) where
    N: Node<Message: Eq + Hash, Disk: Eq + Hash> + Clone + Hash + Debug + Send + Sync,
{
    let mut objected = BTreeSet::new();
    for seed in seeds(sized(400, 2000)) {
        let mut dice = Dice::new(seed, 1);
        let (sabotage, nodes, config) =
            (dice.pick(&ALL), dice.pick(sizes), correct.config().clone());
        PLAN.set((sabotage, 1 + dice.below(2)));
        let model = if dice.chance(1, 4) {
            Nodes::replayed(nodes, config)
        } else {
            Nodes::new(nodes, config)
        };
        let mut model = declare(model.linearizable(), dice.chance(3, 4));
        if dice.chance(1, 4) {
            model = model.without_reads();
        }
        if dice.chance(1, 4) {
            model = model.without_faults([Fault::Reorder]);
        }
        let options = SequenceOptions { operations: 20..=80, ..SequenceOptions::default() };
        // The first sequences are one of each strategy.
        let run =
            Sequences::usual(&model).source(&model, &options).draw(seed, seed % 3, Vec::new());
        let naive = highwater_engine::run::caught(|| judge(&run)).unwrap_or_else(|why| {
            // The naive judge goes on after a violation, where a node may meet what it cannot handle.
            let is_violated = !run.verdict().failures.is_empty();
            assert!(sabotage != Sabotage::None && is_violated, "seed {seed}, {sabotage:?}: {why}");
            None
        });
        let Some(naive) = naive else { continue };
        let violated: Vec<_> =
            run.verdict().failures.iter().map(|it| it.property().name()).collect();
        let objects = naive.breach.is_some() || !naive.has_recovered && naive.has_intact_majority;
        let context = || format!("seed {seed}, {sabotage:?}: {naive:?}, {violated:?}\n{run:?}");
        assert!(!objects || !violated.is_empty(), "wrongly clean: {}", context());
        // A node that forgets breaks the invariants of a log before any client can tell.
        let is_unsafe = violated.iter().any(|&name| name != "recovery")
            && sabotage != Sabotage::ForgetsAndStops;
        assert!(!is_unsafe || naive.breach.is_some(), "wrongly violated: {}", context());
        assert!(sabotage != Sabotage::None || violated.is_empty(), "{}", context());
        objected.extend(objects.then_some(sabotage));
    }
    assert!(objected.len() >= 6, "only {objected:?} did harm");
}

fn with_log<N: LogNode>(model: Nodes<N>, has_log: bool) -> Nodes<N> {
    if has_log { model.with_log_invariants() } else { model }
}

#[test]
fn sabotage_of_raft_is_judged_by_the_contract() {
    compare(&raft::model(), &[1, 3], with_log);
}

#[test]
fn sabotage_with_snapshots_and_leases_is_judged_by_the_contract() {
    compare(&snapshots::model(), &[1, 3], |model, log| {
        if log {
            snapshots::declare(model)
        } else {
            model.with_files(["log", "snapshot"], |disk| &mut disk.snapshot)
        }
    });
}

#[test]
fn sabotage_of_isr_is_judged_by_the_contract() {
    compare(&isr::model(), &[2, 3], |model, log| {
        with_log(model.with_controller::<isr::Controller>(), log)
    });
}

#[test]
fn sabotage_of_paxos_is_judged_by_the_contract() {
    compare(&multi_paxos::model(), &[1, 3], |model, log| {
        with_log(model, log).except("epoch-order", "Paxos")
    });
}

#[test]
fn sabotage_of_viewstamped_replication_is_judged_by_the_contract() {
    compare(&viewstamped::model(), &[3], |model, log| {
        with_log(model, log)
            .surviving(Fault::Crash, Limit::Minority)
            .without_faults([Fault::PowerLoss])
    });
}

#[test]
fn sabotage_of_a_chain_is_judged_by_the_contract() {
    compare(&chain::model(), &[1, 3], with_log);
}

#[test]
fn sabotage_of_a_leaderless_register_is_judged_by_the_contract() {
    compare(&abd::model(), &[1, 3], |model, _| model);
}

/// The examples are explored as programs, which have the engine for them already.
#[test]
fn a_chain_is_clean_in_all_states_and_answers_all_requests() {
    let model = chain::model();
    let bounds = |text| Bounds::parse(&model, text).unwrap();
    let explored = highwater_engine::explore::Exploration {
        bounds: bounds("deliver,restart,write=2,read=1,crash=1"),
        ..highwater_engine::explore::Exploration::of(&model)
    };
    assert!(explored.run(|| true, |_| ()).is_clean());
    let (model, usual) = model.for_liveness().unwrap();
    assert_eq!(
        live::report(&model, &bounds(usual), &|_| true, &|_| true).unwrap().verdict(),
        "clean"
    );
}
