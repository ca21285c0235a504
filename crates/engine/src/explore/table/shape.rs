//! Computes a fingerprint's home slot and the bits that the slot does not imply.

/// A number of home slots: 8 to 15, doubled `doublings` times. Each growth adds about a third, so little memory is
/// unused.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Size {
    parts: u64,
    doublings: u32,
}

impl Size {
    pub(super) const SMALLEST: Self = Self { parts: 8, doublings: 3 };

    pub(super) const fn homes(self) -> usize {
        (self.parts << self.doublings) as usize
    }

    #[must_use]
    pub(super) const fn next(self) -> Self {
        match self.parts + 3 {
            parts @ 16.. => Self { parts: parts.div_ceil(2), doublings: self.doublings + 1 },
            parts => Self { parts, ..self },
        }
    }
}

/// Distributes fingerprints evenly over home slots, in ascending order.
///
/// The first bits select one of 2^`doublings` equal ranges, called stretches. The next bits select one of the `parts`
/// of that stretch. The rest is the remainder: the distance from the first fingerprint with the same home.
#[derive(Clone, Debug)]
pub(super) struct Shape {
    size: Size,
    /// Number of bits after those that select the stretch.
    bits: u32,
    /// Start positions of the parts of a stretch.
    begins: [u64; 16],
    /// 2^64 / `parts`, rounded up. A multiplication by it replaces the division by `parts`.
    inverse: u64,
}

impl Shape {
    /// For fingerprints of `bits` bits.
    pub(super) fn new(size: Size, bits: u32) -> Self {
        let bits = bits - size.doublings;
        let begins = std::array::from_fn(|part| ((part as u64) << bits).div_ceil(size.parts));
        Self { size, bits, begins, inverse: u64::MAX / size.parts + 1 }
    }

    pub(super) const fn size(&self) -> Size {
        self.size
    }

    /// Bits of the largest remainder.
    pub(super) fn remainder_bits(&self) -> u32 {
        let of_a_part = (1_u64 << self.bits).div_ceil(self.size.parts);
        (of_a_part - 1).bit_width()
    }

    /// The home and the remainder of a fingerprint. Its first bit is the highest bit of `word`.
    #[inline]
    pub(super) fn home(&self, word: u64) -> (usize, u64) {
        let Self { size: Size { parts, doublings }, bits, begins, .. } = self;
        let stretch = word >> (64 - doublings);
        let rest = word << doublings;
        let part = ((u128::from(rest) * u128::from(*parts)) >> 64) as usize;
        let home = stretch * parts + part as u64;
        (home as usize, (rest >> (64 - bits)) - begins[part & 15])
    }

    /// The fingerprint that has this home and this remainder.
    #[inline]
    pub(super) fn word(&self, home: usize, remainder: u64) -> u64 {
        let Size { parts, doublings } = self.size;
        let stretch = ((home as u128 * u128::from(self.inverse)) >> 64) as u64;
        let part = home as u64 - stretch * parts;
        let rest = self.begins[part as usize & 15] + remainder;
        stretch << (64 - doublings) | rest << (64 - self.bits) >> doublings
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_base::dice::Dice;

    #[test]
    fn home_and_remainder_identify_a_fingerprint() {
        let mut dice = Dice::new(5, 0);
        let mut size = Size::SMALLEST;
        for _ in 0..60 {
            for bits in [42, 58] {
                let shape = Shape::new(size, bits);
                let unused = 64 - bits;
                let random = |dice: &mut Dice| {
                    let half = |dice: &mut Dice| u64::from(dice.below(u32::MAX));
                    (half(dice) << 32 | half(dice)) >> unused << unused
                };
                let (first, last) = (0, u64::MAX >> unused << unused);
                assert_eq!(shape.home(first), (0, 0));
                assert_eq!(shape.home(last).0, size.homes() - 1);
                for _ in 0..200 {
                    let (one, other) = (random(&mut dice), random(&mut dice));
                    let (home, remainder) = shape.home(one);
                    assert_eq!(remainder >> shape.remainder_bits(), 0);
                    assert_eq!(shape.word(home, remainder), one);
                    assert_eq!(one < other, shape.home(one) < shape.home(other), "in order");
                }
            }
            let growth = size.next().homes() as f64 / size.homes() as f64;
            assert!((1.1..1.4).contains(&growth), "{size:?} grows by {growth}");
            size = size.next();
        }
    }
}
