//! Coverage as text.

use super::{
    CLAIMED_FAULTS, CLAIMS, Coverage, NOT_JUDGED, Named, OperationCounts, SITUATIONS, SYMPTOMS,
};
use highwater_base::text::counted;
use highwater_engine::result::Cause;
use serde_json::Value;

/// Coverage as text, including properties that were not tested; a missing count is 0.
pub(crate) fn coverage_text(coverage: &Value) -> String {
    let coverage = Coverage::read(coverage);
    let mut gaps: String = coverage.scope().gaps.iter().map(|it| format!("{it}\n")).collect();
    if let Some(halted @ 1..) = coverage.halted_sequences {
        gaps += &format!("\n{} ended early by a limit of the model\n", counted(halted, "sequence"));
    }
    coverage.tables(&gaps)
}

impl Coverage {
    /// All counts. `gaps` follows those of the invariants.
    pub(crate) fn tables(&self, gaps: &str) -> String {
        let mut text = self.operations_text() + &self.invariants_text() + gaps;
        text += &self.branches_text();
        if self.has_situations() {
            text += &self.situations_text();
        }
        text + &self.observations_text()
    }

    /// One or two lines, including requested properties that were not tested.
    pub(crate) fn in_short(&self, asked_for: &Value) -> String {
        let tested = self.tested().len();
        let mut text = format!("\n{} tested", counted(tested as u64, "invariant"));
        if !self.branches.is_empty() {
            let reached = self.branches.names_where(|&count| count > 0).len();
            text +=
                &format!(", {reached} of {} branches of the protocol reached", self.branches.len());
        }
        text.push('\n');
        let gaps = self.result(&self.untested_of(asked_for)).gaps;
        let shown =
            gaps.iter().filter(|it| it.cause.decides(true) || it.cause == Cause::NotApplicable);
        text.extend(shown.map(|it| format!("{it}\n")));
        text
    }

    fn operations_text(&self) -> String {
        let width = self.operations.width(20);
        let mut text =
            format!("\n{:<width$}    generated    applied    refused   why\n", "operations");
        let mut unused = Vec::new();
        for (name, counts) in self.operations.iter() {
            let OperationCounts { generated, applied, refused, refusals, .. } = counts;
            // Most models of nodes use only some of their many kinds.
            if self.has_situations() && *generated == 0 {
                unused.push(name);
                continue;
            }
            text += &format!("  {name:<width$} {generated:>10} {applied:>10} {refused:>10}");
            if !refusals.is_empty() {
                let why: Vec<_> =
                    refusals.iter().map(|(why, count)| format!("{why} {count}")).collect();
                text += &format!("   {}", why.join(", "));
            }
            text.push('\n');
        }
        if !unused.is_empty() {
            text += &format!("  never: {}\n", unused.join(", "));
        }
        text
    }

    fn invariants_text(&self) -> String {
        let width = self.invariants.width(28);
        let mut text = format!("\n{:<width$}       tested   violated in sequences\n", "invariants");
        for (name, counts) in self.invariants.iter() {
            let tested =
                if counts.tested == 0 { "NOT TESTED".into() } else { counts.tested.to_string() };
            text += &format!("  {name:<width$} {tested:>10} {:>10}", counts.violated_sequences);
            if let Some(undecided @ 1..) = counts.undecided_sequences {
                text += &format!("   UNDECIDED in {undecided} (a limit of the checker)");
            }
            text.push('\n');
        }
        text
    }

    fn branches_text(&self) -> String {
        let all = self.branches.len();
        if all == 0 {
            return String::new();
        }
        let missed = self.branches.names_where(|&count| count == 0);
        let mut text =
            format!("\nbranches of the protocol reached: {} of {all}\n", all - missed.len());
        for name in missed {
            text += &format!("  never reached: {name}\n");
        }
        text
    }

    fn situations_text(&self) -> String {
        let situations = self.situations();
        let heading = "coverage goals";
        let width = situations.width(heading.len());
        let mut text = format!("\n{heading:<width$}    sequences\n");
        for (name, &count) in situations.iter() {
            let count = if count == 0 { "never".into() } else { count.to_string() };
            text += &format!("  {name:<width$} {count:>10}\n");
        }
        text
    }

    /// The counters that only the model knows; may be empty.
    fn observations_text(&self) -> String {
        let mut text = String::new();
        for (group, rows) in Named::<Named<Named<u64>>>::among(&self.counters).iter() {
            if [SITUATIONS, NOT_JUDGED, CLAIMED_FAULTS, CLAIMS, SYMPTOMS].contains(&group) {
                continue;
            }
            let mut lines = String::new();
            for (name, counts) in rows.iter() {
                if counts.iter().any(|(_, &count)| count > 0) {
                    let counts = counts
                        .iter()
                        .map(|(name, count)| format!("{} {count}", name.replace('_', " ")));
                    lines += &format!("  {name:<10} {}\n", counts.collect::<Vec<_>>().join(", "));
                }
            }
            if !lines.is_empty() {
                text += &format!(
                    "\n{group} at the end of sequences (an observation, not a violation)\n{lines}"
                );
            }
        }
        text
    }
}
