//! What an exploration has tested, and what keeps it from being a proof.

use super::{Explored, Extent};
use crate::model::Checked;
use crate::result::{Cause, CheckResult, Gap};
use crate::run::NO_PANIC;
use highwater_base::text::counted;

impl<M: Checked> Explored<M> {
    /// The result, without the gaps that only the model and the bounds can name.
    #[doc(hidden)]
    pub fn result(&self) -> CheckResult {
        let premises = self.counts.tested.iter().enumerate();
        let tested =
            premises.filter(|&(index, &times)| times > 0 && self.checked.bits() >> index & 1 == 1);
        let tested =
            tested.count() + usize::from(self.checked.contains(NO_PANIC) && self.distinct() > 0);
        let nothing =
            (tested == 0 && self.extent == Extent::Exhausted).then(|| self.nothing_tested());
        CheckResult {
            findings: self.counterexamples.len(),
            tested,
            gaps: self.unfinished().into_iter().chain(self.limits()).chain(nothing).collect(),
            is_flawed: self.unsound.is_some(),
            ..CheckResult::default()
        }
    }

    fn unfinished(&self) -> Option<Gap> {
        let limit = match self.extent {
            Extent::Exhausted | Extent::AtViolation => return None,
            Extent::States => "number of states",
            Extent::Depth => "number of operations",
            Extent::Memory => "memory",
            Extent::Interrupted => "time",
        };
        let subject = format!("the steps from {}", counted(self.unexpanded, "visited state"));
        Some(Cause::Unfinished.gap(subject).in_brief(limit))
    }

    fn limits(&self) -> Vec<Gap> {
        let (halted, beyond) = (self.counts.halted, self.counts.beyond);
        let mut gaps = Vec::new();
        if halted > 0 {
            gaps.push(
                Cause::Limit
                    .gap(format!("a limit of the model cut off {}", counted(halted, "path"))),
            );
        }
        if beyond > 0 && self.is_reduced {
            let subject = format!(
                "{beyond} states were beyond the model's own bounds, and partial-order reduction may have left out \
                 paths around them"
            );
            gaps.push(Cause::Limit.gap(subject).closed_by("explore without `--por`"));
        }
        if !self.collisions.are_improbable() {
            let gap = Cause::Limit.gap("a fingerprint collision may have hidden a state");
            gaps.push(gap.closed_by("--fingerprint-bits 80"));
        }
        if !self.counts.undecided.is_empty() {
            gaps.push(Cause::Limit.gap("the checker gave up somewhere"));
        }
        gaps
    }

    fn nothing_tested(&self) -> Gap {
        if self.distinct() == 0 {
            Cause::NothingTested.gap("there is no initial state")
        } else if self.checked.is_empty() {
            Cause::NothingTested.gap("every state was visited, and nothing was checked")
        } else {
            let gap = Cause::NothingTested.gap("no state within the bounds tests an invariant");
            gap.closed_by("allow more with `--operations`")
        }
    }
}
