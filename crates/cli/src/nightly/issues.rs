//! Tells a team on GitHub what is new: an issue for a new cause, and a comment for a new finding of a known one.

use super::github::{self, BODY_MAX, Issue, TITLE};
use crate::report::{NightlyFinding, NightlyResult, Symptoms, stored_symptoms};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The texts around a [`Record`]. GitHub does not show what is between them.
const RECORD: [&str; 2] = ["<!-- highwater ", " -->"];

/// Names the issue of findings that are not shrunk.
const NOT_SHRUNK: &str = "not-shrunk";

/// The signatures of new issues, the issues with new comments, and the failures of `gh`.
#[derive(Default)]
pub(crate) struct IssueUpdates {
    pub(crate) opened: Vec<String>,
    pub(crate) commented: Vec<String>,
    pub(crate) errors: Vec<String>,
}

/// What an issue or a comment is about.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct Record {
    model: Option<String>,
    /// The findings that it shows.
    signatures: BTreeSet<String>,
    symptoms: Symptoms,
    /// The findings that it shows as they were drawn. One bug has many, so they are no symptoms.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    unshrunk: BTreeSet<String>,
    /// Whether an issue has a record of a shrunk finding.
    #[serde(skip)]
    has_cause: bool,
}

impl Record {
    fn of(result: &NightlyResult, finding: &NightlyFinding) -> Self {
        let model =
            finding.scenario.as_ref().and_then(|it| it["model"].as_str()).map(str::to_owned);
        let signatures = [Symptoms::word(&finding.signature)].into();
        if finding.is_unshrunk() {
            return Self { model, unshrunk: signatures, ..Self::default() };
        }
        Self { model, signatures, symptoms: result.symptoms_of(finding), ..Self::default() }
    }

    /// The sum of the records of an issue and its comments. An issue of an earlier release has only its text.
    fn of_issue(Issue { signature, text, .. }: &Issue) -> Self {
        let symptoms = stored_symptoms::symptoms_in(signature, text);
        let signatures = symptoms.first.iter().cloned().chain([signature.clone()]).collect();
        let mut all = Self {
            model: stored_symptoms::model_in(text),
            signatures,
            symptoms,
            ..Self::default()
        };
        let records =
            text.lines().filter_map(|it| it.strip_prefix(RECORD[0])?.strip_suffix(RECORD[1]));
        for record in records.filter_map(|json| serde_json::from_str::<Self>(json).ok()) {
            all.model = all.model.or(record.model);
            all.has_cause |= !record.signatures.is_empty();
            all.signatures.extend(record.signatures);
            all.symptoms.add(record.symptoms);
            all.unshrunk.extend(record.unshrunk);
        }
        all
    }

    fn hidden(&self) -> String {
        // `-->` would end the comment.
        let json = serde_json::json!(self).to_string().replace('>', "\\u003e");
        format!("{}{json}{}\n", RECORD[0], RECORD[1])
    }

    /// Models share the names of invariants.
    fn has_model_of(&self, other: &Self) -> bool {
        self.model.as_ref().zip(other.model.as_ref()).is_none_or(|(one, other)| one == other)
    }

    fn shows(&self, finding: &Self) -> bool {
        self.has_model_of(finding)
            && self.signatures.is_superset(&finding.signatures)
            && finding
                .unshrunk
                .iter()
                .all(|it| self.unshrunk.contains(it) || self.signatures.contains(it))
    }

    /// Whether it has only findings that are not shrunk, of the model of `finding`.
    fn awaits_cause(&self, finding: &Self) -> bool {
        self.has_model_of(finding) && !self.has_cause && !self.unshrunk.is_empty()
    }

    fn resembles(&self, finding: &Self) -> bool {
        let (own, other) = (&self.symptoms, &finding.symptoms);
        self.has_model_of(finding)
            && (own.are_like(other) || !own.panics.is_disjoint(&other.panics))
    }
}

/// Opens an issue for each cause that has none, and adds new findings of the others to theirs, as comments. An issue
/// counts if it is open, or was closed without a fix. If `gh` fails for one, the others are opened all the same.
pub(crate) fn update_issues(result: &NightlyResult) -> IssueUpdates {
    let mut updates = IssueUpdates::default();
    if result.findings.is_empty() {
        return updates;
    }
    updates.errors.extend(github::create_label().err());
    let issues = match github::issues() {
        Ok(issues) => issues,
        // Without the list, every night would open its issues again.
        Err(why) => {
            updates.errors.push(why);
            return updates;
        }
    };
    let mut known: Vec<_> = issues.iter().map(Record::of_issue).collect();
    // The first issue of a shrunk violation of this nightly run.
    let mut tonight = None;
    for cause in result.causes() {
        let mut records: Vec<_> = cause.iter().map(|it| Record::of(result, it)).collect();
        let known_issue =
            issue_of(&cause, &mut records, &mut known).map(|it| issues[it].id.clone());
        let is_unshrunk = cause.iter().all(|it| it.is_unshrunk());
        let known_issue = tonight.clone().filter(|_| is_unshrunk).or(known_issue);
        let name = if is_unshrunk { NOT_SHRUNK } else { &cause[0].signature };
        let new = cause
            .iter()
            .zip(&records)
            .filter(|(_, record)| !known.iter().any(|it| it.shows(record)));
        let mut texts =
            packed(&result.origin(), new.map(|(&finding, record)| (finding, record))).into_iter();
        let open = || {
            let title = format!("{TITLE}{}", Symptoms::word(name));
            let opened = github::open(&title, &texts.next().unwrap_or_default());
            opened.inspect(|_| updates.opened.push(name.into()))
        };
        let issue = known_issue.map_or_else(open, Ok);
        let Ok(issue) = issue.map_err(|why| updates.errors.push(why)) else { continue };
        tonight = tonight.or(cause[0].invariant.as_ref().map(|_| issue.clone()));
        for text in texts {
            match github::comment(&issue, &text) {
                Ok(()) => updates.commented.push(issue.clone()),
                Err(why) => updates.errors.push(why),
            }
        }
    }
    updates.commented.dedup();
    updates
}

/// The issue that a cause belongs to.
fn issue_of(
    cause: &[&NightlyFinding],
    records: &mut [Record],
    known: &mut [Record],
) -> Option<usize> {
    let is_unshrunk = cause.iter().all(|it| it.is_unshrunk());
    let home_by = |fits: &dyn Fn(&Record, &Record) -> bool| {
        let mut relevant = records.iter().filter(|it| is_unshrunk || it.unshrunk.is_empty());
        relevant.find_map(|record| known.iter().position(|it| fits(it, record)))
    };
    if is_unshrunk {
        return home_by(&Record::awaits_cause).or_else(|| home_by(&Record::shows));
    }
    if let Some(known_issue) = home_by(&Record::shows).or_else(|| home_by(&Record::resembles)) {
        // An issue that took on the symptoms of its comments would in the end resemble every bug.
        for record in records {
            record.symptoms = Symptoms::default();
        }
        return Some(known_issue);
    }
    // A later nightly run shows what an earlier one could not shrink. Only one cause takes that issue over.
    let known_issue = home_by(&|issue, finding| {
        let mut kinds = finding.symptoms.kinds.iter().chain(&finding.signatures);
        issue.awaits_cause(finding) && kinds.any(|it| issue.unshrunk.contains(it))
    })?;
    known[known_issue].has_cause = true;
    Some(known_issue)
}

/// The findings as few texts that GitHub accepts. Each begins with `origin`.
fn packed<'f>(
    origin: &str,
    findings: impl Iterator<Item = (&'f NightlyFinding, &'f Record)>,
) -> Vec<String> {
    let mut texts: Vec<String> = Vec::new();
    for (finding, record) in findings {
        let section = format!(
            "\n{}\n{}",
            stored_symptoms::without_symptoms(&finding.section("###")),
            record.hidden()
        );
        match texts.last_mut().filter(|text| text.len() + section.len() <= BODY_MAX) {
            Some(text) => text.push_str(&section),
            None => texts.push(format!("{origin}{section}")),
        }
    }
    texts
}
