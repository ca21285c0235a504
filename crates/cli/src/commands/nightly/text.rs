//! The result of a nightly run for the terminal: the verdict, a finding for each cause, the stages, and the next step.

use super::configuration;
use crate::report::{Ending, NightlyFinding, NightlyResult, NightlyVerdict, Symptoms};
use highwater_base::text::{counted, cut, printable};
use std::path::Path;

/// Maximum number of causes that are printed.
const CAUSES_MAX: usize = 10;

/// Maximum number of characters of a stage's or a finding's line.
const LETTERS_MAX: usize = 200;

/// A finished run.
pub(super) struct Text<'r> {
    pub(super) result: &'r NightlyResult,
    pub(super) limits_sequences: bool,
}

impl Text<'_> {
    /// The verdict, the findings and the stages.
    pub(super) fn report(&self) -> String {
        let mut text = line(&self.result.headline());
        let (configuration, stages): (Vec<_>, Vec<_>) =
            self.result.stages.iter().partition(|stage| stage.name == configuration::STAGE);
        for stage in configuration {
            text.push_str(&format!("{}: {}\n", stage.name, printable(&stage.did)));
        }
        text.push('\n');
        text.push_str(&self.findings());
        let width = stages.iter().map(|stage| stage.name.len()).max().unwrap_or(0);
        for stage in stages {
            let ending = match stage.ending {
                Ending::Ran => "",
                Ending::LeftOut => "left out: ",
                Ending::NotRun => "NOT RUN: ",
                Ending::Interrupted => "INTERRUPTED: ",
            };
            text.push_str(&line(&format!("  {:width$}  {ending}{}", stage.name, stage.did)));
        }
        text.push('\n');
        let open = self.result.not_covered();
        if !open.is_empty() {
            text.push_str(&format!("NOT TESTED by the searches: {}\n", open.join(", ")));
        }
        text.extend(
            self.result.confidence.as_ref().map(|confidence| self.result.in_words(confidence)),
        );
        text
    }

    /// The gravest finding of each cause, and what its others violate.
    fn findings(&self) -> String {
        let (mut text, causes) = (String::new(), self.result.causes());
        for cause in causes.iter().take(CAUSES_MAX) {
            let NightlyFinding { signature, invariant, operations, explanation, command, .. } =
                cause[0];
            if let Some((invariant, cause)) = invariant.as_ref().zip(cause[0].cause_in_words()) {
                let length = counted(operations.len() as u64, "operation");
                let cause = if Symptoms::names_rules(signature) {
                    format!(", {cause}")
                } else {
                    format!(" ({cause})")
                };
                text.push_str(&line(&format!("✗ {invariant} in {length}{cause}")));
            } else {
                let mark = if cause[0].is_certain() { '✗' } else { '?' };
                let mut paragraph = explanation.lines().take_while(|it| !it.is_empty()).take(3);
                text.push_str(&line(&format!(
                    "{mark} {signature}: {}",
                    paragraph.next().unwrap_or("")
                )));
                text.extend(paragraph.map(|it| line(&format!("    {it}"))));
            }
            text.extend(command.iter().map(|command| format!("    {}\n", printable(command))));
            let mut others = Vec::new();
            for name in cause[1..].iter().map(|it| it.invariant.as_ref().unwrap_or(&it.signature)) {
                others.extend((!others.contains(&name.as_str())).then_some(name.as_str()));
            }
            if !others.is_empty() {
                let more = counted(cause.len() as u64 - 1, "more finding");
                text.push_str(&line(&format!(
                    "    {more}, {}: {}",
                    cause[0].relation_in_words("probably of this bug"),
                    others.join(", ")
                )));
            }
        }
        if causes.len() > CAUSES_MAX {
            text.push_str(&format!("and {} more in the summary\n", causes.len() - CAUSES_MAX));
        }
        if !text.is_empty() {
            text.push('\n');
        }
        text
    }

    /// The files in `out`, and what to do next.
    pub(super) fn ending(&self, out: &Path) -> String {
        let path = |name| printable(&out.join(name).display().to_string());
        let mut text =
            format!("the whole result: {}, {}", path("summary.md"), path("summary.json"));
        let has_pages = self.result.findings.iter().any(|finding| finding.page.is_some());
        if has_pages {
            text.push_str(&format!("; a page for each finding: {}", path("index.html")));
        }
        let has_failed = self.result.stages.iter().any(|stage| stage.ending == Ending::NotRun);
        let next = match self.result.verdict {
            NightlyVerdict::Violated if has_pages => {
                "replay a finding. To keep it as a test, copy its file to a folder, and name that with --regression"
            }
            NightlyVerdict::Violated => "run the command of a finding, or read it in the summary",
            NightlyVerdict::Incomplete if !self.result.findings.is_empty() => {
                "find out why that step does not end: its scenario leads there"
            }
            NightlyVerdict::Incomplete if has_failed => {
                "see the stages marked NOT RUN, and run again"
            }
            NightlyVerdict::Incomplete if self.limits_sequences => {
                "raise --sequences and --for, so that the searches test every invariant"
            }
            NightlyVerdict::Incomplete => "raise --for, so that the searches test every invariant",
            NightlyVerdict::Interrupted => "run again, to the end",
            NightlyVerdict::Clean => "repeat it every night; each seed searches other sequences",
        };
        format!("{text}\nnext: {next}\n")
    }
}

/// A line of at most [`LETTERS_MAX`] characters, without control characters.
fn line(text: &str) -> String {
    cut(&printable(text), LETTERS_MAX) + "\n"
}
