//! A cache of recent successors.
//!
//! Neighbouring states share successors, so most of them occur twice or more within some hundred states. A hit here
//! saves a slow access to the large table.

use crate::explore::edges::Step;
use crate::explore::fingerprint::Fingerprint;

/// Number of fingerprint bits that select a slot.
const SLOT_BITS: u32 = 12;

/// Number of successors that are looked up together.
const BATCH: usize = 128;

/// Some of the latest fingerprints. Must be cleared before the first use.
#[derive(Default)]
pub(super) struct Recent {
    slots: Vec<Fingerprint>,
    /// Successors that are not yet looked up. A lookup right after each hash would make the processor wait for the
    /// hash, and then often mispredict the result.
    pub(super) waiting: Vec<(Step, Fingerprint)>,
}

impl Recent {
    /// Removes all fingerprints.
    pub(super) fn clear(&mut self) {
        // Empty slots hold a fingerprint that belongs to another slot, so no lookup finds it.
        let [first, last] = [0, u64::MAX].map(|high| Fingerprint::from_words(high, 0, 64));
        self.waiting.clear();
        self.slots.clear();
        self.slots.resize(1 << SLOT_BITS, last);
        self.slots[last.part_after(SLOT_BITS)] = first;
    }

    /// Whether enough successors wait.
    #[inline]
    pub(super) fn has_batch(&self) -> bool {
        self.waiting.len() >= BATCH
    }

    /// Moves the waiting successors to `steps` and `reached`, in order. Drops those that were met recently.
    pub(super) fn flush(&mut self, steps: &mut Vec<Step>, reached: &mut Vec<Fingerprint>) {
        let slots = &mut self.slots[..1 << SLOT_BITS];
        let waiting = &mut self.waiting[..];
        // Unlike `retain`, this loop has no branch that depends on a fingerprint.
        let mut kept = 0;
        for place in 0..waiting.len() {
            let (step, fingerprint) = waiting[place];
            let slot = &mut slots[fingerprint.part_after(SLOT_BITS)];
            let (old, new) = (slot.words(), fingerprint.words());
            *slot = fingerprint;
            waiting[kept] = (step, fingerprint);
            kept += usize::from((old.0 ^ new.0) | (old.1 ^ new.1) != 0);
        }
        steps.extend(waiting[..kept].iter().map(|successor| successor.0));
        reached.extend(waiting[..kept].iter().map(|successor| successor.1));
        self.waiting.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_first_of_equal_successors_passes() {
        let mut recent = Recent::default();
        recent.clear();
        for high in [0, 1, u64::MAX, 1 << 63, 1 << 40, 1 << 30, u64::MAX >> 8] {
            for low in [0, 1] {
                let fingerprint = Fingerprint::from_words(high, low, 128);
                recent
                    .waiting
                    .extend([7, 8].map(|parent| (Step { parent, choice: 0 }, fingerprint)));
                let mut steps = Vec::new();
                let mut reached = Vec::new();
                recent.flush(&mut steps, &mut reached);
                assert_eq!((steps[0].parent, reached), (7, vec![fingerprint]));
            }
        }
    }
}
