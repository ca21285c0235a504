//! What a nightly run has tested, and what it has left open.

use crate::report::coverage::Coverage;
use crate::report::merge::add_numbers;
use crate::report::{Ending, NightlyFinding, NightlyResult, NightlyVerdict, Stage, Summary};
use highwater_base::text::counted;
use highwater_engine::result::{Cause, CheckResult, Gap};

impl Stage {
    /// The name of the stage that names the configuration.
    pub(crate) const CONFIGURATION: &str = "configuration";
    pub(crate) const REGRESSION_TESTS: &str = "regression tests";
}

impl NightlyResult {
    /// The counts of all shards together. If their options differ, only their common faults count as tried.
    pub(crate) fn whole_coverage(&self) -> Coverage {
        let mut sum = self.coverage.first().cloned().unwrap_or_default();
        let mut scope = Coverage::read(&sum).scope();
        for shard in self.coverage.iter().skip(1) {
            // Only texts can differ, and the Markdown has those of each shard.
            let _ = add_numbers(&mut sum, shard, "coverage");
            let mut other = Coverage::read(shard).scope();
            scope.faults.retain(|it| other.faults.contains(it));
            other.gaps.retain(|gap| scope.gaps.iter().all(|it| it.subject != gap.subject));
            scope.gaps.append(&mut other.gaps);
        }
        Coverage::read(&sum).with_scope(scope)
    }

    fn stages_that(&self, ending: Ending) -> impl Iterator<Item = &Stage> {
        self.stages.iter().filter(move |it| it.ending == ending && it.name != Stage::CONFIGURATION)
    }

    fn stage_named(&self, name: &str) -> Option<&Stage> {
        self.stages.iter().find(|it| it.name == name)
    }

    /// What it has found, tested and left open. Each invariant and claim must have been tested in each shard.
    pub(crate) fn check_result(&self) -> CheckResult {
        let mut result = self.whole_coverage().result(&self.not_covered());
        let (certain, unended): (Vec<_>, Vec<_>) =
            self.findings.iter().partition(|it| NightlyFinding::is_certain(it));
        let unended = unended.iter().map(|it| Cause::Limit.gap(&it.signature));
        let not_run = self
            .stages_that(Ending::NotRun)
            .map(|it| Cause::Unfinished.gap(&it.name).because(&it.did));
        result.gaps.splice(..0, unended.chain(not_run));
        result.gaps.extend(self.left_out());
        CheckResult {
            findings: certain.len(),
            is_interrupted: self.stages_that(Ending::Interrupted).next().is_some(),
            requires_coverage: true,
            ..result
        }
    }

    /// The stages that were left out, wholly or in part.
    fn left_out(&self) -> Vec<Gap> {
        // As a subject, such a part stays on a full screen.
        let parts = self.stages_that(Ending::Ran).filter_map(|it| {
            Some(Cause::LeftOut.gap(format!("a part of {} ({})", it.name, it.left_out.as_ref()?)))
        });
        let mut gaps: Vec<_> = parts.collect();
        for Stage { name, did, .. } in self.stages_that(Ending::LeftOut) {
            if gaps.iter().all(|it| it.subject != *name) {
                gaps.push(Cause::LeftOut.gap(name).because(did));
            }
        }
        gaps
    }

    /// The summary, without a next step: that depends on the command.
    pub(crate) fn summary(&self) -> Summary {
        let coverage = self.whole_coverage();
        let mut summary = Summary::new(self.check_result(), self.headline());
        // A run that has not ended says so, whatever it has found.
        summary.verdict = self.verdict.into();
        summary.add_tested(&coverage);
        if let Some(stage) = self.stage_named(Stage::CONFIGURATION) {
            summary.fact("With", stage.brief.clone().unwrap_or_else(|| stage.did.clone()));
            summary.detail(format!("configuration: {}", stage.did));
        }
        summary.fact("Ran", self.work_in_words());
        summary.add_counts(&coverage);
        if let Some(confidence) = &self.confidence {
            summary.add_confidence(confidence, &coverage);
            summary.detail(
                "Fuzz inputs build on earlier ones, so no such bound holds for them.".into(),
            );
        }
        if self.verdict == NightlyVerdict::Clean {
            summary.then("Repeat it every night: each seed searches other sequences.");
        }
        summary
    }

    /// What to do after a run that is not clean.
    pub(crate) fn next_step(&self) -> &'static str {
        let has_pages = self.findings.iter().any(|finding| finding.page.is_some());
        let has_failed = self.stages.iter().any(|stage| stage.ending == Ending::NotRun);
        let is_limit = |it: &Gap| [Cause::Limit, Cause::NeverJudged].contains(&it.cause);
        match self.verdict {
            NightlyVerdict::Violated if has_pages => {
                "replay a finding. To keep it as a test, copy its file to a folder, and name that with --regression"
            }
            NightlyVerdict::Violated => "run the command of a finding, or read it in the summary",
            NightlyVerdict::Incomplete if !self.findings.is_empty() => {
                "find out why that step does not end: its scenario leads there"
            }
            NightlyVerdict::Incomplete if self.why_undecided.iter().any(is_limit) => {
                "close the first gap, and run again"
            }
            NightlyVerdict::Incomplete if has_failed => {
                "see the stages marked NOT RUN, and run again"
            }
            NightlyVerdict::Incomplete => {
                "raise --sequences, if you give it, and --for, so that the searches test every invariant"
            }
            NightlyVerdict::Interrupted | NightlyVerdict::Clean => "run again, to the end",
        }
    }

    /// The searched sequences, and the names of the other stages.
    fn work_in_words(&self) -> String {
        let searched = self.searched.iter().map(|it| match it.nights {
            1 => counted(it.sequences, "sequence"),
            nights => format!(
                "{} in {nights} nightly runs of this program",
                counted(it.sequences, "sequence")
            ),
        });
        let mut parts: Vec<_> = searched.collect();
        for Stage { name, brief, .. } in self.stages_that(Ending::Ran) {
            let words = match name.split(' ').next().unwrap_or_default() {
                "search" if self.searched.is_some() => continue,
                kind @ ("search" | "corpus" | "fuzz") => kind.into(),
                _ => brief.as_ref().map_or(name.clone(), |it| format!("{name} ({it})")),
            };
            if !parts.contains(&words) {
                parts.push(words);
            }
        }
        parts.join(", ")
    }
}
