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

#[test]
fn a_read_returns_one_value_and_may_reach_the_hw() {
    let read = Read { node: node(0), key: KeyId(0), value: Some(value(1)), end: Offset(2) };
    let committed = [Some(value(1)), Some(value(2)), None];
    assert_eq!(committed.map(|it| read.returns(it)), [true, false, false]);
    assert_eq!([1, 2, 3].map(|hw| read.is_above(Offset(hw))), [true, false, false]);
}
