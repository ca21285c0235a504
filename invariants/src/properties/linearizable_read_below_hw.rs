//! `linearizable-read-below-hw`: a linearizable read returns only committed data.

use crate::InvariantId;
use crate::distributed::Sight;
use crate::distributed::files::{Files, IF_COMPLETE, Read, Verdicts};
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::{Entry, Event, Evidence, Fact, KeyId, Offset, ReadLevel, ValueId, View};
use std::collections::{BTreeMap, BTreeSet};

/// A linearizable or lease read returns the last committed value of the key, and an offset that does not exceed the
/// high watermark.
///
/// Among nodes and in traces a read takes time, and a commit may overtake it. So its value may be an earlier committed
/// one; `client-linearizability` decides how much earlier.
#[derive(Debug)]
pub struct LinearizableReadBelowHw;

impl Invariant for LinearizableReadBelowHw {
    type Ghost = ();
    const NAME: &'static str = InvariantId::LinearizableReadBelowHw.name();
    const STATEMENT: &'static str = InvariantId::LinearizableReadBelowHw.statement();

    #[inline]
    fn check<V: View>(
        (): &mut (),
        ledger: &Ledger,
        event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        let Event::ReadServed { level: ReadLevel::Linearizable, node, key, value, offset } = event
        else {
            return Ok(());
        };
        *tested += 1;
        let (committed, history) = (ledger.committed().get(key), ledger.history());
        let values = |entries| latest_values(entries, key);
        let is_overtaken =
            || history.get(..offset.entries()).is_some_and(|it| values(it).next() == value);
        let evidence = match view.sight() {
            // Nodes do not say how far they have read.
            Sight::Nodes if value.is_some_and(|value| values(history).all(|it| it != value)) => {
                Evidence::new(
                    "read-not-committed",
                    "a read at {node} returned {value}, which is not committed; HW is {hw}",
                )
            }
            Sight::Whole if value != committed => not_last_committed(),
            Sight::Trace if value != committed && !is_overtaken() => not_last_committed(),
            _ if offset > view.high_watermark() => Evidence::new(
                "read-above-hw",
                "a linearizable read of {key} at {node} reported offset {offset}, above HW {hw}",
            ),
            _ => return Ok(()),
        };
        Err(evidence
            .with("node", Fact::Node(node))
            .with("key", Fact::Key(key))
            .with("value", Fact::Value(value))
            .with("committed", Fact::Value(committed))
            .with("offset", Fact::Offset(offset))
            .with("hw", Fact::Offset(view.high_watermark()))
            .into())
    }
}

/// The values of a key, the latest first.
fn latest_values(entries: &[Entry], key: KeyId) -> impl Iterator<Item = ValueId> {
    entries.iter().rev().filter(move |it| it.key() == key).map(|it| it.value())
}

#[cold]
fn not_last_committed() -> Evidence {
    Evidence::new(
        "read-not-last-committed",
        "a linearizable read of {key} at {node} returned {value}, but the last committed value is {committed}",
    )
}

const UNLESS_OTHERS_KNEW: &str = "That is a violation unless another node had committed it by then; let the node log \
    `hw` before it answers";

/// Checks the reads in several files, each against the HW in the file of its node.
pub(crate) fn check_files(files: &Files, verdicts: &mut Verdicts) {
    if files.reads.is_empty() || files.overview.cluster.lacks_hw {
        return;
    }
    let (mut values, mut offsets) = (BTreeMap::new(), BTreeSet::new());
    for (record, _) in files.claims.keys().filter_map(|&offset| files.committed(offset)) {
        let (key, value) = (record.entry.key(), record.entry.value());
        values.insert((key, record.offset), value);
        offsets.insert((key, value, record.offset));
    }
    // Where nodes have committed different records, a reader may have either.
    let is_agreed = |offset: Offset| {
        let claims = files.claims.get(&offset);
        claims.is_some_and(|all| {
            all.iter().all(|it| files.commit_of(&files.records[it.record]).is_some())
        })
    };
    let shown = (1..=u32::MAX).map(Offset).take_while(|&it| is_agreed(it)).count();
    for read @ &Read { node, key, value, end, place, own_hw, leads_in } in &files.reads {
        let at_end = values.range((key, Offset::ZERO)..=(key, end)).next_back().map(|it| *it.1);
        let later =
            |value| offsets.range((key, value, end)..=(key, value, Offset(u32::MAX))).next();
        // Unless the files have all records up to `end`, the value may be that of a missing one.
        let has_all = files.overview.is_whole || (1..=shown).contains(&end.entries());
        let is_as_told = value == at_end || !has_all;
        let needed = if is_as_told { Some(end) } else { value.and_then(later).map(|it| it.2) };
        let may_know_more = own_hw.is_none() || !files.overview.is_complete();
        let doubt = match needed.filter(|&it| it <= files.high_watermark) {
            None => (may_know_more && leads_in.is_none()).then_some(IF_COMPLETE),
            Some(needed) if own_hw.is_some_and(|hw| needed <= hw) => {
                verdicts.pass(LinearizableReadBelowHw::ID);
                continue;
            }
            Some(_) if own_hw.is_none() => continue,
            Some(needed) => (!is_first_to_know(files, read, needed)).then_some(UNLESS_OTHERS_KNEW),
        };
        let evidence = match needed {
            None => Evidence::new(
                "read-not-committed",
                "a read at {node} returned {value}, which no file shows to be committed as the last value up to {offset}, or later",
            ),
            Some(_) => Evidence::new(
                "read-above-hw",
                "a read at {node} returned {value} from its log up to {offset}, above HW {hw}",
            ),
        };
        let evidence = evidence
            .with("node", Fact::Node(node))
            .with("value", Fact::Value(value))
            .with("offset", Fact::Offset(needed.unwrap_or(end)))
            .with("hw", Fact::Offset(own_hw.unwrap_or(files.high_watermark)));
        verdicts.fail(LinearizableReadBelowHw::ID, [place; 2], evidence, doubt);
    }
}

/// Whether no node can have known of the commit at `offset` before the reader: it has written that record as the
/// leader, and no successor has committed it.
fn is_first_to_know(files: &Files, read: &Read, offset: Offset) -> bool {
    let own = read.leads_in.and_then(|epoch| files.written.get(&(epoch, offset))?.first());
    own.map(|&it| &files.records[it]).is_some_and(|it| !it.is_committed_after(it.epoch))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Partition, Run, entry, node, value};

    fn read(level: ReadLevel, value: Option<ValueId>, offset: u32) -> Event {
        Event::ReadServed { level, node: node(0), key: KeyId(0), value, offset: Offset(offset) }
    }

    fn after(event: Event) -> Run {
        let log = [entry(1, 0, 0), entry(1, 0, 1), entry(1, 0, 2)];
        let mut run = Run::new(InvariantId::LinearizableReadBelowHw, Partition::with_log(&log, 0));
        run.commit(2);
        run.tell(event);
        run
    }

    #[test]
    fn a_read_must_return_the_last_committed_value() {
        for (wrong, words) in [(Some(value(0)), "v0"), (Some(value(2)), "v2"), (None, "nothing")] {
            let words = format!(
                "a linearizable read of k0 at node-1 returned {words}, but the last committed value is v1"
            );
            let run = after(read(ReadLevel::Linearizable, wrong, 2));
            run.assert_violated("read-not-last-committed", &words);
        }
    }

    #[test]
    fn a_read_must_not_claim_an_offset_above_hw() {
        after(read(ReadLevel::Linearizable, Some(value(1)), 3)).assert_violated(
            "read-above-hw",
            "a linearizable read of k0 at node-1 reported offset 3, above HW 2",
        );
    }

    #[test]
    fn the_last_committed_value_at_or_below_hw_is_right() {
        after(read(ReadLevel::Linearizable, Some(value(1)), 2)).assert_holds();
        after(read(ReadLevel::Linearizable, Some(value(1)), 1)).assert_holds();
    }

    #[test]
    fn reads_are_compared_with_committed_history() {
        let mut run = after(Event::Ticked);
        run.partition.set_log(0, &[entry(2, 0, 7), entry(2, 0, 8)]);
        run.tell(read(ReadLevel::Linearizable, Some(value(8)), 2));
        run.assert_violated(
            "read-not-last-committed",
            "a linearizable read of k0 at node-1 returned v8, but the last committed value is v1",
        );
    }

    #[test]
    fn reads_of_other_levels_are_not_checked() {
        after(read(ReadLevel::Local, Some(value(2)), 3)).assert_untested();
        after(read(ReadLevel::Leader, Some(value(2)), 3)).assert_untested();
    }
}
