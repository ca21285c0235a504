//! The evidence of an exploration, from which its verdict follows.

use super::ExploreReport;
use highwater_engine::explore::Extent;
use highwater_engine::model::Checked;
use highwater_engine::result::{Cause, CheckResult, Gap};

impl<M: Checked> ExploreReport<'_, M> {
    /// What it has found, tested and left open.
    pub(crate) fn result(&self) -> CheckResult {
        let mut result = self.explored.result();
        result.findings += self.never_seen().len();
        result.is_interrupted = self.was_stopped && self.explored.extent == Extent::Interrupted;
        result
            .gaps
            .extend([self.overlooked(), self.unseen(), self.all_refused()].into_iter().flatten());
        let if_reduced = |gap: Gap| Gap {
            reason: self.explored.is_reduced.then(|| "or only in orders that --por skips".into()),
            ..gap
        };
        let undecided = Cause::Limit.gap_of(&self.undecided());
        let of_checks = [
            Cause::NeverSatisfied.gap_of(&self.never_seen()),
            Cause::NotTested.gap_of(&self.not_tested()).map(if_reduced),
            undecided.map(|it| it.because("a limit of the checker was reached")),
            Cause::NotChecked.gap_of(&self.not_checked()),
            Cause::NeverApplied.gap_of(&self.never_applied()).map(if_reduced),
        ];
        result.gaps.extend(of_checks.into_iter().flatten());
        // A counterexample needs no more caveats.
        if result.findings == 0 {
            result.gaps.extend(self.exclusions());
        }
        result
    }

    fn all_refused(&self) -> Option<Gap> {
        let explored = &self.explored;
        let is_so = explored.extent == Extent::Exhausted
            && explored.generated() > explored.distinct()
            && explored.counts.applied.iter().all(|&times| times == 0);
        is_so.then(|| {
            let gap = Cause::NothingTested.gap("every operation was refused");
            gap.closed_by("allow more with `--operations`")
        })
    }

    fn overlooked(&self) -> Option<Gap> {
        Some(Cause::Limit.gap(format!(
            "states that differ only in {} count as one, so some may have been missed, and their number depends on \
             the order of the search",
            self.overlooks()?
        )))
    }

    /// The gap of the reachability properties that may hold in a state that was not visited.
    fn unseen(&self) -> Option<Gap> {
        let names = self.not_seen().join(", ");
        let is_open = self.explored.extent == Extent::Exhausted && self.never_seen().is_empty();
        (is_open && !names.is_empty()).then(|| {
            Cause::Limit
                .gap(format!("{names} was not seen, and may be beyond the bounds of the model"))
        })
    }

    /// What the options and the model exclude.
    fn exclusions(&self) -> impl Iterator<Item = Gap> {
        let skipped = Cause::LeftOut
            .gap_of(&self.skipped())
            .map(|it| it.closed_by("omit `--no-second-phase`"));
        let names = self.left_out();
        let left_out =
            Cause::LeftOut.gap_of(&names).map(|it| it.closed_by("add them to `--operations`"));
        let beyond = Some(self.explored.counts.beyond).filter(|&it| it > 0).map(|beyond| {
            let gap =
                Cause::LeftOut.gap(format!("{beyond} successors beyond the model's own bounds"));
            gap.because("checked, but not expanded")
        });
        skipped.into_iter().chain(left_out).chain(self.scope.gaps.iter().cloned()).chain(beyond)
    }
}
