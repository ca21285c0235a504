//! `client-linearizability`: clients see one register per key.
//!
//! Reads are instantaneous; writes take effect sometime between submission and answer. The algorithm is the
//! just-in-time linearization of Wing and Gong (JPDC 1993) in Lowe's form ("Testing for linearizability", 2017),
//! computed incrementally: a write is linearized only when a read or an answer needs it. Lowe keeps every possible
//! past; there can be one for each set of writes. Registers with instantaneous reads do not need these sets:
//!
//! - *Between two reads of a key, only the last write is visible.* Every other write submitted by then can have taken
//!   effect just before the last one. So a key needs only a list of [`Candidate`]s: its possible values, each with the
//!   latest moment at which it can have been written.
//! - *A read of a value that is not a candidate needs an open write of this value.* Reads of different values never
//!   need the same write. The write takes effect at the instant of the read: the later it does, the more other writes
//!   it can have overwritten. If several open writes have the value, the choice stays open, and `waiting` counts them.
//! - *If an earlier read can have used an accepted write, the checker assumes that it did.* The alternative is that the
//!   read used another write *b* of the same value, and that the accepted write took effect only just before it was
//!   answered. This could only help to explain a later read of the same value. But under the assumption, *b* is still
//!   open, and explains that later read as well.
//!
//! So there is no search and no limit: an event costs one pass over the waiting writes, and writes with unknown outcome
//! are only counted.

pub(crate) mod files;
mod waiting;

use crate::InvariantId;
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::{
    AckLevel, Event, Evidence, Fact, KeyId, ReadLevel, ValueId, View, WriteId,
};
use highwater_types::Stamped;
use highwater_types::canonical::{Canonical, Sink};
use smallvec::SmallVec;
use waiting::{WaitingWrite, WaitingWrites};

/// Per key, accepted `ALL_ISR` writes and linearizable or lease reads are linearizable. `LEADER` writes, and writes
/// that were appended but not accepted, may take effect once, even later, or never. A write refused at admission
/// never takes effect.
#[derive(Debug)]
pub struct ClientLinearizability;

/// The observations of clients so far, as far as later checks depend on them.
#[derive(Debug, Default)]
pub struct Linearizations {
    waiting: WaitingWrites,
    /// By key; keys beyond the end were never used.
    registers: Vec<Register>,
    /// Number of submitted writes. It serves as the clock, because only the order of submissions relative to other
    /// events matters.
    submitted: u32,
}

highwater_types::clone_in_place!(Linearizations: copied {} each { registers } cloned { waiting, submitted });

/// The state of one key, without waiting writes.
#[derive(Clone, Debug)]
struct Register {
    /// The values that a read can return without another write; distinct, and never empty.
    candidates: SmallVec<Candidate, 2>,
    /// Writes with unknown outcome that no read needs, by value. Their outcome will never be known, so writes with
    /// equal values are interchangeable.
    indeterminate: SmallVec<Indeterminate, 8>,
}

/// A possible current value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Candidate {
    value: Option<ValueId>,
    /// The latest moment at which it can have been written, as the number of writes submitted until then.
    since: u32,
}

/// Writes of one value with unknown outcome.
#[derive(Clone, Copy, Debug)]
struct Indeterminate {
    value: ValueId,
    /// Their number, at least one.
    writes: u32,
}

/// The state of a key before the first write.
const ABSENT: Candidate = Candidate { value: None, since: 0 };

impl Invariant for ClientLinearizability {
    type Ghost = Stamped<Linearizations>;
    const NAME: &'static str = InvariantId::ClientLinearizability.name();
    const STATEMENT: &'static str = InvariantId::ClientLinearizability.statement();

    #[inline]
    fn check<V: View>(
        ghost: &mut Stamped<Linearizations>,
        _ledger: &Ledger,
        event: Event,
        _view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        match event {
            Event::WriteSubmitted { write, key, value, .. } => ghost.submit(write, key, value),
            Event::WriteRefused { write } => return ghost.refused(write),
            Event::WriteAnswered { write, ack: AckLevel::AllIsr, accepted: true, .. } => {
                ghost.accepted(write);
            }
            Event::WriteAnswered { write, .. } => ghost.unresolved(write),
            Event::ReadServed { level: ReadLevel::Linearizable, key, value, .. } => {
                *tested += 1;
                return ghost.read(key, value);
            }
            _ => {}
        }
        Ok(())
    }
}

impl Linearizations {
    fn submit(&mut self, write: WriteId, key: KeyId, value: ValueId) {
        self.waiting.submit(write, key, value, self.submitted);
        self.submitted += 1;
    }

    fn refused(&mut self, write: WriteId) -> Result<(), Finding> {
        match self.waiting.refuse(write) {
            Some((refused, false)) => Err(refused_but_seen(refused).into()),
            _ => Ok(()),
        }
    }

    fn unresolved(&mut self, write: WriteId) {
        if let Some((unresolved, is_spare)) = self.waiting.unresolve(write)
            && is_spare
        {
            self.register(unresolved.key).add_indeterminate(unresolved.value);
        }
    }

    fn accepted(&mut self, write: WriteId) {
        let Some((accepted, outcome)) = self.waiting.accept(write) else { return };
        let since = self.submitted;
        let register = self.register(accepted.key);
        match outcome {
            waiting::Accepted::WasRead { frees_unresolved: true } => {
                register.add_indeterminate(accepted.value);
            }
            waiting::Accepted::WasRead { frees_unresolved: false } => {}
            waiting::Accepted::WasNotRead => {
                let value = Some(accepted.value);
                // A candidate remains possible if the accepted write can have come before it.
                let stays = |one: &Candidate| one.value != value && accepted.number < one.since;
                register.candidates.retain(|one| stays(one));
                register.candidates.push(Candidate { value, since });
            }
        }
    }

    fn read(&mut self, key: KeyId, value: Option<ValueId>) -> Result<(), Finding> {
        let since = self.submitted;
        let register = self.register(key);
        let known = register.candidates.iter().find(|one| one.value == value);
        let found = match (known, value) {
            (Some(&known), _) => known,
            (None, Some(wanted)) => {
                let has_indeterminate = register.take_indeterminate(wanted);
                if !self.waiting.assign_write(key, wanted, has_indeterminate) {
                    return Err(self.not_linearizable(key, value).into());
                }
                Candidate { value, since }
            }
            (None, None) => return Err(self.not_linearizable(key, value).into()),
        };
        let candidates = &mut self.register(key).candidates;
        candidates.clear();
        candidates.push(found);
        Ok(())
    }

    fn register(&mut self, key: KeyId) -> &mut Register {
        let index = usize::from(key.0);
        if index >= self.registers.len() {
            self.registers.resize(index + 1, Register::default());
        }
        &mut self.registers[index]
    }

    #[cold]
    fn not_linearizable(&mut self, key: KeyId, value: Option<ValueId>) -> Evidence {
        Evidence::new(
            "read-not-linearizable",
            "a linearizable read of {key} returned {value}, and no order of the writes explains all that clients saw of {key}; {expected}, for one, would have been explained",
        )
        .with("key", Fact::Key(key))
        .with("value", Fact::Value(value))
        .with("expected", Fact::Value(self.register(key).candidates[0].value))
    }
}

impl Default for Register {
    fn default() -> Self {
        Self { candidates: SmallVec::from([ABSENT]), indeterminate: SmallVec::new() }
    }
}

impl Register {
    fn is_untouched(&self) -> bool {
        self.candidates.as_slice() == [ABSENT] && self.indeterminate.is_empty()
    }

    fn add_indeterminate(&mut self, value: ValueId) {
        match self.indeterminate.binary_search_by_key(&value, |indeterminate| indeterminate.value) {
            Ok(index) => self.indeterminate[index].writes += 1,
            Err(index) => self.indeterminate.insert(index, Indeterminate { value, writes: 1 }),
        }
    }

    /// Removes one indeterminate write of `value`; false if there is none.
    fn take_indeterminate(&mut self, value: ValueId) -> bool {
        let Ok(index) =
            self.indeterminate.binary_search_by_key(&value, |indeterminate| indeterminate.value)
        else {
            return false;
        };
        self.indeterminate[index].writes -= 1;
        if self.indeterminate[index].writes == 0 {
            self.indeterminate.remove(index);
        }
        true
    }
}

#[cold]
fn refused_but_seen(refused: WaitingWrite) -> Evidence {
    Evidence::new(
        "refused-write-took-effect",
        "the write of {value} to {key} was refused at admission, but a read had already returned it",
    )
    .with("key", Fact::Key(refused.key))
    .with("value", Fact::Value(Some(refused.value)))
}

impl Canonical for Linearizations {
    /// Encodes times only as far as later results depend on them: which waiting writes of a key can precede a
    /// candidate.
    fn encode(&self, sink: &mut impl Sink) {
        self.waiting.encode(sink);
        for (key, register) in self.registers.iter().enumerate() {
            if register.is_untouched() {
                continue;
            }
            let candidates = register.candidates.len();
            let indeterminate = register.indeterminate.len();
            sink.word((candidates as u64) << 32 | (indeterminate as u64) << 16 | key as u64);
            let words = register.candidates.iter().map(|one| {
                let value = one.value.map_or(0, |value| value.index() as u64 + 1);
                let before = self.waiting.submitted_before(KeyId(key as u16), one.since);
                value << 32 | before as u64
            });
            let mut words: SmallVec<_, 2> = words.collect();
            words.sort_unstable();
            for word in words {
                sink.word(word);
            }
            for indeterminate in &register.indeterminate {
                sink.word(
                    u64::from(indeterminate.writes) << 16 | indeterminate.value.index() as u64,
                );
            }
        }
        // Marks the end: no key's encoding starts like this.
        sink.word(u64::MAX);
    }
}

#[cfg(test)]
mod tests;
