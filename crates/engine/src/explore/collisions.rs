//! The probability that two states had the same fingerprint, so that one was missed.

use crate::explore::fingerprint::Fingerprint;
use serde::{Deserialize, Serialize};

/// The highest probability of a missed state that allows a verdict.
pub(super) const PROBABILITY_MAX: f64 = 0.01;

/// Two estimates, as TLC gives them.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Collisions {
    /// The probability if fingerprints are random: each state that was reached again might have been a different one
    /// with an equal fingerprint. (Parts of a state may be encoded as digests of 127 bits, whose collisions are
    /// negligible.)
    pub calculated: f64,
    /// The probability estimated from the smallest distance between two fingerprints. A bad hash brings them closer
    /// together.
    pub actual: f64,
}

impl Collisions {
    /// Whether the probability of a missed state is low enough for a reliable verdict: at most 1 %.
    pub fn are_improbable(&self) -> bool {
        self.calculated <= PROBABILITY_MAX
    }

    /// The estimates after an exploration. `nearest` describes the distances between fingerprints, which have `bits`
    /// bits.
    pub(super) fn of(nearest: &[Nearest], bits: u32, distinct: u64, generated: u64) -> Self {
        let closest = Nearest::of(nearest).distance.unwrap_or(u128::MAX);
        // As a fraction of all fingerprints.
        let closest = closest as f64 / 2_f64.powi(128);
        let all = 2_f64.powi(bits as i32);
        let again = generated.saturating_sub(distinct) as f64;
        Self {
            calculated: (distinct as f64 * again / all).min(1.0),
            actual: (1.0 / (closest * all)).min(1.0),
        }
    }
}

/// The smallest distances between fingerprints.
#[derive(Clone, Copy, Default, Debug, Serialize, Deserialize)]
pub(super) struct Nearest {
    /// The first and the last fingerprint, as positions in the whole range.
    ends: Option<(u128, u128)>,
    /// The smallest distance between two different fingerprints.
    distance: Option<u128>,
}

impl Nearest {
    /// The distances in all `parts` together, which are in ascending order.
    pub(super) fn of(parts: &[Self]) -> Self {
        let ends: Vec<_> = parts.iter().filter_map(|part| part.ends).collect();
        let between = ends.windows(2).map(|pair| pair[1].0 - pair[0].1);
        let within = parts.iter().filter_map(|part| part.distance);
        let ends = ends.first().zip(ends.last()).map(|(first, last)| (first.0, last.1));
        Self { ends, distance: within.chain(between).min() }
    }

    /// The distances before the fingerprints of `owner` were [stretched](Fingerprint::stretched).
    pub(super) fn unstretched(self, owner: usize, workers: usize) -> Self {
        let workers = workers as u128;
        // Long division of a number of three words, of which `owner` is the first.
        let place = |stretched: u128| {
            let high = (owner as u128) << 64 | stretched >> 64;
            let low = (high % workers) << 64 | u128::from(stretched as u64);
            ((high / workers) << 64) | (low / workers)
        };
        let ends = self.ends.map(|(first, last)| (place(first), place(last)));
        Self { ends, distance: self.distance.map(|distance| distance / workers) }
    }

    /// Adds the next fingerprint, in ascending order. Equal ones belong to the same state.
    #[inline]
    pub(super) fn add(&mut self, fingerprint: Fingerprint) {
        let place = fingerprint.as_number();
        let (first, last) = self.ends.unwrap_or((place, place));
        if place != last {
            let distance = place - last;
            self.distance = Some(self.distance.map_or(distance, |least| least.min(distance)));
        }
        self.ends = Some((first, place));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn distances_do_not_depend_on_the_number_of_workers() {
        let mut dice = highwater_base::dice::Dice::new(1, 0);
        let mut word = || u64::from(dice.below(u32::MAX)) << 32 | u64::from(dice.below(u32::MAX));
        for (bits, number) in [(48, 2), (64, 5), (64, 500), (80, 3), (128, 500)] {
            let mut all: Vec<_> =
                (0..number).map(|_| Fingerprint::from_words(word(), word(), bits)).collect();
            all.sort_unstable();
            let distance = all.windows(2).map(|two| two[1].as_number() - two[0].as_number()).min();
            for workers in [1, 2, 3, 10, 1000] {
                let mut parts = vec![Nearest::default(); workers];
                for one in &all {
                    parts[one.owner(workers)].add(one.stretched(workers));
                }
                let parts =
                    parts.iter().enumerate().map(|(owner, it)| it.unstretched(owner, workers));
                assert_eq!(Nearest::of(&parts.collect::<Vec<_>>()).distance, distance);
            }
        }
    }

    /// Three fingerprints, the nearest two of them 1024 apart, and seven states generated again.
    #[test]
    fn collision_estimates_agree_with_tlc() {
        let narrow = [(1 << 60, 0), ((1 << 60) + 1024, 0), (3 << 60, 0)];
        let wide = [(1 << 60, 1), (1 << 60, 1 + 1024), (3 << 60, 1)];
        for (words, bits) in [(narrow, 64), (wide, 128)] {
            let calculated = 3.0 * 7.0 / 2_f64.powi(bits as i32);
            // The result does not depend on how the fingerprints are divided.
            for parts in
                [&words[..], &words[..1], &words[..2]].map(|first| [first, &words[first.len()..]])
            {
                let nearest = parts.map(|part| {
                    let mut nearest = Nearest::default();
                    for &(high, low) in part {
                        nearest.add(Fingerprint::from_words(high, low, bits));
                        nearest.add(Fingerprint::from_words(high, low, bits));
                    }
                    nearest
                });
                let collisions = Collisions::of(&nearest, bits, 3, 10);
                assert_eq!(collisions, Collisions { calculated, actual: 1.0 / 1024.0 });
            }
        }
    }
}
