//! Makes feedback deterministic.
//!
//! The scripts of a generation are chosen at once, from the hits of all earlier generations. So a script depends only on
//! the seed and its number, not on threads. Runs report their hits, and any that are missing, as in a shard, are repeated.
//! The corpus is emptied at the start of each [lineage](lineage_of), which bounds its memory and those repetitions.

use super::corpus::Corpus;
use super::features::Hit;
use super::script::{Script, Segment};
use highwater_base::dice::Dice;
use highwater_base::parallel::lock;
use highwater_engine::search::{lineage_of, next_stop};
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex};

/// Number of lineages that are kept, so that a finding can be drawn again at once. A complete one takes 4 MB.
const KEPT: usize = 32;

/// The first sequence of the next generation. Small generations learn sooner, and large ones keep more threads busy.
pub(super) fn end(sequence: u64) -> u64 {
    let earlier = sequence - lineage_of(sequence);
    let length = 1 << (earlier / 16).checked_ilog2().unwrap_or(0).clamp(5, 12);
    // Rounds of a search and lineages end at such multiples too.
    sequence.saturating_add(length - sequence.wrapping_add(next_stop(1)) % length)
}

/// A seed, and the number of a sequence.
type Sequence = (u64, u64);

/// The most recently used lineages, each with its first sequence.
#[derive(Default)]
pub(super) struct Generations(Mutex<Vec<(Sequence, Arc<Mutex<Lineage>>)>>);

#[derive(Default)]
struct Lineage {
    seed: u64,
    first: u64,
    /// For each sequence so far, the last segment of its prefix; an empty segment if it has no prefix.
    parents: Vec<Segment>,
    /// The guided sequences of the latest generation, each with its hits once they are known.
    hits: BTreeMap<u64, Option<Vec<Hit>>>,
    /// The sequences that may not have reported their hits yet.
    awaited: VecDeque<u64>,
    corpus: Corpus,
}

impl Generations {
    fn lineage(&self, (seed, index): Sequence) -> Arc<Mutex<Lineage>> {
        let first = lineage_of(index);
        let mut all = lock(&self.0);
        let known = all.iter().position(|(known, _)| *known == (seed, first));
        let new = || Arc::new(Mutex::new(Lineage { seed, first, ..Lineage::default() }));
        let lineage = known.map_or_else(new, |known| all.remove(known).1);
        all.truncate(KEPT - 1);
        all.insert(0, ((seed, first), Arc::clone(&lineage)));
        lineage
    }

    /// The script of a guided sequence. `repeat` runs an earlier one for its hits; all threads that wait take part.
    pub(super) fn script(
        &self,
        (seed, index): Sequence,
        is_guided: &dyn Fn(u64) -> bool,
        repeat: &dyn Fn(Script) -> Vec<Hit>,
    ) -> Script {
        let shared = self.lineage((seed, index));
        let mut lineage = lock(&shared);
        while lineage.parents.len() as u64 <= index - lineage.first {
            let Some(missing) = lineage.next_missing() else {
                lineage.next_generation(is_guided);
                continue;
            };
            let script = lineage.script(missing);
            drop(lineage);
            let hits = repeat(script);
            lineage = lock(&shared);
            lineage.take(missing, hits);
        }
        lineage.script(index)
    }

    pub(super) fn report(&self, sequence: Sequence, hits: Vec<Hit>) {
        lock(&self.lineage(sequence)).take(sequence.1, hits);
    }
}

impl Lineage {
    fn script(&self, sequence: u64) -> Script {
        let parent = |sequence: u64| {
            Some(self.parents[(sequence - self.first) as usize]).filter(|it| it.until > 0)
        };
        let mut prefix: Vec<_> =
            std::iter::successors(parent(sequence), |it| parent(it.sequence)).collect();
        prefix.reverse();
        Script { seed: self.seed, prefix, sequence }
    }

    fn take(&mut self, sequence: u64, hits: Vec<Hit>) {
        if let Some(awaited) = self.hits.get_mut(&sequence) {
            *awaited = Some(hits);
        }
    }

    /// A sequence whose hits are missing. Calls rotate through them, so that waiting threads repeat different runs.
    fn next_missing(&mut self) -> Option<u64> {
        let mut awaited = std::iter::from_fn(|| self.awaited.pop_front());
        let missing = awaited.find(|sequence| self.hits[sequence].is_none())?;
        self.awaited.push_back(missing);
        Some(missing)
    }

    /// Adds the latest generation to the corpus, and chooses the prefixes of the next.
    fn next_generation(&mut self, is_guided: &dyn Fn(u64) -> bool) {
        for (sequence, hits) in std::mem::take(&mut self.hits) {
            hits.into_iter().flatten().for_each(|hit| self.corpus.add(sequence, hit));
        }
        let start = self.first + self.parents.len() as u64;
        let end = end(start);
        let mut rng = Dice::new(self.seed, !start);
        // `end` saturates, so the last generation must include `u64::MAX`.
        for sequence in (start..end).chain((end == u64::MAX).then_some(end)) {
            let mut parent = None;
            if is_guided(sequence) {
                parent = self.corpus.choose(&mut rng);
                self.hits.insert(sequence, None);
                self.awaited.push_back(sequence);
            }
            self.parents.push(parent.unwrap_or_default());
        }
        // The lineage ends with this generation, so its feedback is not needed.
        if lineage_of(end) != self.first {
            self.hits = BTreeMap::new();
            self.awaited = VecDeque::new();
            self.corpus = Corpus::default();
        }
    }
}
