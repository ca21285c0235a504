//! `repeatable-reads`: a record that was read stays readable.

use crate::InvariantId;
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::{Entry, Event, Evidence, Fact, Offset, View};
use highwater_types::canonical::{Canonical, Sink};

/// A record that a consumer has read at an offset stays there, on every replica.
///
/// Replicas serve consumers up to their own high watermark (KIP-392). A read can happen at any time, so everything
/// readable counts as read.
#[derive(Debug)]
pub struct RepeatableReads;

/// The first readable entry at each offset.
#[derive(Clone, Debug, Default)]
pub struct Readable(Vec<Entry>);

impl Canonical for Readable {
    fn encode(&self, sink: &mut impl Sink) {
        self.0.as_slice().encode(sink);
    }
}

impl Invariant for RepeatableReads {
    type Ghost = Readable;
    const NAME: &'static str = InvariantId::RepeatableReads.name();
    const STATEMENT: &'static str = InvariantId::RepeatableReads.statement();

    #[inline]
    fn check<V: View>(
        Readable(read): &mut Readable,
        _ledger: &Ledger,
        event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        if !event.is_state_check() {
            return Ok(());
        }
        for node in view.nodes().iter() {
            let end = view.applied_high_watermark(node).min(view.log_end_offset(node));
            for offset in (1..=end.0).map(Offset) {
                // Every offset up to the end has an entry.
                let Some(now) = view.entry(node, offset) else { continue };
                match read.get(offset.entries() - 1) {
                    None => read.push(now),
                    Some(&before) if before == now => *tested += 1,
                    Some(&before) => {
                        return Err(Evidence::new(
                            "read-otherwise",
                            "a consumer reads {now} at offset {@offset} of {node}, where {before} could be read before",
                        )
                        .with("now", Fact::Entry(Some(now)))
                        .with("offset", Fact::Offset(offset))
                        .with("node", Fact::Node(node))
                        .with("before", Fact::Entry(Some(before)))
                        .into());
                    }
                }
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

    /// A run in which every replica has made one of two entries readable.
    fn read() -> Run {
        let mut run = Run::new(InvariantId::RepeatableReads, Partition::with_log(&LOG, 1));
        run.check();
        run.assert_holds();
        run
    }

    #[test]
    fn replacing_a_readable_entry_is_a_violation() {
        let mut run = read();
        run.partition.set_log(1, &[entry(2, 0, 2)]);
        run.check();
        run.assert_violated(
            "read-otherwise",
            "a consumer reads k0=v2 of epoch 2 at offset 1 of node-2, where k0=v0 of epoch 1 could be read before",
        );
    }

    #[test]
    fn unreadable_entries_may_be_replaced() {
        let mut run = read();
        run.partition.set_log(1, &[LOG[0], entry(2, 0, 2)]);
        run.check();
        run.assert_holds();
        assert!(run.tested() > 0);
    }
}
