//! `hw-within-isr`: every in-sync replica has all committed entries.

pub(crate) mod files;

use crate::InvariantId;
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::{Event, Evidence, Fact, Offset, View, entry_at};

/// The high watermark does not exceed the log end of any live ISR member. In a trace, a member may lack
/// entries that it has lost in a crash: no other node can know.
#[derive(Debug)]
pub struct HwWithinIsr;

impl Invariant for HwWithinIsr {
    type Ghost = ();
    const NAME: &'static str = InvariantId::HwWithinIsr.name();
    const STATEMENT: &'static str = InvariantId::HwWithinIsr.statement();
    const CHECKS_STATES: bool = true;

    #[inline]
    fn check<V: View>(
        (): &mut (),
        ledger: &Ledger,
        _event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        let high_watermark = view.high_watermark();
        if high_watermark == Offset::ZERO {
            return Ok(());
        }
        for member in view.live_isr().iter() {
            *tested += 1;
            // A node that had the last committed entry had all of them.
            let has_lost_it = || {
                let lost = view.commits().zip(entry_at(ledger.history(), high_watermark));
                lost.is_some_and(|(commits, last)| commits.has_lost(member, high_watermark, last))
            };
            if view.log_end_offset(member) < high_watermark && !has_lost_it() {
                return Err(Evidence::new(
                    "isr-member-behind-hw",
                    "{member} is alive and in the ISR, but its log ends at {end}, below HW {hw}",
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
    use crate::testing::{Partition, Run, entry, nodes};

    fn committed(offset: u32) -> Run {
        let log = [entry(1, 0, 0), entry(1, 0, 1)];
        Run::new(InvariantId::HwWithinIsr, Partition::with_log(&log, offset))
    }

    #[test]
    fn every_live_isr_member_must_reach_hw() {
        let mut run = committed(2);
        run.partition.set_log(1, &[entry(1, 0, 0)]);
        run.check();
        run.assert_violated(
            "isr-member-behind-hw",
            "node-2 is alive and in the ISR, but its log ends at 1, below HW 2",
        );
    }

    #[test]
    fn a_violation_in_the_initial_state_is_found() {
        let mut partition = Partition::with_log(&[entry(1, 0, 0)], 1);
        partition.set_high_watermark(2);
        let mut run = Run::new(InvariantId::HwWithinIsr, partition);
        run.check();
        run.assert_violated(
            "isr-member-behind-hw",
            "node-1 is alive and in the ISR, but its log ends at 1, below HW 2",
        );
    }

    #[test]
    fn crashed_nodes_and_non_members_may_lag() {
        let mut run = committed(2);
        run.partition.set_log(1, &[]);
        run.partition.set_isr(nodes([0, 2]));
        run.partition.crash(2, true);
        run.partition.set_isr(nodes([0, 2]));
        run.check();
        run.assert_holds();
        assert_eq!(run.tested(), 1);
    }

    #[test]
    fn before_anything_is_committed_nothing_is_tested() {
        let mut run = committed(0);
        run.check();
        run.assert_untested();
    }
}
