//! Partial-order reduction where it must be careful: properties of steps, limits and bounds of the model, and panics.

use highwater::invariants::{PropertyId, Selection};
use highwater::model::Checked;
use highwater::prelude::*;
use highwater_engine::explore::{Exploration, Explored, Reduction};

operations! {
    #[derive(Copy)]
    enum Step {
        SetX,
        SetY,
        /// A long path to x.
        Approach,
        Count,
        /// Back to 0.
        Forget,
        Read,
    }
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
struct State {
    x: bool,
    y: bool,
    count: u8,
}

const X: Places = Places::one(0);
const Y: Places = Places::one(1);
const COUNT: Places = Places::one(2);

/// The special effect of a step, if it has one.
type Special = fn(&mut State, Step) -> Option<Outcome<u8>>;

#[derive(Clone, Debug)]
struct Small {
    steps: &'static [Step],
    /// An operation that is offered in a state, but is not in `operations_ever`.
    unlisted: fn(State) -> Option<Step>,
    special: Special,
    is_within_bounds: fn(State) -> bool,
}

const PLAIN: Small = Small {
    steps: &[Step::SetX, Step::SetY, Step::Approach],
    unlisted: |_| None,
    special: |_, _| None,
    is_within_bounds: |_| true,
};

impl Model for Small {
    type State = State;
    type Operation = Step;
    type Answer = u8;

    fn initial(&self) -> impl IntoIterator<Item = State> {
        [State::default()]
    }

    fn operations(&self, &state: &State) -> impl IntoIterator<Item = Step> {
        self.steps.iter().copied().chain((self.unlisted)(state))
    }

    fn apply(&self, state: &mut State, &step: &Step) -> Outcome<u8> {
        if let Some(outcome) = (self.special)(state, step) {
            return outcome;
        }
        match step {
            Step::SetX if !state.x => state.x = true,
            Step::SetY if !state.y => state.y = true,
            Step::Approach if !state.x => {
                state.count += 1;
                state.x = state.count == 4;
            }
            Step::Count if state.count < 20 => state.count += 1,
            Step::Forget if state.count < 20 => state.count = 0,
            Step::Read => return Outcome::Applied(state.count),
            _ => return Outcome::Refused("not now"),
        }
        Outcome::Applied(0)
    }

    fn is_within_bounds(&self, &state: &State) -> bool {
        (self.is_within_bounds)(state)
    }

    fn operations_ever(&self) -> Vec<Step> {
        self.steps.to_vec()
    }

    fn footprint(&self, _: &State, step: &Step) -> Footprint {
        match step {
            Step::SetX => Footprint::new(X, X),
            Step::SetY => Footprint::new(Y, Y),
            Step::Approach => Footprint::new(X | COUNT, X | COUNT),
            Step::Count | Step::Forget => Footprint::new(COUNT, COUNT),
            Step::Read => Footprint::new(COUNT, Places::NONE),
        }
    }
}

impl Properties for Small {
    const PROPERTIES: &'static [Property<Self>] = &[
        always("never-both", |_, state: &State| !(state.x && state.y))
            .until(|_, state: &State| if state.x { Y } else { X }),
        step("reads-are-right", |_, step: &Transition<'_, Self>| {
            *step.operation != Step::Read || *step.answer == step.before.count
        }),
        monitor::<Self, Last>("remembers"),
        always("never-counted-out", |_, state: &State| state.count < 20).until(|_, _| COUNT),
    ];
}

/// Remembers the last operation, so that the order of operations matters.
#[derive(Clone, Hash, Debug)]
struct Last(Option<Step>);

impl Monitor<Small> for Last {
    fn start(_: &Small, _: &State) -> Self {
        Self(None)
    }

    fn watch(&mut self, _: &Small, step: &Transition<'_, Small>) -> Judgement {
        self.0 = Some(*step.operation);
        Judgement::Holds
    }
}

/// Explores without and with reduction.
fn both(model: &Small, property: &str) -> [Explored<Small>; 2] {
    let properties = Checked::properties(model);
    let property = properties.into_iter().find(|one| PropertyId::name(one) == property).unwrap();
    let exploration =
        Exploration { selection: Selection::only(property), ..Exploration::of(model) };
    let reduction = Some(Reduction::of(model, exploration.selection, false).unwrap());
    let reduced = Exploration { reduction, ..exploration.clone() };
    [exploration, reduced].map(|one| one.run(|| true, |_| ()))
}

fn steps(explored: &Explored<Small>) -> Option<usize> {
    assert_eq!(explored.unsound, None);
    explored.counterexamples.first().map(|one| one.scenario.operations.len())
}

#[test]
fn read_only_operations_may_violate_step_properties() {
    let special: Special =
        |state, step| (step == Step::Read && state.count == 20).then_some(Outcome::Applied(0));
    let model = Small { steps: &[Step::Count, Step::Forget, Step::Read], special, ..PLAIN };
    assert_eq!(both(&model, "reads-are-right").map(|one| steps(&one)), [Some(21); 2]);
}

#[test]
fn properties_of_the_order_prevent_reduction() {
    let [full, reduced] = both(&PLAIN, "remembers");
    assert_eq!([steps(&full), steps(&reduced)], [None; 2]);
    assert!(full.is_clean() && reduced.is_clean());
    assert_eq!(full.levels, reduced.levels);
}

/// Nothing can follow `SetX` here, so the shortest violation sets `y` first. The reduction may skip that order.
#[test]
fn a_truncated_reduction_claims_no_shortest_path() {
    let halts: Special = |state, step| {
        let halts = step == Step::SetX && !state.x;
        state.x |= halts;
        halts.then_some(Outcome::Halted("a limit"))
    };
    let is_within_bounds = |state: State| !state.x || state.y || state.count > 0;
    for model in [Small { special: halts, ..PLAIN }, Small { is_within_bounds, ..PLAIN }] {
        let [full, reduced] = both(&model, "never-both");
        assert_eq!(steps(&full), Some(2));
        assert!(full.is_shortest());
        assert!(steps(&reduced) == Some(2) || !reduced.is_shortest());
    }
    // Without `Approach`, the reduction may miss the violation, but must not report a clean model.
    let steps_of = &[Step::SetX, Step::SetY];
    for model in [
        Small { special: halts, steps: steps_of, ..PLAIN },
        Small { is_within_bounds, steps: steps_of, ..PLAIN },
    ] {
        let [full, reduced] = both(&model, "never-both");
        assert_eq!(steps(&full), Some(2));
        assert!(!reduced.is_clean());
    }
}

/// Declarations are checked only within the model's bounds, and a panic does not make them wrong.
#[test]
fn checks_of_declarations_respect_the_bounds() {
    let panics: Special = |state, step| {
        assert!(state.count < 3 || step != Step::Count, "no room");
        None
    };
    let counting = Small { steps: &[Step::Count, Step::SetY], special: panics, ..PLAIN };
    let bounded = Small { is_within_bounds: |state| state.count < 3, ..counting.clone() };
    let [full, reduced] = both(&bounded, "never-both");
    assert_eq!([steps(&full), steps(&reduced)], [None; 2]);
    let [full, reduced] = both(&counting, "never-both");
    assert_eq!(steps(&full), Some(4));
    assert_eq!(reduced.unsound, None);
}

/// The reduction relies on the list of all operations. If one is missing, the result is not valid.
#[test]
fn an_unlisted_operation_ends_the_exploration() {
    // The secret operation needs this many counts without a `Forget`. The random walks that test the declarations
    // hardly ever get there.
    const TO_COME_BY: u8 = 19;
    let unlisted = |state: State| (state.count == TO_COME_BY).then_some(Step::SetX);
    let model = Small { steps: &[Step::Count, Step::Forget, Step::SetY], unlisted, ..PLAIN };
    let [_, explored] = both(&model, "never-counted-out");
    assert!(!explored.is_clean());
    assert_eq!(
        explored.unsound.as_deref(),
        Some("set x is offered but is not in Model::operations_ever")
    );
}
