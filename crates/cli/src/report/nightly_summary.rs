//! What a nightly run has tested, and what it has left open.

use crate::report::coverage::Coverage;
use crate::report::merge::add_numbers;
use crate::report::summary::Label;
use crate::report::{Ending, NightlyResult, NightlyVerdict, Stage, Summary};
use highwater_base::text::counted;
use highwater_engine::test_scope::Gap;

/// Begins the end of a stage's text, if the stage has left out a part of its work.
pub(crate) const PARTLY: &str = "; NOT CHECKED: ";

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

    /// The summary, without a next step: that depends on the command.
    pub(crate) fn summary(&self) -> Summary {
        let coverage = self.whole_coverage();
        let mut summary = Summary::new(self.headline());
        summary.add_tested(&coverage);
        if let Some(stage) = self.stage_named(Stage::CONFIGURATION) {
            summary.add_parameters(&stage.did, &coverage);
            summary.detail(format!("configuration: {}", stage.did));
        }
        summary.fact("Ran", self.work_in_words());
        summary.add_open(&coverage, &self.not_covered());
        for stage in self.stages_that(Ending::Ran) {
            if let Some((_, part)) = stage.did.split_once(PARTLY) {
                // As a subject, this stays on a full screen.
                summary.gap(Label::LeftOut, Gap::new(format!("a part of {} ({part})", stage.name)));
            }
        }
        let mut left_out = Vec::new();
        for Stage { name, did, .. } in self.stages_that(Ending::LeftOut) {
            if !left_out.contains(&name) {
                left_out.push(name);
                summary.gap(Label::LeftOut, Gap::new(name).because(did));
            }
        }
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
        for Stage { name, did, .. } in self.stages_that(Ending::Ran) {
            let words = match name.split(' ').next().unwrap_or_default() {
                "search" if self.searched.is_some() => continue,
                kind @ ("search" | "corpus" | "fuzz") => kind.into(),
                _ if name == Stage::REGRESSION_TESTS => {
                    format!("{name} ({})", did.split([',', ';']).next().unwrap_or_default())
                }
                _ => name.clone(),
            };
            if !parts.contains(&words) {
                parts.push(words);
            }
        }
        parts.join(", ")
    }
}
