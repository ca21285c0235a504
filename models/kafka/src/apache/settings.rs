//! The settings that decide whether a record survives.

use highwater_base::text::printable;
use std::fmt;
use std::str::FromStr;

/// The maximum replication factor.
pub const REPLICAS_MAX: u8 = 8;

/// A set of replicas, by their positions in the partition's assignment.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Replicas(pub(super) u8);

impl Replicas {
    /// The empty set.
    pub const NONE: Self = Self(0);

    /// The positions below `count`.
    pub fn first(count: u8) -> Self {
        Self(((1_u16 << count) - 1) as u8)
    }

    /// Whether the set has this position.
    pub const fn contains(self, replica: u8) -> bool {
        self.0 & 1 << replica != 0
    }

    /// The size of the set.
    pub const fn len(self) -> u8 {
        self.0.count_ones() as u8
    }

    /// Whether the set is empty.
    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// The set with this position.
    #[must_use]
    pub const fn with(self, replica: u8) -> Self {
        Self(self.0 | 1 << replica)
    }

    /// The set without this position.
    #[must_use]
    pub const fn without(self, replica: u8) -> Self {
        Self(self.0 & !(1 << replica))
    }

    /// The union.
    #[must_use]
    pub const fn or(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    /// The intersection.
    #[must_use]
    pub const fn and(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    /// The difference.
    #[must_use]
    pub const fn minus(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    /// The positions, in Kafka's order of preference.
    pub fn iter(self) -> impl Iterator<Item = u8> {
        let rests = std::iter::successors(Some(self.0), |bits| Some(bits & bits.wrapping_sub(1)));
        rests.take_while(|&bits| bits != 0).map(|bits| bits.trailing_zeros() as u8)
    }
}

impl FromIterator<u8> for Replicas {
    fn from_iter<I: IntoIterator<Item = u8>>(replicas: I) -> Self {
        replicas.into_iter().fold(Self::NONE, Self::with)
    }
}

/// The replicas that a producer waits for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Acks {
    /// The leader: `acks=1`.
    Leader,
    /// The whole ISR: `acks=all`.
    All,
}

impl Acks {
    /// The value of the producer's setting.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Leader => "1",
            Self::All => "all",
        }
    }
}

impl FromStr for Acks {
    type Err = String;

    fn from_str(value: &str) -> Result<Self, String> {
        match value.to_lowercase().as_str() {
            "1" => Ok(Self::Leader),
            "all" | "-1" => Ok(Self::All),
            "0" => Err("acks=0 acknowledges nothing, so any failure of a leader loses records; \
                        expected all or 1"
                .into()),
            _ => Err(format!("acks is `{}`, expected all or 1", printable(value))),
        }
    }
}

/// A release of Kafka, without its patch number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Version(u8);

impl Version {
    /// The known releases, in order.
    pub const NAMES: [&'static str; 16] = [
        "2.8", "3.0", "3.1", "3.2", "3.3", "3.4", "3.5", "3.6", "3.7", "3.8", "3.9", "4.0", "4.1",
        "4.2", "4.3", "4.4",
    ];
    /// The oldest known release.
    pub const OLDEST: Self = Self(0);
    /// The newest known release.
    pub const NEWEST: Self = Self(15);
    /// 3.4, the last release whose controller adds a restarted broker to the ISR (KAFKA-14139).
    pub const WITHOUT_BROKER_EPOCHS: Self = Self(5);
    /// 3.7, the first release that caps `min.insync.replicas` at the replication factor (KAFKA-15583).
    const CAPS_MIN_ISR: Self = Self(8);
    /// 3.9, the first release whose `KRaft` controller obeys `unclean.leader.election.enable`.
    pub const ELECTS_UNCLEANLY: Self = Self(10);
    /// 4.0, the first release with eligible leader replicas (KIP-966).
    pub const HAS_ELR: Self = Self(11);
    /// 4.1, the first release whose new clusters have eligible leader replicas.
    pub const ENABLES_ELR: Self = Self(12);

    /// The release with this name, such as `3.9`.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::NAMES.iter().position(|&known| known == name).map(|place| Self(place as u8))
    }

    /// Its name, such as `3.9`.
    pub const fn name(self) -> &'static str {
        Self::NAMES[self.0 as usize]
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// The settings of a partition, its cluster and its producer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Settings {
    /// The number of replicas, from 1 to [`REPLICAS_MAX`].
    pub replication_factor: u8,
    /// `min.insync.replicas`.
    pub min_insync_replicas: u8,
    /// The producer's `acks`.
    pub acks: Acks,
    /// `unclean.leader.election.enable`.
    pub unclean_elections: bool,
    /// Whether `flush.messages` is 1. With any other value, a record can be acknowledged before it is synced.
    pub flushes: bool,
    /// Whether eligible leader replicas are enabled; `None` for the default of the version.
    pub elr: Option<bool>,
    /// The release.
    pub version: Version,
}

impl Default for Settings {
    /// Kafka's defaults, but three replicas.
    fn default() -> Self {
        Self {
            replication_factor: 3,
            min_insync_replicas: 1,
            acks: Acks::All,
            unclean_elections: false,
            flushes: false,
            elr: None,
            version: Version::NEWEST,
        }
    }
}

impl Settings {
    /// All replicas.
    pub fn replicas(self) -> Replicas {
        Replicas::first(self.replication_factor)
    }

    /// Whether the controller tracks eligible leader replicas.
    pub fn has_elr(self) -> bool {
        self.elr.unwrap_or(self.version >= Version::ENABLES_ELR)
    }

    /// Whether `min.insync.replicas` counts only up to the number of replicas.
    pub fn caps_min_isr(self) -> bool {
        self.version >= Version::CAPS_MIN_ISR
    }

    /// The size of the ISR that a write with `acks=all` needs.
    pub fn min_isr(self) -> u8 {
        if self.caps_min_isr() {
            self.min_insync_replicas.min(self.replication_factor)
        } else {
            self.min_insync_replicas
        }
    }
}
