//! Ghost state: committed entries and acknowledged writes, and the last observation of each replica.
//!
//! The ledger receives every event before the invariants do. Its content is part of a state's identity: partitions with
//! the same replicas but different commitments are different states.

mod promises;
mod shadow;

pub use promises::Promises;
pub(crate) use shadow::{LogChange, Shadow};

use crate::vocabulary::{
    AckLevel, Entry, Event, Log, NodeId, NodeSet, Offset, Renaming, Table, View, is_prefix,
};
use highwater_types::Stamped;
use highwater_types::canonical::{Canonical, Sink};

/// The committed entries and acknowledged writes of a partition, and its last observation.
#[derive(Debug)]
pub struct Ledger {
    /// Few operations change it, so it is copied only when changed.
    commitments: Stamped<Commitments>,
    served_at_last: Option<bool>,
    high_watermark: Offset,
    alive: NodeSet,
    changed: NodeSet,
    /// On the heap, so that moving a checker does not copy them.
    replicas: Vec<Stamped<Shadow>>,
    revision: Option<u64>,
}

highwater_types::clone_in_place!(Ledger:
    copied {} each { replicas } cloned { commitments, served_at_last, high_watermark, alive, changed, revision });

/// Committed entries and acknowledged writes.
#[derive(Debug, Default)]
struct Commitments {
    history: Log,
    committed: Table,
    acknowledged: Promises,
    accepted_by_leader: Promises,
}

highwater_types::clone_in_place!(Commitments:
    copied { history }
    cloned { committed, acknowledged, accepted_by_leader });

impl Ledger {
    /// A ledger that starts with the partition in `view`.
    pub fn new<V: View>(view: &V) -> Self {
        let mut ledger = Self {
            commitments: Stamped::default(),
            served_at_last: None,
            high_watermark: Offset::ZERO,
            alive: view.alive(),
            changed: NodeSet::EMPTY,
            replicas: view
                .nodes()
                .iter()
                .map(|node| Stamped::new(Shadow::unseen(view, node)))
                .collect(),
            revision: None,
        };
        ledger.commit(view);
        ledger
    }

    /// The committed history: the entry at each offset when the high watermark first reached it.
    pub fn history(&self) -> &[Entry] {
        &self.commitments.history
    }

    /// The key-value data after the committed history.
    pub fn committed(&self) -> &Table {
        &self.commitments.committed
    }

    /// Every accepted `ALL_ISR` write, in the order of acceptance.
    #[inline]
    pub fn acknowledged(&self) -> &[(Offset, Entry)] {
        self.commitments.acknowledged.made()
    }

    /// The accepted writes of an ack level, including lost ones. `None` for levels without a guarantee.
    pub fn promises(&self, level: AckLevel) -> Option<&Promises> {
        match level {
            AckLevel::AllIsr => Some(&self.commitments.acknowledged),
            AckLevel::Leader => Some(&self.commitments.accepted_by_leader),
            AckLevel::None | AckLevel::Quorum => None,
        }
    }

    /// Every accepted `LEADER` write, in the order of acceptance.
    #[inline]
    pub(crate) fn accepted_by_leader(&self) -> &[(Offset, Entry)] {
        self.commitments.accepted_by_leader.made()
    }

    /// A number that changes whenever an accepted write is lost or found again.
    #[inline]
    pub fn losses(&self) -> u32 {
        self.commitments
            .acknowledged
            .changes()
            .wrapping_add(self.commitments.accepted_by_leader.changes())
    }

    /// Whether an `ALL_ISR` write was accepted after faults had stopped; `None` before recovery has ended.
    pub fn served_at_last(&self) -> Option<bool> {
        self.served_at_last
    }

    /// The highest high watermark so far, including the current event.
    pub fn high_watermark(&self) -> Offset {
        self.high_watermark
    }

    /// The replicas that may have changed since the previous state check.
    #[inline]
    pub fn changed(&self) -> NodeSet {
        self.changed
    }

    /// The observations of `node` at this check and the previous one.
    #[inline]
    pub fn replica(&self, node: NodeId) -> &Shadow {
        &self.replicas[node.index()]
    }

    /// Whether some committed entry is in no replica's log. Logs of stopped nodes count.
    pub fn has_lost_an_entry<V: View>(&self, view: &V) -> bool {
        let has_all = |node| self.is_history_in(view.log(node));
        !view.nodes().iter().any(has_all)
            && (0..self.commitments.history.len()).any(|index| {
                view.nodes()
                    .iter()
                    .all(|node| view.log(node).get(index) != Some(&self.commitments.history[index]))
            })
    }

    /// Whether anything that `view` shows may have changed since the last state check.
    #[inline]
    pub(crate) fn may_have_changed<V: View>(&self, view: &V) -> bool {
        self.revision.is_none() || self.revision != view.revision()
    }

    /// Records `event`, before the invariants are checked.
    #[expect(clippy::inline_always, reason = "see `Checker::observe`")]
    #[inline(always)]
    pub(crate) fn record<V: View>(&mut self, event: Event, view: &V) {
        self.commit(view);
        match event {
            Event::WriteAnswered { accepted: true, ack, offset, entry, .. } => {
                let promises = match ack {
                    AckLevel::AllIsr => &mut self.commitments.acknowledged,
                    AckLevel::Leader => &mut self.commitments.accepted_by_leader,
                    AckLevel::None | AckLevel::Quorum => return,
                };
                promises.make(offset, entry, view);
                // Forces the next state check, even if nothing else changes.
                self.revision = None;
            }
            Event::Crashed { node, lost_unfsynced: true } => {
                self.replicas[node.index()].note_loss(view, node);
            }
            Event::RecoveryEnded { write_accepted, .. } => {
                self.served_at_last = Some(write_accepted);
                self.observe(view);
            }
            _ if event.is_state_check() => self.observe(view),
            _ => {}
        }
    }

    #[inline]
    fn commit<V: View>(&mut self, view: &V) {
        let high_watermark = view.high_watermark();
        self.high_watermark = self.high_watermark.max(high_watermark);
        if high_watermark.entries() > self.commitments.history.len() {
            self.extend_history(view);
        }
    }

    /// Extends the committed history up to the high watermark.
    #[inline(never)]
    fn extend_history<V: View>(&mut self, view: &V) {
        let high_watermark = view.high_watermark();
        let Some(witness) = view.witness() else { return };
        let log = view.log(witness);
        let end = high_watermark.entries().min(log.len());
        if let Some(fresh) = log.get(self.commitments.history.len()..end) {
            self.commitments.committed.apply_all(fresh);
            self.commitments.history.extend_from_slice(fresh);
        }
    }

    fn observe<V: View>(&mut self, view: &V) {
        for node in view.nodes().iter() {
            let replica = &mut self.replicas[node.index()];
            if replica.may_have_changed(view, node) {
                replica.observe(view, node);
                self.changed.insert(node);
            }
        }
        self.update_lost(view);
        self.revision = view.revision();
    }

    /// Updates the set of lost entries. A copy counts if it is in a log, or on the disk of a stopped node. So copies
    /// can disappear when a log is rewritten or a node restarts, and reappear when a log changes or a node stops.
    #[inline]
    fn update_lost<V: View>(&mut self, view: &V) {
        let mut kept = usize::MAX;
        let mut unchanged = usize::MAX;
        for node in self.changed.iter() {
            let replica = self.replica(node);
            if let Some(from) = replica.log_change().first_changed() {
                unchanged = unchanged.min(from);
            }
            if let LogChange::Rewritten { from } = replica.log_change() {
                kept = kept.min(from);
            }
        }
        if view.alive() != self.alive {
            kept = 0;
            unchanged = 0;
            self.alive = view.alive();
        }
        let Commitments { acknowledged, accepted_by_leader, .. } = &*self.commitments;
        let are_none = acknowledged.made().is_empty() && accepted_by_leader.made().is_empty();
        let has_lost = acknowledged.has_lost() || accepted_by_leader.has_lost();
        if !are_none && (kept < usize::MAX || has_lost) {
            let Commitments { acknowledged, accepted_by_leader, .. } = &mut *self.commitments;
            acknowledged.update_lost(view, kept, unchanged);
            accepted_by_leader.update_lost(view, kept, unchanged);
        }
    }

    /// Makes the checked state the previous one.
    #[inline]
    pub(crate) fn end_check(&mut self) {
        self.changed = NodeSet::EMPTY;
        for replica in self.replicas.iter_mut().filter(|replica| replica.has_changes()) {
            replica.end_check();
        }
    }

    /// Whether `log` starts with the whole committed history.
    #[inline]
    pub(crate) fn is_history_in(&self, log: &[Entry]) -> bool {
        is_prefix(&self.commitments.history, log)
    }
}

impl Canonical for Ledger {
    fn encode(&self, sink: &mut impl Sink) {
        self.encode_in_order(self.replicas.iter(), sink);
    }
}

impl Canonical for Commitments {
    /// Omits the accepted `LEADER` writes, which only some invariants use.
    fn encode(&self, sink: &mut impl Sink) {
        self.history.encode(sink);
        encode_promises(self.acknowledged.made(), sink);
    }
}

impl Ledger {
    /// The encoding after renaming nodes.
    pub fn encode_renamed(&self, renaming: &Renaming, sink: &mut impl Sink) {
        let replicas = renaming.in_new_order().map(|node| &self.replicas[node.index()]);
        self.encode_in_order(replicas, sink);
    }

    #[inline]
    fn encode_in_order<'l>(
        &self,
        replicas: impl Iterator<Item = &'l Stamped<Shadow>>,
        sink: &mut impl Sink,
    ) {
        self.commitments.encode(sink);
        sink.word(u64::from(self.high_watermark.0));
        for replica in replicas {
            Shadow::encode(replica, sink);
        }
    }

    /// Encodes the accepted `LEADER` writes. They are part of a state's identity only if an invariant uses them.
    pub(crate) fn encode_accepted_by_leader(&self, sink: &mut impl Sink) {
        encode_promises(self.accepted_by_leader(), sink);
    }
}

fn encode_promises(promises: &[(Offset, Entry)], sink: &mut impl Sink) {
    sink.word(promises.len() as u64);
    for (offset, entry) in promises {
        sink.word(u64::from(offset.0));
        sink.entry(*entry);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Partition, entry, look, nodes, value};
    use crate::vocabulary::{KeyId, WriteId};

    const LOG: [Entry; 3] = [entry(1, 0, 0), entry(1, 0, 1), entry(1, 1, 2)];
    const OTHER: [Entry; 3] = [entry(2, 0, 7), entry(2, 0, 8), entry(2, 0, 9)];

    #[test]
    fn the_history_has_the_leaders_committed_entries() {
        let mut partition = Partition::with_log(&LOG, 0);
        let mut ledger = Ledger::new(&look(&partition));
        assert_eq!(ledger.history(), []);
        partition.set_log(1, &OTHER);
        partition.commit(2);
        ledger.record(Event::HighWatermarkAdvanced { from: Offset::ZERO }, &look(&partition));
        assert_eq!(ledger.history(), &LOG[..2]);
        assert_eq!(ledger.committed().get(KeyId(0)), Some(value(1)));
        assert_eq!(ledger.committed().get(KeyId(1)), None);
        partition.elect(1);
        partition.commit(3);
        ledger.record(Event::Ticked, &look(&partition));
        assert_eq!(ledger.history(), [LOG[0], LOG[1], OTHER[2]]);
        partition.commit(1);
        ledger.record(Event::Ticked, &look(&partition));
        assert_eq!(ledger.history().len(), 3);
        assert_eq!(ledger.high_watermark(), Offset(3));
    }

    #[test]
    fn without_a_leader_an_isr_member_supplies_the_history() {
        let mut partition = Partition::with_log(&LOG, 0);
        partition.crash(0, true);
        partition.set_log(1, &LOG[..1]);
        partition.commit(2);
        let ledger = Ledger::new(&look(&partition));
        assert_eq!(ledger.history(), &LOG[..2]);
        partition.set_isr(nodes([1]));
        assert_eq!(Ledger::new(&look(&partition)).history(), []);
    }

    #[test]
    fn an_entry_without_a_replica_is_lost() {
        let mut partition = Partition::with_log(&LOG, 3);
        let ledger = Ledger::new(&look(&partition));
        for index in 0..3 {
            assert!(!ledger.has_lost_an_entry(&look(&partition)));
            partition.set_log(index, &OTHER);
        }
        assert!(ledger.has_lost_an_entry(&look(&partition)));
        partition.set_log(2, &[LOG[0], LOG[2], LOG[1]]);
        partition.crash(2, false);
        assert!(ledger.has_lost_an_entry(&look(&partition)));
        partition.set_log(2, &LOG);
        assert!(!ledger.has_lost_an_entry(&look(&partition)));
    }

    #[test]
    fn only_accepted_writes_are_commitments() {
        let partition = Partition::with_log(&LOG, 3);
        let mut ledger = Ledger::new(&look(&partition));
        assert!(ledger.may_have_changed(&look(&partition)));
        ledger.record(Event::OperationEnded, &look(&partition));
        ledger.end_check();
        let mut answer = |ack, accepted| {
            let write = WriteId(0);
            let offset = Offset(2);
            let entry = LOG[1];
            let event = Event::WriteAnswered { write, ack, accepted, offset, entry };
            ledger.record(Event::OperationEnded, &look(&partition));
            ledger.record(event, &look(&partition));
            let made = |level| ledger.promises(level).map(|promises| promises.made().len());
            let made = [AckLevel::AllIsr, AckLevel::Leader, AckLevel::Quorum].map(made);
            (made, ledger.may_have_changed(&look(&partition)))
        };
        assert_eq!(answer(AckLevel::Leader, false), ([Some(0), Some(0), None], false));
        assert_eq!(answer(AckLevel::AllIsr, false), ([Some(0), Some(0), None], false));
        assert_eq!(answer(AckLevel::Quorum, true), ([Some(0), Some(0), None], false));
        assert_eq!(answer(AckLevel::AllIsr, true), ([Some(1), Some(0), None], true));
        assert_eq!(answer(AckLevel::Leader, true), ([Some(1), Some(1), None], true));
    }
}
