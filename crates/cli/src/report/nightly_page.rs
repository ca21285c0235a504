//! The result of a nightly run as a page: the summary, the findings by cause, the stages, and the counts.

use crate::report::survey::add_coverage;
use crate::report::{Ending, NightlyFinding, NightlyResult};
use highwater_base::text::{counted, cut};
use highwater_render::{Cell, Survey};

/// Maximum number of characters of a finding's evidence.
const EVIDENCE_MAX: usize = 300;

impl NightlyResult {
    /// The page. Its links are relative to the folder of the summary.
    pub(crate) fn html(&self) -> String {
        let title = format!("Nightly run: {}", self.verdict);
        let mut survey = Survey::new(&title, "nightly run");
        let heads = |names: &[&str]| names.iter().map(|&it| it.to_owned()).collect::<Vec<_>>();
        let causes = self.causes().into_iter().zip(1..);
        let rows = causes.flat_map(|(cause, number)| {
            cause
                .into_iter()
                .enumerate()
                .map(move |(index, it)| row((index == 0).then_some(number), it))
        });
        survey.table(
            "Findings",
            "The gravest come first. Findings under one number are probably of one bug.",
            &heads(&["cause", "violated", "known by", "length", "what happened"]),
            &rows.collect::<Vec<_>>(),
        );
        let stages = self.stages.iter().map(|stage| {
            let is_bad = matches!(stage.ending, Ending::NotRun | Ending::Interrupted);
            let ending = Cell { is_bad, ..stage.ending.in_words().to_owned().into() };
            let seconds = format!("{:.1}\u{a0}s", stage.seconds);
            vec![stage.name.clone().into(), ending, stage.did.clone().into(), seconds.into()]
        });
        let head = heads(&["stage", "ending", "what it did", "time"]);
        survey.table("Stages", "", &head, &stages.collect::<Vec<_>>());
        add_coverage(&mut survey, &self.whole_coverage());
        self.summary().page(survey)
    }
}

fn bad(words: String) -> Cell {
    Cell { is_bad: true, ..words.into() }
}

/// A finding, with the number of its cause if it is the first of that.
fn row(cause: Option<usize>, finding: &NightlyFinding) -> Vec<Cell> {
    let NightlyFinding { signature, invariant, operations, explanation, page, command, .. } =
        finding;
    // The first line of a violation names the invariant again.
    let paragraph = explanation.lines().take_while(|it| !it.is_empty());
    let evidence = paragraph.skip(invariant.is_some().into()).take(1).collect::<String>();
    let mut evidence = cut(evidence.trim(), EVIDENCE_MAX);
    evidence.extend(
        command.iter().filter(|_| page.is_none()).map(|it| format!(" To reproduce it: {it}")),
    );
    let length = finding.scenario.as_ref().map(|_| counted(operations.len() as u64, "operation"));
    vec![
        cause.map_or(String::new(), |it| it.to_string()).into(),
        Cell { page: page.clone(), ..bad(invariant.as_ref().unwrap_or(signature).clone()) },
        finding.cause_in_words().unwrap_or_default().into(),
        length.unwrap_or_default().replace(' ', "\u{a0}").into(),
        evidence.into(),
    ]
}
