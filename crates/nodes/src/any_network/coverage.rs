//! What the runs of a rung cover, besides their verdict.

use super::served::Served;
use std::collections::BTreeMap;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Debug)]
pub(super) struct Coverage {
    /// A bit for each coverage goal.
    pub goals: u128,
    /// A bit for each property whose premise has held.
    pub tested: u64,
    pub served: Served,
}

impl Coverage {
    pub(super) const NONE: Self = Self { goals: 0, tested: 0, served: Served(0) };

    #[inline]
    pub(super) const fn add(&mut self, other: Self) {
        self.goals |= other.goals;
        self.tested |= other.tested;
        self.served.0 |= other.served.0;
    }

    pub(crate) fn includes(self, other: Self) -> bool {
        let mut both = self;
        both.add(other);
        both == self
    }

    /// Each of its coverage goals, properties and kinds of requests alone.
    fn items(self) -> impl Iterator<Item = Self> {
        let goals = bits(self.goals).map(|goals| Self { goals, ..Self::NONE });
        let tested = bits(self.tested.into()).map(|it| Self { tested: it as u64, ..Self::NONE });
        let served = bits(self.served.0.into());
        goals.chain(tested).chain(served.map(|it| Self { served: Served(it as u32), ..Self::NONE }))
    }
}

fn bits(all: u128) -> impl Iterator<Item = u128> {
    let rests = std::iter::successors(Some(all), |it| Some(it & it.wrapping_sub(1)));
    rests.take_while(|&it| it != 0).map(u128::isolate_lowest_one)
}

/// For each item of coverage, some of the steps that seem to have it: the first, the second, the fourth, and so on.
pub(super) struct Suggestions<S>(BTreeMap<Coverage, (u64, Vec<S>)>);

impl<S> Default for Suggestions<S> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<S: Copy> Suggestions<S> {
    #[inline]
    pub(super) fn add(&mut self, coverage: Coverage, step: S) {
        for item in coverage.items() {
            let (count, steps) = self.0.entry(item).or_default();
            *count += 1;
            if count.is_power_of_two() {
                steps.push(step);
            }
        }
    }

    pub(super) fn all(&self) -> impl Iterator<Item = (Coverage, &[S])> {
        self.0.iter().map(|(item, (_, steps))| (*item, &steps[..]))
    }
}
