//! What a recovery has not judged, for the report of one run. A search counts it instead.

use super::situations::{OPEN_CHANGE, counter_of};
use crate::progress::report::remedy;
use crate::progress::{Reason, Recovered};
use crate::world::setup::Setup;
use highwater_base::text::lasting;
use highwater_engine::panel::{Notice, Notices};
use highwater_engine::test_scope::{NOT_JUDGED, counter_in_words};

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Unjudged {
    reason: Option<Reason>,
    has_open_change: bool,
}

impl Unjudged {
    pub(crate) const fn of(recovered: &Recovered) -> Self {
        Self { reason: recovered.unjudged(), has_open_change: recovered.has_open_change }
    }

    /// Adds its notices to those that are there.
    pub(crate) fn report(self, setup: &Setup, notices: &mut Notices) {
        let notice = |counter: &str, words| {
            let heading = lasting(counter_in_words(counter).replace("not_judged.", NOT_JUDGED));
            Notice { heading, words }
        };
        let stress =
            self.reason.map(|it| notice(counter_of(it), "this run is no test of that".into()));
        let change =
            self.has_open_change.then(|| notice(OPEN_CHANGE, remedy::of_open_change(setup)));
        if stress.is_none() && change.is_none() {
            return;
        }
        let earlier = notices.now().to_vec();
        if let Some(all) = notices.renew(u64::MAX) {
            all.extend(earlier.into_iter().chain(stress).chain(change));
        }
    }
}
