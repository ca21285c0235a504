//! Counters of a search. They can be summed over machines.

use crate::model::{BRANCHES_MAX, Kind, Model, Operation, Outcome};
use crate::run::Verdict;
use crate::search::answered::Answered;
use crate::search::unseen::Seen;
use highwater_base::sort;
use highwater_types::PROPERTIES_MAX;

/// Counts over many sequences.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Tally {
    /// Sequences run.
    pub sequences: u64,
    /// Operations tried, refused ones included.
    pub operations: u64,
    /// Sequences ended early by a limit of the model, as in a message storm.
    pub halted: u64,
    /// How often each premise held, indexed by property.
    pub tested: [u64; PROPERTIES_MAX],
    /// Sequences that violate each property.
    pub violated: [u64; PROPERTIES_MAX],
    /// Sequences in which the check of each property was undecided.
    pub undecided: [u64; PROPERTIES_MAX],
    /// Sequences that reached each branch of the protocol.
    pub branches: [u64; BRANCHES_MAX],
    /// The model's own counters at the end of a run: [`RunFacts::counted`](crate::model::RunFacts::counted).
    pub counted: Vec<u64>,
    /// The answers to operations.
    pub answers: Answers,
    /// The seen behaviours.
    pub seen: Seen,
}

/// Counts the answers to operations of each kind.
#[derive(Clone, Debug)]
pub struct Answers {
    /// The distinct answers, in the order of their first occurrence.
    distinct: Vec<Answered>,
    /// Counts by answer, then by kind.
    counts: Vec<Vec<u64>>,
    /// By answer: [`Answered::mark`].
    marks: Vec<u64>,
    /// Likely positions in `distinct`, by text address, to avoid most searches.
    hints: [u8; HINTS],
}

const HINTS: usize = 256;

impl Default for Answers {
    fn default() -> Self {
        Self { distinct: Vec::new(), counts: Vec::new(), marks: Vec::new(), hints: [0; HINTS] }
    }
}

impl Answers {
    #[inline]
    pub(super) fn count(&mut self, kind: Kind, answered: Answered, number: u64, kinds: usize) {
        let index = self.index(answered, kinds);
        self.counts[index][kind.0] += number;
    }

    /// [`Answered::mark`].
    #[inline]
    pub(super) fn mark(&mut self, answered: Answered, kinds: usize) -> u64 {
        let index = self.index(answered, kinds);
        self.marks[index]
    }

    #[inline]
    fn index(&mut self, answered: Answered, kinds: usize) -> usize {
        let hint = answered.parts().1.as_ptr() as usize / 4 % HINTS;
        let index = usize::from(self.hints[hint]);
        if self.distinct.get(index).is_some_and(|known| known.is_same_allocation(answered)) {
            return index;
        }
        let index = self.find_or_add(answered, kinds);
        self.hints[hint] = index as u8;
        index
    }

    #[cold]
    fn find_or_add(&mut self, answered: Answered, kinds: usize) -> usize {
        let known = self.distinct.iter().position(|&known| known == answered);
        known.unwrap_or_else(|| {
            self.distinct.push(answered);
            self.counts.push(vec![0; kinds]);
            self.marks.push(answered.mark());
            self.distinct.len() - 1
        })
    }

    /// The answers to operations of this kind with their counts, sorted.
    pub fn of(&self, kind: Kind) -> Vec<(Answered, u64)> {
        let distinct = self.distinct.iter().copied().zip(&self.counts);
        let mut counts: Vec<_> =
            distinct.map(|(answer, counts)| (answer, counts[kind.0])).collect();
        counts.retain(|&(_, count)| count > 0);
        sort::ascending(&mut counts);
        counts
    }

    /// The answers, each with its counts by kind.
    pub(super) fn iter(&self) -> impl Iterator<Item = (Answered, &[u64])> {
        self.distinct.iter().copied().zip(self.counts.iter().map(Vec::as_slice))
    }

    fn add(&mut self, other: &Self) {
        for (&answer, counts) in other.distinct.iter().zip(&other.counts) {
            for (kind, &count) in counts.iter().enumerate() {
                self.count(Kind(kind), answer, count, counts.len());
            }
        }
    }
}

/// Ignores the order of first occurrence.
impl PartialEq for Answers {
    fn eq(&self, other: &Self) -> bool {
        let kinds = |one: &Self| one.counts.first().map_or(0, Vec::len);
        let all = 0..kinds(self).max(kinds(other));
        (self.distinct.is_empty() == other.distinct.is_empty())
            && all.map(Kind).all(|kind| self.of(kind) == other.of(kind))
    }
}

impl Eq for Answers {}

impl Default for Tally {
    fn default() -> Self {
        Self {
            sequences: 0,
            operations: 0,
            halted: 0,
            tested: [0; PROPERTIES_MAX],
            violated: [0; PROPERTIES_MAX],
            undecided: [0; PROPERTIES_MAX],
            branches: [0; BRANCHES_MAX],
            counted: Vec::new(),
            answers: Answers::default(),
            seen: Seen::default(),
        }
    }
}

impl Tally {
    /// Counts one operation.
    #[inline]
    pub(crate) fn count_outcome<M: Model>(&mut self, kind: Kind, outcome: &Outcome<M::Answer>) {
        self.answers.count(kind, Answered::of::<M>(outcome), 1, M::Operation::kinds().len());
    }

    /// Counts one sequence.
    pub(crate) fn count_sequence(&mut self, verdict: &Verdict, mut branches: u64) {
        self.sequences += 1;
        self.operations += verdict.operations as u64;
        self.halted += u64::from(verdict.halted.is_some());
        for (sum, tested) in self.tested.iter_mut().zip(verdict.tested) {
            *sum += tested;
        }
        for failure in &verdict.failures {
            self.violated[failure.property().index()] += 1;
        }
        let mut undecided = verdict.undecided.bits();
        while undecided != 0 {
            self.undecided[undecided.trailing_zeros() as usize] += 1;
            undecided &= undecided - 1;
        }
        while branches != 0 {
            self.branches[branches.trailing_zeros() as usize] += 1;
            branches &= branches - 1;
        }
    }

    /// Adds another count.
    pub fn add(&mut self, other: &Self) {
        self.sequences += other.sequences;
        self.operations += other.operations;
        self.halted += other.halted;
        self.answers.add(&other.answers);
        self.seen.add(&other.seen);
        // The number of counters is unknown before the first sequence.
        if self.counted.len() < other.counted.len() {
            self.counted.resize(other.counted.len(), 0);
        }
        let pairs = [
            (self.tested.as_mut_slice(), other.tested.as_slice()),
            (&mut self.violated, &other.violated),
            (&mut self.undecided, &other.undecided),
            (&mut self.branches, &other.branches),
            (&mut self.counted, &other.counted),
        ];
        for (sums, counts) in pairs {
            for (sum, count) in sums.iter_mut().zip(counts) {
                *sum += count;
            }
        }
    }
}
