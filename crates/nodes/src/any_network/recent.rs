//! Large values that can be made again, of which only those in recent use are kept.

use super::ids::{List, Number};
use std::cell::{Cell, OnceCell, RefCell};
use std::collections::VecDeque;

struct Slot<T> {
    /// Empty while the value is forgotten.
    value: OnceCell<T>,
    /// Whether it has been used since it was last about to be forgotten.
    is_used: Cell<bool>,
}

/// A list with indices of the type `N`. A reader can put a value back, while other values are borrowed.
pub(super) struct Recent<N, T> {
    slots: List<N, Slot<T>>,
    /// The kept values that may be forgotten, the oldest first.
    released: RefCell<VecDeque<N>>,
}

impl<N, T> Default for Recent<N, T> {
    fn default() -> Self {
        Self { slots: List::default(), released: RefCell::default() }
    }
}

impl<N: Number, T> Recent<N, T> {
    /// Adds a value that is kept until its [release](Self::release), or one that is forgotten already.
    pub(super) fn push(&mut self, value: Option<T>) {
        let value = value.map_or_default(OnceCell::from);
        self.slots.push(Slot { value, is_used: Cell::new(false) });
    }

    /// A value, unless it is forgotten.
    #[inline]
    pub(super) fn get(&self, id: N) -> Option<&T> {
        let Slot { value, is_used } = &self.slots[id];
        is_used.set(true);
        value.get()
    }

    /// Lets a kept value be forgotten.
    pub(super) fn release(&self, id: N) {
        self.released.borrow_mut().push_back(id);
    }

    /// Keeps a value that has been made again, for a while.
    pub(super) fn put_back(&self, id: N, value: T) -> &T {
        self.slots[id].value.get_or_init(|| {
            self.release(id);
            value
        })
    }

    /// Forgets released values until this many are left. One that has been used gets another round.
    #[inline]
    pub(super) fn trim(&mut self, most: usize) {
        let released = self.released.get_mut();
        while released.len() > most
            && let Some(oldest) = released.pop_front()
        {
            let slot = &mut self.slots[oldest];
            if slot.is_used.take() {
                released.push_back(oldest);
            } else {
                slot.value.take();
            }
        }
    }
}
