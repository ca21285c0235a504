//! Seen behaviours, and the sequences that have shown the rarest of them.

use hashbrown::HashTable;
use hashbrown::hash_table::Entry;
use serde::{Deserialize, Serialize};

/// Maximum number of distinguished behaviours, which take some 60 MB.
const BEHAVIOURS_MAX: usize = 1 << 20;

/// The behaviours of some sequences. Those of several searches can be added in any order.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct Seen {
    behaviours: HashTable<(u64, Sighting)>,
    /// Whether there were too many behaviours. If so, none are stored.
    is_overfull: bool,
    /// Number of sequences that depend on earlier ones.
    dependent: u64,
}

/// The sequences that have shown a behaviour, if there are at most two.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Sighting {
    Once(u64),
    /// The lower number first.
    Twice(u64, u64),
    Often,
}

impl Sighting {
    #[inline]
    fn add(&mut self, other: Self) {
        *self = match (*self, other) {
            (Self::Once(one), Self::Once(two)) if one == two => return,
            (Self::Once(one), Self::Once(two)) => Self::Twice(one.min(two), one.max(two)),
            (Self::Twice(one, two), Self::Once(again)) if again == one || again == two => return,
            _ => Self::Often,
        }
    }
}

/// Number of sequences with rare behaviours.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(super) struct Rare {
    /// Sequences with a behaviour that no other has shown.
    pub alone: u64,
    /// Pairs (*s*, *t*) of sequences: *s* is not `alone`, but would be without *t*.
    pub shared: u64,
}

/// Mixes the bits, because behaviour IDs can be small or similar.
#[inline]
const fn hash(behaviour: u64) -> u64 {
    let word = behaviour.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    word ^ word >> 32
}

impl Seen {
    /// Records that a sequence has shown a behaviour.
    #[inline]
    pub(super) fn note(&mut self, behaviour: u64, sequence: u64) {
        self.add_one(behaviour, Sighting::Once(sequence));
    }

    /// Records a sequence that depends on earlier ones. It is no sample, so its behaviours are known but never rare.
    pub(super) fn note_dependent(&mut self, behaviours: &[u64]) {
        self.dependent += 1;
        for &behaviour in behaviours {
            self.add_one(behaviour, Sighting::Often);
        }
    }

    /// How many of these `sequences` are independent of each other. Estimates and bounds count only those.
    pub fn independent(&self, sequences: u64) -> u64 {
        sequences.saturating_sub(self.dependent)
    }

    /// Reserves space.
    pub(super) fn expect(&mut self, behaviours: usize) {
        self.behaviours.reserve(behaviours, |one| hash(one.0));
    }

    #[inline]
    pub(super) fn add_one(&mut self, behaviour: u64, sighting: Sighting) {
        let is_match = |one: &(u64, Sighting)| one.0 == behaviour;
        match self.behaviours.entry(hash(behaviour), is_match, |one| hash(one.0)) {
            Entry::Occupied(mut known) => known.get_mut().1.add(sighting),
            Entry::Vacant(entry) => drop(entry.insert((behaviour, sighting))),
        }
    }

    /// Adds the behaviours of other sequences.
    pub fn add(&mut self, other: &Self) {
        if self.behaviours.is_empty() && !self.is_overfull && self.dependent == 0 {
            self.clone_from(other);
            return;
        }
        self.dependent = self.dependent.saturating_add(other.dependent);
        for &(behaviour, sighting) in &other.behaviours {
            self.add_one(behaviour, sighting);
        }
        self.is_overfull |= other.is_overfull || self.behaviours.len() > BEHAVIOURS_MAX;
        if self.is_overfull {
            self.behaviours = HashTable::new();
        }
    }

    /// Number of seen behaviours; `None` if there were too many.
    pub fn behaviours(&self) -> Option<u64> {
        (!self.is_overfull).then_some(self.behaviours.len() as u64)
    }

    /// The IDs of the seen behaviours.
    pub fn iter(&self) -> impl Iterator<Item = u64> {
        self.behaviours.iter().map(|one| one.0)
    }

    /// Whether a behaviour was seen.
    pub fn contains(&self, behaviour: u64) -> bool {
        self.behaviours.find(hash(behaviour), |one| one.0 == behaviour).is_some()
    }

    /// Renumbers the sequences, so that those of several searches stay distinct. `search` is a random number that
    /// identifies the search.
    #[must_use]
    pub fn of_search(&self, search: u64) -> Self {
        let mut seen = self.clone();
        for (_, sighting) in &mut seen.behaviours {
            *sighting = match *sighting {
                Sighting::Once(one) => Sighting::Once(one ^ search),
                Sighting::Twice(one, two) => {
                    let (one, two) = (one ^ search, two ^ search);
                    Sighting::Twice(one.min(two), one.max(two))
                }
                Sighting::Often => Sighting::Often,
            }
        }
        seen
    }

    pub(super) fn rare(&self) -> Rare {
        let mut alone = Vec::new();
        let mut pairs = Vec::new();
        for (_, sighting) in &self.behaviours {
            match *sighting {
                Sighting::Once(one) => alone.push(one),
                Sighting::Twice(one, two) => pairs.push([one, two]),
                Sighting::Often => {}
            }
        }
        alone.sort_unstable();
        alone.dedup();
        pairs.sort_unstable();
        pairs.dedup();
        let shared = pairs.iter().flatten().filter(|one| alone.binary_search(one).is_err());
        Rare { alone: alone.len() as u64, shared: shared.count() as u64 }
    }

    /// All entries, sorted.
    fn sorted(&self) -> Vec<(u64, Sighting)> {
        let mut all: Vec<_> = self.behaviours.iter().copied().collect();
        all.sort();
        all
    }
}

/// Ignores the order of insertion.
impl PartialEq for Seen {
    fn eq(&self, other: &Self) -> bool {
        (self.is_overfull, self.dependent) == (other.is_overfull, other.dependent)
            && self.sorted() == other.sorted()
    }
}

impl Eq for Seen {}

/// Formats behaviours as in `8105:2a,17 8107`: each with its sequences, if there are at most two. If there were too
/// many behaviours to store, the text is `too many`. The number of dependent sequences comes first, as in `dependent=9 `.
impl From<Seen> for String {
    fn from(seen: Seen) -> Self {
        let dependent = if seen.dependent > 0 {
            format!("{DEPENDENT}{} ", seen.dependent)
        } else {
            String::new()
        };
        if seen.is_overfull {
            return dependent + TOO_MANY;
        }
        let words = seen.sorted().into_iter().map(|(behaviour, sighting)| match sighting {
            Sighting::Once(one) => format!("{behaviour:x}:{one:x}"),
            Sighting::Twice(one, two) => format!("{behaviour:x}:{one:x},{two:x}"),
            Sighting::Often => format!("{behaviour:x}"),
        });
        dependent + &words.collect::<Vec<_>>().join(" ")
    }
}

const TOO_MANY: &str = "too many";
const DEPENDENT: &str = "dependent=";

impl TryFrom<String> for Seen {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let counted = text.strip_prefix(DEPENDENT).and_then(|rest| rest.split_once(' '));
        let counted = counted.and_then(|(count, rest)| Some((count.parse().ok()?, rest)));
        let (dependent, text) = counted.unwrap_or((0, &text));
        let mut seen = Self { is_overfull: text == TOO_MANY, dependent, ..Self::default() };
        if seen.is_overfull {
            return Ok(seen);
        }
        let number = |digits: &str| u64::from_str_radix(digits, 16).ok();
        for word in text.split_whitespace() {
            let mut numbers = word.split([':', ',']).map(number);
            let parts = [numbers.next(), numbers.next(), numbers.next(), numbers.next()];
            let parsed = match parts {
                [Some(Some(behaviour)), None, ..] => Some((behaviour, Sighting::Often)),
                [Some(Some(behaviour)), Some(Some(one)), None, _] => {
                    Some((behaviour, Sighting::Once(one)))
                }
                [Some(Some(behaviour)), Some(Some(one)), Some(Some(two)), None] => {
                    Some((behaviour, Sighting::Twice(one, two)))
                }
                _ => None,
            };
            let (behaviour, sighting) =
                parsed.ok_or_else(|| format!("{word:?} is not a behaviour such as 8105:2a,17"))?;
            seen.add_one(behaviour, sighting);
        }
        Ok(seen)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seen(shown: &[(u64, &[u64])]) -> Seen {
        let mut seen = Seen::default();
        for (sequence, behaviours) in shown {
            behaviours.iter().for_each(|&behaviour| seen.note(behaviour, *sequence));
        }
        seen
    }

    const SHOWN: [(u64, &[u64]); 5] =
        [(0, &[7, 7, 8]), (1, &[7, 9]), (2, &[7, 9, 9]), (3, &[1, 2]), (4, &[1, 3])];

    #[test]
    fn sequences_with_rare_behaviours_are_counted_once() {
        // 0, 3 and 4 count as alone. So would 1 if 2 were missing, and 2 if 1 were missing.
        assert_eq!(seen(&SHOWN).rare(), Rare { alone: 3, shared: 2 });
        assert_eq!(seen(&SHOWN).behaviours(), Some(6));
        // Each would count as alone if any one of the others were missing.
        let triangle = seen(&[(1, &[6, 7]), (2, &[7, 8]), (5, &[8, 6])]);
        assert_eq!(triangle.rare(), Rare { alone: 0, shared: 6 });
    }

    #[test]
    fn parts_add_up_in_any_order() {
        let whole = seen(&SHOWN);
        for cut in 0..=SHOWN.len() {
            let (one, two) = (seen(&SHOWN[..cut]), seen(&SHOWN[cut..]));
            let sum = |one: &Seen, two| {
                let mut sum = one.clone();
                sum.add(two);
                sum
            };
            assert_eq!((sum(&one, &two), sum(&two, &one)), (whole.clone(), whole.clone()));
        }
    }

    #[test]
    fn sequences_of_different_searches_stay_distinct() {
        let mut both = seen(&[(0, &[1])]);
        both.add(&seen(&[(0, &[2])]).of_search(1 << 40));
        assert_eq!(both.rare().alone, 2);
        both.add(&seen(&[(0, &[1])]).of_search(1 << 50));
        assert_eq!(both.rare(), Rare { alone: 1, shared: 2 });
    }

    #[test]
    fn text_round_trips_and_damage_is_refused() {
        let text = String::from(seen(&SHOWN));
        assert_eq!(text, "1:3,4 2:3 3:4 7 8:0 9:1,2");
        assert_eq!(Seen::try_from(text), Ok(seen(&SHOWN)));
        let overfull = Seen { is_overfull: true, ..Seen::default() };
        assert_eq!(Seen::try_from(String::from(overfull.clone())), Ok(overfull));
        for damaged in ["x", "1:", "1:2,", "1:2,3,4", "1:x"] {
            assert!(Seen::try_from(damaged.to_owned()).is_err(), "{damaged}");
        }
    }

    #[test]
    fn too_many_behaviours_give_no_estimate() {
        let mut seen = Seen::default();
        (0..=BEHAVIOURS_MAX as u64).for_each(|behaviour| seen.note(behaviour, behaviour));
        let mut all = seen.clone();
        all.add(&seen);
        assert_eq!(all.behaviours(), None);
    }
}
