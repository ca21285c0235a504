//! Actors: nodes, clients and other participants.

use crate::panel::Log;
use serde::{Serialize, Serializer};

/// A node, a client or another participant, drawn as a lane.
#[derive(Clone, Debug, Default)]
pub struct Actor {
    /// Its name.
    pub name: String,
    /// The visible properties of its lane.
    pub looks: Looks,
    /// The latest epoch (or term, or ballot) that it knows of; `None` if there are none.
    pub epoch: Option<i64>,
    /// The indices of the actors that it takes for the deciding group, such as a leader's own ISR; empty if it has no
    /// such view. A deposed leader's differs from the actors that look like a [`Look::Member`].
    pub group: Vec<usize>,
    /// Further facts, as name and value. The name is empty if the value explains itself.
    pub cells: Vec<(&'static str, String)>,
    /// Its log, if it has one.
    pub log: Log,
    /// The offset of each mark of the [`Legend`](crate::panel::Legend) in its log, in that order; `None` if it lacks
    /// the mark.
    pub marks: Vec<Option<u64>>,
}

/// A visible property of a lane.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Look {
    /// It is the leader, or believes that it is.
    Leads,
    /// It belongs to the deciding group, such as the replicas in sync: see
    /// [`Legend::group`](crate::panel::Legend::group).
    Member,
    /// It is stopped or has crashed.
    Down,
    /// It is isolated from all others.
    CutOff,
    /// It lags behind.
    Slow,
}

impl Look {
    /// All variants.
    pub const ALL: [Self; 5] = [Self::Leads, Self::Member, Self::Down, Self::CutOff, Self::Slow];
}

/// The set of looks of a lane.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Looks(u8);

impl Looks {
    /// The looks whose flag is true.
    pub fn of<const N: usize>(looks: [(Look, bool); N]) -> Self {
        let seen = looks.into_iter().filter(|&(_, flag)| flag);
        Self(seen.fold(0, |bits, (look, _)| bits | 1 << look as u8))
    }

    /// Whether the lane has this look.
    pub const fn has(self, look: Look) -> bool {
        self.0 & 1 << look as u8 != 0
    }

    /// The looks, in the order of [`Look::ALL`].
    pub fn iter(self) -> impl Iterator<Item = Look> {
        Look::ALL.into_iter().filter(move |&look| self.has(look))
    }
}

impl Serialize for Looks {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.iter())
    }
}
