//! The generator reaches everything that it should.

use crate::support::isr::{generator, search};
use highwater::invariants::InvariantId;
use highwater::isr::{Operation, Variant};
use highwater::model::Kind;
use highwater_engine::search::Tally;
use highwater_invariants::GENERAL;
use highwater_isr::Branch;
use std::collections::BTreeSet;

fn run(variant: Variant, sequences: u64) -> Tally {
    search(&generator(variant), 1, 0..sequences, GENERAL).tally
}

/// All answers of a partition except two refusals, which need unknown nodes or very many names.
const ANSWERS: [&str; 22] = [
    "did not become idle",
    "done",
    "idle",
    "message budget exceeded",
    "read served",
    "refused: already leader",
    "refused: already running",
    "refused: leader is fenced",
    "refused: lease expired or fenced",
    "refused: no committed high watermark lease",
    "refused: no link to itself",
    "refused: no such message in flight",
    "refused: node is crashed",
    "refused: not an ISR member",
    "refused: read does not accept a node",
    "refused: the leader cannot be slow",
    "refused: unsupported ack level",
    "write accepted by all ISR members",
    "write accepted by the leader alone",
    "write appended and not acknowledged",
    "write refused at admission: ISR below min.insync.replicas",
    "write submitted and waiting",
];

fn all_are_tested(tally: &Tally, more_than: u64) {
    for invariant in InvariantId::GENERAL {
        let tested = tally.tested[invariant.index()];
        assert!(tested > more_than, "{invariant:?}: {tested}");
    }
}

#[test]
fn sequences_reach_every_reachable_branch() {
    let mut tally = run(Variant::Published, 10_000);
    tally.add(&run(Variant::Hardened, 10_000));
    let mut seen = BTreeSet::new();
    for (kind, name) in Operation::NAMES.iter().enumerate() {
        let answers = tally.answers.of(Kind(kind));
        let count: u64 = answers.iter().map(|(_, count)| count).sum();
        assert!(count > 1_000, "{name}: {count}");
        seen.extend(answers.iter().map(|(answer, _)| answer.to_string()));
    }
    assert_eq!(Vec::from_iter(seen), ANSWERS);
    for (branch, name) in Branch::ALL.iter().zip(Branch::WORDS) {
        let count = tally.branches[*branch as usize];
        // In one leader epoch there is one leader, and only it sends: a packet of the current epoch
        // comes from the current leader. Faults of the network change no packet.
        let cannot_happen = *branch == Branch::NonCurrentLeaderRejected;
        assert_eq!(count == 0, cannot_happen, "{name}: {count}");
    }
    all_are_tested(&tally, 1_000);
    assert_eq!(tally.undecided.iter().sum::<u64>(), 0);
}

#[test]
fn the_first_round_of_a_default_search_tests_every_invariant() {
    all_are_tested(&run(Variant::Published, 512), 0);
}
