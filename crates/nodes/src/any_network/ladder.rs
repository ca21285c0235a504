//! Climbs from small bounds to larger ones, a rung on each thread.
//!
//! A rung is ready once all rungs directly below it are proved. Their work gives an estimate of its own, which exceeds
//! their estimates. So the order of rungs is the same for any number of threads.
//!
//! The rungs above an endless one cannot be proved, but the nearest of them are searched for a violation.

use super::budget::SWITCH;
use highwater_base::parallel::{self, lock};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::sync::{Condvar, Mutex, PoisonError};

/// The most bounds that are raised, one by one, above an endless rung.
const DISTANCE_MAX: u32 = 4;
/// The estimate of a rung directly above an endless one. It is high, so that cheap proofs come first.
const REFUTING_ESTIMATE: u64 = 50_000_000;
/// The factor of that estimate for each further step of the distance.
const REFUTING_GROWTH: u64 = 4;

/// The rungs of one configuration.
pub(super) struct Grid {
    pub cluster: Cluster,
    /// The numbers of each bound.
    pub ranges: Vec<RangeInclusive<u8>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Cluster {
    Given,
    Smaller,
    /// It has the given size, and other parameters. It waits for the first rung of the given cluster.
    Variant,
}

impl Cluster {
    const fn weight(self) -> u64 {
        match self {
            Self::Given => 1,
            Self::Smaller => 6,
            Self::Variant => 40,
        }
    }
}

impl Grid {
    fn first(&self, configuration: usize) -> Position {
        Position { configuration, numbers: self.ranges.iter().map(|it| *it.start()).collect() }
    }

    fn has(&self, position: &Position) -> bool {
        self.ranges.iter().zip(&position.numbers).all(|(range, number)| range.contains(number))
    }

    /// The factor by which the work of a rung counts more, because other rungs show more for the same work.
    fn weight(&self, position: &Position) -> u64 {
        // A first step of any kind comes before a second one, and before the weak levels.
        let mut bounds = self.ranges.iter().zip(&position.numbers);
        let repeats = position.numbers.iter().any(|&it| it > 1);
        let has_weak = bounds.any(|(range, &number)| *range == SWITCH && number == 1);
        self.cluster.weight() * if repeats { 2 } else { 1 } * if has_weak { 5 } else { 1 }
    }
}

/// A configuration, and a number for each bound.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Position {
    pub configuration: usize,
    pub numbers: Vec<u8>,
}

/// The estimated work of a rung, and its position. Rungs begin in this order.
pub(super) type Priority = (u64, Position);

/// What follows from a rung.
pub(super) enum NextRungs {
    /// It is exhausted, with this much work.
    Higher(u64),
    /// It seems to be endless, so the rungs above it can only show a violation.
    Refuting,
    /// The rungs above it are out of reach.
    Others,
    /// No later rung counts.
    End,
}

/// Explores a rung. It gets the [distance](Schedule::distance), and a function that tells
/// whether the result is still wanted.
pub(super) type Explore<'e> = &'e (dyn Fn(&Priority, u32, &dyn Fn() -> bool) -> NextRungs + Sync);

#[derive(Default)]
struct Schedule {
    ready: BTreeSet<Priority>,
    running: usize,
    /// The estimated and the real work of each proved rung.
    proved: BTreeMap<Position, (u64, u64)>,
    endless: BTreeMap<Position, Endless>,
    last: Option<Priority>,
}

/// A rung that is endless, or above such a rung.
struct Endless {
    estimate: u64,
    distance: u32,
}

/// Explores the first rung of each configuration, and those above up to an estimate. Returns the rung that has ended
/// the ladder, if one has.
pub(super) fn climb(grids: &[Grid], estimate_max: u64, explore: Explore<'_>) -> Option<Priority> {
    let first = grids.iter().enumerate().filter(|it| it.1.cluster != Cluster::Variant);
    let ready = first.map(|(number, it)| (0, it.first(number))).collect();
    let schedule = Mutex::new(Schedule { ready, ..Schedule::default() });
    let changed = Condvar::new();
    parallel::map(parallel::threads(), |_| {
        loop {
            let waited =
                changed.wait_while(lock(&schedule), |it| it.ready.is_empty() && it.running > 0);
            let mut all = waited.unwrap_or_else(PoisonError::into_inner);
            let Some(priority) = all.ready.pop_first() else { return };
            if priority.0 > estimate_max || !all.wants(&priority) {
                continue;
            }
            all.running += 1;
            let distance = all.distance(&priority.1);
            drop(all);
            let next_rungs = explore(&priority, distance, &|| lock(&schedule).wants(&priority));
            let mut all = lock(&schedule);
            match next_rungs {
                NextRungs::Higher(work) => all.prove(grids, &priority, work),
                NextRungs::Refuting => all.give_up(grids, &priority),
                NextRungs::End if all.wants(&priority) => all.last = Some(priority),
                NextRungs::End | NextRungs::Others => {}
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

    /// The positions directly below. Some may be outside the grid.
    pub(super) fn below(&self) -> impl Iterator<Item = Self> {
        (0..self.numbers.len()).map(|bound| self.moved(bound, -1))
    }

    /// The rungs directly above.
    pub(super) fn above(&self) -> impl Iterator<Item = Self> {
        (0..self.numbers.len()).map(|bound| self.moved(bound, 1))
    }
}

impl Schedule {
    fn wants(&self, priority: &Priority) -> bool {
        self.last.as_ref().is_none_or(|last| priority < last)
    }

    /// The most raised bounds between an endless rung and this one; 0 if none is below it.
    fn distance(&self, position: &Position) -> u32 {
        let endless = position.below().filter_map(|it| self.endless.get(&it));
        endless.map(|it| it.distance + 1).max().unwrap_or(0)
    }

    fn prove(&mut self, grids: &[Grid], (estimate, position): &Priority, work: u64) {
        let work = work.max(1);
        self.proved.insert(position.clone(), (*estimate, work));
        self.release(grids, position, 2 * work);
    }

    fn give_up(&mut self, grids: &[Grid], (estimate, position): &Priority) {
        let endless = Endless { estimate: *estimate, distance: self.distance(position) };
        self.endless.insert(position.clone(), endless);
        self.release(grids, position, REFUTING_GROWTH * REFUTING_ESTIMATE);
    }

    /// Makes the rungs ready that have waited only for this one.
    fn release(&mut self, grids: &[Grid], position: &Position, variant_estimate: u64) {
        let grid = &grids[position.configuration];
        let first = grid.first(position.configuration);
        for higher in position.above().filter(|it| grid.has(it)) {
            let estimate = match self.distance(&higher) {
                0 => self.estimate(&first, &higher, grid.weight(&higher)),
                1..=DISTANCE_MAX => self.refuting_estimate(grid, &higher),
                _ => None,
            };
            if let Some(estimate) = estimate {
                self.ready.insert((estimate, higher));
            }
        }
        if grid.cluster == Cluster::Given && *position == first {
            let variants = grids.iter().enumerate().filter(|it| it.1.cluster == Cluster::Variant);
            self.ready.extend(variants.map(|(number, it)| (variant_estimate, it.first(number))));
        }
    }

    /// The estimate of a rung above an endless one. `None` unless it is ready.
    fn refuting_estimate(&self, grid: &Grid, position: &Position) -> Option<u64> {
        let growth = REFUTING_GROWTH.pow(self.distance(position) - 1);
        let mut estimate = REFUTING_ESTIMATE * growth * grid.cluster.weight();
        for below in position.below().filter(|it| grid.has(it)) {
            let of_proved = self.proved.get(&below).map(|it| it.0);
            let earlier = of_proved.or(self.endless.get(&below).map(|it| it.estimate))?;
            estimate = estimate.max(earlier + 1);
        }
        Some(estimate)
    }

    /// Assumes that raising a bound multiplies the work as it did one rung lower. `None` unless the rung is ready.
    fn estimate(&self, first: &Position, position: &Position, weight: u64) -> Option<u64> {
        let bounds = 0..first.numbers.len();
        let raised = bounds.filter(|&it| position.numbers[it] > first.numbers[it]);
        let mut estimate = 0;
        for one in raised.clone() {
            let below = position.moved(one, -1);
            let &(earlier, work) = self.proved.get(&below)?;
            let work = work.saturating_mul(weight);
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
