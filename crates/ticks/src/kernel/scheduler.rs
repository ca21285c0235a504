//! A queue of events, ordered by when they are due and then by when they were scheduled.

use crate::kernel::Tick;
use highwater_invariants::clone_in_place;

/// An event with its due time and its place in the order of insertion.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Due<E> {
    /// The tick at which it is due.
    pub due: Tick,
    /// Number of events scheduled before it.
    pub order: u64,
    /// The scheduled event.
    pub event: E,
}

/// The scheduled events.
#[derive(Debug)]
pub(crate) struct Scheduler<E> {
    /// Sorted by (due, order). Events before `head` have been taken.
    queue: Vec<Due<E>>,
    head: usize,
    scheduled: u64,
}

clone_in_place!(Scheduler<E: Copy>: copied { queue } cloned { head, scheduled });

impl<E> Default for Scheduler<E> {
    fn default() -> Self {
        Self { queue: Vec::new(), head: 0, scheduled: 0 }
    }
}

impl<E: Copy> Scheduler<E> {
    /// Schedules `event` for `due`, after all events that are due by then. Returns its place in the order of insertion,
    /// from 0.
    #[inline]
    pub(crate) fn schedule(&mut self, due: Tick, event: E) -> u64 {
        let order = self.scheduled;
        self.scheduled += 1;
        self.compact();
        if self.queue.last().is_none_or(|last| last.due <= due) {
            self.queue.push(Due { due, order, event });
            return order;
        }
        let behind = self.waiting().iter().rposition(|other| other.due <= due);
        let place = self.head + behind.map_or(0, |index| index + 1);
        self.queue.insert(place, Due { due, order, event });
        order
    }

    /// Takes the next event that is due at `now` or earlier. An event scheduled during this tick and due at once is
    /// included.
    #[inline]
    pub(crate) fn take_due(&mut self, now: Tick) -> Option<Due<E>> {
        let next = *self.waiting().first()?;
        if next.due > now {
            return None;
        }
        self.head += 1;
        if self.head == self.queue.len() {
            self.queue.clear();
            self.head = 0;
        }
        Some(next)
    }

    /// Inserts an event directly after number `nth` in the queue. `due` must keep the queue sorted.
    pub(crate) fn insert_behind(&mut self, nth: usize, due: Tick, event: E) {
        let order = self.scheduled;
        self.scheduled += 1;
        self.queue.insert(self.head + nth + 1, Due { due, order, event });
    }

    /// Removes event number `nth` from the queue; 0 is the next one.
    #[inline]
    pub(crate) fn remove(&mut self, nth: usize) -> Option<Due<E>> {
        if nth >= self.len() {
            return None;
        }
        Some(self.queue.remove(self.head + nth))
    }

    /// Number of scheduled events.
    #[inline]
    pub(crate) fn len(&self) -> usize {
        self.queue.len() - self.head
    }

    /// Iterates over the scheduled events in order of time.
    #[inline]
    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = &Due<E>> + ExactSizeIterator {
        self.waiting().iter()
    }

    #[inline]
    fn waiting(&self) -> &[Due<E>] {
        &self.queue[self.head..]
    }

    /// Discards taken events before the queue would grow. So taking an event moves nothing, and memory is reused.
    #[inline]
    fn compact(&mut self) {
        if self.queue.len() == self.queue.capacity() && self.head > 0 {
            self.queue.drain(..self.head);
            self.head = 0;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn events_are_ordered_by_tick_then_insertion() {
        let mut scheduler = Scheduler::default();
        for (due, event) in [(3, 'd'), (1, 'a'), (3, 'e'), (2, 'c'), (1, 'b')] {
            scheduler.schedule(Tick(due), event);
        }
        assert_eq!(scheduler.take_due(Tick(0)), None);
        let mut taken = String::new();
        while let Some(due) = scheduler.take_due(Tick(3)) {
            taken.push(due.event);
        }
        assert_eq!(taken, "abcde");
    }

    #[test]
    fn an_event_due_at_once_runs_in_the_same_tick() {
        let mut scheduler = Scheduler::default();
        scheduler.schedule(Tick(1), 'a');
        scheduler.schedule(Tick(1), 'b');
        assert_eq!(scheduler.take_due(Tick(1)).map(|due| due.event), Some('a'));
        assert_eq!(scheduler.schedule(Tick(1), 'c'), 2);
        assert_eq!(scheduler.take_due(Tick(1)).map(|due| due.event), Some('b'));
        assert_eq!(scheduler.take_due(Tick(1)).map(|due| due.event), Some('c'));
        assert_eq!(scheduler.waiting(), []);
    }
}
