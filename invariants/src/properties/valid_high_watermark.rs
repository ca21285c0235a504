//! `valid-high-watermark`: `ValidHighWatermark` of `AsyncIsr.tla` (hachikuji/kafka-specification).

use crate::InvariantId;
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::{Event, Evidence, Fact, Offset, View};

/// The log of every member of the controller's ISR reaches the leader's high watermark.
#[derive(Debug)]
pub struct ValidHighWatermark;

impl Invariant for ValidHighWatermark {
    type Ghost = ();
    const NAME: &'static str = InvariantId::ValidHighWatermark.name();
    const STATEMENT: &'static str = InvariantId::ValidHighWatermark.statement();

    #[inline]
    fn check<V: View>(
        (): &mut (),
        _ledger: &Ledger,
        _event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        let high_watermark = view.high_watermark();
        if high_watermark == Offset::ZERO {
            return Ok(());
        }
        for member in view.isr().iter() {
            *tested += 1;
            if view.log_end_offset(member) < high_watermark {
                return Err(Evidence::new(
                    "isr-member-below-hw",
                    "the leader's HW is {hw}, but {member}, a member of the controller's ISR, ends at {end}",
                )
                .with("member", Fact::Node(member))
                .with("end", Fact::Offset(view.log_end_offset(member)))
                .with("hw", Fact::Offset(high_watermark))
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
    fn an_isr_member_below_hw_is_a_violation() {
        let mut run = Run::new(InvariantId::ValidHighWatermark, Partition::with_log(&LOG, 2));
        run.check();
        run.assert_holds();
        assert_eq!(run.tested(), 3);
        run.partition.set_log(1, &LOG[..1]);
        run.check();
        run.assert_violated(
            "isr-member-below-hw",
            "the leader's HW is 2, but node-2, a member of the controller's ISR, ends at 1",
        );
    }

    #[test]
    fn before_anything_is_committed_nothing_is_tested() {
        let mut run = Run::new(InvariantId::ValidHighWatermark, Partition::with_log(&LOG, 0));
        run.partition.set_log(1, &[]);
        run.check();
        run.assert_untested();
    }
}
