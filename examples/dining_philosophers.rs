//! Philosophers who pass clean forks to each other (Chandy and Misra, "The Drinking Philosophers Problem", 1984), after
//! `DiningPhilosophers.tla` of the TLA+ examples.

use highwater::prelude::*;

model! {
    struct DiningPhilosophers {
        /// The number of philosophers.
        philosophers: usize = 2..=9,
    }
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
enum Doing {
    #[default]
    Looking,
    Eating,
    Thinking,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
struct Fork {
    holder: usize,
    is_clean: bool,
}

/// Philosopher `i` shares fork `i` with one neighbour, and fork `i + 1` with the other.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Table {
    forks: List<Fork, 9>,
    doing: List<Doing, 9>,
    is_hungry: List<bool, 9>,
}

operations! {
    enum Step {
        /// A philosopher hands over a dirty fork, then eats, thinks or waits.
        Look { philosopher: usize },
        /// Eat, which makes both forks dirty.
        Eat { philosopher: usize },
        /// Get hungry again.
        Think { philosopher: usize },
    }
}

impl Step {
    const fn philosopher(&self) -> usize {
        match *self {
            Self::Look { philosopher }
            | Self::Eat { philosopher }
            | Self::Think { philosopher } => philosopher,
        }
    }
}

impl StateMachine for DiningPhilosophers {
    type State = Table;
    type Operation = Step;

    const PROPERTIES: &'static [Property<Self>] =
        &[always("neighbours-do-not-eat-together", |_, table: &Table| {
            let (eats, number) =
                (|one: usize| table.doing[one] == Doing::Eating, table.doing.len());
            (0..number).all(|one| !(eats(one) && eats((one + 1) % number)))
        })];

    fn initial_states(&self) -> impl IntoIterator<Item = Table> {
        let number = self.philosophers;
        // The first philosopher starts with both forks. Otherwise nobody could begin.
        let holder = |fork| if fork == 1 { 0 } else { fork };
        let forks = (0..number).map(|fork| Fork { holder: holder(fork), is_clean: false });
        [Table {
            forks: forks.collect(),
            doing: List::of(Doing::Looking, number),
            is_hungry: List::of(true, number),
        }]
    }

    fn next_operations(&self, _: &Table, next: &mut Vec<Step>) {
        next.extend(Step::all(0..self.philosophers));
    }

    fn step(&self, table: &mut Table, step: &Step) -> Result<(), &'static str> {
        if !step.is_among(0..self.philosophers) {
            return Err("there is no such philosopher");
        }
        let (me, number) = (step.philosopher(), self.philosophers);
        let (one, other) = (me, (me + 1) % number);
        match (table.doing[me], step) {
            (Doing::Looking, Step::Look { .. }) => {
                let neighbours = [(one, (me + number - 1) % number), (other, (me + 1) % number)];
                let mut dirty = neighbours.into_iter().filter(|&(fork, _)| {
                    table.forks[fork].holder == me && !table.forks[fork].is_clean
                });
                if let Some((fork, holder)) = dirty.next() {
                    table.forks[fork] = Fork { holder, is_clean: true };
                }
                let has = |fork: usize| table.forks[fork] == Fork { holder: me, is_clean: true };
                table.doing[me] = match table.is_hungry[me] {
                    false => Doing::Thinking,
                    true if has(one) && has(other) => Doing::Eating,
                    true => Doing::Looking,
                };
            }
            (Doing::Eating, Step::Eat { .. }) => {
                (table.forks[one].is_clean, table.forks[other].is_clean) = (false, false);
                (table.is_hungry[me], table.doing[me]) = (false, Doing::Looking);
            }
            (Doing::Thinking, Step::Think { .. }) => {
                (table.is_hungry[me], table.doing[me]) = (true, Doing::Looking);
            }
            _ => return Err("it does something else"),
        }
        Ok(())
    }
}

impl Liveness for DiningPhilosophers {
    const PROMISES: &'static [Promise<Self>] = &[
        // Promises to those in a special position: the first, who starts with both forks, and the two neighbours.
        always_eventually("the-first-eats", |_, table: &Table| !table.is_hungry[0]),
        always_eventually("the-second-eats", |_, table: &Table| !table.is_hungry[1]),
        always_eventually("the-last-eats", |_, table: &Table| {
            !table.is_hungry[table.is_hungry.len() - 1]
        }),
    ];

    fn fairness(&self) -> Vec<Fairness<Self>> {
        let each = |one: usize| {
            weakly(format!("philosopher-{one}"), move |step: &Step| step.philosopher() == one)
        };
        (0..self.philosophers).map(each).collect()
    }
}

fn main() -> ExitCode {
    Lab::new().model_with_liveness(DiningPhilosophers { philosophers: 5 }).main()
}
