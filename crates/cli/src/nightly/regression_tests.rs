//! Reports findings that were run as regression tests.

use super::Journal;
use crate::lab::Exit;
use crate::regression::Regression;
use crate::report::{Ending, NightlyFinding, Symptoms};
use highwater_base::files::name_of;
use highwater_base::text::counted;
use highwater_engine::model::Checked;
use highwater_render::TEXT_WIDTH;
use std::path::Path;

pub(super) const STAGE: &str = "regression tests";

pub(super) fn report<M: Checked>(
    journal: &mut Journal<'_, M>,
    tests: &[Regression],
) -> (Ending, String) {
    if tests.is_empty() {
        return (Ending::LeftOut, "the folder has no scenario file".into());
    }
    let ended = |exit| tests.iter().filter(move |test| test.exit() == exit);
    let name = |test: &Regression| name_of(Path::new(test.file())).into_owned();
    for test in ended(Exit::Violated) {
        let run = test.failing().map(|run| run.text_of_the_expected(TEXT_WIDTH));
        let explanation = format!("{}\n\n{}", test.reason(), run.unwrap_or_default());
        let signature = format!("regression-{}", name(test).trim_end_matches(".json"));
        // The searches may find the same bug again.
        let mut symptoms = test.failing().map(Symptoms::of).unwrap_or_default();
        symptoms.add(Symptoms::named(&signature));
        journal.findings.push(NightlyFinding {
            command: Some(test.command()),
            file: Some(test.file().into()),
            ..NightlyFinding::other(signature, STAGE, explanation).with_symptoms(&symptoms)
        });
    }
    let (passed, all) = (ended(Exit::Clean).count(), counted(tests.len() as u64, "scenario"));
    let mut did = format!("{passed} of {all} passed");
    for (what, exit) in [("failed", Exit::Violated), ("undecided", Exit::Undecided)] {
        let names: Vec<_> = ended(exit).map(name).collect();
        if !names.is_empty() {
            did.push_str(&format!("; {what}: {}", names.join(", ")));
        }
    }
    (if ended(Exit::Undecided).count() == 0 { Ending::Ran } else { Ending::NotRun }, did)
}
