//! Runs the rungs of a task within its limits, and describes their results.

use super::budget::{Budget, Classes};
use super::ladder::{self, Position, Sequel, Turn};
use super::search::Search;
use super::stop::{Proceed, Stop};
use super::subject::Subject;
use super::{audit, growth};
use crate::world::Simulator;
use highwater_base::memory;
use highwater_base::panics::caught;
use highwater_base::parallel::lock;
use highwater_base::text::counted;
use highwater_engine::any_network::{End, Rung, Task};
use highwater_invariants::Selection;
use std::cell::Cell;
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::{Duration, Instant};

/// The default ladder has the rungs up to this estimated [work](super::stop::Meter), and ends one that takes far more.
const USUAL_ESTIMATE: u64 = 170_000_000;
const USUAL_WORK: u64 = 4 * USUAL_ESTIMATE;

/// The work for which the audit makes one more random run.
const WORK_PER_RUN: u64 = 4_000_000;

/// The most states that their numbers of 32 bits allow, with room for those between two checks.
const STATES_MAX: u64 = 4_000_000_000;

const OUT_OF_TIME: &str = "out of time";
const OUT_OF_MEMORY: &str = "out of memory";

/// A model, without the type of its nodes.
pub(super) trait Code: Sync {
    fn simulator(&self) -> Simulator<'_>;

    fn subject(&self, selection: Selection) -> Box<dyn Subject + '_>;
}

pub(super) struct Configuration<'m> {
    pub code: &'m dyn Code,
    pub classes: Classes,
    /// The options in which it differs from the given one, with their values.
    pub options: Vec<(String, String)>,
}

pub(super) struct Explored {
    pub rung: Rung,
    pub configuration: usize,
    pub budget: Budget,
    pub stop: Option<Stop>,
}

/// The results of all rungs, cheapest first. The task's own bounds must be valid.
pub(super) fn explore_all(configurations: &[Configuration<'_>], task: &Task<'_>) -> Vec<Explored> {
    let first = configurations.iter().enumerate().map(|(configuration, it)| {
        let dimensions = it.classes.dimensions().into_iter().filter(|_| task.operations.is_none());
        Position { configuration, numbers: dimensions.map(|it| it.1).collect() }
    });
    let is_usual = !task.climbs_on && task.operations.is_none();
    let done = Mutex::new(BTreeMap::<Turn, Explored>::new());
    let explore = |turn: &Turn, is_wanted: &dyn Fn() -> bool| {
        if turn.0 > 0 && !(task.proceed)() {
            return Sequel::Others;
        }
        let configuration = &configurations[turn.1.configuration];
        let (mut rung, budget) = configuration.rung(&turn.1, task);
        let (name, measured) =
            ([&[rung.cluster.clone()], &*rung.bounds].concat().join(", "), Cell::new(None));
        let proceed = |work, states| {
            // Measuring the memory reads files.
            let is_due =
                measured.get().is_none_or(|it: Instant| it.elapsed() > Duration::from_millis(50));
            if is_due {
                measured.set(Some(Instant::now()));
                let done = counted(lock(&done).len() as u64, "rung");
                (task.progress)(format!("{done} done; {name}: {states} states"));
            }
            Err(Stop::Limit(match () {
                () if states > task.states_max.min(STATES_MAX) => "too many states",
                () if is_usual && work > USUAL_WORK => "too large for the default ladder",
                () if !(task.proceed)() || !is_wanted() => OUT_OF_TIME,
                () if is_due && !has_memory(task, work) => OUT_OF_MEMORY,
                () => return Ok(()),
            }))
        };
        let code = configuration.code;
        let result = caught(|| explore(code, (&budget, task.selection), &proceed, &mut rung));
        let result =
            result.unwrap_or_else(|why| Err(Stop::Flaw(format!("the model panics: {why}"))));
        let sequel;
        (sequel, rung.end, rung.reason) = match &result {
            // The given cluster matters more than the smaller ones.
            Ok(work) => (
                Sequel::Higher(work << u8::from(turn.1.configuration > 0)),
                End::Proved,
                String::new(),
            ),
            Err(Stop::Limit(limit)) => (Sequel::Others, End::CutShort, (*limit).into()),
            Err(Stop::Flaw(flaw)) => (Sequel::End, End::Flawed, flaw.clone()),
            Err(Stop::Violation(..) | Stop::ReadsNetwork) => {
                (Sequel::End, End::Violated, String::new())
            }
        };
        let (configuration, stop) = (turn.1.configuration, result.err());
        lock(&done).insert(turn.clone(), Explored { rung, configuration, budget, stop });
        sequel
    };
    let estimate_max = if is_usual { USUAL_ESTIMATE } else { u64::MAX };
    let last = ladder::climb(&first.collect::<Vec<_>>(), estimate_max, &explore);
    let mut done = std::mem::take(&mut *lock(&done));
    done.retain(|turn, _| last.as_ref().is_none_or(|last| turn <= last));
    let proved = done.iter().filter(|it| it.1.stop.is_none()).map(|(turn, _)| turn.1.clone());
    let proved: std::collections::BTreeSet<_> = proved.collect();
    for ((_, position), it) in &mut done {
        it.rung.is_largest = it.stop.is_none() && !position.above().any(|it| proved.contains(&it));
    }
    done.into_values().collect()
}

/// Where the system does not tell the memory, a rung on each thread is taken to need a byte for each unit of work.
fn has_memory(task: &Task<'_>, work: u64) -> bool {
    let used = memory::used().unwrap_or(work * highwater_base::parallel::threads() as u64);
    used < task.memory_max && memory::has_room(2)
}

/// Explores and audits a rung, and returns its work.
fn explore(
    code: &dyn Code,
    (budget, selection): (&Budget, Selection),
    proceed: Proceed<'_>,
    rung: &mut Rung,
) -> Result<u64, Stop> {
    let mut subject = code.subject(selection);
    let mut search = Search::new(code.simulator(), &mut *subject, budget, proceed)?;
    let exhausted = search.exhaust();
    let (table, tested) = (&mut search.space.table, search.space.monitors.findings.tested);
    let work = table.meter.work;
    rung.states = table.meter.states;
    rung.tested = Selection::from_bits((0..).zip(tested).map(|(bit, it)| it.min(1) << bit).sum());
    if let Err(Stop::Limit(_)) = exhausted {
        rung.growth = growth::in_words(table);
    }
    exhausted?;
    audit::repeat_steps(table)?;
    audit::cover_runs(&mut search, 8 + work / WORK_PER_RUN)?;
    Ok(work)
}

impl Configuration<'_> {
    /// A rung before its exploration.
    fn rung(&self, position: &Position, task: &Task<'_>) -> (Rung, Budget) {
        let bounds = self.classes.dimensions().into_iter().zip(&position.numbers);
        let bounds = bounds.filter(|it| *it.1 > 0).map(|(it, number)| format!("{}={number}", it.0));
        let bounds = bounds.reduce(|all, one| format!("{all},{one}"));
        let operations = task.operations.or(bounds.as_deref()).unwrap_or("deliver");
        let budget = self.classes.budget(operations).expect("the bounds are valid");
        let (setup, mut rung) = (self.code.simulator().setup, Rung::default());
        rung.cluster = counted(setup.nodes as u64, setup.controller.map_or("node", |_| "broker"));
        for (option, value) in &self.options {
            rung.options.push_str(&format!("--{option} {value} "));
            if option != "nodes" {
                rung.cluster.push_str(&format!(", {option} {value}"));
            }
        }
        rung.options.push_str(&format!("--operations {}", operations.replace(' ', "")));
        rung.bounds.clone_from(&budget.words);
        (rung, budget)
    }
}
