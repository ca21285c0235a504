//! Compares replicas of a compacted topic record by record. Brokers clean their logs at different times, so one log may
//! lack records that another has. The last value of every key must be kept (Kafka's documentation, "Log Compaction").

use crate::align::{Committed, Entry, Keyed, Outcome, Side, align};
use crate::batch::Batch;
use crate::finding::{Finding, Kind};
use crate::keys::{Keys, Undecoded, name_key};
use crate::log::{Log, Read};
use crate::metadata::Policy;
use crate::record::{Record, records};
use crate::replica::Replica;
use crate::report::ReplicaReport;
use crate::starts;
use highwater_base::text::counted;
use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, VecDeque};
use std::io;

/// What compaction can explain in these logs.
struct Cleaning {
    policy: Policy,
    /// The end of the largest cleaned part of a log.
    through: i64,
    /// The end of the committed records.
    committed: i64,
    /// For each log, the offset below which records were deleted on purpose.
    deleted_below: Vec<i64>,
    keys: Vec<Keys>,
    latest_ms: i64,
    /// Number of missing records that compaction explains.
    missing: Cell<u64>,
    /// For each log and doubt, the number of records with the fate `Unclear`, and the first.
    unclear: RefCell<BTreeMap<(usize, Doubt), (u64, Entry)>>,
    /// For each log with such, the first offset and the producer of its first transaction that never got its marker.
    unended: RefCell<BTreeMap<usize, (i64, i64)>>,
}

/// Why a log lacks a record that another log has.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fate {
    Cleaned,
    /// The record was lost, unless this explanation holds, which the folders do not show.
    Unclear(Doubt),
    Lost,
}

/// A possible explanation for a missing last value.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Doubt {
    /// The key was deleted while the other broker was down, and its tombstone is gone.
    Tombstone,
    /// The topic has retention, which deleted the segment.
    Retention,
    /// A later value is in a batch that cannot be decoded.
    Undecoded,
}

/// Compares these replicas, whose logs were read to their ends.
///
/// # Errors
/// If a log cannot be read.
pub(super) fn compare(
    replicas: &[Replica<'_>],
    policy: Policy,
    committed: Committed,
) -> io::Result<Outcome> {
    let through = replicas.iter().filter_map(|replica| replica.report.cleaned).max();
    let keys = replicas.iter().map(Keys::read).collect::<Result<Vec<_>, _>>()?;
    let cleaning = Cleaning {
        policy,
        through: through.unwrap_or_default(),
        committed: committed.below,
        deleted_below: starts::deleted_below(replicas, policy),
        latest_ms: keys.iter().map(|keys| keys.latest_ms).max().unwrap_or_default(),
        keys,
        missing: Cell::default(),
        unclear: RefCell::default(),
        unended: RefCell::default(),
    };
    let sides = replicas.iter().enumerate();
    let sides = sides.map(|(side, replica)| Records::open(replica, side, &cleaning));
    let mut sides = sides.collect::<Result<Vec<_>, _>>()?;
    let mut outcome = align(&mut sides, committed);
    let missing = cleaning.missing.get();
    if missing > 0 && policy.is_compacted.is_none() {
        let words = format!(
            "replicas lack {missing} records that others have, and have later values of their keys: correct if the \
             topic is compacted, a loss if it is not; its settings are not in these folders"
        );
        outcome.findings.push(Finding::new(Kind::Compacted, words));
    }
    for ((side, doubt), (number, first)) in cleaning.unclear.take() {
        let finding = unclear(&replicas[side].report.broker, doubt, number, first, policy);
        outcome.findings.push(finding);
    }
    outcome.findings.iter_mut().for_each(name_key);
    outcome.findings.extend(cleaning.not_compared());
    for (side, (offset, producer)) in cleaning.unended.take() {
        let words = format!(
            "{} lacks the marker of the transaction that producer {producer} began at offset {offset}, although it \
             has ended in another replica: read_committed consumers stop there, or get the outcome of the \
             producer's next transaction",
            replicas[side].report.broker
        );
        outcome.findings.push(Finding::new(Kind::CommittedBatches, words).at(offset, []));
    }
    Ok(outcome)
}

/// Reports that a broker lacks this number of records with the fate `Unclear`.
fn unclear(broker: &str, doubt: Doubt, number: u64, first: Entry, policy: Policy) -> Finding {
    let Entry { offset, batch, place, .. } = first;
    let (kind, condition) = match doubt {
        Doubt::Tombstone => (Kind::DeletedOrLost, missed_deletion(&batch, policy)),
        Doubt::Retention => (
            Kind::DeletedOrLost,
            "cleanup.policy ever included delete, retention removed them".into(),
        ),
        Doubt::Undecoded => (
            Kind::Compacted,
            "a later batch that cannot be decoded has these keys, it replaced them".into(),
        ),
    };
    let words = format!(
        "{broker} lacks the last values of {} that another broker has, the first at offset {offset}. If {condition}; \
         else their values were lost",
        counted(number, "key")
    );
    Finding::new(kind, words).at(offset, [place])
}

/// The condition under which the broker that has this batch missed its deletion, and the consequence.
fn missed_deletion(batch: &Batch, policy: Policy) -> String {
    let retention = policy.delete_retention_ms.map_or_else(
        || "not in these folders: see the brokers' log.cleaner.delete.retention.ms".to_owned(),
        |ms| format!("{} s", ms / 1000),
    );
    let or_aborted = if batch.is_transactional() {
        format!(
            ", or the transaction of producer {} was aborted, yet that broker serves it",
            batch.producer
        )
    } else {
        String::new()
    };
    format!(
        "that broker was ever down for longer than delete.retention.ms ({retention}), the keys were deleted \
         meanwhile{or_aborted}"
    )
}

impl Cleaning {
    /// Notes transactions that never get their marker, given that the log `side` lacks this entry. The cleaner removes
    /// a marker some time after the records, so a follower that is down for longer misses it.
    fn check_markers(&self, side: usize, entry: &Entry) {
        let (producer, offset) = (entry.batch.producer, entry.offset);
        let note = |side: usize, first: i64| {
            self.unended.borrow_mut().entry(side).or_insert((first, producer));
        };
        if entry.batch.is_control() {
            if let Some(transaction) = self.keys[side].transaction(producer, offset) {
                note(side, transaction.first);
            }
            return;
        }
        // No record of an open transaction is cleaned, so this one has ended.
        for (other, keys) in self.keys.iter().enumerate() {
            let open = keys.transaction(producer, offset).filter(|it| it.marker.is_none());
            let can_fetch = || self.keys.iter().any(|it| it.has_marker_from(producer, keys.end));
            if let Some(open) = open.filter(|_| other != side && !can_fetch()) {
                note(other, open.first);
            }
        }
    }

    /// Why the log `side` lacks a record that another log has.
    fn fate(&self, side: usize, entry: &Entry, record: Keyed) -> Fate {
        let (keys, offset) = (&self.keys[side], entry.offset);
        let is_compacted = self.policy.is_compacted == Some(true);
        let transactions =
            self.keys.iter().map(|keys| keys.transaction(entry.batch.producer, offset));
        if entry.batch.is_control() || transactions.flatten().any(|it| it.is_aborted) {
            return Fate::Cleaned;
        }
        let Some(key) = record.key else {
            return if is_compacted { Fate::Cleaned } else { Fate::Lost };
        };
        let was_deleted = self.keys.iter().any(|keys| keys.is_deleted_after(key, offset));
        if keys.has_from(key, offset + 1) || was_deleted {
            return Fate::Cleaned;
        }
        // Tombstones are themselves removed after some time.
        if is_compacted && record.is_tombstone && !keys.has_from(key, 0) {
            return Fate::Cleaned;
        }
        let fate =
            if is_compacted { self.fate_of_last_value(keys, entry, key) } else { Fate::Lost };
        let is_hidden = self.keys.iter().any(|it| it.undecoded_from(offset).is_some());
        if fate == Fate::Lost && is_hidden { Fate::Unclear(Doubt::Undecoded) } else { fate }
    }

    /// Why the log with these `keys` lacks a record, although no log has a later tombstone of its key.
    fn fate_of_last_value(&self, keys: &Keys, entry: &Entry, key: u64) -> Fate {
        let holders = self.keys.iter().filter(|it| it.has_from(key, entry.offset));
        let Some(holders_end) = holders.map(|it| it.end).max() else { return Fate::Cleaned };
        let is_expired_at = |time_ms: i64| {
            let age_ms = time_ms.saturating_sub(entry.batch.max_timestamp_ms);
            self.policy.delete_retention_ms.map(|it| age_ms > it)
        };
        // A tombstone that the cleaner has removed leaves a gap. Logs that end before it keep the old value.
        if holders_end < keys.dense_from {
            // Idle time does not count here, or any loss would be excused after a wait.
            return if is_expired_at(self.latest_ms) == Some(true) {
                Fate::Cleaned
            } else {
                Fate::Unclear(Doubt::Tombstone)
            };
        }
        let has_gap = keys.dense_from > entry.offset.saturating_add(1)
            || entry.record.is_some_and(|it| it.is_tombstone);
        // Tombstones also expire while the partition is idle, and an unknown retention may be as short as 0.
        if has_gap && is_expired_at(self.latest_ms.max(self.policy.until_ms)) != Some(false) {
            Fate::Unclear(Doubt::Tombstone)
        } else {
            Fate::Lost
        }
    }

    /// Whether `next` is the committed batch of `entry` at a wrong offset, which no checksum covers. A batch that was
    /// sent twice looks the same, but replaces the first only when it is committed and cleaned.
    fn is_moved(&self, entry: &Entry, next: &Entry) -> bool {
        entry.batch.crc == next.batch.crc
            && entry.offset < self.committed
            && next.batch.base_offset >= self.committed.max(self.through)
    }

    /// Whether a batch that cannot be decoded cannot be compared as a whole either: the cleaner may have rewritten it,
    /// and a log that reaches it has something else there.
    fn is_incomparable(&self, batch: &Batch) -> bool {
        let is_old = batch.leader_epoch.is_none() && self.policy.is_compacted == Some(true);
        let differs = |(keys, start): (&Keys, &i64)| {
            let there = keys.undecoded_from(batch.base_offset).map(|it| &it.batch);
            *start <= batch.last_offset && batch.base_offset < keys.end && there != Some(batch)
        };
        (batch.base_offset < self.through || is_old)
            && self.keys.iter().zip(&self.deleted_below).any(differs)
    }

    /// Reports the first batch that could not be compared.
    fn not_compared(&self) -> Option<Finding> {
        let all = self.keys.iter().flat_map(|keys| &keys.undecoded);
        let all = all.filter(|it| self.is_incomparable(&it.batch));
        let Undecoded { batch, place, why } = all.min_by_key(|it| it.batch.base_offset)?;
        let words = format!(
            "replicas differ at offset {}, where a batch cannot be decoded, because {why}. Compaction may explain \
             such differences: compare the records with kafka-dump-log.sh --print-data-log",
            batch.base_offset
        );
        Some(Finding::new(Kind::Compacted, words).at(batch.base_offset, [place.clone()]))
    }
}

/// Iterates over the records of a log.
struct Records<'r> {
    report: &'r ReplicaReport,
    latest_epoch: Option<i32>,
    side: usize,
    cleaning: &'r Cleaning,
    log: Log,
    heads: VecDeque<Entry>,
}

impl<'r> Records<'r> {
    fn open(replica: &'r Replica<'_>, side: usize, cleaning: &'r Cleaning) -> io::Result<Self> {
        let (report, latest_epoch) = (&replica.report, replica.latest_epoch);
        let log = Log::open(&replica.path, &report.broker)?;
        let mut records =
            Self { report, latest_epoch, side, cleaning, log, heads: VecDeque::new() };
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
                Ok(records) => self.heads.extend(records.into_iter().map(entry)),
                // `not_compared` reports it.
                Err(_) if self.cleaning.is_incomparable(&batch) => {}
                Err(_) => self.heads.push_back(Entry::of_batch(batch, place)),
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

    fn latest_epoch(&self) -> Option<i32> {
        self.latest_epoch
    }

    fn may_lack(&self, entry: &Entry) -> bool {
        let is_deleted = entry.offset < self.cleaning.deleted_below[self.side];
        if is_deleted || self.cleaning.keys[self.side].is_unknown(entry.offset) {
            return true;
        }
        if self.head().is_some_and(|next| self.cleaning.is_moved(entry, next)) {
            return false;
        }
        let mut fate =
            entry.record.map_or(Fate::Lost, |it| self.cleaning.fate(self.side, entry, it));
        let may_have_retention = self.cleaning.policy.has_retention.is_none();
        if fate != Fate::Cleaned && may_have_retention && entry.offset < self.report.log_start {
            fate = Fate::Unclear(Doubt::Retention);
        }
        match fate {
            Fate::Cleaned => self.cleaning.missing.set(self.cleaning.missing.get() + 1),
            Fate::Unclear(doubt) => {
                let mut unclear = self.cleaning.unclear.borrow_mut();
                unclear.entry((self.side, doubt)).or_insert_with(|| (0, entry.clone())).0 += 1;
            }
            Fate::Lost => return false,
        }
        // A missing segment does not show that a transaction has ended.
        if entry.batch.is_transactional() && entry.offset >= self.report.log_start {
            self.cleaning.check_markers(self.side, entry);
        }
        true
    }
}
