//! Real code gets the verdicts of a model, and its own failures are named.

use crate::campaign::campaign;
use crate::user_mistakes::{expect, expect_with};
use highwater::model::{Checked, Model};
use highwater::search::{Campaign, SequenceOptions};
use highwater::system::Real;
use highwater_base::test_size::sized;
use own_models::real::{self, Call, EXECUTED, Running, SOUND};

#[test]
fn a_search_executes_each_sequence_once() {
    let model = Real::<Running>::new(SOUND);
    let source = Real::usual_sequences().source(&model, &SequenceOptions::default());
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
}

#[test]
fn a_step_that_never_ends_is_reported_with_its_run() {
    let texts = ["`take`, of queue", "has not ended in 1 s", "highwater-scenario/2"];
    let limit = [("HIGHWATER_STEP_SECONDS", "1")];
    expect_with(&limit, "search --model queue --without returns", 3, &texts);
}
