//! `shrink`: shortens a failing scenario.

use crate::lab::certify::{CertifyOptions, Minimality};
use crate::lab::deadline::in_time;
use crate::lab::options::{InvariantOptions, require_writable};
use crate::lab::output::{error, print, print_json, width};
use crate::lab::{Exit, Failed, Lab, interrupt};
use crate::report::{Finding, next_steps, unshrunk};
use clap::Args;
use highwater_base::text::counted;
use highwater_base::{input, stop};
use highwater_engine::model::{Aftermath, Checked};
use highwater_engine::run::{NO_PANIC, Verdict, run, run_with_aftermath};
use highwater_engine::scenario::{Expectation, ScenarioFile, text_in};
use highwater_engine::search::shrink::{Shrinker, Target};
use highwater_registry::Registration;
use highwater_render::{Picture, story_after};
use indicatif::ProgressBar;
use serde_json::json;
use std::path::PathBuf;
use std::time::Duration;

/// The note for a scenario that shrinking has not finished.
pub(crate) const CUT_SHORT: &str =
    "shrinking was cut short, so the run may have needless steps; `shrink FILE` goes on with it\n";

/// Shorten and simplify a failing scenario
#[derive(Args, Debug)]
#[command(after_help = "\
Keeps the violation that FILE expects. If FILE expects none, or --invariant excludes it, it keeps the first that occurs.

Exit code 0 if it was shrunk, 2 for bad input or if no invariant is violated, 3 if the run is
undecided or --certify gave up, 4 if the model is not deterministic.

Examples:
  highwater shrink long.json --out findings
  highwater shrink long.json --certify")]
pub(crate) struct Shrink {
    /// Scenario file, plain or gzip; `-` is standard input
    #[arg(value_name = "FILE")]
    file: PathBuf,

    /// Write the short scenario into this folder
    #[arg(long, default_value = "findings", value_name = "DIR")]
    out: PathBuf,

    #[command(flatten)]
    certify: CertifyOptions,

    /// Stop after this time, as in 30s, and write the shortest so far
    #[arg(long, value_name = "TIME", value_parser = crate::lab::duration)]
    shrink_for: Option<Duration>,

    #[command(flatten)]
    invariants: InvariantOptions,

    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl Shrink {
    /// Shrinks a scenario of any model.
    pub(crate) fn of(&self, lab: &Lab) -> Result<Exit, Failed> {
        let text = text_in(&self.file)?;
        self.run(lab.author(&self.file, text.as_bytes())?, text.as_bytes())
    }

    pub(crate) fn run<M: Checked>(
        &self,
        registered: &Registration<M>,
        bytes: &[u8],
    ) -> Result<Exit, Failed> {
        let scenario = ScenarioFile::parse(&registered.model, &self.file, bytes)?;
        require_writable(&self.out)?;
        let named = self.invariants.selection(&scenario.scenario.model, scenario.usual())?;
        let expected = scenario.expectation.filter(|it| match *it {
            Expectation::Violated { property, .. } => named.contains(property),
            Expectation::Clean => false,
        });
        let verdict = match expected {
            Some(it @ Expectation::Violated { property, .. }) => run_with_aftermath(
                &scenario.scenario,
                it.shown_by(named),
                Aftermath::Until(property),
            ),
            _ => run(&scenario.scenario, named),
        };
        let failure = match expected {
            Some(expected) => {
                expected.failure_in(&verdict).or_else(|| verdict.failure_of(NO_PANIC))
            }
            None => verdict.failures.first(),
        };
        let Some(failure) = failure else {
            return self.nothing_to_shrink(&verdict, scenario.cycle_from.is_some());
        };
        interrupt::listen()?;
        let progress = ProgressBar::new_spinner().with_message("scenarios tried");
        let proceed = || {
            progress.inc(1);
            !interrupt::is_requested()
        };
        let mut shrinker = Shrinker::new(Target::of(failure), proceed).keep_names();
        let (case, is_cut_short) = stop::within(self.shrink_for, || {
            let case = stop::attempt_with_overtime(|| shrinker.shrink(&scenario.scenario));
            (case, interrupt::is_requested() || stop::is_over())
        });
        let case = case.unwrap_or_else(|| Some(unshrunk::up_to(&scenario.scenario, failure)));
        let mut case = case.ok_or_else(|| {
            let why = "the violation did not occur again: the model is not deterministic; `search --check-determinism` \
                       shows where";
            Failed(format!("{}: {why}", input::name(&self.file).display()), Exit::Nondeterministic)
        })?;
        progress.finish_and_clear();
        let (before, runs) = (scenario.scenario.operations.len(), shrinker.runs());
        let certified = self.certify.certify(&mut case)?;
        let is_certified =
            certified.as_ref().is_none_or(|one| one.minimality != Minimality::Unknown);
        let after = case.scenario.operations.len();
        let finding = Finding::of(
            ScenarioFile { scenario: case.scenario, cycle_from: None, ..scenario },
            &case.failure,
        );
        let file = stop::within(self.shrink_for, || finding.save(&self.out))
            .map_err(|error| Failed::from(format!("{}: {error}", self.out.display())))?;
        if self.json {
            print_json(&json!({
                "invariant": finding.property.name(),
                "operations_before": before,
                "operations": after,
                "runs": runs,
                "cut_short": is_cut_short,
                "certificate": certified.as_ref().map(|one| one.minimality),
                "file": file.display().to_string(),
            }))?;
        } else {
            let (run, next) = match in_time(self.shrink_for, || Picture::of(&finding.file)) {
                Some(it) => {
                    let run = it.coloured_text_of_a_finding(width());
                    let story = story_after(&run, &it, width());
                    (run, story + &next_steps(&finding.file, &it, [&file, &self.out], false))
                }
                None => (
                    unshrunk::not_drawn(&finding.file.scenario.model, &case.failure, Some(&file)),
                    String::new(),
                ),
            };
            let (file, cut_short) = (file.display(), if is_cut_short { CUT_SHORT } else { "" });
            let certified = certified.map(|one| format!("{}\n", one.statement));
            let certified = certified.unwrap_or_default();
            print(&format!(
                "{run}\n{} shrunk to {after} in {}: {file}\n{cut_short}{certified}{next}",
                counted(before as u64, "operation"),
                counted(runs, "run")
            ))?;
        }
        Ok(if is_certified { Exit::Clean } else { Exit::Undecided })
    }

    /// Explains a run that lacks the violation.
    fn nothing_to_shrink(&self, verdict: &Verdict, is_lasso: bool) -> Result<Exit, Failed> {
        let start = format!("{}: nothing to shrink", input::name(&self.file).display());
        if let Some(other) = verdict.failures.first() {
            return Err(Failed::from(format!(
                "{start}: the expected violation does not occur; `--invariant {}` shrinks another",
                other.property().name()
            )));
        }
        if !verdict.is_clean() {
            error(&format!("{start}: the run is undecided; `replay` shows why"));
            return Ok(Exit::Undecided);
        }
        let why = if is_lasso {
            "it is a lasso that violates no invariant; `live` finds short lassos itself"
        } else {
            "no invariant is violated"
        };
        Err(Failed::from(format!("{start}: {why}")))
    }
}
