//! Decompresses record batches.

use crate::batch::Batch;
use std::borrow::Cow;
use std::io::Read;

/// Maximum size of decompressed records. Brokers accept no larger batch.
const DECOMPRESSED_BYTES_MAX: u64 = 1 << 30;

impl Batch {
    /// The records of a batch, decompressed if necessary. `None` if that is impossible.
    pub(super) fn decompressed<'r>(&self, records: &'r [u8]) -> Option<Cow<'r, [u8]>> {
        decompressed(self.attributes & 7, records)
    }
}

fn decompressed(codec: i16, records: &[u8]) -> Option<Cow<'_, [u8]>> {
    match codec {
        0 => Some(Cow::Borrowed(records)),
        1 => all_of(flate2::read::MultiGzDecoder::new(records)),
        2 => snappy(records),
        3 => all_of(lz4_flex::frame::FrameDecoder::new(records)),
        4 => all_of(ruzstd::decoding::StreamingDecoder::new(records).ok()?),
        _ => None,
    }
}

fn all_of(decoder: impl Read) -> Option<Cow<'static, [u8]>> {
    let mut bytes = Vec::new();
    decoder.take(DECOMPRESSED_BYTES_MAX).read_to_end(&mut bytes).ok()?;
    Some(Cow::Owned(bytes))
}

/// Decompresses snappy. Java clients wrap its blocks in a frame: sixteen bytes, then each block after its length.
fn snappy(records: &[u8]) -> Option<Cow<'static, [u8]>> {
    const MAGIC: &[u8] = b"\x82SNAPPY\0";
    if !records.starts_with(MAGIC) {
        return snappy_block(records).map(Cow::Owned);
    }
    let mut rest = records.get(16..)?;
    let mut bytes = Vec::new();
    while let Some((length, behind)) = rest.split_first_chunk() {
        let (block, behind) = behind.split_at_checked(u32::from_be_bytes(*length) as usize)?;
        bytes.extend(snappy_block(block)?);
        rest = behind;
    }
    Some(Cow::Owned(bytes))
}

/// The decoder allocates the length that a block claims. No block can grow more: three bytes copy at most 64.
fn snappy_block(block: &[u8]) -> Option<Vec<u8>> {
    let is_possible = snap::raw::decompress_len(block).ok()? / 22 <= block.len();
    is_possible.then(|| snap::raw::Decoder::new().decompress_vec(block).ok())?
}

#[cfg(test)]
mod tests {
    use super::decompressed;

    /// A record, compressed by the Java client of Apache Kafka 4.4.0.
    const COMPRESSED: [(i16, &str); 4] = [
        (1, "1f8b08000000000000ff7360606060cb4eadd42b4bcc294dd5c52019003a41877c21000000"),
        (2, "82534e4150505900000000010000000100000016213840000000066b65792e76616c75652d4206000000"),
        (3, "04224d1860408219000000f90040000000066b65792e76616c75652d060050616c75650000000000"),
        (4, "28b52ffd0058b400008040000000066b65792e76616c75652d000100994b1d010000"),
    ];

    fn bytes(hexadecimal: &str) -> Vec<u8> {
        let digits = hexadecimal.as_bytes().chunks(2);
        let byte = |digits| u8::from_str_radix(std::str::from_utf8(digits).unwrap(), 16).unwrap();
        digits.map(byte).collect()
    }

    #[test]
    fn batches_compressed_by_the_java_client_are_read() {
        let plain = b"\x40\0\0\0\x06key\x2evalue-value-value-value\0";
        for (codec, compressed) in COMPRESSED {
            let compressed = bytes(compressed);
            assert_eq!(decompressed(codec, &compressed).as_deref(), Some(&plain[..]), "{codec}");
            let damaged = &compressed[..compressed.len() / 2];
            assert_ne!(decompressed(codec, damaged).as_deref(), Some(&plain[..]), "{codec}");
        }
        assert_eq!(decompressed(0, plain).as_deref(), Some(&plain[..]));
        assert_eq!(decompressed(5, plain), None);
    }
}
