//! `truncation-above-own-hw`: no replica truncates entries that it has served as committed.

use crate::InvariantId;
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::{Event, Evidence, Fact, Offset, View};

/// A replica truncates its log below its own high watermark only if it crashes and loses data.
///
/// A consumer may have read up to this high watermark. Kafka only logs a warning, so the invariant is checked only if
/// selected.
#[derive(Debug)]
pub struct TruncationAboveOwnHw;

impl Invariant for TruncationAboveOwnHw {
    type Ghost = ();
    const NAME: &'static str = InvariantId::TruncationAboveOwnHw.name();
    const STATEMENT: &'static str = InvariantId::TruncationAboveOwnHw.statement();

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
            let hw = ledger.replica(node).applied_before();
            let end = view.log_end_offset(node);
            *tested += u64::from(hw > Offset::ZERO);
            if end < hw {
                return Err(Evidence::new(
                    "cut-below-own-hw",
                    "{node} has cut its log to {end}, and knew that all up to {hw} is committed",
                )
                .with("node", Fact::Node(node))
                .with("end", Fact::Offset(end))
                .with("hw", Fact::Offset(hw))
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

    const LOG: [Entry; 3] = [entry(1, 0, 0), entry(1, 0, 1), entry(1, 1, 2)];

    /// A run in which all replicas know that two entries are committed.
    fn committed() -> Run {
        let partition = Partition::with_log(&LOG, 2);
        let mut run = Run::new(InvariantId::TruncationAboveOwnHw, partition);
        run.check();
        run.assert_holds();
        run
    }

    #[test]
    fn truncating_known_committed_entries_is_a_violation() {
        let mut run = committed();
        run.partition.set_log(1, &LOG[..1]);
        run.check();
        run.assert_violated(
            "cut-below-own-hw",
            "node-2 has cut its log to 1, and knew that all up to 2 is committed",
        );
    }

    #[test]
    fn uncommitted_entries_may_be_truncated() {
        let mut run = committed();
        run.partition.set_log(1, &LOG[..2]);
        run.check();
        run.assert_holds();
        assert!(run.tested() > 0);
    }
}
