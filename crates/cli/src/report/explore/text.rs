//! The result of an exploration as text.

use super::{ExploreReport, configuration_of};
use crate::report::coverage::{Named, not_applicable_json, not_applicable_text};
use highwater_base::text::counted;
use highwater_engine::explore::{Explored, Extent};
use highwater_engine::model::Checked;
use highwater_engine::run::NO_PANIC;
use highwater_render::{Picture, TEXT_WIDTH};

/// The hint for an exploration that does not end.
pub(crate) const UNBOUNDED: &str = "if the states never end, bound them with --operations, or those of a state machine with `StateMachine::in_bounds`";

/// Maximum number of levels whose sizes are printed.
const LEVELS_SHOWN: usize = 200;

impl<M: Checked> ExploreReport<'_, M> {
    /// The whole result as text.
    pub fn text(&self) -> String {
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
        text.push_str(&format!(
            "{} visited, {} generated, depth {} (1 for the initial state)\n",
            counted(explored.distinct(), "state"),
            explored.generated(),
            explored.levels.len()
        ));
        if explored.counts.beyond > 0 {
            let beyond = explored.counts.beyond;
            text.push_str(&format!(
                "{beyond} successors beyond the model's own bounds: checked, but not expanded\n"
            ));
        }
        let mut levels: Vec<_> = explored.levels.iter().map(u64::to_string).collect();
        if levels.len() > LEVELS_SHOWN {
            levels.splice(LEVELS_SHOWN / 2..levels.len() - LEVELS_SHOWN / 2, ["…".into()]);
        }
        text.push_str(&format!("states per level: {}\n", levels.join(" ")));
        text.push_str(&format!("bounds: {}\n", self.exploration.bounds));
        let configuration = configuration_of(self.exploration.model, &[]);
        if !configuration.is_empty() {
            text.push_str(&format!("configuration: {configuration}\n"));
        }
        let collisions = explored.collisions;
        text.push_str(&format!(
            "probability of a fingerprint collision: {:.1e} calculated, {:.1e} from the fingerprints\n",
            collisions.calculated, collisions.actual
        ));
        text.push_str(&self.soundness());
        let [never_applied, not_tested] = if explored.is_reduced {
            ["never applied, or left out", "not tested, or left out"]
        } else {
            ["NEVER APPLIED", "NOT TESTED"]
        };
        for (what, names) in [
            ("satisfied (reachability)", self.seen()),
            ("NEVER SATISFIED (reachability)", self.never_seen()),
            (never_applied, self.never_applied()),
            (not_tested, self.not_tested()),
            ("NOT CHECKED", self.not_checked()),
            ("UNDECIDED (a limit of the checker was reached)", self.undecided()),
        ] {
            if !names.is_empty() {
                text.push_str(&format!("{what}: {}\n", names.join(", ")));
            }
        }
        let reasons = not_applicable_json(self.exploration.model, false).unwrap_or_default();
        text.push_str(&not_applicable_text(&Named::read(&reasons)));
        if self.exploration.model.run_facts().has_second_phase && !self.exploration.second_phase {
            text.push_str("quiescence and recovery were not checked\n");
        }
        text.push_str(&format!("\n{}\n", self.conclusion()));
        text
    }

    /// A line on how far the model was audited, or on why it was not exhausted; may be empty.
    fn soundness(&self) -> String {
        let what = "audited for determinism and state identity";
        let Explored { extent, counts, unsound, .. } = self.explored;
        match self.audited() {
            Some(states) if states == self.explored.distinct() => format!("{what}: every state\n"),
            Some(states) => format!("{what}: {states} states, from every depth\n"),
            None if self.needs_audit() => format!("not {what}: the expander has no audit\n"),
            None if *extent != Extent::Exhausted
                && unsound.is_none()
                && counts.beyond == 0
                && !self.is_violated() =>
            {
                format!("{UNBOUNDED}\n")
            }
            None => String::new(),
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
                let all = if explored.is_reduced {
                    "Every violation within the bounds was looked for, except panics in equivalent orders, which \
                     partial-order reduction skips."
                } else {
                    "Every state within the bounds was checked."
                };
                let left_out = match self.left_out().join(", ") {
                    none if none.is_empty() => none,
                    names => format!("\nLEFT OUT by the bounds, see --operations: {names}"),
                };
                let skipped = match self.skipped().join(", ") {
                    none if none.is_empty() => none,
                    checks => format!("\nLEFT OUT by --no-second-phase: {checks}"),
                };
                format!("exhausted: clean{of}, {title}. {all}{left_out}{skipped}")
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
