//! The states so far. One covers another with the same nodes and monitor, if it has all its messages and has used no
//! more of any bound.

use super::sets::{Inbox, Inboxes, Interned, Mail, PerHost};
use hashbrown::HashTable;
use highwater_engine::explore::Used;
use std::hash::BuildHasher;

#[derive(Clone, Copy, Default)]
pub(super) struct State {
    /// For each node, the first state of its component.
    pub nodes: PerHost<u32>,
    /// All messages that have been sent.
    pub mail: Mail,
    pub monitor: u32,
    pub used: Used,
}

/// How a state was reached.
#[derive(Clone, Copy)]
pub(super) enum Arrival {
    Start(u32),
    Step { parent: u32, transition: u32 },
}

pub(super) struct Entry {
    pub monitor: u32,
    used: u32,
    pub arrival: Arrival,
    /// The next uncovered state with the same nodes and monitor, or `NONE`.
    next: u32,
    pub is_covered: bool,
}

const NONE: u32 = u32::MAX;

pub(super) struct Visited {
    hosts: usize,
    pub entries: Vec<Entry>,
    /// The nodes of all entries, each with its inbox.
    nodes: Vec<(u32, Inbox)>,
    used: Interned<Used>,
    /// The first entry of each list, after the hash of its nodes and monitor.
    lists: HashTable<(u32, u32)>,
}

impl Visited {
    pub fn new(hosts: usize) -> Self {
        let (entries, nodes, used, lists) = Default::default();
        Self { hosts, entries, nodes, used, lists }
    }

    pub fn get(&self, number: u32) -> State {
        let Entry { monitor, used, .. } = self.entries[number as usize];
        let mut state = State { monitor, used: self.used[used as usize], ..State::default() };
        for place in 0..self.hosts {
            (state.nodes[place], state.mail[place]) =
                self.nodes[number as usize * self.hosts + place];
        }
        state
    }

    /// Adds a state and returns its number, unless it is covered. Marks those that it covers.
    pub fn insert(&mut self, state: &State, arrival: Arrival, inboxes: &Inboxes) -> Option<u32> {
        let Self { hosts, entries, nodes, used, lists } = self;
        let own = &state.nodes[..*hosts];
        let nodes_of = |number: u32| nodes[number as usize * *hosts..][..*hosts].iter();
        let hash = used.hasher().hash_one((own, state.monitor)) as u32;
        let wide = |hash: u32| u64::from(hash) << 32 | u64::from(hash);
        let is_alike = |&(other, first): &(u32, u32)| {
            other == hash
                && entries[first as usize].monitor == state.monitor
                && nodes_of(first).map(|it| &it.0).eq(own)
        };
        let list = lists.entry(wide(hash), is_alike, |it| wide(it.0)).or_insert((hash, NONE));
        let first = &mut list.into_mut().1;
        let (mut previous, mut number) = (NONE, *first);
        while let Some(&Entry { used: old, next, .. }) = entries.get(number as usize) {
            let pairs = || nodes_of(number).zip(&state.mail).map(|(old, &new)| (old.1, new));
            let old = &used[old as usize];
            if is_within(old, &state.used) && pairs().all(|(old, new)| inboxes.includes(old, new)) {
                return None;
            }
            if is_within(&state.used, old) && pairs().all(|(old, new)| inboxes.includes(new, old)) {
                entries[number as usize].is_covered = true;
                *entries.get_mut(previous as usize).map_or(&mut *first, |it| &mut it.next) = next;
            } else {
                previous = number;
            }
            number = next;
        }
        let next = std::mem::replace(first, entries.len() as u32);
        let used = used.insert_full(state.used).0 as u32;
        entries.push(Entry { monitor: state.monitor, used, arrival, next, is_covered: false });
        nodes.extend(own.iter().copied().zip(state.mail));
        Some(*first)
    }
}

#[inline]
pub(super) fn is_within(less: &Used, more: &Used) -> bool {
    less == more || less.iter().zip(more).all(|(less, more)| less <= more)
}
