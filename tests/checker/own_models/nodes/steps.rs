//! Steps in files and in fuzz inputs, and the faults that a model allows.

use super::raft::{self, Replica};
use super::reference::{Gossip, Peer};
use highwater::model::Operation;
use highwater::run::Scenario;
use highwater::{nodes::*, prelude::*};
use highwater_engine::bytes::usual_codec;
use highwater_engine::model::without;
use highwater_engine::search::{SequenceOptions, Sequences};
use serde_json::{Value as Json, json};

fn outcomes<N: Node>(model: &Nodes<N>, steps: &[Json]) -> (Cluster<N>, Vec<Outcome>) {
    let mut cluster = model.start(0).unwrap();
    let outcomes = steps
        .iter()
        .map(|step| model.apply(&mut cluster, &Step::from_json(step).unwrap()))
        .collect();
    (cluster, outcomes)
}

#[test]
fn a_step_takes_the_most_similar_message() {
    let timeout = json!({"op": "timeout", "node": "node-1", "timer": "election"});
    let left_after = |message: &str| {
        let deliver =
            json!({"op": "deliver", "from": "node-1", "to": "node-2", "message": message});
        let (cluster, _) = outcomes(&raft::model(), &[timeout.clone(), timeout.clone(), deliver]);
        let left = cluster.messages().filter(|&(_, to, _)| to == Id::new(1));
        left.filter_map(|(_, _, message)| Replica::epoch_of(message)).collect::<Vec<_>>()
    };
    assert_eq!(left_after("RequestVote { term: 1, end: (0, 0) }"), [2]);
    assert_eq!(left_after("RequestVote { term: 1, end: (4, 4) }"), [2]);
    assert_eq!(left_after("RequestVote { term: 7, end: (0, 0) }"), [1]);
    assert_eq!(left_after("RequestVote"), [1]);
    assert_eq!(left_after("Request"), [1, 2]);
    assert_eq!(left_after("Vote { term: 1 }"), [1, 2]);
}

#[test]
fn faults_beyond_the_claim_are_refused() {
    let at = |op: &str, node: u8| json!({"op": op, "node": format!("node-{node}")});
    let model = Nodes::<Peer>::new(3, Gossip)
        .surviving(Fault::LoseDisk, Limit::Minority)
        .without_faults([Fault::Pause]);
    let steps = [
        at("lose_disk", 1),
        at("restart", 1),
        at("lose_disk", 2),
        at("lose_disk", 1),
        at("pause", 2),
        at("crash", 4),
    ];
    let (applied, beyond) =
        (Outcome::Applied(()), Outcome::Refused("it is beyond the model's faults"));
    let expected =
        [applied, applied, beyond, applied, beyond, Outcome::Refused("there is no such node")];
    assert_eq!(outcomes(&model, &steps).1, expected);
}

#[test]
fn lists_of_faults_are_read_or_refused_with_a_remedy() {
    let parameters = Nodes::<Peer>::new(3, Gossip).parameters();
    let faults = parameters.iter().find(|it| it.name() == "faults").unwrap();
    let read = |text| {
        let mut model = Nodes::<Peer>::new(3, Gossip);
        faults.set_text(&mut model, text).map(|()| faults.as_typed(&model))
    };
    assert_eq!(
        read("lose-disk = minority, drop,crash=1").unwrap(),
        "drop,crash=1,lose_disk=minority"
    );
    assert_eq!(read("none").unwrap(), "none");
    assert!(read("crsh").unwrap_err().contains("crash"));
    assert!(read("crash=half").unwrap_err().contains("give a number of nodes, minority or all"));
    assert!(read("drop=1").unwrap_err().starts_with("drop takes no limit"));
}

fn assert_round_trips<N: Node>(model: &Nodes<N>) {
    let (source, codec) =
        (Sequences::usual(model).source(model, &SequenceOptions::default()), usual_codec(model));
    let end = |scenario: &Scenario<Nodes<N>>| {
        let mut cluster = model.start(scenario.start).unwrap();
        assert!(
            scenario
                .operations
                .iter()
                .all(|step| model.apply(&mut cluster, step) == Outcome::Applied(()))
        );
        format!("{cluster:#?}")
    };
    for index in 0..200 {
        let drawn = source.draw(0, index, Vec::new());
        let read = drawn.operations.iter().map(|step| Step::from_json(&step.to_json()).unwrap());
        assert_eq!(end(&drawn.with(read.collect())), end(&drawn));
        assert_eq!(end(&codec.decode(model, &codec.encode(&drawn).unwrap()).unwrap()), end(&drawn));
    }
}

#[test]
fn runs_survive_files_and_fuzz_inputs() {
    assert_round_trips(&raft::model());
    assert_round_trips(&super::isr::model());
}

#[test]
fn mutations_reach_a_violation() {
    let model = without(&raft::model(), "vote-for-recent-log").unwrap();
    let (codec, mut data, mut size) = (usual_codec(&model), [0; 1 + 4 * 200], 0);
    let is_found = (0..100_000).any(|seed| {
        size = model.mutate(&mut data, size, 1 + 4 * 200, seed);
        assert_eq!(size % 4, 1);
        !codec.decode(&model, &data[..size]).unwrap().verdict().is_clean()
    });
    assert!(is_found);
    let panic = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| {
        highwater::fuzz::check(&model, &data[..size]);
    }));
    assert!(panic.unwrap_err().downcast_ref::<String>().unwrap().contains("VIOLATED"));
}

#[test]
fn raft_without_pre_vote_stalls_only_under_one_way_faults() {
    for (fault, is_clean) in [("cut-off", true), ("receives-only", true), ("sends-only", false)] {
        // It serves between the elections, so the bound must be shorter than one.
        let mut model = raft::model().surviving_one_way_faults().responsive_within(200, 10);
        let stress = model.parameters().into_iter().find(|it| it.name() == "stress").unwrap();
        stress.set_text(&mut model, &format!("recover,follower-{fault},steady")).unwrap();
        assert_eq!(Scenario::new(model, Vec::new()).verdict().is_clean(), is_clean, "{fault}");
    }
}
