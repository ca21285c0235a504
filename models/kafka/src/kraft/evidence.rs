//! Explains, in a sentence, how a state violates an invariant.

use crate::kraft::broker::Broker;
use crate::kraft::panel::{records, value, values};
use crate::kraft::queries::{
    acknowledged_and_lost, current_leaders, incomplete_candidates, matches_below_hw,
};
use crate::kraft::settings::KraftModel;
use crate::kraft::state::KraftState;

/// Acknowledged or committed records that `broker` lacks.
fn lacking(state: &KraftState, broker: &Broker) -> String {
    let acknowledged = state.clients.acknowledged & !broker.values();
    if acknowledged != 0 {
        return format!("{}, which was acknowledged", values(acknowledged));
    }
    let committed = state.committed().iter().skip(broker.records().len());
    let committed = committed.map(|record| value(record.value)).collect::<Vec<_>>();
    format!("{}, which is committed", committed.join(" "))
}

pub(super) fn leader_lacks(_: &KraftModel, state: &KraftState) -> String {
    state.partition().leader.map_or_else(String::new, |leader| {
        format!("broker {leader} leads without {}", lacking(state, state.broker(leader)))
    })
}

pub(super) fn candidate_lacks(_: &KraftModel, state: &KraftState) -> String {
    let lack = incomplete_candidates(state).map(|candidate| {
        format!(
            "broker {candidate} can be elected without {}",
            lacking(state, state.broker(candidate))
        )
    });
    lack.collect::<Vec<_>>().join("; ")
}

pub(super) fn waits_for_too_few(_: &KraftModel, state: &KraftState) -> String {
    let partition = state.partition();
    let leaders = current_leaders(state).map(|leader| leader.known.maximal_isr);
    let waits = leaders.map(|isr| format!("the leader waits for {isr:?}")).collect::<Vec<_>>();
    format!(
        "{}, and the controller could elect {:?}",
        waits.join("; "),
        partition.isr.or(partition.elr)
    )
}

pub(super) fn logs_differ(_: &KraftModel, state: &KraftState) -> String {
    let pairs = state.ids().flat_map(|one| state.ids().map(move |other| (one, other)));
    let mut differ =
        pairs.filter(|&(one, other)| !matches_below_hw(state.broker(one), state.broker(other)));
    differ.next().map_or_else(String::new, |(one, other)| {
        let [ours, theirs] = [one, other].map(|broker| records(state.broker(broker).records()));
        format!(
            "below both high watermarks broker {one} has {ours} and broker {other} has {theirs}"
        )
    })
}

pub(super) fn leader_has_other_than_read(_: &KraftModel, state: &KraftState) -> String {
    let committed = records(state.committed());
    let mut leaders = current_leaders(state).map(Broker::records);
    let other = leaders.find(|log| !log.starts_with(state.committed())).unwrap_or_default();
    format!("consumers have read {committed}, and a leader has {}", records(other))
}

pub(super) fn lost_everywhere(_: &KraftModel, state: &KraftState) -> String {
    format!("{} was acknowledged, and nobody has it", values(acknowledged_and_lost(state)))
}

pub(super) fn last_known_elr_too_small(model: &KraftModel, state: &KraftState) -> String {
    let (last, min_isr) = (state.partition().last_known_elr, model.settings.min_isr);
    format!("nobody is in the ISR or eligible; the last who were: {last:?}; it takes {min_isr}")
}

pub(super) fn all_are_fenced(_: &KraftModel, state: &KraftState) -> String {
    format!("all who are in the ISR are fenced: {:?}", state.partition().isr)
}

fn read(state: &KraftState) -> String {
    format!("consumers have read {}", records(state.consumers.records()))
}

pub(super) fn read_too_much(_: &KraftModel, state: &KraftState) -> String {
    format!("{}, and committed is {}", read(state), records(state.committed()))
}

pub(super) fn reads_conflict(_: &KraftModel, state: &KraftState) -> String {
    format!("{}, and read another record at one of these offsets now", read(state))
}

pub(super) fn log_end_regressed(_: &KraftModel, state: &KraftState) -> String {
    let known = state.consumers.end - 1;
    format!(
        "consumers know that the log goes to offset {known}, and a leader says that it ends before"
    )
}

pub(super) fn joined_prematurely(_: &KraftModel, _: &KraftState) -> String {
    "a follower joined the ISR behind the leader's log end, and is left out before it has come there".into()
}
