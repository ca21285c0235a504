//! Brokers read the controller's metadata log, and follow it.

use crate::kraft::broker::{Broker, Known, Progress, Role};
use crate::kraft::ids::{BROKERS_MAX, BrokerId};
use crate::kraft::records::Partition;
use crate::kraft::state::KraftState;

impl Broker {
    /// Number of conditions that make a metadata record relevant to a broker. The broker skips the record if none
    /// holds.
    pub(super) fn reasons(&self, own: BrokerId, record: &Partition) -> usize {
        let is_replica = self.known.replicas.contains(own);
        let reasons = [
            self.leads(),
            is_replica && record.leader_epoch > self.known.leader_epoch,
            !is_replica && record.replicas.contains(own),
        ];
        reasons.into_iter().filter(|&holds| holds).count()
    }
}

impl KraftState {
    /// The positions in the metadata log, counted from 1, up to which a broker may read next.
    pub(super) fn updates(&self, own: BrokerId) -> impl Iterator<Item = u8> + '_ {
        let broker = self.broker(own);
        let is_able = broker.is_up() && broker.is_registered;
        let read = if is_able { usize::from(broker.metadata_length) } else { self.metadata.len() };
        let news = self.metadata.iter().zip(1..).skip(read);
        news.filter(move |(record, _)| broker.reasons(own, record) > 0).map(|(_, offset)| offset)
    }

    pub(super) fn may_update(&self, own: BrokerId, offset: u8) -> bool {
        self.updates(own).any(|known| known == offset)
    }

    /// Whether the record at `offset` makes a leader forget its pending ISR change. Kafka's `Partition.makeLeader` skips
    /// only lower partition epochs, so it applies a record that the leader knows from an `AlterPartition` response.
    pub(super) fn forgets_proposal(&self, own: BrokerId, offset: u8) -> bool {
        let (broker, record) = (self.broker(own), &self.metadata[usize::from(offset) - 1]);
        self.settings.rules.applies_equal_epoch()
            && broker.is_pending()
            && record.leader == Some(own)
            && record.partition_epoch == broker.known.partition_epoch
    }

    pub(super) fn update(&mut self, own: BrokerId, offset: u8) {
        let forgets_proposal = self.forgets_proposal(own, offset);
        let record = self.metadata[usize::from(offset) - 1];
        let broker = self.broker_mut(own);
        broker.metadata_length = offset;
        let old = broker.known;
        if forgets_proposal {
            broker.proposed = None;
        } else if record.partition_epoch <= old.partition_epoch {
            return;
        }
        let is_replica = record.replicas.contains(own);
        let new = Known::from(record);
        broker.known = if is_replica { new } else { Known::default() };
        let is_same_epoch = old.leader_epoch == new.leader_epoch;
        match new.leader {
            _ if !is_replica => {
                if old.replicas.contains(own) {
                    self.delete(own, new);
                }
            }
            Some(leader) if leader == own => {
                if old.leader == Some(own) && is_same_epoch {
                    self.remain_leader(own, new);
                } else {
                    self.become_leader(own, new);
                }
            }
            Some(_) if is_same_epoch && old.leader != Some(own) => {}
            Some(leader) => self.become_follower(own, leader, old, new),
            None => self.wait(own, new),
        }
    }

    /// Deletes the replica, because the broker is no longer assigned one.
    fn delete(&mut self, own: BrokerId, new: Known) {
        self.wait(own, new);
        let broker = self.broker_mut(own);
        broker.truncate(1);
        broker.high_watermark = 1;
    }

    fn remain_leader(&mut self, own: BrokerId, new: Known) {
        self.advance_over(own, new);
        let broker = self.broker_mut(own);
        // Its proposal was based on an outdated ISR.
        if broker.proposed.is_some_and(|it| new.partition_epoch > it.partition_epoch) {
            broker.proposed = None;
        }
    }

    fn become_leader(&mut self, own: BrokerId, new: Known) {
        // This uses the follower positions that the broker knew before this election.
        self.advance_over(own, new);
        let broker = self.broker_mut(own);
        let led = broker.leads();
        for (place, follower) in broker.followers.iter_mut().enumerate() {
            if !led || !new.isr.contains(BrokerId::at(place)) {
                *follower = Progress::default();
            }
        }
        broker.role = Role::Leader;
        broker.epoch_start = broker.end;
        broker.proposed = None;
        broker.fetchers = [None; BROKERS_MAX];
        self.lag.joined_before = [0; BROKERS_MAX];
    }

    fn become_follower(&mut self, own: BrokerId, leader: BrokerId, old: Known, new: Known) {
        self.resign(own, new.isr, new.leader);
        let broker = self.broker_mut(own);
        broker.role = Role::Follower;
        broker.epoch_start = 0;
        let is_fetching = broker.fetchers[leader.index()].is_some();
        if new.leader_epoch > old.leader_epoch || !is_fetching {
            broker.fetch_only_from(leader);
        }
    }

    /// Stops leading and following.
    fn wait(&mut self, own: BrokerId, new: Known) {
        self.resign(own, new.isr, new.leader);
        let broker = self.broker_mut(own);
        broker.role = Role::Nothing;
        broker.epoch_start = 0;
        broker.fetchers = [None; BROKERS_MAX];
    }
}

impl From<Partition> for Known {
    fn from(record: Partition) -> Self {
        let Partition { replicas, isr, leader, leader_epoch, partition_epoch, .. } = record;
        Self { replicas, isr, maximal_isr: isr, leader, leader_epoch, partition_epoch }
    }
}
