//! Tells a team on GitHub what is new: an issue for a new cause, and a comment for a new finding of a known one.

use super::github::{self, BODY_MAX, Issue, TITLE};
use crate::report::{NightlyFinding, NightlyResult, Symptoms, released};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The texts around a [`Record`]. GitHub does not show what is between them.
const RECORD: [&str; 2] = ["<!-- highwater ", " -->"];

/// Opens an issue for each cause that has none, and adds new findings of the others to theirs, as comments. An issue
/// counts if it is open, or was closed without a fix. Returns the signatures of new issues.
///
/// # Errors
/// If `gh` cannot be run, or fails: its arguments and its output. The other issues are opened all the same.
pub fn open_issues(result: &NightlyResult) -> Result<Vec<String>, String> {
    let Told { opened, errors, .. } = tell(result);
    if errors.is_empty() { Ok(opened) } else { Err(errors.join("\n")) }
}

/// The signatures of new issues, the issues with new comments, and the failures of `gh`.
#[derive(Default)]
pub(crate) struct Told {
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
}

impl Record {
    fn of(result: &NightlyResult, finding: &NightlyFinding) -> Self {
        Self {
            model: finding.scenario.as_ref().and_then(|it| it["model"].as_str()).map(str::to_owned),
            signatures: [Symptoms::word(&finding.signature)].into(),
            symptoms: result.symptoms_of(finding),
        }
    }

    /// The sum of the records of an issue and its comments. An issue of an earlier release has only its text.
    fn of_issue(Issue { signature, text, .. }: &Issue) -> Self {
        let symptoms = released::symptoms_in(signature, text);
        let signatures = symptoms.first.iter().cloned().chain([signature.clone()]).collect();
        let mut all = Self { model: released::model_in(text), signatures, symptoms };
        let records =
            text.lines().filter_map(|it| it.strip_prefix(RECORD[0])?.strip_suffix(RECORD[1]));
        for record in records.filter_map(|json| serde_json::from_str::<Self>(json).ok()) {
            all.model = all.model.or(record.model);
            all.signatures.extend(record.signatures);
            all.symptoms.add(record.symptoms);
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
        self.has_model_of(finding) && self.signatures.is_superset(&finding.signatures)
    }

    fn resembles(&self, finding: &Self) -> bool {
        let (own, other) = (&self.symptoms, &finding.symptoms);
        self.has_model_of(finding)
            && (own.are_like(other) || !own.panics.is_disjoint(&other.panics))
    }
}

/// As [`open_issues`].
pub(crate) fn tell(result: &NightlyResult) -> Told {
    let mut told = Told::default();
    if result.findings.is_empty() {
        return told;
    }
    told.errors.extend(github::create_label().err());
    let issues = match github::issues() {
        Ok(issues) => issues,
        // Without the list, every night would open its issues again.
        Err(why) => {
            told.errors.push(why);
            return told;
        }
    };
    let known: Vec<_> = issues.iter().map(Record::of_issue).collect();
    for cause in result.causes() {
        let mut records: Vec<_> = cause.iter().map(|it| Record::of(result, it)).collect();
        let home_by = |fits: fn(&Record, &Record) -> bool| {
            records.iter().find_map(|record| known.iter().position(|it| fits(it, record)))
        };
        let home = home_by(Record::shows).or_else(|| home_by(Record::resembles));
        if home.is_some() {
            // An issue that took on the symptoms of its comments would in the end resemble every bug.
            for record in &mut records {
                record.symptoms = Symptoms::default();
            }
        }
        let new = cause
            .iter()
            .zip(&records)
            .filter(|(_, record)| !known.iter().any(|it| it.shows(record)));
        let mut texts =
            packed(&result.origin(), new.map(|(&finding, record)| (finding, record))).into_iter();
        let open = || {
            let title = format!("{TITLE}{}", Symptoms::word(&cause[0].signature));
            let opened = github::open(&title, &texts.next().unwrap_or_default());
            opened.inspect(|_| told.opened.push(cause[0].signature.clone()))
        };
        let issue = home.map_or_else(open, |home| Ok(issues[home].id.clone()));
        let Ok(issue) = issue.map_err(|why| told.errors.push(why)) else { continue };
        for text in texts {
            match github::comment(&issue, &text) {
                Ok(()) => told.commented.push(issue.clone()),
                Err(why) => told.errors.push(why),
            }
        }
    }
    told.commented.dedup();
    told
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
            released::without_symptoms(&finding.section("###")),
            record.hidden()
        );
        match texts.last_mut().filter(|text| text.len() + section.len() <= BODY_MAX) {
            Some(text) => text.push_str(&section),
            None => texts.push(format!("{origin}{section}")),
        }
    }
    texts
}
