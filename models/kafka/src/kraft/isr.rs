//! Leaders propose an ISR, and the controller decides on it; replicas are reassigned.

use crate::kraft::broker::Known;
use crate::kraft::controller::Leaders;
use crate::kraft::ids::{BROKERS_MAX, BrokerId, Brokers};
use crate::kraft::messages::{AlterPartition, Decision, Message};
use crate::kraft::records::Partition;
use crate::kraft::rules::Protection;
use crate::kraft::settings::View;
use crate::kraft::state::KraftState;

impl KraftState {
    /// Takes a message off the network.
    pub(super) fn handle(&mut self, message: Message) {
        self.messages.remove(message);
        // Handled proposals must be remembered, because a leader repeats one only if the controller would accept it.
        if self.settings.view == View::None || matches!(message, Message::Alter(_)) {
            self.handled.insert(message);
        }
    }

    /// The ISR that the leader would propose without `removed`.
    fn proposal(&self, own: BrokerId, removed: Brokers) -> AlterPartition {
        let broker = self.broker(own);
        let Known { replicas, isr, leader_epoch, partition_epoch, .. } = broker.known;
        let least = match self.settings.rules.has(Protection::EpochStart) {
            _ if self.joins_at_end(isr) => broker.end,
            true => broker.high_watermark.max(broker.epoch_start),
            false => broker.high_watermark,
        };
        let keeps_up = |member: BrokerId| broker.followers[member.index()].end >= least;
        let stays = |&member: &BrokerId| {
            member == own
                || if isr.contains(member) { !removed.contains(member) } else { keeps_up(member) }
        };
        let proposed: Brokers = replicas.iter().filter(stays).collect();
        let mut broker_epochs = [0; BROKERS_MAX];
        for member in proposed.minus(isr).iter() {
            broker_epochs[member.index()] = broker.followers[member.index()].broker_epoch;
        }
        broker_epochs[own.index()] = broker.broker_epoch;
        AlterPartition {
            partition_epoch,
            leader_epoch,
            broker_epoch: broker.broker_epoch,
            source: own,
            isr: proposed,
            broker_epochs,
        }
    }

    /// Each set of members that a leader can propose to remove.
    pub(super) fn removable(&self, own: BrokerId) -> impl Iterator<Item = Brokers> + '_ {
        let may_shrink = self.counters.leader_shrinks < self.settings.leader_shrinks;
        let members = self.broker(own).known.isr.without(own);
        let removable = if may_shrink { members } else { self.laggards(own) };
        removable.subsets().filter(move |&removed| self.may_propose(own, removed))
    }

    pub(super) fn may_propose(&self, own: BrokerId, removed: Brokers) -> bool {
        let broker = self.broker(own);
        if !broker.runs() || !broker.leads() || broker.is_pending() {
            return false;
        }
        let may_shrink = self.counters.leader_shrinks < self.settings.leader_shrinks;
        let is_removable = removed.is_within(broker.known.isr.without(own));
        let is_allowed = (may_shrink && is_removable) || removed.is_within(self.laggards(own));
        if !is_allowed {
            return false;
        }
        let request = self.proposal(own, removed);
        let message = Message::Alter(request);
        let is_new = !self.messages.contains(message) && !self.handled.contains(message);
        request.isr != broker.known.isr && (is_new || self.rejection_reason(&request).is_none())
    }

    pub(super) fn propose(&mut self, own: BrokerId, removed: Brokers) {
        let request = self.proposal(own, removed);
        let waits_for_both = self.settings.rules.has(Protection::MaximalIsr);
        let laggards = self.laggards(own);
        let broker = self.broker_mut(own);
        let isr = broker.known.isr;
        if waits_for_both {
            broker.known.maximal_isr = request.isr.or(isr);
        }
        broker.proposed = Some(request);
        let left_out = isr.minus(request.isr);
        let is_for_lag = left_out.is_within(laggards);
        self.counters.leader_shrinks += u8::from(!is_for_lag);
        let left_for_lag = if is_for_lag { left_out } else { Brokers::NONE };
        self.note_lag(own, request.isr.minus(isr), left_for_lag);
        self.messages.insert(Message::Alter(request));
    }

    /// The reason for which the controller refuses a proposed ISR; `None` if it accepts it.
    fn rejection_reason(&self, request: &AlterPartition) -> Option<Decision> {
        let registered = |broker: BrokerId| self.registrations[broker.index()].broker_epoch;
        let now = self.partition();
        if now.leader != Some(request.source)
            || request.broker_epoch != registered(request.source)
            || request.partition_epoch != now.partition_epoch
        {
            return Some(Decision::FencedLeaderEpoch);
        }
        let rules = self.settings.rules;
        let is_eligible = |member: BrokerId| {
            let epoch = request.broker_epochs[member.index()];
            (self.unfenced.contains(member) || !rules.has(Protection::FencedMembers))
                && (epoch == 0
                    || epoch == registered(member)
                    || !rules.has(Protection::BrokerEpochs))
        };
        (!request.isr.iter().all(is_eligible)).then_some(Decision::IneligibleReplica)
    }

    /// The undecided proposals of a leader, the lowest epoch first.
    pub(super) fn proposals(&self, own: BrokerId) -> impl Iterator<Item = AlterPartition> + '_ {
        self.messages.iter().filter_map(move |message| match message {
            Message::Alter(request) if request.source == own => Some(request),
            _ => None,
        })
    }

    /// The partition after the controller has accepted a proposal; the leader is not yet decided.
    fn accepted(&self, request: &AlterPartition) -> Partition {
        let now = *self.partition();
        let isr = request.isr.minus(now.removing);
        let is_reassigned = !now.adding.or(now.removing).is_empty()
            && now.adding.is_within(isr)
            && isr.len() >= self.settings.min_isr;
        let next = if is_reassigned {
            Self::reassigned(&now, now.replicas.minus(now.removing), isr)
        } else {
            Partition { isr: request.isr, ..now }
        };
        Partition { elr: self.eligible(next.isr, next.replicas), ..next }
    }

    /// The partition after the end of a reassignment.
    fn reassigned(now: &Partition, replicas: Brokers, isr: Brokers) -> Partition {
        let (adding, removing) = (Brokers::NONE, Brokers::NONE);
        let leader_epoch = now.leader_epoch + 1;
        Partition { replicas, isr, leader_epoch, adding, removing, ..*now }
    }

    /// The possible leaders with the ISR of `next`.
    fn leaders_of(next: &Partition) -> Leaders {
        match next.leader {
            Some(leader) if next.isr.contains(leader) => Leaders::AsBefore(Some(leader)),
            _ => Leaders::Member(next.isr),
        }
    }

    /// The possible leaders after the controller's decision on a proposal.
    pub(super) fn leaders_by(&self, request: &AlterPartition) -> Leaders {
        match self.rejection_reason(request) {
            Some(_) => Leaders::AsBefore(self.partition().leader),
            None => Self::leaders_of(&self.accepted(request)),
        }
    }

    pub(super) fn decide(&mut self, request: AlterPartition, leader: Option<BrokerId>) {
        self.handle(Message::Alter(request));
        let decision = self.rejection_reason(&request).unwrap_or_else(|| {
            self.record(Partition { leader, ..self.accepted(&request) });
            let Partition { replicas, isr, leader, leader_epoch, partition_epoch, .. } =
                *self.partition();
            Decision::Accepted { replicas, isr, leader, leader_epoch, partition_epoch }
        });
        self.messages.insert(Message::Altered { request, decision });
    }

    /// The decisions about the ISR that a leader waits for, in order.
    pub(super) fn decisions(
        &self,
        own: BrokerId,
    ) -> impl Iterator<Item = (AlterPartition, Decision)> + '_ {
        let broker = self.broker(own);
        let waits = broker.runs() && broker.leads() && broker.is_pending();
        let awaited = broker.proposed.filter(|_| waits);
        self.messages.iter().filter_map(move |message| match message {
            Message::Altered { request, decision } if Some(request) == awaited => match decision {
                Decision::Accepted { partition_epoch, leader_epoch, .. }
                    if partition_epoch <= broker.known.partition_epoch
                        || leader_epoch != broker.known.leader_epoch =>
                {
                    None
                }
                _ => Some((request, decision)),
            },
            _ => None,
        })
    }

    pub(super) fn learn(&mut self, own: BrokerId, request: AlterPartition, decision: Decision) {
        self.handle(Message::Altered { request, decision });
        let broker = self.broker_mut(own);
        let known = &mut broker.known;
        if let Decision::Accepted { replicas, isr, leader, leader_epoch, partition_epoch } =
            decision
        {
            *known =
                Known { replicas, isr, maximal_isr: isr, leader, leader_epoch, partition_epoch };
        } else {
            known.maximal_isr = known.isr;
        }
        let known = *known;
        broker.proposed = None;
        self.advance_over(own, known);
    }

    /// The partition after a reassignment has started, or was completed at once; the leader is not yet decided.
    fn reassignment(&self, adding: Brokers, removing: Brokers) -> Partition {
        let now = *self.partition();
        let isr = now.isr.minus(removing);
        let replicas = now.replicas.or(adding).minus(removing);
        if adding.is_empty() && isr.len() >= self.settings.min_isr && !replicas.is_empty() {
            let next = Self::reassigned(&now, replicas, isr);
            return Partition { elr: self.eligible(isr, replicas), ..next };
        }
        Partition { replicas: now.replicas.or(adding), adding, removing, ..now }
    }

    /// The reassignments that can be requested: added and removed brokers.
    pub(super) fn reassignments(&self) -> impl Iterator<Item = (Brokers, Brokers)> + '_ {
        let others = Brokers::first(self.settings.brokers).minus(self.partition().replicas);
        let pairs = others.subsets().flat_map(|adding| {
            self.partition().replicas.subsets().map(move |removing| (adding, removing))
        });
        pairs.filter(|&(adding, removing)| self.may_reassign(adding, removing))
    }

    pub(super) fn may_reassign(&self, adding: Brokers, removing: Brokers) -> bool {
        let now = self.partition();
        let all = Brokers::first(self.settings.brokers);
        self.counters.reassignments < self.settings.reassignments
            && now.adding.or(now.removing).is_empty()
            && !adding.or(removing).is_empty()
            && adding.is_within(all.minus(now.replicas))
            && removing.is_within(now.replicas)
            && now.replicas.len() + adding.len() >= self.settings.min_isr + removing.len()
    }

    /// The possible leaders after a reassignment.
    pub(super) fn leaders_after(&self, adding: Brokers, removing: Brokers) -> Leaders {
        Self::leaders_of(&self.reassignment(adding, removing))
    }

    pub(super) fn reassign(
        &mut self,
        adding: Brokers,
        removing: Brokers,
        leader: Option<BrokerId>,
    ) {
        self.counters.reassignments += 1;
        self.record(Partition { leader, ..self.reassignment(adding, removing) });
    }
}
