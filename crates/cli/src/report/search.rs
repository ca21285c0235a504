//! The result of a search: one structure for JSON files, the terminal and merging.

mod result;
mod summary;

use crate::lab::typed::Typed;
use crate::report::coverage::{Coverage, coverage_nonsense, coverage_text};
use crate::report::summary::reason_of;
use crate::report::{Confidence, fixed_in_words, unsaved};
use highwater_base::sort;
use highwater_base::text::{counted, shell_quoted, typed};
use highwater_engine::result::{Gap, Verdict};
use highwater_engine::run::{NO_PANIC, Phase};
use highwater_engine::scenario::ScenarioError;
use highwater_engine::search::Seen;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// The format of a search's JSON.
pub(crate) const SEARCH_FORMAT: &str = "highwater-search/1";

/// A finished search. For the same seed and sequences, only `timing` varies, even if the search was split into shards
/// and merged.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SearchResult {
    /// [`SEARCH_FORMAT`].
    pub format: String,
    /// The verdict of [`SearchResult::check_result`].
    pub verdict: Verdict,
    /// The gaps that have made it `undecided`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub why_undecided: Vec<Gap>,
    /// The gaps that the counts do not show.
    #[serde(skip)]
    pub(crate) unfinished: Vec<Gap>,
    /// The file of the first run that has reached a limit.
    #[serde(skip)]
    pub(crate) undecided_run: Option<PathBuf>,
    /// The options of the command, unless this is read from a file.
    #[serde(skip)]
    pub(crate) typed: Option<Typed>,
    /// The model.
    pub model: String,
    /// The variant of the model.
    pub variant: String,
    /// The seed.
    pub seed: u64,
    /// Further options that the sequences depend on: profile, weights, number of operations, invariants.
    pub options: Value,
    /// The sequences that were run: ranges `[start, end)`, in order.
    pub ranges: Vec<[u64; 2]>,
    /// Whether the search stopped at a violation, as requested, before its end. (An interrupted search has its own
    /// verdict.)
    pub stopped: bool,
    /// Number of sequences.
    pub sequences: u64,
    /// Number of operations, including refused ones.
    pub operations: u64,
    /// The shortest scenario of each signature.
    pub findings: Vec<FindingResult>,
    /// All violations, by invariant, kind and phase.
    pub groups: Vec<GroupResult>,
    /// Counts of operations, tested invariants and reached branches.
    pub coverage: Value,
    /// What the clean search proves about further sequences; `null` if there is a finding, or if not everything was
    /// checked.
    #[serde(default)]
    pub confidence: Option<Confidence>,
    /// The seen behaviours of a shard: the estimate for the whole search is based on them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seen: Option<Seen>,
    /// How long it took; differs from run to run.
    pub timing: Value,
}

/// The shortest scenario of one signature.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FindingResult {
    /// Invariant, kind of violation, and a digest of the kinds of operations.
    pub signature: String,
    /// The violated invariant.
    pub invariant: String,
    /// The number of the violating operation, from 1.
    pub operation: usize,
    /// Number of sequences with this kind of violation.
    pub count: u64,
    /// The first sequence that was shrunk to this signature.
    pub sequence: u64,
    /// The scenario file; empty if it could not be written.
    pub file: String,
    /// Its content.
    pub scenario: Value,
}

impl FindingResult {
    /// Its signature, without the hash at the end.
    fn kind(&self) -> Option<&str> {
        self.signature.rsplit_once('-').map(|(kind, _)| kind)
    }

    /// Its invariant. The stalls of `recovery` have little in common, so each kind stands for itself.
    fn subject(&self) -> &str {
        match self.kind() {
            Some(kind) if self.invariant == "recovery" => kind,
            _ => &self.invariant,
        }
    }
}

/// All violations of one invariant, of one kind, in one phase.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GroupResult {
    /// The invariant.
    pub invariant: String,
    /// The kind of violation.
    pub kind: String,
    /// The phase of the violation.
    pub phase: String,
    /// Number of sequences with such a violation.
    pub count: u64,
    /// The first of these sequences.
    pub first_sequence: u64,
    /// The sequences that fail after the fewest operations, shrunk.
    pub candidates: Vec<CandidateResult>,
}

/// A shrunk sequence.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CandidateResult {
    /// The number of the violating operation in the sequence as it was drawn.
    pub operation: usize,
    /// The number of the sequence.
    pub sequence: u64,
    /// The signature of the shrunk scenario.
    pub signature: String,
    /// Its scenario file; empty if it could not be written.
    pub file: String,
    /// Its content.
    pub scenario: Value,
}

impl SearchResult {
    /// Describes the sequences that are missing. Without a requested number, only those at the start can be known.
    pub fn missing(&self) -> Option<String> {
        let Some(asked_for) = self.options["sequences"].as_u64() else {
            let first = self.ranges.first()?[0];
            return (first > 0).then(|| format!("the sequences before {first} were not run"));
        };
        if self.stopped || self.sequences >= asked_for {
            return None;
        }
        Some(format!("{} of {asked_for} sequences were run", self.sequences))
    }

    /// Sets `findings` and `verdict` from `groups` and from the checked properties.
    pub fn conclude(&mut self) {
        self.findings = findings_of(&self.groups);
        let result = self.check_result();
        (self.verdict, self.why_undecided) = (result.verdict(), result.why_undecided());
        let is_checked = result.tested > 0 && result.gaps.iter().all(|it| !it.cause.decides(false));
        let is_sound = result.findings == 0 && !result.is_flawed;
        self.confidence = (is_checked && is_sound).then(|| self.confidence_now()).flatten();
        let is_whole = self.ranges.first().is_some_and(|range| range[0] == 0);
        if is_whole && self.missing().is_none() {
            self.seen = None;
        }
    }

    pub(crate) fn counts(&self) -> Coverage {
        Coverage::read(&self.coverage)
    }

    /// The confidence, computed from the current counts.
    fn confidence_now(&self) -> Option<Confidence> {
        let clean = self.sequences;
        let seen = self.seen.as_ref().filter(|seen| seen.independent(clean) > 0)?;
        let unseen = if self.options["until_covered"].is_null() {
            seen.unseen(self.sequences)
        } else {
            seen.unseen_for_stopping(self.sequences)
        };
        Some(Confidence::of(clean, seen, unseen))
    }

    /// The parameters that all sequences share, and that meet a condition; may be empty.
    fn parameters_in_words(&self, is_told: impl Fn(&str) -> bool) -> String {
        let constants = self.options["configuration"].as_object().into_iter().flatten();
        let constants = constants.filter(|(name, _)| is_told(name));
        let constants = constants.map(|(name, value)| {
            let value = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
            format!("{} {value}", name.replace('_', " "))
        });
        let varied = self.options["varied"].as_array().map_or(String::new(), |all| {
            let names: Vec<_> = all.iter().filter_map(|it| it.as_str()).collect();
            format!("; some runs vary {}", names.join(", ").replace('_', " "))
        });
        let constants = constants.collect::<Vec<_>>().join(", ");
        if constants.is_empty() { constants } else { constants + &varied }
    }

    /// The same on a line of its own.
    fn configuration_in_words(&self) -> String {
        let parameters = self.parameters_in_words(|_| true);
        if parameters.is_empty() { parameters } else { format!("configuration: {parameters}\n") }
    }

    /// The fewest and the most operations of a sequence.
    fn lengths(&self) -> Option<(u64, u64)> {
        self.options["ops"][0].as_u64().zip(self.options["ops"][1].as_u64())
    }

    /// The same as a part of the verdict.
    fn lengths_in_words(&self) -> String {
        self.lengths().map_or(String::new(), |(min, max)| format!(", lengths {min} to {max}"))
    }

    /// A caveat to the verdict, in parentheses; may be empty.
    fn reservation(&self) -> String {
        let only_assertions =
            self.findings.is_empty() && self.counts().invariants.get(NO_PANIC.name()).is_some();
        let caveat = "only the program's own assertions were checked, as its empty claims ask";
        let words = reason_of(&self.check_result()).or(only_assertions.then(|| caveat.into()));
        words.map_or_default(|it| format!(" ({it})"))
    }

    /// The first finding of each cause, how often it came up, and how to replay its file.
    fn findings_in_words(causes: &[Vec<&FindingResult>]) -> String {
        let causes = causes.iter().filter_map(|findings| findings.split_first());
        let causes = causes.map(|(first, others)| {
            let FindingResult { signature, count, file, scenario, .. } = first;
            let times = if *count == 1 { "once".into() } else { format!("in {count} sequences") };
            let mut text = format!("\nfound {signature} ({times})\n");
            text += &if file.is_empty() {
                unsaved(scenario)
            } else {
                format!("  {} replay {}\n", typed(), shell_quoted(file))
            };
            let others: Vec<_> = others.iter().filter(|it| !it.file.is_empty()).collect();
            if !others.is_empty() {
                let further: BTreeSet<_> = others.iter().map(|it| it.subject()).collect();
                let further: Vec<_> =
                    further.into_iter().filter(|&it| it != first.subject()).collect();
                let files = counted(others.len() as u64, "more file");
                let of = if further.is_empty() { "" } else { ", also of " };
                text.push_str(&format!("  alike: {files}{of}{}\n", further.join(", ")));
            }
            text
        });
        causes.collect()
    }

    /// The report in words, without the scenarios.
    pub fn text(&self) -> String {
        self.text_showing(false)
    }

    /// The same, perhaps with the tables of `--show-coverage`.
    pub(crate) fn text_showing(&self, shows_coverage: bool) -> String {
        let kinds = self.findings.chunk_by(|one, other| one.kind() == other.kind());
        let mut kinds: Vec<Vec<_>> = kinds.map(|findings| findings.iter().collect()).collect();
        for findings in &mut kinds {
            sort::by_key(findings, |finding| size(finding));
        }
        self.text_by_cause(&kinds, shows_coverage)
    }

    /// The verdict, and the size of the search.
    fn headline(&self) -> String {
        format!(
            "{}{}: {}, seed {}, {}, {} in {:.1} s",
            self.verdict,
            self.reservation(),
            self.variant,
            self.seed,
            counted(self.sequences, "sequence"),
            counted(self.operations, "operation"),
            self.timing_of("seconds"),
        )
    }

    /// Times are optional, so missing ones count as 0.
    fn timing_of(&self, field: &str) -> f64 {
        self.timing[field].as_f64().unwrap_or(0.0)
    }

    /// Like [`SearchResult::text`], with the findings divided by their causes. Each begins with its example.
    pub(crate) fn text_by_cause(
        &self,
        causes: &[Vec<&FindingResult>],
        shows_coverage: bool,
    ) -> String {
        let coverage = self.counts();
        if self.findings.is_empty() {
            let summary = self.summary();
            return if shows_coverage {
                summary.whole_text() + &coverage.tables("")
            } else {
                summary.text()
            };
        }
        let rate = self.timing_of("operations_per_second");
        let lengths = self.lengths_in_words();
        let fixed = fixed_in_words(&self.options["fixed"]);
        let verdict = format!("{} ({rate:.0} operations/s){lengths}{fixed}\n", self.headline());
        let found = Self::findings_in_words(causes);
        let configuration = self.configuration_in_words();
        let tables = if shows_coverage { coverage_text(&self.coverage) } else { String::new() };
        // A finding of nodes has its own settings, which may not be these.
        if coverage.has_situations() {
            let configuration = if shows_coverage { &configuration } else { "" };
            return format!("{found}\n{verdict}{configuration}{tables}");
        }
        let tested = coverage.in_short(&self.options["invariants"]);
        format!("{found}{tested}\n{configuration}{verdict}{tables}")
    }

    /// Returns the place and description of a value that no search can produce, if there is one, so that a damaged file
    /// is not mistaken for a result. `is_scenario` checks embedded scenario files.
    pub fn nonsense(
        &self,
        is_scenario: impl Fn(&Path, &Value) -> Result<(), ScenarioError>,
    ) -> Option<(String, String)> {
        if self.format != SEARCH_FORMAT {
            let reason = format!("unknown format {:?}; expected {SEARCH_FORMAT:?}", self.format);
            return Some(("format".into(), reason));
        }
        let mut sum = 0_u64;
        for (index, &[start, end]) in self.ranges.iter().enumerate() {
            let Some(length) = end.checked_sub(start) else {
                let reason = format!("the range {start} to {end} is backward");
                return Some((format!("ranges[{index}]"), reason));
            };
            sum = sum.saturating_add(length);
        }
        if sum != self.sequences {
            let reason = format!("{} in ranges of {sum}: the file is damaged", self.sequences);
            return Some(("sequences".into(), reason));
        }
        for (group, index) in self.groups.iter().zip(0..) {
            if Phase::from_name(&group.phase).is_none() {
                let reason = format!("unknown phase {:?}", group.phase);
                return Some((format!("groups[{index}].phase"), reason));
            }
            for (candidate, number) in group.candidates.iter().zip(0..) {
                if let Err(error) = is_scenario(Path::new(&candidate.file), &candidate.scenario) {
                    let json_path = format!("groups[{index}].candidates[{number}].scenario");
                    return Some((json_path, error.to_string()));
                }
                let violated = &candidate.scenario["expect"]["invariant"];
                if *violated != group.invariant.as_str() {
                    let named = &group.invariant;
                    let reason = format!("{named:?}, but its scenarios violate {violated}");
                    return Some((format!("groups[{index}].invariant"), reason));
                }
            }
        }
        let of_coverage = coverage_nonsense(&self.coverage);
        of_coverage.map(|(json_path, reason)| (format!("coverage{json_path}"), reason))
    }
}

/// The shortest scenario of each signature, in the order of groups.
fn findings_of(groups: &[GroupResult]) -> Vec<FindingResult> {
    let mut findings: Vec<FindingResult> = Vec::new();
    for group in groups {
        let mut counted = Vec::new();
        for candidate in &group.candidates {
            let new = FindingResult {
                signature: candidate.signature.clone(),
                invariant: group.invariant.clone(),
                // The scenario of a candidate always expects a violation.
                operation: candidate.scenario["expect"]["operation"].as_u64().unwrap_or(0) as usize,
                count: group.count,
                sequence: candidate.sequence,
                file: candidate.file.clone(),
                scenario: candidate.scenario.clone(),
            };
            let known = findings.iter_mut().find(|known| known.signature == new.signature);
            let Some(known) = known else {
                counted.push(new.signature.clone());
                findings.push(new);
                continue;
            };
            if !counted.contains(&new.signature) {
                counted.push(new.signature.clone());
                known.count += group.count;
            }
            let sequence = known.sequence.min(new.sequence);
            if size(&new) < size(known) {
                *known = FindingResult { count: known.count, ..new };
            }
            known.sequence = sequence;
        }
    }
    findings
}

/// The size for comparisons; missing numbers are 0.
fn size(finding: &FindingResult) -> (usize, usize, u64) {
    let operations = finding.scenario["operations"].as_array().map_or(0, Vec::len);
    (operations, finding.operation, finding.scenario["found"]["sequence"].as_u64().unwrap_or(0))
}
