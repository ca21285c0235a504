//! Storage for content that is too large for a message.

use highwater_invariants::clone_in_place;

/// The index of a message's content in [`Slots`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Slot(u32);

/// Stores the large content of messages in flight, which only carry its [`Slot`], so that payloads are small and
/// `Copy`. Slots are reused, so a long run does not allocate.
#[derive(Debug, Default)]
pub struct Slots<T> {
    slots: Vec<T>,
    free: Vec<Slot>,
}

clone_in_place!(Slots<T: Clone>: copied { free } each { slots } cloned {});

impl<T: Clone + Default> Slots<T> {
    /// Returns a slot to fill. It may contain old data.
    pub fn take(&mut self) -> (Slot, &mut T) {
        let slot = self.free.pop().unwrap_or_else(|| {
            self.slots.push(T::default());
            Slot(self.slots.len() as u32 - 1)
        });
        (slot, self.get_mut(slot))
    }

    /// The content of a slot.
    pub fn get(&self, slot: Slot) -> &T {
        &self.slots[slot.0 as usize]
    }

    /// The content of a slot, for modification.
    pub fn get_mut(&mut self, slot: Slot) -> &mut T {
        &mut self.slots[slot.0 as usize]
    }

    /// Copies the content into a new slot.
    pub fn copy(&mut self, slot: Slot) -> Slot {
        let copied = self.get(slot).clone();
        let (slot, content) = self.take();
        *content = copied;
        slot
    }

    /// Frees the slot of a message that has arrived or is lost.
    pub fn release(&mut self, slot: Slot) {
        self.free.push(slot);
    }
}
