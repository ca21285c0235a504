//! The kinds of properties: of states, of steps, of whole runs, and reachability.

use highwater::machine::StateMachine;
use highwater::model::{Checked, Model, Outcome};
use highwater::property::{
    Judgement, Monitor, Properties, Property, Transition, always, monitor, reachable, step,
};
use highwater::run::{Scenario, Verdict, run};
use highwater_cli::report::ExploreReport;
use highwater_engine::explore::Exploration;

/// A lamp that can be made brighter and darker.
#[derive(Clone, Debug)]
struct Lamp {
    brightest: u8,
}

impl Model for Lamp {
    type State = u8;
    type Operation = i8;
    type Answer = u8;

    fn name(&self) -> &'static str {
        "lamp"
    }

    fn initial(&self) -> impl IntoIterator<Item = u8> {
        [0]
    }

    fn operations(&self, _light: &u8) -> impl IntoIterator<Item = i8> {
        [1, -1]
    }

    /// Answers how bright it was.
    fn apply(&self, light: &mut u8, &by: &i8) -> Outcome<u8> {
        match light.checked_add_signed(by).filter(|&light| light <= self.brightest) {
            Some(next) => Outcome::Applied(std::mem::replace(light, next)),
            None => Outcome::Refused("it cannot be"),
        }
    }
}

/// A monitor that reports the third night.
#[derive(Clone, Hash, Debug)]
struct Nights(u8);

impl Monitor<Lamp> for Nights {
    fn start(_model: &Lamp, _light: &u8) -> Self {
        Self(0)
    }

    fn watch(&mut self, _model: &Lamp, transition: &Transition<'_, Lamp>) -> Judgement {
        if *transition.after > 0 {
            return Judgement::Untested;
        }
        self.0 += 1;
        if self.0 < 3 { Judgement::Holds } else { Judgement::Violated(format!("night {}", self.0)) }
    }
}

impl Properties for Lamp {
    const PROPERTIES: &'static [Property<Self>] = &[
        always::<Self>("four-is-odd", |_, &light| light % 2 == 1)
            .says("Four is an odd number.")
            .when(|_, &light| light == 4)
            .showing(|model, light| format!("{light} of {}", model.brightest)),
        step("no-leap", |_, step| step.answer.abs_diff(*step.after) <= 1),
        monitor::<Self, Nights>("two-nights"),
        reachable("three", |_, &light| light == 3),
    ];
}

fn run_of(steps: &[i8]) -> Verdict {
    let scenario = Scenario::new(Lamp { brightest: 9 }, steps.to_vec());
    run(&scenario, scenario.model.usual())
}

/// The violations, each with its operation and its explanation.
fn told(verdict: &Verdict) -> Vec<(&'static str, usize, String)> {
    let model = Lamp { brightest: 9 };
    let failures = verdict.failures.iter();
    let told = failures.map(|failure| {
        let words = model.explain(&failure.violation.evidence);
        (failure.violation.property.name(), failure.operation, words)
    });
    told.collect()
}

#[test]
fn each_kind_of_property_counts_its_tests() {
    let verdict = run_of(&[1, 1, -1, -1, -1]);
    assert!(verdict.is_clean());
    // There were four steps, of which one led into the dark. The last operation was refused, and does not count.
    assert_eq!(verdict.tested[..4], [0, 4, 1, 0]);
    assert_eq!(run_of(&[1, 1, 1, -1, 1]).tested[..4], [0, 5, 0, 2]);
}

#[test]
fn each_kind_of_property_explains_its_violation() {
    assert_eq!(told(&run_of(&[1, 1, 1, 1, -1, 1])), [("four-is-odd", 4, "4 of 9".into())]);
    assert_eq!(told(&run_of(&[5])), [("no-leap", 1, "5 answered 0".into())]);
    let nights = [1, -1, 1, -1, 1, -1, 1, -1];
    assert_eq!(told(&run_of(&nights)), [("two-nights", 6, "night 3".into())]);
}

#[test]
fn an_unreachable_goal_is_a_violation() {
    for (brightest, violated) in [(2, vec!["two-nights", "three"]), (3, vec!["two-nights"])] {
        let model = Lamp { brightest };
        let exploration = Exploration { keep_going: true, ..Exploration::of(&model) };
        let explored = exploration.run(|| true, |_| ());
        // The memory of a monitor is part of the state: no night, one, two, or three.
        assert_eq!(explored.distinct(), 4 * u64::from(brightest + 1));
        let report = ExploreReport::of(&exploration, &explored, false);
        assert_eq!(report.verdict(), "violated");
        assert!(report.text().contains(&format!("violated: {}, lamp", violated.join(", "))));
    }
}

highwater::declare_model! {
    /// A door that is initially locked or open.
    struct Door;
}

const LOCKED: u8 = 0;
const OPEN: u8 = 1;
const CLOSED: u8 = 2;

impl StateMachine for Door {
    type State = u8;
    type Operation = u8;

    const PROPERTIES: &'static [Property<Self>] = &[
        always::<Self>("stays-closed", |_, &door| door == CLOSED).once(|_, &door| door == CLOSED),
        step::<Self>("never-opened-again", |_, step| *step.after != OPEN)
            .once(|_, &door| door == CLOSED),
        always::<Self>("never-locked", |_, &door| door != LOCKED)
            .if_at_first(|_, &door| door == OPEN),
        always::<Self>("never-open", |_, &door| door != OPEN)
            .if_at_first(|_, &door| door == LOCKED),
    ];

    fn initial_states(&self) -> impl IntoIterator<Item = u8> {
        [LOCKED, OPEN]
    }

    fn next_operations(&self, _door: &u8, next: &mut Vec<u8>) {
        next.extend([OPEN, CLOSED]);
    }

    fn step(&self, door: &mut u8, next: &u8) -> Result<(), &'static str> {
        *door = *next;
        Ok(())
    }
}

#[test]
fn premises_about_the_past_hold_from_then_on() {
    let violated = |start: usize, steps: &[u8]| {
        let scenario = Scenario { start, ..Scenario::new(Door, steps.to_vec()) };
        let verdict = run(&scenario, Door.usual());
        let failures = verdict.failures.iter();
        let failures = failures.map(|one| (one.violation.property.name(), one.operation));
        (failures.collect::<Vec<_>>(), verdict.tested[..4].to_vec())
    };
    let (locked, open) = (0, 1);
    assert_eq!(violated(open, &[OPEN]), (vec![], vec![0, 0, 2, 0]));
    // States are checked from the first one in which the premise holds, and steps from the next one on.
    assert_eq!(violated(open, &[CLOSED, CLOSED]), (vec![], vec![2, 1, 3, 0]));
    let opened_again = vec![("never-opened-again", 2), ("stays-closed", 2)];
    assert_eq!(violated(open, &[CLOSED, OPEN]).0, opened_again);
    assert_eq!(violated(open, &[OPEN, LOCKED]).0, [("never-locked", 2)]);
    assert_eq!(violated(locked, &[CLOSED, OPEN]).0.len(), 3);
}

#[test]
fn premises_about_the_past_are_part_of_the_identity() {
    let exploration = Exploration { keep_going: true, ..Exploration::of(&Door) };
    let explored = exploration.run(|| true, |_| ());
    // From each of the two initial states: open, closed, and open again. The seventh is the locked initial state.
    assert_eq!(explored.distinct(), 7);
}
