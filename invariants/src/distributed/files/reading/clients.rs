//! Reads the answers to clients.

use super::FileReader;
use crate::distributed::Read;
use crate::distributed::files::{Answer, Claim, Files, ReadLine, reads};
use crate::{Offset, ReadLevel, WriteId};
use smallvec::SmallVec;

impl FileReader<'_> {
    pub(super) fn accept(&mut self, write: WriteId) {
        self.files.attempts.entry(write).or_default().is_accepted = true;
        if self.files.overview.all_isr_writes.contains(&write) {
            let actions = self.owners.iter().filter_map(|node| self.leader_action(node));
            let leader = actions.max_by_key(|it| it.epoch);
            let leader = leader
                .map(|it| (it, self.replicas[it.node.index()].greatest_hw.unwrap_or_default()));
            self.files.answers.push(Answer { write, place: self.place, leader });
        }
    }

    pub(super) fn take_read(&mut self, read: Read, level: ReadLevel, has_value: bool) {
        let replica = &self.replicas[read.node.index()];
        let overview = &self.files.overview;
        let is_own = self.owners.contains(read.node);
        let has_hw = is_own && overview.with_hw.contains(read.node);
        // The `hw` line for the first reads of a rotated file is in the file before.
        let before = (read.end > replica.unlogged_end || replica.unlogged_end == Offset::ZERO)
            .then_some(replica.unlogged_end);
        let own_hw = replica.greatest_hw.or(before).filter(|_| has_hw);
        let leads_in = self.leader_action(read.node).map(|it| it.epoch);
        let line = ReadLine { read, level, has_value, place: self.place, own_hw, leads_in };
        if is_own && level != ReadLevel::Linearizable {
            reads::check_own(line, replica, overview, self.tally);
        } else {
            self.files.reads.push(line);
        }
    }
}

impl Files {
    /// Without a HW, an answer shows that the record of its write is committed, if there is only one.
    pub(super) fn claim_answers(&mut self) {
        for &Answer { write, place, .. } in &self.answers {
            if let Some(&[record]) = self.of_write.get(&write).map(SmallVec::as_slice) {
                let claims = self.claims.entry(self.records[record].offset).or_default();
                claims.push(Claim { record, place, by: None });
            }
        }
    }
}
