//! `epoch-order`: epochs never decrease, and an epoch and an offset identify an entry.

use crate::InvariantId;
use crate::distributed::Sight;
use crate::distributed::files::{Files, Record, Tally, UNLESS_CRASHED};
use crate::invariant::{Finding, Invariant};
use crate::ledger::{Ledger, LogChange};
use crate::vocabulary::{Entry, Event, Evidence, Fact, Log, NodeId, Offset, View};
use highwater_types::Stamped;
use highwater_types::canonical::{Canonical, Sink};
use std::ops::Range;

/// Epochs never decrease along a log. One (epoch, offset) identifies one entry in the whole history.
///
/// Among nodes and in traces, an entry that is uncommitted and in no log any more gives up its name: a leader that loses
/// an entry which nobody has seen may go on in its epoch.
#[derive(Debug)]
pub struct EpochOrder;

/// The entry for each (epoch, offset) on any replica so far.
#[derive(Debug, Default)]
pub struct NamedEntries {
    /// At each offset, the entry with the earliest epoch. This is sufficient until a log is rewritten.
    first: Log,
    /// Entries with later epochs, sorted by (offset, epoch).
    others: Vec<(Offset, Entry)>,
}

highwater_types::clone_in_place!(NamedEntries: copied { first, others } cloned {});

impl Canonical for NamedEntries {
    fn encode(&self, sink: &mut impl Sink) {
        self.first.encode(sink);
        sink.word(self.others.len() as u64);
        for (offset, entry) in &self.others {
            sink.word(u64::from(offset.0));
            sink.entry(*entry);
        }
    }
}

impl NamedEntries {
    /// Notes that `entry` is at `offset`. If another entry of the same epoch was there before, returns that one.
    #[inline]
    fn name(known: &mut Stamped<Self>, offset: Offset, entry: Entry) -> Option<Entry> {
        let index = offset.entries() - 1;
        match known.first.get(index).copied() {
            None => {
                // Logs have no gaps, and are read from the start.
                known.first.push(entry);
                None
            }
            Some(first) if first == entry => None,
            Some(first) if first.leader_epoch() == entry.leader_epoch() => Some(first),
            Some(first) => {
                // The ghost state must not depend on the order in which the two entries were observed.
                let is_earlier = entry.leader_epoch() < first.leader_epoch();
                let (earlier, later) = if is_earlier { (entry, first) } else { (first, entry) };
                known.first[index] = earlier;
                known.name_other(offset, later)
            }
        }
    }

    /// Checks the entries of a log in `range`.
    #[inline]
    fn follow(
        known: &mut Stamped<Self>,
        node: NodeId,
        range: Range<usize>,
        at: impl Fn(usize) -> Option<Entry>,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        let mut before = range.start.checked_sub(1).and_then(&at);
        for index in range {
            let Some(entry) = at(index) else { break };
            *tested += 1;
            let offset = Offset(index as u32 + 1);
            if let Some(before) = before
                && before.leader_epoch() > entry.leader_epoch()
            {
                return Err(epoch_decreased(node, offset, before, entry));
            }
            if let Some(other) = Self::name(known, offset, entry) {
                return Err(two_entries(node, offset, other, entry));
            }
            before = Some(entry);
        }
        Ok(())
    }

    fn name_other(&mut self, offset: Offset, entry: Entry) -> Option<Entry> {
        let key = |&(at, other): &(Offset, Entry)| (at, other.leader_epoch());
        match self.others.binary_search_by_key(&(offset, entry.leader_epoch()), key) {
            Ok(found) => Some(self.others[found].1).filter(|&other| other != entry),
            Err(gap) => {
                self.others.insert(gap, (offset, entry));
                None
            }
        }
    }
}

impl Invariant for EpochOrder {
    type Ghost = Stamped<NamedEntries>;
    const NAME: &'static str = InvariantId::EpochOrder.name();
    const STATEMENT: &'static str = InvariantId::EpochOrder.statement();
    const CHECKS_STATES: bool = true;

    #[inline]
    fn check<V: View>(
        ghost: &mut Stamped<NamedEntries>,
        ledger: &Ledger,
        _event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        if !view.has_entry_epochs() {
            return Ok(());
        }
        for node in ledger.changed().iter() {
            let log = view.log(node);
            if let Some(from) = ledger.replica(node).log_change().first_changed() {
                let entry = |index: usize| log.get(index).copied();
                NamedEntries::follow(ghost, node, from..log.len(), entry, tested)?;
            } else if log.is_empty() {
                // The model may pack its logs. Packed logs are short, so they are checked in full.
                let end = view.log_end_offset(node).entries();
                let entry = |index| view.entry(node, Offset(index as u32 + 1));
                NamedEntries::follow(ghost, node, 0..end, entry, tested)?;
            }
        }
        let is_rewritten =
            |node| matches!(ledger.replica(node).log_change(), LogChange::Rewritten { .. });
        if view.sight() != Sight::Whole && ledger.changed().iter().any(is_rewritten) {
            *ghost = Stamped::default();
            for log in view.nodes().iter().map(|node| view.log(node)).chain([ledger.history()]) {
                for (&entry, offset) in log.iter().zip(1..) {
                    NamedEntries::name(ghost, Offset(offset), entry);
                }
            }
        }
        Ok(())
    }
}

/// Checks several files. A record gives up its name if the only node that has had it has lost it in a crash.
pub(crate) fn check_files(files: &Files, tally: &mut Tally) {
    let is_forgotten = |record: &Record| {
        record.copies.len() == 1
            && record.losers == record.copies
            && record.keepers.is_empty()
            && files.commit_of(record).is_none()
    };
    for records in files.written.values() {
        let mut records =
            records.iter().map(|&it| &files.records[it]).filter(|it| !is_forgotten(it));
        let Some(first) = records.next() else { continue };
        let Some(other) = records.next() else {
            tally.tested[EpochOrder::ID.index()] += first.copies.len() as u64;
            continue;
        };
        let sentence = "offset {@offset} is {entry}, and {other}";
        let evidence = Evidence::new("epoch-and-offset-name-two-entries", sentence)
            .with("offset", Fact::Offset(first.offset))
            .with("entry", Fact::Entry(Some(other.entry)))
            .with("other", Fact::Entry(Some(first.entry)));
        let may_be_lost = |record: &Record| {
            record.copies.len() == 1
                && record.keepers.is_empty()
                && record
                    .copies
                    .iter()
                    .all(|node| files.overview.unseen_crashes(record.place.0, node) > 0)
        };
        let doubt = (may_be_lost(first) || may_be_lost(other)).then_some(UNLESS_CRASHED);
        tally.fail(EpochOrder::ID, [other.place, first.place], evidence, doubt);
    }
}

#[cold]
fn epoch_decreased(node: NodeId, offset: Offset, before: Entry, entry: Entry) -> Finding {
    Evidence::new(
        "epoch-decreased-in-log",
        "in the log of {node}, {entry} at offset {@offset} follows {before}, of a later epoch",
    )
    .with("node", Fact::Node(node))
    .with("offset", Fact::Offset(offset))
    .with("before", Fact::Entry(Some(before)))
    .with("entry", Fact::Entry(Some(entry)))
    .into()
}

#[cold]
fn two_entries(node: NodeId, offset: Offset, other: Entry, entry: Entry) -> Finding {
    Evidence::new(
        "epoch-and-offset-name-two-entries",
        "{node} has {entry} at offset {@offset}, where the same epoch already wrote {other}",
    )
    .with("node", Fact::Node(node))
    .with("offset", Fact::Offset(offset))
    .with("other", Fact::Entry(Some(other)))
    .with("entry", Fact::Entry(Some(entry)))
    .into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Dice, Partition, Run, entry};
    use std::collections::HashMap;

    #[test]
    fn epochs_must_not_decrease_along_a_log() {
        let mut run = Run::new(InvariantId::EpochOrder, Partition::of(3));
        run.partition.append(1, entry(2, 0, 0));
        run.check();
        run.assert_holds();
        run.partition.append(1, entry(1, 0, 1));
        run.check();
        run.assert_violated(
            "epoch-decreased-in-log",
            "in the log of node-2, k0=v1 of epoch 1 at offset 2 follows k0=v0 of epoch 2, of a later epoch",
        );
    }

    #[test]
    fn an_epoch_and_an_offset_must_name_one_entry() {
        let words = "node-3 has k0=v1 of epoch 2 at offset 1, where the same epoch already wrote k0=v0 of epoch 2";
        let mut run = Run::new(InvariantId::EpochOrder, Partition::of(3));
        run.partition.append(0, entry(2, 0, 0));
        run.check();
        run.partition.append(2, entry(2, 0, 1));
        run.check();
        run.assert_violated("epoch-and-offset-name-two-entries", words);
    }

    #[test]
    fn writes_of_equal_values_are_different_entries() {
        use crate::vocabulary::WriteId;
        let [first, second] = [WriteId(0), WriteId(3)].map(|write| entry(2, 0, 0).of_write(write));
        let mut run = Run::new(InvariantId::EpochOrder, Partition::of(3));
        run.partition.append(0, first);
        run.partition.append(1, first);
        run.check();
        run.assert_holds();
        run.partition.append(2, second);
        run.check();
        run.assert_violated(
            "epoch-and-offset-name-two-entries",
            "node-3 has k0=v0 of epoch 2 (write 4) at offset 1, where the same epoch already wrote k0=v0 of epoch 2 (write 1)",
        );
    }

    #[test]
    fn a_removed_middle_entry_is_remembered() {
        let words = "node-3 has k0=v9 of epoch 2 at offset 1, where the same epoch already wrote k0=v2 of epoch 2";
        for epochs in [[1, 2, 3], [3, 2, 1], [2, 3, 1], [2, 1, 3], [1, 3, 2], [3, 1, 2]] {
            let mut run = Run::new(InvariantId::EpochOrder, Partition::of(3));
            for epoch in epochs {
                run.partition.set_log(0, &[entry(epoch, 0, epoch as usize)]);
                run.check();
            }
            run.partition.set_log(0, &[]);
            run.check();
            run.assert_holds();
            run.partition.append(2, entry(2, 0, 9));
            run.check();
            run.assert_violated("epoch-and-offset-name-two-entries", words);
        }
    }

    #[test]
    fn an_existing_partition_is_checked_from_the_start() {
        let mut partition = Partition::with_log(&[entry(1, 0, 0), entry(1, 0, 1)], 2);
        partition.set_log(2, &[]);
        let mut run = Run::new(InvariantId::EpochOrder, partition);
        run.partition.append(0, entry(1, 0, 2));
        run.check();
        run.partition.set_log(2, &[entry(1, 0, 0), entry(1, 0, 1), entry(1, 0, 2)]);
        run.check();
        run.assert_holds();
        run.partition.set_log(2, &[entry(1, 0, 0), entry(1, 0, 5)]);
        run.check();
        run.assert_violated(
            "epoch-and-offset-name-two-entries",
            "node-3 has k0=v5 of epoch 1 at offset 2, where the same epoch already wrote k0=v1 of epoch 1",
        );
    }

    #[test]
    fn named_entries_agree_with_a_simple_map() {
        let mut violated = 0;
        for seed in 0..2000 {
            let mut dice = Dice(seed);
            let mut run = Run::new(InvariantId::EpochOrder, Partition::of(3));
            let mut seen = HashMap::new();
            for _ in 0..20 {
                let index = dice.below(3);
                let mut log = run.partition.replicas[index].log.clone();
                log.truncate(dice.below(6));
                let last = log.last().map_or(1, |entry| entry.leader_epoch().0);
                let value = usize::from(dice.one_in(40));
                let base = if dice.one_in(40) { 1 } else { last };
                log.push(entry(base + dice.below(2) as u32, 0, value));
                run.partition.set_log(index, &log);
                run.check();
                let in_order = log.is_sorted_by_key(|entry| entry.leader_epoch());
                let mut has_one_name = true;
                for (offset, &entry) in log.iter().enumerate() {
                    let named = *seen.entry((offset, entry.leader_epoch())).or_insert(entry);
                    has_one_name &= named == entry;
                }
                let holds = run.findings().violations.is_empty();
                assert_eq!(holds, in_order && has_one_name, "seed {seed}");
                if !holds {
                    violated += 1;
                    break;
                }
            }
        }
        assert!((200..1800).contains(&violated), "{violated} of 2000 say little");
    }

    #[test]
    fn empty_logs_test_nothing() {
        let mut run = Run::new(InvariantId::EpochOrder, Partition::of(3));
        run.check();
        run.assert_untested();
    }

    /// Ghost state is part of a state's identity, so it must not depend on the order of observations.
    #[test]
    fn epochs_are_encoded_in_ascending_order() {
        let entries = [entry(1, 0, 0), entry(2, 0, 1), entry(3, 0, 2)];
        let mut encodings = Vec::new();
        for order in [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]] {
            let mut named = Stamped::default();
            for index in order {
                assert_eq!(NamedEntries::name(&mut named, Offset(1), entries[index]), None);
            }
            assert_eq!(named.first.as_slice(), [entries[0]]);
            assert_eq!(named.others.as_slice(), [(Offset(1), entries[1]), (Offset(1), entries[2])]);
            let mut words: Vec<u64> = Vec::new();
            named.encode(&mut words);
            encodings.push(words);
        }
        assert!(encodings.iter().all(|words| *words == encodings[0]), "{encodings:?}");
    }
}
