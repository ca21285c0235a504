//! The messages that states remember.
//!
//! A box lets any state of one node meet any state of another. That can cause a false alarm: a controller acts on a
//! proposal, while the leader is in a state in which it has not sent it. So each state remembers the *tracked* messages
//! that it may have sent, and their delivery keeps only those states of the sender. Tracking multiplies the sets, so it
//! begins with no messages.

use crate::Step;
use crate::any_network::ids::{InputId, Number, OutboxId};
use crate::any_network::sets::Outbox;
use crate::any_network::table::Table;
use std::collections::BTreeSet;

/// The kinds of messages that are tracked.
#[derive(Clone, Default)]
pub(in crate::any_network) struct Tracked {
    kinds: BTreeSet<u32>,
    has_all: bool,
}

impl Tracked {
    #[cfg(test)]
    pub(crate) const ALL: Self = Self { kinds: BTreeSet::new(), has_all: true };

    fn has(&self, kind: u32) -> bool {
        self.has_all || self.kinds.contains(&kind)
    }

    pub(crate) fn add(&mut self, other: &Self) {
        self.kinds.extend(&other.kinds);
        self.has_all |= other.has_all;
    }

    /// Tracks more after a false alarm: the kinds that have caused decisions on its path, or else the other kinds on
    /// that path, or else all. Each delivery has its kind, and whether it is a decision. Returns false if all were
    /// tracked.
    pub(super) fn refine(&mut self, deliveries: impl Iterator<Item = (u32, bool)>) -> bool {
        let untracked: Vec<_> = deliveries.filter(|it| !self.has(it.0)).collect();
        if untracked.is_empty() {
            return !std::mem::replace(&mut self.has_all, true);
        }
        let has_decision = untracked.iter().any(|it| it.1);
        self.kinds.extend(untracked.iter().filter(|it| it.1 == has_decision).map(|it| it.0));
        true
    }
}

/// The kind of the message that an input delivers.
pub(super) fn kind(table: &Table<'_>, host_index: usize, input: InputId) -> Option<u32> {
    match &table.inputs[host_index][input].step {
        Step::Deliver { message, .. } => Some(message.kind()),
        _ => None,
    }
}

/// An outbox in two parts.
#[derive(Clone, Copy)]
pub(super) struct Parts {
    pub tracked: OutboxId,
    pub untracked: OutboxId,
}

/// Tells tracked messages from the others.
pub(super) struct Tracker {
    tracked: Tracked,
    /// By the index of an outbox.
    parts: Vec<Option<Parts>>,
}

impl Tracker {
    pub(super) const fn new(tracked: Tracked) -> Self {
        Self { tracked, parts: Vec::new() }
    }

    /// The index of the sender, if an input delivers a tracked message.
    pub(super) fn sender(
        &self,
        table: &Table<'_>,
        host_index: usize,
        input: InputId,
    ) -> Option<usize> {
        match &table.inputs[host_index][input].step {
            Step::Deliver { from, message, .. } if self.tracked.has(message.kind()) => {
                Some(table.simulator.host_index(*from))
            }
            _ => None,
        }
    }

    #[inline]
    pub(super) fn split(&mut self, table: &mut Table<'_>, outbox: OutboxId) -> Parts {
        match self.parts.get(outbox.index()) {
            Some(&Some(known)) => known,
            _ => self.add_parts(table, outbox),
        }
    }

    #[cold]
    fn add_parts(&mut self, table: &mut Table<'_>, outbox: OutboxId) -> Parts {
        let parts = Parts {
            tracked: self.select(table, outbox, |sender| sender.is_some()),
            untracked: self.select(table, outbox, |sender| sender.is_none()),
        };
        self.parts.resize(self.parts.len().max(outbox.index() + 1), None);
        *self.parts[outbox.index()].insert(parts)
    }

    /// The messages of an outbox whose [sender](Tracker::sender) is wanted.
    pub(super) fn select(
        &self,
        table: &mut Table<'_>,
        outbox: OutboxId,
        is_wanted: impl Fn(Option<usize>) -> bool,
    ) -> OutboxId {
        let mut selected = Outbox::default();
        for (host_index, inbox) in selected[..table.simulator.hosts()].iter_mut().enumerate() {
            let mut inputs = table.inboxes.inputs(table.outboxes[outbox][host_index]);
            inputs.retain(|&it| is_wanted(self.sender(table, host_index, it)));
            *inbox = table.inboxes.of(inputs);
        }
        table.outboxes.intern(selected)
    }
}
