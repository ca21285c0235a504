use super::*;
use crate::testing::{Partition, Run, entry, node};
use crate::vocabulary::Entry;

const LOG: [Entry; 3] = [entry(1, 0, 0), entry(1, 0, 1), entry(1, 1, 2)];

fn committed(offset: u32) -> Run {
    let mut run = Run::new(InvariantId::HwMonotonicity, Partition::with_log(&LOG, 0));
    run.commit(offset);
    run
}

#[track_caller]
fn assert_applied_went_back(run: &Run, node: &str, from: u32, to: u32) {
    let words = format!(
        "the applied HW of {node} went back from {from} to {to}, without a crash that lost data"
    );
    run.assert_violated("applied-hw-decreased", &words);
}

#[test]
fn the_partitions_hw_must_not_go_back() {
    let mut run = committed(2);
    run.check();
    run.assert_holds();
    run.partition.set_high_watermark(1);
    run.check();
    run.assert_violated("hw-decreased", "the partition's HW went back from 2 to 1");
}

#[test]
fn a_temporary_increase_of_hw_is_noticed() {
    let mut run = committed(2);
    run.partition.set_high_watermark(1);
    run.check();
    run.assert_violated("hw-decreased", "the partition's HW went back from 2 to 1");
}

#[test]
fn a_replicas_applied_hw_must_not_go_back() {
    let mut run = committed(2);
    run.check();
    run.partition.apply(1, 1);
    run.check();
    assert_applied_went_back(&run, "node-2", 2, 1);
}

#[test]
fn an_early_decrease_of_the_applied_hw_is_found() {
    let mut run = Run::new(InvariantId::HwMonotonicity, Partition::with_log(&LOG, 2));
    run.partition.apply(2, 0);
    run.check();
    assert_applied_went_back(&run, "node-3", 2, 0);
}

fn crashed_lossy() -> Run {
    let mut run = Run::new(InvariantId::HwMonotonicity, Partition::with_log(&LOG[..1], 0));
    run.partition.fsync(1);
    run.partition.append_everywhere(LOG[1]);
    run.commit(2);
    run.check();
    run.partition.crash(1, true);
    run.tell(Event::Crashed { node: node(1), lost_unfsynced: true });
    run
}

#[test]
fn a_lossy_crash_may_decrease_the_applied_hw() {
    let mut run = crashed_lossy();
    run.check();
    run.assert_holds();
}

#[test]
fn a_lossy_crash_excuses_only_its_own_decrease() {
    let mut run = crashed_lossy();
    run.partition.apply(1, 0);
    run.check();
    assert_applied_went_back(&run, "node-2", 1, 0);
    let mut run = crashed_lossy();
    run.partition.apply(2, 1);
    run.check();
    assert_applied_went_back(&run, "node-3", 2, 1);
}

#[test]
fn before_anything_is_committed_nothing_is_tested() {
    let mut run = Run::new(InvariantId::HwMonotonicity, Partition::with_log(&LOG, 0));
    run.check();
    run.assert_untested();
}

#[test]
fn only_a_lower_hw_goes_back() {
    assert_eq!([1, 2, 3].map(|after| goes_back(Offset(2), Offset(after))), [true, false, false]);
}
