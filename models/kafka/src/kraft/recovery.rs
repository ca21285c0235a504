//! Elects a leader when no ISR member can lead and no replica is eligible; records may be lost.
//!
//! In the published models, such a partition waits for ever. Here the controller compares logs according to KIP-966,
//! all at once and without delay: these requests are not modelled as messages.

use crate::kraft::ids::{BrokerId, Brokers};
use crate::kraft::rules::Protection;
use crate::kraft::state::{KraftState, Partition};

/// The possible leaders if no ISR member can lead and no replica is eligible (`unclean.recovery.strategy`).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub enum Recovery {
    /// No automatic election: an administrator decides.
    #[default]
    Never,
    /// The last known leader, whatever its log contains: Kafka with eligible leader replicas.
    LastLeader,
    /// The replica with the longest log, after all last known eligible replicas have reported theirs.
    Balanced,
    /// Any running replica, without waiting for others to report their logs.
    Aggressive,
}

impl Recovery {
    /// The names of the strategies, in order.
    pub const NAMES: [&'static str; 4] = ["never", "last-leader", "balanced", "aggressive"];
    const ALL: [Self; 4] = [Self::Never, Self::LastLeader, Self::Balanced, Self::Aggressive];

    /// Its name on the command line.
    pub const fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }

    /// The strategy with this name.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|strategy| strategy.name() == name)
    }

    /// Whether it needs the list of eligible replicas, which only KIP-966 has.
    pub(super) const fn needs_kip_966(self) -> bool {
        matches!(self, Self::LastLeader | Self::Balanced)
    }
}

impl KraftState {
    /// Brokers that the controller may elect although they may lack committed records.
    pub(super) fn recoverable(&self) -> Brokers {
        let now = self.partition();
        if self.settings.recovery == Recovery::Never || now.leader.is_some() {
            return Brokers::NONE;
        }
        let is_hopeless = now.isr.or(now.elr).is_empty();
        let answers =
            |&replica: &BrokerId| self.unfenced.contains(replica) && self.broker(replica).runs();
        match self.settings.recovery {
            Recovery::Aggressive => now.replicas.iter().filter(answers).collect(),
            Recovery::Balanced
                if is_hopeless && now.last_known_elr.iter().all(|it| answers(&it)) =>
            {
                self.with_most(now.last_known_elr)
            }
            Recovery::LastLeader if is_hopeless => {
                let last = self.metadata.iter().rev().find_map(|record| record.leader);
                last.into_iter().filter(|&last| self.unfenced.contains(last)).collect()
            }
            _ => Brokers::NONE,
        }
    }

    /// The replicas with the highest epoch in their last record and, among these, the longest log.
    fn with_most(&self, replicas: Brokers) -> Brokers {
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
