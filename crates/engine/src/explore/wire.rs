//! Compact encodings of numbers, bits and fingerprints, for paths and for parcels to other workers.

use crate::explore::fingerprint::Fingerprint;

/// Appends a number, seven bits to a byte (LEB128).
#[inline]
pub(super) fn write_number(bytes: &mut Vec<u8>, number: usize) {
    leb128::write::unsigned(bytes, number as u64).expect("a vector takes any bytes");
}

/// Takes a number from the front of `bytes`.
#[inline]
pub(super) fn read_number(bytes: &mut &[u8]) -> usize {
    leb128::read::unsigned(bytes).expect("a number is complete") as usize
}

/// Appends `content` after its length.
pub(super) fn write_bytes(bytes: &mut Vec<u8>, content: &[u8]) {
    write_number(bytes, content.len());
    bytes.extend_from_slice(content);
}

/// Takes what [`write_bytes`] has written from the front of `bytes`.
pub(super) fn read_bytes(bytes: &mut &[u8]) -> Vec<u8> {
    let length = read_number(bytes);
    bytes.split_off(..length).expect("a parcel is complete").to_vec()
}

/// All items of all parcels, in order.
pub(super) fn read_all<T>(parcels: &[Vec<u8>], read: impl Fn(&mut &[u8]) -> T) -> Vec<T> {
    let mut all = Vec::new();
    for mut rest in parcels.iter().map(Vec::as_slice) {
        while !rest.is_empty() {
            all.push(read(&mut rest));
        }
    }
    all
}

/// Eight answers to a byte.
pub(super) fn pack(answers: &[bool]) -> Vec<u8> {
    let byte = |eight: &[bool]| eight.iter().rfold(0, |byte, &bit| byte << 1 | u8::from(bit));
    answers.chunks(8).map(byte).collect()
}

/// The answers that [`pack`] has packed, filled up to a multiple of eight.
pub(super) fn unpack(bytes: &[u8]) -> Vec<bool> {
    bytes.iter().flat_map(|byte| [0, 1, 2, 3, 4, 5, 6, 7].map(|bit| byte >> bit & 1 == 1)).collect()
}

/// Bytes of a fingerprint of `bits` bits.
pub(super) fn width(bits: u32) -> usize {
    bits.max(64).div_ceil(8) as usize
}

/// Encodes fingerprints of `bits` bits.
pub(super) fn parcel_of(fingerprints: &[Fingerprint], bits: u32) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(fingerprints.len() * width(bits));
    for (high, low) in fingerprints.iter().map(|one| one.words()) {
        bytes.extend_from_slice(&high.to_be_bytes());
        if bits > 64 {
            bytes.extend_from_slice(&low.to_be_bytes()[..width(bits) - 8]);
        }
    }
    bytes
}

/// Reads fingerprints of `bits` bits.
pub(super) fn fingerprints(bytes: &[u8], bits: u32) -> impl Iterator<Item = Fingerprint> {
    bytes.chunks_exact(width(bits)).map(move |bytes| {
        let (high, rest) = bytes.split_first_chunk().expect("the width is at least 8");
        let mut low = [0; 8];
        if bits > 64 {
            low[..rest.len()].copy_from_slice(rest);
        }
        Fingerprint::from_words(u64::from_be_bytes(*high), u64::from_be_bytes(low), bits)
    })
}
