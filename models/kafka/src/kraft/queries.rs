//! Queries that the invariants and their explanations share.

use crate::kraft::broker::Broker;
use crate::kraft::ids::BrokerId;
use crate::kraft::state::KraftState;

pub(super) fn each_broker(state: &KraftState) -> impl Iterator<Item = &Broker> {
    state.brokers.iter().take(state.settings.brokers.into())
}

/// Brokers that lead in the controller's leader epoch.
pub(super) fn current_leaders(state: &KraftState) -> impl Iterator<Item = &Broker> {
    let epoch = state.partition().leader_epoch;
    each_broker(state).filter(move |broker| broker.leads() && broker.known.leader_epoch == epoch)
}

/// Running brokers that can be elected, but lack committed records.
pub(super) fn incomplete_candidates(state: &KraftState) -> impl Iterator<Item = BrokerId> {
    state.partition().isr.or(state.partition().elr).iter().filter(|&candidate| {
        let broker = state.broker(candidate);
        broker.runs() && broker.end < state.clients.high_watermark
    })
}

/// Whether both logs have the same values below both high watermarks.
pub(super) fn matches_below_hw(one: &Broker, other: &Broker) -> bool {
    let below = |broker: &Broker| broker.end.min(broker.high_watermark);
    (1..below(one).min(below(other)))
        .all(|offset| one.get(offset).map(|it| it.value) == other.get(offset).map(|it| it.value))
}

/// The values that were acknowledged and are in no log, as bits.
pub(super) fn acknowledged_and_lost(state: &KraftState) -> u8 {
    let known = each_broker(state).fold(0, |all, broker| all | broker.values());
    state.clients.acknowledged & !known
}
