//! `hw-monotonicity`: the high watermark (HW) never goes back, neither that of the partition nor that of a replica.
//!
//! ```text
//! a leads, and commits two entries    HW 2
//! b has heard of one commit only
//! b is elected, and uses its own HW   HW 1: violated
//! ```

pub(crate) mod excuses;
pub(crate) mod files;
mod words;

use crate::invariant::{Finding, Invariant};
use crate::{Event, InvariantId, Ledger, Offset, View};

/// The partition's high watermark never decreases. A replica's applied high watermark decreases only if the replica
/// crashes and loses data.
///
/// A node or a traced process may keep its HW in memory, so any crash excuses a fall. Under the waiver `follower-hw`,
/// so does a new leader.
#[derive(Debug)]
pub struct HwMonotonicity;

impl Invariant for HwMonotonicity {
    type Ghost = ();
    const NAME: &'static str = InvariantId::HwMonotonicity.name();
    const STATEMENT: &'static str = InvariantId::HwMonotonicity.statement();
    const CHECKS_STATES: bool = true;

    #[inline]
    fn check<V: View>(
        (): &mut (),
        ledger: &Ledger,
        _event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        let (before, now) = (ledger.high_watermark(), view.high_watermark());
        if before > Offset::ZERO {
            *tested += 1;
        }
        if goes_back(before, now) {
            return Err(words::partition_went_back(before, now).into());
        }
        for node in ledger.changed().iter() {
            let before = ledger.replica(node).applied_before();
            let now = view.applied_high_watermark(node);
            if goes_back(before, now) {
                let claimed = view.claimed_high_watermark(node);
                return Err(words::replica_went_back(node, [before, now], claimed).into());
            }
        }
        Ok(())
    }
}

/// A HW may stay or advance.
#[inline]
fn goes_back(before: Offset, after: Offset) -> bool {
    after < before
}

#[cfg(test)]
mod tests;
