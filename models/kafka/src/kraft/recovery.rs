//! Elects a leader when no ISR member can lead and no replica is eligible; records may be lost.
//!
//! In the published models, such a partition waits for ever. Here the controller compares logs according to KIP-966,
//! all at once and without delay: these requests are not modelled as messages.

use crate::kraft::ids::{BrokerId, Brokers};
use crate::kraft::records::Partition;
use crate::kraft::rules::Protection;
use crate::kraft::settings::Recovery;
use crate::kraft::state::KraftState;

impl KraftState {
    /// Brokers that the controller may elect although they may lack committed records.
    pub(super) fn recoverable(&self) -> Brokers {
        let now = self.partition();
        if self.settings.recovery == Recovery::Never || now.leader.is_some() {
            return Brokers::NONE;
        }
        let has_no_candidate = now.isr.or(now.elr).is_empty();
        let answers =
            |&replica: &BrokerId| self.unfenced.contains(replica) && self.broker(replica).runs();
        match self.settings.recovery {
            Recovery::Aggressive => now.replicas.iter().filter(answers).collect(),
            Recovery::Balanced
                if has_no_candidate && now.last_known_elr.iter().all(|it| answers(&it)) =>
            {
                self.with_longest_log(now.last_known_elr)
            }
            Recovery::LastLeader if has_no_candidate => {
                let last = self.metadata.iter().rev().find_map(|record| record.leader);
                last.into_iter().filter(|&last| self.unfenced.contains(last)).collect()
            }
            _ => Brokers::NONE,
        }
    }

    /// The replicas with the highest epoch in their last record and, among these, the longest log.
    fn with_longest_log(&self, replicas: Brokers) -> Brokers {
        let has = |replica: BrokerId| {
            let broker = self.broker(replica);
            (broker.last_epoch(), broker.end)
        };
        let most = replicas.iter().map(has).max();
        replicas.iter().filter(|&replica| Some(has(replica)) == most).collect()
    }

    pub(super) fn recover(&mut self, leader: BrokerId) {
        let now = *self.partition();
        self.record(Partition {
            isr: Brokers::NONE.with(leader),
            elr: Brokers::NONE,
            leader: Some(leader),
            leader_epoch: now.leader_epoch + 1,
            ..now
        });
        if !self.settings.rules.has(Protection::RememberAfterRecovery) {
            let last = self.metadata.len() - 1;
            self.metadata[last].last_known_elr = Brokers::NONE;
        }
    }
}
