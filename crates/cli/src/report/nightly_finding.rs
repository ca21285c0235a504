//! A finding of a nightly run.

use crate::report::unshrunk;
use crate::report::{Example, Finding, Symptoms, rank};
use highwater_base::files::name_of;
use highwater_base::sort;
use highwater_base::text::{published, shell_quoted};
use highwater_engine::model::Checked;
use highwater_engine::run::{Failure, NO_PANIC, Scenario};
use highwater_engine::scenario::Found;
use highwater_engine::watch::{PanicWords, Unfinished};
use highwater_render::story_first;
use highwater_render::{Picture, TEXT_WIDTH};
use highwater_types::PropertyId;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::path::Path;

/// The signature of a step that has not ended.
const UNFINISHED: &str = "unfinished-step";

/// The end of the explanation of a run that is not shrunk. Stored summaries have no other mark for that, so it
/// never changes.
const NOT_SHRUNK: &str = "ended before this run was shrunk; `shrink` does that.";

/// A problem that a nightly run has found.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NightlyFinding {
    /// Names it: by the rule that prevents it, by the place of a panic, or else by the invariant and the kind of violation,
    /// after those of the run's first violation.
    pub signature: String,
    /// The stage with the shortest scenario of this finding.
    pub stage: String,
    /// Number of occurrences in all stages.
    pub count: u64,
    /// The violated invariant, if it is a violation.
    pub invariant: Option<String>,
    /// The operations that lead to it, in words.
    pub operations: Vec<String>,
    /// An explanation in words.
    pub explanation: String,
    /// The file that reproduces it.
    pub file: Option<String>,
    /// The further saved runs with this signature, which fail in other ways; left out if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub other_files: Vec<String>,
    /// The page that shows it step by step, as a link from the summary.
    #[serde(default)]
    pub page: Option<String>,
    /// The scenario in that file, if it is one.
    pub scenario: Option<Value>,
    /// The command that reproduces it.
    pub command: Option<String>,
}

impl NightlyFinding {
    /// A shrunk violation, saved in `file`. Its signature omits the operations, because one bug can shrink to many
    /// scenarios.
    pub fn of<M: Checked>(finding: &Finding<M>, file: &str, stage: &str, count: u64) -> Self {
        let explanation = story_first(&Picture::of(&finding.file), TEXT_WIDTH);
        let named = Self::other(finding.kind_of_violation(), stage, explanation);
        Self { count, ..named.showing(finding, Some(Path::new(file))) }
    }

    /// An example, saved in `file` if that could be written. It is not counted yet.
    pub(crate) fn of_example<M: Checked>(
        example: &Example<M>,
        file: Option<&Path>,
        stage: &str,
    ) -> Self {
        let explanation = story_first(&example.picture, TEXT_WIDTH);
        Self::other(example.signature.clone(), stage, explanation).showing(&example.finding, file)
    }

    /// The same for a run that is not shrunk. Drawing and explaining it would take long.
    pub(crate) fn unshrunk<M: Checked>(
        finding: &Finding<M>,
        failure: &Failure,
        file: Option<&Path>,
        stage: &str,
    ) -> (Self, Symptoms) {
        let (invariant, evidence) = (
            finding.property.name(),
            finding.file.scenario.model.explain(&failure.violation.evidence),
        );
        let panic = PanicWords::of(&evidence).filter(|_| finding.property == NO_PANIC);
        let signature =
            Symptoms::kind(invariant, &panic.map_or(finding.kind.into(), PanicWords::site));
        let symptoms = panic.map_or_else(|| Symptoms::named(&signature), Symptoms::of_panic);
        let explanation = format!(
            "{}\n\nThe nightly run {NOT_SHRUNK}",
            unshrunk::in_words(&finding.file.scenario.model, failure)
        );
        (Self::other(signature, stage, explanation).showing(finding, file), symptoms)
    }

    /// A step that has not ended, with the run that leads there if that could be read.
    pub(crate) fn unfinished<M: Checked>(
        step: &Unfinished,
        run: Option<&Scenario<M>>,
        stage: &str,
    ) -> Self {
        let named = Self::other(UNFINISHED.into(), stage, step.words.clone())
            .saved_in(step.file.as_deref());
        Self {
            operations: run.map_or(Vec::new(), in_words),
            scenario: step.json.as_ref().and_then(|json| json.parse().ok()),
            ..named
        }
    }

    /// The finding for a violation that did not recur when its run was repeated.
    pub(crate) fn nondeterminism(property: PropertyId, found: Option<Found>, stage: &str) -> Self {
        let (invariant, origin) = (property.name(), |it: Found| {
            format!(" in sequence {} of seed {}", it.sequence, it.seed)
        });
        let explanation = format!(
            "the violation of {invariant}{} did not reproduce",
            found.map_or(String::new(), origin)
        );
        Self::other(format!("nondeterminism-{invariant}"), stage, explanation)
    }

    fn showing<M: Checked>(self, finding: &Finding<M>, file: Option<&Path>) -> Self {
        Self {
            count: 0,
            invariant: Some(finding.property.name().into()),
            operations: in_words(&finding.file.scenario),
            scenario: Some(finding.file.to_value()),
            ..self.saved_in(file)
        }
    }

    /// With a scenario file, and the command that replays it.
    pub(crate) fn saved_in(self, file: Option<&Path>) -> Self {
        let file = file.map(|file| file.display().to_string());
        let command =
            file.as_ref().map(|file| format!("{} replay {}", published(), shell_quoted(file)));
        Self { file, command, ..self }
    }

    /// Whether it makes the verdict `violated`. A step that has not ended may only be slow.
    pub(crate) fn is_certain(&self) -> bool {
        self.signature != UNFINISHED
    }

    /// Whether it is a run as a search has drawn it, whose cause is not known.
    pub(crate) fn is_unshrunk(&self) -> bool {
        self.explanation.ends_with(NOT_SHRUNK)
    }

    /// How the other findings of its group are related, if it is the first.
    pub(crate) fn relation_in_words(&self, of_one_bug: &'static str) -> &'static str {
        if self.is_unshrunk() { "not shrunk either" } else { of_one_bug }
    }

    /// Its place in a report, from the gravest: lost data, other violations, runs that are not shrunk, and
    /// findings without an invariant.
    pub(crate) fn rank(&self) -> (bool, usize) {
        self.invariant.as_deref().map_or((true, usize::MAX), |it| (self.is_unshrunk(), rank(it)))
    }

    /// What its signature says besides its invariant, if it has one.
    pub(crate) fn cause_in_words(&self) -> Option<String> {
        let words = Symptoms::in_words(&self.signature, self.invariant.as_ref()?);
        Some(if self.is_unshrunk() { format!("{words}, not shrunk") } else { words })
    }

    /// Counts another finding of its signature, and names the files of that.
    pub(crate) fn absorb(&mut self, other: Self) {
        self.count = self.count.saturating_add(other.count);
        self.other_files.extend(other.file.into_iter().chain(other.other_files));
        self.other_files.retain(|it| Some(it) != self.file.as_ref());
        sort::ascending(&mut self.other_files);
        self.other_files.dedup();
    }

    /// A sentence that names [`other_files`](Self::other_files), if there are any.
    pub(crate) fn other_files_in_words(&self) -> Option<String> {
        let names: Vec<_> = self.other_files.iter().map(|it| name_of(Path::new(it))).collect();
        (!names.is_empty()).then(|| format!("Other runs with this cause: {}.", names.join(", ")))
    }

    /// A finding without a scenario.
    pub fn other(signature: String, stage: &str, explanation: String) -> Self {
        Self {
            signature,
            stage: stage.into(),
            count: 1,
            invariant: None,
            operations: Vec::new(),
            explanation,
            file: None,
            other_files: Vec::new(),
            page: None,
            scenario: None,
            command: None,
        }
    }
}

fn in_words<M: Checked>(Scenario { model, operations, .. }: &Scenario<M>) -> Vec<String> {
    operations.iter().map(|it| model.operation_in_words(it)).collect()
}
