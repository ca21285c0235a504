//! Before a report says that a rule prevents a violation, a short search looks whether it is only delayed.

use highwater::model::Checked;
use highwater::prelude::*;
use highwater_engine::run::{Run, can_violate};

model! {
    /// Opens after a code, and jams at the first wrong digit. So random walks hardly ever open it.
    pub struct Lock {
        /// The length of the code.
        pub digits: u16,
    }
}

impl StateMachine for Lock {
    /// The number of right digits; `None` if it is jammed.
    type State = Option<u16>;
    type Operation = u8;

    const PROPERTIES: &'static [Property<Self>] =
        &[always("shut", |lock, &right: &Option<u16>| right != Some(lock.digits))];

    fn initial_states(&self) -> impl IntoIterator<Item = Option<u16>> {
        [Some(0)]
    }

    fn next_operations(&self, _: &Option<u16>, next: &mut Vec<u8>) {
        next.extend(0..10);
    }

    fn step(&self, right: &mut Option<u16>, digit: &u8) -> Result<(), &'static str> {
        *right = right.filter(|_| *digit == 7).map(|it| it + 1);
        Ok(())
    }
}

fn is_opened(digits: u16) -> bool {
    let lock = Lock { digits };
    let run = Run::new(&lock, 0, lock.usual());
    can_violate(&lock, run.state(), run.ghost(), lock.properties().first().copied())
}

#[test]
fn a_few_exact_steps_are_found_and_the_search_is_bounded() {
    assert!(is_opened(10));
    assert!(!is_opened(1000));
}
