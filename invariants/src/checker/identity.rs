//! Identity, comparison and copying of checkers.

use super::*;
use crate::testing::{Partition, Run, entry, node};
use crate::vocabulary::{AckLevel, Entry, Offset, WriteId};
use std::collections::BTreeSet;

const LOG: [Entry; 2] = [entry(1, 0, 0), entry(1, 0, 1)];
const OTHER: Entry = entry(3, 0, 7);

fn words(checker: &Checker) -> Vec<u64> {
    let mut words = Vec::new();
    checker.encode(&mut words);
    words
}

fn words_renamed(checker: &Checker, renaming: &Renaming) -> Vec<u64> {
    let mut words = Vec::new();
    checker.encode_renamed(renaming, &mut words);
    words
}

/// A run that starts with `before`, and ends with `LOG` committed and applied on all three nodes.
fn after(before: impl FnOnce(&mut Run)) -> Run {
    let mut run = Run::of(GENERAL, Partition::with_log(&LOG, 0));
    before(&mut run);
    (0..3).for_each(|index| run.partition.set_log(index, &LOG));
    run.partition.elect(0);
    run.commit(2);
    run.check();
    run
}

fn acknowledge(run: &mut Run, offset: u32, entry: Entry) {
    let write = WriteId(offset);
    let ack = AckLevel::AllIsr;
    let accepted = true;
    let offset = Offset(offset);
    run.tell(Event::WriteAnswered { write, ack, accepted, offset, entry });
}

#[test]
fn commitments_are_part_of_the_identity() {
    let before: [fn(&mut Run); 7] = [
        |_| {},
        |run| acknowledge(run, 1, LOG[0]),
        |run| acknowledge(run, 2, LOG[1]),
        // A different committed history.
        |run| {
            run.partition.set_log(0, &[OTHER]);
            run.commit(1);
        },
        // An observed entry that no log has anymore.
        |run| {
            run.partition.set_log(2, &[LOG[0], OTHER]);
            run.check();
        },
        |run| {
            run.partition.set_log(2, &[LOG[0], LOG[1], OTHER]);
            run.check();
        },
        // The high watermark was higher.
        |run| {
            run.partition.append_everywhere(OTHER);
            run.commit(3);
        },
    ];
    let identities: BTreeSet<_> =
        before.map(|before| words(after(before).checker())).into_iter().collect();
    assert_eq!(identities.len(), before.len());
}

#[test]
fn a_checker_without_ledger_has_an_empty_identity() {
    for selection in [Selection::NONE, SPECIFIED] {
        let mut run = Run::of(selection, Partition::with_log(&LOG, 2));
        run.check();
        assert_eq!(words(run.checker()), []);
        assert_eq!(words_renamed(run.checker(), &Renaming::identity(3)), []);
    }
}

#[test]
fn renaming_moves_the_ghost_state_of_nodes() {
    let mut run = Run::of(GENERAL, Partition::with_log(&LOG, 0));
    run.partition.set_high_watermark(2);
    (0..2).for_each(|index| run.partition.apply(index, index as u32 + 1));
    run.check();
    let plain = words(run.checker());
    assert_eq!(words_renamed(run.checker(), &Renaming::identity(3)), plain);
    // The applied offsets 1, 2 and 0 follow the order of new names. All other words are independent of names.
    let start = plain.windows(3).position(|three| three == [1, 2, 0]).unwrap();
    let all: BTreeSet<_> = Renaming::all(3)
        .iter()
        .map(|renaming| {
            let mut words = words_renamed(run.checker(), renaming);
            let applied = [0, 1, 2].map(|old| renaming.node(node(old)).index());
            for (old, new) in applied.into_iter().enumerate() {
                assert_eq!(words[start + new], [1, 2, 0][old]);
            }
            words.splice(start..start + 3, []);
            words
        })
        .collect();
    assert_eq!(all.len(), 1);
}

#[test]
fn overwriting_a_checker_copies_it() {
    let mut violated = after(|run| acknowledge(run, 2, LOG[0]));
    violated.partition.set_log(1, &[]);
    violated.check();
    let fresh = Run::of(Selection::only(InvariantId::EpochOrder), Partition::of(2));
    let asked_nothing = Run::of(Selection::NONE, Partition::of(3));
    let pairs = [(&violated, &fresh), (&fresh, &violated), (&asked_nothing, &violated)];
    for (from, to) in pairs {
        let mut copy = to.checker().clone();
        copy.clone_from(from.checker());
        assert_eq!(words(&copy), words(from.checker()));
        assert_eq!(format!("{copy:?}"), format!("{:?}", from.checker()));
    }
    assert!(violated.findings().violations.len() > 1);
}
