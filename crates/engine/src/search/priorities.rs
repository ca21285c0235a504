//! Selects the next operation: by priorities that change a few times, or at random.
//!
//! Most violations need a few operations in a certain order; the others do not matter. Independent random choices must
//! hit this order by chance at every step. Here each operation gets a random priority when it first occurs, and the
//! enabled operation with the highest priority is taken. At a few steps, chosen in advance, the selected operation gets
//! the lowest priority. In a walk of *k* steps with *n* operations and *d* - 1 such changes, each order of *d*
//! operations has a chance of at least 1 in *n k^(d-1)* (PCT: Burckhardt, Kothari, Musuvathi and Nagarakatte, "A
//! randomized scheduler with probabilistic guarantees of finding bugs", ASPLOS 2010).

use crate::model::Operation;
use crate::search::operation_index::OperationIndex;
use crate::search::queue::{Queue, ones};
use crate::search::weighted_draw::WeightedDraw;
use highwater_base::dice::Dice;
use std::mem;

/// Maximum weight. Greater weights are reduced to this.
const WEIGHT_MAX: u32 = u16::MAX as u32;

/// A taken operation gets a new priority with a probability of 1 in this number. Otherwise an operation that is always
/// enabled would dominate.
const FORGOTTEN_ONE_IN: u32 = 2;

/// Maximum number of known operations that the next walk reuses. If there are more, it starts without any.
const KNOWN_MAX: usize = 1 << 12;

/// The priorities of a walk, and the operations still to be tried at the current step. The next walk reuses the known
/// operations, which saves most of the work.
#[derive(Clone, Debug, Default)]
pub(super) struct Priorities {
    /// The steps at which the operation with the highest priority gets the lowest; `None` for independent random
    /// choices.
    changes: Option<Vec<u32>>,
    is_change: bool,
    /// Whether the walk has not begun.
    is_new: bool,
    /// The priority of each operation, indexed by its number in [`OperationIndex`].
    known: Vec<Priority>,
    /// For each operation of the last offered list, its index in `known`; [`WITHOUT_WEIGHT`] if it is never taken.
    offered: Vec<u32>,
    /// Whether `offered` is up to date. Independent choices do not update it.
    are_offered_known: bool,
    /// Number of lists of offered operations so far.
    lists: u64,
    /// The offered operations by priority. Tried ones stay in the queue, unless an operation is offered twice.
    queue: Queue,
    /// Offered operations whose priority was discarded at this step, a bit each.
    forgotten: Vec<u64>,
    /// Whether the next operation is simply the first one in the queue.
    is_plain: bool,
    /// Whether an operation is offered twice at this step.
    has_duplicates: bool,
    /// Replaces the queue if there are no priorities.
    weighted: WeightedDraw,
}

#[derive(Clone, Debug)]
struct Priority {
    weight: u32,
    /// The number of the last list of offered operations that contained this operation.
    met: u64,
    /// Its waiting time: the lowest comes first.
    wait: u64,
}

/// Marks a discarded priority. The operation draws a new waiting time at its next occurrence.
const FORGOTTEN: u64 = u64::MAX;

/// Replaces the index of an operation without weight.
const WITHOUT_WEIGHT: u32 = u32::MAX;

impl Priorities {
    /// Whether so many operations are known that the next walk should start without any.
    pub(super) fn is_overfull(&self) -> bool {
        self.known.len() > KNOWN_MAX
    }

    /// Starts a walk of `steps` steps. One walk in eight has no priorities.
    pub(super) fn draw(&mut self, steps: u32, dice: &mut Dice) {
        self.renew(match dice.pick(&[0, 1, 2, 3, 4, 6, 8, u32::MAX]) {
            u32::MAX => None,
            changes => Some((0..changes).map(|_| dice.below(steps)).collect()),
        });
    }

    /// Starts a walk with changes at these steps; `None` for independent random choices.
    pub(super) fn renew(&mut self, changes: Option<Vec<u32>>) {
        (self.changes, self.is_new) = (changes, true);
        self.known.iter_mut().for_each(|one| one.wait = FORGOTTEN);
        self.forgotten.clear();
    }

    /// Starts the next step. `is_same_offer` tells whether the last step offered the same operations. Operations with
    /// greater weights come sooner; those without weight are omitted.
    pub(super) fn begin<O: Operation>(
        &mut self,
        step: u32,
        offered: &[O],
        known: &mut OperationIndex<O>,
        is_same_offer: bool,
        weight: impl Fn(&O) -> u32,
        dice: &mut Dice,
    ) {
        let weight = |operation: &O| weight(operation).min(WEIGHT_MAX);
        let is_new = mem::take(&mut self.is_new);
        self.are_offered_known &= is_same_offer;
        self.is_plain = false;
        let Some(changes) = &self.changes else {
            if is_same_offer && !is_new {
                return self.weighted.begin_again();
            }
            return self.weighted.begin(offered.iter().map(weight));
        };
        self.is_change = changes.contains(&step);
        if !self.are_offered_known {
            self.forget();
            self.index_all(offered, known, weight);
        } else if !is_new && !self.has_duplicates {
            return self.draw_again(dice);
        }
        self.fill_queue(dice);
    }

    /// Queues all offered operations, and draws the priorities that are missing.
    fn fill_queue(&mut self, dice: &mut Dice) {
        self.forgotten.clear();
        self.forgotten.resize(self.offered.len().div_ceil(64), 0);
        self.queue.clear(self.offered.len());
        for (place, &known) in self.offered.iter().enumerate() {
            if known != WITHOUT_WEIGHT {
                let one = &mut self.known[known as usize];
                if one.wait == FORGOTTEN {
                    one.wait = wait(one.weight, dice);
                }
                self.queue.push(one.wait, place);
            }
        }
        self.queue.begin();
        self.is_plain = !self.is_change && !self.has_duplicates;
    }

    /// Discards the priorities of `forgotten` operations in the list of known ones.
    fn forget(&mut self) {
        for place in ones(&self.forgotten) {
            self.known[self.offered[place] as usize].wait = FORGOTTEN;
        }
    }

    /// Finds the index in `known` of each offered operation with a weight, and adds new operations.
    fn index_all<O: Operation>(
        &mut self,
        offered: &[O],
        numbers: &mut OperationIndex<O>,
        weight: impl Fn(&O) -> u32,
    ) {
        self.offered.clear();
        (self.has_duplicates, self.are_offered_known) = (false, true);
        self.lists += 1;
        // Operations are mostly offered in the order of `known`, so the entry after the previous match is tried first.
        let mut next = 0;
        for operation in offered {
            if weight(operation) == 0 {
                self.offered.push(WITHOUT_WEIGHT);
                continue;
            }
            let known = numbers.number(operation, next);
            if known == self.known.len() {
                self.known.push(Priority { weight: weight(operation), met: 0, wait: FORGOTTEN });
            }
            let one = &mut self.known[known];
            self.has_duplicates |= one.met == self.lists;
            one.met = self.lists;
            self.offered.push(known as u32);
            next = known + 1;
        }
    }

    /// Starts a step with the same operations as the last one. Only operations with a new priority move in the queue.
    fn draw_again(&mut self, dice: &mut Dice) {
        self.is_plain = !self.is_change;
        let Self { known, offered: places, queue, forgotten, .. } = self;
        for place in ones(forgotten) {
            let one = &mut known[places[place] as usize];
            one.wait = wait(one.weight, dice);
            queue.remove(place);
            queue.push(one.wait, place);
        }
        forgotten.fill(0);
        queue.begin();
    }

    /// Calls `attempt` with the index of one offered operation after the other, until it returns something. `None` if
    /// no operation with a weight is left.
    #[inline(never)]
    pub(super) fn find<T>(
        &mut self,
        dice: &mut Dice,
        mut attempt: impl FnMut(usize) -> Option<T>,
    ) -> Option<T> {
        while !self.is_plain {
            if let Some(found) = attempt(self.next(dice)?) {
                return Some(found);
            }
        }
        // A local copy of `dice` stays in registers. This matters, because hundreds of operations may be refused here.
        let (mut own, forgotten) = (dice.clone(), &mut self.forgotten[..]);
        let found = self.queue.find(|place| {
            maybe_forget(forgotten, place, &mut own);
            attempt(place)
        });
        *dice = own;
        found
    }

    /// Returns the index of the next offered operation, at a step where the queue alone does not decide.
    fn next(&mut self, dice: &mut Dice) -> Option<usize> {
        if self.changes.is_none() {
            return self.weighted.draw(dice);
        }
        if mem::take(&mut self.is_change) {
            let first = self.queue.next()?;
            let mut behind_all = 0;
            for one in &self.known {
                // This wraps to 0 for `FORGOTTEN`.
                behind_all = one.wait.wrapping_add(1).max(behind_all);
            }
            self.set_wait(first, behind_all);
        }
        if !self.has_duplicates {
            self.is_plain = true;
            return self
                .queue
                .next()
                .inspect(|&first| maybe_forget(&mut self.forgotten, first, dice));
        }
        // An operation offered twice needs a new priority at once if its last one was discarded.
        let known = |place: usize| &self.known[self.offered[place] as usize];
        let duplicate = self.queue.places().find(|&place| known(place).wait == FORGOTTEN);
        if let Some(duplicate) = duplicate {
            let weight = known(duplicate).weight;
            self.set_wait(duplicate, wait(weight, dice));
        }
        let first = self.queue.next()?;
        self.queue.remove(first);
        if dice.chance(1, FORGOTTEN_ONE_IN) {
            self.known_at(first).wait = FORGOTTEN;
        }
        Some(first)
    }

    /// The entry of the operation that is offered at an index.
    fn known_at(&mut self, place: usize) -> &mut Priority {
        &mut self.known[self.offered[place] as usize]
    }

    /// Sets the waiting time of an offered operation, at every index at which it is offered.
    fn set_wait(&mut self, place: usize, wait: u64) {
        self.known_at(place).wait = wait;
        let Self { offered, queue, .. } = self;
        let places = if self.has_duplicates {
            queue.places().filter(|&other| offered[other] == offered[place]).collect()
        } else {
            vec![place]
        };
        for place in places {
            queue.remove(place);
            queue.push(wait, place);
        }
        queue.begin();
    }
}

/// Discards the priority of a tried operation, by chance.
#[inline]
fn maybe_forget(forgotten: &mut [u64], place: usize, dice: &mut Dice) {
    forgotten[place / 64] |= u64::from(dice.chance(1, FORGOTTEN_ONE_IN)) << (place % 64);
}

#[inline]
fn wait(weight: u32, dice: &mut Dice) -> u64 {
    (dice.below(u32::MAX) / weight).into()
}

#[cfg(test)]
mod tests;
