//! Manual steps through a model: offered operations, the status of properties, and the look ahead.

use crate::support::files::project;
use highwater::isr::IsrModel;
use highwater::kip::{KipModel, Preset};
use highwater::model::Checked;
use highwater::prelude::*;
use highwater::run::{Scenario, run};
use highwater::scenario::ScenarioFile;
use highwater_engine::walk::{Goal, going_on, look_ahead, offers};

operations! {
    enum Step {
        /// Adds to a counter.
        Add "add {amount}" { amount: u16 },
        /// The balloon bursts.
        Burst,
    }
}

/// Offers ten thousand operations, of which the last one panics.
#[derive(Clone, Debug)]
struct Counter;

impl Model for Counter {
    type State = u64;
    type Operation = Step;
    type Answer = ();

    fn initial(&self) -> impl IntoIterator<Item = u64> {
        [0]
    }

    fn operations(&self, _: &u64) -> impl IntoIterator<Item = Step> {
        (0..10_000).map(|amount| Step::Add { amount }).chain([Step::Burst])
    }

    fn apply(&self, state: &mut u64, step: &Step) -> Outcome {
        match step {
            Step::Add { amount: 7 } => return Outcome::Refused("seven is not liked"),
            Step::Add { amount } => *state += u64::from(*amount),
            Step::Burst => panic!("it bursts"),
        }
        Outcome::Applied(())
    }
}

impl Properties for Counter {
    const PROPERTIES: &'static [Property<Self>] = &[always("small", |_, state| *state < 9_999)];
}

#[test]
fn ten_thousand_offers_have_their_effects() {
    let scenario = Scenario::new(Counter, Vec::new());
    let all = offers(&scenario, Counter.usual()).unwrap();
    assert_eq!(all.len(), 10_001);
    assert_eq!((all[7].is_refused, &*all[7].answer), (true, "seven is not liked"));
    assert!(!all[0].changes && !all[0].is_refused, "to add nothing changes nothing");
    assert!(all[1].changes && all[1].violates.is_empty());
    assert_eq!(all[9_999].violates, ["small"]);
    assert_eq!(all[10_000].violates, ["no-panic"]);
    let ended = going_on(&ScenarioFile::new(scenario), None, &[10_000]).unwrap().scenario;
    assert!(offers(&ended, Counter.usual()).unwrap_err().contains("panic"));
}

#[test]
fn operations_that_are_not_offered_are_refused() {
    let file = ScenarioFile::new(Scenario::new(Counter, Vec::new()));
    assert!(going_on(&file, None, &[10_001]).unwrap_err().contains("index 10001"));
    assert!(going_on(&file, Some(1), &[]).unwrap_err().contains("operation 1"));
    let three = going_on(&file, None, &[1, 2, 3]).unwrap();
    assert_eq!(three.scenario.operations.len(), 3);
    let other = going_on(&three, Some(1), &[5]).unwrap();
    let amounts = other.scenario.operations.iter().map(|step| match step {
        Step::Add { amount } => *amount,
        Step::Burst => unreachable!(),
    });
    assert_eq!(amounts.collect::<Vec<_>>(), [1, 5]);
}

/// Three steps before the last operation of a counterexample, the look ahead finds a path of at most three steps.
#[test]
fn a_violation_three_steps_ahead_is_found() {
    fn check<M: Checked>(model: &M, name: &str) {
        let folder = project("corpus/regressions");
        let file = ScenarioFile::read(model, &folder.join(name).with_extension("json")).unwrap();
        let violated = run(&file.scenario, file.usual()).failures[0].operation;
        let first = file.scenario.operations[..violated - 3].to_vec();
        let before = file.scenario.with(first);
        let ahead = look_ahead(&before, file.usual(), None, 100_000, &|| true).unwrap();
        let found = ahead.found.unwrap_or_else(|| panic!("{name}: {} states", ahead.states));
        assert!((1..=3).contains(&found.take.len()), "{name}: {found:?}");
        let there = going_on(&ScenarioFile::new(before), None, &found.take).unwrap().scenario;
        let there = run(&there, file.usual());
        let mut names = there.failures.iter().map(|failure| failure.property().name());
        assert!(names.any(|name| found.what.starts_with(name)), "{name}: {found:?}");
    }
    check(&KipModel::of(Preset::Kip101), "kip-101-strong-isr");
    check(&KipModel::of(Preset::Kip279), "kip-279-weak-isr");
    check(&IsrModel::default(), "hardened-without-epoch-check");
}

/// `docs/reference/explorer.md` is correct.
#[test]
fn the_tour_of_the_explorer_is_correct() {
    const TOUR: &str = include_str!("../../../docs/reference/explorer.md");
    let file = project("corpus/regressions/kip-101-strong-isr.json");
    let file = ScenarioFile::read(&KipModel::of(Preset::Kip101), &file).unwrap();
    let eighth = going_on(&file, Some(8), &[]).unwrap();
    let ahead = |file: &ScenarioFile<_>, goal: Option<&Goal>| {
        look_ahead(&file.scenario, file.usual(), goal, 100_000, &|| true).unwrap()
    };
    assert_eq!(ahead(&eighth, None).found.unwrap().take.len(), 3);

    let (other, words) = (offers(&eighth.scenario, file.usual()).unwrap(), "r1 appends a record");
    assert!(TOUR.contains(words));
    let place = other.iter().position(|offer| offer.words == words).unwrap();
    let other = ahead(&going_on(&eighth, None, &[place]).unwrap(), None);
    assert!(other.is_exhausted && other.found.is_none(), "nothing can be violated any more");

    let goal = "r2 leads, r2 HW >= 1";
    assert!(TOUR.contains(goal));
    assert!(ahead(&eighth, Some(&Goal::parse(goal).unwrap())).found.is_some());
}

/// A read that should have been refused violates a property, but changes no state.
#[test]
fn a_violation_that_changes_nothing_is_seen_ahead() {
    let root = project("corpus/regressions");
    let file = root.join("hardened-without-lease-owner.json");
    let file = ScenarioFile::read(&IsrModel::default(), &file).unwrap();
    let before = going_on(&file, Some(2), &[]).unwrap().scenario;
    let ahead = look_ahead(&before, file.usual(), None, 1_000, &|| true).unwrap();
    assert_eq!(ahead.found.unwrap().take.len(), 1);
    let all = offers(&before, file.usual()).unwrap();
    let harmful = all.iter().filter(|offer| !offer.violates.is_empty());
    assert!(harmful.clone().count() > 0 && harmful.clone().all(|offer| offer.changes));
}

/// The look-ahead includes violations that appear only after quiescence.
#[test]
fn violations_after_quiescence_are_shown_ahead() {
    let root = project("corpus/regressions");
    let file = root.join("hardened-without-replace-fenced-leader.json");
    let file = ScenarioFile::read(&IsrModel::default(), &file).unwrap();
    let ahead = |keep| {
        let so_far = going_on(&file, Some(keep), &[]).unwrap().scenario;
        look_ahead(&so_far, file.usual(), None, 2_000, &|| true).unwrap()
    };
    let whole = ahead(file.scenario.operations.len());
    assert!(whole.if_left.starts_with("recovery: "), "{whole:?}");
    let before = ahead(file.scenario.operations.len() - 1);
    assert_eq!(before.if_left, "");
    assert!(before.found.unwrap().is_at_the_end);
}
