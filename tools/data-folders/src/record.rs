//! Decodes the parts of records that compaction depends on.

use crate::batch::Batch;
use crate::metadata::Bytes;
use xxhash_rust::xxh3::xxh3_64;

/// A record.
pub(super) struct Record {
    pub(super) offset: i64,
    /// A hash of its key, if it has one.
    pub(super) key: Option<u64>,
    pub(super) is_tombstone: bool,
    /// A hash of key, value and headers.
    pub(super) content: u64,
    /// Whether it marks the abort of a transaction.
    pub(super) is_abort: bool,
}

/// The records after a batch's header.
///
/// # Errors
/// The reason why they cannot be decoded.
pub(super) fn records(batch: &Batch, bytes: &[u8]) -> Result<Vec<Record>, &'static str> {
    decode(batch, bytes, |record, _| record)
}

/// The key of the record at this offset, if it can be read.
pub(super) fn key_at(batch: &Batch, bytes: &[u8], offset: i64) -> Option<Vec<u8>> {
    let keys =
        decode(batch, bytes, |record, key| key.filter(|_| record.offset == offset).map(Vec::from));
    keys.ok()?.into_iter().flatten().next()
}

fn decode<T>(
    batch: &Batch,
    bytes: &[u8],
    take: impl Fn(Record, Option<&[u8]>) -> T,
) -> Result<Vec<T>, &'static str> {
    batch.leader_epoch.ok_or("it has the message format 0 or 1")?;
    let bytes = batch.decompressed(bytes).ok_or("it cannot be decompressed")?;
    let mut bytes = Bytes(&bytes);
    let records = (0..batch.records)
        .map(|_| record(batch, &mut bytes).map(|(record, key)| take(record, key)));
    records
        .collect::<Option<Vec<_>>>()
        .filter(|_| bytes.0.is_empty())
        .ok_or("its records are malformed")
}

/// The next record, and its key.
fn record<'b>(batch: &Batch, bytes: &mut Bytes<'b>) -> Option<(Record, Option<&'b [u8]>)> {
    let (_timestamp, delta, mut record) = bytes.record()?;
    let content = xxh3_64(record.0);
    let mut field = || {
        let length = record.signed()?;
        usize::try_from(length).map_or(Some(None), |length| record.take(length).map(Some))
    };
    let (key, value) = (field()?, field()?);
    let record = Record {
        offset: batch.base_offset.checked_add(delta)?,
        key: key.map(xxh3_64),
        is_tombstone: value.is_none(),
        content,
        // The key has a version and a type, of two bytes each.
        is_abort: key.is_some_and(|key| key.get(2..4) == Some(&[0, 0])),
    };
    Some((record, key))
}
