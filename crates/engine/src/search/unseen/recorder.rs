//! Records the behaviours of runs. It takes only a few instructions per operation.
//!
//! If a model has abstract states, each is a behaviour. If it names its branches, a behaviour is a pair of consecutively
//! reached branches or premises. Otherwise it is three steps in a row: kinds of operations with their answers.

use crate::model::Kind;
use crate::search::Answered;
use crate::search::unseen::pairs::Pairs;
use crate::search::unseen::seen::Seen;
use highwater_types::{PROPERTIES_MAX, Selection};

/// Branches are numbered below `PREMISES`, and premises from there on. `START` stands for the start of a run.
const PREMISES: u16 = 64;
const START: u16 = 128;

/// Records the behaviours of successive runs.
#[derive(Clone, Debug, Default)]
pub(in crate::search) struct Recorder {
    /// Whether the sequence depends on earlier ones.
    pub is_dependent: bool,
    sequence: u64,
    /// The reached branches.
    reached: u64,
    /// Properties whose premise has not occurred yet.
    untested: u64,
    /// The last reached branch or premise.
    last: u16,
    pairs: Pairs,
    /// The two previous steps.
    before: [u64; 2],
    /// The behaviours of this run, if they are abstract states, or three steps each.
    steps: Vec<u64>,
}

#[inline]
const fn step_number(kind: Kind, answer: u64) -> u64 {
    answer.wrapping_add(kind.0 as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}

#[inline]
const fn in_a_row([first, second, third]: [u64; 3]) -> u64 {
    first.rotate_left(42) ^ second.rotate_left(21) ^ third
}

/// The ID of a behaviour of three steps, in a model without branches. Steps before the start of a run are `None`.
pub fn three_steps(steps: [Option<(Kind, Answered)>; 3]) -> u64 {
    in_a_row(steps.map(|step| step.map_or(0, |(kind, answer)| step_number(kind, answer.mark()))))
}

impl Recorder {
    /// Starts a sequence with these checked properties.
    #[inline]
    pub(crate) fn begin(&mut self, sequence: u64, checked: Selection) {
        self.sequence = sequence;
        self.reached = 0;
        self.untested = checked.bits();
        (self.last, self.before) = (START, [0; 2]);
        self.steps.clear();
    }

    /// Receives the branches reached so far, and the test counts of properties. New premises are recorded together with
    /// the next new branch.
    #[inline]
    pub(crate) fn reach(&mut self, branches: u64, tested: &[u64; PROPERTIES_MAX]) {
        let new = branches & !self.reached;
        if new != 0 {
            self.reached = branches;
            self.note(new, tested);
        }
    }

    /// Records new branches and premises, each paired with the one reached before it. This is rare: most operations
    /// reach nothing new.
    #[cold]
    #[inline(never)]
    fn note(&mut self, branches: u64, tested: &[u64; PROPERTIES_MAX]) {
        let mut premises = 0;
        let mut untested = self.untested;
        while untested != 0 {
            let property = untested.trailing_zeros();
            premises |= u64::from(tested[property as usize] > 0) << property;
            untested &= untested - 1;
        }
        self.untested &= !premises;
        let before = self.last;
        for (first, mut new) in [(0, branches), (PREMISES, premises)] {
            while new != 0 {
                self.last = first + new.trailing_zeros() as u16;
                self.pairs.note(before, self.last, self.sequence);
                new &= new - 1;
            }
        }
    }

    /// Records an operation; `answer` identifies its answer.
    #[inline]
    pub(crate) fn step(&mut self, kind: Kind, answer: u64) {
        let [first, second] = self.before;
        let third = step_number(kind, answer);
        self.steps.push(in_a_row([first, second, third]));
        self.before = [second, third];
    }

    /// Records the abstract state after an operation.
    #[inline]
    pub(crate) fn state(&mut self, state: u64) {
        if self.steps.last() != Some(&state) {
            self.steps.push(state);
        }
    }

    /// Ends a run.
    #[inline]
    pub(crate) fn end(&mut self, seen: &mut Seen) {
        if self.is_dependent {
            return seen.note_dependent(&self.steps);
        }
        for &steps in &self.steps {
            seen.note(steps, self.sequence);
        }
        if self.pairs.is_full(self.sequence) {
            self.pairs.flush(seen);
        }
    }

    /// Stores the remaining pairs after the last run.
    pub(crate) fn end_all(mut self, seen: &mut Seen) {
        self.pairs.flush(seen);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The behaviours of a run that reaches these branches, and tests property 3 from the second step on.
    fn shown(steps: &[u64]) -> Seen {
        let mut recorder = Recorder::default();
        let mut seen = Seen::default();
        recorder.begin(7, Selection::from_bits(0b1000));
        let mut tested = [0; PROPERTIES_MAX];
        for &branches in steps {
            recorder.reach(branches, &tested);
            tested[3] += 1;
        }
        recorder.end(&mut seen);
        recorder.end_all(&mut seen);
        seen
    }

    #[test]
    fn the_order_of_branches_and_premises_matters() {
        let pair = |before: u64, last: u64| before << 7 | last;
        let start = u64::from(START);
        let one = shown(&[0b1, 0b1, 0b101]);
        let all = [pair(start, 0), pair(0, 2), pair(0, 64 + 3)];
        assert!(all.iter().all(|&one_of| one.contains(one_of)), "{one:?}");
        assert_eq!(one.behaviours(), Some(3));
        assert_ne!(one, shown(&[0b100, 0b100, 0b101]), "the other way round");
    }

    #[test]
    fn the_order_of_three_steps_matters() {
        let step = |kind, words| Some((Kind(kind), Answered::Applied(words)));
        let [a, b] = [step(0, "done"), step(1, "done")];
        let orders = [[a, a, b], [a, b, a], [b, a, a], [None, a, b], [None, None, b]];
        let refused = Some((Kind(0), Answered::Refused("done")));
        let mut numbers = orders.map(three_steps).to_vec();
        numbers.push(three_steps([refused, a, b]));
        numbers.sort_unstable();
        numbers.dedup();
        assert_eq!(numbers.len(), 6);
    }
}
