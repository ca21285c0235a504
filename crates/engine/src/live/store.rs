//! Discovered states, each stored as the step that led to it. A state is rebuilt when it is processed, which is cheap
//! because consecutive states usually share most of their path.

use crate::audit::NOT_REPEATABLE;
use crate::explore::{Bounds, Used};
use crate::model::{Model, Words};
use hashbrown::HashTable;
use std::hash::Hash;
use std::ops::Range;

/// Identity of a state: a 128-bit hash of everything that its future depends on.
pub(super) type Identity = u128;

pub(super) struct StateStore<'m, M: Model> {
    model: &'m M,
    bounds: &'m Bounds,
    identities: Vec<Identity>,
    /// The number of each state, by its identity. Never iterated: states are numbered as they are found.
    numbers: HashTable<u32>,
    /// For each state: its predecessor, and the index of the operation among the offered ones. An initial state has
    /// [`NONE`] and an index into [`Model::initial`] instead.
    steps: Vec<(u32, u32)>,
    /// Paths are followed from these states, which begin with this number. Empty in a shallow graph.
    anchor: (u32, Vec<(M::State, Used)>),
}

/// The path to the last rebuilt state, to be reused.
pub(super) struct PathCache<M: Model>(Vec<PathNode<M>>);

struct PathNode<M: Model> {
    number: u32,
    state: M::State,
    used: Used,
}

const NONE: u32 = u32::MAX;

impl<M: Model> Default for PathCache<M> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<'m, M: Model> StateStore<'m, M> {
    pub(super) fn new(model: &'m M, bounds: &'m Bounds) -> Self {
        let (identities, steps, anchor) = Default::default();
        Self { model, bounds, identities, numbers: HashTable::new(), steps, anchor }
    }

    pub(super) fn len(&self) -> usize {
        self.steps.len()
    }

    /// Whether this is the state with that number.
    pub(super) fn is(&self, number: usize, state: &M::State, used: &Used) -> bool {
        self.identities[number] == identity_of(self.model, state, used, &mut Words::default())
    }

    /// The number of the first state of each depth, and the number of all states.
    pub(super) fn levels(&self) -> Vec<usize> {
        let mut starts = vec![0];
        for (number, &(before, _)) in self.steps.iter().enumerate() {
            if before != NONE && before as usize >= starts[starts.len() - 1] {
                starts.push(number);
            }
        }
        starts.push(self.len());
        starts
    }

    /// The predecessor of a state, if it has one, and the index of the operation or the initial state.
    pub(super) fn origin(&self, number: usize) -> (Option<usize>, u32) {
        let (before, place) = self.steps[number];
        ((before != NONE).then_some(before as usize), place)
    }

    /// Keeps these states, so that paths need not be followed from the start, which takes time that is quadratic in
    /// the depth. All later states must be reached through them.
    pub(crate) fn anchor_at(&mut self, states: Range<usize>) {
        let first = states.start as u32;
        let mut path = PathCache::default();
        self.anchor = (first, states.map(|one| self.rebuild(one as u32, &mut path)).collect());
    }

    fn anchored(&self, number: u32) -> Option<&(M::State, Used)> {
        self.anchor.1.get(number.checked_sub(self.anchor.0)? as usize)
    }

    /// The number of an initial state.
    pub(super) fn begin(&mut self, state: &M::State, place: usize) -> u32 {
        let identity = identity_of(self.model, state, &Used::default(), &mut Words::default());
        self.number_of(identity, (NONE, place as u32))
    }

    /// The number of the state that a step from state number `before` leads to.
    pub(super) fn step(&mut self, identity: Identity, before: u32, place: u32) -> u32 {
        self.number_of(identity, (before, place))
    }

    fn number_of(&mut self, identity: Identity, step: (u32, u32)) -> u32 {
        let Self { identities, numbers, steps, .. } = self;
        // The identity is a hash already.
        let hash = |number: &u32| identities[*number as usize] as u64;
        let is_match = |number: &u32| identities[*number as usize] == identity;
        if let Some(&number) = numbers.find(identity as u64, is_match) {
            return number;
        }
        let next = steps.len() as u32;
        numbers.insert_unique(identity as u64, next, hash);
        identities.push(identity);
        steps.push(step);
        next
    }

    /// Rebuilds the state with that number, and the used part of the bounds.
    pub(crate) fn rebuild(
        &self,
        number: u32,
        PathCache(path): &mut PathCache<M>,
    ) -> (M::State, Used) {
        let before = |&number: &u32| {
            let before = self.steps[number as usize].0;
            (before != NONE && self.anchored(number).is_none()).then_some(before)
        };
        let mut numbers: Vec<u32> = std::iter::successors(Some(number), before).collect();
        numbers.reverse();
        let common = path.iter().zip(&numbers).take_while(|(node, next)| node.number == **next);
        let common = common.count();
        path.truncate(common);
        for &number in &numbers[common..] {
            let place = self.steps[number as usize].1 as usize;
            let (state, used) = match path.last() {
                None => self.anchored(number).cloned().unwrap_or_else(|| {
                    (self.model.start(place).expect(NOT_REPEATABLE), Used::default())
                }),
                Some(node) => {
                    let mut state = node.state.clone();
                    let mut used = node.used;
                    let offered = self.model.operations(&node.state).into_iter().nth(place);
                    let operation = offered.expect(NOT_REPEATABLE);
                    if !self.model.apply(&mut state, &operation).is_refused() {
                        self.bounds.count(M::class(&operation), &mut used);
                    }
                    (state, used)
                }
            };
            path.push(PathNode { number, state, used });
        }
        let PathNode { state, used, .. } = path.last().expect("a path is never empty");
        (state.clone(), *used)
    }
}

/// The identity of a state, with the used part of the bounds. `words` is a reusable buffer.
pub(super) fn identity_of<M: Model>(
    model: &M,
    state: &M::State,
    used: &Used,
    words: &mut Words,
) -> Identity {
    words.clear();
    model.identify_future(state, words);
    used.hash(words);
    words.wide_hash()
}
