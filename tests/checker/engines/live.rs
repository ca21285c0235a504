//! Liveness verdicts, compared with a plain search of all sets of states, and with TLC's verdicts on published
//! specifications.

use crate::support::command::limited;
use crate::support::example;
use crate::support::random_graph::Random;
use highwater::prelude::*;
use highwater_engine::explore::Bounds;
use highwater_engine::live::{Judged, StateGraph, Strength, judge};
use predicates::prelude::*;
use predicates::str::contains;

#[test]
fn verdicts_of_random_graphs_are_those_of_a_plain_search() {
    let mut broken = [0; 5];
    for seed in 0..20_000 {
        let model = Random::new(seed);
        let states =
            StateGraph::new(&model, &Bounds::none(&model), model.fairness(), &|_| true).unwrap();
        for (promise, broken) in broken.iter_mut().enumerate() {
            let expected = model.is_broken(promise);
            match judge(&model, &states, promise) {
                Judged::Broken(lasso) => {
                    assert!(
                        expected,
                        "promise {promise} of {model:?} is kept, and not broken by {lasso:?}"
                    );
                    model.follow(promise, &lasso);
                    *broken += 1;
                }
                Judged::Kept | Judged::NotTested => {
                    assert!(!expected, "promise {promise} of {model:?} is broken");
                }
            }
        }
    }
    assert!(broken.iter().all(|&times| (2_000..18_000).contains(&times)), "{broken:?}");
}

#[test]
fn weak_fairness_is_not_enough() {
    // The step to the goal is possible only in every other state, so it needs strong fairness. The step back is weakly
    // fair in both models.
    let steps = vec![vec![(1, 0), (2, 1)], vec![(0, 2)], vec![]];
    let model = |strong| Random { steps: steps.clone(), first: 0, then: 4, initial: 1, strong };
    let is_kept = |model: &Random| {
        let states =
            StateGraph::new(model, &Bounds::none(model), model.fairness(), &|_| true).unwrap();
        assert_eq!(states.fairness[0].strength == Strength::Strong, model.strong == 1);
        matches!(judge(model, &states, 0), Judged::Kept)
    };
    assert!(!is_kept(&model(0)) && is_kept(&model(1)));
}

fn run(name: &str, arguments: &[&str], code: i32) -> assert_cmd::assert::Assert {
    limited(example::program(name)).args(arguments).assert().code(code)
}

/// The examples have the distinct states and verdicts that TLC finds for these specifications. Without fairness, all of
/// them are violated.
#[test]
fn published_specifications_need_fairness() {
    for (name, states, code) in [
        ("termination_detection", "302 states", 0),
        ("dining_philosophers", "67 states", 0),
        ("ring_election", "137 states", 0),
        ("lagging_replicas", "37 states", 1),
    ] {
        run(name, &["live"], code).stdout(contains(states));
        run(name, &["live", "--fair", "none"], 1)
            .stdout(contains("this state lasts forever: no fairness is assumed"));
    }
    run("lagging_replicas", &["live"], 1)
        .stdout(contains("BROKEN the-first-two-are-equal").and(contains("∞")));
    run("dining_philosophers", &["live", "--fair", "philosopher-1"], 1);
}

#[test]
fn raft_elects_a_leader_if_timeouts_differ_enough() {
    run("raft_election", &["live"], 0).stdout(contains("kept: there-is-a-leader"));
    run("raft_election", &["live", "--nodes", "5"], 0);
    let livelock = "∞   4 timeout, node 0\n∞   5 timeout, node 1\n∞   6 timeout, node 2\n";
    run("raft_election", &["live", "--without", "timeouts-apart"], 1).stdout(contains(livelock));
}

/// A counter with an unknown future beyond its bound.
#[derive(Clone, Debug)]
struct Counter;

impl Model for Counter {
    type State = u8;
    type Operation = ();
    type Answer = ();

    fn initial(&self) -> impl IntoIterator<Item = u8> {
        [0]
    }

    fn is_within_bounds(&self, count: &u8) -> bool {
        *count < 9
    }

    fn operations(&self, _: &u8) -> impl IntoIterator<Item = ()> {
        [()]
    }

    fn apply(&self, count: &mut u8, (): &()) -> Outcome {
        *count += 1;
        Outcome::Applied(())
    }
}

impl Liveness for Counter {
    const PROMISES: &'static [Promise<Self>] = &[eventually("it-is-20", |_, count| *count == 20)];

    fn fairness(&self) -> Vec<Fairness<Self>> {
        vec![weakly("count", |()| true)]
    }
}

#[test]
fn a_bound_creates_no_lasso() {
    let states =
        StateGraph::new(&Counter, &Bounds::none(&Counter), Counter.fairness(), &|_| true).unwrap();
    assert_eq!((states.graph.len(), states.cut()), (10, 1));
    assert!(matches!(judge(&Counter, &states, 0), Judged::Kept));
}

#[test]
fn live_refuses_bad_input() {
    run("ring_election", &["live", "--fair", "node-9"], 2)
        .stderr(contains("--fair: unknown condition \"node-9\""));
    run("ring_election", &["live", "--max-states", "10"], 3).stdout(contains("undecided"));
    let folder = tempfile::tempdir().unwrap();
    let out = folder.path().to_str().unwrap();
    run("lagging_replicas", &["live", "--out", out], 1);
    let file = folder.path().join("the-first-two-are-equal.json");
    let text = std::fs::read_to_string(&file).unwrap();
    assert!(text.contains("\"cycle_from\": 2"), "{text}");
    let replay = |code| run("lagging_replicas", &["replay", file.to_str().unwrap()], code);
    replay(0).stdout(contains("they can repeat forever"));
    // Without its last operation, the cycle does not return to its first state.
    let lines: Vec<_> = text.lines().collect();
    let (last, before) = (lines.len() - 3, lines.len() - 4);
    let shorter: Vec<_> = lines.iter().enumerate().filter(|(line, _)| *line != last).collect();
    let shorter = shorter
        .into_iter()
        .map(|(line, text)| if line == before { text.trim_end_matches(',') } else { text });
    std::fs::write(&file, shorter.collect::<Vec<_>>().join("\n")).unwrap();
    replay(1).stdout(contains("do not lead back"));
}
