//! Brokers, and sets of them.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::num::NonZeroU8;

/// Maximum number of brokers.
pub const BROKERS_MAX: usize = 4;

/// A broker by its id, from 1.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct BrokerId(NonZeroU8);

/// The leader in the controller's metadata after the step. In files, a broker id or null.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Leader(pub Option<BrokerId>);

/// Whether a shutdown was clean.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct IsClean(pub bool);

/// A set of brokers. In files, a list of ids.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
#[serde(try_from = "Vec<BrokerId>", into = "Vec<BrokerId>")]
pub struct Brokers(u8);

impl BrokerId {
    /// The first broker, which leads at the start.
    pub const FIRST: Self = Self(NonZeroU8::MIN);

    /// The broker at `place`, from 0.
    pub(super) const fn at(place: usize) -> Self {
        Self(NonZeroU8::MIN.saturating_add(place as u8))
    }

    /// Its place, from 0.
    #[inline]
    pub const fn index(self) -> usize {
        self.0.get() as usize - 1
    }
}

impl fmt::Debug for BrokerId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl fmt::Display for BrokerId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl fmt::Debug for Leader {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Some(leader) => write!(f, "broker {leader}"),
            None => f.write_str("nobody"),
        }
    }
}

impl fmt::Debug for IsClean {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.0 { "cleanly" } else { "uncleanly" })
    }
}

impl Brokers {
    /// The empty set.
    pub const NONE: Self = Self(0);

    /// The first `count` brokers.
    pub(super) const fn first(count: u8) -> Self {
        Self((1 << count) - 1)
    }

    /// Number of brokers in the set.
    #[inline]
    pub const fn len(self) -> u8 {
        self.0.count_ones() as u8
    }

    /// Whether the set is empty.
    #[inline]
    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Whether `broker` is in the set.
    #[inline]
    pub const fn contains(self, broker: BrokerId) -> bool {
        self.0 & 1 << broker.index() != 0
    }

    #[inline]
    pub(super) const fn with(self, broker: BrokerId) -> Self {
        Self(self.0 | 1 << broker.index())
    }

    #[inline]
    pub(super) const fn without(self, broker: BrokerId) -> Self {
        Self(self.0 & !(1 << broker.index()))
    }

    #[inline]
    pub(super) const fn or(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    #[inline]
    pub(super) const fn and(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    #[inline]
    pub(super) const fn minus(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    #[inline]
    pub(super) const fn is_within(self, other: Self) -> bool {
        self.0 & !other.0 == 0
    }

    /// The set as bits, one for each broker.
    #[inline]
    pub(super) const fn bits(self) -> u8 {
        self.0
    }

    /// The brokers in the set, in the order of ids.
    #[inline]
    pub fn iter(self) -> impl Iterator<Item = BrokerId> + Clone {
        (0..BROKERS_MAX).map(BrokerId::at).filter(move |&broker| self.contains(broker))
    }

    /// All subsets, the empty one first.
    pub(super) fn subsets(self) -> impl Iterator<Item = Self> {
        (0..=self.0).map(Self).filter(move |set| set.is_within(self))
    }
}

impl FromIterator<BrokerId> for Brokers {
    fn from_iter<I: IntoIterator<Item = BrokerId>>(brokers: I) -> Self {
        brokers.into_iter().fold(Self::NONE, Self::with)
    }
}

impl fmt::Debug for Brokers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_empty() {
            return f.write_str("nobody");
        }
        let ids: Vec<_> = self.iter().map(|broker| broker.to_string()).collect();
        f.write_str(&ids.join(" "))
    }
}

impl From<Brokers> for Vec<BrokerId> {
    fn from(brokers: Brokers) -> Self {
        brokers.iter().collect()
    }
}

impl TryFrom<Vec<BrokerId>> for Brokers {
    type Error = String;

    fn try_from(ids: Vec<BrokerId>) -> Result<Self, String> {
        ids.into_iter().try_fold(Self::NONE, |set, broker| {
            if broker.index() >= BROKERS_MAX {
                return Err(format!("there is no broker {broker}; ids are 1 to {BROKERS_MAX}"));
            }
            if set.contains(broker) {
                return Err(format!("broker {broker} is given twice"));
            }
            Ok(set.with(broker))
        })
    }
}
