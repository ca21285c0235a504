//! What the nodes at a gray failure owe their clients.
//!
//! A protocol may replace a leader at a broken link, or keep it. So such a node counts as faulty, except while it leads.

use crate::Id;
use crate::claims::stress::NodeFault;
use crate::progress::driver::Driver;
use highwater_engine::collections::Set;

#[derive(Clone, Copy, Default)]
pub(super) struct Duties {
    /// The nodes that need not catch up, or answer.
    pub exempt: Set<Id>,
    /// Those of them that clients try all the same, because no view shows who leads.
    pub tried: Set<Id>,
}

impl Duties {
    pub(super) fn of(driver: &Driver<'_>) -> Self {
        let outage = driver.outage();
        let gray = outage.gray();
        let mut exempt = outage.nodes() | gray;
        if gray.is_empty() {
            return Self { exempt, tried: gray };
        }
        let Some(leader) = driver.shown_leader() else { return Self { exempt, tried: gray } };
        if outage.of(leader).is_some_and(NodeFault::hears_no_replica) {
            exempt = Id::all(driver.simulator.nodes).collect();
        }
        if gray.contains(&leader) {
            exempt.remove(&leader);
        }
        Self { exempt, tried: Set::new() }
    }

    /// The nodes that are tried, and have let a client wait for these ticks. Clients then move on.
    pub(super) fn silent(self, driver: &Driver<'_>, ticks: u64) -> Set<Id> {
        if self.tried.is_empty() {
            return self.tried;
        }
        let overdue =
            driver.requests().awaited().filter(|it| driver.now() >= it.waits_since + ticks);
        overdue.map(|it| it.node).collect::<Set<_>>() & self.tried
    }
}
