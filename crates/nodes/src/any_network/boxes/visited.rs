//! The boxes so far. One covers another with the same monitor, if it has all its states and messages, and has used no
//! more of any bound.

use super::node_sets::NodeSets;
use crate::any_network::ids::{BoxId, ExitId, Interned, List, MonitorId, NodeSetId, Number};
use crate::any_network::sets::Inbox;
use crate::any_network::table::Table;
use crate::any_network::visited::is_within;
use highwater_engine::explore::Used;
use smallvec::SmallVec;

/// One node's part of a box.
#[derive(Clone, Copy)]
pub(super) struct Side {
    pub set: NodeSetId,
    /// Its untracked messages. The sets of their senders have the tracked ones.
    pub inbox: Inbox,
}

#[derive(Clone)]
pub(super) struct StateBox {
    pub monitor: MonitorId,
    pub used: Used,
    /// By the indices of the hosts.
    pub sides: SmallVec<[Side; 6]>,
}

pub(super) struct Entry {
    pub monitor: MonitorId,
    used: u32,
    /// The box and the exit that have led here; `None` for an initial box.
    pub origin: Option<(BoxId, ExitId)>,
    /// The next uncovered box with its monitor, or `NONE`.
    next: BoxId,
    pub is_covered: bool,
}

pub(super) struct Visited {
    hosts: usize,
    pub entries: List<BoxId, Entry>,
    /// The sides of all entries.
    sides: Vec<Side>,
    used: Interned<Used>,
    /// By the index of a monitor: its first uncovered box, or `NONE`.
    firsts: Vec<BoxId>,
}

impl Visited {
    pub fn new(hosts: usize) -> Self {
        let (entries, sides, used, firsts) = Default::default();
        Self { hosts, entries, sides, used, firsts }
    }

    pub fn get(&self, number: BoxId) -> StateBox {
        let Entry { monitor, used, .. } = self.entries[number];
        let sides = SmallVec::from_slice(&self.sides[number.index() * self.hosts..][..self.hosts]);
        StateBox { monitor, used: self.used[used as usize], sides }
    }

    /// The uncovered boxes with a monitor.
    pub fn with(&self, monitor: MonitorId) -> impl Iterator<Item = StateBox> {
        let is_box = |it: &BoxId| *it != BoxId::NONE;
        let first = self.firsts.get(monitor.index()).copied().filter(is_box);
        let all =
            std::iter::successors(first, move |&it| Some(self.entries[it].next).filter(is_box));
        all.map(|it| self.get(it))
    }

    /// Adds a box and returns its number, unless it is covered. Marks those that it covers.
    pub fn insert(
        &mut self,
        (table, sets): (&mut Table<'_>, &mut NodeSets),
        new: &StateBox,
        origin: Option<(BoxId, ExitId)>,
    ) -> Option<BoxId> {
        let Self { hosts, entries, sides, used, firsts } = self;
        firsts.resize(firsts.len().max(new.monitor.index() + 1), BoxId::NONE);
        let first = &mut firsts[new.monitor.index()];
        let mut includes = |all: &[Side], some: &[Side]| {
            let pairs = || all.iter().zip(some);
            pairs().all(|(all, some)| table.inboxes.includes(all.inbox, some.inbox))
                && pairs().all(|(all, some)| sets.includes(table, all.set, some.set))
        };
        let mut previous = None;
        let mut number = *first;
        while let Some(&Entry { used: old_used, next, .. }) = entries.get(number) {
            let old = &sides[number.index() * *hosts..][..*hosts];
            let old_used = &used[old_used as usize];
            if is_within(old_used, &new.used) && includes(old, &new.sides) {
                return None;
            }
            if is_within(&new.used, old_used) && includes(&new.sides, old) {
                entries[number].is_covered = true;
                *previous.map_or(&mut *first, |it| &mut entries[it].next) = next;
            } else {
                previous = Some(number);
            }
            number = next;
        }
        let next = std::mem::replace(first, entries.next_id());
        let used = used.insert_full(new.used).0 as u32;
        entries.push(Entry { monitor: new.monitor, used, origin, next, is_covered: false });
        sides.extend(&new.sides);
        Some(*first)
    }
}
