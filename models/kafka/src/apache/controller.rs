//! The controller's record of a partition, and its elections, as in Kafka's `PartitionChangeBuilder`.

use crate::apache::settings::{Replicas, Settings};

/// The partition as the controller has it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Metadata {
    pub(super) leader: Option<u8>,
    pub(super) isr: Replicas,
    pub(super) elr: Replicas,
    /// Known only with eligible leader replicas, and while there is no leader.
    pub(super) last_leader: Option<u8>,
}

impl Metadata {
    pub(super) fn new(settings: Settings) -> Self {
        Self { leader: Some(0), isr: settings.replicas(), elr: Replicas::NONE, last_leader: None }
    }

    /// Changes the ISR. While it is too small for commits, its former members stay eligible.
    pub(super) fn set_isr(&mut self, settings: Settings, isr: Replicas) {
        let remembers = settings.has_elr() && isr.len() < settings.min_isr();
        self.elr = if remembers { self.elr.or(self.isr).minus(isr) } else { Replicas::NONE };
        self.isr = isr;
    }

    /// Removes a replica from the ISR. Without eligible leader replicas, the last member stays.
    pub(super) fn remove(&mut self, settings: Settings, replica: u8) {
        let isr = self.isr.without(replica);
        if settings.has_elr() || !isr.is_empty() {
            self.set_isr(settings, isr);
        }
        if self.leader == Some(replica) {
            self.leader = None;
            self.last_leader = settings.has_elr().then_some(replica);
        }
    }

    /// Elects one of the unfenced replicas, if there is no leader.
    pub(super) fn elect(&mut self, settings: Settings, unfenced: Replicas) {
        if self.leader.is_some() {
            return;
        }
        let complete = if self.isr.is_empty() { self.elr } else { self.isr };
        if let Some(leader) = complete.and(unfenced).iter().next() {
            self.set_isr(settings, self.isr.with(leader));
            (self.leader, self.last_leader) = (Some(leader), None);
            return;
        }
        let last = self.last_leader.filter(|&last| complete.is_empty() && unfenced.contains(last));
        let any = unfenced.iter().next().filter(|_| settings.unclean_elections);
        if let Some(leader) = last.or(any) {
            let isr = Replicas::NONE.with(leader);
            *self = Self { leader: Some(leader), isr, elr: Replicas::NONE, last_leader: None };
        }
    }
}
