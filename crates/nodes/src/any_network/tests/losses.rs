//! Compares proofs with random runs that end with a recovery, and with a naive judge of what clients were told.

use super::{STATES_MAX, built_in, for_protocols, like, rung};
use crate::world::Effects;
use crate::{
    Answer, Cluster, Fault, Id, Io, Limit, LogNode, LogView, Node, Nodes, Request, Step, Value,
};
use highwater_base::dice::Dice;
use highwater_base::test_size::sized;
use highwater_engine::declare_model;
use highwater_engine::explore::{Bounds, Used};
use highwater_engine::model::Model;
use highwater_engine::run::{Phase, Scenario, run};
use highwater_engine::search::shrink::Case;
use highwater_invariants::{PropertyId, Selection};
use highwater_registry::proof::{End, Task, prove};

const DURABILITY: Selection = Selection::only(PropertyId::AckedDurability);

declare_model! {
    #[derive(Default)]
    struct Habits {
        /// It syncs its writes.
        syncs: bool,
        /// After a start, its log is empty until a timeout.
        loads: bool,
        /// The first node moves its entry to the second.
        moves: bool,
        /// It keeps that entry on its disk, and sends it again.
        repeats: bool,
        /// It acknowledges nothing.
        is_silent: bool,
    }
}

/// A log of one entry, without a leader.
#[derive(Clone, Hash, Debug, Default)]
struct Keeper {
    stored: Option<Value>,
    is_shown: bool,
}

impl Keeper {
    fn store(&mut self, value: Option<Value>, io: &mut Io<Self>) {
        self.stored = value;
        self.is_shown = true;
        io.save(value);
        if io.config().syncs {
            io.sync();
        }
    }
}

impl Node for Keeper {
    type Config = Habits;
    type Message = Value;
    type Disk = Option<Value>;

    fn start(disk: Option<Self::Disk>, io: &mut Io<Self>) -> Self {
        io.set_timer("tick", 1);
        Self { stored: disk.flatten(), is_shown: !io.config().loads }
    }

    fn receive(&mut self, _: Id, value: Value, io: &mut Io<Self>) {
        self.store(Some(value), io);
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        io.set_timer(timer, 1);
        self.is_shown = !io.config().moves || io.id().index() > 0;
        if let Some(value) = self.stored
            && !self.is_shown
        {
            io.send(Id::new(1), value);
            self.store(io.config().repeats.then_some(value), io);
            self.is_shown = false;
        }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        if request == Request::Write(Value::new(0)) {
            self.store(request.value(), io);
            if !io.config().is_silent {
                io.answer(request, Answer::Done);
            }
        }
    }
}

impl LogNode for Keeper {
    fn log(&self) -> LogView {
        let shown = self.stored.filter(|_| self.is_shown);
        LogView::new(0, shown.map(|it| (0, it)), shown.iter().len())
    }
}

fn keepers(habits: Habits) -> Nodes<Keeper> {
    Nodes::new(2, habits).with_log_invariants().surviving(Fault::LoseDisk, Limit::All)
}

fn counterexample(
    model: &Nodes<Keeper>,
    bounds: &str,
    selection: Selection,
) -> Option<Case<Nodes<Keeper>>> {
    let mut task = Task::new(selection);
    task.operations = Some(bounds);
    task.states_max = STATES_MAX;
    let ladder = prove(model, &task).unwrap();
    assert!(matches!(ladder.rungs[0].end, End::Proved | End::Violated), "{:?}", ladder.rungs);
    ladder.counterexample
}

fn random_run<N: Node>(model: &Nodes<N>, bounds: &str, seed: u64) -> Scenario<Nodes<N>> {
    let bounds = format!("{bounds},restart,deliver,timeout,drop,duplicate=1");
    let bounds = Bounds::parse(model, &bounds).unwrap();
    let offering = model.offering_classes(&|class| bounds.offers(class));
    let mut cluster = model.start(0).unwrap();
    let mut used = Used::default();
    let mut dice = Dice::new(2, seed);
    let mut operations = Vec::new();
    for _ in 0..dice.below(20) {
        let mut steps: Vec<_> = offering.operations(&cluster).into_iter().collect();
        steps.retain(|it| bounds.allow(Nodes::<N>::class(it), &used));
        let Some(step) = steps.get(dice.below(steps.len().max(1) as u32) as usize) else { break };
        bounds.count(Nodes::<N>::class(step), &mut used);
        model.apply(&mut cluster, step);
        operations.push(step.clone());
    }
    Scenario { model: model.clone(), start: 0, operations }
}

/// Whether a client was told that its write is done, and no node shows it again, however long all steps go well.
fn breaks_its_word<N: LogNode>(Scenario { model, start, operations }: &Scenario<Nodes<N>>) -> bool {
    let mut cluster = model.start(*start).unwrap();
    let mut told = Vec::new();
    let mut strong = Vec::new();
    for step in operations {
        let mut effects = Effects::default();
        cluster.apply(model, step, &mut effects, None);
        if let Some((request, None)) = step.request() {
            strong.push(request);
        }
        let done =
            effects.answers.iter().filter(|it| it.2 == Answer::Done && strong.contains(&it.1));
        told.extend(done.filter_map(|it| it.1.value()));
    }
    let shows = |cluster: &Cluster<N>, value| {
        let mut entries = cluster.nodes().flat_map(|it| it.1.log().entries);
        entries.any(|it| crate::interface::log_view::value_in(it) == Some(value))
    };
    for _ in 0..10 {
        for step in model.operations(&cluster).into_iter().collect::<Vec<_>>() {
            told.retain(|&it| !shows(&cluster, it));
            if matches!(
                step,
                Step::Heal | Step::Restart { .. } | Step::Deliver { .. } | Step::Timeout { .. }
            ) {
                model.apply(&mut cluster, &step);
            }
        }
    }
    !told.is_empty()
}

#[test]
fn exactly_the_protocols_that_break_their_word_are_accused() {
    let mut verdicts = [0; 2];
    for bits in 0..16 {
        let [syncs, loads, moves, repeats] = [1, 2, 4, 8].map(|bit| bits & bit != 0);
        let model = keepers(Habits { syncs, loads, moves, repeats, is_silent: false });
        for bounds in ["write=1,crash=2", "write=1,power_loss=2", "write=1,lose_disk=1"] {
            let found = counterexample(&model, bounds, DURABILITY);
            verdicts[usize::from(found.is_some())] += 1;
            if let Some(case) = found {
                assert!(breaks_its_word(&case.scenario), "{bits} {bounds}");
                continue;
            }
            for scenario in (0..sized(30, 1000)).map(|seed| random_run(&model, bounds, seed)) {
                assert!(!breaks_its_word(&scenario), "{bits} {bounds}");
                assert!(run(&scenario, DURABILITY).failures.is_empty(), "{bits} {bounds}");
            }
        }
    }
    // Twelve protocols never rely on one message, and half of them sync.
    assert_eq!(verdicts, [12 + 6, 30]);
}

#[test]
fn a_lost_entry_without_an_acknowledgement_violates_recovery() {
    let model = keepers(Habits { is_silent: true, ..Habits::default() });
    let bounds = "write=1,power_loss=1";
    let both = DURABILITY.with(PropertyId::Recovery);
    assert!(counterexample(&model, bounds, DURABILITY).is_none());
    let kind =
        |model| counterexample(model, bounds, both).unwrap().failure.violation.evidence.kind();
    assert_eq!(kind(&model), "committed-entry-lost");
    assert_eq!(kind(&keepers(Habits::default())), "acked-on-no-node");
}

#[test]
fn nothing_is_proved_that_a_run_with_recovery_violates() {
    for_protocols(sized(10, 300), |seed, model, bounds| {
        let all = built_in(&model);
        let mut violated = Selection::NONE;
        for scenario in (0..20).map(|seed| random_run(&model, bounds, seed)) {
            for failure in run(&scenario, Selection::of(&all)).failures {
                // The requests of recovery are beyond the bounds, so its other findings need not be within them.
                let is_loss = DURABILITY.contains(failure.property());
                if failure.phase == Phase::Operations || is_loss && breaks_its_word(&scenario) {
                    violated = violated.with(failure.property());
                }
            }
        }
        violated.among(&all).all(|property| {
            let end = rung(&model, &like(&model, bounds), Selection::only(property)).end;
            assert!(
                matches!(end, End::Violated | End::CutShort),
                "seed {seed}: {property:?} {end:?}"
            );
            end == End::Violated
        })
    });
}
