//! Real code gets the verdicts of a model, and its own failures are named.

use crate::user_mistakes::{expect, expect_with};
use highwater::model::{Checked, Model};
use highwater::nodes::Nodes;
use highwater::system::Real;
use highwater_base::test_size::sized;
use highwater_engine::model::Fixed;
use highwater_engine::search::{Campaign, SequenceOptions, Sequences};
use highwater_tests::campaign::campaign;
use own_models::real::{self, Call, EXECUTED, Holder, Running, SOUND};
use serde_json::{Value, json};
use std::collections::BTreeSet;

#[test]
fn a_search_executes_each_sequence_once() {
    let model = Real::<Running>::new(SOUND);
    let source = Sequences::usual(&model).source(&model, &SequenceOptions::default());
    let campaign = Campaign { range: 100..200, ..campaign(&source, 200, model.usual()) };
    rayon::ThreadPoolBuilder::new().num_threads(1).build().unwrap().install(|| {
        let operations = campaign.run::<Real<Running>>(|| true, |_| ()).tally.operations;
        assert!(operations > 1000);
        assert_eq!(EXECUTED.get(), (100, operations));
    });
}

#[test]
fn copies_of_a_state_go_their_own_ways_on_any_thread() {
    let model = Real::<Running>::new(SOUND);
    let mut state = model.initial().into_iter().next().unwrap();
    model.apply(&mut state, &Call::Put);
    let (mut here, mut there) = (state.clone(), state.clone());
    model.apply(&mut state, &Call::Put);
    model.apply(&mut here, &Call::Take);
    model.apply(&mut state, &Call::Take);
    std::thread::scope(|scope| _ = scope.spawn(|| model.apply(&mut there, &Call::Put)));
    assert_eq!([&*state, &*here, &*there], [&vec![1], &vec![], &vec![0, 1]]);
}

#[test]
fn a_system_is_searched_and_shrunk_but_not_explored() {
    expect("search --model queue --sequences 500", 0, &["500 sequences"]);
    expect("search --model queue --without bounded", 1, &["VIOLATED at-most-three at operation 4"]);
    expect("explore --model queue", 2, &["cannot be explored", "real code"]);
}

#[test]
fn nodes_that_cannot_be_cloned_suffer_the_faults() {
    assert!(!real::one_copy().facts().identity_is_complete);
    expect("search --model one-copy --sequences 500", 0, &["500 sequences"]);
    expect("search --model one-copy --without synced", 1, &["power loss at node-1"]);
    expect(
        sized("ablate --model one-copy --sequences 1000", "ablate --model one-copy"),
        0,
        &["client-linearizability"],
    );
    expect("explore --model one-copy", 2, &["cannot be explored"]);
}

#[test]
fn a_panic_that_the_code_catches_is_a_violation() {
    let texts = ["VIOLATED no-panic at operation 2", "in a task"];
    expect("search --model queue --without calm", 1, &texts);
}

#[test]
fn nondeterminism_is_named_with_its_step() {
    let texts =
        ["two runs of the same operations differ after operation", "`, the other `", "`HashMap`"];
    expect("search --model queue --without ordered", 4, &texts);
    expect("ablate --model queue --without ordered", 4, &["not deterministic"]);
}

/// Reports of a violation return to earlier states, and so replay the code.
#[test]
fn a_replay_that_differs_ends_every_command_with_4() {
    let calls = ["put", "put"].into_iter().chain(["put", "take"].repeat(20)).chain(["put", "put"]);
    let scenario = json!({
        "format": "highwater-scenario/2", "model": "queue", "without": ["ordered", "bounded"],
        "operations": calls.map(|call| json!({"op": call})).collect::<Vec<_>>(),
    });
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, scenario.to_string()).unwrap();
    for command in ["replay", "replay --json", "report"] {
        let texts = ["the system is not deterministic", "but in a replay", "`HashMap`"];
        let printed = expect(&format!("{command} {}", file.path().display()), 4, &texts);
        assert!(!printed.contains("panicked"), "{printed}");
    }
}

#[test]
fn a_given_seed_is_that_of_every_finding() {
    for model in ["queue --without bounded", "one-copy --without synced"] {
        let search = format!("search --model {model} --system-seed 7 --json");
        let result: Value = expect(&search, 1, &[]).parse().unwrap();
        assert_eq!(result["findings"][0]["scenario"]["parameters"]["system_seed"], 7, "{model}");
    }
}

#[test]
fn a_fixed_number_of_nodes_is_not_drawn() {
    let model = Nodes::<Holder>::replayed(3, real::one_copy().config().clone()).with_sizes_from(1);
    let nodes = &model.parameters()[0];
    let sizes = |fixed| {
        let sequences = Sequences::usual(&model).fixing(fixed);
        let source = sequences.source(&model, &SequenceOptions::default());
        let size = |index| nodes.as_typed(&source.draw(0, index, Vec::new()).model);
        (0..30).map(size).collect::<BTreeSet<_>>().into_iter().collect::<Vec<_>>()
    };
    assert_eq!(sizes(Fixed::NONE), ["1", "2", "3"]);
    assert_eq!(sizes(Fixed::new([("nodes", "3".to_owned())])), ["3"]);
}

#[test]
fn a_step_that_never_ends_is_reported_with_its_run() {
    let texts = ["`take`, of queue", "has not ended in 1 s", "The run is saved as"];
    let (limit, out) = ([("HIGHWATER_STEP_SECONDS", "1")], tempfile::tempdir().unwrap());
    let search = format!("search --model queue --without returns --out {}", out.path().display());
    expect_with(&limit, &search, 3, &texts);
    let saved = std::fs::read_dir(&out).unwrap().next().unwrap().unwrap().path();
    assert!(std::fs::read_to_string(saved).unwrap().contains("highwater-scenario/2"));
}
