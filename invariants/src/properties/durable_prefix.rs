//! `durable-prefix`: the log after a power loss is a prefix of the log before.

use crate::InvariantId;
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::protocol::{ProtocolView, Reply, Request, Step};
use crate::vocabulary::{Event, Evidence, Fact, Offset, View, first_difference};

/// The durable image of a log is a prefix of the log. In `isr`, it is the whole log after a sync.
///
/// The image may be an older version of the log. Since its last truncation, the log has only grown, so every version
/// since then is a prefix of the current log.
#[derive(Debug)]
pub struct DurablePrefix;

impl Invariant for DurablePrefix {
    type Ghost = ();
    const NAME: &'static str = InvariantId::DurablePrefix.name();
    const STATEMENT: &'static str = InvariantId::DurablePrefix.statement();
    const CHECKS_STATES: bool = true;

    #[inline]
    fn check<V: View>(
        (): &mut (),
        ledger: &Ledger,
        _event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        for node in ledger.changed().iter() {
            let Some(durable) = view.durable(node).filter(|image| !image.is_empty()) else {
                continue;
            };
            *tested += 1;
            if view.is_surely_durable(node) {
                continue;
            }
            let log = view.log(node);
            let (kind, sentence) = if durable.len() > log.len() {
                (
                    "durable-image-longer-than-log",
                    "the durable image of {node} ends at {durable_end}, beyond its log, which ends at {end}",
                )
            } else if first_difference(durable, log).is_some() {
                (
                    "durable-image-not-a-prefix",
                    "the durable image of {node} differs from its log at offset {@offset}",
                )
            } else {
                continue;
            };
            let offset = first_difference(durable, log).unwrap_or(Offset(log.len() as u32 + 1));
            return Err(Evidence::new(kind, sentence)
                .with("node", Fact::Node(node))
                .with("durable_end", Fact::Count(durable.len() as u64))
                .with("end", Fact::Count(log.len() as u64))
                .with("offset", Fact::Offset(offset))
                .into());
        }
        Ok(())
    }

    #[inline(always)]
    fn check_step<V: ProtocolView>(
        (): &mut (),
        step: Step,
        view: &V,
        _tested: &mut u64,
    ) -> Result<(), Finding> {
        if let Step::Answered(Request::Sync(node), Reply::Done) = step
            && view.durable(node).is_some_and(|image| image.len() < view.log(node).len())
        {
            let sentence = "{node} has synced its log, but its durable image is shorter";
            return Err(Evidence::new("sync-incomplete", sentence)
                .with("node", Fact::Node(node))
                .into());
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use crate::InvariantId;
    use crate::testing::{Partition, Run, entry};
    use crate::vocabulary::{Entry, Fact, Offset};

    const LOG: [Entry; 3] = [entry(1, 0, 0), entry(1, 0, 1), entry(1, 0, 2)];

    fn synced() -> Run {
        let mut run = Run::new(InvariantId::DurablePrefix, Partition::with_log(&LOG[..2], 0));
        run.partition.fsync(1);
        run.check();
        run
    }

    #[test]
    fn a_durable_image_must_not_be_longer_than_the_log() {
        let mut run = synced();
        run.partition.set_log(1, &LOG[..1]);
        run.check();
        run.assert_violated(
            "durable-image-longer-than-log",
            "the durable image of node-2 ends at 2, beyond its log, which ends at 1",
        );
        // The first entry beyond the log is named.
        let evidence = &run.findings().violations[0].evidence;
        assert!(evidence.facts().contains(&("offset", Fact::Offset(Offset(2)))));
    }

    #[test]
    fn a_durable_image_must_be_a_prefix_of_the_log() {
        let mut run = synced();
        run.partition.set_log(1, &[LOG[0], entry(2, 0, 1), LOG[2]]);
        run.check();
        run.assert_violated(
            "durable-image-not-a-prefix",
            "the durable image of node-2 differs from its log at offset 2",
        );
    }

    #[test]
    fn a_log_may_grow_beyond_its_durable_copy_and_shrink_again() {
        let mut run = synced();
        run.partition.append(1, LOG[2]);
        run.check();
        run.partition.set_log(1, &LOG[..2]);
        run.check();
        run.assert_holds();
    }

    #[test]
    fn without_an_image_nothing_is_tested() {
        let mut run = Run::new(InvariantId::DurablePrefix, Partition::with_log(&LOG, 0));
        run.check();
        run.assert_untested();
        let mut run = Run::new(InvariantId::DurablePrefix, Partition::with_log(&LOG, 0));
        run.partition.fsync(1);
        run.partition.modify(|partition| partition.keeps_data = false);
        run.check();
        run.assert_untested();
    }
}
