//! Compares replicas of a compacted topic record by record. Brokers clean their logs at different times, so one log may
//! lack records that another has. The last value of every key must be kept (Kafka's documentation, "Log Compaction").

use crate::kafka::align::{Committed, Entry, Keyed, Outcome, Side, align};
use crate::kafka::batch::Batch;
use crate::kafka::finding::{Finding, Kind};
use crate::kafka::keys::Keys;
use crate::kafka::log::{Log, Read};
use crate::kafka::record::{Record, records};
use crate::kafka::report::ReplicaReport;
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::io;
use std::path::Path;

/// The cleanup policy of a topic.
#[derive(Clone, Copy, Debug)]
pub(super) struct Policy {
    /// `None` if nothing says whether it is compacted.
    pub(super) is_compacted: Option<bool>,
    /// The time for which tombstones are kept, in milliseconds.
    pub(super) delete_retention_ms: i64,
}

/// The policy if the settings are unknown: by default, Kafka keeps tombstones for a day.
pub(super) const UNKNOWN_POLICY: Policy =
    Policy { is_compacted: None, delete_retention_ms: 24 * 60 * 60 * 1000 };

/// What compaction can explain in these logs.
struct Cleaning {
    policy: Policy,
    /// The end of the largest cleaned part of a log.
    through: i64,
    keys: Vec<Keys>,
    latest_ms: i64,
    /// Number of missing records that compaction explains.
    missing: Cell<u64>,
    /// For each log, the number of records with the fate `Unclear`, and the offset of the first.
    unclear: RefCell<Vec<(u64, i64)>>,
}

/// Why a log lacks a record that another log has.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fate {
    Cleaned,
    /// The key was deleted while the other broker was down, and its tombstone is gone; or the record was lost.
    Unclear,
    Lost,
}

/// Compares these replicas. Each path is the folder of a replica.
///
/// # Errors
/// If a log cannot be read.
pub(super) fn compare(
    replicas: &[(&Path, &ReplicaReport)],
    policy: Policy,
    committed: Committed,
) -> io::Result<Outcome> {
    let through = replicas.iter().filter_map(|(_, report)| report.cleaned).max();
    let keys: Result<Vec<_>, _> =
        replicas.iter().map(|(path, report)| Keys::read(path, report.end)).collect();
    let keys = keys?;
    let is_compacted = policy.is_compacted.or(through.map(|_| true));
    let cleaning = Cleaning {
        policy: Policy { is_compacted, ..policy },
        through: through.unwrap_or_default(),
        latest_ms: keys.iter().map(|keys| keys.latest_ms).max().unwrap_or_default(),
        keys,
        missing: Cell::default(),
        unclear: RefCell::new(vec![(0, 0); replicas.len()]),
    };
    let sides = replicas.iter().enumerate();
    let sides = sides.map(|(side, (path, report))| Records::open(path, report, side, &cleaning));
    let mut sides = sides.collect::<Result<Vec<_>, _>>()?;
    let mut outcome = align(&mut sides, committed);
    let missing = cleaning.missing.get();
    if missing > 0 && is_compacted.is_none() {
        let words = format!(
            "replicas lack {missing} records that others have, and have later values of their keys: correct if the \
             topic is compacted, a loss if it is not; its settings are not in these folders"
        );
        outcome.findings.push(Finding::new(Kind::Compacted, words));
    }
    let unclear = cleaning.unclear.into_inner().into_iter().enumerate();
    for (side, (number, offset)) in unclear.filter(|(_, (number, _))| *number > 0) {
        let words = format!(
            "{} lacks the last values of {number} keys that another broker has. If that broker was ever down for longer \
             than delete.retention.ms ({} s), the keys were deleted meanwhile; else their values were lost",
            replicas[side].1.broker,
            policy.delete_retention_ms / 1000
        );
        outcome.findings.push(Finding::new(Kind::DeletedOrLost, words).at(offset, []));
    }
    Ok(outcome)
}

impl Cleaning {
    /// Why the log `side` lacks a record that another log has.
    fn fate(&self, side: usize, entry: &Entry, record: Keyed) -> Fate {
        let (keys, offset) = (&self.keys[side], entry.offset);
        let is_compacted = self.policy.is_compacted == Some(true);
        let is_aborted = |keys: &Keys| keys.is_aborted(entry.batch.producer, offset);
        if entry.batch.is_control() || self.keys.iter().any(is_aborted) {
            return Fate::Cleaned;
        }
        let Some(key) = record.key else {
            return if is_compacted { Fate::Cleaned } else { Fate::Lost };
        };
        let was_deleted = self.keys.iter().any(|keys| keys.is_deleted_after(key, offset));
        if keys.has_from(key, offset + 1) || was_deleted {
            return Fate::Cleaned;
        }
        if !is_compacted {
            return Fate::Lost;
        }
        // Tombstones are themselves removed after some time. After that, the old value remains only in logs that end
        // before the tombstone.
        let is_gone = record.is_tombstone && !keys.has_from(key, 0);
        if is_gone || self.keys.iter().all(|it| it.end < keys.end || !it.has_from(key, offset)) {
            return Fate::Cleaned;
        }
        let age_ms = self.latest_ms.saturating_sub(entry.batch.max_timestamp_ms);
        if age_ms > self.policy.delete_retention_ms { Fate::Unclear } else { Fate::Lost }
    }

    /// Whether to skip this batch if its records are unreadable. Whole batches cannot be compared where a log may have
    /// been cleaned, because cleaning rewrites them.
    fn is_unreadable(&self, batch: &Batch) -> bool {
        let is_old = batch.leader_epoch.is_none() && self.policy.is_compacted == Some(true);
        batch.base_offset < self.through || is_old
    }
}

/// Iterates over the records of a log.
struct Records<'r> {
    report: &'r ReplicaReport,
    side: usize,
    cleaning: &'r Cleaning,
    log: Log,
    heads: VecDeque<Entry>,
}

impl<'r> Records<'r> {
    fn open(
        folder: &Path,
        report: &'r ReplicaReport,
        side: usize,
        cleaning: &'r Cleaning,
    ) -> io::Result<Self> {
        let log = Log::open(folder, &report.broker)?;
        let mut records = Self { report, side, cleaning, log, heads: VecDeque::new() };
        records.fill();
        Ok(records)
    }

    /// Reads the next records. Damage is skipped, because the check of the single replica has reported it.
    fn fill(&mut self) {
        let mut bytes = Vec::new();
        while self.heads.is_empty() {
            bytes.clear();
            let (batch, place) = match self.log.read_with(|piece| bytes.extend_from_slice(piece)) {
                Ok(Read::Batch(batch, _)) if batch.base_offset >= self.report.end => return,
                Ok(Read::Batch(batch, place)) if batch.is_intact => (batch, place),
                Ok(Read::Batch(..) | Read::Damaged(..)) => continue,
                Ok(Read::End) | Err(_) => return,
            };
            let entry = |record: Record| Entry {
                offset: record.offset,
                last: record.offset,
                content: record.content,
                record: Some(Keyed { key: record.key, is_tombstone: record.is_tombstone }),
                batch,
                place: place.clone(),
            };
            match records(&batch, &bytes) {
                Some(records) => self.heads.extend(records.into_iter().map(entry)),
                None if self.cleaning.is_unreadable(&batch) => {}
                None => self.heads.push_back(Entry::of_batch(batch, place)),
            }
        }
    }
}

impl Side for Records<'_> {
    fn head(&self) -> Option<&Entry> {
        self.heads.front()
    }

    fn advance(&mut self) {
        self.heads.pop_front();
        self.fill();
    }

    fn report(&self) -> &ReplicaReport {
        self.report
    }

    fn may_lack(&self, entry: &Entry) -> bool {
        if self.cleaning.keys[self.side].is_unknown(entry.offset) {
            return true;
        }
        let Some(record) = entry.record else { return false };
        match self.cleaning.fate(self.side, entry, record) {
            Fate::Cleaned => self.cleaning.missing.set(self.cleaning.missing.get() + 1),
            Fate::Unclear => {
                let (number, first) = &mut self.cleaning.unclear.borrow_mut()[self.side];
                if *number == 0 {
                    *first = entry.offset;
                }
                *number += 1;
            }
            Fate::Lost => return false,
        }
        true
    }
}
