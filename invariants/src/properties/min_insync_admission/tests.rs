use super::*;
use crate::testing::{Partition, Run, entry, nodes, value};
use crate::{Entry, KeyId, WriteId};

const LOG: [Entry; 2] = [entry(1, 0, 0), entry(1, 1, 1)];
const ACCEPTED: Event = answered(true, AckLevel::AllIsr, 2);

const fn answered(accepted: bool, ack: AckLevel, offset: u32) -> Event {
    Event::WriteAnswered { write: WriteId(0), ack, accepted, offset: Offset(offset), entry: LOG[1] }
}

fn after(event: Event, change: impl FnOnce(&mut Partition)) -> Run {
    let mut run = Run::new(InvariantId::MinInsyncAdmission, Partition::with_log(&LOG, 2));
    change(&mut run.partition);
    run.tell(event);
    run
}

#[test]
fn an_acceptance_needs_min_insync_members() {
    after(ACCEPTED, |partition| partition.set_isr(nodes([0]))).assert_violated(
        "accepted-below-min-insync",
        "the ALL_ISR write k1=v1 of epoch 1 at offset 2 was accepted with the ISR {node-1}, fewer than min.insync.replicas = 2",
    );
}

#[test]
fn an_acceptance_needs_every_member_alive() {
    let kill = |partition: &mut Partition| {
        partition.crash(2, false);
        partition.set_isr(nodes([0, 1, 2]));
    };
    after(ACCEPTED, kill).assert_violated(
        "accepted-with-dead-isr-member",
        "the ALL_ISR write k1=v1 of epoch 1 at offset 2 was accepted while node-3, a member of the ISR {node-1, node-2, node-3}, is down",
    );
}

#[test]
fn an_acceptance_needs_that_same_entry_on_every_member() {
    after(ACCEPTED, |partition| partition.set_log(1, &LOG[..1])).assert_violated(
        "accepted-without-isr-member",
        "the ALL_ISR write k1=v1 of epoch 1 at offset 2 was accepted, but node-2, a member of the ISR {node-1, node-2, node-3}, has nothing there",
    );
    for other in [entry(2, 1, 1), entry(1, 0, 1), entry(1, 1, 0)] {
        let run = after(ACCEPTED, |partition| partition.set_log(1, &[LOG[0], other, LOG[0]]));
        assert_eq!(run.findings().violations[0].evidence.kind(), "accepted-without-isr-member");
    }
}

#[test]
fn an_acceptance_needs_hw_at_or_past_the_entry() {
    after(ACCEPTED, |partition| partition.set_high_watermark(1)).assert_violated(
        "accepted-above-hw",
        "the ALL_ISR write k1=v1 of epoch 1 at offset 2 was accepted, but HW is 1",
    );
}

#[test]
fn an_acceptance_at_offset_zero_is_a_violation() {
    after(answered(true, AckLevel::AllIsr, 0), |_| ()).assert_violated(
        "accepted-without-isr-member",
        "the ALL_ISR write k1=v1 of epoch 1 at offset 0 was accepted, but node-1, a member of the ISR {node-1, node-2, node-3}, has nothing there",
    );
}

#[test]
fn a_valid_acceptance_passes() {
    after(ACCEPTED, |_| ()).assert_holds();
    let shrink = |partition: &mut Partition| {
        partition.set_isr(nodes([0, 1]));
        partition.set_log(2, &[]);
        partition.append_everywhere(entry(1, 0, 3));
        partition.commit(3);
    };
    after(ACCEPTED, shrink).assert_holds();
}

#[test]
fn other_answers_are_not_checked() {
    let shrink = |partition: &mut Partition| partition.set_isr(nodes([0]));
    after(answered(false, AckLevel::AllIsr, 2), shrink).assert_untested();
    after(answered(true, AckLevel::Leader, 2), shrink).assert_untested();
}

fn submitted(ack: AckLevel) -> Run {
    let mut run = Run::new(InvariantId::MinInsyncAdmission, Partition::with_log(&LOG, 2));
    run.tell(Event::WriteSubmitted { write: WriteId(3), key: KeyId(0), value: value(2), ack });
    run
}

#[test]
fn a_refused_write_must_not_change_the_log() {
    let refused = Event::WriteRefused { write: WriteId(3) };
    for ack in [AckLevel::AllIsr, AckLevel::Leader] {
        let mut run = submitted(ack);
        run.partition.append(0, entry(1, 0, 2));
        run.tell(refused);
        run.assert_violated(
            "refused-write-changed-log",
            "a write was refused at admission, yet the log of node-1, of 2 entries, did not stay as it was, and has 3 now",
        );
        let mut run = submitted(ack);
        run.partition.set_log(0, &[LOG[1], LOG[0]]);
        run.tell(refused);
        run.assert_violated(
            "refused-write-changed-log",
            "a write was refused at admission, yet the log of node-1, of 2 entries, did not stay as it was, and has 2 now",
        );
        let mut run = submitted(ack);
        run.tell(refused);
        run.assert_holds();
    }
}

#[test]
fn only_leader_writes_are_appended_below_the_minimum() {
    let appended = |ack, isr: NodeSet, later_writes| {
        let mut run = submitted(ack);
        for write in (4..).take(later_writes).map(WriteId) {
            run.tell(Event::WriteSubmitted {
                write,
                key: KeyId(0),
                value: value(3),
                ack: AckLevel::AllIsr,
            });
        }
        run.partition.set_isr(isr);
        run.partition.append(0, entry(1, 0, 2));
        run.tell(Event::WriteAppended {
            write: WriteId(3),
            offset: Offset(3),
            entry: entry(1, 0, 2),
        });
        run
    };
    for later_writes in 0..3 {
        appended(AckLevel::AllIsr, nodes([0]), later_writes).assert_violated(
            "appended-below-min-insync",
            "the ALL_ISR write k0=v2 of epoch 1 was appended at offset 3 with the ISR {node-1}, fewer than min.insync.replicas = 2",
        );
        appended(AckLevel::AllIsr, nodes([0, 1]), later_writes).assert_untested();
        appended(AckLevel::Leader, nodes([0]), later_writes).assert_untested();
    }
}

#[test]
fn a_refusal_is_checked_against_its_own_write() {
    let mut run = submitted(AckLevel::AllIsr);
    run.partition.append(0, entry(1, 0, 2));
    run.tell(Event::WriteRefused { write: WriteId(4) });
    run.assert_untested();
}

#[test]
fn an_appended_write_must_not_be_refused() {
    let offset = Offset(3);
    let entry = entry(1, 0, 2);
    let refused_after_append_of = |write| {
        let mut run = submitted(AckLevel::AllIsr);
        run.partition.append(0, entry);
        run.tell(Event::WriteAppended { write, offset, entry });
        run.tell(Event::WriteRefused { write: WriteId(3) });
        run
    };
    refused_after_append_of(WriteId(3)).assert_violated(
        "refused-write-changed-log",
        "a write was refused at admission, yet the log of node-1, of 2 entries, did not stay as it was, and has 3 now",
    );
    refused_after_append_of(WriteId(2)).assert_untested();
}

#[test]
fn an_isr_of_the_minimum_admits_a_write() {
    assert_eq!([0, 1, 2, 3].map(|it| admits(NodeSet::first(it), 2)), [false, false, true, true]);
}

#[test]
fn an_answer_needs_the_whole_isr_or_a_quorum() {
    for (isr, copies, expected) in [
        (nodes([0, 1]), nodes([0, 1]), None),
        (nodes([0, 1]), nodes([0, 2]), Some(Shortfall::MissingAt(NodeId::new(1)))),
        (nodes([0, 1, 2]), nodes([0, 1]), Some(Shortfall::MissingAt(NodeId::new(2)))),
        (nodes([0]), nodes([0, 1, 2]), Some(Shortfall::SmallIsr)),
        (NodeSet::EMPTY, nodes([0, 2]), None),
        (NodeSet::EMPTY, nodes([0]), Some(Shortfall::NoQuorum)),
    ] {
        assert_eq!(shortfall(isr, 2, copies), expected, "{isr:?}, {copies:?}");
    }
}

#[test]
fn an_entry_at_the_hw_is_committed() {
    assert_eq!([1, 2, 3].map(|hw| is_committed(Offset(2), Offset(hw))), [false, true, true]);
}
