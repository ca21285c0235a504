//! Writes that wait for an answer, and the reads that may have used them.
//!
//! Consider the open writes of one key and value, in the order of submission. Each read of the value used one of them
//! that was submitted before it, but it is unknown which. This limits how the waiting writes can still be answered:
//!
//! - *Refused*: no read used the write. The reads need enough other writes, so for each *j*, only a certain number of
//!   the first *j* writes can be refused.
//! - *Accepted*: if a read can have used the write, it counts as used, and that read needs no other write. A late write
//!   is too late for early reads, so for each *i*, only a certain number of the writes from the *i*-th on can have been
//!   used.
//!
//! Any set of writes within these numbers is possible. (Both kinds of sets are the independent sets of nested
//! matroids.) Each number grows by at most one from write to write, so one bit per write represents it:
//!
//! - [`dispensable`](WaitingWrite::dispensable): counting this bit in the first *j* writes gives the number of them
//!   that can be refused;
//! - [`taken`](WaitingWrite::taken): counting this bit from the *i*-th write on gives the number of these writes that
//!   can have been used.
//!
//! Each event updates the bits so that these numbers stay right.

use crate::vocabulary::{KeyId, ValueId, WriteId};
use highwater_types::canonical::{Canonical, Sink};

/// The waiting writes, in the order of submission.
#[derive(Debug, Default)]
pub(super) struct WaitingWrites {
    writes: Vec<WaitingWrite>,
}

highwater_types::clone_in_place!(WaitingWrites: copied { writes } cloned {});

/// A write without an answer.
#[derive(Clone, Copy, Debug)]
pub(super) struct WaitingWrite {
    write: WriteId,
    /// Number of writes submitted before it.
    pub(super) number: u32,
    pub(super) key: KeyId,
    pub(super) value: ValueId,
    dispensable: bool,
    taken: bool,
}

/// The effect of an accepted write on later reads.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Accepted {
    /// A read can have used it, so it counts as used.
    WasRead {
        /// Whether this read needed a write with unknown outcome, which is now free.
        frees_unresolved: bool,
    },
    /// No read can have used it.
    WasNotRead,
}

impl WaitingWrites {
    /// Adds a write that no read needs yet.
    pub(super) fn submit(&mut self, write: WriteId, key: KeyId, value: ValueId, number: u32) {
        let dispensable = true;
        let taken = false;
        self.writes.push(WaitingWrite { write, number, key, value, dispensable, taken });
    }

    /// Records a read that needs an open write of this key and value. If `has_indeterminate`, a write with unknown
    /// outcome is available for it. Otherwise, it needs a waiting write; returns false if none is left.
    pub(super) fn assign_write(
        &mut self,
        key: KeyId,
        value: ValueId,
        has_indeterminate: bool,
    ) -> bool {
        let end = self.writes.len();
        // All waiting writes were submitted before the read. Without an indeterminate write, one fewer of them can
        // be refused.
        if !has_indeterminate
            && !self.move_last(end, key, value, |write| &mut write.dispensable, false)
        {
            return false;
        }
        // Now one more of them can have been used, unless this was already possible for all.
        self.move_last(end, key, value, |write| &mut write.taken, true);
        true
    }

    /// Removes a refused write. Also returns whether the reads can be explained without it.
    pub(super) fn refuse(&mut self, write: WriteId) -> Option<(WaitingWrite, bool)> {
        let (index, refused) = self.remove(write)?;
        self.move_taken_earlier(index, refused);
        let WaitingWrite { key, value, dispensable, .. } = refused;
        let can_be =
            dispensable || self.move_last(index, key, value, |write| &mut write.dispensable, false);
        Some((refused, can_be))
    }

    /// Removes a write whose outcome will never be known. Also returns whether no read needs it.
    pub(super) fn unresolve(&mut self, write: WriteId) -> Option<(WaitingWrite, bool)> {
        let (index, unresolved) = self.remove(write)?;
        self.move_taken_earlier(index, unresolved);
        Some((unresolved, self.move_dispensable_later(index, unresolved)))
    }

    /// Removes an accepted write.
    pub(super) fn accept(&mut self, write: WriteId) -> Option<(WaitingWrite, Accepted)> {
        let (index, accepted) = self.remove(write)?;
        let WaitingWrite { key, value, .. } = accepted;
        // If this write lacks the bit, but a later one has it, a read can have used this one instead. Then the later
        // one loses the bit.
        let was_read =
            accepted.taken || self.move_first(index, key, value, |write| &mut write.taken, false);
        if was_read {
            let frees_unresolved = self.move_dispensable_later(index, accepted);
            return Some((accepted, Accepted::WasRead { frees_unresolved }));
        }
        debug_assert!(accepted.dispensable, "a write that no read used can be refused");
        Some((accepted, Accepted::WasNotRead))
    }

    /// Number of waiting writes of `key` that were submitted before write number `number`.
    pub(super) fn submitted_before(&self, key: KeyId, number: u32) -> usize {
        let before = self.writes.iter().take_while(|write| write.number < number);
        before.filter(|write| write.key == key).count()
    }

    fn remove(&mut self, write: WriteId) -> Option<(usize, WaitingWrite)> {
        // Most writes are answered in the order of submission, or immediately.
        let is_last = self.writes.last().is_some_and(|last| last.write == write);
        let index = if is_last {
            self.writes.len() - 1
        } else {
            self.writes.iter().position(|other| other.write == write)?
        };
        Some((index, self.writes.remove(index)))
    }

    /// Removes a write from those that can have been used. If it had the bit `taken`, the nearest earlier write without
    /// this bit gets it.
    fn move_taken_earlier(&mut self, index: usize, gone: WaitingWrite) {
        if gone.taken {
            self.move_last(index, gone.key, gone.value, |write| &mut write.taken, true);
        }
    }

    /// Removes a write from those that can be refused. If it had the bit `dispensable`, the nearest later write without
    /// this bit gets it; returns true if there is none.
    fn move_dispensable_later(&mut self, index: usize, gone: WaitingWrite) -> bool {
        let WaitingWrite { key, value, dispensable, .. } = gone;
        dispensable && !self.move_first(index, key, value, |write| &mut write.dispensable, true)
    }

    /// Sets the bit to `to` in the last write of this key and value before `end` whose bit differs; false if there is
    /// none.
    fn move_last(
        &mut self,
        end: usize,
        key: KeyId,
        value: ValueId,
        bit: impl Fn(&mut WaitingWrite) -> &mut bool,
        to: bool,
    ) -> bool {
        set_first(self.writes[..end].iter_mut().rev(), key, value, bit, to)
    }

    /// Like [`move_last`](Self::move_last), for the first such write from `start` on.
    fn move_first(
        &mut self,
        start: usize,
        key: KeyId,
        value: ValueId,
        bit: impl Fn(&mut WaitingWrite) -> &mut bool,
        to: bool,
    ) -> bool {
        set_first(self.writes[start..].iter_mut(), key, value, bit, to)
    }
}

fn set_first<'w>(
    writes: impl Iterator<Item = &'w mut WaitingWrite>,
    key: KeyId,
    value: ValueId,
    bit: impl Fn(&mut WaitingWrite) -> &mut bool,
    to: bool,
) -> bool {
    let mut bits = writes.filter(|one| (one.key, one.value) == (key, value)).map(bit);
    let found = bits.find(|bit| **bit != to);
    found.map(|bit| *bit = to).is_some()
}

impl Canonical for WaitingWrites {
    fn encode(&self, sink: &mut impl Sink) {
        sink.word(self.writes.len() as u64);
        for write in &self.writes {
            let name = u64::from(write.key.0) << 16 | write.value.index() as u64;
            let bits = u64::from(write.dispensable) << 1 | u64::from(write.taken);
            sink.word(bits << 32 | name);
        }
    }
}
