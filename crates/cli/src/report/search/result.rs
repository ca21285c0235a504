//! The evidence of a search, from which its verdict follows.

use super::SearchResult;
use crate::report::coverage::Coverage;
use highwater_engine::result::{Cause, CheckResult, Gap, Verdict};
use highwater_engine::run::NO_PANIC;

impl SearchResult {
    /// What it has found, tested and left open. Only its verdict records a faulty model and an interruption.
    pub fn check_result(&self) -> CheckResult {
        let coverage = self.counts();
        let mut untested = coverage.untested_of(&self.options["invariants"]);
        untested.extend(coverage.unmet_claims());
        let mut result = coverage.result(&untested);
        // It has no row in the coverage, unless it is a default.
        result.tested +=
            usize::from(self.selected().contains(&NO_PANIC.name()) && self.sequences > 0);
        let first = self.nothing_tested(&coverage, result.tested).into_iter();
        let first: Vec<_> =
            first.chain(self.uncovered()).chain(self.unfinished.iter().cloned()).collect();
        // A limit is the reason for all else that is missing.
        let limits = result.gaps.iter().take_while(|it| it.cause == Cause::Limit).count();
        result.gaps.splice(limits..limits, first);
        CheckResult {
            findings: self.findings.len(),
            is_flawed: self.verdict == Verdict::Nondeterministic,
            is_interrupted: self.verdict == Verdict::Interrupted,
            requires_coverage: self.options["require_coverage"] == true,
            ..result
        }
    }

    /// The names of `--invariant`.
    fn selected(&self) -> Vec<&str> {
        self.options["invariants"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|it| it.as_str())
            .collect()
    }

    fn nothing_tested(&self, coverage: &Coverage, tested: usize) -> Option<Gap> {
        let gap = |subject| Cause::NothingTested.gap(subject);
        if self.selected() == ["none"] {
            Some(gap("nothing was checked").closed_by("omit `--invariant none`"))
        } else if tested == 0 && coverage.invariants.is_empty() {
            let remedy = "give the model claims or properties, or pass `--invariant no-panic`";
            Some(gap("nothing was checked").closed_by(remedy))
        } else if self.operations > 0 && !coverage.has_applied() {
            Some(gap("every operation was refused"))
        } else {
            (tested == 0).then(|| gap("no invariant was tested"))
        }
    }

    fn uncovered(&self) -> Option<Gap> {
        let share = self.options["until_covered"].as_str().filter(|_| !self.stopped)?;
        Some(
            Cause::Unfinished
                .gap(format!("the search ended before it reached --until-covered {share}")),
        )
    }
}
