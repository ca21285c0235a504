//! The statistical confidence that a clean search gives.

use highwater_base::text::counted;
use highwater_engine::search::{CONFIDENCE, Seen, Unseen, violating_below};
use serde::{Deserialize, Serialize};

/// Predictions for further sequences, based on the sequences that ran without a violation.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Confidence {
    /// The confidence level of the bound and the interval: 0.95.
    pub level: f64,
    /// Upper bound for the share of sequences with a violation.
    pub violating_below: f64,
    /// Number of seen behaviours; `null` if there were too many to distinguish.
    pub behaviours: Option<u64>,
    /// The share of further sequences with new behaviour; `null` if unknown.
    pub unseen: Option<UnseenResult>,
}

/// An estimate, and its interval.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct UnseenResult {
    /// The estimate.
    pub estimate: f64,
    /// The lower end of the interval.
    pub at_least: f64,
    /// The upper end of the interval.
    pub at_most: f64,
    /// Number of further sequences that would halve the estimate.
    pub halved_by: u64,
}

impl From<Unseen> for UnseenResult {
    fn from(Unseen { estimate, at_least, at_most, halved_by }: Unseen) -> Self {
        Self { estimate, at_least, at_most, halved_by }
    }
}

impl Confidence {
    /// The confidence after this number of sequences without a violation.
    pub fn of(clean_sequences: u64, seen: &Seen, unseen: Option<Unseen>) -> Self {
        Self {
            level: CONFIDENCE,
            violating_below: violating_below(seen.independent(clean_sequences)),
            behaviours: seen.behaviours(),
            unseen: unseen.map(UnseenResult::from),
        }
    }

    /// The bound and the estimate. If the behaviours `are_abstract` states, it gives no share of unseen ones: known bugs
    /// hide behind states that have long been seen.
    pub(crate) fn in_words(&self, are_abstract: bool) -> [String; 2] {
        let which = if are_abstract { "the independent" } else { "such" };
        let violating = format!(
            "fewer than {} of {which} sequences violate an invariant ({} % confidence)",
            percent(self.violating_below, f64::ceil),
            self.level * 100.0,
        );
        let unseen = if are_abstract {
            let states = self.behaviours.map_or("over a million abstract states".into(), |it| {
                counted(it, "abstract state")
            });
            format!("{states} of the cluster reached; a bug that needs a rarer run can remain")
        } else {
            let unknown = "unknown, because there were too many behaviours to count";
            self.unseen.as_ref().map_or(unknown.into(), UnseenResult::text)
        };
        [violating, unseen]
    }
}

impl UnseenResult {
    fn text(&self) -> String {
        let to = percent(self.at_most, f64::ceil);
        let share = if self.at_least > 0.0 {
            format!("{} to {to}", percent(self.at_least, f64::floor))
        } else {
            format!("at most {to}")
        };
        let more = self.halved_by;
        format!(
            "{share} of further sequences would do something that none has done; {more} more would halve this share"
        )
    }
}

/// Formats a share in percent, with two significant digits. `round` is applied to the last digit, so that a bound stays
/// a bound.
fn percent(share: f64, round: fn(f64) -> f64) -> String {
    let percent = share * 100.0;
    let digits = |percent: f64| (1 - percent.log10().floor() as i32).clamp(0, 15);
    let unit = 10_f64.powi(digits(percent));
    // Removes floating-point errors, which would change the rounding.
    let rounded = round((percent * unit * 1e6).round() / 1e6) / unit;
    // 0.0998 is rounded to 0.10.
    format!("{rounded:.*} %", digits(rounded) as usize)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bound_is_rounded_away_from_what_it_bounds() {
        assert_eq!(percent(0.000_149_9, f64::ceil), "0.015 %");
        assert_eq!(percent(0.000_151, f64::ceil), "0.016 %");
        assert_eq!(percent(0.000_159, f64::floor), "0.015 %");
        assert_eq!(percent(0.000_998, f64::ceil), "0.10 %");
        assert_eq!(percent(0.123_4, f64::ceil), "13 %");
        assert_eq!(percent(0.07, f64::ceil), "7.0 %");
        assert_eq!(percent(1.0, f64::ceil), "100 %");
        assert_eq!(percent(2.9957e-6, f64::ceil), "0.00030 %");
    }

    #[test]
    fn both_lines_say_how_sure_they_are_and_of_what() {
        let unseen = Unseen { estimate: 0.02, at_least: 0.011, at_most: 0.04, halved_by: 700 };
        let confidence = Confidence::of(1_000, &Seen::default(), Some(unseen));
        assert_eq!(
            confidence.in_words(false),
            [
                "fewer than 0.30 % of such sequences violate an invariant (95 % confidence)",
                "1.1 % to 4.0 % of further sequences would do something that none has done; 700 more would halve this share"
            ]
        );
        let [_, unknown] = Confidence::of(1_000, &Seen::default(), None).in_words(false);
        assert_eq!(unknown, "unknown, because there were too many behaviours to count");
    }
}
