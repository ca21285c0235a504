//! States in which nothing can be done are found by every engine, unless a model may end there.

use highwater::invariants::Selection;
use highwater::model::Checked;
use highwater::prelude::*;
use highwater::run::{Scenario, run};
use highwater_cli::report::ExploreReport;
use highwater_engine::explore::Exploration;
use highwater_engine::search::{Source, Walk};

/// Philosophers who all take the left fork first, eat once, and leave.
#[derive(Clone, Debug)]
struct Dinner {
    /// The last one takes the right fork first.
    is_careful: bool,
}

/// The holder of each fork, and the philosophers who have eaten.
type Table = ([Option<u8>; 3], [bool; 3]);

impl Model for Dinner {
    type State = Table;
    type Operation = u8;
    type Answer = ();

    fn initial(&self) -> impl IntoIterator<Item = Table> {
        [([None; 3], [false; 3])]
    }

    fn operations(&self, _: &Table) -> impl IntoIterator<Item = u8> {
        0..3
    }

    fn apply(&self, (forks, has_eaten): &mut Table, &me: &u8) -> Outcome {
        let own = usize::from(me);
        let mut wanted = [own, (own + 1) % 3];
        if self.is_careful && me == 2 {
            wanted.reverse();
        }
        if has_eaten[own] {
            return Outcome::Refused("it has left");
        }
        match wanted.map(|fork| forks[fork]) {
            [None, _] => forks[wanted[0]] = Some(me),
            [Some(first), None] if first == me => forks[wanted[1]] = Some(me),
            [Some(first), Some(second)] if first == me && second == me => {
                for fork in wanted {
                    forks[fork] = None;
                }
                has_eaten[own] = true;
            }
            _ => return Outcome::Refused("the fork is not there"),
        }
        Outcome::Applied(())
    }
}

impl Properties for Dinner {
    const PROPERTIES: &'static [Property<Self>] = &[
        no_deadlock("somebody-can-eat")
            .when(|_, (_, has_eaten): &Table| has_eaten.contains(&false)),
        no_deadlock("nobody-leaves"),
    ];

    fn is_usual(&self, property: &str) -> bool {
        property != "nobody-leaves"
    }
}

/// The violations, each with its number of operations.
fn explored(is_careful: bool) -> Vec<(&'static str, usize)> {
    let model = Dinner { is_careful };
    let exploration = Exploration::of(&model);
    let explored = exploration.run(|| true, |_| ());
    let report = ExploreReport::of(&exploration, &explored, false);
    let found = report.findings().iter();
    found.map(|one| (one.property.name(), one.file.scenario.operations.len())).collect()
}

#[test]
fn a_deadlock_is_found_by_exploration_and_search() {
    assert_eq!(explored(false), [("somebody-can-eat", 3)]);
    assert_eq!(explored(true), []);
    for is_careful in [false, true] {
        let model = Dinner { is_careful };
        let walk = Walk::new(model.clone(), 9..=9);
        let finds = (0..200).filter(|&index| {
            let scenario = walk.draw(1, index, Vec::new());
            !run(&scenario, model.usual()).failures.is_empty()
        });
        assert_eq!(finds.count() > 0, !is_careful);
    }
}

#[test]
fn a_declared_end_is_no_deadlock() {
    let model = Dinner { is_careful: true };
    let all_eat = (0..3).flat_map(|me| [me; 3]).collect();
    let scenario = Scenario::new(model.clone(), all_eat);
    assert!(run(&scenario, model.usual()).is_clean());
    let all = Selection::of(&model.properties());
    let failures = run(&scenario, all).failures;
    let [failure] = &failures[..] else { panic!("{failures:?}") };
    assert_eq!((failure.property().name(), failure.operation), ("nobody-leaves", 9));
    assert!(model.explain(&failure.violation.evidence).contains("nothing can be done in"));
}
