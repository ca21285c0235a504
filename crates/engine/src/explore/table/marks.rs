//! Marks on the slots of a part of a table: a bit for each.

/// The marks of each segment of the part, valid until one of them changes.
#[derive(Clone, Debug)]
pub struct Marks(Vec<Vec<u64>>);

impl Marks {
    /// Marks for segments with these numbers of slots, none of them set.
    pub(super) fn none(slots: impl Iterator<Item = usize>) -> Self {
        Self(slots.map(|slots| vec![0; slots.div_ceil(64)]).collect())
    }

    /// The index in this part of a segment of the table. Their number is a power of two.
    const fn index(&self, segment: usize) -> usize {
        segment & (self.0.len() - 1)
    }

    #[inline]
    pub(super) fn set(&mut self, segment: usize, slot: usize) {
        let segment = self.index(segment);
        self.0[segment][slot / 64] |= 1 << (slot % 64);
    }

    #[inline]
    pub(super) fn is_set(&self, segment: usize, slot: usize) -> bool {
        self.0[self.index(segment)][slot / 64] >> (slot % 64) & 1 == 1
    }
}
