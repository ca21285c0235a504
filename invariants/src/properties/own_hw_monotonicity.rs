//! `own-hw-monotonicity`: a replica's own high watermark never decreases.

use crate::InvariantId;
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::{Event, Evidence, Fact, Offset, View};

/// The high watermark known to a replica decreases only if the replica crashes and loses data.
///
/// Kafka does not guarantee this: a new leader can have a lower high watermark than its followers, which adopt it. A
/// consumer that reads from such a follower no longer sees records that it saw before.
#[derive(Debug)]
pub struct OwnHwMonotonicity;

impl Invariant for OwnHwMonotonicity {
    type Ghost = ();
    const NAME: &'static str = InvariantId::OwnHwMonotonicity.name();
    const STATEMENT: &'static str = InvariantId::OwnHwMonotonicity.statement();

    #[inline]
    fn check<V: View>(
        (): &mut (),
        ledger: &Ledger,
        event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        if !event.is_state_check() {
            return Ok(());
        }
        for node in view.nodes().iter() {
            let before = ledger.replica(node).applied_before();
            let now = view.applied_high_watermark(node);
            *tested += u64::from(before > Offset::ZERO);
            if now < before {
                return Err(Evidence::new(
                    "own-hw-went-back",
                    "{node} knew that all up to {before} is committed, and knows it only of {now} now",
                )
                .with("node", Fact::Node(node))
                .with("before", Fact::Offset(before))
                .with("now", Fact::Offset(now))
                .into());
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use crate::InvariantId;
    use crate::testing::{Partition, Run, entry};
    use crate::vocabulary::Entry;

    const LOG: [Entry; 2] = [entry(1, 0, 0), entry(1, 0, 1)];

    #[test]
    fn a_decreasing_own_hw_is_a_violation() {
        let mut run = Run::new(InvariantId::OwnHwMonotonicity, Partition::with_log(&LOG, 2));
        run.check();
        run.assert_holds();
        run.partition.apply(1, 1);
        run.check();
        run.assert_violated(
            "own-hw-went-back",
            "node-2 knew that all up to 2 is committed, and knows it only of 1 now",
        );
    }
}
