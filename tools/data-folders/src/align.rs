//! Compares logs offset by offset, and determines which of several versions is the latest.

use crate::batch::Batch;
use crate::finding::{FileOffset, Finding, Kind};
use crate::report::ReplicaReport;

/// The compared unit: a batch, or one record of it.
#[derive(Clone, Debug)]
pub(super) struct Entry {
    pub(super) offset: i64,
    pub(super) last: i64,
    /// A digest of everything that replicas must agree on, except offsets and epoch.
    pub(super) content: u64,
    /// The data that compaction depends on; `None` for a batch.
    pub(super) record: Option<Keyed>,
    pub(super) batch: Batch,
    pub(super) place: FileOffset,
}

/// The part of a record that compaction depends on.
#[derive(Clone, Copy, Debug)]
pub(super) struct Keyed {
    /// A hash of the key, if it has one.
    pub(super) key: Option<u64>,
    /// Whether the record has no value. It deletes its key, and compaction removes it after some time.
    pub(super) is_tombstone: bool,
}

impl Entry {
    /// A whole batch as one entry.
    pub(super) fn of_batch(batch: Batch, place: FileOffset) -> Self {
        let Batch { base_offset: offset, last_offset: last, crc, .. } = batch;
        Self { offset, last, content: crc.into(), record: None, batch, place }
    }
}

/// A log that is compared with others.
pub(super) trait Side {
    fn head(&self) -> Option<&Entry>;
    fn advance(&mut self);
    fn report(&self) -> &ReplicaReport;
    /// The last epoch in which the broker is known to have led, or to have followed a leader.
    fn latest_epoch(&self) -> Option<i32>;
    /// Whether this log may legitimately lack the entry.
    fn may_lack(&self, entry: &Entry) -> bool;
}

/// Defines the committed batches.
#[derive(Clone, Copy, Debug)]
pub(super) struct Committed {
    /// Batches that end below this offset are committed.
    pub(super) below: i64,
    /// Batches on at least this many logs are committed too; `None` if the number of logs does not matter.
    pub(super) quorum: Option<usize>,
}

/// The result.
#[derive(Debug, Default)]
pub(super) struct Outcome {
    pub(super) findings: Vec<Finding>,
    /// Number of committed batches that are equal in at least two logs.
    pub(super) agreed: u64,
    /// Number of their records.
    pub(super) agreed_records: i64,
    /// Number of committed offsets that a log must give up, because a later leader lacks their records.
    pub(super) replaced: i64,
    /// Whether compaction at different times could explain the difference.
    pub(super) is_like_compaction: bool,
}

/// Logs that all have the same entry at an offset, or that all have none.
struct Version {
    sides: Vec<usize>,
    entry: Option<Entry>,
    epoch: Option<i32>,
    /// The latest epoch of any of these logs.
    latest_epoch: Option<i32>,
    /// Whether one of these logs has a high watermark above the offset.
    is_committed: bool,
}

impl Version {
    /// The greater version replaces the other. A leader's log is the truth, whatever the epochs of its batches are.
    fn rank(&self) -> (Option<i32>, Option<i32>) {
        (self.latest_epoch.max(self.epoch), self.epoch)
    }
}

/// Compares logs until one is left. Where they differ, only those that agree with the latest leader are compared
/// further, because brokers truncate the others on startup.
pub(super) fn align<S: Side>(sides: &mut [S], committed: Committed) -> Outcome {
    let mut outcome = Outcome::default();
    let mut open: Vec<_> = (0..sides.len()).collect();
    let mut counted = None;
    loop {
        let offset = open.iter().filter_map(|side| sides[*side].head()).map(|it| it.offset).min();
        let Some(offset) = offset else { return outcome };
        // Logs that have ended are not compared further. Whether they ended too soon is checked elsewhere. A log with
        // an empty last segment can end long after its last entry.
        open.retain(|side| {
            sides[*side].head().is_some() || offset < sides[*side].report().end.min(committed.below)
        });
        if open.len() < 2 {
            return outcome;
        }
        let mut versions = versions(sides, &open, offset);
        let latest = (0..versions.len())
            .max_by_key(|at| (versions[*at].rank(), versions[*at].entry.is_some(), !at));
        let latest = versions.remove(latest.unwrap_or_default());
        let is_same = versions.is_empty() && latest.sides.len() > 1;
        for other in versions {
            let is_missing = other.entry.is_none() || latest.entry.is_none();
            outcome.is_like_compaction |= is_missing || other.epoch == latest.epoch;
            let (first, second) =
                if other.sides < latest.sides { (&other, &latest) } else { (&latest, &other) };
            outcome.findings.push(difference(sides, (first, second), offset, committed.below));
            if other.is_committed && other.entry.is_some() && other.rank().0 < latest.rank().0 {
                let ends = other.sides.iter().map(|side| sides[*side].report().committed());
                let replaced = ends.flatten().max().unwrap_or_default().saturating_sub(offset);
                outcome.replaced = outcome.replaced.max(replaced);
            }
            open.retain(|side| !other.sides.contains(side));
        }
        if let Some(Entry { batch, record, last, .. }) = latest.entry.filter(|_| is_same) {
            if last < committed.below {
                outcome.agreed_records += if record.is_some() { 1 } else { batch.records };
            }
            let is_quorum = committed.quorum.is_some_and(|quorum| latest.sides.len() >= quorum);
            let is_new = counted != Some(batch.base_offset);
            if is_new && (batch.last_offset < committed.below || is_quorum) {
                counted = Some(batch.base_offset);
                outcome.agreed += 1;
            }
        }
        for side in &open {
            if sides[*side].head().is_some_and(|head| head.offset == offset) {
                sides[*side].advance();
            }
        }
    }
}

/// The versions at an offset, in the order of the logs. Logs without an entry there come last.
fn versions<S: Side>(sides: &[S], open: &[usize], offset: i64) -> Vec<Version> {
    let identity = |it: &Entry| (it.last, it.batch.leader_epoch, it.content);
    let mut versions: Vec<Version> = Vec::new();
    let mut without = Vec::new();
    for side in open.iter().copied() {
        let Some(entry) = sides[side].head().filter(|head| head.offset == offset) else {
            without.push(side);
            continue;
        };
        let is_committed = sides[side].report().committed().is_some_and(|it| offset < it);
        let latest_epoch = sides[side].latest_epoch();
        let mut known = versions.iter_mut();
        let known = known
            .find(|it| it.entry.as_ref().is_some_and(|known| identity(known) == identity(entry)));
        if let Some(known) = known {
            known.sides.push(side);
            known.is_committed |= is_committed;
            known.latest_epoch = known.latest_epoch.max(latest_epoch);
        } else {
            let epoch = entry.batch.leader_epoch;
            let entry = Some(entry.clone());
            versions.push(Version { sides: vec![side], entry, epoch, latest_epoch, is_committed });
        }
    }
    if without.is_empty() {
        return versions;
    }
    let there: Vec<_> = versions.iter().filter_map(|version| version.entry.clone()).collect();
    for side in without {
        let report = sides[side].report();
        if there.iter().all(|entry| sides[side].may_lack(entry)) {
            continue;
        }
        let epoch = report.epoch_at(offset).or(there[0].batch.leader_epoch);
        let is_committed = report.committed().is_some_and(|it| offset < it);
        let latest_epoch = sides[side].latest_epoch();
        versions.push(Version {
            sides: vec![side],
            entry: None,
            epoch,
            latest_epoch,
            is_committed,
        });
    }
    versions
}

/// Compares two versions. Records committed in one epoch must exist in all later epochs; uncommitted records may have
/// been truncated.
fn difference<S: Side>(
    sides: &[S],
    (first, second): (&Version, &Version),
    offset: i64,
    committed: i64,
) -> Finding {
    let is_any_committed = first.is_committed || second.is_committed;
    let are_committed = first.is_committed && second.is_committed;
    let older = if first.rank() < second.rank() { first } else { second };
    let name = |version: &Version| sides[version.sides[0]].report().broker.clone();
    let kind = match (first.epoch, second.epoch) {
        (Some(one), Some(other)) if one != other && older.is_committed => Kind::CommittedBatches,
        // Logs of one leader are never truncated to match each other.
        (Some(_), Some(_)) if first.rank().0 == second.rank().0 && is_any_committed => {
            Kind::CommittedBatches
        }
        (Some(one), Some(other)) if one != other => Kind::Divergence,
        (Some(_), Some(_)) if is_any_committed => Kind::CommittedBatches,
        (Some(_), Some(_)) => Kind::OneOrigin,
        // Formats before Kafka 0.11 have no epochs. Without them, only committed records must be equal.
        _ if are_committed => Kind::CommittedBatches,
        _ => Kind::Divergence,
    };
    let (where_it_is, what_follows) = match kind {
        Kind::CommittedBatches => (format!("below the high watermark {committed}"), String::new()),
        Kind::OneOrigin => ("in the same epoch".to_owned(), String::new()),
        _ => (
            format!("at offset {offset}, which {} did not know to be committed", name(older)),
            format!(": {} truncates its log when it follows the other", name(older)),
        ),
    };
    let words = format!(
        "{where_it_is}, {} has {}, and {} has {}{what_follows}",
        name(first),
        in_words(first, offset),
        name(second),
        in_words(second, offset)
    );
    let places = [first, second].map(|version| Some(version.entry.as_ref()?.place.clone()));
    Finding::new(kind, words).at(offset, places.into_iter().flatten())
}

fn in_words(version: &Version, offset: i64) -> String {
    let Some(Entry { batch, .. }) = &version.entry else {
        return format!("nothing at offset {offset}");
    };
    let Batch { base_offset, last_offset, leader_epoch, crc, .. } = batch;
    let epoch = leader_epoch.map_or_else(String::new, |epoch| format!(" of epoch {epoch}"));
    format!("offsets {base_offset} to {last_offset}{epoch}, checksum {crc:08x}")
}
