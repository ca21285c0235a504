//! Replays known results: counterexamples must still fail, and fuzz inputs must still be clean.

use super::{Journal, NightlyError};
use crate::regression::Regression;
use crate::report::{Ending, Finding, NightlyFinding};
use highwater_base::files::files_in;
use highwater_base::text::{counted, shell_quoted, typed};
use highwater_engine::model::Checked;
use highwater_engine::run::{Scenario, Verdict, run};
use highwater_engine::search::shrink::{Shrinker, Target};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

type Stage = Result<(Ending, String), NightlyError>;

/// The files of a folder of the corpus; none if it is optional and missing.
fn files<M: Checked>(
    journal: &Journal<'_, M>,
    folder: &Path,
) -> Result<Vec<PathBuf>, NightlyError> {
    match files_in(folder) {
        Err(error) if error.kind() == ErrorKind::NotFound && journal.project.is_corpus_optional => {
            Ok(Vec::new())
        }
        files => files.map_err(|error| {
            NightlyError::new(folder, format!("{error}; name the corpus with --corpus"))
        }),
    }
}

/// Checks that every scenario of `regressions/` has its expected result.
pub(super) fn regressions<M: Checked>(journal: &mut Journal<'_, M>) -> Stage {
    let (mut number, mut undecided, mut changed) = (0_u64, 0, Vec::new());
    let folder = journal.plan.corpus.join("regressions");
    for file in files(journal, &folder)? {
        let is_same = |test: &Regression| {
            Path::new(test.file()).canonicalize().ok() == file.canonicalize().ok()
        };
        let is_test = journal.project.regression_tests.iter().flatten().any(is_same);
        if is_test || file.extension().is_none_or(|extension| extension != "json") {
            continue;
        }
        let replayed = (journal.plan.replay)(&file);
        let replayed = replayed.map_err(|error| {
            NightlyError::new(&file, format!("{}{}", error.place, error.reason))
        })?;
        number += 1;
        undecided += usize::from(replayed.is_as_expected.is_none());
        if replayed.is_as_expected == Some(false) {
            let stem = file.file_stem().unwrap_or_default().to_string_lossy();
            let shown = file.display().to_string();
            changed.push(NightlyFinding {
                command: Some(format!("{} replay {}", typed(), shell_quoted(&shown))),
                file: Some(shown),
                ..NightlyFinding::other(
                    format!("regression-{stem}"),
                    "corpus regressions",
                    replayed.text,
                )
            });
        }
    }
    let differ = if changed.is_empty() {
        String::new()
    } else {
        format!(", {} not as expected", changed.len())
    };
    // One change of the code alters many scenarios.
    journal.findings.extend(changed.into_iter().reduce(NightlyFinding::merged));
    if number == 0 {
        return Ok(empty(journal, format!("no scenarios to replay in {}", folder.display())));
    }
    Ok(ended(format!("replayed {}{differ}", counted(number, "scenario")), undecided))
}

/// Checks that every input of a folder is clean under this run's rules.
pub(super) fn inputs<M: Checked>(journal: &mut Journal<'_, M>, folder: &str, stage: &str) -> Stage {
    let folder = journal.plan.corpus.join(folder);
    let files = files(journal, &folder)?;
    if files.is_empty() {
        return Ok(empty(journal, format!("no inputs in {}", folder.display())));
    }
    let mut undecided = 0;
    for file in &files {
        let bytes = std::fs::read(file).map_err(|error| NightlyError::new(file, error))?;
        let input = journal.plan.codec.decode(&journal.plan.model, &bytes);
        let input = input.map_err(|error| NightlyError::new(file, error))?;
        let verdict = note_if_violating(journal, input, stage);
        undecided += usize::from(verdict.failures.is_empty() && !verdict.is_clean());
    }
    Ok(ended(format!("ran {}", counted(files.len() as u64, "input")), undecided))
}

/// The end of a stage without files.
fn empty<M: Checked>(journal: &Journal<'_, M>, why: String) -> (Ending, String) {
    (if journal.project.is_corpus_optional { Ending::LeftOut } else { Ending::NotRun }, why)
}

/// The end of a stage; it is incomplete if a file was inconclusive.
fn ended(did: String, undecided: usize) -> (Ending, String) {
    match undecided {
        0 => (Ending::Ran, did),
        undecided => (Ending::NotRun, format!("{did}, {undecided} of them undecided")),
    }
}

/// Runs an input with this run's rules; a violation is shrunk and kept.
pub(super) fn note_if_violating<M: Checked>(
    journal: &mut Journal<'_, M>,
    input: Scenario<M>,
    stage: &str,
) -> Verdict {
    let input = Scenario { model: input.model.under_rules_of(&journal.plan.model), ..input };
    let verdict = run(&input, input.model.usual());
    for failure in &verdict.failures {
        let shrunk = Shrinker::new(Target::of(failure), || true).shrink(&input);
        if let Some(case) = shrunk {
            journal.violations.add(Finding::new(&case, None), stage, 1);
        }
    }
    verdict
}
