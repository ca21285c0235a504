//! The table of findings with which the page of a violated result opens.

use crate::report::Symptoms;
use highwater_base::text::{counted, cut, harmless};
use highwater_engine::vocabulary::PLAIN_VIOLATION;
use highwater_render::{Cell, Picture, table};
use highwater_types::PropertyId;

/// Maximum number of characters of a finding's evidence.
const EVIDENCE_MAX: usize = 300;

/// A finding in a result's page.
#[derive(Clone, Debug, Default)]
pub(crate) struct FindingRow {
    /// The number of its probable cause, if it is the first finding of that.
    pub cause: Option<usize>,
    /// The violated invariant, or else what has happened.
    pub invariant: String,
    /// The address of its own page.
    pub page: Option<String>,
    /// The rule that prevents it, or the kind of violation.
    pub known_by: String,
    pub operations: Option<usize>,
    pub evidence: String,
    /// Further sentences.
    pub remarks: Vec<String>,
}

impl FindingRow {
    /// The row of a run with this page.
    pub(crate) fn of(picture: &Picture, page: String) -> Self {
        let page = Some(page);
        let Some(violation) = picture.violations.first() else {
            return Self { invariant: picture.name.clone(), page, ..Self::default() };
        };
        let kind = Some(violation.kind.clone()).filter(|it| it != PLAIN_VIOLATION);
        let known_by = picture.remedies.first().map_or(kind.unwrap_or_default(), |remedy| {
            Symptoms::rules_in_words(remedy.rules.iter().map(|(name, _)| name.as_str()))
        });
        Self {
            invariant: violation.invariant.clone(),
            page,
            known_by,
            operations: Some(violation.operation),
            evidence: violation.evidence.lines().next().unwrap_or_default().into(),
            ..Self::default()
        }
    }

    fn cells(&self) -> Vec<Cell> {
        let length = self.operations.map_or_default(|it| counted(it as u64, "operation"));
        let what = [&[cut(self.evidence.trim(), EVIDENCE_MAX)], &*self.remarks].concat().join("\n");
        let what = what.lines().map(harmless).collect::<Vec<_>>().join("\n");
        vec![
            self.cause.map_or_default(|it| it.to_string()).into(),
            Cell { page: self.page.clone(), is_bad: true, ..self.invariant.clone().into() },
            self.known_by.clone().into(),
            length.replace(' ', "\u{a0}").into(),
            // Only the evidence of a failed recovery is known to be our own text.
            Cell { has_code: self.invariant == PropertyId::Recovery.name(), ..what.into() },
        ]
    }
}

/// The HTML of the table. Only a nightly run numbers causes.
pub(super) fn html(rows: &[FindingRow]) -> String {
    let has_causes = rows.iter().any(|it| it.cause.is_some());
    let first = usize::from(!has_causes);
    let head = ["cause", "violated", "known by", "length", "what happened"].map(String::from);
    let cells: Vec<_> = rows.iter().map(|it| it.cells().split_off(first)).collect();
    let note = if has_causes && rows.len() > 1 {
        " <small>the gravest first; those under one number are probably of one bug</small>"
    } else {
        ""
    };
    format!(
        "<section class=\"findings\"><h2>Findings{note}</h2>{}</section>",
        table(&head[first..], &cells)
    )
}
