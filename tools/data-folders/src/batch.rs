//! Reads the headers of record batches, and verifies checksums.

use std::io::{self, Read};

/// Length of a batch header in the current format, including offset and length.
pub const HEADER_BYTES: usize = 61;

/// Length of the common start of all formats: the offset, the length of the rest, four other bytes, and the format.
const BEGINNING_BYTES: usize = 17;

/// A record batch, as described by its header.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Batch {
    /// The offset of its first record.
    pub base_offset: i64,
    /// The offset of its last record.
    pub last_offset: i64,
    /// The leader epoch in which it was appended; `None` in formats without epochs.
    pub leader_epoch: Option<i32>,
    /// The checksum in its header.
    pub crc: u32,
    /// Whether this checksum matches the content.
    pub is_intact: bool,
    /// Number of records. Compaction can remove some from within a batch.
    pub records: i64,
    /// Size in bytes.
    pub bytes: u64,
    /// The compression, and whether it is a control batch.
    pub attributes: i16,
    /// The timestamp of its first record, in milliseconds since 1970.
    pub timestamp_ms: i64,
    /// The latest timestamp of its records.
    pub max_timestamp_ms: i64,
    /// The id of the producer; -1 if there is none.
    pub producer: i64,
}

impl Batch {
    /// Whether it is a control batch, such as the end of a transaction.
    pub(super) fn is_control(&self) -> bool {
        self.attributes & 1 << 5 != 0
    }

    pub(super) fn is_transactional(&self) -> bool {
        self.attributes & 1 << 4 != 0
    }
}

/// The next item of a segment.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Next {
    Batch(Batch),
    /// The end: no more data, or only zeros, because segments can be preallocated.
    End,
    /// The file ends within a batch.
    CutOff,
    /// Invalid data, with the reason.
    Nonsense(&'static str),
}

/// Reads one batch. `buffer` is working memory of fixed size. `on_records` receives the bytes after the header, in
/// pieces.
pub(super) fn read_batch(
    file: &mut impl Read,
    buffer: &mut [u8],
    mut on_records: impl FnMut(&[u8]),
) -> io::Result<Next> {
    let mut header = [0; HEADER_BYTES];
    let beginning = fill(file, &mut header[..BEGINNING_BYTES])?;
    if beginning < BEGINNING_BYTES {
        let is_empty = header[..beginning].iter().all(|byte| *byte == 0);
        return Ok(if is_empty { Next::End } else { Next::CutOff });
    }
    let base_offset = i64::from_be_bytes(array(&header, 0));
    let length = i32::from_be_bytes(array(&header, 8));
    let format = header[16];
    if base_offset == 0 && length == 0 {
        return rest_is_zero(file, buffer);
    }
    let smallest = match format {
        0 | 1 => 14,
        2 => HEADER_BYTES as i32 - 12,
        _ => return Ok(Next::Nonsense("its format is not 0, 1 or 2")),
    };
    if base_offset < 0 || length < smallest {
        return Ok(Next::Nonsense("its offset or its length is invalid"));
    }
    let mut left = length as usize + 12 - BEGINNING_BYTES;
    if format < 2 {
        let crc = u32::from_be_bytes(array(&header, 12));
        let mut hasher = flate2::Crc::new();
        hasher.update(&header[16..17]);
        let is_whole = each_piece(file, buffer, &mut left, |piece| hasher.update(piece))?;
        return Ok(if is_whole {
            Next::Batch(Batch {
                base_offset,
                last_offset: base_offset,
                leader_epoch: None,
                crc,
                is_intact: hasher.sum() == crc,
                records: 1,
                bytes: length as u64 + 12,
                attributes: 0,
                timestamp_ms: 0,
                max_timestamp_ms: 0,
                producer: -1,
            })
        } else {
            Next::CutOff
        });
    }
    let rest = &mut header[BEGINNING_BYTES..];
    if fill(file, rest)? < rest.len() {
        return Ok(Next::CutOff);
    }
    left -= HEADER_BYTES - BEGINNING_BYTES;
    let crc = u32::from_be_bytes(array(&header, 17));
    // The checksum does not cover the fields before it, because brokers change them.
    let mut sum = crc32c::crc32c(&header[21..]);
    let is_whole = each_piece(file, buffer, &mut left, |piece| {
        sum = crc32c::crc32c_append(sum, piece);
        on_records(piece);
    })?;
    if !is_whole {
        return Ok(Next::CutOff);
    }
    let last_offset_delta = i32::from_be_bytes(array(&header, 23));
    if last_offset_delta < 0 {
        return Ok(Next::Nonsense("its last offset is before its first"));
    }
    Ok(Next::Batch(Batch {
        base_offset,
        last_offset: base_offset.saturating_add(last_offset_delta.into()),
        leader_epoch: Some(i32::from_be_bytes(array(&header, 12))),
        crc,
        is_intact: sum == crc,
        records: i32::from_be_bytes(array(&header, 57)).into(),
        bytes: length as u64 + 12,
        attributes: i16::from_be_bytes(array(&header, 21)),
        timestamp_ms: i64::from_be_bytes(array(&header, 27)),
        max_timestamp_ms: i64::from_be_bytes(array(&header, 35)),
        producer: i64::from_be_bytes(array(&header, 43)),
    }))
}

fn array<const N: usize>(bytes: &[u8], start: usize) -> [u8; N] {
    std::array::from_fn(|place| bytes[start + place])
}

/// Reads until `room` is full or the file ends. Returns the number of bytes read.
fn fill(file: &mut impl Read, room: &mut [u8]) -> io::Result<usize> {
    let mut filled = 0;
    while filled < room.len() {
        match file.read(&mut room[filled..]) {
            Ok(0) => break,
            Ok(bytes) => filled += bytes,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
    Ok(filled)
}

/// Reads the next `left` bytes in pieces. Returns whether the file had enough.
fn each_piece(
    file: &mut impl Read,
    buffer: &mut [u8],
    left: &mut usize,
    mut on_piece: impl FnMut(&[u8]),
) -> io::Result<bool> {
    while *left > 0 {
        let wanted = buffer.len().min(*left);
        let bytes = fill(file, &mut buffer[..wanted])?;
        on_piece(&buffer[..bytes]);
        *left -= bytes;
        if bytes < wanted {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Checks that the rest of the file is preallocated space.
fn rest_is_zero(file: &mut impl Read, buffer: &mut [u8]) -> io::Result<Next> {
    loop {
        let bytes = fill(file, buffer)?;
        if buffer[..bytes].iter().any(|byte| *byte != 0) {
            return Ok(Next::Nonsense("data follows the zero padding"));
        }
        if bytes < buffer.len() {
            return Ok(Next::End);
        }
    }
}
