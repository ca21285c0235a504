//! Small models that break the contract, or use features together.

use highwater::invariants::{NodeId, Renaming};
use highwater::machine::Declared;
use highwater::model::{Identity, Words};
use highwater::prelude::*;
use std::collections::HashSet;
use std::hash::{Hash, Hasher};
use std::ops::RangeInclusive;
use std::time::Duration;

/// Counts to `at`, beside two counters to `width`. Its mistake shows only at that count.
#[derive(Clone, Debug)]
pub struct Counter {
    pub mistake: &'static str,
    pub at: u32,
    pub width: u8,
}

impl Default for Counter {
    fn default() -> Self {
        Self { mistake: "none", at: 10, width: 0 }
    }
}

const MISTAKES: &[&str] = &[
    "none",
    "hash-omits",
    "hash-omits-early",
    "hash-and-eq-omit",
    "eq-omits",
    "random-step",
    "random-offer",
    "random-state",
    "dirty-refusal",
    "overflow",
    "unbounded",
    "stuck",
    "full-list",
    "own-length",
    "endless",
];

impl Declared for Counter {
    fn declared_parameters() -> Vec<Parameter<Self>> {
        let set = |it: &mut Self, name: &str| {
            it.mistake = MISTAKES.iter().find(|known| **known == name).unwrap_or(&"none");
        };
        vec![
            Parameter::choice("mistake", "The mistake", MISTAKES, |it: &Self| it.mistake, set),
            Parameter::number("at", "Where it shows", 1..=100_000, |it: &mut Self| &mut it.at),
            Parameter::number("width", "The other counters", 0..=99, |it: &mut Self| &mut it.width),
        ]
    }
}

#[derive(Clone, Default, Debug)]
pub struct State {
    count: u32,
    others: [u8; 2],
    /// Flags that `Hash`, `Eq` or both omit.
    not_hashed: bool,
    not_compared: bool,
    neither: bool,
    /// Never changes, and has an order of its own in each initial state.
    set: HashSet<u8>,
}

impl Hash for State {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.count, self.others, self.not_compared).hash(hasher);
    }
}

impl PartialEq for State {
    fn eq(&self, other: &Self) -> bool {
        (self.count, self.others, self.not_hashed) == (other.count, other.others, other.not_hashed)
    }
}

impl Eq for State {}

operations! {
    pub enum Step { Count, Other { which: usize }, Mistake }
}

fn random_bit() -> bool {
    HashSet::from([false, true]).into_iter().next() == Some(true)
}

impl StateMachine for Counter {
    type State = State;
    type Operation = Step;

    const PROPERTIES: &'static [Property<Self>] = &[
        always("no-flag-at-the-end", |it, state: &State| {
            state.count <= it.at || !(state.not_hashed || state.not_compared || state.neither)
        }),
        monitor::<Self, Complains>("never-due")
            .when(|it, state| state.count == it.at && it.width == 99),
    ];

    fn initial_states(&self) -> impl IntoIterator<Item = State> {
        let keys = if self.mistake == "random-state" { 0..2 } else { 0..0 };
        [State { set: keys.collect(), ..State::default() }]
    }

    fn next_operations(&self, state: &State, next: &mut Vec<Step>) {
        next.extend(Step::all(0..2));
        if self.mistake == "random-offer" && state.count == self.at && random_bit() {
            next.remove(0);
        }
    }

    fn step(&self, state: &mut State, step: &Step) -> Result<(), &'static str> {
        let is_there = state.count == self.at;
        match (step, self.mistake) {
            (_, "stuck") => return Err("never"),
            (Step::Count, mistake) if state.count <= self.at || mistake == "unbounded" => {
                state.count += 1;
            }
            (&Step::Other { which }, _) if state.others[which] < self.width => {
                state.others[which] += 1;
            }
            (Step::Mistake, "hash-omits-early") if state.count == 1 => state.not_hashed = true,
            (Step::Mistake, "hash-omits") if is_there => state.not_hashed = true,
            (Step::Mistake, "hash-and-eq-omit") if is_there => state.neither = true,
            (Step::Mistake, "eq-omits") if is_there => state.not_compared = true,
            (Step::Mistake, "random-step") if is_there => state.count -= u32::from(random_bit()),
            (Step::Mistake, "random-state") if is_there => {
                state.count -= u32::from(state.set.iter().next() == Some(&1));
            }
            (Step::Mistake, "overflow") if is_there => state.others[0] += 1,
            (Step::Mistake, "full-list") if is_there => _ = List::<u8, 1>::from([1, 2]),
            (Step::Mistake, "endless") if is_there => std::thread::sleep(Duration::MAX),
            (Step::Mistake, "dirty-refusal") if is_there => {
                state.count = 0;
                return Err("too late");
            }
            _ => return Err("not now"),
        }
        Ok(())
    }

    fn run_length(&self) -> Option<RangeInclusive<u32>> {
        (self.mistake == "own-length").then_some(7..=9)
    }
}

impl Liveness for Counter {
    const PROMISES: &'static [Promise<Self>] =
        &[eventually_always("ends-without-a-flag", |it, state: &State| {
            state.count > it.at && !(state.not_hashed || state.neither)
        })];

    fn fairness(&self) -> Vec<Fairness<Self>> {
        vec![strongly("count", |step| *step == Step::Count)]
    }
}

/// Objects to every step.
#[derive(Clone, Hash, Debug)]
struct Complains;

impl Monitor<Counter> for Complains {
    fn start(_: &Counter, _: &State) -> Self {
        Self
    }

    fn watch(&mut self, _: &Counter, _: &Transition<'_, Counter>) -> Judgement {
        Judgement::Violated("it objects".into())
    }
}

model! {
    /// Tasks that finish once each. At most 17 of them can finish in any order.
    pub struct Tasks {
        /// Number of tasks.
        pub tasks: u8,
    }
}

impl StateMachine for Tasks {
    type State = u128;
    type Operation = u8;

    const PROPERTIES: &'static [Property<Self>] = &[];

    fn initial_states(&self) -> impl IntoIterator<Item = u128> {
        [0]
    }

    fn next_operations(&self, done: &u128, next: &mut Vec<u8>) {
        let open = (0..self.tasks).filter(|task| done >> task & 1 == 0);
        next.extend(open.take(if self.tasks > 17 { 1 } else { 17 }));
    }

    fn step(&self, done: &mut u128, task: &u8) -> Result<(), &'static str> {
        *done |= 1 << task;
        Ok(())
    }
}

impl Liveness for Tasks {
    const PROMISES: &'static [Promise<Self>] =
        &[eventually("all-finish", |it, done: &u128| done.count_ones() == u32::from(it.tasks))];

    fn fairness(&self) -> Vec<Fairness<Self>> {
        (0..self.tasks).map(|task| weakly(format!("t{task}"), move |one| *one == task)).collect()
    }
}

/// Two equal nodes pass a token. Its taker should release it, but need not.
#[derive(Clone, Debug)]
pub struct Token;

operations! {
    pub enum Move { Take { node: usize }, Pass, Release }
}

/// The holder, and whether the token was taken.
type Held = (Option<usize>, bool);

impl Model for Token {
    type State = Held;
    type Operation = Move;
    type Answer = ();

    fn initial(&self) -> impl IntoIterator<Item = Held> {
        [(None, false)]
    }

    fn operations(&self, _: &Held) -> impl IntoIterator<Item = Move> {
        Move::all(0..2)
    }

    fn apply(&self, held: &mut Held, step: &Move) -> Outcome {
        *held = match (step, *held) {
            (&Move::Take { node }, (None, false)) if node < 2 => (Some(node), true),
            (Move::Pass, (Some(node), _)) => (Some(1 - node), true),
            (Move::Release, (Some(_), _)) => (None, true),
            _ => return Outcome::Refused("not now"),
        };
        Outcome::Applied(())
    }

    fn symmetries(&self) -> Result<Vec<Renaming>, String> {
        Ok(Renaming::all(2))
    }

    fn identify_renamed(&self, held: &Held, renaming: &Renaming, words: &mut Words) {
        (renamed(held.0, renaming), held.1).identify(words);
    }
}

fn renamed(node: Option<usize>, renaming: &Renaming) -> Option<usize> {
    node.map(|node| renaming.node(NodeId::new(node)).index())
}

/// Remembers the taker. `RENAMES` is 0 if it cannot be renamed, 1 if it is, and 2 if it claims to have no names.
#[derive(Clone, Hash, Debug)]
struct Taker<const RENAMES: u8>(Option<usize>);

impl<const RENAMES: u8> Monitor<Token> for Taker<RENAMES> {
    fn start(_: &Token, _: &Held) -> Self {
        Self(None)
    }

    fn watch(&mut self, _: &Token, step: &Transition<'_, Token>) -> Judgement {
        match *step.operation {
            Move::Take { node } => self.0 = Some(node),
            Move::Release if step.before.0 != self.0 => {
                return Judgement::Violated("another node releases".into());
            }
            Move::Release | Move::Pass => {}
        }
        Judgement::Holds
    }

    fn renamed(&self, renaming: &Renaming) -> Option<Self> {
        (RENAMES > 0).then(|| Self(if RENAMES == 1 { renamed(self.0, renaming) } else { self.0 }))
    }
}

impl Properties for Token {
    const PROPERTIES: &'static [Property<Self>] = &[
        monitor::<_, Taker<0>>("not-renamed"),
        monitor::<_, Taker<1>>("renamed").showing(|_, held| format!("[{}]", held.1)),
        monitor::<_, Taker<2>>("wrongly-renamed"),
        step("only-0-passes", |_, step| step.before.0 != Some(1) || *step.operation != Move::Pass),
    ];
}
