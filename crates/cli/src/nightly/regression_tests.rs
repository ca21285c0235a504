//! Runs findings as regression tests.

use super::journal::Journal;
use super::plan::Test;
use crate::lab::{Exit, Failed};
use crate::regression::Regression;
use crate::report::{Ending, NightlyFinding, Symptoms};
use highwater_base::files::name_of;
use highwater_base::text::counted;
use highwater_engine::model::Checked;
use highwater_render::TEXT_WIDTH;
use std::path::{Path, PathBuf};

pub(super) const STAGE: &str = "regression tests";

pub(super) fn run<M: Checked>(
    journal: &Journal<'_, M>,
    files: &[PathBuf],
    test: &Test<'_>,
) -> (Ending, String) {
    if files.is_empty() {
        return (Ending::LeftOut, "the folder has no scenario file".into());
    }
    let (mut tests, mut errors) = (Vec::new(), Vec::new());
    for file in files.iter().take_while(|_| (journal.proceed)()) {
        match test(file) {
            Ok(test) => {
                if test.exit() == Exit::Violated {
                    note(journal, &test);
                }
                tests.push(test);
            }
            Err(Failed(why, _)) => errors.push(why),
        }
    }
    let ended = |exit| tests.iter().filter(move |test| test.exit() == exit);
    let (passed, all) = (ended(Exit::Clean).count(), counted(files.len() as u64, "scenario"));
    let mut did = format!("{passed} of {all} passed");
    for (what, exit) in [("failed", Exit::Violated), ("undecided", Exit::Undecided)] {
        let names: Vec<_> = ended(exit).map(name).collect();
        if !names.is_empty() {
            did.push_str(&format!("; {what}: {}", names.join(", ")));
        }
    }
    did.extend(errors.iter().map(|why| format!("; {why}")));
    let is_decided = errors.is_empty() && ended(Exit::Undecided).count() == 0;
    (if is_decided { journal.ending() } else { Ending::NotRun }, did)
}

fn name(test: &Regression) -> String {
    name_of(Path::new(test.file())).into_owned()
}

fn note<M: Checked>(journal: &Journal<'_, M>, test: &Regression) {
    let run = test.failing().map(|run| run.text_of_the_expected(TEXT_WIDTH));
    let explanation = format!("{}\n\n{}", test.reason(), run.unwrap_or_default());
    let signature = format!("regression-{}", name(test).trim_end_matches(".json"));
    // The searches may find the same bug again, and it may have an issue.
    let mut symptoms = Symptoms::named(&signature);
    test.failing().and_then(Symptoms::of).into_iter().for_each(|(_, it)| symptoms.add(it));
    let finding = NightlyFinding {
        command: Some(test.command()),
        file: Some(test.file().into()),
        ..NightlyFinding::other(signature, STAGE, explanation)
    };
    journal.note_with(finding, symptoms);
}
