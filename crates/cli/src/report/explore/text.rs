//! The result of an exploration as text.

use super::{ExploreReport, configuration_of};
use crate::report::Summary;
use crate::report::coverage::{Named, not_applicable_json};
use crate::report::summary::{Label, ROOM, scope_from_reasons, scope_of};
use crate::report::survey::{FindingPage, counts_of_exploration};
use highwater_base::text::counted;
use highwater_engine::explore::{Explored, Extent};
use highwater_engine::model::Checked;
use highwater_engine::run::NO_PANIC;
use highwater_engine::test_scope::{Gap, TestScope};
use highwater_render::{Picture, TEXT_WIDTH};

/// The hint for an exploration that does not end.
pub(crate) const UNBOUNDED: &str = "if the states never end, bound them with --operations, or those of a state machine with `StateMachine::in_bounds`";

const ALL_STATES: &str = "Every state within the bounds was checked.";
const ALL_VIOLATIONS: &str = "Every violation within the bounds was looked for, except panics in equivalent orders, \
    which partial-order reduction skips.";

/// Maximum number of levels whose sizes are printed.
const LEVELS_SHOWN: usize = 200;

impl<M: Checked> ExploreReport<'_, M> {
    /// The whole result as text.
    pub fn text(&self) -> String {
        self.runs_in_words() + &self.summary(None).whole_text()
    }

    /// The counterexamples; may be empty.
    pub(crate) fn runs_in_words(&self) -> String {
        let explored = self.explored;
        let mut text = String::new();
        for finding in &self.findings {
            let words = Picture::of(&finding.file).coloured_text_of_the_expected(TEXT_WIDTH);
            let (operations, name) =
                (finding.file.scenario.operations.len(), finding.property.name());
            let shorter = if explored.is_shortest() && self.overlooks().is_none() {
                format!(
                    "No sequence of fewer than {operations} operations within the bounds violates {name}."
                )
            } else {
                "There may be a shorter sequence: the exploration ended too early to tell."
                    .to_string()
            };
            text.push_str(&format!("{words}\n{shorter}\n\n"));
        }
        text
    }

    /// The page of the result, after this number of seconds.
    pub(crate) fn html(&self, pages: &[FindingPage], seconds: f64) -> String {
        self.summary(Some(seconds)).page(counts_of_exploration(&self.json(), pages))
    }

    /// What the exploration has checked in this number of seconds, and what is left.
    pub(crate) fn summary(&self, seconds: Option<f64>) -> Summary {
        let (explored, model) = (self.explored, self.exploration.model);
        let mut summary = Summary::new(self.conclusion());
        if self.is_clean() {
            summary.lead(if explored.is_reduced { ALL_VIOLATIONS } else { ALL_STATES }.into());
        }
        let time = seconds.map_or(String::new(), |seconds| format!("in {seconds:.1} s: "));
        if let Some(seconds) = seconds {
            summary.detail(format!("{:.0} states/s", explored.distinct() as f64 / seconds));
        }
        let (states, generated) = (counted(explored.distinct(), "state"), explored.generated());
        let depth = explored.levels.len();
        summary.fact(
            "Tested",
            format!("{time}{states} visited, {generated} generated, depth {depth}"),
        );
        // `--operations` takes this list with or without blanks.
        let bounds = self.exploration.bounds.to_string();
        summary
            .fact("Bounds", if bounds.len() > ROOM { bounds.replace(',', ", ") } else { bounds });
        let scope = scope_of(model, false);
        let omitted: &[_] = if scope.is_some() { &["faults", "copies"] } else { &[] };
        summary.fact("With", configuration_of(model, omitted));
        summary.fact("Satisfied", self.seen().join(", "));
        self.add_gaps(&mut summary, scope);
        let next = match explored.extent {
            _ if self.is_violated() || explored.unsound.is_some() => "",
            Extent::Exhausted if self.is_clean() => {
                "Raise the bounds with --operations, or try longer runs with `search`."
            }
            Extent::Exhausted => "Remove the cause that the first line names, and explore again.",
            _ if explored.counts.beyond > 0 => "Raise the limit that has ended it.",
            _ => {
                summary.note(UNBOUNDED.into());
                "Raise the limit that has ended it, or lower the bounds."
            }
        };
        self.add_counts(&mut summary);
        summary.then(next);
        summary
    }

    fn add_gaps(&self, summary: &mut Summary, scope: Option<TestScope>) {
        let model = self.exploration.model;
        let mut add = |label, names: Vec<&str>, reason: Option<&str>| {
            if !names.is_empty() {
                summary.gap(
                    label,
                    Gap { reason: reason.map(Into::into), ..Gap::new(names.join(", ")) },
                );
            }
        };
        let reduced = self.explored.is_reduced.then_some("or only in orders that --por skips");
        add(Label::NeverSatisfied, self.never_seen(), None);
        add(Label::NotTested, self.not_tested(), reduced);
        add(Label::Undecided, self.undecided(), Some("a limit of the checker was reached"));
        add(Label::NotChecked, self.not_checked(), None);
        add(Label::NeverApplied, self.never_applied(), reduced);
        // A counterexample needs no more caveats.
        if self.is_violated() {
            return;
        }
        summary.names(Label::LeftOut, &self.skipped(), Some("omit --no-second-phase"));
        summary.names(Label::LeftOut, &self.left_out(), Some("add them to --operations"));
        let reasons = Named::read(&not_applicable_json(model, false).unwrap_or_default());
        summary.add_scope(scope.unwrap_or_else(|| scope_from_reasons(&reasons)).gaps, &reasons);
    }

    fn add_counts(&self, summary: &mut Summary) {
        let Explored { counts, levels, collisions, .. } = self.explored;
        if let beyond @ 1.. = counts.beyond {
            let gap = Gap::new(format!("{beyond} successors beyond the model's own bounds"));
            summary.gap(Label::LeftOut, gap.because("checked, but not expanded"));
        }
        let what = "audited for determinism and state identity";
        match self.audited() {
            Some(states) if states == self.explored.distinct() => {
                summary.note(format!("{what}: every state"));
            }
            Some(states) => summary.note(format!("{what}: {states} states, from every depth")),
            None => {}
        }
        let mut levels: Vec<_> = levels.iter().map(u64::to_string).collect();
        if levels.len() > LEVELS_SHOWN {
            levels.splice(LEVELS_SHOWN / 2..levels.len() - LEVELS_SHOWN / 2, ["…".into()]);
        }
        summary.note(format!(
            "probability of a fingerprint collision: {:.1e} calculated, {:.1e} from the fingerprints",
            collisions.calculated, collisions.actual
        ));
        summary.detail(format!("states per level: {}", levels.join(" ")));
        let configuration = configuration_of(self.exploration.model, &[]);
        if !configuration.is_empty() {
            summary.detail(format!("configuration: {configuration}"));
        }
    }

    /// The verdict, and its caveats.
    fn conclusion(&self) -> String {
        let title = self.exploration.model.title();
        let explored = self.explored;
        let left = explored.unexpanded;
        if let Some(why) = &explored.unsound {
            return format!("nondeterministic: {why}");
        }
        match explored.extent {
            _ if self.is_violated() => {
                let found = self.findings.iter().map(|one| one.property.name());
                let names: Vec<_> = found.chain(self.never_seen()).collect();
                format!("violated: {}, {title}", names.join(", "))
            }
            Extent::Exhausted if self.is_clean() => {
                let mut checked = self.names(explored.checked, |_| true);
                checked.extend(explored.checked.contains(NO_PANIC).then(|| NO_PANIC.name()));
                let checked = checked.join(", ");
                let of = if self.not_checked().is_empty() && checked != NO_PANIC.name() {
                    String::new()
                } else {
                    format!(" of {checked}")
                };
                format!("exhausted: clean{of}, {title}")
            }
            Extent::Exhausted if self.overlooks().is_some() => format!(
                "undecided: states that differ only in {} count as one, so some may have been missed, and their \
                 number depends on the order of the search, {title}",
                self.overlooks().unwrap_or_default()
            ),
            Extent::Exhausted if explored.distinct() == 0 => {
                format!("undecided: there is no initial state, {title}")
            }
            Extent::Exhausted if explored.checked.is_empty() => {
                format!("undecided: every state was visited, and nothing was checked, {title}")
            }
            Extent::Exhausted if explored.counts.halted > 0 => format!(
                "undecided: a limit of the model cut off {} paths, {title}",
                explored.counts.halted
            ),
            Extent::Exhausted if explored.is_cut_short() => format!(
                "undecided: {} states were beyond the model's own bounds, and partial-order reduction may have left out \
                 paths around them, {title}; explore without --por",
                explored.counts.beyond
            ),
            Extent::Exhausted if !explored.collisions.are_improbable() => format!(
                "undecided: a fingerprint collision may have hidden a state, {title}; use longer fingerprints, as \
                 with --fingerprint-bits 80"
            ),
            Extent::Exhausted if !self.not_seen().is_empty() => format!(
                "undecided: {} was not seen, and may be beyond the bounds of the model, {title}",
                self.not_seen().join(", ")
            ),
            Extent::Exhausted => {
                format!("undecided: the checker gave up somewhere, {title}")
            }
            extent => {
                let why = match extent {
                    Extent::States => "number of states",
                    Extent::Depth => "number of operations",
                    Extent::Memory => "memory",
                    Extent::Interrupted if self.was_stopped => "stopped by the user",
                    // `Exhausted` and `AtViolation` are handled above.
                    Extent::Interrupted | Extent::Exhausted | Extent::AtViolation => "time",
                };
                format!(
                    "{} ({why}): nothing found in the visited states, {title}; {left} visited states were not expanded",
                    self.verdict()
                )
            }
        }
    }
}
