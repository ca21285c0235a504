//! One new row defines an operation for every engine.

use highwater::model::{Checked, Kind, Operation};
use highwater::prelude::*;
use highwater::run::{Scenario, run};
use highwater::scenario::ScenarioFile;
use highwater_engine::explore::Exploration;
use highwater_engine::search::shrink::{Shrinker, Target};
use highwater_engine::search::{Campaign, Results, Source, Walk};
use highwater_fuzzing::{Choices, Codec};
use highwater_tests::campaign::campaign;
use std::path::Path;

operations! {
    enum Step {
        /// A member votes.
        Vote { member: u8 },
        /// All votes are forgotten.
        Forget,
        /// The row that is new: a member resigns.
        Resign { member: u8 },
    }
}

/// The new operation.
const RESIGN: Kind = Kind(2);

/// Three members. Its bug: a member who resigns keeps the vote.
#[derive(Clone, Debug, Default)]
struct Council;

/// By member: whether it has voted, and whether it is still a member.
type State = ([bool; 3], [bool; 3]);

impl Model for Council {
    type State = State;
    type Operation = Step;
    type Answer = ();

    fn initial(&self) -> impl IntoIterator<Item = State> {
        [([false; 3], [true; 3])]
    }

    fn operations(&self, _state: &State) -> impl IntoIterator<Item = Step> {
        Step::all(0..3)
    }

    fn apply(&self, (votes, members): &mut State, step: &Step) -> Outcome {
        match *step {
            Step::Vote { member } if members[member as usize] => votes[member as usize] = true,
            Step::Vote { .. } => return Outcome::Refused("it is no member"),
            Step::Forget => *votes = [false; 3],
            Step::Resign { member } => members[member as usize] = false,
        }
        Outcome::Applied(())
    }
}

impl Properties for Council {
    const PROPERTIES: &'static [Property<Self>] =
        &[always("votes-of-members", |_, (votes, members): &State| {
            (0..3).all(|member| members[member] || !votes[member])
        })];
}

fn search() -> Results {
    let source = Walk::new(Council, 5..=20);
    let campaign = Campaign { seed: 1, ..campaign(&source, 512, Checked::usual(&Council)) };
    campaign.run::<Council>(|| true, |_| ())
}

#[test]
fn a_new_operation_is_listed_and_written() {
    assert_eq!(Step::kinds()[RESIGN.0], "resign");
    assert_eq!(Step::statements()[RESIGN.0], "The row that is new: a member resigns.");
    let step = Step::Resign { member: 2 };
    let file = ScenarioFile::new(Scenario::new(Council, vec![step.clone()]));
    let json = file.to_json();
    assert!(json.contains(r#"{"op":"resign","member":2}"#), "{json}");
    let read = ScenarioFile::parse(&Council, Path::new("council.json"), json.as_bytes()).unwrap();
    assert_eq!(read.scenario.operations, std::slice::from_ref(&step));
    assert_eq!(step.in_words(), "resign, member 2");
}

#[test]
fn a_new_operation_is_searched_and_explored() {
    let results = search();
    assert!(results.tally.answers.of(RESIGN).iter().map(|(_, count)| count).sum::<u64>() > 500);
    let explored = Exploration::of(&Council).run(|| true, |_| ());
    assert!(explored.counts.applied[RESIGN.0] > 0);
    // A vote, and the member resigns.
    assert_eq!(explored.counterexamples[0].scenario.operations.len(), 2);
}

#[test]
fn a_new_operation_is_fuzzed() {
    let steps = vec![Step::Resign { member: 1 }, Step::Vote { member: 0 }];
    let scenario = Scenario::new(Council, steps);
    let bytes = Choices.encode(&scenario).unwrap();
    assert_eq!(Choices.decode(&Council, &bytes).unwrap().operations, scenario.operations);
    let some = (0..=u8::MAX).map(|byte| Choices.decode(&Council, &[byte]).unwrap());
    assert!(some.flat_map(|one| one.operations).any(|step| step.kind() == RESIGN));
}

#[test]
fn a_new_operation_is_shrunk() {
    let source = Walk::new(Council, 20..=20);
    let failing = (0..).map(|sequence| source.draw(1, sequence, Vec::new())).find_map(|scenario| {
        let failure = run(&scenario, Checked::usual(&Council)).failures.pop()?;
        Some((scenario, failure))
    });
    let (scenario, failure) = failing.unwrap();
    let shrunk = Shrinker::new(Target::of(&failure), || true).shrink(&scenario).unwrap();
    let kinds: Vec<_> = shrunk.scenario.operations.iter().map(Operation::kind_name).collect();
    assert_eq!(kinds, ["vote", "resign"]);
}

/// The message of a panic.
fn last_words(panics: impl FnOnce()) -> String {
    let panic = std::panic::catch_unwind(std::panic::AssertUnwindSafe(panics)).unwrap_err();
    panic.downcast_ref::<String>().cloned().unwrap()
}

#[test]
fn property_tests_and_fuzz_targets_show_the_run() {
    let vote_and_resign = Choices.encode(&Scenario::new(
        Council,
        vec![Step::Vote { member: 1 }, Step::Resign { member: 1 }],
    ));
    for told in [
        last_words(|| highwater::strategy::check(&Council, 1..=30)),
        last_words(|| highwater::fuzz::check(&Council, &vote_and_resign.unwrap())),
    ] {
        assert!(told.contains("VIOLATED votes-of-members at operation 2"), "{told}");
        assert!(told.contains(r#"{"op":"resign","member":"#), "{told}");
    }
    highwater::fuzz::check(&Council, &[]);
}
