//! What the recovery of one run has not judged.

use crate::checks::{OPEN_CHANGE, counter_of, is_limit, name_of};
use crate::claims::{Reason, Spec};
use crate::progress::report::remedy;
use crate::progress::{Recovered, Timeout};
use highwater_engine::result::{Cause, Gap};
use highwater_engine::vocabulary::counters::counter_in_words;

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Unjudged {
    reason: Option<Reason>,
    /// Only a run shows which timer is too long for a load, because a role or a write may set it.
    timeout: Option<Timeout>,
    has_open_change: bool,
}

impl Unjudged {
    pub(crate) const fn of(recovered: &Recovered) -> Self {
        let Recovered { timeout, end, .. } = *recovered;
        Self { reason: recovered.unjudged(), timeout, has_open_change: end.has_open_change }
    }

    /// The counter, the cause and the remedy of each skipped check.
    fn skipped(
        self,
        spec: Spec<'_>,
    ) -> impl Iterator<Item = (&'static str, Cause, Option<String>)> {
        let stress = self.reason.map(|reason| {
            let remedy = match reason {
                Reason::LongWindow | Reason::LongLoad | Reason::SuspectedStall => {
                    self.timeout.and_then(|it| remedy::of_long_timeout(spec, it))
                }
                Reason::IdleTimer => self.timeout.and_then(|it| remedy::of_idle_timer(spec, it)),
                Reason::Saturated => remedy::of_saturation(spec),
                _ => None,
            };
            // It is the run's only test of progress.
            let cause = if is_limit(reason) { Cause::NeverJudged } else { Cause::NotJudged };
            (counter_of(reason), cause, remedy)
        });
        let change = || (OPEN_CHANGE, Cause::NotChecked, Some(remedy::of_open_change(spec)));
        stress.into_iter().chain(self.has_open_change.then(change))
    }

    /// The remedies for a search, each after the counter of such runs.
    pub(crate) fn remedies(self, spec: Spec<'_>) -> impl Iterator<Item = (&'static str, String)> {
        self.skipped(spec).filter_map(|(counter, _, remedy)| Some((counter, remedy?)))
    }

    /// The gaps of the run alone.
    pub(crate) fn gaps(self, spec: Spec<'_>) -> Vec<Gap> {
        let gap = |(counter, cause, remedy): (_, Cause, _)| Gap {
            remedy,
            ..cause.gap(counter_in_words(name_of(counter)))
        };
        self.skipped(spec).map(gap).collect()
    }
}
