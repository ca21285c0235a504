//! The evidence of a proof, from which its verdict follows.

use super::{ProofReport, bounds_of, never_succeeded};
use crate::report::summary::unreached;
use highwater_engine::model::Checked;
use highwater_engine::result::{Cause, CheckResult, Gap};
use highwater_registry::proof::{End, Rung};

/// The most bounds that a screen lists of those that were cut short, if the first ones are among them.
const LISTED_MAX: usize = 3;

impl<M: Checked> ProofReport<'_, M> {
    /// What it has found, tested and left open.
    pub(super) fn result(&self) -> CheckResult {
        let is_proved = self.ladder.rungs[0].end == End::Proved;
        // Only within the user's own bounds must such a state exist.
        let unsatisfied =
            if self.has_own_bounds && is_proved { self.untested(true).len() } else { 0 };
        let findings = usize::from(self.ladder.counterexample.is_some()) + unsatisfied;
        let is_flawed = self.ended(End::Flawed).next().is_some();
        CheckResult {
            findings,
            tested: self.tested(),
            // A counterexample needs no caveats.
            gaps: if findings > 0 || is_flawed { Vec::new() } else { self.gaps() },
            is_flawed,
            is_interrupted: self.was_stopped,
            requires_coverage: false,
        }
    }

    fn gaps(&self) -> Vec<Gap> {
        let mut gaps: Vec<_> = self.obstacle().into_iter().collect();
        let kinds = never_succeeded(self.given()).into_iter().map(|it| format!("any {it}"));
        let unserved = Cause::NeverSucceeded.gap_of(&kinds.collect::<Vec<_>>());
        let cut_short = self.cut_short().take(self.listed());
        if self.largest().is_empty() {
            gaps.extend(cut_short.chain(unserved));
            gaps.extend(self.scope.gaps.iter().filter(|it| it.cause.decides(false)).cloned());
            return gaps;
        }
        gaps.extend(Cause::NotTested.gap_of(&self.untested(false)));
        gaps.extend(unserved);
        gaps.extend(Cause::NotChecked.gap_of(&self.not_checked()));
        let (early, late) = if self.obstacle().is_some() {
            (Some(cut_short), None)
        } else {
            (None, Some(cut_short))
        };
        gaps.extend(early.into_iter().flatten());
        gaps.extend(
            Cause::LeftOut.gap_of(&self.left_out()).map(|it| it.closed_by("`search` tests these")),
        );
        gaps.extend(self.scope.gaps.iter().cloned());
        gaps.extend(late.into_iter().flatten());
        gaps.extend(unreached(&self.situations()[2]));
        gaps
    }

    /// What keeps the rungs from being a proof.
    fn obstacle(&self) -> Option<Gap> {
        let (first, unseen) = (&self.ladder.rungs[0], self.untested(true));
        if first.end != End::Proved {
            Some(Cause::Unfinished.gap(format!("nothing is proved for {}", first.cluster)))
        } else if self.checked().is_empty() {
            Some(Cause::NothingTested.gap("no invariant was checked"))
        } else if !unseen.is_empty() {
            Some(
                Cause::Unfinished
                    .gap(format!("no state within these bounds satisfies {}", unseen.join(", "))),
            )
        } else if self.is_idle() {
            Some(Cause::NothingTested.gap("no request succeeds within these bounds"))
        } else if self.tested() == 0 {
            let gap = Cause::NothingTested.gap("no run within these bounds tests an invariant");
            let untested = gap.because(format!("untested: {}", self.untested(false).join(", ")));
            Some(untested.closed_by("add requests to `--operations`, such as `read=1`"))
        } else {
            None
        }
    }

    /// The number of rungs that were cut short and are gaps. Beside a proof, the first one shows where it ends.
    pub(super) fn listed(&self) -> usize {
        if self.obstacle().is_some() { LISTED_MAX } else { 1 }
    }

    pub(super) fn cut_short(&self) -> impl Iterator<Item = Gap> {
        let gap = |it: &Rung| {
            Cause::NotProved.gap(bounds_of(it)).because(format!("cut short: {}", self.reason(it)))
        };
        self.ended(End::CutShort).map(gap)
    }
}
