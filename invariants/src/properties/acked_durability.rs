//! `acked-durability`: acknowledged writes are kept.

use crate::InvariantId;
use crate::distributed::files::{Answer, Files, IF_COMPLETE, Record, Tally};
use crate::invariant::{Finding, Invariant};
use crate::ledger::{Ledger, LogChange};
use crate::vocabulary::{Entry, Event, Evidence, Fact, NodeId, Offset, View, entry_at};
use std::collections::BTreeSet;

/// An accepted `ALL_ISR` entry stays in the committed history and in every later live leader's log.
#[derive(Debug)]
pub struct AckedDurability;

/// How many acknowledged writes were already verified in the committed history, which never changes, and how many in
/// the live leader's log.
#[derive(Clone, Debug, Default)]
pub struct Verified {
    in_history: usize,
    on_leader: usize,
    leader: Option<NodeId>,
}

impl crate::Canonical for Verified {
    /// Empty, because this is only a cache of entries that were verified and have not changed.
    fn encode(&self, _sink: &mut impl crate::Sink) {}
}

impl Invariant for AckedDurability {
    type Ghost = Verified;
    const NAME: &'static str = InvariantId::AckedDurability.name();
    const STATEMENT: &'static str = InvariantId::AckedDurability.statement();
    const CHECKS_STATES: bool = true;

    #[inline]
    fn check<V: View>(
        ghost: &mut Verified,
        ledger: &Ledger,
        event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        if ledger.acknowledged().is_empty() {
            return Ok(());
        }
        let acknowledged = ledger.acknowledged();
        // Earlier, a node may still be loading its log, or the last copy may be in flight.
        if V::IS_DISTRIBUTED
            && matches!(event, Event::RecoveryEnded { .. })
            && let Some(gone) = acknowledged_on_no_node(ledger, view)
        {
            let sentence = "{entry} was acknowledged at offset {@offset}, but no node has it there after recovery";
            return Err(lost("acked-on-no-node", sentence, gone, None).into());
        }
        for &(offset, entry) in &acknowledged[ghost.in_history..] {
            *tested += 1;
            let found = entry_at(ledger.history(), offset);
            if found != Some(entry) {
                return Err(lost(
                    "acked-not-in-history",
                    "{entry} was acknowledged at offset {@offset}, but what was committed there is {found}",
                    (offset, entry),
                    found,
                )
                .into());
            }
        }
        ghost.in_history = acknowledged.len();
        let Some(leader) = view.live_leader() else {
            ghost.leader = None;
            return Ok(());
        };
        *tested += 1;
        let kept = ghost.leader == Some(leader)
            && !matches!(ledger.replica(leader).log_change(), LogChange::Rewritten { .. });
        let from = if kept { ghost.on_leader } else { 0 };
        for &(offset, entry) in &acknowledged[from..] {
            let found = entry_at(view.log(leader), offset);
            if found != Some(entry) {
                return Err(lost(
                    "acked-not-on-leader",
                    "{entry} was acknowledged at offset {@offset}, but the live leader {leader} has {found} there",
                    (offset, entry),
                    found,
                )
                .with("leader", Fact::Node(leader))
                .into());
            }
        }
        ghost.on_leader = acknowledged.len();
        ghost.leader = Some(leader);
        Ok(())
    }
}

/// Checks several files. After a retry, a write has several records, and one is enough.
pub(crate) fn check_files(files: &Files, tally: &mut Tally) {
    // Without `epoch-order`, a log may keep an entry as the record of a later epoch.
    let kept = files.records.iter().enumerate().filter(|(_, it)| !it.keepers.is_empty());
    let kept: BTreeSet<_> = kept.map(|(index, it)| (it.offset, index)).collect();
    let is_kept = |record: &Record| {
        let mut there = kept.range((record.offset, 0)..=(record.offset, usize::MAX));
        there.any(|&(_, index)| files.records[index].is(record.entry))
    };
    for answer @ &Answer { write, place, .. } in &files.answers {
        let mut records = files.records_of(write);
        let Some(first) = records.clone().next() else {
            check_unwritten(files, answer, tally);
            continue;
        };
        let rival =
            |record: &Record| files.committed(record.offset).filter(|(it, _)| !it.is(record.entry));
        let acknowledged = (first.offset, first.entry);
        if let Some((committed, other)) = rival(first)
            && records.clone().all(|it| rival(it).is_some())
        {
            let sentence =
                "{entry} was acknowledged at offset {@offset}, where {found} is committed";
            let evidence =
                lost("acked-not-in-history", sentence, acknowledged, Some(committed.entry));
            let doubt = may_mean_a_retry(files, answer).then_some(IF_COMPLETE);
            tally.fail(AckedDurability::ID, [place, other], evidence, doubt);
        } else if files.overview.likely_hiding(first.offset).is_empty() && !records.any(is_kept) {
            let sentence = "{entry} was acknowledged, but is in no log at the end";
            let evidence = lost("acked-on-no-node", sentence, acknowledged, None);
            tally.fail(AckedDurability::ID, [place; 2], evidence, Some(IF_COMPLETE));
        } else {
            tally.pass(AckedDurability::ID);
        }
    }
}

/// No append names this acknowledged write. That means nothing if appends name no writes, or if its own may be in a
/// missing file, or before the beginning of one.
fn check_unwritten(files: &Files, answer: &Answer, tally: &mut Tally) {
    let names_writes = files.records.is_empty() || !files.of_write.is_empty();
    if names_writes && files.overview.likely_hiding(Offset(1)).is_empty() {
        let sentence = "write {write} was acknowledged, but no `append` names it";
        let evidence = Evidence::new("acked-on-no-node", sentence)
            .with("write", Fact::Count(u64::from(answer.write.0)));
        tally.fail(AckedDurability::ID, [answer.place; 2], evidence, Some(IF_COMPLETE));
    }
}

/// Whether a node may only pass on the answer for another copy of the write, in files that end before that copy.
fn may_mean_a_retry(files: &Files, answer: &Answer) -> bool {
    let overview = &files.overview;
    let attempts = files.attempts[&answer.write];
    // A client knows of its retries.
    let is_of_client = overview.owners[answer.place.0].is_empty()
        && !attempts.is_retried
        && overview.is_complete();
    let is_meant = |record: &Record| {
        !record.commits.is_empty() || answer.leader.is_some_and(|(it, _)| it.epoch == record.epoch)
    };
    !is_of_client && !files.records_of(answer.write).any(is_meant)
}

#[cold]
fn lost(
    kind: &'static str,
    sentence: &'static str,
    (offset, entry): (Offset, Entry),
    found: Option<Entry>,
) -> Evidence {
    Evidence::new(kind, sentence)
        .with("entry", Fact::Entry(Some(entry)))
        .with("offset", Fact::Offset(offset))
        .with("found", Fact::Entry(found))
}

/// The first acknowledged entry that is in no node's log.
pub fn acknowledged_on_no_node(ledger: &Ledger, view: &impl View) -> Option<(Offset, Entry)> {
    ledger.acknowledged().iter().copied().find(|&(offset, entry)| {
        view.nodes().iter().all(|node| view.entry(node, offset) != Some(entry))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Partition, Run, entry, nodes};
    use crate::vocabulary::{AckLevel, WriteId};

    const LOG: [Entry; 3] = [entry(1, 0, 0), entry(1, 0, 1), entry(1, 0, 2)];
    const OTHER: Entry = entry(2, 0, 9);

    fn acknowledge(run: &mut Run, offset: u32, entry: Entry) {
        run.tell(Event::WriteAnswered {
            write: WriteId(offset),
            ack: AckLevel::AllIsr,
            accepted: true,
            offset: Offset(offset),
            entry,
        });
    }

    fn acknowledged() -> Run {
        let mut run = Run::new(InvariantId::AckedDurability, Partition::with_log(&LOG, 3));
        acknowledge(&mut run, 2, LOG[1]);
        run.check();
        run
    }

    #[track_caller]
    fn assert_leader_lacks_it(run: &Run, leader: &str, found: &str) {
        let words = format!(
            "k0=v1 of epoch 1 was acknowledged at offset 2, but the live leader {leader} has {found} there"
        );
        run.assert_violated("acked-not-on-leader", &words);
    }

    #[test]
    fn an_acknowledged_entry_must_be_in_the_committed_history() {
        let words = "k0=v9 of epoch 2 was acknowledged at offset 3, but what was committed there is k0=v2 of epoch 1";
        let mut run = acknowledged();
        acknowledge(&mut run, 3, OTHER);
        run.check();
        run.assert_violated("acked-not-in-history", words);
        let mut run = acknowledged();
        acknowledge(&mut run, 3, OTHER);
        run.partition.crash(0, true);
        run.check();
        run.assert_violated("acked-not-in-history", words);
        let mut run = acknowledged();
        acknowledge(&mut run, 4, OTHER);
        run.check();
        run.assert_violated(
            "acked-not-in-history",
            "k0=v9 of epoch 2 was acknowledged at offset 4, but what was committed there is nothing",
        );
    }

    #[test]
    fn a_new_acknowledgement_is_checked_without_other_changes() {
        let mut run = acknowledged();
        run.check();
        let tested = run.tested();
        acknowledge(&mut run, 1, LOG[0]);
        run.check();
        assert!(run.tested() > tested);
        run.assert_holds();
        acknowledge(&mut run, 1, OTHER);
        run.check();
        run.assert_violated(
            "acked-not-in-history",
            "k0=v9 of epoch 2 was acknowledged at offset 1, but what was committed there is k0=v0 of epoch 1",
        );
    }

    #[test]
    fn a_new_leader_must_have_every_acknowledged_entry() {
        let mut run = acknowledged();
        run.partition.set_log(1, &LOG[..1]);
        run.partition.elect(1);
        run.check();
        assert_leader_lacks_it(&run, "node-2", "nothing");
    }

    #[test]
    fn the_same_leader_must_keep_every_acknowledged_entry() {
        let mut run = acknowledged();
        run.partition.append(0, OTHER);
        run.check();
        run.assert_holds();
        run.partition.set_log(0, &[LOG[0], OTHER, LOG[2], OTHER]);
        run.check();
        assert_leader_lacks_it(&run, "node-1", "k0=v9 of epoch 2");
    }

    #[test]
    fn a_returning_leader_is_checked_again() {
        let mut run = acknowledged();
        run.partition.crash(0, false);
        run.check();
        run.partition.set_log(0, &LOG[..1]);
        run.check();
        run.assert_holds();
        run.partition.restart(0);
        run.check();
        assert_leader_lacks_it(&run, "node-1", "nothing");
    }

    #[test]
    fn followers_and_crashed_nodes_may_lag() {
        let mut run = acknowledged();
        run.partition.set_isr(nodes([0]));
        run.partition.set_log(1, &[]);
        run.partition.crash(2, true);
        run.check();
        run.assert_holds();
    }

    #[test]
    fn without_an_acknowledgement_nothing_is_tested() {
        let mut run = Run::new(InvariantId::AckedDurability, Partition::with_log(&LOG, 3));
        for (ack, accepted) in [(AckLevel::Leader, true), (AckLevel::AllIsr, false)] {
            let write = WriteId(0);
            let offset = Offset(1);
            let entry = OTHER;
            run.tell(Event::WriteAnswered { write, ack, accepted, offset, entry });
        }
        run.check();
        run.assert_untested();
    }

    #[test]
    fn acknowledgements_are_verified_against_history_and_leader() {
        let mut run = acknowledged();
        assert_eq!(run.tested(), 2);
        acknowledge(&mut run, 1, LOG[0]);
        acknowledge(&mut run, 3, LOG[2]);
        run.check();
        assert_eq!(run.tested(), 2 + 3);
        run.partition.append(0, OTHER);
        run.check();
        assert_eq!(run.tested(), 2 + 3 + 1);
    }
}
