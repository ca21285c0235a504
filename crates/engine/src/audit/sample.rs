//! Selects the states to audit: all of a small exploration, and a part of every level of a large one.

use highwater_base::dice::Dice;
use std::ops::Range;

/// An exploration of at most this many steps is audited completely. Of a larger one, at least about as many are.
const STEPS_MAX: u64 = 100_000;
/// One state in this many is audited.
const SHARE: u64 = 512;
/// Minimum number of audited states of a level, if it has as many.
const LEVEL_MIN: u64 = 64;
/// Number of consecutive states that are audited together. Neighbours share successors, so many of these are merged.
const WINDOW: u64 = 256;
/// A small exploration is repeated until it has about this many steps, but at most [`COPIES_MAX`] times: a random
/// choice can have the same result twice.
const REPEATED_STEPS: u64 = 1 << 16;
const COPIES_MAX: u64 = 32;
/// Bytes of `Debug` text to compare: in all, but at least this many for each state. Text is slow.
const BYTES: u64 = 2 << 20;
const BYTES_PER_STATE_MIN: u64 = 256;

/// The limits of the audit of a batch.
#[derive(Clone, Copy, Debug)]
pub(super) struct Budget {
    /// How often each step is taken.
    pub copies: usize,
    /// Bytes of text that each sampled state adds to the budget.
    pub bytes_per_state: isize,
    /// Steps from duplicates after the last level.
    pub steps_at_end: isize,
    /// Maximum number of states to keep.
    pub states_max: usize,
}

/// A state of a batch.
#[derive(Clone, Copy, Debug)]
pub(super) struct Member {
    /// The index of its parent in the batch's level above.
    pub parent: u32,
    /// The index of the operation that leads to it, or of an initial state.
    pub choice: u32,
    /// False if it is only on the path to a sampled state.
    pub is_sampled: bool,
}

/// A part of a sample that is audited on its own: at most one window of each level, and the paths to them.
#[derive(Debug)]
pub struct Batch {
    pub(super) levels: Vec<Vec<Member>>,
    pub(super) budget: Budget,
}

/// The states to audit.
#[derive(Debug)]
pub(crate) struct Sample<'s> {
    /// Number of states of each level.
    widths: &'s [u64],
    /// Minimum number of audited states of a level; `None` if all states are audited.
    level_min: Option<u64>,
    steps: u64,
}

impl<'s> Sample<'s> {
    /// The sample of an exploration with these numbers of states by level, and this number of steps.
    pub(crate) fn of(widths: &'s [u64], steps: u64) -> Self {
        let states: u64 = widths.iter().sum();
        let level_min = (steps > STEPS_MAX).then(|| {
            let within_steps = u128::from(states) * u128::from(STEPS_MAX) / u128::from(steps);
            LEVEL_MIN.max(within_steps as u64 / widths.len().max(1) as u64)
        });
        Self { widths, level_min, steps }
    }

    /// Number of audited states.
    pub(crate) fn states(&self) -> u64 {
        self.widths.iter().map(|&width| self.states_of(width)).sum()
    }

    /// Number of batches.
    pub(crate) fn batches(&self) -> usize {
        self.widths.iter().map(|&width| self.windows_of(width)).max().unwrap_or(0) as usize
    }

    fn states_of(&self, width: u64) -> u64 {
        self.level_min.map_or(width, |least| width.min(least.max(width / SHARE)))
    }

    fn windows_of(&self, width: u64) -> u64 {
        let states = self.states_of(width);
        if states == width { width.min(1) } else { states.div_ceil(WINDOW) }
    }

    /// The states of a level that belong to a batch. The windows lie in equal parts of the level, each at a
    /// pseudo-random position.
    pub(crate) fn window(&self, level: usize, batch: usize) -> Range<usize> {
        let width = self.widths[level];
        let windows = self.windows_of(width);
        let batch = batch as u64;
        if batch >= windows {
            return 0..0;
        }
        let part = |all: u64, number: u64| {
            (u128::from(all) * u128::from(number) / u128::from(windows)) as u64
        };
        let length = |all: u64| part(all, batch + 1) - part(all, batch);
        let states = length(self.states_of(width)).min(length(width));
        let span = length(width);
        let offset = Dice::new(level as u64, batch).below((span - states + 1) as u32);
        let start = (part(width, batch) + u64::from(offset)) as usize;
        start..start + states as usize
    }

    /// The batch with this number. `origins` receives a level and some of its states in ascending order, and returns
    /// the parent of each and the index of its operation. `renamings` is the number of encodings in each identity,
    /// which multiplies the time of a step.
    pub(crate) fn batch<E>(
        &self,
        number: usize,
        renamings: usize,
        origins: impl Fn(usize, &[usize]) -> Result<Vec<(usize, u32)>, E>,
    ) -> Result<Batch, E> {
        let mut levels: Vec<Vec<Member>> = Vec::new();
        // The parent of each member of the level below.
        let mut parents: Vec<usize> = Vec::new();
        for level in (0..self.widths.len()).rev() {
            let window = self.window(level, number);
            let states = union(&parents, window.clone());
            if let Some(below) = levels.last_mut() {
                for (member, parent) in below.iter_mut().zip(&parents) {
                    member.parent = states.partition_point(|state| state < parent) as u32;
                }
            }
            if states.is_empty() {
                continue;
            }
            let origins = origins(level, &states)?;
            let member = |(state, &(_, choice))| Member {
                parent: 0,
                choice,
                is_sampled: window.contains(state),
            };
            levels.push(states.iter().zip(&origins).map(member).collect());
            parents = origins.iter().map(|origin| origin.0).collect();
        }
        levels.reverse();
        Ok(Batch { levels, budget: self.budget(renamings.max(1) as u64) })
    }

    fn budget(&self, renamings: u64) -> Budget {
        let steps = self.steps.max(1).saturating_mul(renamings);
        Budget {
            copies: (REPEATED_STEPS / steps).clamp(2, COPIES_MAX) as usize,
            bytes_per_state: BYTES_PER_STATE_MIN.max(BYTES / self.states().max(1)) as isize,
            steps_at_end: (STEPS_MAX / renamings / self.batches().max(1) as u64) as isize,
            states_max: if self.level_min.is_none() { 4 * STEPS_MAX as usize } else { 1 << 14 },
        }
    }
}

/// The states of both, in ascending order.
fn union(states: &[usize], window: Range<usize>) -> Vec<usize> {
    let mut all: Vec<_> = states.iter().copied().chain(window).collect();
    all.sort_unstable();
    all.dedup();
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;
    use std::convert::Infallible;

    /// The sampled states of each level, in a tree in which state `n` is child number `n % 4` of state `n / 4`.
    fn sampled(widths: &[u64], steps: u64) -> Vec<BTreeSet<u32>> {
        let sample = Sample::of(widths, steps);
        let mut sampled = vec![BTreeSet::new(); widths.len()];
        for number in 0..sample.batches() {
            let origins = |_, states: &[usize]| {
                Ok::<_, Infallible>(
                    states.iter().map(|state| (state / 4, *state as u32 % 4)).collect(),
                )
            };
            let mut above = vec![0];
            for (level, members) in
                sample.batch(number, 1, origins).unwrap().levels.iter().enumerate()
            {
                above =
                    members.iter().map(|one| above[one.parent as usize] * 4 + one.choice).collect();
                let own = members.iter().zip(&above).filter(|(one, _)| one.is_sampled);
                assert!(own.into_iter().all(|(_, &state)| sampled[level].insert(state)));
            }
        }
        assert_eq!(sampled.iter().map(BTreeSet::len).sum::<usize>() as u64, sample.states());
        sampled
    }

    #[test]
    fn a_small_exploration_is_audited_completely() {
        let widths = [1, 4, 16, 64, 256, 1024, 4096, 7];
        for (states, width) in sampled(&widths, STEPS_MAX).into_iter().zip(widths) {
            assert!(states.into_iter().eq(0..width as u32));
        }
    }

    #[test]
    fn a_large_exploration_is_sampled_at_every_depth() {
        let widths: Vec<u64> = (0..11).map(|level| 1 << (2 * level)).chain([1000, 3]).collect();
        let sampled = sampled(&widths, 1 << 40);
        let numbers: Vec<_> = sampled.iter().map(BTreeSet::len).collect();
        assert_eq!(numbers, [1, 4, 16, 64, 64, 64, 64, 64, 128, 512, 2048, 64, 3]);
        assert!(sampled[10].last().is_some_and(|&last| (7 << 17..1 << 20).contains(&last)));
    }
}
