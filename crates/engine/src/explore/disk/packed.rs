//! Sorted fingerprints in few bytes, each as its distance from the previous one.
//!
//! Fingerprints are like random numbers, so only sorting them saves space: each of N fingerprints of 64 bits still
//! needs some `64 - log2(N) + 1.5` bits. All distances of a block have the width of the largest one, which costs two
//! bits more but makes decoding trivial.

use crate::explore::fingerprint::Fingerprint;

/// Bytes before the distances: the first fingerprint's high word, the number of fingerprints, and the bits of a
/// distance.
const HEADER: usize = 16;
/// Number of bytes read at once. This many bytes of padding follow the last distance.
const WINDOW: usize = 16;

/// Packs fingerprints of `bits` bits, which are in ascending order.
pub(super) fn pack(fingerprints: &[Fingerprint], bits: u32) -> Vec<u8> {
    let unused = 64_u32.saturating_sub(bits);
    let high = |one: &Fingerprint| one.words().0 >> unused;
    let first = fingerprints.first().map_or(0, high);
    let distances = || {
        let pairs = fingerprints.iter().zip(fingerprints.iter().skip(1));
        pairs.map(|(one, next)| high(next) - high(one))
    };
    let width = distances().fold(0, |all, distance| all | distance).bit_width();
    let mut packed = vec![0; HEADER + bytes_of(fingerprints.len(), width)];
    packed[..8].copy_from_slice(&first.to_le_bytes());
    packed[8..12].copy_from_slice(&(fingerprints.len() as u32).to_le_bytes());
    packed[12..16].copy_from_slice(&width.to_le_bytes());
    for (number, distance) in distances().enumerate() {
        let bit = number * width as usize;
        if let Some(window) = packed[HEADER + bit / 8..].first_chunk_mut::<WINDOW>() {
            let there = u128::from_le_bytes(*window);
            *window = (there | u128::from(distance) << (bit % 8)).to_le_bytes();
        }
    }
    if bits > 64 {
        packed.extend(fingerprints.iter().flat_map(|one| one.words().1.to_le_bytes()));
    }
    packed
}

fn bytes_of(fingerprints: usize, width: u32) -> usize {
    (fingerprints * width as usize).div_ceil(8) + WINDOW
}

/// Appends the unpacked fingerprints. `None` if the header or the length of `packed` is wrong.
pub(super) fn unpack(packed: &[u8], bits: u32, fingerprints: &mut Vec<Fingerprint>) -> Option<()> {
    let (header, rest) = packed.split_at_checked(HEADER)?;
    let mut high = u64::from_le_bytes(*header.first_chunk()?);
    let number = u32::from_le_bytes(*header[8..].first_chunk()?) as usize;
    let width = u32::from_le_bytes(*header[12..].first_chunk()?);
    if width > 64 {
        return None;
    }
    let (distances, low) = rest.split_at_checked(bytes_of(number, width))?;
    let (low, _) = low.as_chunks::<8>();
    if bits > 64 && low.len() != number {
        return None;
    }
    let unused = 64_u32.saturating_sub(bits);
    let largest = u64::MAX.checked_shr(64 - width).unwrap_or(0);
    fingerprints.reserve(number);
    for index in 0..number {
        let low = if bits > 64 { u64::from_le_bytes(low[index]) } else { 0 };
        fingerprints.push(Fingerprint::from_words(high << unused, low, bits));
        let bit = index * width as usize;
        let window = u128::from_le_bytes(*distances[bit / 8..].first_chunk::<WINDOW>()?);
        high = high.wrapping_add((window >> (bit % 8)) as u64 & largest);
    }
    Some(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_base::dice::Dice;

    fn random(dice: &mut Dice, number: usize, bits: u32) -> Vec<Fingerprint> {
        let word = |dice: &mut Dice| {
            u64::from(dice.below(u32::MAX)) << 32 | u64::from(dice.below(u32::MAX))
        };
        let one = |_| Fingerprint::from_words(word(dice), word(dice), bits);
        let mut all: Vec<_> = (0..number).map(one).collect();
        all.sort_unstable();
        all.dedup();
        all
    }

    #[test]
    fn packing_is_lossless() {
        let mut dice = Dice::new(7, 0);
        for bits in [48, 55, 63, 64, 65, 100, 128] {
            let word = |high, low| Fingerprint::from_words(high, low, bits);
            let mut lists: Vec<_> =
                [0, 1, 2, 3, 100, 4096].map(|number| random(&mut dice, number, bits)).into();
            lists.push(vec![word(0, 0), word(u64::MAX, u64::MAX)]);
            if bits > 64 {
                lists.push(vec![word(5, 0), word(5, 1 << 63), word(6, 0)]);
            }
            for list in lists {
                let packed = pack(&list, bits);
                let mut unpacked = Vec::new();
                assert_eq!(unpack(&packed, bits, &mut unpacked), Some(()));
                assert_eq!(unpacked, list, "{bits} bits");
                assert_eq!(unpack(&packed[..packed.len() - 1], bits, &mut unpacked), None);
            }
        }
    }

    /// As dense as 10^8 fingerprints of 64 bits, whose usual distance takes 37.4 bits.
    #[test]
    fn a_fingerprint_takes_five_and_a_half_bytes() {
        let mut dice = Dice::new(8, 0);
        let dense = |one: Fingerprint| Fingerprint::from_words(one.words().0 / 24_414, 0, 64);
        let list: Vec<_> = random(&mut dice, 4096, 64).into_iter().map(dense).collect();
        let bytes = pack(&list, 64).len() as f64 / 4096.0;
        assert!((5.0..5.5).contains(&bytes), "{bytes}");
    }
}
