//! Long histories with many writes of unknown outcome, or with equal values. The expected results follow from their
//! construction.

use super::exhaustive_search::Step::{self, Accept, Read, Refuse, Submit, Unresolve};
use super::{NOT_LINEARIZABLE, nothing_yet, tell};
use crate::testing::{Dice, Run};

/// The kind of violation, if there is one.
fn broken(run: &Run) -> Option<&'static str> {
    run.findings().violations.first().map(|violation| violation.evidence.kind())
}

/// Reports `steps`, which must not cause a violation.
fn tell_all(run: &mut Run, steps: impl IntoIterator<Item = Step>) {
    for step in steps {
        tell(run, step);
        assert_eq!(broken(run), None, "{step:?}");
    }
}

/// A simulated store whose writes take effect some time after their submission, or never. It has few values, so most
/// writes are equal to others.
struct Store {
    dice: Dice,
    registers: Vec<Option<usize>>,
    /// Writes that can still take effect: their number, key and value.
    open: Vec<(usize, u16, usize)>,
    submitted: usize,
    history: Vec<Step>,
}

impl Store {
    fn new(keys: usize) -> Self {
        let registers = vec![None; keys];
        let open = Vec::new();
        Self { dice: Dice(17), registers, open, submitted: 0, history: Vec::new() }
    }

    /// Submits a write with a random key and value.
    fn submit(&mut self) -> (usize, u16, usize) {
        let key = self.dice.below(self.registers.len()) as u16;
        let write = (self.submitted, key, self.dice.below(5));
        self.submitted += 1;
        self.history.push(Submit(write.0, write.1, write.2));
        write
    }

    /// Sometimes applies one of the open writes.
    fn let_one_happen(&mut self) {
        if !self.open.is_empty() && self.dice.one_in(2) {
            let (_, key, value) = self.open.swap_remove(self.dice.below(self.open.len()));
            self.registers[usize::from(key)] = Some(value);
        }
    }

    /// Submits a write without an answer. Half of these writes wait forever, the others get an unknown outcome.
    fn leave_open(&mut self) {
        let write = self.submit();
        self.open.push(write);
        if self.dice.one_in(2) {
            self.history.push(Unresolve(write.0));
        }
    }

    /// Submits a write that is accepted or refused immediately.
    fn answer(&mut self) {
        let (write, key, value) = self.submit();
        if self.dice.one_in(4) {
            self.history.push(Refuse(write));
        } else {
            self.registers[usize::from(key)] = Some(value);
            self.history.push(Accept(write));
        }
    }

    fn read(&mut self) {
        let key = self.dice.below(self.registers.len());
        self.history.push(Read(key as u16, self.registers[key]));
    }
}

#[test]
fn two_thousand_open_writes_are_decided() {
    let mut store = Store::new(100);
    for operation in 0..10_000 {
        store.let_one_happen();
        match operation % 5 {
            0 => store.leave_open(),
            1 | 2 => store.answer(),
            _ => store.read(),
        }
    }
    let mut run = nothing_yet();
    tell_all(&mut run, store.history);
    run.assert_holds();
    assert_eq!((store.submitted, run.tested()), (6_000, 4_000));
    // A wrong read of any key is still detected.
    for key in 0..100 {
        let mut run = run.clone();
        let (first, second) = (6_000, 6_001);
        let values = [Submit(first, key, 8), Accept(first), Submit(second, key, 9), Accept(second)];
        tell_all(&mut run, values.into_iter().chain([Read(key, Some(9))]));
        tell(&mut run, Read(key, Some(8)));
        assert_eq!(broken(&run), Some(NOT_LINEARIZABLE), "k{key}");
    }
}

#[test]
fn open_writes_of_other_keys_hide_no_violation() {
    let mut run = nothing_yet();
    tell_all(&mut run, (0..1_000).map(|write| Submit(write, 1 + (write % 7) as u16, write)));
    tell_all(&mut run, [Submit(1_000, 0, 1), Accept(1_000)]);
    tell(&mut run, Read(0, None));
    assert_eq!(broken(&run), Some(NOT_LINEARIZABLE));
}

#[test]
fn unread_open_writes_hide_no_violation() {
    let mut run = nothing_yet();
    for write in 0..10_000 {
        tell_all(&mut run, [Submit(write, 0, 10 + write), Unresolve(write)]);
    }
    tell_all(&mut run, [Submit(10_000, 0, 1), Accept(10_000), Read(0, Some(1))]);
    tell(&mut run, Read(0, Some(2)));
    assert_eq!(broken(&run), Some(NOT_LINEARIZABLE));
}

/// For each of two values, 1,000 writes wait and 1,000 have an unknown outcome. Then reads return the two values in
/// turn, 600 times each.
fn many_equal_writes() -> Run {
    let mut run = nothing_yet();
    for write in 0..4_000 {
        tell_all(&mut run, [Submit(write, 0, write % 2)]);
        if write % 4 >= 2 {
            tell_all(&mut run, [Unresolve(write)]);
        }
    }
    tell_all(&mut run, (0..1_200).map(|read| Read(0, Some(read % 2))));
    run
}

/// The number of steps until the first violation, and its kind.
fn breaks_at(
    run: &mut Run,
    steps: impl IntoIterator<Item = Step>,
) -> Option<(usize, &'static str)> {
    steps.into_iter().enumerate().find_map(|(index, step)| {
        tell(run, step);
        Some((index, broken(run)?))
    })
}

#[test]
fn each_of_many_equal_writes_takes_effect_once() {
    let mut run = many_equal_writes();
    // Each value was written 2,000 times and read 600 times, so it can be read 1,400 more times.
    let reads = (0..4_000).map(|read| Read(0, Some(read % 2)));
    assert_eq!(breaks_at(&mut run, reads), Some((2_800, NOT_LINEARIZABLE)));
}

#[test]
fn equal_writes_can_be_refused_unless_reads_need_them() {
    let mut run = many_equal_writes();
    // The first value is read 1,400 times. Writes with unknown outcome explain 1,000 of these reads, and waiting writes
    // the other 400, so the other 600 waiting writes can be refused.
    tell_all(&mut run, (1_200..2_800).map(|read| Read(0, Some(read % 2))));
    let waiting = (0..4_000).step_by(4);
    let refusals: Vec<_> = waiting.map(Refuse).collect();
    assert_eq!(breaks_at(&mut run, refusals), Some((600, "refused-write-took-effect")));
}

#[test]
fn accepted_equal_writes_count_as_read() {
    let mut run = many_equal_writes();
    // The first 600 accepted writes are those that were read; the other 400 take effect now.
    tell_all(&mut run, (0..4_000).step_by(4).map(Accept));
    // The current value is the first, from the last accepted write. Of the first value, 1,000 writes with unknown
    // outcome are left; of the second, 1,400.
    let reads = (0..4_000).map(|read| Read(0, Some(read % 2)));
    assert_eq!(breaks_at(&mut run, reads), Some((2_002, NOT_LINEARIZABLE)));
}
