//! Records the sequences in which each pair of numbers occurs, in two bytes per pair, for up to 128 sequences at a
//! time.

use crate::search::unseen::seen::{Seen, Sighting};

/// The second number of a pair is less than this; the first is at most this.
const SECONDS: usize = 128;
/// Number of sequences that seven bits distinguish.
const SEQUENCES: u64 = 128;

/// The upper two bits count the sequences with a pair; the lower bits have the numbers of these sequences, if there are
/// at most two.
const ONCE: u16 = 1 << 14;
const TWICE: u16 = 2 << 14;
const OFTEN: u16 = 3 << 14;
const LAST: u16 = 127;

/// Pairs of numbers in at most 128 successive sequences.
#[derive(Clone, Debug, Default)]
pub(super) struct Pairs {
    sightings: Vec<u16>,
    /// All pairs that occurred.
    shown: Vec<u16>,
    /// The first sequence.
    first: u64,
}

impl Pairs {
    #[inline]
    pub(super) fn note(&mut self, before: u16, last: u16, sequence: u64) {
        if self.shown.is_empty() {
            self.sightings.resize((SECONDS + 1) * SECONDS, 0);
            self.first = sequence;
        }
        let pair = before << 7 | last;
        let sighting = &mut self.sightings[usize::from(pair)];
        if *sighting >= OFTEN {
            return;
        }
        let known = *sighting & LAST;
        let one = (sequence - self.first) as u16 & LAST;
        *sighting = match *sighting {
            0 => {
                self.shown.push(pair);
                ONCE | one
            }
            _ if known == one => return,
            ONCE..TWICE => TWICE | known << 7 | one,
            _ => OFTEN,
        };
    }

    /// Whether the next sequence would exceed the range of numbers.
    pub(super) const fn is_full(&self, sequence: u64) -> bool {
        !self.shown.is_empty() && sequence - self.first + 1 >= SEQUENCES
    }

    /// Moves all pairs to `seen`.
    pub(super) fn flush(&mut self, seen: &mut Seen) {
        seen.expect(self.shown.len());
        for pair in self.shown.drain(..) {
            let sighting = std::mem::take(&mut self.sightings[usize::from(pair)]);
            let [one, two] = [sighting & LAST, sighting >> 7 & LAST];
            let [one, two] = [one, two].map(|number| self.first + u64::from(number));
            let sighting = match sighting {
                ..TWICE => Sighting::Once(one),
                TWICE..OFTEN => Sighting::Twice(two, one),
                OFTEN.. => Sighting::Often,
            };
            seen.add_one(pair.into(), sighting);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn batched_pairs_equal_pairs_recorded_singly() {
        let mut pairs = Pairs::default();
        let mut seen = Seen::default();
        let mut all = Seen::default();
        for sequence in 5_000..5_600_u64 {
            // Some pairs occur in all sequences, others in a few or in one; some occur twice in a sequence.
            for last in [1, 1, sequence % 100, sequence / 7 % 128, sequence * sequence % 128] {
                let before = (sequence * 31 % 129) as u16;
                pairs.note(before, last as u16, sequence);
                all.note(u64::from(before) << 7 | last, sequence);
            }
            if pairs.is_full(sequence) {
                pairs.flush(&mut seen);
            }
        }
        pairs.flush(&mut seen);
        assert_eq!(seen, all);
        assert!(seen.rare().alone > 10);
    }
}
