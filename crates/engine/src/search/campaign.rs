//! Runs many batches in parallel, and merges them in order.

use crate::model::Checked;
use crate::search::batch::{Batch, Job, Round, Unsound};
use crate::search::distributed::all_rounds;
use crate::search::groups::Groups;
use crate::search::{Source, Tally};
use crate::watch::{Progress, Sightings, repeating};
use crate::workers::{Lost, Team, share_of};
use highwater_base::{parallel, stop};
use highwater_types::{PropertyId, Selection};
use std::ops::Range;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

/// Number of sequences in a batch: the unit of work of a thread. An interrupted search keeps all sequences before the
/// first one that was not run.
const BATCH_SEQUENCES: u64 = 128;
/// Number of sequences in the first round. A violation stops a search only at the end of a round, so that even a short
/// search has results about coverage.
const FIRST_ROUND_SEQUENCES: u64 = 512;
/// Maximum number of sequences in a round.
const ROUND_SEQUENCES_MAX: u64 = 8192;

/// Number of sequences in each round of a [slow](Source::is_slow) source. Each of them is a batch.
const SLOW_ROUND_SEQUENCES: u64 = 64;

/// Maximum number of rounds that each worker runs before they exchange results.
const ROUNDS_MAX: usize = 64;

/// When a search stops before the end of its range. This is checked after every round.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stop {
    /// After the first round with a violation.
    AtFirstViolation,
    /// After the first round with this number of kinds of violations.
    AtKinds(usize),
    /// Never before the end.
    AtEnd,
    /// After the first round with `kinds` kinds of violations, or when at most `unseen_of_billion` of a billion further
    /// sequences would show new behaviour ([`Seen::unseen_for_stopping`](crate::search::Seen::unseen_for_stopping)).
    WhenCovered {
        /// Number of kinds of violations.
        kinds: usize,
        /// Number of sequences among a billion.
        unseen_of_billion: u32,
    },
}

impl Stop {
    /// Also stops when at most `unseen_of_billion` of a billion further sequences would show new behaviour.
    #[must_use]
    pub const fn or_when_covered(self, unseen_of_billion: u32) -> Self {
        Self::WhenCovered { kinds: self.kinds(), unseen_of_billion }
    }

    /// The number of kinds of violations at which the search stops.
    const fn kinds(self) -> usize {
        match self {
            Self::AtFirstViolation | Self::AtKinds(0) => 1,
            Self::AtKinds(kinds) | Self::WhenCovered { kinds, .. } => kinds,
            Self::AtEnd => usize::MAX,
        }
    }
}

/// A search to be run.
#[derive(Debug)]
pub struct Campaign<'a, S> {
    /// The source of sequences.
    pub source: &'a S,
    /// The seed of all sequences.
    pub seed: u64,
    /// The numbers of the sequences.
    pub range: Range<u64>,
    /// The checked properties.
    pub selection: Selection,
    /// When to stop.
    pub stop: Stop,
    /// Whether to run everything twice and compare, and to test other requirements on the model.
    pub check_determinism: bool,
}

/// How a search ended.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Ended {
    /// All sequences were run.
    Complete,
    /// It stopped at a violation, or because enough behaviour was seen, as requested.
    Stopped,
    /// A deadline or the user interrupted it.
    Interrupted,
    /// The model breaks its contract.
    Unsound(Unsound),
}

/// The result of a search.
#[derive(Clone, PartialEq, Debug)]
pub struct Results {
    /// The sequences that were run, without gaps from the start of the range.
    pub range: Range<u64>,
    /// Counters of the work done.
    pub tally: Tally,
    /// Every violation.
    pub groups: Groups,
    /// How it ended.
    pub ended: Ended,
}

impl<S> Campaign<'_, S> {
    /// Runs the search on the current rayon pool. `proceed` is called before every batch; `on_progress` receives the
    /// merged results so far.
    pub fn run<M: Checked>(
        &self,
        proceed: impl Fn() -> bool + Sync,
        on_progress: impl FnMut(&Results),
    ) -> Results
    where
        S: Source<M>,
    {
        self.run_with(None, proceed, on_progress)
    }

    /// As [`Campaign::run`], and adds its violations to `sightings` at once.
    pub(crate) fn run_with<M: Checked>(
        &self,
        sightings: Option<&Sightings>,
        proceed: impl Fn() -> bool + Sync,
        mut on_progress: impl FnMut(&Results),
    ) -> Results
    where
        S: Source<M>,
    {
        let mut results = self.empty_results();
        self.watched::<M, _>(sightings, |progress| {
            while results.ended == Ended::Complete && results.range.end < self.range.end {
                let range = self.next_round::<M>(results.range.end);
                self.take(self.round::<M>(range, &proceed, progress), &mut results);
                on_progress(&results);
            }
        });
        results
    }

    /// Runs one sequence to its end, only to add its violations to `sightings`.
    pub(crate) fn repeat<M: Checked>(&self, sightings: &Sightings, sequence: u64)
    where
        S: Source<M>,
    {
        let job = self.repetition(Some(sightings));
        let run = || stop::exempt(|| repeating(|| self.source.run(&job, sequence..sequence + 1)));
        self.watched::<M, _>(Some(sightings), |progress| progress.batch(sequence, run));
    }

    /// The job of a sequence that runs a second time.
    fn repetition(&self, sightings: Option<&Sightings>) -> Job {
        let Self { seed, selection, .. } = *self;
        Job { seed, selection, check_determinism: false, sightings: sightings.cloned() }
    }

    /// Runs rounds while another thread watches their progress.
    fn watched<M: Checked, T>(
        &self,
        sightings: Option<&Sightings>,
        rounds: impl FnOnce(&Progress) -> T,
    ) -> T
    where
        S: Source<M>,
    {
        let job = self.repetition(None);
        let repeat = |sequence: u64| drop(self.source.run(&job, sequence..sequence + 1));
        Progress::watch(self.seed, sightings, &repeat, rounds)
    }

    /// Searches as one of several workers. Each runs some rounds, then all exchange their results, so every worker has
    /// the same ones. `properties` are all properties of the model.
    ///
    /// # Errors
    /// If another worker has failed.
    pub fn run_together<M: Checked>(
        &self,
        workers: &mut dyn Team,
        properties: &[PropertyId],
        proceed: impl Fn() -> bool + Sync,
        on_progress: impl FnMut(&Results),
    ) -> Result<Results, Lost>
    where
        S: Source<M>,
    {
        self.run_together_with(None, workers, properties, proceed, on_progress)
    }

    pub(crate) fn run_together_with<M: Checked>(
        &self,
        sightings: Option<&Sightings>,
        workers: &mut dyn Team,
        properties: &[PropertyId],
        proceed: impl Fn() -> bool + Sync,
        mut on_progress: impl FnMut(&Results),
    ) -> Result<Results, Lost>
    where
        S: Source<M>,
    {
        let mut results = self.empty_results();
        let mut rounds_of_each = 1;
        while results.ended == Ended::Complete && results.range.end < self.range.end {
            let mut rounds = Vec::new();
            let mut end = results.range.end;
            while end < self.range.end && rounds.len() < rounds_of_each * workers.size() {
                rounds.push(self.next_round::<M>(end));
                end = self.next_round::<M>(end).end;
            }
            let own = rounds[share_of(workers, rounds.len())].iter();
            let own: Vec<_> = self.watched::<M, _>(sightings, |progress| {
                own.map(|round| self.round::<M>(round.clone(), &proceed, progress)).collect()
            });
            for round in all_rounds(workers, &own, properties)? {
                // Rounds after the end of the search are ignored.
                if results.ended == Ended::Complete {
                    self.take(round, &mut results);
                }
            }
            on_progress(&results);
            rounds_of_each = (2 * rounds_of_each).min(ROUNDS_MAX);
        }
        Ok(results)
    }

    fn empty_results(&self) -> Results {
        Results {
            range: self.range.start..self.range.start,
            tally: Tally::default(),
            groups: Groups::default(),
            ended: Ended::Complete,
        }
    }

    fn next_round<M: Checked>(&self, start: u64) -> Range<u64>
    where
        S: Source<M>,
    {
        let short_end = start.saturating_add(SLOW_ROUND_SEQUENCES - start % SLOW_ROUND_SEQUENCES);
        start..self.range.end.min(if self.source.is_slow() { short_end } else { round_end(start) })
    }

    /// Runs the sequences of a round, and merges them in order, up to the first that was not run.
    fn round<M: Checked>(
        &self,
        range: Range<u64>,
        proceed: &(impl Fn() -> bool + Sync),
        progress: &Progress,
    ) -> Round
    where
        S: Source<M>,
    {
        let mut round = Round { batch: Batch::default(), is_complete: true };
        let mut start = range.start;
        while start < range.end {
            let end = range.end.min(self.source.generation_end(start));
            self.add_generation::<M>(start..end, proceed, progress, &mut round);
            start = range.start + round.batch.tally.sequences;
            if start < end || round.batch.unsound.is_some() {
                break;
            }
        }
        round
    }

    /// Runs sequences that do not depend on each other, in parallel.
    fn add_generation<M: Checked>(
        &self,
        range: Range<u64>,
        proceed: &(impl Fn() -> bool + Sync),
        progress: &Progress,
        round: &mut Round,
    ) where
        S: Source<M>,
    {
        let Self { source, seed, selection, check_determinism, .. } = *self;
        let job = Job { seed, selection, check_determinism, sightings: progress.sightings.clone() };
        // A small generation has small batches, to keep the threads busy.
        let size =
            ((source.generation_end(range.start) - range.start) / 64).clamp(4, BATCH_SEQUENCES);
        let end = range.end;
        let size = if source.is_slow() { 1 } else { size };
        let starts: Vec<u64> = range.step_by(size as usize).collect();
        let batch_of = |start: u64| start..end.min(start.saturating_add(size));
        // Batches begin in order, so little is lost at a time limit, and a slow search ends at its first violation.
        let next = AtomicUsize::new(0);
        let last = AtomicUsize::new(usize::MAX);
        let batches: Vec<_> = starts.iter().map(|_| OnceLock::new()).collect();
        parallel::map(starts.len(), |_| {
            let number = next.fetch_add(1, Relaxed);
            if number < last.load(Relaxed) && proceed() {
                let run = || source.run(&job, batch_of(starts[number]));
                let ended = progress.batch(starts[number], run);
                let Some(batch) = ended else { return };
                let batch = batches[number].get_or_init(|| batch);
                if (source.is_slow() || batch.has_storm())
                    && batch.groups.len() >= self.stop.kinds()
                {
                    last.fetch_min(number, Relaxed);
                }
            }
        });
        let batches =
            batches.into_iter().map(OnceLock::into_inner).take(last.into_inner().saturating_add(1));
        for (batch, start) in batches.zip(starts) {
            let Some(batch) = batch else {
                round.is_complete = false;
                break;
            };
            round.is_complete = batch.tally.sequences == batch_of(start).count() as u64;
            round.batch.add(batch);
            if round.batch.unsound.is_some() || !round.is_complete {
                break;
            }
        }
    }

    /// Adds the next round, and notes whether it was the last one.
    fn take(&self, round: Round, results: &mut Results) {
        let Round { batch: Batch { tally, groups, unsound }, is_complete } = round;
        results.tally.add(&tally);
        results.groups.add(&groups);
        results.range.end += tally.sequences;
        let enough = self.stop.kinds();
        let is_covered = || match self.stop {
            Stop::WhenCovered { unseen_of_billion, .. } => {
                is_covered(&results.tally, unseen_of_billion)
            }
            _ => false,
        };
        results.ended = match unsound {
            Some(unsound) => Ended::Unsound(unsound),
            None if !is_complete => Ended::Interrupted,
            None if results.groups.len() >= enough || is_covered() => Ended::Stopped,
            None => Ended::Complete,
        };
    }
}

/// Whether the search has seen enough. Checking after every round raises the chance of stopping too early, so this uses
/// a wider confidence interval.
fn is_covered(tally: &Tally, unseen_of_billion: u32) -> bool {
    let unseen = tally.seen.unseen_for_stopping(tally.sequences);
    unseen.is_some_and(|unseen| unseen.at_most * 1e9 <= f64::from(unseen_of_billion))
}

/// The first position at or after `sequence` at which a search may stop early. If a search that stops at violations is
/// divided into shards, they must begin and end at such positions.
pub fn next_stop(sequence: u64) -> u64 {
    if sequence == 0 { 0 } else { round_end(sequence - 1) }
}

/// Number of consecutive sequences that may learn from each other.
const LINEAGE_SEQUENCES: u64 = 32 * ROUND_SEQUENCES_MAX;

/// The first sequence of the lineage of `sequence`. A sequence may depend on those of earlier generations in its lineage, and
/// on no others. So a search that begins within a lineage may have to draw its earlier sequences too.
pub const fn lineage_of(sequence: u64) -> u64 {
    // The first rounds are together this much shorter than two full ones.
    let shifted = sequence.saturating_add(FIRST_ROUND_SEQUENCES);
    (shifted - shifted % LINEAGE_SEQUENCES).saturating_sub(FIRST_ROUND_SEQUENCES)
}

/// The end of the round that contains `sequence`. Rounds have fixed positions, so the shards of a search stop where a
/// single search would.
fn round_end(sequence: u64) -> u64 {
    let (mut end, mut length) = (FIRST_ROUND_SEQUENCES, FIRST_ROUND_SEQUENCES);
    while end <= sequence && length < ROUND_SEQUENCES_MAX {
        length *= 2;
        end += length;
    }
    if sequence < end {
        return end;
    }
    let rounds = (sequence - end) / ROUND_SEQUENCES_MAX + 1;
    end.saturating_add(rounds.saturating_mul(ROUND_SEQUENCES_MAX))
}

#[cfg(test)]
mod tests {
    use super::round_end;

    #[test]
    fn every_sequence_belongs_to_one_round() {
        let mut ends = vec![0];
        while ends.len() < 9 {
            ends.push(round_end(*ends.last().unwrap()));
        }
        assert_eq!(ends, [0, 512, 1536, 3584, 7680, 15872, 24064, 32256, 40448]);
        for pair in ends.windows(2) {
            assert!((pair[0]..pair[1]).all(|sequence| round_end(sequence) == pair[1]));
        }
        assert_eq!(round_end(u64::MAX - 1), u64::MAX);
    }
}
