//! The one form of a result without a finding: the verdict, what was tested, what was not, and what to do next.
//!
//! Searches, explorations, proofs and nightly runs each build a [`Summary`], which is shown as text, Markdown or a page.

mod findings;
mod markdown;
mod page;
mod searches;
mod text;

pub(crate) use findings::FindingRow;
pub(crate) use searches::is_fault_parameter;
pub(super) use text::ROOM;

use highwater_base::text::with_code;
use highwater_engine::result::{Cause, CheckResult, Gap, Verdict};

pub(crate) struct Summary {
    pub(super) verdict: Verdict,
    /// The first line. It begins with a word for the verdict.
    headline: String,
    /// What was proved, as a sentence.
    lead: Option<String>,
    /// What was tested, each after a word such as `Under`.
    facts: Vec<(&'static str, String)>,
    /// What is left open. The riskiest comes first.
    gaps: Vec<Gap>,
    /// Explanations, each after a word. A screen shows them if it has room.
    notes: Vec<(&'static str, String)>,
    /// Counts that call for no action.
    details: Vec<String>,
    /// The next step, as sentences.
    next: String,
    /// The arguments of the commands that take it. The program's name differs between terminal and pages.
    commands: Vec<String>,
}

impl Summary {
    pub(super) fn new(result: CheckResult, headline: String) -> Self {
        let verdict = result.verdict();
        // The reason for the verdict comes first.
        let (mut gaps, others): (Vec<_>, Vec<_>) =
            result.gaps.into_iter().partition(|it| it.cause.decides(result.requires_coverage));
        for gap in others {
            // One row serves the gaps that have only their reason to tell.
            let is_alike = |it: &&mut Gap| {
                (it.cause, &it.reason, &it.remedy) == (gap.cause, &gap.reason, &None)
            };
            match gaps
                .iter_mut()
                .find(is_alike)
                .filter(|_| gap.reason.is_some() && gap.remedy.is_none())
            {
                Some(first) => first.subject = format!("{}; {}", first.subject, gap.subject),
                None => gaps.push(gap),
            }
        }
        let (lead, facts, notes, details, next, commands) = Default::default();
        Self { verdict, headline, lead, facts, gaps, notes, details, next, commands }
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

    pub(super) fn note(&mut self, label: &'static str, sentence: String) {
        self.notes.push((label, sentence));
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

    /// Adds a command to the next step.
    pub(crate) fn command(&mut self, arguments: String) {
        self.commands.push(arguments);
    }
}

/// One gap for a list that may be long. If it is, a full screen has only its `count`, such as `7 operations`.
pub(super) fn many(cause: Cause, names: &[&str], count: String) -> Option<Gap> {
    let gap = cause.gap_of(names)?;
    Some(if gap.subject.len() + cause.label().len() < ROOM { gap } else { gap.in_brief(count) })
}

/// The gap of the coverage goals that no run has reached. The first matters most, so a full screen keeps it.
pub(super) fn unreached(goals: &[&str]) -> Option<Gap> {
    let brief = match goals.split_first()? {
        (first, []) => (*first).to_owned(),
        (first, others) => format!("{first}, and {} more", others.len()),
    };
    many(Cause::NeverReached, goals, brief)
}

/// The reason for an undecided result, for its headline.
pub(super) fn reason_of(result: &CheckResult) -> Option<String> {
    let gap = result.why_undecided().into_iter().next()?;
    let label = if gap.cause == Cause::NotTested { "not tested: " } else { "" };
    Some(format!("{label}{}", gap.briefly()))
}

/// Renders a remedy. One without backticks is all code.
fn remedy_as(remedy: &str, code: fn(&str) -> String, text: fn(&str) -> String) -> String {
    if remedy.contains('`') { with_code(remedy, code, text) } else { code(remedy) }
}
