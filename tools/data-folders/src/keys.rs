//! The last position of each key in a log, which decides what compaction keeps.

use crate::batch::Batch;
use crate::finding::{FileOffset, Finding};
use crate::log::{Log, Read};
use crate::record::{Record, key_at, records};
use crate::replica::Replica;
use std::collections::HashMap;
use std::io;
use std::path::Path;

/// The keys of a log, as hashes.
#[derive(Default)]
pub(super) struct Keys {
    /// The end offset of the log.
    pub(super) end: i64,
    /// From this offset on, the log has a record at every offset, so the cleaner has removed none.
    pub(super) dense_from: i64,
    /// The latest timestamp.
    pub(super) latest_ms: i64,
    latest: HashMap<u64, i64>,
    tombstones: HashMap<u64, i64>,
    /// For each producer, its transactions that have records here, in order.
    transactions: HashMap<i64, Vec<Transaction>>,
    /// For each producer, the offset of its last marker.
    markers: HashMap<i64, i64>,
    /// Ranges of damaged offsets, ends exclusive.
    damaged: Vec<(i64, i64)>,
    /// The intact batches whose records cannot be decoded, in order.
    pub(super) undecoded: Vec<Undecoded>,
}

/// An intact batch whose records cannot be decoded.
pub(super) struct Undecoded {
    pub(super) batch: Batch,
    pub(super) place: FileOffset,
    pub(super) why: &'static str,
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
    /// Reads a replica's log again, up to its end.
    ///
    /// # Errors
    /// If a file cannot be read.
    pub(super) fn read(replica: &Replica<'_>) -> io::Result<Self> {
        let mut keys = Self { end: replica.report.end, ..Self::default() };
        // Records of a transaction count only once it is committed.
        let mut open: HashMap<i64, Vec<Record>> = HashMap::new();
        let mut log = Log::open(&replica.path, &replica.report.broker)?;
        let mut bytes = Vec::new();
        let mut is_damaged = false;
        let (mut after_batch, mut after_record) = (0, 0);
        loop {
            bytes.clear();
            let (batch, place) = match log.read_with(|piece| bytes.extend_from_slice(piece))? {
                Read::Batch(batch, _) if batch.is_intact && batch.base_offset >= keys.end => break,
                Read::Batch(batch, place) if batch.is_intact => (batch, place),
                Read::End => break,
                Read::Batch(..) | Read::Damaged(..) => {
                    is_damaged = true;
                    continue;
                }
            };
            if std::mem::take(&mut is_damaged) {
                keys.damaged.push((after_batch, batch.base_offset));
            }
            after_batch = batch.last_offset.saturating_add(1);
            keys.latest_ms = keys.latest_ms.max(batch.max_timestamp_ms);
            let records = match records(&batch, &bytes) {
                Ok(records) => records,
                Err(why) => {
                    keys.undecoded.push(Undecoded { batch, place, why });
                    continue;
                }
            };
            for record in &records {
                if record.offset > after_record {
                    keys.dense_from = record.offset;
                }
                after_record = record.offset.saturating_add(1);
            }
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
        if keys.end > after_record {
            keys.dense_from = keys.end;
        }
        Ok(keys)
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

    /// The first batch that cannot be decoded, and ends at or after this offset.
    pub(super) fn undecoded_from(&self, offset: i64) -> Option<&Undecoded> {
        self.undecoded.get(self.undecoded.partition_point(|it| it.batch.last_offset < offset))
    }

    /// Whether the record at this offset is damaged, or cannot be decoded.
    pub(super) fn is_unknown(&self, offset: i64) -> bool {
        self.damaged.iter().any(|(from, to)| (*from..*to).contains(&offset))
            || self.undecoded_from(offset).is_some_and(|it| it.batch.base_offset <= offset)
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
