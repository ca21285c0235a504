//! Delays the start of brokers in a scenario.
//!
//! In the model, a started broker can remain idle until others have stopped. A real one catches up at once. So each
//! broker is started only when it is needed, provided that the model's result stays the same.

use crate::kraft::ids::Leader;
use crate::kraft::settings::KraftModel;
use crate::kraft::state::KraftState;
use crate::kraft::step::Step;
use highwater_engine::model::Model;
use highwater_engine::run::{Failure, Scenario};
use std::mem::discriminant;

/// A step with its number in the original scenario.
type Numbered = (usize, Step);

/// Starts each broker as late as possible; `None` if nothing changes, or if the result differs.
pub(super) fn with_late_starts(model: &KraftModel, steps: &[Numbered]) -> Option<Vec<Numbered>> {
    let violated = |steps: &[Numbered]| {
        let steps = steps.iter().map(|(_, step)| *step).collect();
        let verdict = Scenario::new(*model, steps).verdict();
        verdict.failures.first().map(Failure::property)
    };
    let expected = violated(steps);
    let mut late = steps.to_vec();
    for place in (0..steps.len()).rev() {
        while let Some(later) = delay_one_start(model, &late, steps[place].0)
            && violated(&later) == expected
        {
            late = later;
        }
    }
    (late != steps).then_some(late)
}

/// Delays a broker's start until another broker has shut down. Its own steps until then are delayed too.
fn delay_one_start(model: &KraftModel, steps: &[Numbered], number: usize) -> Option<Vec<Numbered>> {
    let start = steps.iter().position(|(it, _)| *it == number)?;
    let (_, Step::BrokerStart { broker }) = steps[start] else { return None };
    let goes_down = |step: Step| {
        matches!(step, Step::DataLossShutdown { .. } | Step::NoDataLossShutdown { .. })
    };
    let next = steps[start..].iter().position(|(_, step)| goes_down(*step))? + start;
    if steps[next].1.broker() == Some(broker) {
        return None;
    }
    let (own, others): (Vec<_>, Vec<_>) =
        steps[start..next].iter().partition(|(_, step)| step.broker() == Some(broker));
    let order = [&steps[..start], &others, &steps[next..=next], &own, &steps[next + 1..]].concat();
    adapted(model, &order)
}

/// Adapts the steps to their new order, in which another broker may lead. Drops steps that have become impossible;
/// `None` if one of them is external.
fn adapted(model: &KraftModel, steps: &[Numbered]) -> Option<Vec<Numbered>> {
    let mut state = KraftState::initial(&model.settings);
    let mut adapted = Vec::new();
    for &(number, step) in steps {
        let like =
            || model.operations(&state).into_iter().find(|other| is_equivalent(*other, step));
        let Some(step) = Some(step).filter(|step| state.is_enabled(*step)).or_else(like) else {
            if comes_from_outside(step) {
                return None;
            }
            continue;
        };
        state.take(step).ok()?;
        adapted.push((number, step));
    }
    Some(adapted)
}

const fn comes_from_outside(step: Step) -> bool {
    matches!(
        step,
        Step::BrokerStart { .. }
            | Step::DataLossShutdown { .. }
            | Step::NoDataLossShutdown { .. }
            | Step::WriteRecordToLeader { .. }
            | Step::WriteWithoutFollowers { .. }
            | Step::ConsumerRead { .. }
            | Step::PerformPartitionReassignment { .. }
    )
}

/// Whether two steps differ only in the resulting leader and in the message.
fn is_equivalent(one: Step, other: Step) -> bool {
    let plain = |step: Step| match step {
        Step::ReceiveBrokerRegRequest { broker, .. } => {
            Step::ReceiveBrokerRegRequest { broker, request: 0, leader: Leader(None) }
        }
        Step::ReceiveMetadataUpdate { broker, .. } => {
            Step::ReceiveMetadataUpdate { broker, offset: 0 }
        }
        Step::UnfenceBroker { broker, .. } => Step::UnfenceBroker { broker, leader: Leader(None) },
        Step::FenceBroker { broker, .. } => Step::FenceBroker { broker, leader: Leader(None) },
        Step::DataLossShutdown { broker, .. } => {
            Step::DataLossShutdown { broker, leader: Leader(None) }
        }
        Step::NoDataLossShutdown { broker, clean, .. } => {
            Step::NoDataLossShutdown { broker, clean, leader: Leader(None) }
        }
        other => other,
    };
    discriminant(&one) == discriminant(&other) && plain(one) == plain(other)
}
