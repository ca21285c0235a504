//! Decompresses record batches.

use crate::batch::Batch;
use ruzstd::decoding::StreamingDecoder;
use ruzstd::decoding::errors::{FrameDecoderError, ReadFrameHeaderError};
use std::borrow::Cow;
use std::io::Read;

/// Maximum size of decompressed records. Brokers accept no larger batch.
const DECOMPRESSED_BYTES_MAX: usize = 1 << 30;

impl Batch {
    /// The records of a batch, decompressed if necessary. `None` if that is impossible.
    pub(super) fn decompressed<'r>(&self, records: &'r [u8]) -> Option<Cow<'r, [u8]>> {
        decompressed(self.attributes & 7, records)
    }
}

/// Reads as much as Kafka does: all gzip members, snappy streams and zstd frames, but only the first lz4 frame.
fn decompressed(codec: i16, records: &[u8]) -> Option<Cow<'_, [u8]>> {
    let mut bytes = Vec::new();
    match codec {
        0 => return Some(Cow::Borrowed(records)),
        1 => append(flate2::read::MultiGzDecoder::new(records), &mut bytes)?,
        2 => snappy(records, &mut bytes)?,
        3 => append(lz4_flex::frame::FrameDecoder::new(records), &mut bytes)?,
        4 => zstd(records, &mut bytes)?,
        _ => return None,
    }
    Some(Cow::Owned(bytes))
}

/// Appends the decoder's output. `None` if it fails, or exceeds the maximum size.
fn append(decoder: impl Read, bytes: &mut Vec<u8>) -> Option<()> {
    let room = DECOMPRESSED_BYTES_MAX - bytes.len();
    let added = decoder.take(room as u64 + 1).read_to_end(bytes).ok()?;
    (added <= room).then_some(())
}

fn zstd(mut rest: &[u8], bytes: &mut Vec<u8>) -> Option<()> {
    while !rest.is_empty() {
        match StreamingDecoder::new(&mut rest) {
            Ok(frame) => append(frame, bytes)?,
            Err(FrameDecoderError::ReadFrameHeaderError(ReadFrameHeaderError::SkipFrame {
                length,
                ..
            })) => rest = rest.get(length as usize..)?,
            Err(_) => return None,
        }
    }
    Some(())
}

/// Decompresses snappy. Java clients wrap its blocks in a stream: sixteen bytes, then each block after its length.
fn snappy(mut rest: &[u8], bytes: &mut Vec<u8>) -> Option<()> {
    const MAGIC: &[u8] = b"\x82SNAPPY\0";
    if !rest.starts_with(MAGIC) {
        return append(&snappy_block(rest)?[..], bytes);
    }
    while let Some((length, behind)) = rest.split_first_chunk() {
        if rest.starts_with(MAGIC) {
            rest = rest.get(16..)?;
            continue;
        }
        let (block, behind) = behind.split_at_checked(u32::from_be_bytes(*length) as usize)?;
        append(&snappy_block(block)?[..], bytes)?;
        rest = behind;
    }
    Some(())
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

    #[test]
    fn concatenated_streams_are_read_as_far_as_kafka_reads_them() {
        for ((codec, compressed), streams) in COMPRESSED.into_iter().zip([2, 2, 1, 2]) {
            let once = bytes(compressed);
            let expected = decompressed(codec, &once).unwrap().repeat(streams);
            assert_eq!(decompressed(codec, &once.repeat(2)).unwrap(), expected, "{codec}");
        }
    }

    #[test]
    fn only_frames_may_follow_a_zstd_frame() {
        let frame = bytes(COMPRESSED[3].1);
        let skippable = bytes("502a4d1802000000abcd");
        let padded = [&skippable[..], &frame, &skippable].concat();
        assert_eq!(decompressed(4, &padded).unwrap(), decompressed(4, &frame).unwrap());
        assert_eq!(decompressed(4, &padded[..padded.len() - 1]), None);
        assert_eq!(decompressed(4, &[&frame[..], b"other"].concat()), None);
    }
}
