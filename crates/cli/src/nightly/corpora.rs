//! Replays known results: counterexamples must still fail, and fuzz inputs must still be clean.

use super::journal::Journal;
use super::plan::NightlyError;
use super::saved::FailingRun;
use crate::regression::scenarios_below;
use crate::report::{Ending, NightlyFinding, Symptoms};
use highwater_base::files::{files_in, name_of};
use highwater_base::text::counted;
use highwater_engine::model::Checked;
use highwater_engine::run::{Scenario, Verdict};
use highwater_engine::search::shrink::Target;
use highwater_render::Picture;
use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

const REGRESSIONS: &str = "corpus regressions";

/// Runs a stage for each folder of the corpus.
///
/// # Errors
/// If a folder cannot be read, unless it is optional and missing.
pub(super) fn run<M: Checked>(journal: &Journal<'_, M>) -> Result<(), NightlyError> {
    let listed = |folder: &Path, files: std::io::Result<Vec<PathBuf>>| match files {
        Err(error) if error.kind() == ErrorKind::NotFound && journal.plan.is_corpus_optional => {
            Ok(Vec::new())
        }
        files => files.map_err(|error| {
            NightlyError::new(folder, format!("{error}; name the corpus with --corpus"))
        }),
    };
    let folder = journal.plan.corpus.join("regressions");
    let files = listed(&folder, scenarios_below(&folder, &|it| it.model.is_some()))?;
    journal.stage(REGRESSIONS, || regressions(journal, &folder, files));
    for target in journal.plan.targets.iter().filter(|target| target.takes_operations) {
        let (name, folder) =
            (format!("corpus {}", target.seeds), journal.plan.corpus.join(target.seeds));
        let files = listed(&folder, files_in(&folder))?;
        journal.stage(&name, || inputs(journal, &folder, files, &name));
    }
    Ok(())
}

/// Checks that every scenario has its expected result.
fn regressions<M: Checked>(
    journal: &Journal<'_, M>,
    folder: &Path,
    mut files: Vec<PathBuf>,
) -> (Ending, String) {
    let tests = journal.plan.regression_tests.iter().flat_map(|suite| suite.files);
    let tests: Vec<_> = tests.filter_map(|file| file.canonicalize().ok()).collect();
    files.retain(|file| !file.canonicalize().is_ok_and(|file| tests.contains(&file)));
    if files.is_empty() {
        let advice = if tests.is_empty() { "; keep findings there" } else { "" };
        return empty(journal, format!("no scenarios to replay in {}{advice}", folder.display()));
    }
    let (mut counts, mut changed) = (Counts::default(), Vec::new());
    for file in files.iter().take_while(|_| (journal.proceed)()) {
        match (journal.plan.replay)(file) {
            Ok(replayed) => {
                counts.add(replayed.is_as_expected.is_some());
                changed.extend(
                    (replayed.is_as_expected == Some(false)).then_some((file, replayed.text)),
                );
            }
            Err(error) => counts.errors.push(error.to_string()),
        }
    }
    let mut did = format!("replayed {}", counted(counts.run, "scenario"));
    if !changed.is_empty() {
        did.push_str(&format!(", {} not as expected", changed.len()));
    }
    note_changed(journal, changed);
    counts.ended(journal, did)
}

/// One change of the code alters many scenarios, and their files are in the corpus. So there is a finding for each
/// violation that they did not expect, and one for all other differences.
fn note_changed<M: Checked>(journal: &Journal<'_, M>, changed: Vec<(&PathBuf, String)>) {
    let mut findings: BTreeMap<Option<String>, (NightlyFinding, Symptoms)> = BTreeMap::new();
    for (file, text) in changed {
        let signature = format!("regression-{}", file.file_stem().unwrap_or_default().display());
        let (key, unexpected) = (journal.plan.picture)(file).and_then(unexpected).unzip();
        let (finding, symptoms) = findings.entry(key).or_insert_with(|| {
            let finding = NightlyFinding::other(signature.clone(), REGRESSIONS, text);
            (NightlyFinding { count: 0, ..finding.saved_in(Some(file)) }, Symptoms::default())
        });
        if finding.count > 0 {
            finding.explanation.push_str(&format!("\nAlso changed: {}", file.display()));
        }
        finding.count += 1;
        symptoms.add(Symptoms::named(&signature));
        symptoms.add(unexpected.unwrap_or_default());
    }
    for (finding, symptoms) in findings.into_values() {
        journal.note_with(finding, symptoms);
    }
}

/// The signature and the symptoms of the violations that a file does not expect.
fn unexpected(mut run: Picture) -> Option<(String, Symptoms)> {
    let file: serde_json::Value = run.scenario.parse().ok()?;
    if let Some(expected) = file["expect"]["invariant"].as_str() {
        // The pinned bug may cause what follows its violation.
        let pinned = run.violations.iter().find(|it| it.invariant == expected).map(|it| it.step);
        run.violations.retain(|it| pinned.is_none_or(|pinned| it.step < pinned));
        run.remedies.clear();
    }
    Symptoms::of(&run)
}

/// Checks that every input is clean under this run's rules.
fn inputs<M: Checked>(
    journal: &Journal<'_, M>,
    folder: &Path,
    mut files: Vec<PathBuf>,
    stage: &str,
) -> (Ending, String) {
    // Such as `.gitkeep` and `README.md`.
    files.retain(|file| {
        !name_of(file).starts_with('.') && file.extension().is_none_or(|it| it != "md")
    });
    if files.is_empty() {
        return empty(
            journal,
            format!("no inputs in {}; `corpus generate` writes some", folder.display()),
        );
    }
    let mut counts = Counts::default();
    for file in files.iter().take_while(|_| (journal.proceed)()) {
        let decode = |bytes: Vec<u8>| {
            journal
                .plan
                .codec
                .decode(&journal.plan.model, &bytes)
                .map_err(|why| NightlyError::new(file, why))
        };
        match std::fs::read(file).map_err(|error| NightlyError::new(file, error)).and_then(decode) {
            Ok(input) => {
                let verdict = note_if_violating(journal, input, stage);
                counts.add(!verdict.failures.is_empty() || verdict.is_clean());
            }
            Err(error) => counts.errors.push(error.to_string()),
        }
    }
    counts.ended(journal, format!("ran {}", counted(counts.run, "input")))
}

/// The end of a stage without files.
fn empty<M: Checked>(journal: &Journal<'_, M>, why: String) -> (Ending, String) {
    (if journal.plan.is_corpus_optional { Ending::LeftOut } else { Ending::NotRun }, why)
}

/// The files of a stage.
#[derive(Default)]
struct Counts {
    run: u64,
    undecided: u64,
    /// Why the others were not run.
    errors: Vec<String>,
}

impl Counts {
    fn add(&mut self, is_decided: bool) {
        self.run += 1;
        self.undecided += u64::from(!is_decided);
    }

    /// The end of the stage; it is incomplete if a file was damaged or undecided.
    fn ended<M: Checked>(&self, journal: &Journal<'_, M>, mut did: String) -> (Ending, String) {
        if self.undecided > 0 {
            did.push_str(&format!(", {} of them undecided", self.undecided));
        }
        did.extend(self.errors.iter().map(|why| format!("; {why}")));
        (
            if self.undecided == 0 && self.errors.is_empty() {
                journal.ending()
            } else {
                Ending::NotRun
            },
            did,
        )
    }
}

/// Runs an input with this run's rules; a violation is saved.
pub(super) fn note_if_violating<M: Checked>(
    journal: &Journal<'_, M>,
    input: Scenario<M>,
    stage: &str,
) -> Verdict {
    let input = Scenario { model: input.model.under_rules_of(&journal.plan.model), ..input };
    let verdict = input.verdict();
    let runs = FailingRun::all((&input, &verdict.failures), None, stage);
    journal.save_new(runs.clone());
    journal.shrink_saved(&|_| None);
    journal.state().backlog.further.extend(runs);
    verdict.failures.iter().for_each(|it| journal.state().saved.count(Target::of(it), 1));
    verdict
}
