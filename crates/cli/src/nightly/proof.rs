//! The ladder of `explore --any-network`, for the models that ask for it.

use super::journal::Journal;
use super::saved::FailingRun;
use crate::lab::{Exit, memory};
use crate::report::{Ending, NightlyFinding, ProofReport};
use highwater_base::stop;
use highwater_engine::model::{Capability, Checked};
use highwater_registry::proof::{Prover, Task, prove};
use std::time::{Duration, Instant};

pub(super) const STAGE: &str = "any network";

/// The time of this stage, if the nightly run has it. All shards would prove the same, so only the first does.
pub(super) fn share<M: Checked>(journal: &Journal<'_, M>) -> Option<Duration> {
    let plan = journal.plan;
    let is_asked_for = Prover::of(&plan.model).is_some_and(|it| it.is_nightly);
    (is_asked_for && plan.shard.0 == 1).then(|| plan.duration / 8)
}

pub(super) fn run<M: Checked>(journal: &Journal<'_, M>, time: Duration) -> (Ending, String) {
    let (given, started) = (&journal.plan.model, Instant::now());
    let (mut model, fixed) = (given.for_exploration(), given.fixed_parameters());
    if !fixed.are_equal_in(given, &model) {
        return (Ending::LeftOut, "the given options are not those of an exploration".into());
    }
    model.fix_parameters(fixed.clone());
    let proceed = || (journal.proceed)() && started.elapsed() < time;
    let mut task = Task::new(model.usual_of_states());
    (task.fixed, task.climbs_on, task.proceed) = (fixed, true, &proceed);
    task.states_max = task.states_max.min(journal.plan.sequences_max);
    task.memory_max = memory::budget(None).map_or(u64::MAX, |it| it as u64);
    let ladder = match stop::within(Some(time), || prove(&model, &task)) {
        Ok(ladder) => ladder,
        Err(why) => return (Ending::LeftOut, why),
    };
    if let Some(case) = &ladder.counterexample {
        let run = (&case.scenario, std::slice::from_ref(&case.failure));
        journal.save_new(FailingRun::all(run, None, STAGE));
        journal.shrink_saved(&|_| None);
    }
    let report = ProofReport::of(&model, &task, &ladder, false);
    match report.exit() {
        Exit::Clean => {
            let proved = report.sentence(report.largest()[0][0]);
            let unserved = report.unserved().map_or(String::new(), |it| format!(" {it}."));
            return (journal.ending(), format!("{}. {proved}{unserved}", report.effort()));
        }
        // A short nightly run, or a large cluster, is no less complete than without this stage.
        Exit::Undecided => {
            let growth = report.growth().map_or(String::new(), |it| format!("; {it}"));
            return (Ending::LeftOut, report.conclusion() + &growth);
        }
        Exit::Nondeterministic => {
            journal.note(NightlyFinding::other("unsound".into(), STAGE, report.conclusion()));
        }
        _ => {}
    }
    (Ending::Ran, report.conclusion())
}
