//! A sorted sequence of fingerprints, each in as few bytes as its position allows.
//!
//! A fingerprint has a home slot and is stored there or a few slots later. All fingerprints are in ascending order,
//! with empty slots between them. A slot stores the distance from home and the remainder (see [`Shape`]); the home
//! implies the other bits. Distance and remainder form one number, which grows with the distance and falls with the
//! remainder. So a search starts at the home slot, and skips slots with a larger number than the fingerprint would have
//! there. The next slot holds the fingerprint, or is the place to insert it.

use crate::explore::table::shape::{Shape, Size};
use prefetch_index::prefetch_index;
use std::fmt::Debug;
use std::ops::{Add, BitAnd, BitOr, Shl, Shr, Sub};

/// Maximum distance of a fingerprint from its home slot. At a load of 7/8, one in 10^7 would be further away; then the
/// segment grows a little early.
const FURTHEST: usize = 62;
/// Bits for the distance plus 1; an empty slot has 0.
const DISTANCE_BITS: u32 = 6;

/// The number type of a slot.
pub(super) trait Number:
    Copy
    + Ord
    + Debug
    + Send
    + Sync
    + From<u64>
    + Add<Output = Self>
    + Sub<Output = Self>
    + BitAnd<Output = Self>
    + BitOr<Output = Self>
    + Shl<u32, Output = Self>
    + Shr<u32, Output = Self>
{
    /// Reads the number at `at`, in little-endian order.
    fn read(bytes: &[u8], at: usize) -> Self;
    /// Writes the `width` lowest bytes; `width` is at least half of the number's size. The bytes after them are not
    /// touched: even writing the same value there would delay the next read.
    fn write(self, bytes: &mut [u8], at: usize, width: usize);
    fn low_word(self) -> u64;
}

macro_rules! number {
    ($($number:ident of two $half:ident),*) => {
        $(
            impl Number for $number {
                #[inline]
                fn read(bytes: &[u8], at: usize) -> Self {
                    let bytes = bytes[at..].first_chunk();
                    Self::from_le_bytes(*bytes.unwrap_or_else(|| unreachable!("the segment is padded")))
                }

                #[inline]
                fn write(self, bytes: &mut [u8], at: usize, width: usize) {
                    const HALF: usize = size_of::<$half>();
                    // Two halves that overlap.
                    let behind = width - HALF;
                    let bytes = &mut bytes[at..at + width];
                    let high = (self >> (8 * behind)) as $half;
                    if let Some(first) = bytes.first_chunk_mut() {
                        *first = (self as $half).to_le_bytes();
                    }
                    if let Some(last) = bytes.last_chunk_mut() {
                        *last = high.to_le_bytes();
                    }
                }

                #[inline]
                fn low_word(self) -> u64 {
                    self as u64
                }
            }
        )*
    };
}

number!(u64 of two u32, u128 of two u64);

/// The fingerprints that begin with the same bits.
#[derive(Debug)]
pub(super) struct Segment<N> {
    shape: Shape,
    /// Bits of a fingerprint that `shape` encodes, and the number of bits after them.
    bits: (u32, u32),
    slots: Vec<u8>,
    /// Bytes of a slot.
    width: usize,
    /// A mask of all bits of a slot.
    mask: N,
    /// Bits of a remainder. The bits above them store the distance from the home slot.
    shift: u32,
    /// Increment per slot of distance from the home slot.
    step: N,
    len: usize,
}

/// Slot and stored number of a fingerprint.
#[derive(Clone, Copy, Debug)]
struct Address<N> {
    slot: usize,
    number: N,
}

impl<N: Number> Segment<N> {
    pub(super) fn new(size: Size, bits: (u32, u32)) -> Self {
        let shape = Shape::new(size, bits.0);
        let (shift, width) = Self::layout(&shape, bits.1);
        let one = N::from(1);
        let mask = (one << (shift + DISTANCE_BITS)) - one;
        let slots = vec![0; Self::bytes_of(size, width)];
        Self { shape, bits, slots, width, mask, shift, step: one << shift, len: 0 }
    }

    /// Bits of a remainder, and bytes of a slot.
    fn layout(shape: &Shape, rest_bits: u32) -> (u32, usize) {
        let shift = shape.remainder_bits() + rest_bits;
        let bytes = (shift + DISTANCE_BITS).div_ceil(8) as usize;
        (shift, bytes.max(size_of::<N>() / 2))
    }

    /// The size of a segment in bytes. It includes padding after the last home slot, for displaced fingerprints and for
    /// a full-width read of the last slot.
    fn bytes_of(size: Size, width: usize) -> usize {
        (size.homes() + FURTHEST + 1) * width + size_of::<N>()
    }

    pub(super) fn bytes(&self) -> usize {
        self.slots.len()
    }

    /// Size in bytes after `more` insertions.
    pub(super) fn bytes_with(&self, more: usize) -> usize {
        let size = Self::size_for(self.size(), self.len + more);
        let (_, width) = Self::layout(&Shape::new(size, self.bits.0), self.bits.1);
        Self::bytes_of(size, width)
    }

    /// The first size from `size` on that has room for this number of fingerprints.
    const fn size_for(mut size: Size, len: usize) -> Size {
        while !Self::has_room(size, len) {
            size = size.next();
        }
        size
    }

    pub(super) const fn size(&self) -> Size {
        self.shape.size()
    }

    pub(super) const fn len(&self) -> usize {
        self.len
    }

    /// Whether this number of fingerprints fits: at most 7/8 of the number of home slots.
    const fn has_room(size: Size, len: usize) -> bool {
        len * 8 <= size.homes() * 7
    }

    #[inline]
    fn get(&self, slot: usize) -> N {
        N::read(&self.slots, slot * self.width) & self.mask
    }

    #[inline]
    fn set(&mut self, slot: usize, number: N) {
        number.write(&mut self.slots, slot * self.width, self.width);
    }

    /// The home slot of a fingerprint. The argument is its two words, without the bits that select the segment.
    #[inline]
    fn home(&self, (word, rest): (u64, u64)) -> Address<N> {
        let (slot, remainder) = self.shape.home(word);
        let mut remainder = N::from(remainder);
        if self.bits.1 > 0 {
            remainder = remainder << self.bits.1 | N::from(rest >> (64 - self.bits.1));
        }
        Address { slot, number: self.step + self.step - N::from(1) - remainder }
    }

    /// Prefetches the home slot of a fingerprint, and the next cache line, because it may be a few slots from its home.
    #[inline]
    pub(super) fn prefetch(&self, (word, _): (u64, u64)) {
        let home = self.shape.home(word).0 * self.width;
        prefetch_index(&self.slots, home);
        prefetch_index(&self.slots, home + 64);
    }

    /// The slot of a fingerprint, if it has one.
    #[inline]
    pub(super) fn slot_of(&self, fingerprint: (u64, u64)) -> Option<usize> {
        self.find(self.home(fingerprint)).ok()
    }

    /// The slot of a fingerprint, or the place to insert it.
    #[inline]
    fn find(&self, mut place: Address<N>) -> Result<usize, Address<N>> {
        loop {
            let there = self.get(place.slot);
            if there <= place.number {
                return if there == place.number { Ok(place.slot) } else { Err(place) };
            }
            place = Address { slot: place.slot + 1, number: place.number + self.step };
        }
    }

    /// Inserts a fingerprint. Returns whether it is new.
    #[inline]
    pub(super) fn insert(&mut self, fingerprint: (u64, u64)) -> bool {
        loop {
            let Err(place) = self.find(self.home(fingerprint)) else { return false };
            if Self::has_room(self.size(), self.len + 1) && self.put(place) {
                self.len += 1;
                return true;
            }
            self.grow();
        }
    }

    /// Moves the fingerprints to 2^`more` segments by their first bits, which are then no longer stored.
    pub(super) fn split(&mut self, more: u32) -> Vec<Self> {
        let whole = std::mem::replace(self, Self::new(Size::SMALLEST, self.bits));
        let mut lens = vec![0; 1 << more];
        whole.iter().for_each(|(word, _)| lens[(word >> (64 - more)) as usize] += 1);
        // Fingerprints in ascending order would crowd the first slots of a segment that still grows.
        let bits = (self.bits.0 - more, self.bits.1);
        let with_room = |len| Self::new(Self::size_for(Size::SMALLEST, len), bits);
        let mut parts: Vec<_> = lens.into_iter().map(with_room).collect();
        for (word, rest) in whole.iter() {
            parts[(word >> (64 - more)) as usize].insert((word << more, rest));
        }
        parts
    }

    /// Inserts a fingerprint at its place and moves the following ones; fails if one would be too far from home.
    fn put(&mut self, place: Address<N>) -> bool {
        let beyond = self.step << DISTANCE_BITS;
        let mut slot = place.slot;
        let mut moved = place.number;
        while moved < beyond {
            let there = self.get(slot);
            self.set(slot, moved);
            if there == N::from(0) {
                return true;
            }
            slot += 1;
            moved = there + self.step;
        }
        // Undo: move all of them back.
        for slot in (place.slot..slot).rev() {
            let there = self.get(slot);
            self.set(slot, moved - self.step);
            moved = there;
        }
        false
    }

    #[cold]
    fn grow(&mut self) {
        let mut size = self.size().next();
        *self = loop {
            match self.copied(size) {
                Some(copy) => break copy,
                None => size = size.next(),
            }
        };
    }

    /// Copies the fingerprints to other home slots; fails if one would be too far from home.
    fn copied(&self, size: Size) -> Option<Self> {
        let mut copy = Self::new(size, self.bits);
        let mut free = 0;
        for fingerprint in self.iter() {
            let Address { slot: home, number } = copy.home(fingerprint);
            let slot = free.max(home);
            if slot - home > FURTHEST {
                return None;
            }
            let distance = N::from((slot - home) as u64) << copy.shift;
            copy.set(slot, number + distance);
            free = slot + 1;
        }
        copy.len = self.len;
        Some(copy)
    }

    /// Number of slots.
    pub(super) const fn slots(&self) -> usize {
        self.size().homes() + FURTHEST
    }

    /// All fingerprints, in ascending order, as [`Segment::insert`] takes them.
    pub(super) fn iter(&self) -> impl Iterator<Item = (u64, u64)> {
        self.iter_of(|_| true)
    }

    /// The fingerprints in the slots that `is_selected` selects, in ascending order.
    pub(super) fn iter_of(
        &self,
        is_selected: impl Fn(usize) -> bool,
    ) -> impl Iterator<Item = (u64, u64)> {
        let largest = self.step - N::from(1);
        (0..self.slots()).filter(move |&slot| is_selected(slot)).filter_map(move |slot| {
            let number = self.get(slot);
            let distance = (number >> self.shift).low_word().checked_sub(1)?;
            let remainder = largest - (number & largest);
            let home = slot - distance as usize;
            let word = self.shape.word(home, (remainder >> self.bits.1).low_word());
            let rest =
                if self.bits.1 == 0 { 0 } else { remainder.low_word() << (64 - self.bits.1) };
            Some((word, rest))
        })
    }
}
