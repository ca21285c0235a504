//! The result of a nightly run: one structure for JSON, for the Markdown summary and for merging shards.

use crate::report::coverage::{coverage_nonsense, not_covered, undecided_in, unmet_claims};
use crate::report::coverage::{has_no_invariants, has_situations};
use crate::report::{Cause, Confidence, Finding, NightlyVerdict, Searched, Symptoms};
use highwater_base::sort;
use highwater_base::text::{shell_quoted, typed};
use highwater_engine::model::Checked;
use highwater_render::{Picture, TEXT_WIDTH};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The format of a nightly run's JSON.
pub const NIGHTLY_FORMAT: &str = "highwater-nightly/1";

/// Maximum number of shards of a run.
const SHARDS_MAX: u64 = 1_000;

/// A finished nightly run, or several shards of one.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NightlyResult {
    /// [`NIGHTLY_FORMAT`].
    pub format: String,
    /// `violated` if there are findings; `interrupted`; `incomplete` if a stage did not run or an invariant was not
    /// tested; else `clean`.
    pub verdict: NightlyVerdict,
    /// The variant of the model.
    pub variant: String,
    /// The seed of all sequences.
    pub seed: u64,
    /// The shards included, as number and total.
    pub shards: Vec<[u64; 2]>,
    /// The stages in order, shard by shard.
    pub stages: Vec<Stage>,
    /// One for each cause.
    pub findings: Vec<NightlyFinding>,
    /// The coverage of the searches, one per shard.
    pub coverage: Vec<Value>,
    /// The statistical confidence from the searches; `null` if there is a finding, or if not everything was checked.
    #[serde(default)]
    pub confidence: Option<Confidence>,
    /// The searched sequences, including earlier nights of the same program.
    #[serde(default)]
    pub searched: Option<Searched>,
}

/// How a stage ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Ending {
    /// It was completed.
    Ran,
    /// It was left out on request, or had nothing to check.
    LeftOut,
    /// It failed to run, or was not completed.
    NotRun,
    /// The user stopped it.
    Interrupted,
}

/// A part of a nightly run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Stage {
    /// Its name, as in `search calm`.
    pub name: String,
    /// How it ended.
    pub ending: Ending,
    /// A summary, or the reason why it did not run.
    pub did: String,
    /// How long it took; differs from run to run.
    pub seconds: f64,
}

/// A problem that a nightly run has found.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NightlyFinding {
    /// Names the cause: the rule that prevents it, the place of a panic, or else the invariant and the kind of violation.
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
        Self::drawn(finding, &Picture::of(&finding.file), file, stage, count)
    }

    /// The finding of a cause, whose example is saved in `file`.
    pub(crate) fn of_cause<M: Checked>(
        cause: &Cause<M>,
        file: &str,
        stage: &str,
        count: u64,
    ) -> Self {
        let mut finding = Self::drawn(&cause.example, &cause.picture, file, stage, count);
        finding.signature = Symptoms::exact_signature(&cause.picture).unwrap_or(finding.signature);
        finding.with_symptoms(&cause.symptoms)
    }

    fn drawn<M: Checked>(
        finding: &Finding<M>,
        picture: &Picture,
        file: &str,
        stage: &str,
        count: u64,
    ) -> Self {
        let scenario = &finding.file.scenario;
        let words = |operation| scenario.model.operation_in_words(operation);
        Self {
            signature: finding.kind_of_violation(),
            stage: stage.into(),
            count,
            invariant: Some(finding.property.name().into()),
            operations: scenario.operations.iter().map(words).collect(),
            explanation: picture.text_of_the_expected(TEXT_WIDTH),
            file: Some(file.into()),
            page: None,
            scenario: Some(finding.file.to_value()),
            command: Some(format!("{} replay {}", typed(), shell_quoted(file))),
        }
    }

    pub(crate) fn symptoms(&self) -> Symptoms {
        Symptoms::read(&self.signature, &self.explanation)
    }

    pub(crate) fn with_symptoms(self, symptoms: &Symptoms) -> Self {
        Self { explanation: symptoms.written_into(&self.signature, &self.explanation), ..self }
    }

    /// The one with the shorter scenario, with the count and the symptoms of both.
    pub(crate) fn merged(self, other: Self) -> Self {
        let (mut symptoms, count) = (self.symptoms(), self.count.saturating_add(other.count));
        symptoms.add(other.symptoms());
        let shorter =
            std::cmp::min_by_key(self, other, |it| (it.scenario.is_none(), it.operations.len()));
        Self { count, ..shorter.with_symptoms(&symptoms) }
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
            page: None,
            scenario: None,
            command: None,
        }
    }
}

impl NightlyResult {
    pub(crate) fn in_words(&self, confidence: &Confidence) -> String {
        confidence.text_for(&[], self.coverage.iter().any(has_situations))
    }

    /// Keeps the shortest finding of each cause, the most frequent first, and sets the overall verdict.
    pub fn conclude(&mut self) {
        for finding in std::mem::take(&mut self.findings) {
            let symptoms = finding.symptoms();
            let is_like = |it: &mut NightlyFinding| it.symptoms().are_like(&symptoms);
            let merged =
                self.findings.extract_if(.., is_like).fold(finding, |new, it| it.merged(new));
            self.findings.push(merged);
        }
        sort::by_key(&mut self.findings, |it| (u64::MAX - it.count, it.signature.clone()));
        if !self.findings.is_empty()
            || self.coverage.iter().any(|one| !undecided_in(one).is_empty())
        {
            self.searched = None;
        }
        self.confidence = self.searched.as_ref().and_then(Searched::confidence);
        let ended = |ending| self.stages.iter().any(|stage| stage.ending == ending);
        self.verdict = if !self.findings.is_empty() {
            NightlyVerdict::Violated
        } else if ended(Ending::Interrupted) {
            NightlyVerdict::Interrupted
        } else if ended(Ending::NotRun) || !self.not_covered().is_empty() {
            NightlyVerdict::Incomplete
        } else {
            NightlyVerdict::Clean
        };
    }

    /// Merges the shards of one nightly run, each given with its file.
    ///
    /// # Errors
    /// If they belong to different runs, or a shard occurs twice. The error names the file.
    pub fn merge(results: Vec<(String, Self)>) -> Result<Self, String> {
        let mut results = results.into_iter();
        let (first, mut whole) = results.next().ok_or("there is nothing to merge")?;
        for (file, mut other) in results {
            let fits = |one: &Self| (one.variant.clone(), one.seed, one.shards[0][1]);
            if fits(&whole) != fits(&other) {
                return Err(format!(
                    "{file}: from a different nightly run than {first}: variant, seed and number of shards must be \
                     the same"
                ));
            }
            if let Some([shard, _]) = other.shards.iter().find(|one| whole.shards.contains(one)) {
                return Err(format!("{file}: shard {shard} is given twice"));
            }
            whole.shards.append(&mut other.shards);
            whole.stages.append(&mut other.stages);
            whole.findings.append(&mut other.findings);
            whole.coverage.append(&mut other.coverage);
            // The total is unknown if it is missing in one shard.
            whole.searched = whole.searched.take().zip(other.searched).map(|(mut all, other)| {
                all.add(&other);
                all
            });
        }
        let all = whole.shards[0][1];
        for shard in (1..=all).filter(|&shard| !whole.shards.contains(&[shard, all])) {
            whole.stages.push(Stage {
                name: format!("shard {shard}/{all}"),
                ending: Ending::NotRun,
                did: "its summary is missing".into(),
                seconds: 0.0,
            });
        }
        whole.conclude();
        Ok(whole)
    }

    /// Returns the field and description of a value that no run can produce, if there is one.
    pub fn nonsense(&self) -> Option<(String, String)> {
        let said = |place: &str, reason: &str| Some((place.to_owned(), reason.to_owned()));
        let is_shard = |&[shard, of]: &[u64; 2]| 1 <= shard && shard <= of && of <= SHARDS_MAX;
        if self.shards.is_empty() || !self.shards.iter().all(is_shard) {
            return said("shards", "shards are [I, N] with I from 1 to N, at most 1,000");
        }
        if self.stages.is_empty() {
            return said("stages", "is empty; expected at least one stage");
        }
        if self.coverage.is_empty() {
            return said("coverage", "is empty; expected the coverage of each shard");
        }
        self.coverage.iter().enumerate().find_map(|(index, coverage)| {
            let (place, reason) = coverage_nonsense(coverage)?;
            Some((format!("coverage[{index}]{place}"), reason))
        })
    }

    /// Invariants that some shard's searches did not test, or gave up on.
    pub fn not_covered(&self) -> Vec<String> {
        let mut open: Vec<_> = self.coverage.iter().flat_map(not_covered).collect();
        open.extend(self.coverage.iter().flat_map(unmet_claims));
        if self.coverage.iter().any(has_no_invariants) {
            open.push("everything but panics: the model has no claims or properties".into());
        }
        sort::ascending(&mut open);
        open.dedup();
        open
    }
}
