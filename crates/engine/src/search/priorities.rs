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
use crate::search::queue::Queue;
use crate::search::weighted_draw::WeightedDraw;
use highwater_base::dice::Dice;
use std::mem;

/// Maximum weight. Greater weights are reduced to this.
const WEIGHT_MAX: u32 = u16::MAX as u32;

/// A taken operation gets a new priority with a probability of 1 in this number. Otherwise an operation that is always
/// enabled would dominate. A refused one keeps its priority, like one that is not offered.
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
    /// The offered operations by priority. Tried ones stay in the queue.
    queue: Queue,
    /// The index of the offered operation whose priority was discarded at this step.
    forgotten: Option<usize>,
    /// Whether an operation is offered twice at this step.
    has_duplicates: bool,
    /// Replaces the queue if there are no priorities.
    weighted: WeightedDraw,
}

#[derive(Clone, Debug)]
struct Priority {
    weight: u32,
    /// The number of the last list of offered operations that contained this operation.
    last_offered: u64,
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
        self.changes = changes;
        self.is_new = true;
        self.known.iter_mut().for_each(|one| one.wait = FORGOTTEN);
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
        let forgotten = self.forgotten.take();
        let Some(changes) = &self.changes else {
            if is_same_offer && !is_new {
                return self.weighted.begin_again();
            }
            return self.weighted.begin(offered.iter().map(weight));
        };
        self.is_change = changes.contains(&step);
        if !self.are_offered_known {
            self.index_all(offered, known, weight);
        } else if !is_new && !self.has_duplicates {
            // Only an operation with a new priority moves in the queue.
            if let Some(index) = forgotten {
                let weight = self.known_at(index).weight;
                self.set_wait(index, wait(weight, dice));
            }
            return self.queue.begin();
        }
        self.fill_queue(dice);
    }

    /// Queues all offered operations, and draws the priorities that are missing.
    fn fill_queue(&mut self, dice: &mut Dice) {
        self.queue.clear(self.offered.len());
        for (index, &known) in self.offered.iter().enumerate() {
            if known != WITHOUT_WEIGHT {
                let one = &mut self.known[known as usize];
                if one.wait == FORGOTTEN {
                    one.wait = wait(one.weight, dice);
                }
                self.queue.push(one.wait, index);
            }
        }
        self.queue.begin();
    }

    /// Finds the index in `known` of each offered operation with a weight, and adds new operations.
    fn index_all<O: Operation>(
        &mut self,
        offered: &[O],
        numbers: &mut OperationIndex<O>,
        weight: impl Fn(&O) -> u32,
    ) {
        self.offered.clear();
        self.has_duplicates = false;
        self.are_offered_known = true;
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
                self.known.push(Priority {
                    weight: weight(operation),
                    last_offered: 0,
                    wait: FORGOTTEN,
                });
            }
            let one = &mut self.known[known];
            self.has_duplicates |= one.last_offered == self.lists;
            one.last_offered = self.lists;
            self.offered.push(known as u32);
            next = known + 1;
        }
    }

    /// Calls `attempt` with the index of one offered operation after the other, until it returns something. `None` if
    /// no operation with a weight is left.
    #[inline(never)]
    pub(super) fn find<T>(
        &mut self,
        dice: &mut Dice,
        mut attempt: impl FnMut(usize) -> Option<T>,
    ) -> Option<T> {
        while self.changes.is_none() {
            if let Some(found) = attempt(self.weighted.draw(dice)?) {
                return Some(found);
            }
        }
        if mem::take(&mut self.is_change) {
            self.demote_first()?;
        }
        self.queue.find(attempt)
    }

    /// Gives the operation with the highest priority the lowest. `None` if there is no operation.
    fn demote_first(&mut self) -> Option<()> {
        let first = self.queue.next()?;
        let mut behind_all = 0;
        for one in &self.known {
            // This wraps to 0 for `FORGOTTEN`.
            behind_all = one.wait.wrapping_add(1).max(behind_all);
        }
        self.set_wait(first, behind_all);
        Some(())
    }

    /// Ends a step with the offered operation at this index, and discards its priority by chance.
    pub(super) fn note_taken(&mut self, index: usize, dice: &mut Dice) {
        if self.changes.is_some() && dice.chance(1, FORGOTTEN_ONE_IN) {
            self.known_at(index).wait = FORGOTTEN;
            self.forgotten = Some(index);
        }
    }

    /// The entry of the operation that is offered at an index.
    fn known_at(&mut self, index: usize) -> &mut Priority {
        &mut self.known[self.offered[index] as usize]
    }

    /// Sets the waiting time of an offered operation, at every index at which it is offered.
    fn set_wait(&mut self, index: usize, wait: u64) {
        self.known_at(index).wait = wait;
        let Self { offered, queue, .. } = self;
        let indices = if self.has_duplicates { 0..offered.len() } else { index..index + 1 };
        for index in indices.filter(|&other| offered[other] == offered[index]) {
            queue.remove(index);
            queue.push(wait, index);
        }
        queue.begin();
    }
}

#[inline]
fn wait(weight: u32, dice: &mut Dice) -> u64 {
    (dice.below(u32::MAX) / weight).into()
}

#[cfg(test)]
mod tests;
