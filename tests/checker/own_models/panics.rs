//! A panicking model violates a property of every model. The violation is found, shrunk and reported like any other.

use highwater::model::{Checked, Model, Outcome};
use highwater::property::{Properties, Property, always};
use highwater::run::{Failure, Phase, Scenario, run};
use highwater_engine::explore::{Certificate, Exploration, Extent, Limits, certify};
use highwater_engine::run::NO_PANIC;
use highwater_engine::search::shrink::Target;
use highwater_engine::search::{Ended, Walk, shrink_all};
use highwater_tests::campaign::campaign;
use serde::{Deserialize, Serialize};

/// A pile of things, whose top can be taken. One place forgets that the pile may be empty.
#[derive(Clone, Copy, Debug)]
struct Pile {
    /// The place of the fault.
    careless: Careless,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Careless {
    Nowhere,
    /// When the top is turned over.
    WhenTurning,
    /// When operations are listed.
    WhenOffering,
    /// When the property is checked.
    WhenChecking,
}

#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
enum Step {
    Put(u8),
    Take,
    Turn,
}

impl Model for Pile {
    type State = Vec<u8>;
    type Operation = Step;
    type Answer = ();

    fn name(&self) -> &'static str {
        "pile"
    }

    fn initial(&self) -> impl IntoIterator<Item = Vec<u8>> {
        [vec![1]]
    }

    fn operations(&self, pile: &Vec<u8>) -> impl IntoIterator<Item = Step> {
        if self.careless == Careless::WhenOffering {
            assert!(!pile.is_empty(), "there is nothing to be done");
        }
        [Step::Put(1), Step::Put(2), Step::Take, Step::Turn]
    }

    fn apply(&self, pile: &mut Vec<u8>, step: &Step) -> Outcome {
        let is_forgotten = self.careless == Careless::WhenTurning;
        match *step {
            Step::Put(_) if pile.len() == 3 => return Outcome::Refused("it is high enough"),
            Step::Put(thing) => pile.push(thing),
            Step::Turn if pile.is_empty() && is_forgotten => panic!("there is nothing to turn"),
            Step::Take | Step::Turn if pile.is_empty() => return Outcome::Refused("it is empty"),
            Step::Take => drop(pile.pop()),
            Step::Turn => pile.iter_mut().rev().take(1).for_each(|thing| *thing = 3 - *thing),
        }
        Outcome::Applied(())
    }
}

impl Properties for Pile {
    const PROPERTIES: &'static [Property<Self>] =
        &[always::<Self>("not-too-high", |model, pile| {
            if model.careless == Careless::WhenChecking { pile[0] < 4 } else { pile.len() <= 3 }
        })];
}

/// Each fault, the operations that trigger it, and its message.
const CASES: [(Careless, &[Step], &str); 3] = [
    (
        Careless::WhenTurning,
        &[Step::Take, Step::Turn],
        "the operation `Turn` panics: there is nothing to turn",
    ),
    (Careless::WhenOffering, &[Step::Take], "the model panics: there is nothing to be done"),
    (Careless::WhenChecking, &[Step::Take], "the operation `Take` panics: index out of bounds"),
];

fn assert_is_told(model: Pile, failure: &Failure, words: &str) {
    assert_eq!((failure.property(), failure.phase), (NO_PANIC, Phase::Operations));
    assert_eq!(failure.violation.evidence.kind(), "panic");
    let told = model.explain(&failure.violation.evidence);
    assert!(told.starts_with(words), "{told}");
    assert!(told.contains("tests/checker/own_models/panics.rs, line "), "{told}");
    assert!(told.contains(". The state was ["), "{told}");
}

#[test]
fn a_panic_ends_the_run_as_a_violation() {
    for (careless, steps, words) in CASES {
        let model = Pile { careless };
        let steps = [&[Step::Put(2), Step::Take][..], steps, &[Step::Put(1)]].concat();
        let verdict = run(&Scenario::new(model, steps.clone()), model.usual().with(NO_PANIC));
        let [failure] = &verdict.failures[..] else { panic!("{careless:?}: {verdict:?}") };
        assert_is_told(model, failure, words);
        assert_eq!((failure.operation, verdict.operations), (steps.len() - 1, steps.len() - 1));
        assert_eq!((verdict.in_a_word(), verdict.halted), ("violated", Some("the model panics")));
    }
}

#[test]
fn a_search_continues_after_a_panic() {
    for (careless, steps, words) in CASES {
        let source = Walk::new(Pile { careless }, 5..=40);
        let results = campaign(&source, 512, source.model.usual()).run::<Pile>(|| true, |_| ());
        assert_eq!((results.ended, results.tally.sequences), (Ended::Complete, 512));
        let targets: Vec<_> = results.groups.iter().map(|(target, _)| target).collect();
        let phase = Phase::Operations;
        assert_eq!(targets, [Target { property: NO_PANIC, kind: "panic", phase }], "{careless:?}");
        let shrunk = shrink_all::<Pile, _>(&source, 0, &results.groups, || true, || ()).unwrap();
        for one in &shrunk {
            assert_eq!(one.case.scenario.operations, steps, "{careless:?}");
            assert_is_told(source.model, &one.case.failure, words);
        }
        assert!(!shrunk.is_empty());
    }
}

#[test]
fn an_exploration_finds_a_shortest_path_to_a_panic() {
    for (careless, steps, words) in CASES {
        let model = Pile { careless };
        let explored = Exploration::of(&model).run(|| true, |_| ());
        assert_eq!(explored.extent, Extent::AtViolation);
        let [found] = &explored.counterexamples[..] else { panic!("{careless:?}: it is found") };
        assert_eq!(found.scenario.operations, steps, "{careless:?}");
        assert_is_told(model, &found.failure, words);

        let whole = Exploration { keep_going: true, ..Exploration::of(&model) };
        let explored = whole.run(|| true, |_| ());
        assert_eq!((explored.extent, explored.counterexamples.len()), (Extent::Exhausted, 1));
        assert!(!explored.is_clean() && explored.unsound.is_none());
        // All piles of one to three things, each thing either way up. The empty pile counts unless its check panics.
        let is_empty_known = u64::from(careless != Careless::WhenChecking);
        assert_eq!(explored.distinct(), 2 + 4 + 8 + is_empty_known, "{careless:?}");
    }
}

#[test]
fn a_panic_can_be_certified() {
    for (careless, steps, _) in CASES {
        let certificate = |steps: Vec<Step>| {
            let scenario = Scenario::new(Pile { careless }, steps);
            let verdict = run(&scenario, scenario.model.usual().with(NO_PANIC));
            let failure = verdict.failure_of(NO_PANIC).unwrap();
            certify(&scenario, failure, Limits::default(), || true, |_| ())
        };
        let long = [&[Step::Turn], steps].concat();
        let Certificate::Shorter(shorter, _) = certificate(long) else {
            panic!("{careless:?}: there is a shorter one")
        };
        assert_eq!(shorter.scenario.operations, steps);
        assert!(matches!(certificate(steps.to_vec()), Certificate::Shortest(_)), "{careless:?}");
    }
}

#[test]
fn a_model_without_panics_is_clean() {
    let model = Pile { careless: Careless::Nowhere };
    let explored = Exploration::of(&model).run(|| true, |_| ());
    assert!(explored.is_clean());
    assert_eq!(explored.distinct(), 1 + 2 + 4 + 8);
}
