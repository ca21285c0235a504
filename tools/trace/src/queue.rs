//! Selects the next state to visit.

use crate::comparable::Pairs;
use crate::position::Position;
use highwater_engine::model::Model;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

/// A reached state of the model, and the steps to it.
pub(super) struct Reached<M: Model> {
    pub state: M::State,
    pub start: usize,
    /// The index of the last step among all steps.
    pub last: Option<usize>,
    pub position: Position,
    pub pairs: Rc<Pairs>,
    /// The cost of the silent steps that led here.
    pub cost: i64,
    /// Whether all usual operations were tried from here.
    pub was_there: bool,
    /// The operation that almost matched the trace, with the number of contradicting nodes.
    pub nearly: Option<(usize, M::Operation)>,
}

/// States to visit, in [`Order`].
pub(super) struct Queue<M: Model> {
    states: Vec<Option<Reached<M>>>,
    /// Free indices in `states`.
    free: Vec<usize>,
    order: Order,
}

impl<M: Model> Queue<M> {
    pub(crate) const fn new() -> Self {
        Self { states: Vec::new(), free: Vec::new(), order: Order::new() }
    }

    pub(crate) fn push(&mut self, reached: Reached<M>) {
        let place = self.free.pop().unwrap_or(self.states.len());
        self.order.push(reached.position.progress(), reached.cost, place);
        if place == self.states.len() {
            self.states.push(Some(reached));
        } else {
            self.states[place] = Some(reached);
        }
    }

    pub(crate) fn pop(&mut self) -> Option<Reached<M>> {
        let place = self.order.pop()?;
        self.free.push(place);
        self.states[place].take()
    }
}

/// The order of visits: by the number of explained lines, then by cost. It handles only indices of states, so it is
/// compiled once for all models.
///
/// Usually a state with the most explained lines comes first. But some of these are dead ends. So other states have
/// their turn too: every second visit goes to a state with fewer explained lines, every fourth to one with fewer still,
/// and so on.
struct Order {
    by_progress: BTreeMap<usize, BTreeMap<i64, VecDeque<usize>>>,
    furthest: usize,
    /// Number of visited states since the last progress.
    visited: u32,
}

impl Order {
    const fn new() -> Self {
        Self { by_progress: BTreeMap::new(), furthest: 0, visited: 0 }
    }

    fn push(&mut self, progress: usize, cost: i64, place: usize) {
        if progress > self.furthest {
            (self.furthest, self.visited) = (progress, 0);
        }
        self.by_progress.entry(progress).or_default().entry(cost).or_default().push_back(place);
    }

    fn pop(&mut self) -> Option<usize> {
        self.visited = self.visited.wrapping_add(1);
        let behind = self.visited.trailing_zeros() as usize;
        let (&most, _) = self.by_progress.last_key_value()?;
        let progress = self.by_progress.keys().rev().nth(behind).copied().unwrap_or(most);
        let by_cost = self.by_progress.get_mut(&progress)?;
        let mut cheapest = by_cost.first_entry()?;
        let place = cheapest.get_mut().pop_front();
        if cheapest.get().is_empty() {
            cheapest.remove();
        }
        if by_cost.is_empty() {
            self.by_progress.remove(&progress);
        }
        place
    }
}
