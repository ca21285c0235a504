//! A warm start brings the faults to a cluster that needs long before its first write.

use highwater::{nodes::*, prelude::*};
use highwater_base::dice::seeds;
use highwater_engine::model::without;
use highwater_engine::run::{Phase, Scenario};
use highwater_engine::search::shrink::{Shrinker, Target};
use highwater_engine::search::{SequenceOptions, Sequences};

model! {
    struct Care {
        /// A write is synced before it is acknowledged.
        syncs: bool,
        /// A write is committed before it is acknowledged.
        commits: bool,
    }
}

/// Number of timeouts before the first write: more than a run has steps.
const SLEEP: u16 = 300;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Sleeper {
    timeouts: u16,
    values: Vec<Value>,
    committed: usize,
}

impl Node for Sleeper {
    type Config = Care;
    type Message = ();
    type Disk = Vec<Value>;

    fn start(disk: Option<Vec<Value>>, io: &mut Io<Self>) -> Self {
        io.set_timer("sleep", 1);
        let values = disk.unwrap_or_default();
        Self {
            timeouts: if values.is_empty() { 0 } else { SLEEP },
            committed: values.len(),
            values,
        }
    }

    fn receive(&mut self, _: Id, (): (), _: &mut Io<Self>) {}

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        self.timeouts = SLEEP.min(self.timeouts + 1);
        io.set_timer(timer, 1);
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        let (Request::Write(value), SLEEP) = (request, self.timeouts) else {
            return io.answer(request, Answer::Refused);
        };
        self.values.push(value);
        io.save(self.values.clone());
        if io.config().syncs {
            io.sync();
        }
        if io.config().commits {
            self.committed = self.values.len();
        }
        io.answer(request, Answer::Done);
    }
}

impl LogNode for Sleeper {
    fn log(&self) -> LogView {
        LogView::new(0, self.values.iter().map(|&it| (0, it)), self.committed)
            .leading(self.timeouts == SLEEP)
    }
}

fn cold() -> Nodes<Sleeper> {
    Nodes::new(1, Care { syncs: true, commits: true }).with_log_invariants().without_reads()
}

fn runs(model: &Nodes<Sleeper>, seed: u64) -> Vec<Scenario<Nodes<Sleeper>>> {
    let source = Sequences::usual(model).source(model, &SequenceOptions::default());
    (0..64).map(|index| source.draw(seed, index, Vec::new())).collect()
}

/// The shrunk steps of the first run that fails before its recovery.
fn finding(model: &Nodes<Sleeper>, seed: u64) -> Option<Vec<Step>> {
    runs(model, seed).into_iter().find_map(|run| {
        let failures = run.verdict().failures;
        let first = failures.first().filter(|it| it.phase == Phase::Operations)?;
        Some(Shrinker::new(Target::of(first), || true).shrink(&run)?.scenario.operations)
    })
}

#[test]
fn most_runs_start_warm_and_stay_clean() {
    for seed in seeds(2) {
        let runs = runs(&cold().with_warm_start(), seed);
        let warm = runs.iter().filter(|it| it.operations[0] == Step::WarmStart { steps: None });
        assert!((40..64).contains(&warm.count()), "seed {seed}");
        assert!(runs.iter().all(|it| it.verdict().failures.is_empty()), "seed {seed}");
    }
}

#[test]
fn only_a_warm_start_reaches_the_lost_write() {
    let model = without(&cold(), "syncs").unwrap();
    for seed in seeds(2) {
        assert_eq!(finding(&model, seed), None, "seed {seed}");
        let steps = finding(&model.clone().with_warm_start(), seed).unwrap();
        let is_warm = steps[0] == Step::WarmStart { steps: None };
        let loses_power = steps.iter().any(|it| matches!(it, Step::PowerLoss { .. }));
        let is_folded = !steps.iter().any(|it| matches!(it, Step::Timeout { .. }));
        assert!(is_warm && loses_power && is_folded, "seed {seed}: {steps:?}");
    }
}

#[test]
fn a_violation_in_the_warm_start_shows_its_last_steps() {
    let model = without(&cold(), "commits").unwrap().with_warm_start();
    let steps = finding(&model, 0).unwrap();
    assert_eq!(steps.len(), 33, "{steps:?}");
    assert_eq!(steps[0], Step::WarmStart { steps: Some(SLEEP - 31) });
    assert!(matches!(steps[32], Step::Write { .. }), "{steps:?}");
}
