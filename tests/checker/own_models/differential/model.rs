//! Random models: a few nodes and a shared variable, changed by transition tables.

#![expect(clippy::trivially_copy_pass_by_ref, reason = "properties receive states by reference")]

use highwater::invariants::{NodeId, Renaming};
use highwater::model::{Identity, Words};
use highwater::prelude::*;
use highwater_engine::search::Dice;

operations! {
    #[derive(Copy)]
    pub(super) enum Step {
        /// Reads and writes the node's own value.
        Local { node: usize },
        /// Also reads the shared value.
        Read { node: usize },
        /// Also writes the shared value.
        Write { node: usize },
        /// Advances the clock to the deadline.
        Tick,
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) struct State {
    pub own: [u8; 3],
    pub shared: u8,
    pub clock: u8,
}

/// A mistake that an engine must report, unless it happens to leave the verdict right.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Flaw {
    None,
    /// Node 0 has a transition of its own, or properties name it. Only symmetry minds.
    Asymmetry,
    /// From the deadline on, the identity omits the shared value.
    Omission,
    /// At the deadline, a refusal resets the node.
    DirtyRefusal,
}

/// Its tables are random functions of `seed`.
#[derive(Clone, Debug)]
pub(super) struct Table {
    pub seed: u64,
    pub nodes: usize,
    /// Number of values of each variable.
    pub values: u8,
    /// Invariants can fail only at this time, so that some explorations are deep.
    pub deadline: u8,
    /// States with this shared value are out of bounds.
    pub bound: Option<u8>,
    pub offers_refused: bool,
    /// An invariant is false for one input in this many.
    pub rarity: u32,
    pub flaw: Flaw,
}

const SHARED: usize = 3;
const CLOCK: usize = 4;

impl Table {
    pub(super) fn random(dice: &mut Dice) -> Self {
        Self {
            seed: dice.below(u32::MAX).into(),
            nodes: dice.pick(&[2, 2, 3]),
            values: dice.pick(&[2, 3, 3, 4]),
            deadline: if dice.chance(1, 25) { 90 } else { 0 },
            bound: dice.chance(1, 6).then_some(1),
            offers_refused: dice.chance(1, 2),
            rarity: dice.pick(&[4, 16, 64, 1000]),
            flaw: match dice.below(10) {
                0 | 1 => Flaw::Asymmetry,
                2 => Flaw::Omission,
                3 => Flaw::DirtyRefusal,
                _ => Flaw::None,
            },
        }
    }

    /// A random number below `end` that depends only on these inputs.
    fn random_of<const N: usize>(&self, inputs: [u8; N], end: u32) -> u32 {
        let mix = |word: u64| (word ^ word >> 29).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let inputs = inputs.into_iter().fold(1, |all, one| all << 8 | u64::from(one));
        (mix(mix(mix(self.seed) ^ inputs)) >> 32) as u32 % end
    }

    /// True for one input in `all`.
    fn one_in<const N: usize>(&self, all: u32, inputs: [u8; N]) -> bool {
        self.random_of(inputs, all) == 0
    }

    pub(super) fn steps(&self) -> impl Iterator<Item = Step> + use<> {
        Step::all(0..self.nodes)
    }

    /// The state after a step, if it is enabled.
    pub(super) fn next(&self, mut state: State, step: Step) -> Option<State> {
        let (kind, node, shared) = match step {
            Step::Tick if state.clock < self.deadline => {
                return Some(State { clock: state.clock + 1, ..state });
            }
            Step::Tick => return None,
            Step::Local { node } => (0, node, 0),
            Step::Read { node } => (1, node, state.shared),
            Step::Write { node } => (2, node, state.shared),
        };
        let own = state.own[node];
        let is_odd =
            self.flaw == Flaw::Asymmetry && node == 0 && self.one_in(8, [9, kind, own, shared]);
        let entry =
            |part, end| self.random_of([part, u8::from(is_odd), kind, own, shared], end) as u8;
        state.own[node] = entry(0, self.values.into());
        if kind == 2 {
            state.shared = entry(1, self.values.into());
        }
        (entry(2, 3) > 0).then_some(state)
    }

    /// Whether the conditions of property `number` depend on the nodes, and not only on the shared value.
    fn sees_nodes(&self, number: u8) -> bool {
        self.one_in(2, [10, number])
    }

    /// What the conditions of a property see of a state.
    fn view(&self, number: u8, state: &State) -> u8 {
        let mut own = state.own;
        if self.flaw != Flaw::Asymmetry || !self.seed.is_multiple_of(2) {
            own.sort_unstable();
        }
        let own = own.into_iter().fold(0, |all, one| all * 4 + one);
        state.shared + if self.sees_nodes(number) { own * 4 } else { 0 }
    }

    /// The condition of an invariant: mostly true.
    pub(super) fn holds(&self, number: u8, state: &State) -> bool {
        state.clock < self.deadline
            || !self.one_in(self.rarity, [11, number, self.view(number, state)])
    }

    /// The condition of a property of steps: mostly true.
    pub(super) fn allows(&self, number: u8, before: &State, after: &State) -> bool {
        let inputs = [12, number, self.view(number, before), self.view(number, after)];
        after.clock < self.deadline || !self.one_in(self.rarity, inputs)
    }

    /// Condition number `which` of a property: a premise or a goal.
    pub(super) fn is(&self, which: u8, number: u8, state: &State) -> bool {
        self.one_in(3, [13, which, number, self.view(number, state)])
    }

    /// The judgement of monitors that remember the last writer: a rare step is allowed only to that node.
    pub(super) fn judge(
        &self,
        writer: &mut Option<usize>,
        step: Step,
        after: &State,
    ) -> Option<bool> {
        match step {
            Step::Write { node } => *writer = Some(node),
            Step::Read { node } if writer.is_some() => {
                return Some(*writer == Some(node) || self.holds(20, after));
            }
            _ => {}
        }
        None
    }

    fn places(&self, number: u8) -> Places {
        let nodes = if self.sees_nodes(number) { 0..self.nodes } else { 0..0 };
        Places::each(nodes.chain([SHARED, CLOCK]))
    }

    /// The fairness conditions: the steps of each, and whether it is strong.
    pub(super) fn conditions(&self) -> Vec<(Vec<Step>, bool)> {
        let mut dice = Dice::new(self.seed, 0);
        let conditions = 0..dice.below(6);
        let condition = |_| {
            let one_in = dice.pick(&[1, 2, 4]);
            (self.steps().filter(|_| dice.chance(1, one_in)).collect(), dice.chance(1, 2))
        };
        conditions.map(condition).collect()
    }
}

impl Model for Table {
    type State = State;
    type Operation = Step;
    type Answer = ();

    fn initial(&self) -> impl IntoIterator<Item = State> {
        let first = State { own: [0; 3], shared: 0, clock: 0 };
        let others = [State { shared: 1, ..first }, State { own: [1, 0, 0], ..first }];
        let others = others.into_iter().zip(0..).filter(|&(_, one)| self.one_in(3, [15, one]));
        std::iter::once(first).chain(others.map(|(state, _)| state))
    }

    fn operations(&self, state: &State) -> impl IntoIterator<Item = Step> {
        self.steps().filter(|&step| self.offers_refused || self.next(*state, step).is_some())
    }

    fn apply(&self, state: &mut State, step: &Step) -> Outcome {
        if let Some(next) = self.next(*state, *step) {
            *state = next;
            return Outcome::Applied(());
        }
        if let (Flaw::DirtyRefusal, Step::Read { node }) = (self.flaw, step)
            && state.clock == self.deadline
        {
            state.own[*node] = 0;
        }
        Outcome::Refused("the table has no such entry")
    }

    fn is_within_bounds(&self, state: &State) -> bool {
        Some(state.shared) != self.bound
    }

    fn identify(&self, state: &State, words: &mut Words) {
        let omits = self.flaw == Flaw::Omission && state.clock == self.deadline;
        State { shared: if omits { 0 } else { state.shared }, ..*state }.identify(words);
    }

    fn symmetries(&self) -> Result<Vec<Renaming>, String> {
        Ok(Renaming::all(self.nodes))
    }

    fn identify_renamed(&self, state: &State, renaming: &Renaming, words: &mut Words) {
        let mut renamed = *state;
        for (new, old) in renaming.in_new_order().enumerate() {
            renamed.own[new] = state.own[old.index()];
        }
        self.identify(&renamed, words);
    }

    fn operations_ever(&self) -> Vec<Step> {
        self.steps().collect()
    }

    fn footprint(&self, _: &State, step: &Step) -> Footprint {
        let (reads, writes) = match *step {
            Step::Local { node } => ([node, node], [node, node]),
            Step::Read { node } => ([node, SHARED], [node, node]),
            Step::Write { node } => ([node, SHARED], [node, SHARED]),
            Step::Tick => ([CLOCK; 2], [CLOCK; 2]),
        };
        Footprint::new(Places::each(reads), Places::each(writes))
    }
}

/// Remembers the last writer.
#[derive(Clone, Hash, Debug)]
struct Writer<const CAN_BE_RENAMED: bool>(Option<usize>);

impl<const CAN_BE_RENAMED: bool> Monitor<Table> for Writer<CAN_BE_RENAMED> {
    fn start(_: &Table, _: &State) -> Self {
        Self(None)
    }

    fn watch(&mut self, table: &Table, step: &Transition<'_, Table>) -> Judgement {
        match table.judge(&mut self.0, *step.operation, step.after) {
            None => Judgement::Untested,
            Some(true) => Judgement::Holds,
            Some(false) => Judgement::Violated("another node has written".into()),
        }
    }

    fn renamed(&self, renaming: &Renaming) -> Option<Self> {
        CAN_BE_RENAMED.then(|| Self(self.0.map(|node| renaming.node(NodeId::new(node)).index())))
    }
}

/// The numbers of conditions of [`Table::is`].
pub(super) const WHEN: u8 = 0;
pub(super) const PAST: u8 = 1;
pub(super) const GOAL: u8 = 2;

/// The property with a monitor that cannot be renamed.
pub(super) const NOT_RENAMED: usize = 17;

/// The property `$number` of each kind without a premise, and the next three with one of each kind.
macro_rules! with_each_premise {
    ($(($name:literal, $number:literal, $property:expr)),*; $($more:expr),*) => {
        &[
            $(
                $property(concat!($name, ""), Number::<$number>).until(|it, _| it.places($number)),
                $property(concat!($name, "-when"), Number::<{ $number + 1 }>)
                    .when(|it, state| it.is(WHEN, $number + 1, state))
                    .until(|it, _| it.places($number + 1)),
                $property(concat!($name, "-once"), Number::<{ $number + 2 }>)
                    .once(|it, state| it.is(PAST, $number + 2, state))
                    .until(|it, _| it.places($number + 2)),
                $property(concat!($name, "-at-first"), Number::<{ $number + 3 }>)
                    .if_at_first(|it, state| it.is(PAST, $number + 3, state))
                    .when(|it, state| it.is(WHEN, $number + 3, state)),
            )*
            $($more),*
        ]
    };
}

/// The number of a property, which a closure cannot capture.
struct Number<const N: u8>;

const fn of_states<const N: u8>(name: &'static str, _: Number<N>) -> Property<Table> {
    always(name, |it, state| it.holds(N, state))
}

const fn of_steps<const N: u8>(name: &'static str, _: Number<N>) -> Property<Table> {
    step(name, |it, step| it.allows(N, step.before, step.after))
}

const fn of_goals<const N: u8>(name: &'static str, _: Number<N>) -> Property<Table> {
    reachable(name, |it, state| it.is(GOAL, N, state))
}

const fn of_runs<const N: u8>(name: &'static str, _: Number<N>) -> Property<Table> {
    monitor::<_, Writer<true>>(name)
}

impl Properties for Table {
    const PROPERTIES: &'static [Property<Self>] = with_each_premise![
        ("always", 0, of_states), ("step", 4, of_steps), ("reachable", 8, of_goals), ("monitor", 12, of_runs);
        no_deadlock("no-deadlock"), monitor::<_, Writer<false>>("not-renamed")
    ];
}

impl Liveness for Table {
    const PROMISES: &'static [Promise<Self>] = &[
        eventually("eventually", |it, state| it.is(GOAL, 30, state)),
        always_eventually("always-eventually", |it, state| it.is(GOAL, 31, state)),
        eventually_always("eventually-always", |it, state| it.holds(32, state)),
        eventually_every_step("every-step", |it, step| it.allows(33, step.before, step.after)),
        leads_to(
            "leads-to",
            |it, state| it.is(WHEN, 34, state),
            |it, state| it.is(GOAL, 34, state),
        ),
        leads_to_each(
            "each",
            2,
            |_, state: &State, node| state.own[node] == 1,
            |_, state: &State, node| state.own[node] == 0,
        ),
    ];

    fn fairness(&self) -> Vec<Fairness<Self>> {
        let condition = |(steps, is_strong): (Vec<Step>, bool)| {
            let is_meant = move |step: &Step| steps.contains(step);
            if is_strong { strongly("strong", is_meant) } else { weakly("weak", is_meant) }
        };
        self.conditions().into_iter().map(condition).collect()
    }
}
