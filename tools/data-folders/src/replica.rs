//! Checks a single replica's log from beginning to end.

use crate::align::{Entry, Side};
use crate::batch::Batch;
use crate::checkpoint;
use crate::finding::{FileOffset, Finding, Kind};
use crate::folder::{Folder, METADATA_LOG, PartitionName, topic_id};
use crate::log::{Log, Read, last_batch};
use crate::metadata::snapshots;
use crate::report::ReplicaReport;
use std::path::{Path, PathBuf};

/// A replica that is being read.
pub(super) struct Replica<'f> {
    pub(super) path: PathBuf,
    /// The id of its broker, if known.
    pub(super) node: Option<i32>,
    /// Whether there is a log, even an empty one.
    pub(super) has_log: bool,
    pub(super) report: ReplicaReport,
    /// The start offset in the broker's checkpoint; 0 if there is none.
    pub(super) saved_start: i64,
    /// The last epoch in which the broker is known to have led, or to have followed a leader.
    pub(super) latest_epoch: Option<i32>,
    /// The first missing committed offsets: between two segments if there are such, else within one.
    pub(super) hole: Option<Hole>,
    /// Number of records that were read below the highest high watermark of all replicas.
    pub(super) committed_records: i64,
    /// The next batch to compare.
    head: Option<Entry>,
    log: Option<Log>,
    last_epoch: Option<i32>,
    /// Everything below this offset is committed, according to at least one replica.
    committed: i64,
    /// The offset from which the broker reads its log again on startup, to truncate it where it is damaged.
    recovery_point: Option<i64>,
    /// The end of the log at a clean shutdown.
    end_at_shutdown: Option<i64>,
    /// Damage that is not yet followed by valid data.
    damage: Vec<Damage>,
    /// Ranges of damaged offsets that are followed by valid data, ends exclusive.
    damaged: Vec<(i64, i64)>,
    on_bytes: &'f (dyn Fn(u64) + Sync),
}

/// Offsets that a log skips; `to` is exclusive.
#[derive(Clone, Copy, Debug)]
pub(super) struct Hole {
    pub(super) from: i64,
    pub(super) to: i64,
    pub(super) is_between_segments: bool,
}

struct Damage {
    offset: i64,
    /// The description.
    words: String,
    place: FileOffset,
}

impl<'f> Replica<'f> {
    /// Opens the replica in a broker's folder, without reading its log.
    pub(super) fn open(
        folder: &Folder,
        partition: &PartitionName,
        on_bytes: &'f (dyn Fn(u64) + Sync),
    ) -> Self {
        let name = partition.to_string();
        let path = folder.path.join(&name);
        let mut report = ReplicaReport {
            broker: folder.name(),
            high_watermark: folder.high_watermarks.get(&name).copied(),
            snapshot: snapshot(&name, &path),
            cleaned: folder.cleaned.get(&name).copied(),
            topic_id: topic_id(&path),
            ..ReplicaReport::default()
        };
        let file = path.join("leader-epoch-checkpoint");
        let mut notes = Vec::new();
        match checkpoint::epochs(&file, &mut notes) {
            Ok(epochs) => report.epoch_file = epochs,
            Err(why) => report.find(Kind::Unreadable, format!("{}: {why}", file.display())),
        }
        for finding in notes {
            report.note(finding);
        }
        let latest_epoch = report.epoch_file.last().map(|(epoch, _)| *epoch);
        let latest_epoch = latest_epoch.or_else(|| last_batch(&path).ok()??.leader_epoch);
        let log = match Log::open(&path, &report.broker) {
            Ok(log) => Some(log),
            Err(error) => {
                report.find(Kind::Unreadable, format!("{}: {error}", path.display()));
                None
            }
        };
        let start = log.as_ref().and_then(Log::start);
        if log.is_some() && start.is_none() {
            let words =
                format!("{}: there is no segment, so this copy is incomplete", path.display());
            report.find(Kind::NoSegment, words);
        }
        let has_log = start.is_some();
        let start = start.unwrap_or_default();
        let saved_start = folder.log_starts.get(&name).copied().unwrap_or_default();
        report.log_start = saved_start.max(start);
        report.end = start;
        Self {
            path,
            node: folder.node,
            has_log,
            report,
            saved_start,
            latest_epoch,
            hole: None,
            committed_records: 0,
            head: None,
            log,
            last_epoch: None,
            committed: 0,
            recovery_point: folder.recovery_point(&name),
            end_at_shutdown: folder.end_at_shutdown(&name),
            damage: Vec::new(),
            damaged: Vec::new(),
            on_bytes,
        }
    }

    /// Moves to the first batch. Everything below `committed` is committed, even if this broker does not know it.
    pub(super) fn begin(&mut self, committed: i64) {
        self.committed = committed;
        self.advance();
    }

    /// Reads the log to its end.
    pub(super) fn finish(&mut self) {
        while self.log.is_some() {
            self.advance();
        }
    }

    /// Checks a batch, and its order after the previous ones.
    fn check(&mut self, batch: &Batch, place: &FileOffset) {
        let Self { report, last_epoch, .. } = self;
        let offset = batch.base_offset;
        let name = report.broker.clone();
        let at = |kind, words: String| {
            Finding::new(kind, format!("{name}: {words}")).at(offset, [place.clone()])
        };
        let mut found = Vec::new();
        if report.batches > 0 && offset < report.end {
            let last = report.end - 1;
            found.push(at(Kind::OffsetOrder, format!("offset {offset} comes after {last}")));
        }
        // No checksum covers the epoch. -1 stands for none.
        if let Some(epoch) = batch.leader_epoch.filter(|epoch| *epoch != -1) {
            if let Some(last) = last_epoch.filter(|last| epoch < *last) {
                let words = format!("epoch {epoch} at offset {offset} comes after epoch {last}");
                found.push(at(Kind::EpochOrder, words));
            }
            if let Some(known) = report.epoch_at(offset) {
                report.test(Kind::EpochFile);
                if known != epoch {
                    let words = format!(
                        "offset {offset} has epoch {epoch}, but leader-epoch-checkpoint gives epoch {known}"
                    );
                    found.push(at(Kind::EpochFile, words));
                }
            }
            if *last_epoch != Some(epoch) {
                report.epochs.push(epoch);
            }
            *last_epoch = Some(epoch);
        }
        for kind in [Kind::OffsetOrder, Kind::EpochOrder] {
            report.test(kind);
        }
        for finding in found {
            report.note(finding);
        }
        report.end = report.end.max(batch.last_offset.saturating_add(1));
    }

    /// Notes that the log continues at this offset. Damage has been reported as such.
    fn continues_at(&mut self, to: i64, is_between_segments: bool) {
        let from = self.report.end.max(self.report.log_start);
        let is_first = self.hole.is_none_or(|it| is_between_segments && !it.is_between_segments);
        if is_first && from < to.min(self.committed) && self.damage.is_empty() {
            self.hole = Some(Hole { from, to: to.min(self.committed), is_between_segments });
        }
    }

    fn count(&mut self, batch: &Batch) {
        (self.on_bytes)(batch.bytes);
        self.report.test(Kind::Checksum);
        self.report.batches += 1;
        self.report.records += batch.records;
        self.report.bytes += batch.bytes;
        // The number in a damaged batch may be anything, so that batch counts as one record.
        if batch.is_intact && batch.last_offset < self.committed {
            self.committed_records += batch.records;
        } else if !batch.is_intact && self.report.end < self.committed {
            self.committed_records += 1;
        }
        self.report.bad_checksums += u64::from(!batch.is_intact);
    }

    /// Notes damage. If the data was not flushed, the log ends here, because the broker truncates it on startup.
    fn note_damage(&mut self, offset: i64, words: String, place: FileOffset) {
        self.damage.push(Damage { offset, words, place });
        if self.recovery_point.is_some_and(|flushed| offset >= flushed) {
            self.end();
        }
    }

    /// Reports damage that is followed by valid data. Brokers do not notice such damage on startup.
    fn settle_damage(&mut self, next: i64) {
        let Some(first) = self.damage.first() else { return };
        self.damaged.push((first.offset, next));
        for Damage { offset, words, place } in std::mem::take(&mut self.damage) {
            let (kind, where_it_is) = if offset < self.committed {
                (Kind::Checksum, "below the high watermark")
            } else if self.recovery_point.is_some() {
                (Kind::Checksum, "although it was flushed")
            } else {
                (Kind::DamagedEnd, "above the high watermark")
            };
            let words = format!("{}: {words}, {where_it_is}", self.report.broker);
            self.report.note(Finding::new(kind, words).at(offset, [place]));
        }
    }

    /// Ends the log, and reports damage at its end.
    fn end(&mut self) {
        let last_segment = self.log.take().and_then(|log| log.last_segment());
        if !self.has_log {
            return;
        }
        if self.damage.is_empty() {
            self.continues_at(last_segment.unwrap_or_default(), true);
            self.report.end = self.report.end.max(last_segment.unwrap_or_default());
        }
        for Damage { offset, words, place } in std::mem::take(&mut self.damage) {
            let (kind, what_follows) = if self.recovery_point.is_some_and(|it| offset < it) {
                (Kind::Checksum, ", although it was flushed: the broker does not repair this")
            } else {
                (Kind::DamagedEnd, ": the broker truncates its log there when it starts")
            };
            let words = format!("{}: {words}{what_follows}", self.report.broker);
            self.report.note(Finding::new(kind, words).at(offset, [place]));
        }
        self.check_end();
    }

    /// Reports an inconsistent start or end of the log, which the broker repairs on startup.
    fn check_end(&mut self) {
        let ReplicaReport { broker, end, log_start, high_watermark, .. } = self.report.clone();
        let Some(high_watermark) = high_watermark else { return };
        self.report.test(Kind::HighWatermark);
        if high_watermark > end && !self.report.found.contains_key(&Kind::Checksum) {
            let (kind, why) = if self.end_at_shutdown.is_some_and(|it| it > end) {
                (
                    Kind::CommittedBatches,
                    "after a clean shutdown, the broker may lead without the rest",
                )
            } else {
                (Kind::HighWatermark, "it lost its tail, as in a power cut")
            };
            let words = format!(
                "{broker}: the high watermark is {high_watermark}, but the log ends at {end}: {why}"
            );
            self.report.find(kind, words);
        }
        self.report.test(Kind::LogStart);
        if log_start > high_watermark {
            let words = format!(
                "{broker}: the log starts at {log_start}, and the high watermark is {high_watermark}: the broker raises \
                 it when it starts"
            );
            self.report.find(Kind::LogStart, words);
        }
    }
}

impl Side for Replica<'_> {
    fn head(&self) -> Option<&Entry> {
        self.head.as_ref()
    }

    /// Moves to the next intact batch, and checks it alone.
    fn advance(&mut self) {
        self.head = None;
        while let Some(log) = &mut self.log {
            match log.read() {
                Ok(Read::Batch(batch, place)) => {
                    if batch.is_intact {
                        // In formats without epochs, a compressed batch has the offset of its last record.
                        if batch.leader_epoch.is_some() {
                            self.continues_at(batch.base_offset, place.byte == 0);
                        }
                        self.settle_damage(batch.base_offset);
                        self.check(&batch, &place);
                        self.count(&batch);
                        self.head = Some(Entry::of_batch(batch, place));
                        return;
                    }
                    self.count(&batch);
                    // No checksum covers a batch's offset, so it may be damaged too.
                    let offset = batch.base_offset.max(self.report.end);
                    let words = format!("the batch at offset {offset} does not match its checksum");
                    self.note_damage(offset, words, place);
                }
                Ok(Read::Damaged(why, place)) => {
                    let end = self.report.end;
                    self.note_damage(end, format!("from offset {end} on, {why}"), place);
                }
                Ok(Read::End) => self.end(),
                Err(error) => {
                    let words = format!("{}: {error}", self.report.broker);
                    self.report.find(Kind::Unreadable, words);
                    self.log = None;
                }
            }
        }
    }

    fn report(&self) -> &ReplicaReport {
        &self.report
    }

    fn latest_epoch(&self) -> Option<i32> {
        self.latest_epoch
    }

    fn may_lack(&self, entry: &Entry) -> bool {
        entry.offset < self.report.log_start
            || self.damaged.iter().any(|(from, to)| *from <= entry.last && entry.offset < *to)
    }
}

/// The end of the newest snapshot of the controller's log. Snapshots contain only committed records.
fn snapshot(name: &str, path: &Path) -> Option<i64> {
    let snapshots = (name == METADATA_LOG).then(|| snapshots(path).unwrap_or_default())?;
    snapshots.last().map(|snapshot| snapshot.end)
}
