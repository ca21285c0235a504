//! What a search has tested, and what it leaves open.

use super::SearchResult;
use crate::lab::typed::Typed;
use crate::report::summary::ROOM;
use crate::report::{Summary, fixed_in_words, is_fault_parameter};
use highwater_base::text::{counted, shell_quoted};
use highwater_engine::result::{Cause, CheckResult, Verdict};

/// A search of fewer sequences has missed known bugs of our own models.
const FEW_SEQUENCES: u64 = 10_000;

impl SearchResult {
    /// What the search has tested, and what is left.
    pub(in crate::report) fn summary(&self) -> Summary {
        let (coverage, result) = (self.counts(), self.check_result());
        let headline = self.headline() + &fixed_in_words(&self.options["fixed"]);
        let mut summary = Summary::new(result.clone(), headline);
        summary.add_tested(&coverage);
        let has_nodes = coverage.has_situations();
        let fits = |name: &str| {
            self.options["configuration"][name].as_str().is_none_or(|it| it.len() < ROOM)
        };
        let parameters =
            self.parameters_in_words(|it| fits(it) && !(has_nodes && is_fault_parameter(it)));
        let lengths = self.lengths().filter(|_| !has_nodes);
        let lengths = lengths.map(|(min, max)| format!("{min} to {max} operations in a sequence"));
        let with: Vec<_> =
            Some(parameters).into_iter().filter(|it| !it.is_empty()).chain(lengths).collect();
        summary.fact("With", with.join(", "));
        summary.detail(format!(
            "{:.0} operations/s{}",
            self.timing_of("operations_per_second"),
            self.lengths_in_words()
        ));
        let configuration = self.configuration_in_words();
        configuration.lines().for_each(|line| summary.detail(line.into()));
        summary.add_counts(&coverage);
        if let Some(confidence) = &self.confidence {
            summary.add_confidence(confidence, &coverage);
        }
        if let Some(typed) = &self.typed {
            self.add_next(&mut summary, &result, typed, coverage.scope().can_be_proved);
        }
        summary
    }

    fn add_next(
        &self,
        summary: &mut Summary,
        result: &CheckResult,
        typed: &Typed,
        can_be_proved: bool,
    ) {
        let minutes = (self.timing_of("seconds") * 10.0 / 60.0).round().max(1.0);
        let longer = typed.again("search", &["for", "sequences"], &format!("--for {minutes}m"));
        let has = |cause| result.gaps.iter().any(|it| it.cause == cause);
        let (step, command) = match result.verdict() {
            Verdict::Violated | Verdict::Nondeterministic => return,
            _ if let Some(file) = &self.undecided_run => {
                let replay = format!("replay {}", shell_quoted(&file.to_string_lossy()));
                ("See which limit the first such run has reached".into(), replay)
            }
            _ if has(Cause::Limit)
                || has(Cause::NeverJudged)
                || result.tested == 0 && !has(Cause::NotTested) =>
            {
                return summary.then("Close the first gap, and search again.");
            }
            _ if self.sequences < FEW_SEQUENCES => {
                let verb = if self.sequences == 1 { "is" } else { "are" };
                (
                    format!("{} {verb} few. Search longer", counted(self.sequences, "sequence")),
                    longer,
                )
            }
            _ if has(Cause::NotTested) => {
                ("Find out why no run tests the first gap, or search longer".into(), longer)
            }
            Verdict::Undecided | Verdict::Interrupted => ("Search longer".into(), longer),
            // The default number of runs is only what fits into a minute.
            Verdict::Clean
                if !["for", "sequences", "until-covered"].iter().any(|it| typed.has(it)) =>
            {
                ("Search longer".into(), longer)
            }
            Verdict::Clean => (
                "Search other sequences every night".into(),
                typed.instead("nightly", "--for 30m --out night"),
            ),
        };
        summary.command(command);
        if can_be_proved && result.verdict() == Verdict::Clean {
            summary.then(&format!("{step}, or prove it:"));
            summary.command(typed.instead("explore --any-network", ""));
        } else {
            summary.then(&format!("{step}:"));
        }
    }
}
