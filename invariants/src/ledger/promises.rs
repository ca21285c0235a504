//! Accepted writes, and which of them every replica has lost.
//!
//! Lost writes are an observation, not a violation: if every node loses its unsynced data, every copy of an entry can
//! be lost although all rules were followed.

use crate::vocabulary::{Entry, Offset, View, entry_at};

/// Accepted writes of one acks level, in acceptance order.
#[derive(Debug, Default)]
pub struct Promises {
    made: Vec<(Offset, Entry)>,
    /// The indices in `made` of writes that no replica has, in order.
    gone: Vec<u32>,
    /// Number of changes of `gone`.
    changes: u32,
}

highwater_types::clone_in_place!(Promises: copied { made, gone } cloned { changes });

impl Promises {
    /// All writes.
    #[inline]
    pub fn made(&self) -> &[(Offset, Entry)] {
        &self.made
    }

    /// Entries in no replica's log, and on no stopped node's disk. They can still reappear: from a message
    /// in flight, or from the disk of a running node that then crashes.
    pub fn gone(&self) -> impl Iterator<Item = (Offset, Entry)> {
        self.gone.iter().map(|&index| self.made[index as usize])
    }

    /// A number that changes whenever the set of lost entries does.
    #[inline]
    pub fn changes(&self) -> u32 {
        self.changes
    }

    /// Adds a write.
    pub(super) fn make<V: View>(&mut self, offset: Offset, entry: Entry, view: &V) {
        if !is_held(view, offset, entry) {
            self.gone.push(self.made.len() as u32);
            self.changes += 1;
        }
        self.made.push((offset, entry));
    }

    /// Updates the lost entries. Only entries after offset `kept` can be newly lost, and only entries after `unchanged`
    /// can reappear.
    pub(super) fn update_lost<V: View>(&mut self, view: &V, kept: usize, unchanged: usize) {
        let Self { made, gone, changes } = self;
        let before = gone.len();
        gone.retain(|&index| {
            let (offset, entry) = made[index as usize];
            offset.entries() <= unchanged || !is_held(view, offset, entry)
        });
        *changes += u32::from(gone.len() != before);
        if kept == usize::MAX {
            return;
        }
        for (index, &(offset, entry)) in (0..).zip(made.iter()) {
            if offset.entries() > kept
                && !is_held(view, offset, entry)
                && let Err(position) = gone.binary_search(&index)
            {
                gone.insert(position, index);
                *changes += 1;
            }
        }
    }

    /// Whether an entry is lost.
    #[inline]
    pub(super) fn has_lost(&self) -> bool {
        !self.gone.is_empty()
    }
}

/// Whether a replica has the entry at its offset: in its log or, if the replica is down, on disk.
#[inline]
fn is_held<V: View>(view: &V, offset: Offset, entry: Entry) -> bool {
    view.nodes().iter().any(|node| {
        let holds = |log: &[Entry]| entry_at(log, offset) == Some(entry);
        holds(view.log(node))
            || (!view.alive().contains(node) && view.durable(node).is_some_and(holds))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Ledger;
    use crate::testing::{Partition, entry, look};
    use crate::vocabulary::{AckLevel, Event, WriteId};

    const LOG: [Entry; 3] = [entry(1, 0, 0), entry(1, 0, 1), entry(1, 1, 2)];
    const OTHER: [Entry; 3] = [entry(2, 0, 7), entry(2, 0, 8), entry(2, 0, 9)];

    /// The lost entries after `changes`, and how often this set has changed. The second entry of the partition is
    /// acknowledged.
    fn gone_after(changes: &[fn(&mut Partition)]) -> (Vec<(Offset, Entry)>, u32) {
        let mut partition = Partition::with_log(&LOG, 3);
        let mut ledger = Ledger::new(&look(&partition));
        let write = WriteId(0);
        let ack = AckLevel::AllIsr;
        let accepted = true;
        let offset = Offset(2);
        let entry = LOG[1];
        let answered = Event::WriteAnswered { write, ack, accepted, offset, entry };
        ledger.record(answered, &look(&partition));
        for change in changes {
            change(&mut partition);
            ledger.record(Event::OperationEnded, &look(&partition));
            ledger.end_check();
        }
        let promises = ledger.promises(AckLevel::AllIsr).unwrap();
        (promises.gone().collect(), ledger.losses())
    }

    const LOSE: [fn(&mut Partition); 3] =
        [|it| it.crash(0, true), |it| it.crash(1, true), |it| it.crash(2, true)];

    #[test]
    fn an_acknowledged_entry_is_gone_once_the_last_copy_is() {
        let second = vec![(Offset(2), LOG[1])];
        assert_eq!(gone_after(&LOSE[..2]), (vec![], 0));
        assert_eq!(gone_after(&LOSE), (second.clone(), 1));
        // A copy must be the same entry at the same offset.
        let replace: fn(&mut Partition) = |it| it.set_log(2, &[LOG[0], LOG[2], LOG[1]]);
        assert_eq!(gone_after(&[LOSE[0], LOSE[1], replace]), (second, 1));
    }

    #[test]
    fn entries_on_a_stopped_nodes_disk_exist() {
        let sync: fn(&mut Partition) = |it| it.fsync(2);
        let cut: fn(&mut Partition) = |it| it.set_log(2, &LOG[..1]);
        let down: fn(&mut Partition) = |it| it.crash(2, false);
        let up: fn(&mut Partition) = |it| it.restart(2);
        assert_eq!(gone_after(&[sync, LOSE[0], LOSE[1], LOSE[2]]), (vec![], 0));
        assert_eq!(gone_after(&[sync, cut, down, LOSE[0], LOSE[1]]), (vec![], 0));
        let second = vec![(Offset(2), LOG[1])];
        assert_eq!(gone_after(&[sync, cut, down, LOSE[0], LOSE[1], up]), (second, 1));
    }

    #[test]
    fn restored_entries_are_not_lost() {
        let back: fn(&mut Partition) = |it| it.set_log(1, &LOG[..2]);
        assert_eq!(gone_after(&[LOSE[0], LOSE[1], LOSE[2], back]), (vec![], 2));
    }

    #[test]
    fn an_acknowledged_write_without_a_copy_is_lost() {
        let mut partition = Partition::with_log(&LOG, 3);
        partition.set_log(0, &OTHER);
        let mut ledger = Ledger::new(&look(&partition));
        for entry in [LOG[1], OTHER[1], entry(3, 0, 0)] {
            let write = WriteId(0);
            let ack = AckLevel::Leader;
            let accepted = true;
            let offset = Offset(2);
            let event = Event::WriteAnswered { write, ack, accepted, offset, entry };
            ledger.record(event, &look(&partition));
        }
        let gone: Vec<_> = ledger.promises(AckLevel::Leader).unwrap().gone().collect();
        assert_eq!(gone, [(Offset(2), entry(3, 0, 0))]);
    }
}
