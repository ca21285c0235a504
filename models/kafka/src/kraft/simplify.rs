//! Simplifies steps for shrinking, and lists the brokers that a step names.

use crate::kraft::ids::{BROKERS_MAX, BrokerId, Brokers, IsClean, Leader};
use crate::kraft::settings::KraftSettings;
use crate::kraft::step::Step;
use highwater_engine::model::BadOperation;
use highwater_engine::model::rows::Changes;

/// Renumbers brokers.
struct Renumber<F> {
    number: F,
    /// Whether all brokers so far have a new number.
    has_all: bool,
}

impl<F: FnMut(BrokerId) -> Option<BrokerId>> Changes<BrokerId> for Renumber<F> {
    fn change(&mut self, _field: &'static str, broker: &mut BrokerId) {
        match (self.number)(*broker) {
            Some(number) => *broker = number,
            None => self.has_all = false,
        }
    }
}

impl<F: FnMut(BrokerId) -> Option<BrokerId>> Changes<Leader> for Renumber<F> {
    fn change(&mut self, field: &'static str, leader: &mut Leader) {
        if let Some(leader) = &mut leader.0 {
            self.change(field, leader);
        }
    }
}

/// Drops members of the set that have no new number.
impl<F: FnMut(BrokerId) -> Option<BrokerId>> Changes<Brokers> for Renumber<F> {
    fn change(&mut self, _field: &'static str, set: &mut Brokers) {
        *set = set.iter().filter_map(&mut self.number).collect();
    }
}

impl<F> Changes<u8> for Renumber<F> {
    fn change(&mut self, _field: &'static str, _number: &mut u8) {}
}

impl<F> Changes<IsClean> for Renumber<F> {
    fn change(&mut self, _field: &'static str, _is_clean: &mut IsClean) {}
}

/// The step with renumbered brokers; `None` if one of them has no new number.
fn renumbered(mut step: Step, number: impl FnMut(BrokerId) -> Option<BrokerId>) -> Option<Step> {
    let mut renumber = Renumber { number, has_all: true };
    step.change(&mut renumber);
    renumber.has_all.then_some(step)
}

/// Refuses a step with an unknown broker, or with one broker in two roles.
pub(super) fn require_known(step: Step, brokers: u8) -> Result<(), BadOperation> {
    let mut unknown = None;
    renumbered(step, |broker| {
        if broker.index() >= usize::from(brokers) {
            unknown = Some(broker);
        }
        Some(broker)
    });
    if let Some(broker) = unknown {
        let reason = format!("there is no broker {broker}: brokers {brokers}");
        return Err(BadOperation::new("", reason));
    }
    match step {
        Step::WriteWithoutFollowers { acks: 2.., .. } => {
            let reason = "is 0 or 1: with acks=all it is write_record_to_leader";
            Err(BadOperation::new("acks", reason))
        }
        Step::SendFetchRequest { broker, leader: other }
        | Step::TakeHighWatermark { broker, leader: other }
        | Step::ReceiveFetchResponse { broker, leader: other }
        | Step::ReceiveFetchRequest { broker, follower: other }
            if broker == other =>
        {
            Err(BadOperation::new("", format!("names broker {broker} twice")))
        }
        _ => Ok(()),
    }
}

/// The complexity of a scenario, apart from its length: constants, and numbers in steps.
pub(super) fn complexity(settings: &KraftSettings, steps: &[Step]) -> u64 {
    let KraftSettings {
        brokers,
        replication_factor,
        values,
        min_isr,
        init_isr_size,
        no_data_loss_shutdowns,
        data_loss_shutdowns,
        fencings,
        leader_shrinks,
        reassignments,
        lags,
        ..
    } = *settings;
    let limits = [
        no_data_loss_shutdowns,
        data_loss_shutdowns,
        fencings,
        leader_shrinks,
        reassignments,
        lags,
    ];
    let sizes = [brokers, replication_factor, values, min_isr, init_isr_size];
    let constants: u64 = limits.iter().chain(&sizes).map(|&number| u64::from(number)).sum();
    let numbers = steps.iter().map(|step| match *step {
        Step::ReceiveBrokerRegRequest { request: number, .. }
        | Step::ReceiveAlterPartitionRequest { request: number, .. }
        | Step::ReceiveAlterPartitionResponse { answer: number, .. }
        | Step::WriteRecordToLeader { value: number, .. }
        | Step::WriteWithoutFollowers { value: number, .. } => u64::from(number),
        Step::SendAlterPartitionRequest { removed, .. } => removed.len().into(),
        _ => 0,
    });
    numbers.sum::<u64>() * 64 + constants
}

/// Adds a variant of the step for each other leader, because removing earlier steps may change the election's result.
pub(super) fn steps(step: Step, simpler: &mut Vec<Step>) {
    let leaders = (0..BROKERS_MAX).map(|place| Some(BrokerId::at(place))).chain([None]);
    let changed = leaders.map(|leader| {
        let mut changed = step;
        changed.change(&mut Elect(Leader(leader)));
        changed
    });
    simpler.extend(changed.filter(|&changed| changed != step));
}

/// Replaces the leader in the controller's metadata.
struct Elect(Leader);

impl Changes<Leader> for Elect {
    fn change(&mut self, _field: &'static str, leader: &mut Leader) {
        *leader = self.0;
    }
}

macro_rules! leave {
    ($($type:ty),*) => {
        $(impl Changes<$type> for Elect {
            fn change(&mut self, _field: &'static str, _value: &mut $type) {}
        })*
    };
}

leave!(BrokerId, Brokers, u8, IsClean);

/// The scenario without one of its brokers.
pub(super) fn without_broker(
    settings: &KraftSettings,
    steps: &[Step],
    gone: usize,
) -> Option<(KraftSettings, Vec<Step>)> {
    let all = *settings;
    let less = |number: u8| number - u8::from(gone < usize::from(number));
    let smaller = KraftSettings {
        brokers: less(all.brokers),
        replication_factor: less(all.replication_factor),
        init_isr_size: less(all.init_isr_size),
        ..all
    };
    if smaller.min_isr == 0 || smaller.check().is_err() || smaller.brokers == 0 {
        return None;
    }
    let moved_up = |broker: BrokerId| match broker.index() {
        place if place == gone => None,
        place if place > gone => Some(BrokerId::at(place - 1)),
        _ => Some(broker),
    };
    let steps = steps.iter().filter_map(|&step| renumbered(step, moved_up));
    Some((smaller, steps.collect()))
}
