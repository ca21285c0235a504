//! `recovery`: after the last fault, the partition works again, unless committed entries are lost.

use crate::InvariantId;
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::{Entry, Event, Evidence, Fact, NodeSet, View};
use highwater_types::canonical::{Canonical, Sink};

/// Faults have stopped, every node was restarted, and every link restored. Then an `ALL_ISR` write is accepted within a
/// bounded number of ticks, and every replica is back in the ISR with the leader's log. But if every copy of a
/// committed entry was lost, the partition must refuse the write.
///
/// Distributed nodes meet only the faults that they claim to survive, so no loss is excused. Their logs need to be
/// equal only in the committed entries.
#[derive(Debug)]
pub struct Recovery;

/// Whether every copy of a committed entry was lost when faults stopped.
#[derive(Clone, Debug, Default)]
pub struct LostEverywhere(bool);

impl Canonical for LostEverywhere {
    fn encode(&self, sink: &mut impl Sink) {
        sink.word(u64::from(self.0));
    }
}

impl Invariant for Recovery {
    type Ghost = LostEverywhere;
    const NAME: &'static str = InvariantId::Recovery.name();
    const STATEMENT: &'static str = InvariantId::Recovery.statement();

    #[inline]
    fn check<V: View>(
        ghost: &mut LostEverywhere,
        ledger: &Ledger,
        event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        match event {
            Event::RecoveryStarted => {
                ghost.0 = ledger.has_lost_an_entry(view);
                Ok(())
            }
            Event::RecoveryEnded { write_accepted, ticks } => {
                *tested += 1;
                if V::IS_DISTRIBUTED && ledger.has_lost_an_entry(view) {
                    return Err(is_lost(write_accepted).into());
                }
                if V::IS_DISTRIBUTED {
                    return recovered(ledger, write_accepted, ticks, view);
                }
                let refuses_rightly = ghost.0 && !write_accepted;
                if refuses_rightly {
                    return Ok(());
                }
                let is_lost = ghost.0 || ledger.has_lost_an_entry(view);
                if write_accepted && is_lost && !leader_has_history(ledger, view) {
                    return Err(serves_a_shorter_history().into());
                }
                recovered(ledger, write_accepted, ticks, view)
            }
            _ => Ok(()),
        }
    }
}

/// Whether the leader has the committed history. A message in flight can bring it an entry that no replica had when
/// faults stopped.
fn leader_has_history<V: View>(ledger: &Ledger, view: &V) -> bool {
    view.live_leader().is_some_and(|leader| ledger.is_history_in(view.log(leader)))
}

#[cold]
fn serves_a_shorter_history() -> Evidence {
    Evidence::new(
        "serves-a-shorter-history",
        "every copy of a committed entry was lost, yet the partition accepted an ALL_ISR write instead of refusing",
    )
}

#[cold]
fn is_lost(write_accepted: bool) -> Evidence {
    if write_accepted {
        let sentence =
            "every copy of a committed entry was lost, and the cluster goes on without it";
        return Evidence::new("serves-a-shorter-history", sentence);
    }
    Evidence::new(
        "committed-entry-lost",
        "every copy of a committed entry was lost, and no write is accepted any more",
    )
}

/// The committed entries that distributed nodes must get.
fn target<'l>(ledger: &'l Ledger, view: &impl View) -> &'l [Entry] {
    ledger.history().get(..view.catch_up_target()).unwrap_or(ledger.history())
}

/// Recovery of a protocol without an ISR. It need not have a leader either.
fn converged<V: View>(
    ledger: &Ledger,
    write_accepted: bool,
    ticks: u64,
    view: &V,
) -> Result<(), Finding> {
    let has_all = |node| view.log(node).starts_with(target(ledger, view));
    let longest =
        view.nodes().iter().max_by_key(|&node| (has_all(node), view.log_end_offset(node)));
    let differing: NodeSet = view.catching_up().iter().filter(|&node| !has_all(node)).collect();
    let evidence = match longest {
        _ if !write_accepted => Evidence::new(
            "no-write-accepted",
            "{ticks} ticks after faults stopped no write has been acknowledged",
        ),
        Some(longest) if !differing.is_empty() => Evidence::new(
            "logs-stay-different",
            "{ticks} ticks after faults stopped, {differing} lacks committed entries that {longest} has",
        )
        .with("differing", Fact::Nodes(differing))
        .with("longest", Fact::Node(longest)),
        _ => return Ok(()),
    };
    Err(evidence.with("ticks", Fact::Count(ticks)).into())
}

fn recovered<V: View>(
    ledger: &Ledger,
    write_accepted: bool,
    ticks: u64,
    view: &V,
) -> Result<(), Finding> {
    if V::IS_DISTRIBUTED && view.isr().is_empty() {
        return converged(ledger, write_accepted, ticks, view);
    }
    let Some(leader) = view.live_leader() else {
        return Err(Evidence::new(
            "no-live-leader",
            "{ticks} ticks after faults stopped there is no live leader",
        )
        .with("ticks", Fact::Count(ticks))
        .into());
    };
    if !write_accepted {
        // A node may append and commit a write, and only fail to answer it.
        let sentence = if V::IS_DISTRIBUTED {
            "{ticks} ticks after faults stopped no {strong_write} has been acknowledged; the ISR is {isr}"
        } else {
            "{ticks} ticks after faults stopped no {strong_write} has been accepted; the ISR is {isr}"
        };
        return Err(Evidence::new("no-write-accepted", sentence)
            .with("ticks", Fact::Count(ticks))
            .with("isr", Fact::Nodes(view.isr()))
            .into());
    }
    let outside = view.catching_up().without(view.isr()).without(view.learners());
    let differs = |log: &[Entry]| {
        if V::IS_DISTRIBUTED {
            !log.starts_with(target(ledger, view))
        } else {
            log != view.log(leader)
        }
    };
    let differing: NodeSet =
        view.catching_up().iter().filter(|&node| differs(view.log(node))).collect();
    let (kind, sentence) = if !outside.is_empty() {
        (
            "replica-stays-out",
            "{ticks} ticks after faults stopped, {outside} is still outside the ISR",
        )
    } else if !differing.without(view.isr()).is_empty() {
        (
            "logs-stay-different",
            "{ticks} ticks after faults stopped, {differing} lacks committed entries that the leader {leader} has",
        )
    } else if !differing.is_empty() {
        (
            "logs-stay-different",
            "{ticks} ticks after faults stopped, every replica is in the ISR, but {differing} has another log than the leader {leader}",
        )
    } else {
        return Ok(());
    };
    Err(Evidence::new(kind, sentence)
        .with("ticks", Fact::Count(ticks))
        .with("outside", Fact::Nodes(outside))
        .with("differing", Fact::Nodes(differing))
        .with("leader", Fact::Node(leader))
        .into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Partition, Run, entry, nodes};
    use crate::vocabulary::Entry;

    const LOG: [Entry; 2] = [entry(1, 0, 0), entry(1, 0, 1)];
    const SHORTER: &str = "serves-a-shorter-history";
    const SHORTER_WORDS: &str = "every copy of a committed entry was lost, yet the partition accepted an ALL_ISR write instead of refusing";

    /// A run that commits both entries, applies `before`, recovers, and applies `after`.
    fn recovered(
        before: impl FnOnce(&mut Partition),
        after: impl FnOnce(&mut Partition),
        write_accepted: bool,
    ) -> Run {
        let mut run = Run::new(InvariantId::Recovery, Partition::with_log(&LOG, 0));
        run.commit(2);
        before(&mut run.partition);
        run.tell(Event::RecoveryStarted);
        after(&mut run.partition);
        run.tell(Event::RecoveryEnded { write_accepted, ticks: 40 });
        run
    }

    fn lose_the_second_entry(partition: &mut Partition) {
        for index in 0..3 {
            partition.set_log(index, &LOG[..1]);
        }
    }

    #[test]
    fn a_running_leader_is_required() {
        recovered(|_| (), |partition| partition.crash(0, false), true).assert_violated(
            "no-live-leader",
            "40 ticks after faults stopped there is no live leader",
        );
    }

    #[test]
    fn a_write_must_be_accepted() {
        recovered(|_| (), |partition| partition.set_isr(nodes([0])), false).assert_violated(
            "no-write-accepted",
            "40 ticks after faults stopped no ALL_ISR write has been accepted; the ISR is {node-1}",
        );
    }

    #[test]
    fn every_replica_must_be_back_in_the_isr() {
        recovered(|_| (), |partition| partition.set_isr(nodes([0, 1])), true).assert_violated(
            "replica-stays-out",
            "40 ticks after faults stopped, {node-3} is still outside the ISR",
        );
    }

    #[test]
    fn every_replica_must_have_the_leaders_log() {
        recovered(|_| (), |partition| partition.append(1, entry(1, 0, 2)), true).assert_violated(
            "logs-stay-different",
            "40 ticks after faults stopped, every replica is in the ISR, but {node-2} has another log than the leader node-1",
        );
    }

    #[test]
    fn a_partition_without_a_committed_entry_must_refuse() {
        recovered(lose_the_second_entry, |_| (), true).assert_violated(SHORTER, SHORTER_WORDS);
        recovered(lose_the_second_entry, |_| (), false).assert_holds();
        // Another entry at the same offset does not count as a copy.
        let overwrite = |partition: &mut Partition| {
            lose_the_second_entry(partition);
            partition.append_everywhere(entry(2, 0, 9));
        };
        recovered(overwrite, |_| (), true).assert_violated(SHORTER, SHORTER_WORDS);
    }

    #[test]
    fn a_copy_that_is_lost_during_recovery_is_lost() {
        recovered(|_| (), lose_the_second_entry, true).assert_violated(SHORTER, SHORTER_WORDS);
        recovered(|_| (), lose_the_second_entry, false).assert_violated(
            "no-write-accepted",
            "40 ticks after faults stopped no ALL_ISR write has been accepted; the ISR is {node-1, node-2, node-3}",
        );
    }

    #[test]
    fn a_copy_on_a_stopped_node_counts() {
        let lose_but_one = |partition: &mut Partition| {
            lose_the_second_entry(partition);
            partition.crash(2, false);
            partition.set_log(2, &LOG);
        };
        recovered(lose_but_one, |_| (), false).assert_violated(
            "no-write-accepted",
            "40 ticks after faults stopped no ALL_ISR write has been accepted; the ISR is {node-1, node-2}",
        );
    }

    #[test]
    fn a_copy_in_flight_counts() {
        let arrive = |partition: &mut Partition| partition.append_everywhere(LOG[1]);
        recovered(lose_the_second_entry, arrive, true).assert_holds();
        let only_followers = |partition: &mut Partition| {
            partition.append(1, LOG[1]);
            partition.append(2, LOG[1]);
        };
        recovered(lose_the_second_entry, only_followers, true)
            .assert_violated(SHORTER, SHORTER_WORDS);
    }

    #[test]
    fn a_recovered_partition_passes() {
        recovered(
            |partition| partition.crash(2, true),
            |partition| {
                partition.set_log(2, &LOG);
                partition.restart(2);
                partition.set_isr(nodes([0, 1, 2]));
            },
            true,
        )
        .assert_holds();
    }

    #[test]
    fn a_run_that_ends_before_recovery_tests_nothing() {
        let mut run = Run::new(InvariantId::Recovery, Partition::with_log(&LOG, 2));
        run.tell(Event::RecoveryStarted);
        run.check();
        run.assert_untested();
    }
}
