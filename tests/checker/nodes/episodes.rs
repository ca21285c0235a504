//! A search combines the parts of episodes, and so finds bugs for which nobody has written a plot.

use super::commanded_raft::{Replica, compacting, transferring};
use highwater::model::Checked;
use highwater::nodes::*;
use highwater_base::dice::seeds;
use highwater_engine::model::without;
use highwater_engine::search::{Campaign, SequenceOptions, Sequences, Stop};

/// The kinds of violations in the first runs of a default search.
fn violations(model: &Nodes<Replica>, seed: u64, runs: u64) -> Vec<String> {
    let options = SequenceOptions { operations: Replica::LENGTHS, ..Default::default() };
    let source = Sequences::usual(model).source(model, &options);
    let (selection, stop) = (model.usual(), Stop::AtFirstViolation);
    let campaign = Campaign {
        source: &source,
        seed,
        range: 0..runs,
        selection,
        stop,
        check_determinism: false,
    };
    campaign.run(|| true, |_| ()).groups.iter().map(|(it, _)| it.kind.to_string()).collect()
}

#[test]
fn a_reply_is_held_across_a_commanded_handover_and_a_commit() {
    let model = without(&transferring(), "own-round-in-transfer").unwrap();
    for seed in seeds(2) {
        assert_eq!(violations(&model, seed, 10_000), ["read-not-linearizable"], "seed {seed}");
    }
    assert_eq!(violations(&transferring(), 0, 500), [""; 0]);
}

#[test]
fn an_operator_compacts_while_a_follower_is_away() {
    let model = without(&compacting(), "answer-old-snapshots").unwrap();
    for seed in seeds(2) {
        assert!(!violations(&model, seed, 10_000).is_empty(), "seed {seed}");
    }
    assert_eq!(violations(&compacting(), 0, 500), [""; 0]);
}
