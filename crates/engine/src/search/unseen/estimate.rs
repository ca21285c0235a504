//! Estimates unseen behaviour, with an interval, from behaviours seen once and twice.
//!
//! After *n* sequences, let *x* be *n* times the probability that a further one shows a new behaviour. Let *a* be the
//! number of sequences with a behaviour that no other has shown, and *d* the number of pairs (*s*, *t*) of sequences
//! where *s* does not count in *a*, but would count without *t*. The expected value of *a* is *x*. The expected value
//! of (*a* - *x*)² is at most the expected value of *a* + *d*, as a sum over pairs of sequences shows. (For a single
//! behaviour per sequence this is the variance of W. W. Esty, "A normal limit law for a nonparametric estimator of the
//! coverage of a random sample", Annals of Statistics 1983.) So the interval contains all *x* with
//!
//! (|*a* - *x*| - ½)² ≤ *z*² (*x* + *d* + 1)
//!
//! as in Wilson's interval of a proportion. The ½ corrects for *a* being an integer. The 1 is needed if few behaviours
//! are rare: when the last unseen behaviour has just been seen, *a* can be 1 although *x* is 0. Without the 1, up to a
//! third of the intervals would be wrong in such cases.

use crate::search::unseen::Seen;

/// The confidence level of intervals and bounds.
pub const CONFIDENCE: f64 = 0.95;

/// The matching number of standard deviations of a normal distribution.
const DEVIATIONS: f64 = 1.96;

/// Number of sequences between two checks of whether enough was seen.
const CHECK_SEQUENCES: u64 = 512;

/// The weight of the prior, in behaviours. The prior assumes that doubling the number of sequences halves the estimate.
const FEW: f64 = 5.0;

/// The share of further sequences with new behaviour.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Unseen {
    /// The estimate.
    pub estimate: f64,
    /// The lower end of the interval.
    pub at_least: f64,
    /// The upper end of the interval.
    pub at_most: f64,
    /// Number of further sequences that would halve the estimate.
    pub halved_by: u64,
}

/// Upper bound, with [`CONFIDENCE`], for the share of sequences with a violation, if none of `clean_sequences` has one.
pub fn violating_below(clean_sequences: u64) -> f64 {
    // 1 - 0.05^(1/n), computed without rounding tiny shares to 0.
    -f64::exp_m1((1.0 - CONFIDENCE).ln() / clean_sequences as f64)
}

impl Seen {
    /// Estimates the unseen behaviour after this number of sequences. `None` if there are too many behaviours.
    pub fn unseen(&self, sequences: u64) -> Option<Unseen> {
        self.unseen_within(sequences, DEVIATIONS)
    }

    /// The estimate for a search that stops as soon as enough was seen. Repeated checks increase the chance of a wrong
    /// result, so the interval is wider: all checks of a search together have the confidence of a single
    /// [`Seen::unseen`].
    pub fn unseen_for_stopping(&self, sequences: u64) -> Option<Unseen> {
        // Check number k may be wrong once in 20 k (k + 1) times, which adds up to once in 20.
        let check = (sequences / CHECK_SEQUENCES + 1) as f64;
        let wrong = (1.0 - CONFIDENCE) / (check * (check + 1.0));
        // The probability of a larger deviation is below `wrong` for a normal distribution.
        self.unseen_within(sequences, (-2.0 * wrong.ln()).sqrt())
    }

    fn unseen_within(&self, sequences: u64, deviations: f64) -> Option<Unseen> {
        let run = sequences as f64;
        let sequences = self.independent(sequences);
        if sequences == 0 || self.behaviours().is_none() {
            return None;
        }
        let rare = self.rare();
        let alone = rare.alone as f64;
        let shared = rare.shared as f64;
        let all = sequences as f64;
        let (from, to) = ends(alone, shared, deviations);
        // The relative decrease of the estimate for a small relative increase of sequences. This ratio is assumed to be
        // constant.
        let slope = (shared + FEW) / (alone + FEW);
        Some(Unseen {
            estimate: alone / all,
            at_least: from / all,
            at_most: (to / all).min(1.0),
            halved_by: (run * ((1.0 / slope).exp2() - 1.0)).ceil() as u64,
        })
    }
}

/// The confidence interval for *x*, as defined at the top of this file.
fn ends(alone: f64, shared: f64, deviations: f64) -> (f64, f64) {
    let square = deviations * deviations;
    let root = |alone: f64| (square * (square / 4.0 + alone + shared + 1.0)).sqrt();
    let (below, above) = (alone - 0.5, alone + 0.5);
    // If `alone` is 0, the interval begins at 0.
    let from = if below > 0.0 { (below + square / 2.0 - root(below)).max(0.0) } else { 0.0 };
    (from, above + square / 2.0 + root(above))
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_base::dice::Dice;

    #[test]
    fn the_bound_follows_the_rule_of_three() {
        assert!((violating_below(1) - 0.95).abs() < 1e-12);
        assert!((violating_below(58) - 0.050_34).abs() < 1e-5);
        let million = violating_below(1_000_000);
        assert!((2.995e-6..2.996e-6).contains(&million), "{million}");
        // A share of that size leaves n sequences clean once in 20 times.
        assert!(((1.0 - million).powi(1_000_000) - 0.05).abs() < 1e-6);
    }

    #[test]
    fn intervals_end_at_the_largest_allowed_deviation() {
        for (alone, shared) in [(0.0, 0.0), (1.0, 3.0), (9.0, 2.0), (400.0, 300.0)] {
            let (from, to) = ends(alone, shared, DEVIATIONS);
            let off = |end: f64| {
                let deviation = (alone - end).abs() - 0.5;
                (deviation / (end + shared + 1.0).sqrt() - DEVIATIONS).abs()
            };
            assert!(off(to) < 1e-9, "{alone} {shared}: {to}");
            assert!(if from > 0.0 { off(from) < 1e-9 } else { alone < 8.0 }, "{from}");
        }
    }

    /// Whether the interval after this number of sequences contains the true share.
    fn holds(shares: &[f64], sequences: u64, dice: &mut Dice) -> bool {
        let mut seen = Seen::default();
        for sequence in 0..sequences {
            let mut place = f64::from(dice.below(u32::MAX)) / f64::from(u32::MAX);
            let shown = shares.iter().position(|share| {
                place -= share;
                place < 0.0
            });
            // The rest is a single behaviour.
            seen.note(shown.map_or(u64::MAX, |shown| shown as u64), sequence);
        }
        let left = (0..).zip(shares).filter(|&(behaviour, _)| !seen.contains(behaviour));
        let left: f64 = left.map(|(_, share)| share).sum();
        let Unseen { at_least, at_most, .. } = seen.unseen(sequences).unwrap();
        (at_least..=at_most).contains(&left)
    }

    #[test]
    fn intervals_reach_their_confidence_level() {
        const SEQUENCES: u64 = 200;
        const SEARCHES: usize = 2_000;
        let alike = |number: usize, of_all: f64| vec![of_all / SEQUENCES as f64; number];
        let rarer = |by: f64| (1..100).map(|place| 0.3 * by.powi(place)).collect::<Vec<_>>();
        let spaces = [
            alike(1, 1.0),
            alike(1, 4.0),
            alike(3, 1.0),
            alike(8, 2.0),
            alike(40, 2.0),
            alike(150, 0.5),
            alike(150, 1.3),
            rarer(0.5),
            rarer(0.7),
        ];
        for (number, shares) in spaces.iter().enumerate() {
            let mut dice = Dice::new(5, number as u64);
            let held = (0..SEARCHES).filter(|_| holds(shares, SEQUENCES, &mut dice)).count();
            // 95 %, less three standard deviations of the count.
            assert!(held >= SEARCHES * 935 / 1_000, "{number}: {held} of {SEARCHES}");
        }
    }

    #[test]
    fn repeated_checks_widen_the_interval() {
        let seen = Seen::default();
        let [once, soon, late] = [
            seen.unseen(512).unwrap().at_most * 512.0,
            seen.unseen_for_stopping(512).unwrap().at_most * 512.0,
            seen.unseen_for_stopping(1 << 20).unwrap().at_most * f64::from(1 << 20),
        ];
        assert!(once < soon && soon < late, "{once} {soon} {late}");
        assert_eq!(seen.unseen(512).unwrap().halved_by, 512, "a bound that nothing is above");
        assert_eq!(seen.unseen(0), None);
    }
}
