use super::*;
use crate::testing::{Dice, Partition, Run, entry, nodes};

const LOG: [Entry; 3] = [entry(1, 0, 0), entry(1, 0, 1), entry(1, 0, 2)];
const OTHER: Entry = entry(2, 0, 7);

fn committed(offset: u32) -> Run {
    Run::new(InvariantId::CommittedPrefixAgreement, Partition::with_log(&LOG, offset))
}

#[test]
fn isr_members_must_agree_through_hw() {
    let mut run = committed(2);
    run.partition.set_log(2, &[LOG[0], OTHER, LOG[2]]);
    run.partition.apply(2, 0);
    run.check();
    run.assert_violated(
        "isr-members-disagree",
        "node-1 and node-3 are both in the ISR and HW is 2, but at offset 2 node-1 has k0=v1 of epoch 1 and node-3 has k0=v7 of epoch 2",
    );
}

#[test]
fn all_replicas_must_agree_on_applied_entries() {
    let mut run = committed(2);
    run.partition.set_isr(nodes([0]));
    run.partition.set_log(1, &[LOG[0], OTHER]);
    run.partition.apply(1, 2);
    run.check();
    run.assert_violated(
        "applied-prefixes-disagree",
        "node-1 and node-2 have both applied offset 2 as committed (HW is 2), but node-1 has k0=v1 of epoch 1 there and node-2 has k0=v7 of epoch 2",
    );
}

#[test]
fn applied_uncommitted_entries_are_compared() {
    let mut run = committed(0);
    run.partition.set_isr(nodes([0]));
    run.partition.set_log(1, &[OTHER]);
    run.partition.apply(0, 1);
    run.partition.apply(1, 1);
    run.check();
    run.assert_violated(
        "applied-prefixes-disagree",
        "node-1 and node-2 have both applied offset 1 as committed (HW is 0), but node-1 has k0=v0 of epoch 1 there and node-2 has k0=v7 of epoch 2",
    );
}

#[test]
fn isr_members_must_agree_on_entries_applied_beyond_hw() {
    for appliers in [2, 3] {
        let mut run = committed(1);
        run.partition.set_log(1, &[LOG[0], OTHER]);
        (0..appliers).for_each(|index| run.partition.apply(index, 2));
        run.check();
        run.assert_violated(
            "applied-prefixes-disagree",
            "node-1 and node-2 have both applied offset 2 as committed (HW is 1), but node-1 has k0=v1 of epoch 1 there and node-2 has k0=v7 of epoch 2",
        );
    }
}

#[test]
fn the_live_leader_must_have_every_committed_entry() {
    let mut run = committed(2);
    run.partition.set_log(1, &LOG[..1]);
    run.partition.elect(1);
    run.check();
    run.assert_violated(
        "leader-lacks-committed-entry",
        "k0=v1 of epoch 1 was committed at offset 2, but the log of the live leader node-2 ends at 1",
    );
}

#[test]
fn the_live_leader_must_not_replace_committed_entries() {
    let mut run = committed(2);
    run.partition.set_isr(nodes([1]));
    run.partition.set_log(1, &[OTHER, LOG[1], LOG[2]]);
    run.partition.elect(1);
    run.check();
    run.assert_violated(
        "leader-replaced-committed-entry",
        "k0=v0 of epoch 1 was committed at offset 1, but the live leader node-2 has k0=v7 of epoch 2 there",
    );
}

#[test]
fn a_leader_without_history_is_found_after_hw_fell_to_zero() {
    let mut run = committed(2);
    run.partition.commit(0);
    for index in 0..3 {
        run.partition.set_log(index, &[]);
    }
    run.check();
    run.assert_violated(
        "leader-lacks-committed-entry",
        "k0=v0 of epoch 1 was committed at offset 1, but the log of the live leader node-1 ends at 0",
    );
}

#[test]
fn agreement_with_the_longest_log_is_sufficient() {
    let mut outcomes = [0, 0];
    for seed in 0..5000 {
        let mut dice = Dice(seed);
        let lies_one_in = 4 + dice.below(40);
        let logs: Vec<Vec<Entry>> = (0..2 + dice.below(4))
            .map(|_| {
                let entries = (0..dice.below(5)).map(|value| (value, dice.one_in(lies_one_in)));
                entries.map(|(value, lies)| entry(1, u16::from(lies), value)).collect()
            })
            .collect();
        let held = |node: NodeId| logs[node.index()].as_slice();
        let nodes = NodeSet::first(logs.len());
        let pairs = || nodes.iter().flat_map(|a| nodes.iter().map(move |b| (a, b)));
        let expected = pairs().all(|(a, b)| first_difference(held(a), held(b)).is_none());
        let mut tested = 0;
        assert_eq!(agree(nodes, held, &mut tested), expected, "{logs:?}");
        let both = |&(a, b): &(NodeId, NodeId)| a < b && !held(a).is_empty() && !held(b).is_empty();
        if expected {
            assert_eq!(tested, pairs().filter(both).count() as u64);
        }
        outcomes[usize::from(expected)] += 1;
    }
    assert!(outcomes[0] > 1000 && outcomes[1] > 1000, "{outcomes:?}");
}

#[test]
fn uncommitted_and_unapplied_entries_may_differ() {
    let mut run = committed(2);
    run.partition.set_log(1, &[LOG[0], LOG[1], OTHER]);
    run.partition.set_log(2, &[LOG[0], OTHER]);
    run.partition.apply(2, 1);
    run.partition.set_isr(nodes([0, 1]));
    run.check();
    run.assert_holds();
}

#[test]
fn crashed_nodes_are_not_checked() {
    let mut run = committed(2);
    run.partition.set_log(1, &[OTHER, OTHER]);
    run.partition.crash(1, false);
    run.partition.set_isr(nodes([1]));
    run.check();
    run.partition.set_isr(nodes([0, 1, 2]));
    run.partition.set_log(2, &[]);
    run.partition.crash(2, true);
    run.check();
    run.assert_holds();
    run.partition.crash(0, false);
    let tested = run.tested();
    run.check();
    assert_eq!(run.tested(), tested);
}

#[test]
fn before_anything_is_committed_nothing_is_tested() {
    let mut run = committed(0);
    run.partition.set_log(1, &[OTHER]);
    run.check();
    run.assert_untested();
}

#[test]
fn a_replaced_last_entry_is_not_reported_as_missing() {
    let mut run = committed(2);
    run.partition.set_isr(nodes([1]));
    run.partition.set_log(1, &[LOG[0], OTHER]);
    run.partition.elect(1);
    run.check();
    run.assert_violated(
        "leader-replaced-committed-entry",
        "k0=v1 of epoch 1 was committed at offset 2, but the live leader node-2 has k0=v7 of epoch 2 there",
    );
}

#[test]
fn a_log_lacks_entries_that_are_missing_or_replaced() {
    let logs = [&LOG[..], &LOG[..2], &LOG[..1], &[LOG[0], OTHER], &[OTHER], &[]];
    let lacking = logs.map(|log| first_lacking(log, &LOG[..2]).map(|it| it.0));
    assert_eq!(lacking, [None, None, Some(2), Some(2), Some(1), Some(1)]);
}

#[test]
fn logs_agree_if_each_is_a_prefix_of_the_longest() {
    let agree = |logs: [&[Entry]; 3]| agree(NodeSet::first(3), |node| logs[node.index()], &mut 0);
    assert!(agree([&LOG[..1], &LOG, &[]]));
    assert!(!agree([&LOG, &LOG[..1], &[LOG[0], OTHER]]));
    assert!(!agree([&LOG[..1], &LOG, &[LOG[0], OTHER]]));
}
