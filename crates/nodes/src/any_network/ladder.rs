//! Climbs from small bounds to larger ones, a rung on each thread.
//!
//! A rung is ready once all rungs directly below it are proved. Their work gives an estimate of its own, which exceeds
//! their estimates. So the order of rungs is the same for any number of threads.

use highwater_base::parallel::{self, lock};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Condvar, Mutex, PoisonError};

/// The greatest number in a bound. It ends the ladder of a model whose states do not grow.
const NUMBER_MAX: u8 = 12;

/// A configuration, and a number for each bound.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Position {
    pub configuration: usize,
    pub numbers: Vec<u8>,
}

/// The estimated work of a rung, and its position. Rungs begin in this order.
pub(super) type Turn = (u64, Position);

/// What follows from a rung.
pub(super) enum Sequel {
    /// It is proved, with this much work.
    Higher(u64),
    /// The rungs above it are out of reach.
    Others,
    /// No later rung counts.
    End,
}

/// Explores a rung. Its second argument tells whether the result is still wanted.
pub(super) type Explore<'e> = &'e (dyn Fn(&Turn, &dyn Fn() -> bool) -> Sequel + Sync);

#[derive(Default)]
struct Schedule {
    ready: BTreeSet<Turn>,
    running: usize,
    /// The estimated and the real work of each proved rung.
    proved: BTreeMap<Position, (u64, u64)>,
    last: Option<Turn>,
}

/// Explores the `first` rung of each configuration, and those above up to an estimate. Returns the rung that has ended
/// the ladder, if one has.
pub(super) fn climb(first: &[Position], estimate_max: u64, explore: Explore<'_>) -> Option<Turn> {
    let ready = first.iter().map(|it| (0, it.clone())).collect();
    let (schedule, changed) =
        (Mutex::new(Schedule { ready, ..Schedule::default() }), Condvar::new());
    parallel::map(parallel::threads(), |_| {
        loop {
            let waited =
                changed.wait_while(lock(&schedule), |it| it.ready.is_empty() && it.running > 0);
            let mut all = waited.unwrap_or_else(PoisonError::into_inner);
            let Some(turn) = all.ready.pop_first() else { return };
            if turn.0 > estimate_max || !all.wants(&turn) {
                continue;
            }
            all.running += 1;
            drop(all);
            let sequel = explore(&turn, &|| lock(&schedule).wants(&turn));
            let mut all = lock(&schedule);
            match sequel {
                Sequel::Higher(work) => all.prove(&first[turn.1.configuration], &turn, work),
                Sequel::End if all.wants(&turn) => all.last = Some(turn),
                Sequel::End | Sequel::Others => {}
            }
            all.running -= 1;
            changed.notify_all();
        }
    });
    lock(&schedule).last.take()
}

impl Position {
    fn moved(&self, bound: usize, by: i8) -> Self {
        let mut moved = self.clone();
        moved.numbers[bound] = moved.numbers[bound].wrapping_add_signed(by);
        moved
    }

    /// The rungs directly above.
    pub fn above(&self) -> impl Iterator<Item = Self> {
        let open = (0..self.numbers.len()).filter(|&it| self.numbers[it] < NUMBER_MAX);
        open.map(|bound| self.moved(bound, 1))
    }
}

impl Schedule {
    fn wants(&self, turn: &Turn) -> bool {
        self.last.as_ref().is_none_or(|last| turn < last)
    }

    fn prove(&mut self, first: &Position, (estimate, position): &Turn, work: u64) {
        self.proved.insert(position.clone(), (*estimate, work.max(1)));
        for higher in position.above() {
            self.ready.extend(self.estimate(first, &higher).map(|it| (it, higher)));
        }
    }

    /// Assumes that raising a bound multiplies the work as it did one rung lower. `None` unless the rung is ready.
    fn estimate(&self, first: &Position, position: &Position) -> Option<u64> {
        let bounds = 0..first.numbers.len();
        let raised = bounds.filter(|&it| position.numbers[it] > first.numbers[it]);
        let mut estimate = 0;
        for one in raised.clone() {
            let below = position.moved(one, -1);
            let &(earlier, work) = self.proved.get(&below)?;
            // A third read or crash is cheap, but shows less than a further write or decision.
            let is_dull = first.numbers[one] == 0 && position.numbers[one] > 2;
            let least = earlier.max(work);
            estimate = estimate.max(if is_dull {
                least.saturating_mul(8)
            } else {
                least + least.div_ceil(2)
            });
            for other in raised.clone() {
                let beside = self.proved.get(&position.moved(other, -1))?.1;
                if let Some(&(_, corner)) = self.proved.get(&below.moved(other, -1)) {
                    estimate = estimate.max((work as f64 * beside as f64 / corner as f64) as u64);
                }
            }
        }
        Some(estimate.min(u64::MAX / 2))
    }
}
