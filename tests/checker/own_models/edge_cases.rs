//! Reports make no false claims about models at the edge of the contract.

use highwater::model::{Checked, Parameter};
use highwater::prelude::*;
use highwater::run::{Scenario, run};
use highwater_cli::report::{ExploreReport, Finding};
use highwater_engine::explore::{Bounds, Certificate, Exploration, certify};
use highwater_engine::search::shrink::{Shrinker, Target};
use serde::{Deserialize, Serialize};

/// Walks along a road.
#[derive(Clone, Debug)]
struct Road {
    /// The number of initial states.
    starts: u32,
    /// The last place of the road.
    end: u32,
    /// A forbidden place.
    hole: u32,
    /// States from here on are out of bounds.
    border: u32,
    /// The place at which a limit ends the run.
    limit: u32,
}

const ROAD: Road = Road { starts: 1, end: 9, hole: u32::MAX, border: u32::MAX, limit: u32::MAX };

impl Model for Road {
    type State = u32;
    type Operation = ();
    type Answer = ();

    fn parameters(&self) -> Vec<Parameter<Self>> {
        vec![Parameter::number("starts", "Where it may start", 0..=u32::MAX, |it: &mut Self| {
            &mut it.starts
        })]
    }

    fn initial(&self) -> impl IntoIterator<Item = u32> {
        0..self.starts
    }

    fn operations(&self, _place: &u32) -> impl IntoIterator<Item = ()> {
        [()]
    }

    fn apply(&self, place: &mut u32, (): &()) -> Outcome {
        match *place {
            here if here == self.limit => return Outcome::Halted("nobody may go on"),
            here if here >= self.end => return Outcome::Refused("the road ends"),
            _ => *place += 1,
        }
        Outcome::Applied(())
    }

    fn is_within_bounds(&self, &place: &u32) -> bool {
        place < self.border
    }
}

impl Properties for Road {
    const PROPERTIES: &'static [Property<Self>] = &[
        always("no-hole", |road, &place: &u32| place != road.hole),
        reachable("end", |road, &place: &u32| place == road.end),
    ];
}

/// Explores a road. Returns the verdict and the number of states.
fn explored(road: &Road) -> (&'static str, u64) {
    let exploration = Exploration::of(road);
    let explored = exploration.run(|| true, |_| ());
    (ExploreReport::of(&exploration, &explored, false).verdict(), explored.distinct())
}

#[test]
fn unreached_goals_are_undecided_within_bounds() {
    assert_eq!(explored(&ROAD), ("exhausted", 10));
    assert_eq!(explored(&Road { border: 5, ..ROAD }), ("undecided", 5));
    assert_eq!(explored(&Road { limit: 5, ..ROAD }), ("undecided", 6));
    // Here all states were visited.
    assert_eq!(explored(&Road { starts: 3, end: 0, ..ROAD }), ("exhausted", 3));
}

#[test]
fn without_a_state_nothing_is_clean() {
    assert_eq!(explored(&Road { starts: 0, ..ROAD }), ("undecided", 0));
}

#[test]
fn too_many_initial_states_are_undecided() {
    let many = Road { starts: 20_000, end: 19_999, ..ROAD };
    assert_eq!(explored(&many), ("exhausted", 20_000));
    assert_eq!(explored(&Road { hole: 19_998, ..many }).0, "violated");
    assert_eq!(explored(&Road { starts: 70_000, end: 5, ..ROAD }).0, "undecided");
}

#[test]
fn initial_states_beyond_the_bounds_certify_nothing() {
    // The hole is one step from the initial state 7. But 7 is beyond the bounds, so an exploration does not go on from
    // there.
    let road = Road { starts: 8, hole: 8, border: 7, ..ROAD };
    let scenario = Scenario { model: road, start: 6, operations: vec![(); 2] };
    let failure = run(&scenario, scenario.model.usual()).failures.pop().unwrap();
    let case = Shrinker::new(Target::of(&failure), || true).shrink(&scenario).unwrap();
    let limits = Exploration::of(&case.scenario.model).limits;
    let certificate = certify(&case.scenario, &case.failure, limits, || true, |_| ());
    assert!(matches!(certificate, Certificate::Unknown(_)), "{certificate:?}");
}

#[test]
fn shrinking_skips_configurations_without_the_initial_state() {
    let road = Road { starts: 8, hole: 8, ..ROAD };
    let scenario = Scenario { model: road, start: 7, operations: vec![()] };
    let failure = run(&scenario, scenario.model.usual()).failures.pop().unwrap();
    let case = Shrinker::new(Target::of(&failure), || true).shrink(&scenario).unwrap();
    assert_eq!((case.scenario.model.starts, case.scenario.start), (8, 7));
}

/// Operations defined by serde alone: one has aliases, and one has a field that is not written.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
enum Lift {
    #[serde(alias = "Up", alias = "Climb")]
    Rise,
    Fall,
    Jump {
        #[serde(skip)]
        floors: i32,
    },
}

#[derive(Clone, Debug)]
struct House;

impl Model for House {
    type State = i32;
    type Operation = Lift;
    type Answer = ();

    fn initial(&self) -> impl IntoIterator<Item = i32> {
        [0]
    }

    fn operations(&self, _floor: &i32) -> impl IntoIterator<Item = Lift> {
        [Lift::Rise, Lift::Fall, Lift::Jump { floors: 2 }]
    }

    fn apply(&self, floor: &mut i32, lift: &Lift) -> Outcome {
        match *lift {
            Lift::Rise if *floor == 3 => return Outcome::Refused("there is the roof"),
            Lift::Rise => *floor += 1,
            Lift::Fall => *floor -= 1,
            Lift::Jump { floors } => *floor += floors,
        }
        Outcome::Applied(())
    }

    fn is_within_bounds(&self, floor: &i32) -> bool {
        floor.abs() < 9
    }
}

impl Properties for House {
    const PROPERTIES: &'static [Property<Self>] = &[
        always("no-cellar", |_, &floor: &i32| floor >= 0),
        always("low", |_, &floor: &i32| floor < 5),
    ];
}

#[test]
fn kinds_have_the_names_of_serde() {
    for (operations, verdict) in
        [("Rise,Fall", "violated"), ("Rise", "exhausted"), ("Fall", "violated")]
    {
        let bounds = Bounds::parse(&House, operations).unwrap();
        let exploration = Exploration { bounds, ..Exploration::of(&House) };
        let explored = exploration.run(|| true, |_| ());
        let report = ExploreReport::of(&exploration, &explored, false);
        assert_eq!(report.verdict(), verdict, "{operations}");
    }
}

#[test]
fn an_unreproducible_finding_is_not_saved() {
    let folder = tempfile::tempdir().unwrap();
    let save = |operation, times| {
        let scenario = Scenario::new(House, vec![operation; times]);
        let failure = run(&scenario, House.usual()).failures.pop().unwrap();
        let case = Shrinker::new(Target::of(&failure), || true).shrink(&scenario).unwrap();
        Finding::new(&case, None).save(folder.path())
    };
    save(Lift::Fall, 1).unwrap();
    let error = save(Lift::Jump { floors: 2 }, 3).unwrap_err().to_string();
    assert!(error.starts_with("the file would replay differently"), "{error}");
}
