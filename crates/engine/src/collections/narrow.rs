//! Hashes small numbers compactly.

use std::hash::{Hash, Hasher};

/// Forwards hashed data, but packs eight small numbers into a word. (The derived `Hash` of an enum writes the variant's
/// number as a whole word.)
pub(super) struct Narrow<'h, H: Hasher> {
    hasher: &'h mut H,
    word: u64,
    bits: u32,
}

/// Stands for a number of 255 or more, which follows in a word of its own.
const WIDE: u64 = 0xff;

impl<'h, H: Hasher> Narrow<'h, H> {
    #[inline]
    pub(super) fn new(hasher: &'h mut H) -> Self {
        Self { hasher, word: 0, bits: 0 }
    }

    #[expect(clippy::inline_always, reason = "it is a few instructions for each item of a state")]
    #[inline(always)]
    fn number(&mut self, number: u64) {
        self.word |= number.min(WIDE) << self.bits;
        self.bits += 8;
        if self.bits == u64::BITS || number >= WIDE {
            self.flush();
            if number >= WIDE {
                self.hasher.write_u64(number);
            }
        }
    }

    /// Forwards the packed bytes. Their count is not hashed, because the hashed types imply it.
    #[inline]
    fn flush(&mut self) {
        if self.bits > 0 {
            self.hasher.write_u64(self.word);
            self.word = 0;
            self.bits = 0;
        }
    }

    /// Completes the hash.
    #[inline]
    pub(super) fn end(mut self) {
        self.flush();
    }
}

/// The single byte that an item passes to a hasher; `None` if it passes anything else.
#[inline]
pub(super) fn byte(item: &impl Hash) -> Option<u8> {
    let mut is_more = IsCalled(false);
    let mut narrow = Narrow::new(&mut is_more);
    item.hash(&mut narrow);
    let number = narrow.word;
    let bits = narrow.bits;
    (bits == 8 && !is_more.0).then_some(number as u8)
}

/// Whether anything was hashed.
struct IsCalled(bool);

impl Hasher for IsCalled {
    #[inline]
    fn write(&mut self, _: &[u8]) {
        self.0 = true;
    }

    fn finish(&self) -> u64 {
        0
    }
}

macro_rules! narrow {
    ($($method:ident: $number:ty as $unsigned:ty,)*) => {
        $(
            #[inline]
            fn $method(&mut self, number: $number) {
                self.number((number as $unsigned).into());
            }
        )*
    };
}

impl<H: Hasher> Hasher for Narrow<'_, H> {
    fn write(&mut self, bytes: &[u8]) {
        self.flush();
        self.hasher.write(bytes);
    }

    narrow! {
        write_u8: u8 as u8,
        write_u16: u16 as u16,
        write_u32: u32 as u32,
        write_u64: u64 as u64,
        write_i8: i8 as u8,
        write_i16: i16 as u16,
        write_i32: i32 as u32,
        write_i64: i64 as u64,
    }

    #[inline]
    fn write_usize(&mut self, number: usize) {
        self.number(number as u64);
    }

    #[inline]
    fn write_isize(&mut self, number: isize) {
        self.number(number as i64 as u64);
    }

    fn finish(&self) -> u64 {
        self.hasher.finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::Words;

    fn words(items: &[impl Hash]) -> Vec<u64> {
        let mut words = Words::default();
        let mut narrow = Narrow::new(&mut words);
        for item in items {
            item.hash(&mut narrow);
        }
        narrow.end();
        words.words().to_vec()
    }

    #[test]
    fn small_numbers_take_a_byte_without_ambiguity() {
        assert_eq!(words(&[1_usize, 2, 3]), [0x03_0201]);
        assert_eq!(words(&[Some(true), None, Some(false)]), [0x0100_0101]);
        assert_eq!(words(&[254_u32, 255, 1]), [0xfffe, 255, 1]);
        assert_eq!(words(&[-1_i64]), [0xff, u64::MAX]);
        assert_eq!(words(&[1_u8; 9]), [0x0101_0101_0101_0101, 1]);
    }
}
