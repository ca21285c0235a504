//! Liveness verdicts, compared with a plain search of all sets of states, and with TLC's verdicts on published
//! specifications.

use crate::command::limited;
use crate::example;
use highwater::explore::Bounds;
use highwater::live::{Judged, Lasso, StateGraph, Strength, judge};
use highwater::prelude::*;
use predicates::prelude::*;
use predicates::str::contains;

/// A small random graph, with fairness conditions and two predicates on states.
#[derive(Clone, Debug)]
pub struct Random {
    /// By state: where each step leads, and which conditions it serves.
    steps: Vec<Vec<(usize, u8)>>,
    first: u8,
    then: u8,
    initial: u8,
    strong: u8,
}

const CONDITIONS: usize = 3;

/// Random numbers, each below the requested limit.
pub fn draws(seed: u64) -> impl FnMut(usize) -> usize {
    let mut state = seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1;
    move |below| {
        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        (state >> 11) as usize % below
    }
}

impl Random {
    pub fn new(seed: u64) -> Self {
        let mut draw = draws(seed);
        let number = 1 + draw(5);
        let mut some_steps = |_| {
            let degree = draw(4);
            (0..degree).map(|_| (draw(number), (draw(8) & draw(8)) as u8)).collect()
        };
        let steps = (0..number).map(&mut some_steps).collect();
        let mut bits = || draw(1 << number) as u8;
        let (first, then, initial) = (bits(), bits(), bits() | 1);
        Self { steps, first, then, initial, strong: bits() % 8 }
    }
}

impl Model for Random {
    type State = usize;
    /// The number of a step, and the conditions that it serves.
    type Operation = (usize, u8);
    type Answer = ();

    fn initial(&self) -> impl IntoIterator<Item = usize> {
        (0..self.steps.len()).filter(|state| self.initial >> state & 1 != 0)
    }

    fn operations(&self, &state: &usize) -> impl IntoIterator<Item = (usize, u8)> {
        self.steps[state].iter().enumerate().map(|(number, &(_, serves))| (number, serves))
    }

    fn apply(&self, state: &mut usize, &(number, _): &(usize, u8)) -> Outcome {
        *state = self.steps[*state][number].0;
        Outcome::Applied(())
    }
}

const FIRST: fn(&Random, &usize) -> bool = |model, state| model.first >> state & 1 != 0;
const THEN: fn(&Random, &usize) -> bool = |model, state| model.then >> state & 1 != 0;

impl Lively for Random {
    const PROMISES: &'static [Promise<Self>] = &[
        eventually("eventually", THEN),
        always_eventually("always-eventually", THEN),
        eventually_always("eventually-always", THEN),
        leads_to("leads-to", FIRST, THEN),
        eventually_every_step("eventually-every-step", |model, step| {
            !model.is_exception(*step.before, *step.after)
        }),
    ];

    fn fairness(&self) -> Vec<Fairness<Self>> {
        let condition = |number: usize| {
            let is_meant = move |&(_, serves): &(usize, u8)| serves >> number & 1 != 0;
            if self.strong >> number & 1 != 0 {
                strongly(number.to_string(), is_meant)
            } else {
                weakly(number.to_string(), is_meant)
            }
        };
        (0..CONDITIONS).map(condition).collect()
    }
}

/// The textbook method: tries all sets of states that can be visited for ever.
impl Random {
    fn has(set: u8, state: usize) -> bool {
        set >> state & 1 != 0
    }

    /// The states reachable from `from` through `allowed` ones, including `from`.
    fn reach(&self, from: u8, allowed: u8) -> u8 {
        let mut reached = from & allowed;
        loop {
            let before = reached;
            for state in (0..self.steps.len()).filter(|&state| Self::has(before, state)) {
                for &(to, _) in &self.steps[state] {
                    reached |= 1 << to & allowed;
                }
            }
            if reached == before {
                return reached;
            }
        }
    }

    /// Whether the step between these states is an exception to the last promise.
    fn is_exception(&self, from: usize, to: usize) -> bool {
        from != to && Self::has(self.first, from) && !Self::has(self.then, to)
    }

    fn has_exception(&self, set: u8) -> bool {
        let states = (0..self.steps.len()).filter(|&state| Self::has(set, state));
        states.into_iter().any(|from| {
            self.steps[from]
                .iter()
                .any(|&(to, _)| Self::has(set, to) && self.is_exception(from, to))
        })
    }

    fn can_stay_in(&self, set: u8) -> bool {
        let states: Vec<_> = (0..self.steps.len()).filter(|&state| Self::has(set, state)).collect();
        if !states.iter().all(|&state| self.reach(1 << state, set) == set) {
            return false;
        }
        (0..CONDITIONS).all(|condition| {
            let serves = |state: usize, &(to, serves): &(usize, u8)| {
                to != state && serves >> condition & 1 != 0
            };
            let is_enabled =
                |state: usize| self.steps[state].iter().any(|step| serves(state, step));
            let is_done = states.iter().any(|&state| {
                self.steps[state].iter().any(|step| serves(state, step) && Self::has(set, step.0))
            });
            let rests = if self.strong >> condition & 1 != 0 {
                !states.iter().any(|&state| is_enabled(state))
            } else {
                states.iter().any(|&state| !is_enabled(state))
            };
            is_done || rests
        })
    }

    pub fn is_broken(&self, promise: usize) -> bool {
        let everything = u8::MAX >> (8 - self.steps.len());
        let (reached, missing) = (self.reach(self.initial, everything), !self.then & everything);
        let owed = match promise {
            0 => self.reach(self.initial, missing),
            1 => reached & missing,
            2 | 4 => reached,
            _ => self.reach(reached & self.first & missing, missing),
        };
        (1..=everything)
            .filter(|&set| {
                let breaks =
                    if promise == 4 { self.has_exception(set) } else { set & missing != 0 };
                set & !owed == 0 && breaks
            })
            .any(|set| self.can_stay_in(set))
    }

    /// Follows a lasso, and makes sure that it is one: it comes back, is fair, and breaks the promise.
    pub fn follow(&self, promise: usize, lasso: &Lasso<Self>) {
        let mut state = self.initial().into_iter().nth(lasso.start).unwrap();
        let mut stem = vec![state];
        for operation in &lasso.stem {
            let _ = self.apply(&mut state, operation);
            stem.push(state);
        }
        let entry = state;
        let (mut cycle, mut done, mut has_exception) = (1_u8 << state, 0, false);
        for operation in &lasso.cycle {
            let before = state;
            let _ = self.apply(&mut state, operation);
            has_exception |= self.is_exception(before, state);
            cycle |= 1 << state;
            done |= operation.1;
        }
        assert_eq!(state, entry, "{self:?} {lasso:?}");
        let visited = (0..self.steps.len()).filter(|&state| Self::has(cycle, state));
        for condition in (0..CONDITIONS).filter(|condition| done >> condition & 1 == 0) {
            let is_enabled = |state: usize| {
                self.steps[state]
                    .iter()
                    .any(|&(to, serves)| to != state && serves >> condition & 1 != 0)
            };
            let is_strong = self.strong >> condition & 1 != 0;
            let mut visited = visited.clone();
            let is_fair =
                if is_strong { !visited.any(is_enabled) } else { !visited.all(is_enabled) };
            assert!(is_fair, "{condition} of {self:?} {lasso:?}");
        }
        let missing = |state: &usize| !Self::has(self.then, *state);
        match promise {
            0 => assert!(stem.iter().all(missing) && cycle & self.then == 0),
            2 => assert!(cycle & !self.then != 0),
            4 => assert!(has_exception, "{self:?} {lasso:?}"),
            _ => assert!(cycle & self.then == 0),
        }
        // The state that `leads_to` starts from is in the stem, or in the cycle.
        if promise == 3 && cycle & self.first == 0 {
            let owed =
                stem.iter().rposition(|&state| Self::has(self.first, state) && missing(&state));
            assert!(stem[owed.unwrap()..].iter().all(missing), "{self:?} {lasso:?}");
        }
    }
}

#[test]
fn verdicts_of_random_graphs_are_those_of_a_plain_search() {
    let mut broken = [0; 5];
    for seed in 0..20_000 {
        let model = Random::new(seed);
        let states =
            StateGraph::new(&model, &Bounds::none::<Random>(), model.fairness(), &|_| true)
                .unwrap();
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
            StateGraph::new(model, &Bounds::none::<Random>(), model.fairness(), &|_| true).unwrap();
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

impl Lively for Counter {
    const PROMISES: &'static [Promise<Self>] = &[eventually("it-is-20", |_, count| *count == 20)];

    fn fairness(&self) -> Vec<Fairness<Self>> {
        vec![weakly("count", |()| true)]
    }
}

#[test]
fn a_bound_is_no_place_to_stay_for_ever() {
    let states =
        StateGraph::new(&Counter, &Bounds::none::<Counter>(), Counter.fairness(), &|_| true)
            .unwrap();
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
