//! Handwritten histories. [`exhaustive_search`] compares random histories with a reference implementation, and
//! [`scale`] has long ones.

mod exhaustive_search;
mod scale;

use super::*;
use crate::InvariantId;
use crate::testing::{Partition, Run, entry, node, value};
use crate::vocabulary::Offset;
use exhaustive_search::Step::{self, Accept, Read, Refuse, Submit, Unresolve};

/// Reports `step` to `run`.
fn tell(run: &mut Run, step: Step) {
    let answer = |write, accepted| Event::WriteAnswered {
        write: WriteId(write as u32),
        ack: AckLevel::AllIsr,
        accepted,
        offset: Offset(1),
        entry: entry(1, 0, 0),
    };
    run.tell(match step {
        Submit(write, key, new) => Event::WriteSubmitted {
            write: WriteId(write as u32),
            key: KeyId(key),
            value: value(new),
            ack: AckLevel::AllIsr,
        },
        Accept(write) => answer(write, true),
        Unresolve(write) => answer(write, false),
        Refuse(write) => Event::WriteRefused { write: WriteId(write as u32) },
        Read(key, found) => Event::ReadServed {
            level: ReadLevel::Linearizable,
            node: node(0),
            key: KeyId(key),
            value: found.map(value),
            offset: Offset(1),
        },
    });
}

fn nothing_yet() -> Run {
    Run::new(InvariantId::ClientLinearizability, Partition::of(2))
}

fn history(steps: &[Step]) -> Run {
    let mut run = nothing_yet();
    for &step in steps {
        tell(&mut run, step);
    }
    run
}

const NOT_LINEARIZABLE: &str = "read-not-linearizable";

/// Asserts that a read of `k0` has returned a value that no order of the writes explains.
#[track_caller]
fn assert_unexplained(run: &Run, returned: &str, possible: &str) {
    let words = format!(
        "a linearizable read of k0 returned {returned}, and no order of the writes explains all that clients saw of k0; {possible}, for one, would have been explained"
    );
    run.assert_violated(NOT_LINEARIZABLE, &words);
}

#[track_caller]
fn assert_refused_but_read(run: &Run, write: &str) {
    let (key, value) = write.split_once('=').unwrap();
    let words = format!(
        "the write of {value} to {key} was refused at admission, but a read had already returned it"
    );
    run.assert_violated("refused-write-took-effect", &words);
}

#[test]
fn reading_an_unwritten_value_is_a_violation() {
    assert_unexplained(&history(&[Submit(0, 0, 1), Accept(0), Read(0, Some(2))]), "v2", "v1");
}

#[test]
fn an_accepted_write_must_be_seen_by_later_reads() {
    assert_unexplained(&history(&[Submit(0, 0, 1), Accept(0), Read(0, None)]), "nothing", "v1");
}

#[test]
fn a_value_that_was_read_must_not_vanish() {
    let run = history(&[Submit(0, 0, 1), Read(0, None), Read(0, Some(1)), Read(0, None)]);
    assert_unexplained(&run, "nothing", "v1");
}

#[test]
fn a_write_takes_effect_at_most_once() {
    let once = [Submit(0, 0, 1), Submit(1, 0, 2), Unresolve(0), Read(0, Some(1)), Read(0, Some(2))];
    let run = history(&once);
    run.assert_holds();
    let twice = [&once[..], &[Read(0, Some(1))]].concat();
    assert_unexplained(&history(&twice), "v1", "v2");
}

#[test]
fn a_refused_write_must_never_have_been_read() {
    assert_refused_but_read(&history(&[Submit(0, 1, 7), Read(1, Some(7)), Refuse(0)]), "k1=v7");
}

#[test]
fn a_refused_write_must_never_be_read_later() {
    let run = history(&[Submit(0, 0, 7), Refuse(0), Read(0, Some(7))]);
    assert_unexplained(&run, "v7", "nothing");
}

#[test]
fn an_accepted_write_takes_effect_before_its_answer() {
    // The first write was answered before the second was submitted, so the second one comes last.
    let steps = [Submit(0, 0, 1), Accept(0), Submit(1, 0, 2), Accept(1)];
    history(&[&steps[..], &[Read(0, Some(2))]].concat()).assert_holds();
    assert_ne!(history(&[&steps[..], &[Read(0, Some(1))]].concat()).findings().violations, []);
}

#[test]
fn writes_that_overlap_may_take_effect_in_either_order() {
    let steps = [Submit(0, 0, 1), Submit(1, 0, 2), Accept(0), Accept(1)];
    for last in [1, 2] {
        history(&[&steps[..], &[Read(0, Some(last)), Read(0, Some(last))]].concat()).assert_holds();
        let both = [Read(0, Some(last)), Read(0, Some(3 - last))];
        let run = history(&[&steps[..], &both].concat());
        assert_eq!(run.findings().violations[0].evidence.kind(), NOT_LINEARIZABLE);
    }
}

#[test]
fn an_unresolved_write_may_take_effect_later_or_never() {
    let steps = [Submit(0, 0, 1), Unresolve(0), Read(0, None)];
    history(&[&steps[..], &[Read(0, None)]].concat()).assert_holds();
    history(&[&steps[..], &[Read(0, Some(1))]].concat()).assert_holds();
}

#[test]
fn an_accepted_leader_write_may_be_lost() {
    let mut run = history(&[Submit(0, 0, 1)]);
    run.tell(Event::WriteAnswered {
        write: WriteId(0),
        ack: AckLevel::Leader,
        accepted: true,
        offset: Offset(1),
        entry: entry(1, 0, 1),
    });
    tell(&mut run, Read(0, None));
    tell(&mut run, Read(0, Some(1)));
    run.assert_holds();
}

#[test]
fn a_write_that_was_read_must_not_be_refused() {
    let equal_writes = [Submit(0, 0, 1), Read(0, Some(1)), Submit(1, 0, 1), Submit(2, 0, 2)];
    // The value was read before the second write was submitted, so the read used the first one.
    history(&[&equal_writes[..], &[Refuse(1)]].concat()).assert_holds();
    assert_refused_but_read(&history(&[&equal_writes[..], &[Refuse(0)]].concat()), "k0=v1");
    // If the value is read again after another value, both writes are needed.
    let again = [&equal_writes[..], &[Read(0, Some(2)), Read(0, Some(1))]].concat();
    history(&again).assert_holds();
    assert_refused_but_read(&history(&[&again[..], &[Refuse(1)]].concat()), "k0=v1");
}

#[test]
fn equal_open_writes_are_interchangeable() {
    let equal_writes = [Submit(0, 0, 1), Submit(1, 0, 1), Submit(2, 0, 2), Submit(3, 0, 3)];
    let read = [&equal_writes[..], &[Read(0, Some(1)), Read(0, Some(2)), Accept(0)]].concat();
    // The unresolved write can take effect too, but only once.
    let more = [&read[..], &[Read(0, Some(1)), Read(0, Some(3))]].concat();
    history(&more).assert_holds();
    let run = history(&[&more[..], &[Read(0, Some(1))]].concat());
    assert_eq!(run.findings().violations[0].evidence.kind(), NOT_LINEARIZABLE);
}

#[test]
fn keys_are_registers_of_their_own() {
    history(&[Submit(0, 0, 1), Submit(1, 1, 1), Accept(0), Read(1, None), Read(0, Some(1))])
        .assert_holds();
    let run = history(&[Submit(0, 0, 1), Accept(0), Read(1, Some(1))]);
    assert_eq!(run.findings().violations[0].evidence.kind(), NOT_LINEARIZABLE);
}

#[test]
fn writes_alone_and_reads_of_other_levels_test_nothing() {
    let mut run = history(&[Submit(0, 0, 1), Accept(0), Submit(1, 0, 1), Refuse(1)]);
    for level in [ReadLevel::Local, ReadLevel::Leader] {
        let node = node(0);
        let key = KeyId(0);
        let offset = Offset(0);
        run.tell(Event::ReadServed { level, node, key, value: Some(value(9)), offset });
    }
    run.assert_untested();
}

fn encoding(steps: &[Step]) -> Vec<u64> {
    let mut words = Vec::new();
    history(steps).checker().encode(&mut words);
    words
}

#[test]
fn equivalent_histories_have_equal_encodings() {
    let fresh = encoding(&[]);
    assert_eq!(encoding(&[Read(3, None)]), fresh);
    assert_eq!(encoding(&[Submit(0, 0, 1), Refuse(0)]), fresh);
    // The number of a write does not matter.
    let gap = [Submit(0, 0, 1), Submit(1, 0, 2), Refuse(0), Submit(2, 0, 3)];
    assert_eq!(encoding(&gap), encoding(&[Submit(0, 0, 2), Submit(1, 0, 3)]));
    // The order of writes with unknown outcome does not matter.
    let unresolved = |first, second| {
        encoding(&[Submit(0, 0, first), Unresolve(0), Submit(1, 0, second), Unresolve(1)])
    };
    assert_eq!(unresolved(1, 2), unresolved(2, 1));
    // The order of two values does not matter if either may be the last.
    let overlap = [Submit(0, 0, 1), Submit(1, 0, 2)];
    let ends = |first, second| encoding(&[&overlap[..], &[Accept(first), Accept(second)]].concat());
    assert_eq!(ends(0, 1), ends(1, 0));
    // A write with another key or with unknown outcome can come before or after an accepted write: the state is the
    // same.
    for late in [&[Submit(0, 1, 1)][..], &[Submit(0, 0, 1), Unresolve(0)]] {
        let put = [Submit(1, 0, 2), Accept(1)];
        assert_eq!(encoding(&[late, &put].concat()), encoding(&[&put, late].concat()));
    }
    // It does not matter which of two equal writes was accepted, if a read can have used either.
    let equal_writes = [Submit(0, 0, 1), Submit(1, 0, 1), Read(0, Some(1))];
    let either = |write| encoding(&[&equal_writes[..], &[Accept(write)]].concat());
    assert_eq!(either(0), either(1));
    // A write with unknown outcome does not matter once a read has used it.
    let spent = [Submit(0, 0, 1), Unresolve(0), Read(0, Some(1))];
    assert_eq!(encoding(&spent), encoding(&[Submit(0, 0, 1), Read(0, Some(1)), Unresolve(0)]));
}

#[test]
fn distinguishable_histories_have_different_encodings() {
    let waits = [Submit(0, 0, 1)];
    let pasts: [&[Step]; 14] = [
        &[],
        &waits,
        &[Submit(0, 0, 2)],
        &[Submit(0, 1, 1)],
        &[Submit(0, 0, 1), Unresolve(0)],
        &[Submit(0, 0, 1), Accept(0)],
        &[Submit(0, 1, 1), Accept(0)],
        &[Submit(0, 0, 1), Read(0, Some(1))],
        // In the first of these two, write 0 may have been overwritten unread. In the second, it can only take effect
        // later.
        &[Submit(0, 0, 1), Submit(1, 0, 2), Accept(1), Read(0, Some(2))],
        &[Submit(1, 0, 2), Accept(1), Read(0, Some(2)), Submit(0, 0, 1)],
        &[Submit(0, 0, 1), Unresolve(0), Submit(1, 0, 1), Unresolve(1)],
        // In the first of these three, the read can have used either write; in the second, only write 0. In the third,
        // write 0 is used, and write 1 is left.
        &[Submit(0, 0, 1), Submit(1, 0, 1), Read(0, Some(1))],
        &[Submit(0, 0, 1), Read(0, Some(1)), Submit(1, 0, 1)],
        &[Submit(0, 0, 1), Submit(1, 0, 1), Read(0, Some(1)), Accept(0)],
    ];
    for (index, past) in pasts.iter().enumerate() {
        for other in &pasts[..index] {
            assert_ne!(encoding(past), encoding(other), "{past:?} and {other:?}");
        }
    }
}
