//! Abstracts users' messages and nodes without knowing their types, by what `Hash` or `Debug` shows of them.
//!
//! A derived `Hash` writes the variant of an enum as an `isize`, and a `bool` as a `u8`. That is much faster than `Debug`.

use highwater_engine::symmetry::digest;
use std::fmt::{self, Debug, Write};
use std::hash::{Hash, Hasher};

#[inline]
pub(crate) const fn mixed(word: u64) -> u64 {
    let word = word.wrapping_add(1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    (word ^ word >> 29).wrapping_mul(0xbf58_476d_1ce4_e5b9)
}

/// A digest of the variants and flags in a value, without its numbers: a node's role and phase, say.
pub(crate) fn shape(value: &impl Hash) -> u64 {
    #[derive(Default)]
    struct Shape {
        digest: u64,
        last: Option<isize>,
    }

    impl Hasher for Shape {
        fn finish(&self) -> u64 {
            self.digest
        }

        fn write(&mut self, _bytes: &[u8]) {}

        /// Repetitions count once, so that the length of a log does not matter.
        fn write_isize(&mut self, variant: isize) {
            if self.last.replace(variant) != Some(variant) {
                self.digest = mixed(self.digest ^ (variant as u64) << 1 ^ 1 << 32);
            }
        }

        fn write_u8(&mut self, flag: u8) {
            self.digest = mixed(self.digest ^ u64::from(flag != 0));
            self.last = None;
        }
    }

    let mut shape = Shape::default();
    value.hash(&mut shape);
    shape.finish()
}

/// The shape of a text: the sum of a digest of each word, so that a difference tells which words have come or gone.
pub(crate) fn words(text: &str) -> u64 {
    let words = text.as_bytes().split(|byte| !byte.is_ascii_alphabetic());
    words
        .map(|word| word.iter().fold(0, |digest, &byte| mixed(digest ^ u64::from(byte))))
        .fold(0, u64::wrapping_add)
}

/// A digest of a message's variant and those of its envelopes, which is never 0; `None` if it is no enum.
pub(crate) fn kind_by_variant(message: &impl Hash) -> Option<u32> {
    #[derive(Default)]
    struct Variants {
        digest: u64,
        has_ended: bool,
    }

    impl Hasher for Variants {
        fn finish(&self) -> u64 {
            self.digest
        }

        fn write(&mut self, _bytes: &[u8]) {
            self.has_ended = true;
        }

        fn write_isize(&mut self, variant: isize) {
            if !self.has_ended {
                self.digest = mixed(self.digest ^ variant as u64);
            }
        }
    }

    let mut variants = Variants::default();
    message.hash(&mut variants);
    (variants.digest != 0).then_some((variants.digest >> 32) as u32 | 1)
}

/// A digest of the names with a capital letter at the beginning of a message's text: those of its variant and its
/// envelopes. Never 0.
pub(crate) fn kind_by_text(message: &dyn Debug) -> u32 {
    const BYTES_MAX: u32 = 80;

    #[derive(Default)]
    struct Names {
        digest: u64,
        bytes: u32,
        is_in_name: bool,
    }

    impl Write for Names {
        fn write_str(&mut self, text: &str) -> fmt::Result {
            for byte in text.bytes() {
                self.is_in_name = byte.is_ascii_uppercase()
                    || self.is_in_name && (byte.is_ascii_lowercase() || byte == b'_');
                // Digits are skipped, so that a longer number does not push a name out of the prefix.
                self.bytes += u32::from(!byte.is_ascii_digit());
                if self.is_in_name {
                    self.digest = self.digest.rotate_left(7) ^ u64::from(byte);
                } else if byte == b'[' || self.bytes > BYTES_MAX {
                    // The rest is never formatted.
                    return Err(fmt::Error);
                }
            }
            Ok(())
        }
    }

    // The first word counts in any case.
    let mut names = Names { is_in_name: true, ..Names::default() };
    let _ = write!(names, "{message:?}");
    digest(&names.digest) as u32 | 1
}

#[cfg(test)]
mod tests {
    use super::{kind_by_variant, shape};

    #[derive(Hash)]
    enum Message {
        Vote(u64, bool),
        Append(u64, Vec<Option<u32>>),
        Forward(Box<Message>),
    }
    use Message::{Append, Forward, Vote};

    #[test]
    fn a_kind_has_envelopes_but_no_fields() {
        let kind = |message| kind_by_variant(&message).unwrap();
        assert_eq!(kind(Append(1, vec![])), kind(Append(2, vec![None, Some(3)])));
        assert_ne!(kind(Append(1, vec![])), kind(Vote(1, false)));
        assert_ne!(kind(Forward(Append(1, vec![]).into())), kind(Forward(Vote(1, false).into())));
        assert_eq!(kind_by_variant(&("vote", Some(1))), None);
    }

    #[test]
    fn a_shape_has_variants_and_flags_but_no_numbers() {
        assert_eq!(shape(&Append(1, vec![Some(1)])), shape(&Append(2, vec![Some(3), Some(4)])));
        assert_ne!(shape(&Append(1, vec![Some(1)])), shape(&Append(1, vec![None])));
        assert_ne!(shape(&Vote(1, false)), shape(&Vote(1, true)));
    }
}
