//! Lists of states, or of boxes, in which none covers another. One covers another if it has all its messages and node
//! states, and has used no more of any bound.

use super::ids::{Interned, List, MonitorId, Number};
use highwater_engine::explore::Used;

pub(super) struct Entry<N, P> {
    pub monitor: MonitorId,
    used: u32,
    /// How it was reached.
    pub predecessor: P,
    /// The next uncovered entry of its list, or `NONE`.
    next: N,
    pub is_covered: bool,
}

/// Entries with the numbers `N`, a side `S` for each node, and a predecessor `P`. The caller keeps the first number
/// of each list.
pub(super) struct Covers<N, S, P> {
    hosts: usize,
    pub entries: List<N, Entry<N, P>>,
    /// The sides of all entries.
    sides: Vec<S>,
    used: Interned<Used>,
}

impl<N: Number, S: Copy, P> Covers<N, S, P> {
    pub(super) fn new(hosts: usize) -> Self {
        Self { hosts, entries: List::default(), sides: Vec::new(), used: Interned::default() }
    }

    #[inline]
    pub(super) fn sides(&self, number: N) -> &[S] {
        &self.sides[number.index() * self.hosts..][..self.hosts]
    }

    #[inline]
    pub(super) fn used(&self, number: N) -> &Used {
        &self.used[self.entries[number].used as usize]
    }

    /// The numbers in a list.
    pub(super) fn list(&self, first: N) -> impl Iterator<Item = N> {
        let all = std::iter::successors(Some(first), |&it| Some(self.entries.get(it)?.next));
        all.take_while(|it| it.index() != N::NONE.index())
    }

    /// Adds an entry to a list and returns its number, unless it is covered. Marks those that it covers. `includes`
    /// tells whether some sides have all of others.
    #[inline]
    pub(super) fn insert(
        &mut self,
        first: &mut N,
        (monitor, used, sides): (MonitorId, &Used, &[S]),
        predecessor: P,
        mut includes: impl FnMut(&[S], &[S]) -> bool,
    ) -> Option<N> {
        let mut previous = None;
        let mut number = *first;
        while let Some(&Entry { next, .. }) = self.entries.get(number) {
            let (old_used, old_sides) = (self.used(number), self.sides(number));
            if is_within(old_used, used) && includes(old_sides, sides) {
                return None;
            }
            if is_within(used, old_used) && includes(sides, old_sides) {
                self.entries[number].is_covered = true;
                *previous.map_or(&mut *first, |it| &mut self.entries[it].next) = next;
            } else {
                previous = Some(number);
            }
            number = next;
        }
        let next = std::mem::replace(first, self.entries.next_id());
        let used = self.used.insert_full(*used).0 as u32;
        self.entries.push(Entry { monitor, used, predecessor, next, is_covered: false });
        self.sides.extend(sides);
        Some(*first)
    }
}

#[inline]
pub(super) fn is_within(less: &Used, more: &Used) -> bool {
    less == more || less.iter().zip(more).all(|(less, more)| less <= more)
}
