//! Kinds of failures, and sets of them, ordered by severity.

use highwater_base::text::expected;
use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

/// The maximum number of failures in a set.
pub(crate) const FAILURES_MAX: u8 = 6;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Harm {
    /// An acknowledged record is lost.
    Loss,
    /// Writes fail.
    Outage,
}

/// A kind of failure. No kind comes before a milder one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) enum Failure {
    Lag,
    /// A leader that reaches the controller, while its followers cannot reach it.
    Unreachable,
    Stop,
    CutOff,
    Crash,
    PowerLoss,
    DiskLoss,
    /// Any failure of one broker; only in requirements.
    Any,
    RackCutOff,
    RackPowerLoss,
    AllPowerLoss,
}

impl Failure {
    const ALL: [Self; 11] = [
        Self::Lag,
        Self::Unreachable,
        Self::Stop,
        Self::CutOff,
        Self::Crash,
        Self::PowerLoss,
        Self::DiskLoss,
        Self::Any,
        Self::RackCutOff,
        Self::RackPowerLoss,
        Self::AllPowerLoss,
    ];

    /// Its name in options and in JSON.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Lag => "lag",
            Self::Unreachable => "unreachable",
            Self::Stop => "stop",
            Self::CutOff => "cut-off",
            Self::Crash => "crash",
            Self::PowerLoss => "power-loss",
            Self::DiskLoss => "disk-loss",
            Self::Any => "any",
            Self::RackCutOff => "rack-cut-off",
            Self::RackPowerLoss => "rack-power-loss",
            Self::AllPowerLoss => "all-power-loss",
        }
    }

    /// The set of so many failures of this kind.
    pub(crate) fn times(self, count: u8) -> Failures {
        std::iter::repeat_n(self, count.into()).collect()
    }

    pub(crate) const fn is_of_rack(self) -> bool {
        matches!(self, Self::RackCutOff | Self::RackPowerLoss)
    }

    /// Whether `other` is this kind or a worse one. A lost disk and a power loss are not compared, because they have
    /// different remedies. An unreachable leader can do more harm than one that is down, because it goes on leading.
    fn is_within(self, other: Self) -> bool {
        match other {
            _ if self == Self::Unreachable => matches!(other, Self::Unreachable | Self::Any),
            Self::DiskLoss => self <= other && self != Self::PowerLoss,
            Self::RackCutOff => self == other || self <= Self::CutOff,
            Self::RackPowerLoss | Self::AllPowerLoss => {
                self <= other && !matches!(self, Self::DiskLoss | Self::Any)
            }
            _ => self <= other,
        }
    }
}

/// A multiset of failures: four bits count each kind.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub(crate) struct Failures {
    /// First, so that no set is ordered before one that is within it.
    len: u8,
    counts: u64,
}

impl Failures {
    pub(crate) const NONE: Self = Self { len: 0, counts: 0 };

    pub(crate) const fn len(self) -> u8 {
        self.len
    }

    #[must_use]
    pub(crate) const fn with(self, failure: Failure) -> Self {
        Self { len: self.len + 1, counts: self.counts + (1 << (4 * failure as u8)) }
    }

    const fn without(self, failure: Failure) -> Self {
        Self { len: self.len - 1, counts: self.counts - (1 << (4 * failure as u8)) }
    }

    const fn count(self, failure: Failure) -> usize {
        (self.counts >> (4 * failure as u8) & 15) as usize
    }

    /// The failures, the mildest first.
    pub(crate) fn iter(self) -> impl Iterator<Item = Failure> {
        Failure::ALL.into_iter().flat_map(move |kind| std::iter::repeat_n(kind, self.count(kind)))
    }

    /// All sets that are within this one, the worst first.
    pub(crate) fn milder(self) -> impl Iterator<Item = Self> {
        let mut all = BTreeSet::from([Self::NONE]);
        for failure in self.iter() {
            let kinds = Failure::ALL.into_iter().filter(|kind| kind.is_within(failure));
            let longer: Vec<_> =
                kinds.flat_map(|kind| all.iter().map(move |set| set.with(kind))).collect();
            all.extend(longer);
        }
        all.into_iter().rev()
    }

    /// Whether `other` has, for each of these failures, one of its own that is the same or worse.
    pub(crate) fn is_within(self, other: Self) -> bool {
        if self.len == 0 || self == other {
            return true;
        }
        let worst = Failure::ALL[self.counts.ilog2() as usize / 4];
        self.len <= other.len
            && self.counts < other.counts
            && Failure::ALL[worst as usize..].iter().any(|&partner| {
                other.count(partner) > 0
                    && worst.is_within(partner)
                    && self.without(worst).is_within(other.without(partner))
            })
    }
}

impl FromIterator<Failure> for Failures {
    fn from_iter<I: IntoIterator<Item = Failure>>(failures: I) -> Self {
        failures.into_iter().fold(Self::NONE, Self::with)
    }
}

impl fmt::Display for Failures {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<_> = self.iter().map(Failure::name).collect();
        f.write_str(&if names.is_empty() { "nothing".into() } else { names.join("+") })
    }
}

impl FromStr for Failures {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.split('+').count() > FAILURES_MAX.into() {
            return Err(format!("expected at most {FAILURES_MAX} failures"));
        }
        let failure = |name: &str| {
            let known = Failure::ALL.into_iter().find(|kind| kind.name() == name);
            let names = Failure::ALL.map(Failure::name);
            known.ok_or_else(|| format!("unknown failure `{name}`; {}", expected(name, names)))
        };
        text.split('+').map(str::trim).map(failure).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_set_is_within_sets_of_more_or_worse_failures() {
        let is_within = |one: &str, other: &str| {
            one.parse::<Failures>().unwrap().is_within(other.parse().unwrap())
        };
        assert!(is_within("lag+crash", "crash+power-loss"));
        assert!(is_within("cut-off+crash", "rack-cut-off+disk-loss"));
        assert!(is_within("power-loss+disk-loss", "any+any"));
        assert!(is_within("rack-cut-off+disk-loss", "any+all-power-loss+lag"));
        assert!(is_within("lag", "unreachable") && !is_within("unreachable", "all-power-loss"));
        assert!(!is_within("lag+lag", "all-power-loss"));
        assert!(!is_within("disk-loss", "all-power-loss+power-loss"));
        assert!(!is_within("power-loss", "disk-loss"));
        assert!(!is_within("rack-cut-off", "any+any"));
    }

    /// The search relies on both.
    #[test]
    fn severity_is_transitive_and_agrees_with_the_order() {
        let kinds = Failure::ALL.into_iter();
        let pairs = kinds.clone().flat_map(|one| kinds.clone().map(move |two| vec![one, two]));
        let sets: Vec<Failures> =
            kinds.clone().map(|one| vec![one]).chain(pairs).map(Failures::from_iter).collect();
        for (&one, &two) in sets.iter().flat_map(|one| sets.iter().map(move |two| (one, two))) {
            if one.is_within(two) {
                assert!(one <= two, "{one} {two}");
                assert!(sets.iter().all(|&three| !two.is_within(three) || one.is_within(three)));
            }
        }
    }
}
