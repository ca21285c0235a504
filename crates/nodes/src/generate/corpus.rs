//! The corpus: for each coverage feature, the shortest known run that reaches it.

use super::features::{Family, Feature, Hit};
use super::rng::weighted;
use super::script::Segment;
use highwater_base::dice::Dice;
use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};

/// A run starts from scratch with probability 1 / `NEW_ONE_IN`.
const NEW_ONE_IN: u32 = 16;

/// Size of the tournament that chooses the entry to continue.
const CANDIDATES: usize = 32;

/// Each use of an entry counts as this many hits, so that other entries get their turn.
const HITS_PER_USE: u32 = 4;

/// Fewer entries of [`Family::Goal`] would each take a great share of the runs. They are reported features too.
const GOALS_MIN: usize = 8;

#[derive(Default)]
pub(super) struct Corpus {
    /// The entries of each family. They are kept apart, so that a large family does not crowd out the others.
    entries: [Vec<Entry>; Family::WEIGHTS.len()],
    indices: HashMap<Feature, u32, BuildHasherDefault<Unhashed>>,
}

struct Entry {
    /// The last segment of the run.
    run: Segment,
    /// Number of runs that have reached the feature, plus [`HITS_PER_USE`] for each use.
    hits: u32,
    /// The last sequence that has reached it.
    latest: u64,
    /// Number of runs that have continued from it.
    uses: u32,
}

impl Corpus {
    pub(super) fn add(&mut self, sequence: u64, Hit { feature, steps }: Hit) {
        let run = Segment {
            sequence,
            until: steps,
            is_in_lease: feature.family() == Family::Lease as usize,
        };
        let entries = &mut self.entries[feature.family()];
        let index = *self.indices.entry(feature).or_insert(entries.len() as u32);
        let Some(entry) = entries.get_mut(index as usize) else {
            return entries.push(Entry { run, hits: 1, latest: sequence, uses: 0 });
        };
        entry.hits += u32::from(std::mem::replace(&mut entry.latest, sequence) != sequence);
        if steps < entry.run.until {
            entry.run = run;
        }
    }

    /// The last segment of a short run to a rare feature; `None` for a run without a prefix.
    pub(super) fn choose(&mut self, rng: &mut Dice) -> Option<Segment> {
        if rng.chance(1, NEW_ONE_IN) {
            return None;
        }
        let mut weights = Family::WEIGHTS;
        for (weight, entries) in weights.iter_mut().zip(&self.entries) {
            *weight *= u32::from(!entries.is_empty());
        }
        if self.entries[Family::Goal as usize].len() < GOALS_MIN {
            weights[Family::Goal as usize] = 0;
        }
        let family = weighted(rng, &weights)?;
        // Prefer rarely used entries to rarely hit ones: many runs pass through a race window, but only those that
        // branch there explore it.
        let is_reported = [Family::Reported, Family::Goal].map(|it| it as usize).contains(&family);
        let takes_turns = is_reported && rng.chance(3, 4);
        let entries = &mut self.entries[family];
        let candidates = (0..CANDIDATES).map(|_| rng.below(entries.len() as u32) as usize);
        // The offsets keep one hit or one step from making a great difference.
        let cost = |entry: &Entry| {
            (u64::from(if takes_turns { entry.uses } else { entry.hits }) + 2)
                * (u64::from(entry.run.until) + 4)
        };
        let best = candidates.min_by_key(|&index| cost(&entries[index]))?;
        entries[best].hits += HITS_PER_USE;
        entries[best].uses += 1;
        Some(entries[best].run)
    }
}

/// A pass-through hasher, because a feature is a digest already.
#[derive(Default)]
struct Unhashed(u64);

impl Hasher for Unhashed {
    fn finish(&self) -> u64 {
        self.0 ^ self.0 >> 32
    }

    fn write(&mut self, _bytes: &[u8]) {
        unreachable!("a feature is one word")
    }

    fn write_u64(&mut self, word: u64) {
        self.0 = word;
    }
}
