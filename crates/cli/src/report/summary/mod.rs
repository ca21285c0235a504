//! The one form of a result without a finding: the verdict, what was tested, what was not, and what to do next.
//!
//! Searches, explorations, proofs and nightly runs each build a [`Summary`], which is shown as text, Markdown or a page.

mod markdown;
mod page;
mod scope;
mod searches;
mod text;

pub(super) use scope::{scope_from_reasons, scope_of};
pub(super) use text::ROOM;

use highwater_engine::test_scope::Gap;

#[derive(Default)]
pub(crate) struct Summary {
    /// The first line. It begins with the verdict.
    verdict: String,
    /// What was proved, as a sentence.
    lead: Option<String>,
    /// What was tested, each after a word such as `Under`.
    facts: Vec<(&'static str, String)>,
    /// What is left open. The riskiest comes first.
    gaps: Vec<Row>,
    /// Explanations, which a screen shows if it has room.
    notes: Vec<String>,
    /// Counts that call for no action.
    details: Vec<String>,
    /// The next step, as sentences.
    next: String,
}

/// A gap with its label.
struct Row {
    label: Label,
    /// The words between the label and the colon, as in `in 3 sequences`.
    extent: Option<String>,
    gap: Gap,
    /// Its name, for a screen that has no room for more.
    brief: String,
}

/// Why something is open. Scripts look for these words.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Label {
    NotTested,
    NotChecked,
    NotJudged,
    NotProved,
    NotApplicable,
    Undecided,
    LeftOut,
    NeverApplied,
    NeverReached,
    NeverSatisfied,
    NeverSucceeded,
}

impl Label {
    const fn name(self) -> &'static str {
        match self {
            Self::NotTested => "NOT TESTED",
            Self::NotChecked => "NOT CHECKED",
            Self::NotJudged => "NOT JUDGED",
            Self::NotProved => "NOT PROVED",
            Self::NotApplicable => "NOT APPLICABLE",
            Self::Undecided => "UNDECIDED",
            Self::LeftOut => "LEFT OUT",
            Self::NeverApplied => "NEVER APPLIED",
            Self::NeverReached => "NEVER REACHED",
            Self::NeverSatisfied => "NEVER SATISFIED",
            Self::NeverSucceeded => "NEVER SUCCEEDED",
        }
    }

    /// Whether something that the user has asked for is missing.
    const fn is_grave(self) -> bool {
        matches!(
            self,
            Self::NotTested | Self::Undecided | Self::NeverSatisfied | Self::NeverSucceeded
        )
    }
}

impl Summary {
    pub(super) fn new(verdict: String) -> Self {
        Self { verdict, ..Self::default() }
    }

    pub(super) fn lead(&mut self, sentence: String) {
        self.lead = Some(sentence);
    }

    /// Adds a fact, unless it is empty.
    pub(super) fn fact(&mut self, label: &'static str, words: String) {
        if !words.is_empty() {
            self.facts.push((label, words));
        }
    }

    /// Adds a gap that is less risky than the earlier ones.
    pub(super) fn gap(&mut self, label: Label, gap: Gap) {
        let brief = gap.subject.clone();
        self.row(label, None, gap, brief);
    }

    fn row(&mut self, label: Label, extent: Option<String>, gap: Gap, brief: String) {
        self.gaps.push(Row { label, extent, gap, brief });
    }

    /// Adds one gap for these names, if there are any.
    pub(super) fn names(&mut self, label: Label, names: &[impl AsRef<str>], remedy: Option<&str>) {
        let names: Vec<_> = names.iter().map(AsRef::as_ref).collect();
        if !names.is_empty() {
            self.gap(label, Gap { remedy: remedy.map(Into::into), ..Gap::new(joined(&names)) });
        }
    }

    /// The same for a list that may be long. If it is, a full screen has only its `count`, such as `7 operations`.
    pub(super) fn many(&mut self, label: Label, names: &[&str], count: String) {
        if !names.is_empty() {
            let list = joined(names);
            let brief = if list.len() + label.name().len() < ROOM { list.clone() } else { count };
            self.row(label, None, Gap::new(list), brief);
        }
    }

    /// Adds the coverage goals that no run has reached. The first matters most, so a full screen keeps it.
    pub(super) fn unreached(&mut self, goals: &[&str]) {
        if let Some((first, others)) = goals.split_first() {
            let brief = match others.len() {
                0 => (*first).to_owned(),
                more => format!("{first}, and {more} more"),
            };
            self.many(Label::NeverReached, goals, brief);
        }
    }

    pub(super) fn note(&mut self, sentence: String) {
        self.notes.push(sentence);
    }

    pub(super) fn detail(&mut self, words: String) {
        self.details.push(words);
    }

    /// Adds a sentence to the next step.
    pub(crate) fn then(&mut self, sentence: &str) {
        if !self.next.is_empty() {
            self.next.push(' ');
        }
        self.next.push_str(sentence);
    }
}

impl Row {
    fn heading(&self) -> String {
        let name = self.label.name();
        self.extent.as_ref().map_or(name.into(), |extent| format!("{name} {extent}"))
    }

    /// The subject and the reason.
    fn words(&self) -> String {
        let Gap { subject, reason, .. } = &self.gap;
        reason.as_ref().map_or(subject.clone(), |reason| format!("{subject} ({reason})"))
    }
}

/// Renders a sentence whose parts in backticks are code.
fn with_code(sentence: &str, code: fn(&str) -> String, text: fn(&str) -> String) -> String {
    let part = |(index, part)| if index % 2 == 1 { code(part) } else { text(part) };
    sentence.split('`').enumerate().map(part).collect()
}

/// Renders a remedy. One without backticks is all code.
fn remedy_as(remedy: &str, code: fn(&str) -> String, text: fn(&str) -> String) -> String {
    if remedy.contains('`') { with_code(remedy, code, text) } else { code(remedy) }
}

/// A list in which each item can be told from the next.
fn joined(items: &[&str]) -> String {
    items.join(if items.iter().any(|it| it.contains(',')) { "; " } else { ", " })
}
