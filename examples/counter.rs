//! A complete model in 35 lines: a counter that should never exceed its limit.

use highwater::prelude::*;

model! {
    struct Counter {
        /// The highest allowed count.
        limit: u8 = 1..=100,
    }
}

impl StateMachine for Counter {
    type State = u8;
    type Operation = i8;

    const PROPERTIES: &'static [Property<Self>] =
        &[always("within-the-limit", |model, &count: &u8| count <= model.limit)];

    fn initial_states(&self) -> impl IntoIterator<Item = u8> {
        [0]
    }

    fn next_operations(&self, _count: &u8, next: &mut Vec<i8>) {
        next.extend([1, 3, -1]);
    }

    fn step(&self, count: &mut u8, by: &i8) -> Result<(), &'static str> {
        *count = count.saturating_add_signed(*by);
        Ok(())
    }
}

fn main() -> ExitCode {
    Lab::new().model(Counter { limit: 8 }).main()
}
