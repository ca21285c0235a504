//! The explanation of a property that has none of its own.

use highwater::model::{Checked, Model, Outcome};
use highwater::property::{Properties, Property, always, no_deadlock};
use highwater::run::{Scenario, run};

/// Its only state has so many zeros.
#[derive(Clone, Debug)]
struct Zeros(usize);

impl Model for Zeros {
    type State = Vec<u8>;
    type Operation = i8;
    type Answer = u8;

    fn name(&self) -> &'static str {
        "zeros"
    }

    fn initial(&self) -> impl IntoIterator<Item = Vec<u8>> {
        [vec![0; self.0]]
    }

    fn operations(&self, _state: &Vec<u8>) -> impl IntoIterator<Item = i8> {
        [1]
    }

    fn apply(&self, _state: &mut Vec<u8>, _operation: &i8) -> Outcome<u8> {
        Outcome::Refused("it cannot be")
    }
}

impl Properties for Zeros {
    const PROPERTIES: &'static [Property<Self>] =
        &[always::<Self>("empty", |_, state| state.is_empty()), no_deadlock("no-deadlock")];
}

fn explanations(zeros: usize) -> Vec<String> {
    let scenario = Scenario::new(Zeros(zeros), Vec::new());
    let verdict = run(&scenario, scenario.model.usual());
    verdict.failures.iter().map(|it| scenario.model.explain(&it.violation.evidence)).collect()
}

#[test]
fn a_small_state_is_shown() {
    assert_eq!(explanations(2), ["in state [0, 0]", "nothing can be done in [0, 0]"]);
}

#[test]
fn a_large_state_is_cut() {
    let told = explanations(600);
    assert!(told[0].starts_with("empty does not hold; "), "{told:?}");
    assert!(told[1].starts_with("nothing can be done in [0, 0, "), "{told:?}");
    assert!(told.iter().all(|it| it.len() < 240 && it.ends_with('…')), "{told:?}");
}
