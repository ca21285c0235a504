//! Guards and effects of the steps.

use crate::kraft::ids::{BrokerId, IsClean, Leader};
use crate::kraft::state::KraftState;
use crate::kraft::step::Step;

/// Maximum length of the metadata log, so that epochs fit into a byte.
const METADATA_MAX: usize = 200;

impl KraftState {
    /// Adds every step that is enabled, in the order of the published models: broker by broker, and in the order of
    /// [`Step`].
    pub(super) fn enabled(&self, steps: &mut Vec<Step>) {
        for broker in self.ids() {
            if self.broker(broker).is_up() {
                self.offer_registration(broker, steps);
                self.offer_metadata(broker, steps);
                self.offer_isr_changes(broker, steps);
                self.offer_records(broker, steps);
                if self.settings.rules.has_clients() {
                    self.offer_to_clients(broker, steps);
                }
                self.offer_shutdowns(broker, steps);
            } else {
                steps.push(Step::BrokerStart { broker });
                self.offer_registration(broker, steps);
                self.offer_isr_changes(broker, steps);
            }
        }
        for (adding, removing) in self.reassignments() {
            let leaders = self.leaders_after(adding, removing).iter();
            let step = |leader| Step::PerformPartitionReassignment {
                adding,
                removing,
                leader: Leader(leader),
            };
            steps.extend(leaders.map(step));
        }
        steps.extend(self.recoverable().iter().map(|leader| Step::UncleanRecovery { leader }));
    }

    fn offer_registration(&self, broker: BrokerId, steps: &mut Vec<Step>) {
        for ((_, leaders), request) in self.registrations(broker).zip(0..) {
            let step =
                |leader| Step::ReceiveBrokerRegRequest { broker, request, leader: Leader(leader) };
            steps.extend(leaders.iter().map(step));
        }
        if self.registered(broker).is_some() {
            steps.push(Step::ReceiveBrokerRegResponse { broker });
        }
        if self.may_unfence(broker) {
            let leaders = self.leaders_with(broker).iter();
            steps.extend(
                leaders.map(|leader| Step::UnfenceBroker { broker, leader: Leader(leader) }),
            );
        }
        if self.may_fence(broker) {
            let leaders = self.leaders_without(broker).iter();
            steps
                .extend(leaders.map(|leader| Step::FenceBroker { broker, leader: Leader(leader) }));
        }
    }

    fn offer_metadata(&self, broker: BrokerId, steps: &mut Vec<Step>) {
        let updates = self.updates(broker);
        steps.extend(updates.map(|offset| Step::ReceiveMetadataUpdate { broker, offset }));
    }

    fn offer_isr_changes(&self, broker: BrokerId, steps: &mut Vec<Step>) {
        let removable = self.removable(broker);
        steps.extend(removable.map(|removed| Step::SendAlterPartitionRequest { broker, removed }));
        for (proposal, request) in self.proposals(broker).zip(0..) {
            let step = |leader| Step::ReceiveAlterPartitionRequest {
                broker,
                request,
                leader: Leader(leader),
            };
            steps.extend(self.leaders_by(&proposal).iter().map(step));
        }
        for (_, answer) in self.decisions(broker).zip(0..) {
            steps.push(Step::ReceiveAlterPartitionResponse { broker, answer });
        }
    }

    fn offer_records(&self, broker: BrokerId, steps: &mut Vec<Step>) {
        let others = || self.ids().filter(move |&other| other != broker);
        let leaders = others().filter(|&leader| self.may_fetch(broker, leader));
        steps.extend(leaders.map(|leader| Step::SendFetchRequest { broker, leader }));
        let followers = others().filter(|&follower| self.may_answer_fetch(broker, follower));
        steps.extend(followers.map(|follower| Step::ReceiveFetchRequest { broker, follower }));
        let leaders = others().filter(|&leader| self.may_take_records(broker, leader));
        steps.extend(leaders.map(|leader| Step::ReceiveFetchResponse { broker, leader }));
        let values = (1..=self.settings.values).filter(|&value| self.may_write(broker, value));
        steps.extend(values.map(|value| Step::WriteRecordToLeader { broker, value }));
    }

    fn offer_to_clients(&self, broker: BrokerId, steps: &mut Vec<Step>) {
        if self.may_read(broker) {
            steps.push(Step::ConsumerRead { broker });
        }
        if self.may_list_offsets(broker) {
            steps.push(Step::ListOffsets { broker });
        }
        let leaders = self.ids().filter(|&leader| self.may_take_high_watermark(broker, leader));
        steps.extend(leaders.map(|leader| Step::TakeHighWatermark { broker, leader }));
        for acks in [0, 1] {
            let values = (1..=self.settings.values)
                .filter(|&value| self.may_write_without_followers(broker, value, acks));
            steps.extend(values.map(|value| Step::WriteWithoutFollowers { broker, value, acks }));
        }
    }

    fn offer_shutdowns(&self, broker: BrokerId, steps: &mut Vec<Step>) {
        if self.may_lose_log(broker) {
            let leaders = self.leaders_without(broker).iter();
            steps.extend(
                leaders.map(|leader| Step::DataLossShutdown { broker, leader: Leader(leader) }),
            );
        }
        for clean in [true, false].into_iter().filter(|&clean| self.may_keep_log(broker, clean)) {
            let leaders = self.leaders_without(broker).iter();
            steps.extend(leaders.map(|leader| Step::NoDataLossShutdown {
                broker,
                clean: IsClean(clean),
                leader: Leader(leader),
            }));
        }
    }

    fn may_unfence(&self, broker: BrokerId) -> bool {
        !self.unfenced.contains(broker) && self.broker(broker).runs()
    }

    fn may_fence(&self, broker: BrokerId) -> bool {
        self.unfenced.contains(broker) && self.counters.fencings < self.settings.fencings
    }

    /// Whether `step` is enabled.
    pub(super) fn is_enabled(&self, step: Step) -> bool {
        match step {
            Step::BrokerStart { broker } => !self.broker(broker).is_up(),
            Step::ReceiveBrokerRegRequest { broker, request, leader: Leader(leader) } => {
                let request = self.registrations(broker).nth(request.into());
                request.is_some_and(|(_, leaders)| leaders.allow(leader))
            }
            Step::ReceiveBrokerRegResponse { broker } => self.registered(broker).is_some(),
            Step::UnfenceBroker { broker, leader: Leader(leader) } => {
                self.may_unfence(broker) && self.leaders_with(broker).allow(leader)
            }
            Step::FenceBroker { broker, leader: Leader(leader) } => {
                self.may_fence(broker) && self.leaders_without(broker).allow(leader)
            }
            Step::ReceiveMetadataUpdate { broker, offset } => self.may_update(broker, offset),
            Step::SendAlterPartitionRequest { broker, removed } => {
                self.may_propose(broker, removed)
            }
            Step::ReceiveAlterPartitionRequest { broker, request, leader: Leader(leader) } => {
                let request = self.proposals(broker).nth(request.into());
                request.is_some_and(|request| self.leaders_by(&request).allow(leader))
            }
            Step::ReceiveAlterPartitionResponse { broker, answer } => {
                self.decisions(broker).nth(answer.into()).is_some()
            }
            Step::SendFetchRequest { broker, leader } => self.may_fetch(broker, leader),
            Step::ReceiveFetchRequest { broker, follower } => {
                self.may_answer_fetch(broker, follower)
            }
            Step::ReceiveFetchResponse { broker, leader } => self.may_take_records(broker, leader),
            Step::WriteRecordToLeader { broker, value } => self.may_write(broker, value),
            Step::DataLossShutdown { broker, leader: Leader(leader) } => {
                self.may_lose_log(broker) && self.leaders_without(broker).allow(leader)
            }
            Step::NoDataLossShutdown { broker, clean: IsClean(clean), leader: Leader(leader) } => {
                self.may_keep_log(broker, clean) && self.leaders_without(broker).allow(leader)
            }
            Step::PerformPartitionReassignment { adding, removing, leader: Leader(leader) } => {
                self.may_reassign(adding, removing)
                    && self.leaders_after(adding, removing).allow(leader)
            }
            Step::ConsumerRead { broker } => self.may_read(broker),
            Step::ListOffsets { broker } => self.may_list_offsets(broker),
            Step::TakeHighWatermark { broker, leader } => {
                self.may_take_high_watermark(broker, leader)
            }
            Step::WriteWithoutFollowers { broker, value, acks } => {
                self.may_write_without_followers(broker, value, acks)
            }
            Step::UncleanRecovery { leader } => self.recoverable().contains(leader),
        }
    }

    /// Takes a step that is enabled.
    ///
    /// # Errors
    /// The limit that ends the run.
    pub(super) fn take(&mut self, step: Step) -> Result<(), &'static str> {
        match step {
            Step::BrokerStart { broker } => self.start(broker),
            Step::ReceiveBrokerRegRequest { broker, request, leader: Leader(leader) } => {
                let request = self.registrations(broker).nth(request.into());
                if let Some((request, _)) = request {
                    self.register(request, leader);
                }
            }
            Step::ReceiveBrokerRegResponse { broker } => {
                if let Some(answer) = self.registered(broker) {
                    self.run(answer);
                }
            }
            Step::UnfenceBroker { broker, leader: Leader(leader) } => self.unfence(broker, leader),
            Step::FenceBroker { broker, leader: Leader(leader) } => {
                self.counters.fencings += 1;
                self.fence(broker, leader);
            }
            Step::ReceiveMetadataUpdate { broker, offset } => self.update(broker, offset),
            Step::SendAlterPartitionRequest { broker, removed } => self.propose(broker, removed),
            Step::ReceiveAlterPartitionRequest { broker, request, leader: Leader(leader) } => {
                let request = self.proposals(broker).nth(request.into());
                if let Some(request) = request {
                    self.decide(request, leader);
                }
            }
            Step::ReceiveAlterPartitionResponse { broker, answer } => {
                let decision = self.decisions(broker).nth(answer.into());
                if let Some((request, decision)) = decision {
                    self.learn(broker, request, decision);
                }
            }
            Step::SendFetchRequest { broker, leader } => self.fetch(broker, leader),
            Step::ReceiveFetchRequest { broker, follower } => self.answer_fetch(broker, follower),
            Step::ReceiveFetchResponse { broker, leader } => self.take_records(broker, leader),
            Step::WriteRecordToLeader { broker, value } => self.write(broker, value)?,
            Step::DataLossShutdown { broker, leader: Leader(leader) } => {
                self.lose_log(broker, leader);
            }
            Step::NoDataLossShutdown { broker, clean: IsClean(clean), leader: Leader(leader) } => {
                self.keep_log(broker, clean, leader);
            }
            Step::PerformPartitionReassignment { adding, removing, leader: Leader(leader) } => {
                self.reassign(adding, removing, leader);
            }
            Step::ConsumerRead { broker } => self.read(broker),
            Step::ListOffsets { broker } => self.list_offsets(broker),
            Step::TakeHighWatermark { broker, leader } => self.take_high_watermark(broker, leader),
            Step::WriteWithoutFollowers { broker, value, acks } => {
                self.write_without_followers(broker, value, acks);
            }
            Step::UncleanRecovery { leader } => self.recover(leader),
        }
        if self.metadata.len() > METADATA_MAX {
            return Err("more than 200 records of metadata, which a state does not hold");
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kraft::{KraftModel, Preset};
    use highwater_engine::model::{Model, Outcome};

    #[test]
    fn a_full_metadata_log_ends_the_run_with_a_limit() {
        let model = KraftModel::of(Preset::Kip966);
        let mut state = KraftState::initial(&model.settings);
        let fence =
            Step::FenceBroker { broker: BrokerId::at(1), leader: Leader(Some(BrokerId::FIRST)) };
        let mut shorter = state.clone();
        assert_eq!(model.apply(&mut shorter, &fence), Outcome::Applied(()));
        while state.metadata.len() < METADATA_MAX {
            state.record(*state.partition());
        }
        let Outcome::Halted(limit) = model.apply(&mut state, &fence) else {
            panic!("the run must halt at the limit")
        };
        assert!(limit.contains("200 records"), "{limit}");
    }
}
