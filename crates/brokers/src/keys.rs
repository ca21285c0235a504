//! The last position of each key in a log, which decides what compaction keeps.

use crate::finding::Finding;
use crate::log::{Log, Read};
use crate::record::{Record, key_at, records};
use std::collections::HashMap;
use std::io;
use std::path::Path;

/// The keys of a log, as hashes.
#[derive(Default)]
pub(super) struct Keys {
    /// The offset after the last record.
    pub(super) end: i64,
    /// The latest timestamp.
    pub(super) latest_ms: i64,
    latest: HashMap<u64, i64>,
    tombstones: HashMap<u64, i64>,
    /// For each producer, its transactions that have records here, in order.
    transactions: HashMap<i64, Vec<Transaction>>,
    /// For each producer, the offset of its last marker.
    markers: HashMap<i64, i64>,
    /// Ranges of offsets with unreadable records, ends exclusive.
    unknown: Vec<(i64, i64)>,
}

/// A transaction, as a `read_committed` consumer of this log sees it: the producer's next marker ends it.
#[derive(Clone, Copy)]
pub(super) struct Transaction {
    /// The offset of its first record.
    pub(super) first: i64,
    /// The offset of its marker; `None` while it is open.
    pub(super) marker: Option<i64>,
    pub(super) is_aborted: bool,
}

impl Keys {
    /// Reads the log in this folder up to the offset `end`.
    ///
    /// # Errors
    /// If a file cannot be read.
    pub(super) fn read(folder: &Path, end: i64) -> io::Result<Self> {
        let mut keys = Self::default();
        // Records of a transaction count only once it is committed.
        let mut open: HashMap<i64, Vec<Record>> = HashMap::new();
        let mut log = Log::open(folder, "")?;
        let mut bytes = Vec::new();
        let mut is_damaged = false;
        loop {
            bytes.clear();
            let batch = match log.read_with(|piece| bytes.extend_from_slice(piece))? {
                Read::Batch(batch, _) if batch.is_intact && batch.base_offset < end => batch,
                Read::Batch(batch, _) if batch.is_intact => return Ok(keys),
                Read::End => return Ok(keys),
                Read::Batch(..) | Read::Damaged(..) => {
                    is_damaged = true;
                    continue;
                }
            };
            if std::mem::take(&mut is_damaged) {
                keys.unknown.push((keys.end, batch.base_offset));
            }
            keys.end = batch.last_offset.saturating_add(1);
            keys.latest_ms = keys.latest_ms.max(batch.max_timestamp_ms);
            let Some(records) = records(&batch, &bytes) else {
                keys.unknown.push((batch.base_offset, keys.end));
                continue;
            };
            // The cleaner leaves the last batch of a producer, without its records.
            let (Some(first), Some(last)) = (records.first(), records.last()) else { continue };
            if batch.is_control() {
                keys.markers.insert(batch.producer, batch.last_offset);
                let Some(ended) = open.remove(&batch.producer) else { continue };
                let transactions = keys.transactions.entry(batch.producer).or_default();
                if let Some(transaction) = transactions.last_mut() {
                    transaction.marker = Some(batch.last_offset);
                    transaction.is_aborted = last.is_abort;
                }
                if !last.is_abort {
                    keys.take(&ended);
                }
            } else if batch.is_transactional() {
                if !open.contains_key(&batch.producer) {
                    let begun =
                        Transaction { first: first.offset, marker: None, is_aborted: false };
                    keys.transactions.entry(batch.producer).or_default().push(begun);
                }
                open.entry(batch.producer).or_default().extend(records);
            } else {
                keys.take(&records);
            }
        }
    }

    fn take(&mut self, records: &[Record]) {
        // A transaction's records arrive at its commit, so offsets may be out of order.
        let last = |of: &mut HashMap<u64, i64>, key, offset: i64| {
            let last = of.entry(key).or_default();
            *last = offset.max(*last);
        };
        for Record { key, offset, is_tombstone, .. } in records {
            let Some(key) = key else { continue };
            last(&mut self.latest, *key, *offset);
            if *is_tombstone {
                last(&mut self.tombstones, *key, *offset);
            }
        }
    }

    /// Whether a record at or after this offset has the key.
    pub(super) fn has_from(&self, key: u64, offset: i64) -> bool {
        self.latest.get(&key).is_some_and(|last| *last >= offset)
    }

    /// Whether the key is deleted after this offset.
    pub(super) fn is_deleted_after(&self, key: u64, offset: i64) -> bool {
        self.tombstones.get(&key).is_some_and(|last| *last > offset)
    }

    /// The producer's transaction that spans this offset.
    pub(super) fn transaction(&self, producer: i64, offset: i64) -> Option<Transaction> {
        let all = self.transactions.get(&producer)?;
        let last = all[..all.partition_point(|it| it.first <= offset)].last()?;
        last.marker.is_none_or(|marker| offset <= marker).then_some(*last)
    }

    /// Whether the producer has a marker at or after this offset.
    pub(super) fn has_marker_from(&self, producer: i64, offset: i64) -> bool {
        self.markers.get(&producer).is_some_and(|last| *last >= offset)
    }

    /// Whether the record at this offset is unreadable.
    pub(super) fn is_unknown(&self, offset: i64) -> bool {
        self.unknown.iter().any(|(from, to)| (*from..*to).contains(&offset))
    }
}

/// A finding shows at most this many bytes of a key.
const SHOWN_MAX: usize = 100;

/// Adds the key to a finding about a record that only one log has. The log is read again, because only hashes are kept.
pub(super) fn name_key(finding: &mut Finding) {
    let (Some(offset), [place]) = (finding.offset, &finding.places[..]) else { return };
    let Some(key) = place.file.parent().and_then(|folder| read_key(folder, offset)) else { return };
    let shown = &key[..key.len().min(SHOWN_MAX)];
    let shown = str::from_utf8(shown)
        .map_or_else(|_| format!("\"{}\"", shown.escape_ascii()), |it| format!("{it:?}"));
    let how = if key.len() > SHOWN_MAX { "begins with" } else { "is" };
    finding.words.push_str(&format!("; the key at offset {offset} {how} {shown}"));
}

fn read_key(folder: &Path, offset: i64) -> Option<Vec<u8>> {
    let (mut log, mut bytes) = (Log::open(folder, "").ok()?, Vec::new());
    loop {
        bytes.clear();
        match log.read_with(|piece| bytes.extend_from_slice(piece)).ok()? {
            Read::Batch(batch, _) if batch.is_intact && batch.last_offset >= offset => {
                return key_at(&batch, &bytes, offset);
            }
            Read::End => return None,
            Read::Batch(..) | Read::Damaged(..) => {}
        }
    }
}
