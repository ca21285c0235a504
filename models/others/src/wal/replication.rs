//! Replication from the primary to its standbys (PROTOCOL.md section 5).

use crate::wal::prelude::*;
use std::cmp::Ordering;

impl WalGroup {
    /// Sends `content`, labelled with the current primary and timeline.
    pub(super) fn send(&mut self, source: NodeId, destination: NodeId, content: Content) {
        let (timeline, source_primary) = (self.timeline, self.primary);
        let payload = Payload { timeline, source_primary, content };
        self.hosts.send(source, destination, payload, || payload.shown(&self.history));
    }

    /// Adds a record to the log of `node`.
    pub(super) fn append(&mut self, node: NodeId, record: Entry, sync_mode: WalSyncMode) {
        let at = &mut self.nodes[node];
        at.timeline = record.leader_epoch();
        at.log = self.history.append(at.log, record);
        at.sync_mode = sync_mode;
        let lsn = self.applied_lsn(node);
        self.hosts.tell(|| Event::Applied { node, lsn, record });
    }

    /// Flushes the log of `node` to its disk.
    pub(super) fn flush(&mut self, node: NodeId) {
        let at = &mut self.nodes[node];
        at.durable = at.log;
        let (timeline, lsn) = (at.timeline, self.applied_lsn(node));
        self.hosts.tell(|| Event::Fsynced { node, timeline, lsn });
    }

    /// Synchronizes a standby: by resending records if they suffice, else by a full copy.
    pub(super) fn synchronize(&mut self, standby: NodeId) -> Granted<()> {
        self.hosts.require_up(self.primary)?;
        self.promises.missed.remove(standby);
        let from = self.applied_lsn(standby);
        let is_caught_up = from == self.applied_lsn(self.primary);
        // This also holds for a standby ahead of the primary.
        let is_in_window = self.retained.first().is_some_and(|(first, _)| from.next() >= *first);
        let is_of_timeline = self.nodes[standby].timeline == self.timeline
            || !self.has(WalRule::CopyAcrossTimelines);
        if is_of_timeline && (is_caught_up || is_in_window) {
            self.resend(standby, from);
        } else {
            self.send_backup(standby);
        }
        Ok(())
    }

    /// Resends every retained record after `from`.
    fn resend(&mut self, standby: NodeId, from: Offset) {
        self.nodes[standby].sync_mode = WalSyncMode::Incremental;
        let has_more = self.retained.last().is_some_and(|&(last, _)| last > from);
        self.reach(if has_more { WalBranch::SentAgain } else { WalBranch::NothingToSend });
        self.hosts.tell(|| {
            let records = self.retained.iter().filter(|&&(lsn, _)| lsn > from).count();
            Event::IncrementalCatchupStarted { standby, from_lsn: from, records }
        });
        for place in 0..self.retained.len() {
            let (lsn, record) = self.retained[place];
            if lsn > from {
                self.send(self.primary, standby, Content::Record { lsn, record });
            }
        }
    }

    fn send_backup(&mut self, standby: NodeId) {
        self.nodes[standby].sync_mode = WalSyncMode::Full;
        self.reach(WalBranch::FullCopy);
        let (primary, timeline) = (self.primary, self.timeline);
        let lsn = self.applied_lsn(primary);
        self.hosts.tell(|| Event::FullCatchupStarted { standby, lsn, timeline });
        self.send(primary, standby, Content::Backup(self.primary_log()));
    }

    pub(super) fn receive(&mut self, message: &Message<Payload>) {
        let Message { source, destination: receiver, payload, .. } = *message;
        if !self.hosts.up.contains(receiver) || !self.hosts.up.contains(source) {
            return self.reach(WalBranch::DeadNode);
        }
        let Payload { timeline, source_primary, content } = payload;
        let is_stale = timeline != self.timeline;
        let is_foreign = source != self.primary || source_primary != self.primary;
        let reason = match content {
            Content::FlushAck { lsn } if receiver == self.primary && !is_stale => {
                for waiting in self.waiting.iter_mut().filter(|waiting| waiting.lsn == lsn) {
                    waiting.acks.insert(source);
                }
                return;
            }
            Content::FlushAck { .. } => return self.reach(WalBranch::StaleFlushAck),
            _ if is_stale && self.has(WalRule::TimelineCheck) => WalRejectReason::StaleTimeline,
            _ if is_foreign => WalRejectReason::NonCurrentPrimary,
            Content::Record { lsn, record } => return self.take_record(receiver, lsn, record),
            Content::Backup(log) => return self.take_backup(receiver, log),
        };
        self.reach(WalBranch::StaleTimeline);
        self.hosts.tell(|| Event::Rejected { node: receiver, source, reason, timeline });
    }

    fn take_record(&mut self, receiver: NodeId, lsn: Offset, record: Entry) {
        let at = &self.nodes[receiver];
        let (next, mode) = (self.applied_lsn(receiver).next(), at.sync_mode);
        let is_of_timeline = at.timeline == self.timeline;
        match lsn.cmp(&next) {
            Ordering::Less => self.reach(WalBranch::Duplicate),
            Ordering::Greater => self.reach(WalBranch::Gap),
            Ordering::Equal if !is_of_timeline => self.reach(WalBranch::OtherTimeline),
            Ordering::Equal => {}
        }
        let is_misplaced = lsn != next && self.has(WalRule::NextLsn);
        if is_misplaced || !is_of_timeline && self.has(WalRule::MatchTimeline) {
            // This cannot fail, because the sender is the primary, and is up.
            let _ = self.synchronize(receiver);
            return;
        }
        let is_sent_again = mode == WalSyncMode::Incremental;
        self.append(receiver, record, if is_sent_again { mode } else { WalSyncMode::Streaming });
        if self.synchronous.contains(receiver) && self.has(WalRule::FlushBeforeAck) {
            self.flush(receiver);
        }
        self.send(receiver, self.primary, Content::FlushAck { lsn });
    }

    fn take_backup(&mut self, receiver: NodeId, log: EntryId) {
        let (timeline, at) = (self.timeline, &self.nodes[receiver]);
        let becomes_shorter = self.history.last_index(log) < self.history.last_index(at.log);
        if becomes_shorter && at.timeline == timeline && self.has(WalRule::KeepLongerLog) {
            return;
        }
        let at = &mut self.nodes[receiver];
        (at.timeline, at.log, at.sync_mode) = (timeline, log, WalSyncMode::Full);
        if becomes_shorter {
            self.reach(WalBranch::CopyShortensLog);
        }
        if self.synchronous.contains(receiver) || self.has(WalRule::FlushBackup) {
            self.flush(receiver);
        }
    }
}
