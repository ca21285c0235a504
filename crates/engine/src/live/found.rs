//! Discovered states, each stored as the step that led to it. A state is rebuilt when it is processed, which is cheap
//! because consecutive states usually share most of their path.

use crate::explore::{Bounds, Used};
use crate::model::{Model, Words};
use hashbrown::HashTable;
use std::hash::Hash;

/// Identity of a state: a 128-bit hash of everything that its future depends on.
pub(super) type Identity = u128;

pub(super) struct Found<'m, M: Model> {
    model: &'m M,
    bounds: &'m Bounds,
    identities: Vec<Identity>,
    /// The number of each state, by its identity. Never iterated: states are numbered as they are found.
    numbers: HashTable<u32>,
    /// For each state: its predecessor, and the index of the operation among the offered ones. An initial state has
    /// [`NONE`] and an index into [`Model::initial`] instead.
    steps: Vec<(u32, u32)>,
}

/// The path to the last rebuilt state, to be reused.
pub(super) struct Way<M: Model>(Vec<Stop<M>>);

struct Stop<M: Model> {
    number: u32,
    state: M::State,
    used: Used,
}

const NONE: u32 = u32::MAX;

impl<M: Model> Default for Way<M> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<'m, M: Model> Found<'m, M> {
    pub fn new(model: &'m M, bounds: &'m Bounds) -> Self {
        Self { model, bounds, identities: Vec::new(), numbers: HashTable::new(), steps: Vec::new() }
    }

    pub fn len(&self) -> usize {
        self.steps.len()
    }

    pub fn identity_of(&self, state: &M::State, used: &Used) -> Identity {
        let mut words = Words::default();
        self.model.identify_future(state, &mut words);
        used.hash(&mut words);
        words.wide_hash()
    }

    /// The number of an initial state.
    pub fn begin(&mut self, state: &M::State, place: usize) -> u32 {
        let identity = self.identity_of(state, &Used::default());
        self.number_of(identity, (NONE, place as u32))
    }

    /// The number of the state that a step from state number `before` leads to.
    pub fn step(&mut self, identity: Identity, before: u32, place: u32) -> u32 {
        self.number_of(identity, (before, place))
    }

    fn number_of(&mut self, identity: Identity, step: (u32, u32)) -> u32 {
        let Self { identities, numbers, steps, .. } = self;
        // The identity is a hash already.
        let hash = |number: &u32| identities[*number as usize] as u64;
        let is_it = |number: &u32| identities[*number as usize] == identity;
        if let Some(&number) = numbers.find(identity as u64, is_it) {
            return number;
        }
        let next = steps.len() as u32;
        numbers.insert_unique(identity as u64, next, hash);
        identities.push(identity);
        steps.push(step);
        next
    }

    /// Rebuilds the state with that number, and the used part of the bounds.
    pub fn make_again(&self, number: u32, Way(way): &mut Way<M>) -> (M::State, Used) {
        let before = |&number: &u32| Some(self.steps[number as usize].0).filter(|&it| it != NONE);
        let mut numbers: Vec<u32> = std::iter::successors(Some(number), before).collect();
        numbers.reverse();
        let common = way.iter().zip(&numbers).take_while(|(stop, next)| stop.number == **next);
        let common = common.count();
        way.truncate(common);
        for &number in &numbers[common..] {
            let place = self.steps[number as usize].1 as usize;
            let (state, used) = match way.last() {
                None => (self.model.start(place).expect(OFFERED), Used::default()),
                Some(stop) => {
                    let (mut state, mut used) = (stop.state.clone(), stop.used);
                    let offered = self.model.operations(&stop.state).into_iter().nth(place);
                    let operation = offered.expect(OFFERED);
                    if !self.model.apply(&mut state, &operation).is_refused() {
                        self.bounds.count(M::class(&operation), &mut used);
                    }
                    (state, used)
                }
            };
            way.push(Stop { number, state, used });
        }
        let Stop { state, used, .. } = way.last().expect("a way has an end");
        (state.clone(), *used)
    }
}

const OFFERED: &str = "what was offered once is offered again";
