//! The result of a nightly run: one structure for JSON, for the Markdown summary and for merging shards.

use crate::report::coverage::{Coverage, SYMPTOMS, coverage_nonsense};
use crate::report::{
    Confidence, NightlyFinding, NightlyVerdict, Searched, Symptoms, by_cause, stored_symptoms,
};
use highwater_base::sort;
use highwater_base::text::counted;
use highwater_engine::result::{Cause, Gap};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The format of a nightly run's JSON.
pub(crate) const NIGHTLY_FORMAT: &str = "highwater-nightly/1";

/// Maximum number of shards of a run.
const SHARDS_MAX: u64 = 1_000;

/// A finished nightly run, or several shards of one.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NightlyResult {
    /// `NIGHTLY_FORMAT`.
    pub format: String,
    /// `violated` if there are findings other than a step that has not ended; `interrupted`; `incomplete` if a gap
    /// rules out `clean`, and as long as the run has not ended; else `clean`.
    pub verdict: NightlyVerdict,
    /// The gaps that have made it `incomplete`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub why_undecided: Vec<Gap>,
    /// The variant of the model.
    pub variant: String,
    /// The seed of all sequences.
    pub seed: u64,
    /// The shards included, as number and total.
    pub shards: Vec<[u64; 2]>,
    /// The stages in order, shard by shard.
    pub stages: Vec<Stage>,
    /// One for each signature. Those of one probable cause follow each other, and the gravest come first.
    pub findings: Vec<NightlyFinding>,
    /// The coverage of the searches and the symptoms of the findings, one per shard.
    pub coverage: Vec<Value>,
    /// The statistical confidence from the searches; `null` if there is a finding, or if not everything was checked.
    #[serde(default)]
    pub confidence: Option<Confidence>,
    /// The searched sequences, including earlier nightly runs of the same program.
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
    /// The part of `did` that a summary has, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub brief: Option<String>,
    /// What a stage that ran has left out, if anything.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub left_out: Option<String>,
}

impl Ending {
    pub(crate) const fn in_words(self) -> &'static str {
        match self {
            Self::Ran => "ran",
            Self::LeftOut => "left out",
            Self::NotRun => "NOT RUN",
            Self::Interrupted => "interrupted",
        }
    }
}

impl Stage {
    pub(crate) fn new(name: &str, ending: Ending, did: String) -> Self {
        Self { name: name.into(), ending, did, seconds: 0.0, brief: None, left_out: None }
    }

    /// The stage with the parts of its work that it has left out, if there are any.
    pub(crate) fn leaving_out(mut self, parts: &[String]) -> Self {
        self.left_out = (!parts.is_empty()).then(|| parts.join("; "));
        self.did.extend(self.left_out.iter().map(|it| format!("; NOT CHECKED: {it}")));
        self
    }

    pub(crate) fn not_run(name: &str, why: &str) -> Self {
        Self::new(name, Ending::NotRun, why.into())
    }
}

/// A stage that has yet to get its name and its time.
impl From<(Ending, String)> for Stage {
    fn from((ending, did): (Ending, String)) -> Self {
        Self::new("", ending, did)
    }
}

impl NightlyResult {
    /// The coverage of each shard.
    fn counts(&self) -> impl Iterator<Item = Coverage> {
        self.coverage.iter().map(Coverage::read)
    }

    /// Adds a finding to the result of one shard.
    pub(crate) fn add(&mut self, finding: NightlyFinding, mut symptoms: Symptoms) {
        let known = &mut self.coverage[0][SYMPTOMS][&finding.signature];
        symptoms.add(Symptoms::deserialize(&*known).unwrap_or_default());
        *known = json!(symptoms);
        self.findings.push(finding);
    }

    /// The symptoms of a finding, in all shards.
    pub(crate) fn symptoms_of(&self, finding: &NightlyFinding) -> Symptoms {
        let all = self.coverage.iter().map(|it| &it[SYMPTOMS][&finding.signature]);
        let all = all.filter_map(|it| Symptoms::deserialize(it).ok()).reduce(|mut all, it| {
            all.add(it);
            all
        });
        all.unwrap_or_else(|| {
            stored_symptoms::symptoms_in(&finding.signature, &finding.explanation)
        })
    }

    /// The findings by probable cause, in their order. Those that are not shrunk and resemble no other form one group.
    pub(crate) fn causes(&self) -> Vec<Vec<&NightlyFinding>> {
        let symptoms: Vec<_> = self.findings.iter().map(|it| self.symptoms_of(it)).collect();
        let causes = by_cause(&symptoms.iter().collect::<Vec<_>>()).into_iter();
        let causes = causes.map(|cause| cause.into_iter().map(|it| &self.findings[it]).collect());
        let (unknown, mut causes): (Vec<Vec<_>>, Vec<_>) = causes
            .partition(|cause: &Vec<&NightlyFinding>| cause.iter().all(|it| it.is_unshrunk()));
        if !unknown.is_empty() {
            let index = causes.iter().take_while(|it| it[0].invariant.is_some()).count();
            causes.insert(index, unknown.concat());
        }
        causes
    }

    /// The verdict, the variant, the seed, the shard, and the number of findings.
    pub(crate) fn headline(&self) -> String {
        let Self { verdict, variant, seed, shards, .. } = self;
        let shard = match shards[..] {
            [[shard, of]] if of > 1 => format!(", shard {shard}/{of}"),
            _ => String::new(),
        };
        format!("{verdict}: {variant}, seed {seed}{shard}, {}", self.findings_in_words())
    }

    pub(crate) fn findings_in_words(&self) -> String {
        let (findings, causes) = (self.findings.len() as u64, self.causes().len() as u64);
        let unshrunk = self.findings.iter().filter(|it| it.is_unshrunk()).count();
        match findings {
            0 => "no findings".into(),
            _ if unshrunk > 0 => format!("{}, {unshrunk} not shrunk", counted(findings, "finding")),
            _ if findings == causes => counted(findings, "finding"),
            _ => format!("{findings} findings of {}", counted(causes, "probable cause")),
        }
    }

    /// Keeps the best example of each signature, and orders them.
    fn arrange(&mut self) {
        let mut all = std::mem::take(&mut self.findings);
        sort::by_key(&mut all, |it| {
            (it.rank(), it.scenario.is_none(), it.operations.len(), it.signature.clone())
        });
        for finding in all {
            match self.findings.iter_mut().find(|it| it.signature == finding.signature) {
                Some(best) => best.absorb(finding),
                None => self.findings.push(finding),
            }
        }
        self.findings.iter_mut().for_each(|it| it.count = it.count.max(1));
        let mut causes = self.causes();
        sort::by_key(&mut causes, |cause| {
            let rarity = cause.iter().fold(u64::MAX, |rest, it| rest.saturating_sub(it.count));
            (cause[0].rank(), rarity, cause[0].signature.clone())
        });
        self.findings = causes.into_iter().flatten().cloned().collect();
    }

    /// Keeps one finding of each signature, arranges them by cause, the gravest first, and sets the overall verdict.
    pub fn conclude(&mut self) {
        self.arrange();
        let result = self.check_result();
        if !self.findings.is_empty() || result.gaps.iter().any(|it| it.cause == Cause::Limit) {
            self.searched = None;
        }
        self.confidence = self.searched.as_ref().and_then(Searched::confidence);
        (self.verdict, self.why_undecided) = (result.verdict().into(), result.why_undecided());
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
            whole
                .stages
                .push(Stage::not_run(&format!("shard {shard}/{all}"), "its summary is missing"));
        }
        whole.conclude();
        Ok(whole)
    }

    /// Returns the field and description of a value that no run can produce, if there is one.
    pub fn nonsense(&self) -> Option<(String, String)> {
        let invalid =
            |json_path: &str, reason: &str| Some((json_path.to_owned(), reason.to_owned()));
        let is_shard = |&[shard, of]: &[u64; 2]| 1 <= shard && shard <= of && of <= SHARDS_MAX;
        if self.shards.is_empty() || !self.shards.iter().all(is_shard) {
            return invalid("shards", "shards are [I, N] with I from 1 to N, at most 1,000");
        }
        if self.stages.is_empty() {
            return invalid("stages", "is empty; expected at least one stage");
        }
        if self.coverage.is_empty() {
            return invalid("coverage", "is empty; expected the coverage of each shard");
        }
        self.coverage.iter().enumerate().find_map(|(index, coverage)| {
            let (json_path, reason) = coverage_nonsense(coverage)?;
            Some((format!("coverage[{index}]{json_path}"), reason))
        })
    }

    /// Invariants that some shard's searches did not test, and their unmet claims.
    pub fn not_covered(&self) -> Vec<String> {
        let mut open: Vec<_> = self.counts().flat_map(|it| it.untested_of(&Value::Null)).collect();
        open.extend(self.counts().flat_map(|it| it.unmet_claims()));
        if self.counts().any(|it| it.invariants.is_empty()) {
            open.push("everything but panics: the model has no claims or properties".into());
        }
        sort::ascending(&mut open);
        open.dedup();
        open
    }
}
