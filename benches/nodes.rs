//! The register of `examples/abd.rs` as Highwater's nodes and as stateright's actors, on one thread.
//!
//! Run `cargo bench -p highwater-benches --bench nodes`. Both explore one write and one read at any nodes, in every order
//! of messages, and check linearizability. The counts differ a little, because each stores the clients' history in its
//! own way. Then both prove the same on a network that duplicates and loses messages.

#[expect(dead_code, reason = "its `main` is not called")]
#[path = "../examples/abd.rs"]
mod abd;
#[path = "actors/abd.rs"]
mod actors;

use highwater::model::Checked;
use highwater::nodes::Nodes;
use highwater_engine::explore::{Bounds, Exploration};
use highwater_engine::search::{Campaign, SequenceOptions, Sequences, Stop};
use highwater_registry::proof::{End, Task, prove};
use stateright::actor::{LossyNetwork, Network};
use stateright::{Checker, Model};
use std::time::Instant;

/// Stateright gives up after so many steps.
const STEPS_MAX: usize = 50_000_000;

/// The numbers of states and of steps.
fn stateright(replicas: usize) -> (u64, u64) {
    let checker = actors::model(replicas, 2, true).checker().threads(1).spawn_bfs().join();
    assert!(checker.discoveries().is_empty());
    (checker.unique_state_count() as u64, checker.state_count() as u64)
}

fn highwater(replicas: usize) -> (u64, u64) {
    let model = Nodes::<abd::Replica>::new(replicas, abd::model().config().clone()).linearizable();
    let bounds = Bounds::parse(&model, "deliver,write=1,read=1").expect("the bounds are right");
    let model = highwater::model::Model::offering_classes(&model, &|class| bounds.offers(class));
    let explored =
        Exploration { bounds, second_phase: false, ..Exploration::of(&model) }.run(|| true, |_| ());
    assert!(explored.is_clean());
    (explored.distinct(), explored.generated())
}

/// Prints the best of some runs, and returns its states a second.
fn measure(engine: &str, runs: usize, explore: impl Fn() -> (u64, u64)) -> f64 {
    let runs = (0..runs).map(|_| {
        let started = Instant::now();
        (explore(), started.elapsed())
    });
    let ((states, steps), time) = runs.min_by_key(|&(_, time)| time).expect("there are runs");
    let [rate, step_rate] = [states, steps].map(|count| count as f64 / time.as_secs_f64());
    println!(
        "{engine:<11} {states:>8} states {steps:>8} steps {rate:>9.0} states/s {step_rate:>9.0} steps/s"
    );
    rate
}

/// Prints the times to a proof for any network. Losses add no behaviour to duplicates, so stateright is also timed
/// without them.
fn any_network(replicas: usize) {
    let model = Nodes::<abd::Replica>::new(replicas, abd::model().config().clone()).linearizable();
    let (mut task, started) = (Task::new(model.usual()), Instant::now());
    task.operations = Some("write=1,read=1");
    let rung = prove(&model, &task).expect("the model fits").rungs.remove(0);
    let own = started.elapsed();
    assert_eq!(rung.end, End::Proved);
    println!("{replicas} replicas, any network: highwater {} states in {own:.1?}", rung.states);
    for (name, lossy) in [("duplicating", LossyNetwork::No), ("also lossy", LossyNetwork::Yes)] {
        let mut model = actors::model(replicas, 2, true).lossy_network(lossy);
        model.actors.iter_mut().for_each(|it| it.gets_copies = true);
        let (model, started) =
            (model.init_network(Network::new_unordered_duplicating([])), Instant::now());
        let checker = model.checker().threads(1).target_state_count(STEPS_MAX).spawn_dfs().join();
        let (time, states) = (started.elapsed(), checker.unique_state_count());
        assert!(checker.discoveries().is_empty());
        let end = if checker.state_count() < STEPS_MAX { "" } else { ", and NOT FINISHED" };
        let ratio = time.div_duration_f64(own);
        println!(
            "  stateright, {name}: {states} states in {time:.1?}, {ratio:.1} times as long{end}"
        );
    }
}

fn main() {
    rayon::ThreadPoolBuilder::new().num_threads(1).build_global().expect("a thread starts");
    for (replicas, runs) in [(3, 5), (4, 1)] {
        let ratio = measure("highwater", runs, || highwater(replicas))
            / measure("stateright", runs, || stateright(replicas));
        println!("{replicas} replicas: highwater visits {ratio:.1} times as many states a second");
    }

    (2..=3).for_each(any_network);

    let model = abd::model();
    let (source, _) =
        Sequences::usual(&model).source_of_usual_length(&model, &SequenceOptions::default());
    let (selection, stop) = (model.usual(), Stop::AtEnd);
    let campaign = Campaign {
        source: &source,
        seed: 0,
        range: 0..50_000,
        selection,
        stop,
        check_determinism: false,
    };
    let started = Instant::now();
    let steps = campaign.run::<Nodes<abd::Replica>>(|| true, |_| ()).tally.operations;
    let rate = steps as f64 / started.elapsed().as_secs_f64();
    println!("search with all faults: {rate:.0} checked steps/s, without those of recovery");
}
