//! The result of a nightly run for the terminal: its summary, or else a finding for each cause. Then follow the stages, and the next step.

use super::summary::Summaries;
use crate::report::{
    Ending, NightlyFinding, NightlyResult, NightlyVerdict, Stage, Symptoms, unsaved,
};
use highwater_base::text::{counted, cut, for_terminal, printable};

/// Maximum number of causes that are printed.
const CAUSES_MAX: usize = 10;

/// Maximum number of characters of a stage's or a finding's line.
const LETTERS_MAX: usize = 200;

/// A finished run.
pub(super) struct Text<'r> {
    pub(super) result: &'r NightlyResult,
    pub(super) shows_coverage: bool,
    pub(super) summaries: &'r Summaries<'r>,
    /// The story of the gravest finding; may be empty.
    pub(super) story: String,
}

impl Text<'_> {
    pub(super) fn report(&self) -> String {
        let Self { result, story, .. } = self;
        let tables =
            if self.shows_coverage { result.whole_coverage().tables("") } else { String::new() };
        if !result.findings.is_empty() {
            let mut text = line(&result.headline());
            for stage in result.stages.iter().filter(|it| it.name == Stage::CONFIGURATION) {
                text.push_str(&format!("{}: {}\n", stage.name, printable(&stage.did)));
            }
            let open = result.not_covered();
            let open = (!open.is_empty())
                .then(|| format!("\nNOT TESTED by the searches: {}\n", open.join(", ")));
            let (findings, stages, open) =
                (self.findings(), self.stages(), open.unwrap_or_default());
            return format!("{text}\n{findings}{stages}{open}{tables}{story}\n{}", self.ending());
        }
        let mut summary = result.summary();
        let is_clean = result.verdict == NightlyVerdict::Clean;
        if let Some(page) = self.path("index.html").filter(|_| is_clean) {
            summary.then(&format!("See {page}."));
        }
        let text = if self.shows_coverage { summary.whole_text() } else { summary.text() };
        if is_clean && !self.shows_coverage {
            return text;
        }
        let ending = if is_clean { String::new() } else { format!("\n{}", self.ending()) };
        format!("{text}\n{}{tables}{ending}", self.stages())
    }

    /// The path of a summary, if it could be written.
    fn path(&self, name: &str) -> Option<String> {
        self.summaries.path(name).map(|file| printable(&file.display().to_string()))
    }

    /// A line for each stage.
    fn stages(&self) -> String {
        let mut text = String::new();
        let stages = self.result.stages.iter().filter(|it| it.name != Stage::CONFIGURATION);
        let width = stages.clone().map(|stage| stage.name.len()).max().unwrap_or(0);
        for stage in stages {
            let ending = match stage.ending {
                Ending::Ran => "",
                Ending::LeftOut => "left out: ",
                Ending::NotRun => "NOT RUN: ",
                Ending::Interrupted => "INTERRUPTED: ",
            };
            text.push_str(&line(&format!("  {:width$}  {ending}{}", stage.name, stage.did)));
        }
        text
    }

    /// The gravest finding of each cause, and what its others violate.
    fn findings(&self) -> String {
        let (mut text, causes) = (String::new(), self.result.causes());
        let shown = if self.path("summary.md").is_some() { CAUSES_MAX } else { causes.len() };
        for cause in causes.iter().take(shown) {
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
            match (command, &cause[0].scenario) {
                (Some(it), _) => text.push_str(&format!("    {}\n", printable(&for_terminal(it)))),
                (None, Some(scenario)) => text.push_str(&unsaved(scenario)),
                (None, None) => {}
            }
            if let files @ 1.. = cause.iter().map(|it| it.other_files.len() as u64).sum() {
                let files = counted(files, "more file");
                text.push_str(&format!("    {files} with this cause, which the summary names\n"));
            }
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
        if causes.len() > shown {
            text.push_str(&format!("and {} more in the summary\n", causes.len() - shown));
        }
        if !text.is_empty() {
            text.push('\n');
        }
        text
    }

    /// The files of a run that is not clean, and what to do next.
    fn ending(&self) -> String {
        let has_pages = self.result.findings.iter().any(|finding| finding.page.is_some());
        let summaries: Vec<_> =
            ["summary.md", "summary.json"].into_iter().filter_map(|it| self.path(it)).collect();
        let mut files = Vec::new();
        if !summaries.is_empty() {
            files.push(format!("the whole result: {}", summaries.join(", ")));
        }
        if let Some(index) = self.path("index.html").filter(|_| has_pages) {
            files.push(format!("a page for each finding: {index}"));
        }
        let next = if summaries.is_empty() {
            "make the folder of --out writable, and run again"
        } else {
            self.result.next_step()
        };
        let files = if files.is_empty() { String::new() } else { files.join("; ") + "\n" };
        format!("{files}next: {next}\n")
    }
}

/// A line of at most [`LETTERS_MAX`] characters, without control characters.
fn line(text: &str) -> String {
    cut(&printable(text), LETTERS_MAX) + "\n"
}
