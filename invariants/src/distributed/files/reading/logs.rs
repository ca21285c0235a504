//! Reads the changes of logs and HWs.

use super::FileReader;
use crate::distributed::files::replica::Status;
use crate::distributed::files::{Claim, Files, Place, Record};
use crate::properties::{committed_prefix_agreement, hw_monotonicity};
use crate::{Entry, LeaderEpoch, NodeId, NodeSet, Offset};
use smallvec::SmallVec;
use std::ops::Bound::{Excluded, Included};

impl FileReader<'_> {
    /// Checks that the logs reach the HWs, if this step has cut a log, or advanced the HW of a leader.
    pub(super) fn check_log_ends(&mut self, is_cut_off: bool) {
        for node in self.owners.iter() {
            let replica = &mut self.replicas[node.index()];
            let hw = replica.high_watermark;
            let end = replica.end();
            if let Some((place, had)) = replica.cut.take() {
                hw_monotonicity::files::check_cut(node, [had.min(hw), end], place, self.tally);
            }
            if let Some(place) = replica.advance.take() {
                committed_prefix_agreement::files::check_claim(
                    (node, place),
                    [hw, end],
                    !is_cut_off,
                    self.tally,
                );
            }
        }
    }

    pub(super) fn note_isr_claims(&mut self) {
        for node in self.owners.iter() {
            let replica = &self.replicas[node.index()];
            let Some(action) = self.leader_action(node) else { continue };
            let Some(&append) = replica.log.get(&replica.high_watermark) else { continue };
            let record = self.files.appends[append].0;
            let claims = &mut self.files.isr_claims;
            if claims.last().is_none_or(|(last, claim)| {
                (*last, claim.epoch, claim.members) != (record, action.epoch, action.members)
            }) {
                claims.push((record, action));
            }
        }
    }

    pub(super) fn take_truncate(&mut self, node: NodeId, end: Offset) {
        let replica = &mut self.replicas[node.index()];
        if replica.status == Status::Running && !self.excuses.has_crashed(node) {
            replica.cut =
                replica.cut.or(Some((self.place, replica.end().min(replica.high_watermark))));
        }
        self.truncate(node, end);
    }

    pub(super) fn append(
        &mut self,
        node: NodeId,
        offset: Offset,
        entry: Entry,
        epoch: LeaderEpoch,
    ) {
        let previous = Offset(offset.0 - 1);
        if self.replicas[node.index()].status == Status::Recovering {
            self.truncate(node, previous);
        }
        self.learn(node, epoch);
        self.truncate(node, previous);
        let record = self.files.record(offset, entry, epoch, self.place);
        let is_new = self.files.records[record].copies.insert(node);
        self.files.records[record].keepers.insert(node);
        self.files.cuts.remove(&(offset, entry.content(), node));
        let replica = &mut self.replicas[node.index()];
        // It may have got the records between as a snapshot.
        if replica.end() < previous {
            self.files.snapshot_ends.insert(node, previous);
            replica.unlogged_end = previous;
        }
        if let Some(values) = &mut replica.values {
            values.insert(offset, entry);
        }
        self.files.appends.push((record, replica.log.get(&previous).copied()));
        replica.log.insert(offset, self.files.appends.len() - 1);
        replica.changes += 1;
        // Only its leader writes a new record of an epoch.
        let is_author = is_new && epoch == replica.epoch;
        replica.has_resigned &= !is_author;
        if offset <= replica.high_watermark && !self.excuses.has_crashed(node) {
            self.claim(node, record);
        }
        let overview = &self.files.overview;
        if is_author
            && entry.write().is_some_and(|write| overview.all_isr_writes.contains(&write))
            && let Some(action) =
                self.leader_action(node).filter(|&it| overview.small_isr(it).is_some())
        {
            self.files.admissions.push((record, action));
        }
    }

    fn truncate(&mut self, node: NodeId, end: Offset) {
        let action = self.leader_action(node);
        let replica = &mut self.replicas[node.index()];
        replica.claimed = replica.claimed.min(end);
        replica.unlogged_end = replica.unlogged_end.min(end);
        while let Some(last) = replica.log.last_entry().filter(|it| *it.key() > end) {
            let (index, _) = self.files.appends[last.remove()];
            let record = &mut self.files.records[index];
            record.keepers.remove(node);
            if let Some(values) = &mut replica.values {
                values.remove(record.offset, record.entry);
            }
            if replica.status != Status::Running {
                record.losers.insert(node);
            }
            let key = (record.offset, record.entry.content(), node);
            self.files.cuts.extend(action.map(|action| (key, (index, action))));
            replica.changes += 1;
            replica.has_cut_committed |= record.offset <= replica.high_watermark;
            // It may be following a leader that its file has not shown.
            replica.has_resigned |= replica.epoch < self.files.overview.last_epoch;
        }
    }

    pub(super) fn take_high_watermark(&mut self, node: NodeId, end: Offset) {
        let action = self.leader_action(node);
        let overview = &self.files.overview;
        let replica = &mut self.replicas[node.index()];
        let may_be_behind = (replica.epoch < overview.last_epoch || !overview.is_complete())
            && !overview.with_fetches.contains(node);
        if overview.cluster.waives_follower_hw && may_be_behind {
            self.excuses.enter_epoch(node);
        }
        let before = std::mem::replace(&mut replica.high_watermark, end);
        let follows =
            || action.is_none_or(|it| !overview.is_surely_leader(it)) && !replica.has_cut_committed;
        let may_move =
            self.excuses.allow(node, [before, end], replica.status != Status::Down, follows);
        let (floor, place) = self.hw_floors.entry(node).or_insert((before, self.place));
        if end < before {
            *place = self.place;
            if may_move {
                *floor = end.min(*floor);
            }
        }
        replica.has_cut_committed &= before == end;

        let new_commits = replica.log.range((Excluded(replica.claimed.min(end)), Included(end)));
        let new_commits: Vec<_> =
            new_commits.map(|(_, &append)| self.files.appends[append].0).collect();
        let known = replica.greatest_hw.unwrap_or_default();
        replica.greatest_hw = Some(known.max(end));
        // Without an ISR, the followers alone may be a quorum.
        if end > known
            && action.is_some_and(|it| overview.is_surely_leader(it) && it.members.contains(node))
        {
            replica.advance = Some(self.place);
        }
        if end > self.files.high_watermark {
            self.files.high_watermark = end;
            self.files.highest = Some((node, self.place));
        }
        for record in new_commits {
            let offset = self.files.records[record].offset;
            self.replicas[node.index()].claimed = offset;
            self.claim(node, record);
            if let Some(action) = action
                && offset > known
            {
                self.files.records[record].commits.push(action);
                self.replicas[node.index()].new_commits.push(record);
                if self.files.overview.small_isr(action).is_some() {
                    self.replicas[node.index()].weak_commits.push(record);
                }
            }
        }
    }

    fn claim(&mut self, node: NodeId, record: usize) {
        let by = Some((node, self.replicas[node.index()].epoch));
        let claims = self.files.claims.entry(self.files.records[record].offset).or_default();
        claims.push(Claim { record, place: self.place, by });
    }
}

impl Files {
    /// The index of a record, which is added if it is new.
    fn record(&mut self, offset: Offset, entry: Entry, epoch: LeaderEpoch, place: Place) -> usize {
        let known = self.written.entry((epoch, offset)).or_default();
        let index = known.iter().copied().find(|&it| self.records[it].is(entry));
        let index = index.unwrap_or_else(|| {
            let copies = NodeSet::EMPTY;
            let keepers = NodeSet::EMPTY;
            let losers = NodeSet::EMPTY;
            let commits = SmallVec::new();
            self.records.push(Record {
                offset,
                entry,
                epoch,
                place,
                copies,
                keepers,
                losers,
                commits,
            });
            known.push(self.records.len() - 1);
            self.records.len() - 1
        });
        if let Some(write) = entry.write() {
            self.records[index].entry = entry;
            let records = self.of_write.entry(write).or_default();
            if !records.contains(&index) {
                records.push(index);
            }
        }
        index
    }
}
