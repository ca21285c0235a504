//! The result of checking a model, and the one function that gives its verdict.
//!
//! Every command that checks a model collects a [`CheckResult`]. Exit codes, texts, JSON and pages only render it.

use highwater_base::text::counted;
use highwater_base::verdict::{CLEAN, Evidence, NONDETERMINISTIC, UNDECIDED, VIOLATED};
use serde::{Deserialize, Serialize};
use std::fmt;

/// What a check has found, what it has tested, and what it has left open.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct CheckResult {
    /// Number of violations.
    pub findings: usize,
    /// Number of properties that were tested, and so could have failed.
    pub tested: usize,
    /// What is left open. The riskiest comes first.
    pub gaps: Vec<Gap>,
    /// Whether the model breaks its contract, as when two equal runs differ. Nothing else can then be trusted.
    pub is_flawed: bool,
    /// Whether the user has stopped the check.
    pub is_interrupted: bool,
    /// Whether each selected invariant and each claim must have been tested.
    pub requires_coverage: bool,
}

impl CheckResult {
    /// The verdict. `Clean` needs evidence: something was tested, and no gap decides.
    pub fn verdict(&self) -> Verdict {
        let evidence = Evidence {
            is_violated: self.findings > 0,
            is_incomplete: self.deciding_gaps().next().is_some(),
            seen: self.tested,
        };
        if self.is_flawed {
            Verdict::Nondeterministic
        } else if evidence.is_violated {
            Verdict::Violated
        } else if self.is_interrupted {
            Verdict::Interrupted
        } else if evidence.is_clean() {
            Verdict::Clean
        } else {
            Verdict::Undecided
        }
    }

    /// The gaps that rule out a clean verdict.
    pub fn deciding_gaps(&self) -> impl Iterator<Item = &Gap> {
        self.gaps.iter().filter(|gap| gap.cause.decides(self.requires_coverage))
    }

    /// Those gaps, if they are the reason for the verdict.
    pub fn why_undecided(&self) -> Vec<Gap> {
        let is_undecided = self.verdict() == Verdict::Undecided;
        self.deciding_gaps().filter(|_| is_undecided).cloned().collect()
    }
}

/// The verdict of a check.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// Something was tested, and nothing is violated.
    Clean,
    /// No violation was found, but the check was incomplete.
    Undecided,
    /// No violation was found before the user stopped the check.
    Interrupted,
    /// A violation was found.
    Violated,
    /// The model is faulty: two runs of one sequence differ, for example.
    Nondeterministic,
}

impl Verdict {
    /// Its word in texts and in JSON.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Clean => CLEAN,
            Self::Undecided => UNDECIDED,
            Self::Interrupted => "interrupted",
            Self::Violated => VIOLATED,
            Self::Nondeterministic => NONDETERMINISTIC,
        }
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.word())
    }
}

/// Why a check has left something open.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Cause {
    /// A limit of the model or of a checker has ended a run early.
    Limit,
    /// No invariant was tested.
    NothingTested,
    /// Tests of a claim were tried, but none of one kind was judged.
    NeverJudged,
    /// The check has ended before it had done what was asked for.
    Unfinished,

    /// No run has tested this invariant, claim or claimed fault.
    NotTested,

    /// Some runs have skipped a check.
    NotJudged,
    /// A proof has not finished these further bounds.
    NotProved,
    /// No run has had this kind of operations.
    NeverApplied,
    /// No run has reached this coverage goal, which a correct protocol may be unable to reach.
    NeverReached,
    /// No state has this property, which must be reachable.
    NeverSatisfied,
    /// No request of this kind was served.
    NeverSucceeded,

    /// The model does not claim this.
    #[default]
    NotChecked,
    /// The options exclude this.
    LeftOut,
    /// This invariant cannot apply to the model.
    NotApplicable,
}

impl Cause {
    /// Whether a gap with this cause rules out a clean verdict.
    pub const fn decides(self, requires_coverage: bool) -> bool {
        match self {
            Self::Limit | Self::NothingTested | Self::NeverJudged | Self::Unfinished => true,
            Self::NotTested => requires_coverage,
            Self::NotJudged
            | Self::NotProved
            | Self::NeverApplied
            | Self::NeverReached
            | Self::NeverSatisfied
            | Self::NeverSucceeded
            | Self::NotChecked
            | Self::LeftOut
            | Self::NotApplicable => false,
        }
    }

    /// The words that begin the line of a gap. Scripts look for them.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Limit | Self::NothingTested | Self::NeverJudged | Self::Unfinished => "UNDECIDED",
            Self::NotTested => "NOT TESTED",
            Self::NotJudged => "NOT JUDGED",
            Self::NotProved => "NOT PROVED",
            Self::NeverApplied => "NEVER APPLIED",
            Self::NeverReached => "NEVER REACHED",
            Self::NeverSatisfied => "NEVER SATISFIED",
            Self::NeverSucceeded => "NEVER SUCCEEDED",
            Self::NotChecked => "NOT CHECKED",
            Self::LeftOut => "LEFT OUT",
            Self::NotApplicable => "NOT APPLICABLE",
        }
    }

    /// A gap with this cause.
    pub fn gap(self, subject: impl Into<String>) -> Gap {
        Gap { cause: self, subject: subject.into(), ..Gap::default() }
    }

    /// One gap for these names, if there are any.
    pub fn gap_of(self, names: &[impl AsRef<str>]) -> Option<Gap> {
        let names: Vec<_> = names.iter().map(AsRef::as_ref).collect();
        (!names.is_empty()).then(|| self.gap(joined(&names)))
    }
}

/// Something that a result does not cover.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Gap {
    /// Why it is open.
    #[serde(skip_serializing_if = "is_default")]
    pub cause: Cause,
    /// Its name.
    pub subject: String,
    /// The particulars of its cause, if the subject lacks them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The option or the declaration that closes it, in the language of the model. It is all code, unless it marks its
    /// code by backticks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub remedy: Option<String>,
    /// Number of sequences that have it, if not all do.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sequences: Option<u64>,
    /// Its words for a headline or a full screen, if the subject does not serve.
    #[serde(skip)]
    pub brief: Option<String>,
    /// Its key and its value in the JSON field `not_applicable`, if that lists it. Several gaps may share them.
    #[serde(skip)]
    pub topic: Option<(String, String)>,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl Gap {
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

    /// The gap with these [brief](Self::brief) words.
    #[must_use]
    pub fn in_brief(self, words: impl Into<String>) -> Self {
        Self { brief: Some(words.into()), ..self }
    }

    /// The gap with its subject and its reason as its [topic](Self::topic).
    #[must_use]
    pub fn listed(self) -> Self {
        Self { topic: self.reason.clone().map(|why| (self.subject.clone(), why)), ..self }
    }

    /// Its brief words, or else its subject.
    pub fn briefly(&self) -> &str {
        self.brief.as_ref().unwrap_or(&self.subject)
    }

    /// The subject and the reason.
    pub fn words(&self) -> String {
        let Self { subject, reason, .. } = self;
        reason.as_ref().map_or(subject.clone(), |reason| format!("{subject} ({reason})"))
    }

    /// The label, and the number of sequences.
    pub fn heading(&self) -> String {
        let label = self.cause.label();
        let extent = |count| format!("{label} in {}", counted(count, "sequence"));
        self.sequences.map_or(label.into(), extent)
    }
}

/// All of it, in one line.
impl fmt::Display for Gap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.heading(), self.words())?;
        self.remedy.iter().try_for_each(|remedy| write!(f, "; {remedy}"))
    }
}

/// A list in which each item can be told from the next.
pub fn joined(items: &[&str]) -> String {
    items.join(if items.iter().any(|it| it.contains(',')) { "; " } else { ", " })
}

#[cfg(test)]
mod tests {
    use super::Cause::*;
    use super::Verdict::*;
    use super::*;

    /// Each cause, with the verdict that it gives, and that in `nightly` and with `--require-coverage`.
    const TABLE: [(Cause, Verdict, Verdict); 14] = [
        (Limit, Undecided, Undecided),
        (NothingTested, Undecided, Undecided),
        (NeverJudged, Undecided, Undecided),
        (Unfinished, Undecided, Undecided),
        (NotTested, Clean, Undecided),
        (NotJudged, Clean, Clean),
        (NotProved, Clean, Clean),
        (NeverApplied, Clean, Clean),
        (NeverReached, Clean, Clean),
        (NeverSatisfied, Clean, Clean),
        (NeverSucceeded, Clean, Clean),
        (NotChecked, Clean, Clean),
        (LeftOut, Clean, Clean),
        (NotApplicable, Clean, Clean),
    ];

    fn with(causes: &[Cause], requires_coverage: bool) -> CheckResult {
        let gaps = causes.iter().map(|it| it.gap("it")).collect();
        CheckResult { tested: 1, gaps, requires_coverage, ..CheckResult::default() }
    }

    #[test]
    fn each_cause_gives_its_verdict_beside_any_other() {
        for (cause, usual, strict) in TABLE {
            assert_eq!(with(&[cause], false).verdict(), usual, "{cause:?}");
            assert_eq!(with(&[cause], true).verdict(), strict, "{cause:?}");
            for (other, beside, _) in TABLE {
                let result = with(&[other, cause], false);
                let deciding = [usual, beside].iter().filter(|&&it| it == Undecided).count();
                assert_eq!(result.verdict() == Clean, deciding == 0, "{cause:?}, {other:?}");
                assert_eq!(result.why_undecided().len(), deciding);
            }
        }
    }

    #[test]
    fn no_evidence_is_not_clean() {
        assert_eq!(CheckResult::default().verdict(), Undecided);
        assert_eq!(with(&[], true).verdict(), Clean);
    }

    #[test]
    fn graver_facts_override_every_gap() {
        for (cause, ..) in TABLE {
            for (is_flawed, findings, is_interrupted, verdict) in [
                (false, 0, true, Interrupted),
                (false, 1, false, Violated),
                (false, 2, true, Violated),
                (true, 0, false, Nondeterministic),
                (true, 1, true, Nondeterministic),
            ] {
                let result =
                    CheckResult { findings, is_flawed, is_interrupted, ..with(&[cause], true) };
                assert_eq!(result.verdict(), verdict);
                assert_eq!(result.why_undecided(), []);
            }
        }
    }
}
