//! What a search has tested, and what it leaves open.

use super::SearchResult;
use crate::report::{SearchVerdict, Summary, fixed_in_words};
use highwater_base::text::counted;

/// A search of fewer sequences has missed known bugs of our own models.
const FEW_SEQUENCES: u64 = 10_000;

impl SearchResult {
    /// What the search has tested, and what is left.
    pub(in crate::report) fn summary(&self) -> Summary {
        let coverage = self.counts();
        let scope = coverage.scope();
        let mut summary = Summary::new(self.headline() + &fixed_in_words(&self.options["fixed"]));
        summary.add_tested(&coverage);
        let lengths =
            if coverage.has_situations() { String::new() } else { self.lengths_in_words() };
        let parameters = self.parameters_in_words() + &lengths;
        summary.add_parameters(parameters.trim_start_matches(", "), &coverage);
        summary.detail(format!(
            "{:.0} operations/s{}",
            self.timing_of("operations_per_second"),
            self.lengths_in_words()
        ));
        let configuration = self.configuration_in_words();
        configuration.lines().for_each(|line| summary.detail(line.into()));
        let mut untested = coverage.untested_of(&self.options["invariants"]);
        untested.extend(coverage.unmet_claims(|_| true));
        summary.add_open(&coverage, &untested);
        if let Some(confidence) = &self.confidence {
            summary.add_confidence(confidence, &coverage);
        }
        if self.findings.is_empty() && self.verdict != SearchVerdict::Nondeterministic {
            summary.then(&self.next_step(!untested.is_empty(), scope.can_be_proved));
        }
        summary
    }

    fn next_step(&self, has_untested: bool, can_be_proved: bool) -> String {
        let minutes = (self.timing_of("seconds") * 10.0 / 60.0).round().max(1.0);
        let longer = format!("Search longer with `--for {minutes}m`");
        let step = match self.verdict {
            SearchVerdict::Undecided => {
                return "Remove the cause that the first line names, and search again.".into();
            }
            _ if self.sequences < FEW_SEQUENCES => {
                let verb = if self.sequences == 1 { "is" } else { "are" };
                format!("{} {verb} few. {longer}", counted(self.sequences, "sequence"))
            }
            _ if has_untested => {
                return format!("{longer}, or find out why no run tests the first gap.");
            }
            _ => "Search other sequences every night with `nightly`".into(),
        };
        let proof = if can_be_proved { ", or prove it with `explore --any-network`" } else { "" };
        format!("{step}{proof}.")
    }
}
