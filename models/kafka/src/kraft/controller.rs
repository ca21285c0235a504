//! The controller: leader, ISR, and eligible replicas.

use crate::kraft::ids::{BrokerId, Brokers};
use crate::kraft::records::Partition;
use crate::kraft::rules::Protection;
use crate::kraft::state::KraftState;

/// The possible leaders after a change of the ISR.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Leaders {
    /// The leader does not change.
    AsBefore(Option<BrokerId>),
    /// One of these members of the ISR.
    Member(Brokers),
    /// One of these eligible replicas outside the ISR.
    Eligible(Brokers),
    Nobody,
}

/// An ISR and eligible leader replicas.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Proposal {
    pub(super) isr: Brokers,
    pub(super) elr: Brokers,
}

impl Leaders {
    /// The possible leaders, one by one.
    pub(super) fn iter(self) -> impl Iterator<Item = Option<BrokerId>> {
        let (sure, several) = match self {
            Self::AsBefore(leader) => (Some(leader), Brokers::NONE),
            Self::Member(several) | Self::Eligible(several) => (None, several),
            Self::Nobody => (Some(None), Brokers::NONE),
        };
        sure.into_iter().chain(several.iter().map(Some))
    }

    pub(super) fn allow(self, leader: Option<BrokerId>) -> bool {
        match self {
            Self::AsBefore(same) => leader == same,
            Self::Member(several) | Self::Eligible(several) => {
                leader.is_some_and(|leader| several.contains(leader))
            }
            Self::Nobody => leader.is_none(),
        }
    }
}

impl KraftState {
    /// The partition without `broker` in its ISR. If the remaining ISR is below the minimum size, the broker becomes an
    /// eligible leader replica.
    fn without_member(&self, broker: BrokerId) -> Proposal {
        let Partition { isr, replicas, .. } = *self.partition();
        let keeps_last = !self.settings.rules.has(Protection::LastMemberLeaves);
        let isr = if keeps_last && isr.len() == 1 { isr } else { isr.without(broker) };
        Proposal { isr, elr: self.eligible(isr, replicas) }
    }

    /// The eligible replicas after the ISR has become `isr`.
    pub(super) fn eligible(&self, isr: Brokers, replicas: Brokers) -> Brokers {
        let remembers = self.settings.rules.has(Protection::EligibleLeaderReplicas);
        if !remembers || isr.len() >= self.settings.min_isr {
            return Brokers::NONE;
        }
        let now = self.partition();
        now.elr.and(replicas).or(now.isr.and(replicas).minus(isr))
    }

    /// The possible leaders of a partition with this proposal.
    fn leaders(&self, Proposal { isr, elr }: Proposal, unfenced: Brokers) -> Leaders {
        let leader = self.partition().leader;
        let as_before = Leaders::AsBefore(leader);
        if !self.is_kip_966() {
            let able = isr.and(unfenced);
            return match leader {
                Some(leader) if able.contains(leader) => as_before,
                None if able.is_empty() => as_before,
                _ if able.is_empty() => Leaders::Nobody,
                _ => Leaders::Member(able),
            };
        }
        let able = elr.and(unfenced);
        match leader {
            // Fenced brokers have left the ISR.
            Some(leader) if isr.contains(leader) => as_before,
            None if isr.is_empty() && able.is_empty() => as_before,
            _ if !isr.is_empty() => Leaders::Member(isr),
            _ if able.is_empty() => Leaders::Nobody,
            _ => Leaders::Eligible(able),
        }
    }

    /// Applies a proposal with `leader`, which is one of the possible leaders.
    fn change(&mut self, proposal: Proposal, unfenced: Brokers, leader: Option<BrokerId>) {
        let now = *self.partition();
        let Proposal { mut isr, mut elr } = proposal;
        let leaders = self.leaders(proposal, unfenced);
        let is_same = matches!(leaders, Leaders::AsBefore(_));
        if is_same && isr == now.isr && elr == now.elr {
            return;
        }
        if let (Leaders::Eligible(_), Some(leader)) = (leaders, leader) {
            (isr, elr) = (isr.with(leader), elr.without(leader));
        }
        let leader_epoch = now.leader_epoch + u8::from(!is_same);
        self.record(Partition { isr, leader, leader_epoch, elr, ..now });
    }

    /// Writes a record to the metadata log, with the next partition epoch.
    pub(super) fn record(&mut self, mut next: Partition) {
        let now = self.partition();
        next.partition_epoch = now.partition_epoch + 1;
        next.last_known_elr = if next.isr.len() >= self.settings.min_isr {
            Brokers::NONE
        } else {
            now.last_known_elr.or(next.replicas.and(now.elr.minus(next.elr)))
        };
        self.metadata.push(next);
    }

    /// The possible leaders after `broker` is fenced.
    pub(super) fn leaders_without(&self, broker: BrokerId) -> Leaders {
        self.leaders(self.without_member(broker), self.unfenced.without(broker))
    }

    /// Fences a broker: it cannot lead, and leaves the ISR.
    pub(super) fn fence(&mut self, broker: BrokerId, leader: Option<BrokerId>) {
        let unfenced = self.unfenced.without(broker);
        self.change(self.without_member(broker), unfenced, leader);
        self.unfenced = unfenced;
    }

    /// The present ISR and eligible replicas.
    fn same(&self) -> Proposal {
        let Partition { isr, elr, .. } = *self.partition();
        Proposal { isr, elr }
    }

    /// The possible leaders after `broker` is unfenced.
    pub(super) fn leaders_with(&self, broker: BrokerId) -> Leaders {
        match self.partition().leader {
            None => self.leaders(self.same(), self.unfenced.with(broker)),
            leader => Leaders::AsBefore(leader),
        }
    }

    /// Unfences a broker, which can then be elected if there is no leader.
    pub(super) fn unfence(&mut self, broker: BrokerId, leader: Option<BrokerId>) {
        self.unfenced = self.unfenced.with(broker);
        if self.partition().leader.is_none() {
            self.change(self.same(), self.unfenced, leader);
        }
    }

    /// The partition without a restarted broker that may have lost its log.
    fn without_unclean(&self, broker: BrokerId) -> Proposal {
        let Proposal { isr, elr } = self.same();
        Proposal { isr: isr.without(broker), elr: elr.without(broker) }
    }

    /// The possible leaders after the registration of a broker that may have lost its log.
    pub(super) fn leaders_with_unclean(&self, broker: BrokerId) -> Leaders {
        self.leaders(self.without_unclean(broker), self.unfenced.with(broker))
    }

    /// Unfences a broker that may have lost its log. It leaves the ISR and the eligible replicas, so it cannot be
    /// elected.
    pub(super) fn unfence_unclean(&mut self, broker: BrokerId, leader: Option<BrokerId>) {
        self.unfenced = self.unfenced.with(broker);
        self.change(self.without_unclean(broker), self.unfenced, leader);
    }
}
