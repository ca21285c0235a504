//! Partial-order reduction: fewer states, the same verdict, and a shortest violation of the same length.

#[path = "../../../benches/versus/two_phase_commit.rs"]
#[allow(unreachable_pub, reason = "it is written as a user would write it")]
mod two_phase_commit;

use highwater::invariants::{Renaming, Selection};
use highwater::isr::IsrModel;
use highwater::kip::{KipModel, Preset};
use highwater::model::{Checked, Footprint, Model, Outcome, Places, Words};
use highwater::prelude::*;
use highwater_base::test_size::sized;
use highwater_engine::explore::{Bounds, Exploration, Explored, Extent, Reduction};
use proptest::collection::vec;
use proptest::prelude::{Just, Strategy, prop_assert, prop_assert_eq, prop_oneof};
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};
use std::cell::Cell;
use std::hash::Hash;
use two_phase_commit::TwoPhaseCommit;

fn reduction_of<M: Checked>(exploration: &Exploration<'_, M>) -> Result<Reduction<M>, String> {
    Reduction::of(exploration.model, exploration.selection, exploration.second_phase)
}

/// Explores without and with reduction.
fn both<M: Checked>(exploration: &Exploration<'_, M>) -> [Explored<M>; 2] {
    let reduction = Some(reduction_of(exploration).unwrap());
    let reduced = Exploration { reduction, ..exploration.clone() };
    [exploration, &reduced].map(|one| {
        let explored = one.run(|| true, |_| ());
        assert_eq!(explored.unsound, None);
        explored
    })
}

/// How many operations the shortest violation of each property takes.
fn lengths<M: Checked>(explored: &Explored<M>) -> Vec<(&'static str, usize)> {
    let one = |one: &highwater_engine::explore::Counterexample<M>| {
        (
            highwater::invariants::PropertyId::name(&one.failure.property()),
            one.scenario.operations.len(),
        )
    };
    let mut lengths: Vec<_> = explored.counterexamples.iter().map(one).collect();
    lengths.sort_unstable();
    lengths
}

#[test]
fn two_phase_commit_holds_with_a_fraction_of_the_states() {
    let model = TwoPhaseCommit { managers: 6 };
    let [full, reduced] = both(&Exploration::of(&model));
    assert!(full.is_clean() && reduced.is_clean());
    assert!(reduced.distinct() * 5 < full.distinct(), "{} {}", reduced.distinct(), full.distinct());
}

/// Variables, and operations that wait for some of them and change one.
#[derive(Clone, Debug)]
struct Variables {
    all: Vec<Change>,
    /// The forbidden combination: variables and their values.
    bad: Vec<(usize, u8)>,
}

/// If all conditions in `guard` hold, `target` gets the value of `source` plus `more`.
#[derive(Clone, PartialEq, Debug, serde::Serialize, serde::Deserialize)]
struct Change {
    guard: Vec<(usize, u8)>,
    target: usize,
    source: usize,
    more: u8,
}

const VARIABLES: usize = 6;
/// Variables count modulo this number.
const VALUES: u8 = 3;

/// Random models of this kind.
fn variables() -> impl Strategy<Value = Variables> {
    let conditions = |most| vec((0..VARIABLES, 0..VALUES), 1..=most);
    // Most operations read only their target and the guard. Otherwise nearly all of them would conflict.
    let source = prop_oneof![3 => Just(None), 1 => (0..VARIABLES).prop_map(Some)];
    let change = (conditions(2), 0..VARIABLES, source, 0..VALUES).prop_map(
        |(guard, target, source, more)| Change {
            guard,
            target,
            source: source.unwrap_or(target),
            more,
        },
    );
    (vec(change, 3..10), conditions(3)).prop_map(|(all, bad)| Variables { all, bad })
}

fn places(conditions: &[(usize, u8)]) -> Places {
    Places::each(conditions.iter().map(|&(variable, _)| variable))
}

/// The first condition that is not met, if one is not.
fn unmet(state: &[u8], conditions: &[(usize, u8)]) -> Option<Places> {
    let mut conditions = conditions.iter();
    conditions.find(|&&(one, value)| state[one] != value).map(|&(one, _)| Places::one(one))
}

impl Model for Variables {
    type State = [u8; VARIABLES];
    type Operation = Change;
    type Answer = ();

    fn initial(&self) -> impl IntoIterator<Item = Self::State> {
        [[0; VARIABLES]]
    }

    fn operations(&self, _: &Self::State) -> impl IntoIterator<Item = Change> {
        self.all.clone()
    }

    fn apply(&self, state: &mut Self::State, change: &Change) -> Outcome {
        if unmet(state, &change.guard).is_some() {
            return Outcome::Refused("not now");
        }
        state[change.target] = (state[change.source] + change.more) % VALUES;
        Outcome::Applied(())
    }

    fn operations_ever(&self) -> Vec<Change> {
        self.all.clone()
    }

    fn footprint(&self, state: &Self::State, change: &Change) -> Footprint {
        let target = Places::one(change.target);
        let reads = places(&change.guard) | Places::one(change.source);
        Footprint::new(reads, target).waiting_for(unmet(state, &change.guard).unwrap_or_default())
    }
}

impl Properties for Variables {
    const PROPERTIES: &'static [Property<Self>] =
        &[always("never-bad", |model: &Self, state| unmet(state, &model.bad).is_some())
            .until(|model, state| unmet(state, &model.bad).unwrap_or_default())];
}

/// The reduction changes neither the verdict nor the length of the shortest violation, with and without bounds.
#[test]
fn reduction_changes_no_verdict() {
    compare_random_models(0);
}

/// The same with other models, in a test of its own, so that both run in parallel.
#[test]
fn reduction_changes_no_verdict_of_other_models() {
    compare_random_models(1);
}

fn compare_random_models(seed: u8) {
    let counts = [const { Cell::new(0) }; 3];
    let count = |one: usize, happens: bool| counts[one].set(counts[one].get() + u32::from(happens));
    let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &[seed; 32]);
    let cases = sized(100, 1_000);
    // The counts of a child process would be lost.
    let config =
        Config { cases, fork: false, timeout: 0, failure_persistence: None, ..Config::default() };
    let result = TestRunner::new_with_rng(config, rng).run(
        &(variables(), proptest::option::of(1..=8)),
        |(model, bound)| {
            let mut exploration = Exploration::of(&model);
            if let Some(bound) = bound {
                exploration.bounds =
                    Bounds::parse(&model, &format!("{}={bound}", model.facts().classes[0]))
                        .unwrap();
            }
            let [full, reduced] = both(&exploration);
            prop_assert_eq!(lengths(&reduced), lengths(&full));
            prop_assert_eq!(reduced.is_clean(), full.is_clean());
            prop_assert!(reduced.distinct() <= full.distinct());
            count(0, full.is_clean());
            count(1, !full.is_clean());
            count(2, reduced.distinct() < full.distinct());
            Ok(())
        },
    );
    result.unwrap_or_else(|error| panic!("{error}"));
    let counts = counts.map(Cell::into_inner);
    assert!(counts.iter().all(|&count| count > sized(10, 150)), "{counts:?}");
}

/// Four interchangeable posts. Each is manned in two steps, and has two other steps.
#[derive(Clone, Debug)]
struct Posts {
    /// The number that must never be reached.
    too_many: usize,
}

operations! {
    enum Work {
        /// a post is manned
        Man { post: u8 },
        /// a post does something else
        Idle { post: u8 },
    }
}

const POSTS: usize = 4;

impl Model for Posts {
    type State = [[u8; 2]; POSTS];
    type Operation = Work;
    type Answer = ();

    fn initial(&self) -> impl IntoIterator<Item = Self::State> {
        [Self::State::default()]
    }

    fn operations(&self, _: &Self::State) -> impl IntoIterator<Item = Work> {
        Work::all(0..POSTS)
    }

    fn apply(&self, state: &mut Self::State, work: &Work) -> Outcome {
        let done = match *work {
            Work::Man { post } => &mut state[usize::from(post)][0],
            Work::Idle { post } => &mut state[usize::from(post)][1],
        };
        if *done == 2 {
            return Outcome::Refused("it is done");
        }
        *done += 1;
        Outcome::Applied(())
    }

    fn symmetries(&self) -> Result<Vec<Renaming>, String> {
        Ok(Renaming::all(POSTS))
    }

    fn identify_renamed(&self, state: &Self::State, renaming: &Renaming, words: &mut Words) {
        renaming.in_new_order().for_each(|post| state[post.index()].hash(words));
    }

    fn operations_ever(&self) -> Vec<Work> {
        Work::all(0..POSTS).collect()
    }

    fn footprint(&self, _: &Self::State, work: &Work) -> Footprint {
        let place = match *work {
            Work::Man { post } => Places::one(post.into()),
            Work::Idle { post } => Places::one(POSTS + usize::from(post)),
        };
        Footprint::new(place, place).waiting_for(Places::NONE)
    }
}

impl Properties for Posts {
    const PROPERTIES: &'static [Property<Self>] =
        &[always("not-too-many", |model: &Self, state: &[[u8; 2]; POSTS]| {
            state.iter().filter(|post| post[0] == 2).count() < model.too_many
        })
        .until(|_, state| Places::each((0..POSTS).filter(|&post| state[post][0] < 2)))];
}

#[test]
fn reduction_and_symmetry_combine() {
    for too_many in [3, POSTS + 1] {
        let model = Posts { too_many };
        let named = Exploration::of(&model);
        let nameless = Exploration { symmetries: model.symmetries().unwrap(), ..named.clone() };
        let [full, reduced] = both(&named);
        let [symmetric, of_both] = both(&nameless);
        let is_clean = too_many > POSTS;
        for explored in [&full, &reduced, &symmetric, &of_both] {
            assert_eq!(explored.is_clean(), is_clean);
            assert_eq!(lengths(explored), lengths(&full));
        }
        if is_clean {
            let states = [&full, &reduced, &symmetric, &of_both].map(Explored::distinct);
            assert_eq!(states, [6561, 81, 495, 15]);
        }
    }
}

/// Two counters, in a model that can make one wrong declaration.
#[derive(Clone, Debug)]
struct Counters {
    lie: WrongDeclaration,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum WrongDeclaration {
    None,
    /// The second operation omits a place that it reads.
    Reads,
    /// The first operation omits a place that it writes.
    Writes,
    /// The second operation is said never to apply.
    Waits,
    /// The property is declared to hold for ever.
    Holds,
    /// An operation is not listed.
    Missing,
    /// The second operation declares fewer places than it does later.
    Grows,
}

operations! {
    #[derive(Copy)]
    enum Count {
        /// the first counter goes up, up to 3
        First,
        /// the second counter goes up, as far as the first
        Second,
    }
}

const FIRST: Places = Places::one(0);
const SECOND: Places = Places::one(1);

impl Model for Counters {
    type State = (u8, u8);
    type Operation = Count;
    type Answer = ();

    fn initial(&self) -> impl IntoIterator<Item = (u8, u8)> {
        [(0, 0)]
    }

    fn operations(&self, _: &(u8, u8)) -> impl IntoIterator<Item = Count> {
        [Count::First, Count::Second]
    }

    fn apply(&self, (first, second): &mut (u8, u8), operation: &Count) -> Outcome {
        match operation {
            Count::First if *first < 3 => *first += 1,
            Count::Second if second < first => *second = *first,
            _ => return Outcome::Refused("not now"),
        }
        Outcome::Applied(())
    }

    fn operations_ever(&self) -> Vec<Count> {
        if self.lie == WrongDeclaration::Missing {
            vec![Count::First]
        } else {
            vec![Count::First, Count::Second]
        }
    }

    fn footprint(&self, &(first, _): &(u8, u8), operation: &Count) -> Footprint {
        match operation {
            Count::First if self.lie == WrongDeclaration::Writes => {
                Footprint::new(FIRST, Places::NONE)
            }
            Count::First => Footprint::new(FIRST, FIRST),
            Count::Second if self.lie == WrongDeclaration::Reads => {
                Footprint::new(SECOND, SECOND).waiting_for(FIRST)
            }
            Count::Second if self.lie == WrongDeclaration::Grows && first == 0 => {
                Footprint::new(FIRST, Places::NONE)
            }
            Count::Second => {
                let waits_for =
                    if self.lie == WrongDeclaration::Waits { Places::NONE } else { FIRST };
                Footprint::new(FIRST | SECOND, SECOND).waiting_for(waits_for)
            }
        }
    }
}

impl Properties for Counters {
    const PROPERTIES: &'static [Property<Self>] =
        &[always("below", |_, &(_, second): &(u8, u8)| second < 3).until(|model, _| {
            if model.lie == WrongDeclaration::Holds { Places::NONE } else { SECOND }
        })];
}

/// Declarations of operations are checked before they are used.
#[test]
fn wrong_declarations_are_found() {
    for (lie, expected) in [
        (WrongDeclaration::Reads, "their order makes a difference"),
        (WrongDeclaration::Writes, "none was"),
        (WrongDeclaration::Waits, "it was declared to wait until one of {} is written"),
        (WrongDeclaration::Holds, "violates a property"),
        (WrongDeclaration::Missing, "is offered but is not in Model::operations_ever"),
        (WrongDeclaration::Grows, "in an earlier state, less was declared"),
    ] {
        let model = Counters { lie };
        let exploration = Exploration::of(&model);
        let reduction = Some(reduction_of(&exploration).unwrap());
        let explored = Exploration { reduction, ..exploration }.run(|| true, |_| ());
        let why = explored.unsound.unwrap_or_default();
        assert!(why.contains(expected), "{lie:?}: {why}");
    }
    let model = Counters { lie: WrongDeclaration::None };
    let [full, reduced] = both(&Exploration::of(&model));
    assert_eq!(lengths(&full), [("below", 4)]);
    assert_eq!(lengths(&reduced), [("below", 4)]);
}

#[test]
fn impossible_reductions_have_a_reason() {
    fn refused<M: Checked>(exploration: &Exploration<'_, M>) -> String {
        reduction_of(exploration).unwrap_err()
    }
    let isr = IsrModel::default();
    let exploration = Exploration::of(&isr);
    assert!(refused(&exploration).contains("--no-second-phase"));
    let exploration = Exploration { second_phase: false, ..exploration };
    assert!(refused(&exploration).contains("refused operations may change the state"));
    let kip = KipModel::of(Preset::Kip320);
    let exploration = Exploration::of(&kip);
    assert!(refused(&exploration).contains("does not say what its operations read and write"));
    let no_panic = Selection::only(highwater_engine::run::NO_PANIC);
    let exploration = Exploration { selection: no_panic, ..exploration };
    assert!(refused(&exploration).contains("any operation may violate no-panic"));
}

/// Where a path ends at the model's own bounds, the same operations in a skipped order might go on.
#[test]
fn beyond_the_models_own_bounds_nothing_is_clean() {
    let model = TwoPhaseCommit { managers: 2 };
    let exploration = Exploration::of(&model);
    let [_, mut reduced] = both(&exploration);
    assert_eq!(reduced.extent, Extent::Exhausted);
    assert!(reduced.is_clean());
    reduced.counts.beyond = 1;
    assert!(!reduced.is_clean());
}
