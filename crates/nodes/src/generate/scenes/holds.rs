//! The messages that are held back while all others flow.

use crate::Id;
use crate::interface::shape::mixed;
use crate::world::{InFlight, Wire};
use highwater_engine::collections::Set;
use highwater_ticks::kernel::MessageId;
use smallvec::SmallVec;

/// Holds the messages from some nodes to others.
#[derive(Clone, Copy)]
pub(super) struct Barrier {
    pub from: Set<Id>,
    pub to: Set<Id>,
    pub kinds: Kinds,
}

/// The kinds of messages that a barrier holds.
#[derive(Clone, Copy)]
pub(super) enum Kinds {
    All,
    /// The number selects them.
    Half(u32),
    One(u32),
}

impl Barrier {
    fn holds(self, wire: &Wire, message: InFlight) -> bool {
        let kind = || wire.content(message).kind();
        self.from.contains(&message.from)
            && self.to.contains(&message.to)
            && match self.kinds {
                Kinds::All => true,
                Kinds::Half(salt) => mixed(u64::from(kind() ^ salt)) >> 63 == 0,
                Kinds::One(held) => kind() == held,
            }
    }
}

/// Whether a single message is held, whatever the barriers are.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(super) enum Fate {
    #[default]
    Flows,
    /// It may arrive at a bad moment.
    Straggles,
    /// It waits for the end of the run.
    Waits,
}

#[derive(Default)]
pub(super) struct Holds {
    pub barriers: SmallVec<Barrier, 4>,
    /// By the id of the message.
    fates: Vec<Fate>,
}

impl Holds {
    #[inline]
    pub(super) fn has(&self, wire: &Wire, message: InFlight) -> bool {
        self.fate(message) != Fate::Flows || self.barriers.iter().any(|it| it.holds(wire, message))
    }

    #[inline]
    pub(super) fn fate(&self, message: InFlight) -> Fate {
        self.fates.get(message.id.0 as usize).copied().unwrap_or_default()
    }

    pub(super) fn set_fate(&mut self, MessageId(id): MessageId, fate: Fate) {
        let index = id as usize;
        if self.fates.len() <= index {
            self.fates.resize(index + 64, Fate::Flows);
        }
        self.fates[index] = fate;
    }

    /// Lets all single messages flow.
    pub(super) fn forget_fates(&mut self) {
        self.fates.clear();
    }

    /// Removes the barriers, and returns the messages that only they have held, the oldest first.
    pub(super) fn open(&mut self, wire: &Wire) -> Vec<InFlight> {
        let is_freed = |&it: &InFlight| self.fate(it) == Fate::Flows && self.has(wire, it);
        let freed = wire.messages().filter(is_freed).collect();
        self.barriers.clear();
        freed
    }
}
