//! Numbers that are nearly always small.

use std::ops::Range;

/// Number of states whose children are added up at once in the search for a parent.
const SUMMED: usize = 64;

/// A list of numbers. Each takes one byte, or two if one of them does not fit into a byte.
#[derive(Debug)]
pub(super) struct Numbers {
    bytes: Box<[u8]>,
    len: usize,
}

impl Numbers {
    pub(super) fn of(numbers: &[u16]) -> Self {
        let bytes = if numbers.iter().fold(0, |all, one| all | one) <= 0xff {
            numbers.iter().map(|&one| one as u8).collect()
        } else {
            numbers.iter().flat_map(|one| one.to_le_bytes()).collect()
        };
        Self::from_bytes(bytes, numbers.len())
    }

    /// The list of `len` numbers that has these [bytes](Numbers::bytes).
    pub(super) fn from_bytes(bytes: Vec<u8>, len: usize) -> Self {
        Self { bytes: bytes.into(), len }
    }

    pub(super) fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    pub(super) const fn len(&self) -> usize {
        self.len
    }

    const fn are_bytes(&self) -> bool {
        self.bytes.len() == self.len
    }

    #[inline]
    pub(super) fn get(&self, index: usize) -> u16 {
        if self.are_bytes() {
            self.bytes[index].into()
        } else {
            u16::from_le_bytes(self.bytes.as_chunks().0[index])
        }
    }

    pub(super) fn append_to(&self, list: &mut Vec<u16>) {
        if self.are_bytes() {
            list.extend(self.bytes.iter().map(|&one| u16::from(one)));
        } else {
            list.extend((0..self.len).map(|index| self.get(index)));
        }
    }

    /// The sum of at most 2^16 numbers.
    pub(super) fn sum(&self, range: Range<usize>) -> usize {
        let sum: u32 = if self.are_bytes() {
            self.bytes[range].iter().map(|&one| u32::from(one)).sum()
        } else {
            range.map(|index| u32::from(self.get(index))).sum()
        };
        sum as usize
    }

    /// If these are the numbers of children of consecutive states, and their first child has the number `before`: the
    /// index of the parent of each of the `children`, which are in ascending order. Ends at a child of a later state.
    pub(super) fn parents_of(
        &self,
        children: &[usize],
        mut before: usize,
    ) -> impl Iterator<Item = usize> {
        let mut parent = 0;
        children.iter().map_while(move |&child| {
            while child - before >= SUMMED / 2 && parent + SUMMED <= self.len {
                let end = before + self.sum(parent..parent + SUMMED);
                if child < end {
                    break;
                }
                parent += SUMMED;
                before = end;
            }
            while parent < self.len {
                let end = before + usize::from(self.get(parent));
                if child < end {
                    return Some(parent);
                }
                parent += 1;
                before = end;
            }
            None
        })
    }
}
