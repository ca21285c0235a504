//! Runs findings as regression tests.

use super::journal::Journal;
use crate::lab::{Exit, Failed};
use crate::regression::{Regression, Suite};
use crate::report::{Ending, NightlyFinding, Stage, Symptoms};
use highwater_base::files::name_of;
use highwater_base::text::counted;
use highwater_engine::model::Checked;
use highwater_render::TEXT_WIDTH;
use highwater_render::story_first;
use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

/// Replays all saved runs, and tries similar ones for the rest of this time.
pub(super) fn run<M: Checked>(
    journal: &Journal<'_, M>,
    suite: &Suite<'_>,
    time: Duration,
) -> Stage {
    let files = suite.files;
    if files.is_empty() {
        return (Ending::LeftOut, "the folder has no scenario file".into()).into();
    }
    let (mut tests, mut errors) = (BTreeMap::new(), Vec::new());
    let mut on_result = |index, result: Result<Regression, Failed>| {
        match result {
            Ok(test) => {
                if test.exit() == Exit::Violated {
                    note(journal, &test);
                }
                tests.insert(index, test);
            }
            Err(Failed(why, _)) => errors.push(why),
        }
        Ok(())
    };
    let ended = Suite { time: Some(time), ..*suite }.run(&mut on_result);
    errors.extend(ended.err().map(|Failed(why, _)| why));
    let tests: Vec<_> = tests.into_values().collect();
    let ended = |exit| tests.iter().filter(move |test| test.exit() == exit);
    let (passed, all) = (ended(Exit::Clean).count(), counted(files.len() as u64, "scenario"));
    let brief = format!("{passed} of {all} passed");
    let mut did = brief.clone();
    for (what, exit) in [("failed", Exit::Violated), ("undecided", Exit::Undecided)] {
        let names: Vec<_> = ended(exit).map(name).collect();
        if !names.is_empty() {
            did.push_str(&format!("; {what}: {}", names.join(", ")));
        }
    }
    did.extend(errors.iter().map(|why| format!("; {why}")));
    let mut left_out = Vec::new();
    if tests.iter().any(Regression::is_cut_short) && (journal.proceed)() {
        let runs = counted(tests.iter().map(Regression::runs).sum::<u64>(), "similar run");
        left_out.push(format!("time ran out after {runs}; raise --for"));
    }
    for test in ended(Exit::Clean) {
        let checks = test.not_judged().into_iter();
        left_out.extend(checks.map(|check| format!("{} has not judged {check}", name(test))));
    }
    let is_decided = errors.is_empty() && ended(Exit::Undecided).count() == 0;
    let ending = if is_decided { journal.ending() } else { Ending::NotRun };
    Stage { brief: Some(brief), ..(ending, did).into() }.leaving_out(&left_out)
}

fn name(test: &Regression) -> String {
    name_of(Path::new(test.file())).into_owned()
}

fn note<M: Checked>(journal: &Journal<'_, M>, test: &Regression) {
    let run = test.failing().map(|run| story_first(run, TEXT_WIDTH));
    let explanation = format!("{}\n\n{}", test.reason(), run.unwrap_or_default());
    let signature = format!("regression-{}", name(test).trim_end_matches(".json"));
    // The searches may find the same bug again, and it may have an issue.
    let mut symptoms = Symptoms::named(&signature);
    test.failing().and_then(Symptoms::of).into_iter().for_each(|(_, it)| symptoms.add(it));
    let finding = NightlyFinding {
        command: Some(test.command()),
        file: Some(test.file().into()),
        ..NightlyFinding::other(signature, Stage::REGRESSION_TESTS, explanation)
    };
    journal.note_with(finding, symptoms);
}
