//! A reference implementation of linearizability: a history is linearizable if the writes have an order in which every
//! read returns the right value. The incremental checker must agree with it at every step of many random histories.

use super::{history, tell};
use crate::testing::Dice;
use highwater_types::canonical::Canonical;
use std::collections::{HashMap, HashSet};

/// An event of a history. Writes and values are numbered.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Step {
    /// A write is submitted: its number, key and value.
    Submit(usize, u16, usize),
    /// The write was accepted, so it has taken effect.
    Accept(usize),
    /// The write was refused, so it never takes effect.
    Refuse(usize),
    /// The outcome is unknown: the write may take effect at any later time, or never.
    Unresolve(usize),
    /// A read of this key returns this value.
    Read(u16, Option<usize>),
}

use Step::{Accept, Read, Refuse, Submit, Unresolve};

const KEYS: usize = 2;
const WRITES_MAX: usize = 9;

/// A state of the search after `next` steps: the writes that have taken effect, and the values of all keys.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Moment {
    next: usize,
    done: [bool; WRITES_MAX],
    values: [Option<usize>; KEYS],
}

/// Whether some order of the writes explains all of `steps`.
fn is_linearizable(steps: &[Step]) -> bool {
    let start = Moment { next: 0, done: [false; WRITES_MAX], values: [None; KEYS] };
    let mut seen = HashSet::new();
    let mut rest = vec![start];
    while let Some(moment) = rest.pop() {
        let Some(&step) = steps.get(moment.next) else { return true };
        if !seen.insert(moment.clone()) {
            continue;
        }
        rest.extend(writes_that_take_effect(steps, &moment));
        let goes_on = match step {
            Submit(..) | Refuse(_) | Unresolve(_) => true,
            Accept(write) => moment.done[write],
            Read(key, found) => moment.values[usize::from(key)] == found,
        };
        if goes_on {
            rest.push(Moment { next: moment.next + 1, ..moment });
        }
    }
    false
}

/// The next states: one for each submitted write that can take effect now and is never refused.
fn writes_that_take_effect(steps: &[Step], moment: &Moment) -> Vec<Moment> {
    let begun = steps[..moment.next].iter().filter_map(|step| match *step {
        Submit(write, key, value) => Some((write, key, value)),
        _ => None,
    });
    let may = begun.filter(|&(write, ..)| !moment.done[write] && !steps.contains(&Refuse(write)));
    may.map(|(write, key, value)| {
        let mut after = moment.clone();
        after.done[write] = true;
        after.values[usize::from(key)] = Some(value);
        after
    })
    .collect()
}

/// Draws random histories. Most reads return the value of registers to which writes are applied at random times, so
/// many histories are linearizable or almost so.
struct Author {
    dice: Dice,
    keys: usize,
    values: usize,
    writes_max: usize,
    /// A waiting write takes effect once in this many steps.
    effects_one_in: usize,
    /// Number of answers in ten steps.
    answers: usize,
    /// A read returns a wrong value once in this many times.
    lies_one_in: usize,
    registers: [Option<usize>; KEYS],
    writes: Vec<Write>,
}

struct Write {
    key: usize,
    value: usize,
    waits: bool,
    /// Whether it has taken effect, or never will.
    done: bool,
}

impl Author {
    fn new(seed: u64) -> Self {
        let mut dice = Dice(seed);
        Self {
            keys: 1 + dice.below(KEYS),
            values: 1 + dice.below(4),
            writes_max: [5, 7, WRITES_MAX][dice.below(3)],
            effects_one_in: [2, 4, 12][dice.below(3)],
            answers: [1, 2, 3][dice.below(3)],
            lies_one_in: [4, 10, 1000][dice.below(3)],
            registers: [None; KEYS],
            writes: Vec::new(),
            dice,
        }
    }

    fn history(mut self) -> Vec<Step> {
        let length = 4 + self.dice.below(22);
        (0..length).map(|_| self.step()).collect()
    }

    fn step(&mut self) -> Step {
        self.let_writes_take_effect();
        let waiting: Vec<usize> =
            (0..self.writes.len()).filter(|&write| self.writes[write].waits).collect();
        if self.dice.one_in(40) {
            self.crash();
        }
        match self.dice.below(10) {
            0..3 if self.writes.len() < self.writes_max => self.submit(),
            kind if (3..3 + self.answers).contains(&kind) && !waiting.is_empty() => {
                let write = waiting[self.dice.below(waiting.len())];
                self.answer(write)
            }
            _ => self.read(),
        }
    }

    fn let_writes_take_effect(&mut self) {
        for write in 0..self.writes.len() {
            if !self.writes[write].done && self.dice.one_in(self.effects_one_in) {
                self.take_effect(write);
            }
        }
    }

    fn take_effect(&mut self, write: usize) {
        let write = &mut self.writes[write];
        self.registers[write.key] = Some(write.value);
        write.done = true;
    }

    fn submit(&mut self) -> Step {
        let (key, value) = (self.dice.below(self.keys), self.dice.below(self.values));
        self.writes.push(Write { key, value, waits: true, done: false });
        Submit(self.writes.len() - 1, key as u16, value)
    }

    /// All waiting clients lose their connections, so they never receive an answer.
    fn crash(&mut self) {
        for write in &mut self.writes {
            write.waits = false;
        }
    }

    fn answer(&mut self, write: usize) -> Step {
        self.writes[write].waits = false;
        match (self.writes[write].done, self.dice.below(3)) {
            (true, _) if self.dice.one_in(self.lies_one_in) => Refuse(write),
            (true, 0..2) => Accept(write),
            (false, 0) => {
                self.take_effect(write);
                Accept(write)
            }
            (false, 1) => {
                self.writes[write].done = true;
                Refuse(write)
            }
            _ => Unresolve(write),
        }
    }

    fn read(&mut self) -> Step {
        let key = self.dice.below(self.keys);
        let found = if self.dice.one_in(self.lies_one_in) {
            self.dice.below(self.values + 1).checked_sub(1)
        } else {
            self.registers[key]
        };
        Read(key as u16, found)
    }
}

/// Whether some read returns a value that two open writes have.
fn has_open_duplicates(steps: &[Step]) -> bool {
    let mut open: Vec<(usize, u16, usize)> = Vec::new();
    for &step in steps {
        match step {
            Submit(write, key, value) => open.push((write, key, value)),
            Accept(write) | Refuse(write) => open.retain(|&(other, ..)| other != write),
            Unresolve(_) => {}
            Read(key, found) => {
                let is_alike = |&&(_, other, value): &&(usize, u16, usize)| {
                    (other, Some(value)) == (key, found)
                };
                if open.iter().filter(is_alike).count() > 1 {
                    return true;
                }
            }
        }
    }
    false
}

#[test]
fn the_checker_fails_at_the_step_of_exhaustive_search() {
    let mut reads = 0;
    let mut refusals = 0;
    let mut linearizable = 0;
    let mut duplicates = 0;
    for seed in 0..50_000 {
        let steps = Author::new(seed).history();
        let mut run = history(&[]);
        let broken_at = steps.iter().position(|&step| {
            tell(&mut run, step);
            !run.findings().violations.is_empty()
        });
        duplicates += usize::from(has_open_duplicates(&steps));
        if let Some(last) = broken_at {
            match steps[last] {
                Read(..) => reads += 1,
                Refuse(_) => refusals += 1,
                other => panic!("seed {seed}: {other:?} cannot break a history: {steps:?}"),
            }
            assert!(is_linearizable(&steps[..last]), "seed {seed}, step {last}: {steps:?}");
            assert!(!is_linearizable(&steps[..=last]), "seed {seed}, step {last}: {steps:?}");
        } else {
            linearizable += 1;
            assert!(is_linearizable(&steps), "seed {seed}: {steps:?}");
        }
    }
    // The number of compared cases.
    assert_eq!((reads, refusals, linearizable, duplicates), (17_899, 744, 31_357, 21_529));
}

/// Continues the past `steps` with random writes, answers and reads. Returns the number of steps until a violation is
/// found. An answer selects a waiting write by its place in the order of submission, so the same `future` fits any two
/// pasts with equally many waiting writes.
fn breaks_after(steps: &[Step], future: u64) -> Option<usize> {
    let mut dice = Dice(future);
    let mut run = history(steps);
    let mut submitted = WRITES_MAX;
    let mut waiting: Vec<usize> = Vec::new();
    for &step in steps {
        match step {
            Submit(write, ..) => waiting.push(write),
            Accept(write) | Refuse(write) | Unresolve(write) => waiting.retain(|&w| w != write),
            Read(..) => {}
        }
    }
    (0..12).position(|_| {
        let step = match dice.below(6) {
            0 => {
                waiting.push(submitted);
                submitted += 1;
                Submit(submitted - 1, 0, dice.below(2))
            }
            1..4 if !waiting.is_empty() => {
                let write = waiting.remove(dice.below(waiting.len()));
                [Accept(write), Accept(write), Refuse(write), Unresolve(write)][dice.below(4)]
            }
            _ => Read(0, dice.below(3).checked_sub(1)),
        };
        tell(&mut run, step);
        !run.findings().violations.is_empty()
    })
}

#[test]
fn equal_encodings_have_equal_futures() {
    let mut states: HashMap<Vec<u64>, Vec<Step>> = HashMap::new();
    let mut merged = 0;
    for seed in 0..10_000 {
        let mut author = Author::new(seed);
        author.keys = 1;
        author.values = 2;
        let mut steps = author.history();
        steps.truncate(9);
        let run = history(&steps);
        if !run.findings().violations.is_empty() {
            continue;
        }
        let mut words = Vec::new();
        run.checker().encode(&mut words);
        let other = states.entry(words).or_insert_with(|| steps.clone());
        if *other != steps {
            merged += 1;
            for future in 0..4 {
                let future = seed * 4 + future;
                assert_eq!(
                    breaks_after(&steps, future),
                    breaks_after(other, future),
                    "future {future} of {steps:?} and {other:?}"
                );
            }
        }
    }
    assert!(merged > 2_500, "{merged} merged, {} states", states.len());
}

#[test]
fn exhaustive_search_decides_known_histories() {
    assert!(is_linearizable(&[Submit(0, 0, 1), Read(0, None), Read(0, Some(1)), Accept(0)]));
    assert!(!is_linearizable(&[Submit(0, 0, 1), Accept(0), Read(0, None)]));
    assert!(!is_linearizable(&[Read(0, Some(1)), Submit(0, 0, 1)]));
    assert!(!is_linearizable(&[Submit(0, 0, 1), Read(0, Some(1)), Refuse(0)]));
    assert!(is_linearizable(&[Submit(0, 0, 1), Unresolve(0), Read(0, None), Read(0, Some(1))]));
}
