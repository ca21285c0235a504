//! What a check of a model covers, and what it leaves out.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// What a check of a model assumes, and what it leaves out.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct TestScope {
    /// The faults that runs may have, in words.
    pub faults: Vec<String>,
    /// What no run has. The riskiest comes first.
    pub gaps: Vec<Gap>,
    /// The checks that every search skips in some runs, each with the invariant or claim that the other runs test. All
    /// have their names in the coverage.
    pub routinely_skipped: BTreeMap<String, String>,
    /// Whether `explore --any-network` accepts the model.
    pub can_be_proved: bool,
}

/// Something that a clean result does not cover.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Gap {
    /// Its name, as a noun phrase.
    pub subject: String,
    /// Why it is not covered, if the subject does not say that.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The option or the declaration that covers it, in the language of the model.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub remedy: Option<String>,
}

impl Gap {
    /// A gap without a reason or a remedy.
    pub fn new(subject: impl Into<String>) -> Self {
        Self { subject: subject.into(), reason: None, remedy: None }
    }

    /// The gap with this reason.
    #[must_use]
    pub fn because(self, reason: impl Into<String>) -> Self {
        Self { reason: Some(reason.into()), ..self }
    }

    /// The gap with this remedy.
    #[must_use]
    pub fn closed_by(self, remedy: impl Into<String>) -> Self {
        Self { remedy: Some(remedy.into()), ..self }
    }
}

/// The name of a counter of skipped checks, in the words of the manual. JSON has its own names, which are stable.
pub fn counter_in_words(name: &str) -> String {
    const RENAMED: [(&str, &str); 4] = [
        ("steady clients that outlast", "sustained load that outlasts"),
        ("steady clients, because they", "sustained load, because its clients"),
        ("a case, because", "a liveness test, because"),
        ("the twin did", "the baseline run did"),
    ];
    RENAMED.iter().fold(name.to_owned(), |words, (old, new)| words.replace(old, new))
}

/// Begins the heading of a notice about a check that a run has skipped.
pub const NOT_JUDGED: &str = "NOT JUDGED: ";
