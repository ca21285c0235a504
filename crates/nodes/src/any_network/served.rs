//! The kinds of requests that have succeeded in a rung.

use super::budget::Budget;
use crate::checks::Checks;
use crate::interface::step;
use crate::world::setup::Setup;
use crate::{Level, Request, Step};
use highwater_engine::model::Kind;

const NAMES: [(Kind, &str); 5] = [
    (step::WRITE, "write"),
    (step::READ, "read"),
    (step::LEADER_WRITE, "LEADER write"),
    (step::LEADER_READ, "LEADER read"),
    (step::LOCAL_READ, "LOCAL read"),
];

/// A bit for each kind.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Debug)]
pub(super) struct Served(pub u32);

impl Served {
    /// A bit for any answer with success, even if no client waits for it.
    pub(crate) const ANY: u32 = 1 << 31;

    /// Adds a request that succeeds in a step. `checks` are those before that step.
    pub(super) fn add(&mut self, request: Request, step: &Step, checks: &Checks) {
        let level = match step.request() {
            Some((asked, level)) if asked == request => level,
            _ => checks.weak_level(request),
        };
        let kind = match (request, level) {
            (Request::Write(_), None) => step::WRITE,
            (Request::Write(_), Some(_)) => step::LEADER_WRITE,
            (Request::Read(_), None) => step::READ,
            (Request::Read(_), Some(Level::Leader)) => step::LEADER_READ,
            (Request::Read(_), Some(Level::Local)) => step::LOCAL_READ,
        };
        // Only the checks of a log remember levels. Without them, a request stands for all levels.
        let knows_levels = checks.ledger().is_some();
        for (other, _) in NAMES {
            if other == kind || !knows_levels && step::class_of(other) == step::class_of(kind) {
                self.0 |= 1 << other.0;
            }
        }
    }

    /// The name of each kind within the bounds, and whether it has succeeded.
    pub(super) fn by_name(self, setup: &Setup, budget: &Budget) -> Vec<(&'static str, bool)> {
        let is_made = |kind| !step::is_weak(kind) || setup.weak.has(kind);
        let offered = NAMES.into_iter().filter(|it| is_made(it.0) && budget.offers_kind(it.0));
        offered.map(|(kind, name)| (name, self.0 >> kind.0 & 1 == 1)).collect()
    }
}
