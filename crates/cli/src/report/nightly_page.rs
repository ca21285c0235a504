//! The result of a nightly run as a page: the summary, the findings by cause, the stages, and the counts.

use crate::report::survey::add_coverage;
use crate::report::{Ending, FindingRow, NightlyFinding, NightlyResult, NightlyVerdict};
use highwater_render::{Cell, Survey};

impl NightlyResult {
    /// The page. Its links are relative to the folder of the summary.
    pub(crate) fn html(&self) -> String {
        let title = format!("Nightly run: {}", self.verdict);
        let mut survey = Survey::new(&title, "nightly run");
        let causes = self.causes().into_iter().zip(1..);
        let rows = causes.flat_map(|(cause, number)| {
            cause
                .into_iter()
                .enumerate()
                .map(move |(index, it)| row((index == 0).then_some(number), it))
        });
        let findings: Vec<_> = rows.collect();
        let stages = self.stages.iter().map(|stage| {
            let is_bad = matches!(stage.ending, Ending::NotRun | Ending::Interrupted);
            let ending = Cell { is_bad, ..stage.ending.in_words().to_owned().into() };
            let seconds = format!("{:.1}\u{a0}s", stage.seconds);
            vec![stage.name.clone().into(), ending, Cell::prose(stage.did.clone()), seconds.into()]
        });
        let head = ["stage", "ending", "what it did", "time"].map(String::from);
        survey.table("Stages", "", &head, &stages.collect::<Vec<_>>());
        add_coverage(&mut survey, &self.whole_coverage());
        let mut summary = self.summary();
        if self.verdict != NightlyVerdict::Clean {
            summary.then(&format!("{}.", self.next_step()));
        }
        summary.page(&findings, survey)
    }
}

/// A finding, with the number of its cause if it is the first of that.
fn row(cause: Option<usize>, finding: &NightlyFinding) -> FindingRow {
    let NightlyFinding { signature, invariant, operations, explanation, page, command, .. } =
        finding;
    // The first line of a violation names the invariant again.
    let paragraph = explanation.lines().take_while(|it| !it.is_empty());
    let command = command.iter().filter(|_| page.is_none());
    let command = command.map(|it| format!("To reproduce it: {it}"));
    FindingRow {
        cause,
        invariant: invariant.as_ref().unwrap_or(signature).clone(),
        page: page.clone(),
        known_by: finding.cause_in_words().unwrap_or_default(),
        operations: finding.scenario.as_ref().map(|_| operations.len()),
        evidence: paragraph.skip(invariant.is_some().into()).take(1).collect(),
        remarks: command.chain(finding.other_files_in_words()).collect(),
    }
}
