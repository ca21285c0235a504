//! The boxes so far. One covers another with the same monitor, if it has all its states and messages, and has used no
//! more of any bound.

use super::node_sets::NodeSets;
use crate::any_network::covers::Covers;
use crate::any_network::ids::{BoxId, ExitId, MonitorId, NodeSetId, Number};
use crate::any_network::sets::Inbox;
use crate::any_network::table::Table;
use highwater_engine::explore::Used;
use smallvec::SmallVec;

/// One node's part of a box.
#[derive(Clone, Copy)]
pub(super) struct Side {
    pub set: NodeSetId,
    /// Its untracked messages. The sets of their senders have the tracked ones.
    pub inbox: Inbox,
}

pub(super) struct StateBox {
    pub monitor: MonitorId,
    pub used: Used,
    /// By the indices of the hosts.
    pub sides: SmallVec<Side, 6>,
}

/// The box and the exit that have led to a box; `None` for an initial one.
pub(super) type Predecessor = Option<(BoxId, ExitId)>;

pub(super) struct Visited {
    pub all: Covers<BoxId, Side, Predecessor>,
    /// By the index of a monitor: its first uncovered box, or `NONE`.
    firsts: Vec<BoxId>,
}

impl Visited {
    pub(super) fn new(hosts: usize) -> Self {
        Self { all: Covers::new(hosts), firsts: Vec::new() }
    }

    pub(super) fn get(&self, number: BoxId) -> StateBox {
        StateBox {
            monitor: self.all.entries[number].monitor,
            used: *self.all.used(number),
            sides: SmallVec::from(self.all.sides(number)),
        }
    }

    /// The uncovered boxes with a monitor.
    pub(super) fn with(&self, monitor: MonitorId) -> impl Iterator<Item = StateBox> {
        let first = self.firsts.get(monitor.index()).copied().unwrap_or(BoxId::NONE);
        self.all.list(first).map(|it| self.get(it))
    }

    /// Adds a box and returns its number, unless it is covered. Marks those that it covers.
    pub(super) fn insert(
        &mut self,
        (table, sets): (&mut Table<'_>, &mut NodeSets),
        &StateBox { monitor, ref used, ref sides }: &StateBox,
        predecessor: Predecessor,
    ) -> Option<BoxId> {
        self.firsts.resize(self.firsts.len().max(monitor.index() + 1), BoxId::NONE);
        let first = &mut self.firsts[monitor.index()];
        self.all.insert(first, (monitor, used, sides), predecessor, |more, less| {
            let pairs = || more.iter().zip(less);
            pairs().all(|(more, less)| table.inboxes.includes(more.inbox, less.inbox))
                && pairs().all(|(more, less)| sets.includes(table, more.set, less.set))
        })
    }
}
