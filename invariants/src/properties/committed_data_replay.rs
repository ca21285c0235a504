//! `committed-data-replay`: a replica's data follow from its log.

use crate::InvariantId;
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::{Event, Evidence, Fact, KeyId, NodeId, Table, View};

/// Committed data equal the replay of the log through the applied high watermark, and all data equal the replay of the
/// whole log. (So the applied high watermark is within the log.)
#[derive(Debug)]
pub struct CommittedDataReplay;

impl Invariant for CommittedDataReplay {
    type Ghost = ();
    const NAME: &'static str = InvariantId::CommittedDataReplay.name();
    const STATEMENT: &'static str = InvariantId::CommittedDataReplay.statement();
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
            let replica = ledger.replica(node);
            if let Some(data) = view.data(node) {
                *tested += u64::from(!view.log(node).is_empty());
                if data != replica.expected_data() {
                    return Err(differs(
                        "data-is-not-the-log",
                        node,
                        data,
                        replica.expected_data(),
                    ));
                }
            }
            if let Some(data) = view.committed_data(node) {
                let expected = replica.expected_committed_data();
                *tested += u64::from(view.applied_high_watermark(node).entries() > 0);
                if data != expected {
                    return Err(differs("committed-data-is-not-the-log", node, data, expected));
                }
                if view.applied_high_watermark(node) > view.log_end_offset(node) {
                    return Err(beyond_its_log(node, view));
                }
            }
        }
        Ok(())
    }
}

#[cold]
fn differs(kind: &'static str, node: NodeId, found: &Table, expected: &Table) -> Finding {
    let keys = found.iter().chain(expected.iter()).map(|(key, _)| key);
    let key = keys.into_iter().find(|&key| found.get(key) != expected.get(key));
    let key = key.unwrap_or(KeyId(0));
    let sentence = if kind == "data-is-not-the-log" {
        "{node} holds {found} for {key}, but the replay of its log gives {expected}"
    } else {
        "{node} holds {found} for {key} as committed, but the replay of its log through its applied HW gives {expected}"
    };
    Evidence::new(kind, sentence)
        .with("node", Fact::Node(node))
        .with("key", Fact::Key(key))
        .with("found", Fact::Value(found.get(key)))
        .with("expected", Fact::Value(expected.get(key)))
        .into()
}

#[cold]
fn beyond_its_log<V: View>(node: NodeId, view: &V) -> Finding {
    Evidence::new(
        "applied-beyond-log",
        "{node} has applied through offset {applied}, but its log ends at {end}",
    )
    .with("node", Fact::Node(node))
    .with("applied", Fact::Offset(view.applied_high_watermark(node)))
    .with("end", Fact::Offset(view.log_end_offset(node)))
    .into()
}

#[cfg(test)]
mod tests {
    use crate::InvariantId;
    use crate::testing::{Partition, Run, entry};
    use crate::vocabulary::Offset;

    fn applied(offset: u32) -> Run {
        let log = [entry(1, 0, 0), entry(1, 1, 1), entry(1, 0, 2)];
        Run::new(InvariantId::CommittedDataReplay, Partition::with_log(&log, offset))
    }

    #[test]
    fn data_must_be_the_replay_of_the_whole_log() {
        let mut run = applied(2);
        run.check();
        run.assert_holds();
        run.partition.modify(|partition| partition.replicas[1].data.apply(entry(1, 0, 5)));
        run.check();
        run.assert_violated(
            "data-is-not-the-log",
            "node-2 holds v5 for k0, but the replay of its log gives v2",
        );
    }

    #[test]
    fn committed_data_must_follow_from_applied_entries() {
        let mut run = applied(2);
        run.partition.modify(|partition| partition.replicas[1].committed_data.clear());
        run.check();
        run.assert_violated(
            "committed-data-is-not-the-log",
            "node-2 holds nothing for k0 as committed, but the replay of its log through its applied HW gives v0",
        );
    }

    #[test]
    fn data_of_removed_entries_is_a_violation() {
        let mut run = applied(0);
        run.check();
        run.partition.modify(|partition| partition.replicas[2].log.clear());
        run.check();
        run.assert_violated(
            "data-is-not-the-log",
            "node-3 holds v2 for k0, but the replay of its log gives nothing",
        );
    }

    #[test]
    fn nothing_beyond_the_log_may_count_as_applied() {
        let mut run = applied(3);
        run.partition.modify(|partition| partition.replicas[0].applied = Offset(4));
        run.check();
        run.assert_violated(
            "applied-beyond-log",
            "node-1 has applied through offset 4, but its log ends at 3",
        );
    }

    #[test]
    fn consistent_changes_of_logs_are_allowed() {
        let mut run = applied(2);
        run.partition.append(1, entry(2, 3, 4));
        run.check();
        run.partition.set_log(1, &[entry(1, 0, 0)]);
        run.check();
        run.partition.set_log(1, &[entry(2, 0, 5), entry(2, 1, 6), entry(2, 2, 7)]);
        run.partition.apply(1, 3);
        run.check();
        run.assert_holds();
    }

    #[test]
    fn a_model_without_data_tests_nothing() {
        let mut run = applied(2);
        run.partition.modify(|partition| partition.keeps_data = false);
        run.check();
        run.assert_untested();
    }

    #[test]
    fn an_empty_log_tests_nothing() {
        let mut run = Run::new(InvariantId::CommittedDataReplay, Partition::of(2));
        run.check();
        run.assert_untested();
    }

    #[test]
    fn empty_logs_do_not_count_as_tested() {
        for (applied_through, tested) in [(0, 3), (2, 3 + 3)] {
            let mut run = applied(applied_through);
            run.check();
            assert_eq!(run.tested(), tested);
        }
    }
}
