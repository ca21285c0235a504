//! The invariants of the published models, by their names.
//!
//! Two of them are missing, because the types of this model rule out their violation: `TypeOK`, and
//! `MetadataLogMatchingProperty` (each broker's metadata log is a prefix of the controller's).

use crate::kraft::broker::{Broker, Role};
use crate::kraft::evidence;
use crate::kraft::panel::in_words;
use crate::kraft::preset::Preset;
use crate::kraft::queries::{
    acknowledged_and_lost, current_leaders, each_broker, incomplete_candidates, matches_below_hw,
};
use crate::kraft::settings::KraftModel;
use crate::kraft::state::KraftState;
use highwater_engine::property::{Properties, Property, always};

impl Properties for KraftModel {
    const PROPERTIES: &'static [Property<Self>] = &[
        always("leader-completeness", leader_completeness)
            .says("the leader has all committed and all acknowledged records")
            .when(something_is_committed)
            .showing(evidence::leader_lacks),
        always("leader-candidate-completeness", leader_candidate_completeness)
            .says("every replica that can be elected has all committed records")
            .when(something_is_committed)
            .showing(evidence::candidate_lacks),
        always("replication-quorum-superset", replication_quorum_superset)
            .says("a leader waits for all replicas that the controller could elect")
            .showing(evidence::waits_for_too_few),
        always("log-matching", log_matching)
            .says("two brokers have the same value at each offset below both high watermarks")
            .showing(evidence::logs_differ),
        always("consistent-read", consistent_read)
            .says("a committed record stays at its offset in the log of every later leader")
            .when(something_is_committed)
            .showing(evidence::leader_has_other_than_read),
        always("no-committed-record-lost-globally", no_committed_record_lost_globally)
            .says("every acknowledged record is in some log")
            .when(|_, state| state.clients.acknowledged != 0)
            .showing(evidence::lost_everywhere),
        always("min-isr-recovery-quorum", min_isr_recovery_quorum)
            .says("while ISR and ELR are empty, the controller remembers as many last members as min.insync.replicas")
            .when(|_, state| {
                state.is_kip_966() && state.partition().isr.or(state.partition().elr).is_empty()
            })
            .showing(evidence::last_known_elr_too_small),
        always("acknowledged-on-leader", acknowledged_on_leader)
            .says("a running leader has all acknowledged records")
            .when(|_, state| state.clients.acknowledged != 0)
            .showing(evidence::leader_lacks),
        always("isr-can-lead", isr_can_lead)
            .says("if the ISR has members, one of them can be elected (KIP-841)")
            .showing(evidence::all_are_fenced),
        always("committed-reads", committed_reads)
            .says("consumers read only committed records, below the highest HW of any leader")
            .when(something_is_read)
            .showing(evidence::read_too_much),
        always("repeatable-reads", |_, state: &KraftState| !state.consumers.has_conflicting_reads)
            .says("an offset that was read has the same record in later reads")
            .when(something_is_read)
            .showing(evidence::reads_conflict),
        always("end-never-goes-back", |_, state: &KraftState| !state.consumers.has_end_regressed)
            .says("no leader reports a log end below one that consumers already know (KIP-207)")
            .when(|_, state: &KraftState| state.consumers.end > 1)
            .showing(evidence::log_end_regressed),
        always("joins-to-stay", |_, state: &KraftState| !state.lag.was_removed_early)
            .says("a replica that joins an ISR below min.insync.replicas reaches the leader's log end before it is removed again")
            .when(|_, state: &KraftState| state.lag.removals > 0)
            .showing(evidence::joined_prematurely),
        always("acks-1-survives-elections", acks_1_survives_elections)
            .says("a running leader has all records acknowledged with acks=1 (not promised)")
            .when(|_, state: &KraftState| state.producers.answered_by_leader != 0)
            .showing(in_words),
        always("valid-broker-state", valid_broker_state)
            .says("a running broker is registered, and a leader knows that it leads")
            .showing(in_words),
        always("valid-fetcher-state", valid_fetcher_state)
            .says("a follower fetches from one broker, a leader from none")
            .showing(in_words),
        always("valid-controller-state", valid_controller_state)
            .says("no fenced broker is in the ISR (before KIP-966: unless it is the only member)")
            .showing(in_words),
        always("valid-isr-and-elr", valid_isr_and_elr)
            .says("no replica is both in the ISR and eligible, and none is eligible while the ISR is large enough")
            .when(|_, state| state.is_kip_966())
            .showing(in_words),
    ];

    /// Whether the property is checked by default: if the published configurations check it, or if it belongs to an
    /// enabled addition.
    fn is_usual(&self, name: &str) -> bool {
        match name {
            "min-isr-recovery-quorum" | "isr-can-lead" => self.settings.preset == Preset::Kip966,
            // The first is part of `leader-completeness`, and the second is no guarantee of Kafka.
            "acknowledged-on-leader" | "acks-1-survives-elections" => false,
            "committed-reads" | "repeatable-reads" | "end-never-goes-back" => {
                self.settings.rules.has_clients()
            }
            "joins-to-stay" => self.settings.lags > 0,
            _ => !name.starts_with("valid-"),
        }
    }
}

fn something_is_committed(_: &KraftModel, state: &KraftState) -> bool {
    state.clients.high_watermark > 1
}

fn something_is_read(_: &KraftModel, state: &KraftState) -> bool {
    !state.consumers.records().is_empty()
}

/// The leader in the controller's metadata, if that broker runs.
fn running_leader(state: &KraftState) -> Option<&Broker> {
    let leader = state.partition().leader.map(|leader| state.broker(leader));
    leader.filter(|leader| leader.runs())
}

fn leader_completeness(model: &KraftModel, state: &KraftState) -> bool {
    let has_committed = |leader: &Broker| leader.end >= state.clients.high_watermark;
    running_leader(state).is_none_or(has_committed) && acknowledged_on_leader(model, state)
}

fn acknowledged_on_leader(_: &KraftModel, state: &KraftState) -> bool {
    let has_all = |leader: &Broker| state.clients.acknowledged & !leader.values() == 0;
    running_leader(state).is_none_or(has_all)
}

fn committed_reads(_: &KraftModel, state: &KraftState) -> bool {
    state.committed().starts_with(state.consumers.records())
}

fn acks_1_survives_elections(_: &KraftModel, state: &KraftState) -> bool {
    let has_all = |leader: &Broker| state.producers.answered_by_leader & !leader.values() == 0;
    running_leader(state).is_none_or(has_all)
}

fn leader_candidate_completeness(_: &KraftModel, state: &KraftState) -> bool {
    incomplete_candidates(state).next().is_none()
}

fn replication_quorum_superset(_: &KraftModel, state: &KraftState) -> bool {
    let partition = state.partition();
    current_leaders(state).all(|leader| {
        let known = leader.known;
        let is_enough = !state.is_kip_966() || known.isr.len() >= state.settings.min_isr;
        (leader.is_pending() || known.maximal_isr == known.isr)
            && (!is_enough || partition.isr.or(partition.elr).is_within(known.maximal_isr))
    })
}

fn log_matching(_: &KraftModel, state: &KraftState) -> bool {
    let mut brokers = each_broker(state).enumerate();
    brokers.all(|(place, one)| {
        each_broker(state).skip(place + 1).all(|other| matches_below_hw(one, other))
    })
}

fn consistent_read(_: &KraftModel, state: &KraftState) -> bool {
    current_leaders(state).all(|leader| leader.records().starts_with(state.committed()))
}

fn no_committed_record_lost_globally(_: &KraftModel, state: &KraftState) -> bool {
    acknowledged_and_lost(state) == 0
}

fn min_isr_recovery_quorum(model: &KraftModel, state: &KraftState) -> bool {
    state.partition().last_known_elr.len() == model.settings.min_isr
}

fn isr_can_lead(_: &KraftModel, state: &KraftState) -> bool {
    let isr = state.partition().isr;
    isr.is_empty() || !isr.and(state.unfenced).is_empty()
}

fn valid_broker_state(_: &KraftModel, state: &KraftState) -> bool {
    state.ids().all(|own| {
        let broker = state.broker(own);
        (!broker.runs() || broker.is_registered)
            && (!broker.leads() || broker.known.leader == Some(own))
    })
}

fn valid_fetcher_state(_: &KraftModel, state: &KraftState) -> bool {
    each_broker(state).all(|broker| {
        let fetchers = broker.fetchers.iter().flatten().count();
        match broker.role {
            Role::Leader => fetchers == 0,
            Role::Follower => fetchers == 1,
            Role::Nothing => fetchers <= 1,
        }
    })
}

fn valid_controller_state(_: &KraftModel, state: &KraftState) -> bool {
    let isr = state.partition().isr;
    let is_unfenced = isr.is_within(state.unfenced);
    if state.is_kip_966() { is_unfenced } else { is_unfenced && !isr.is_empty() || isr.len() == 1 }
}

fn valid_isr_and_elr(model: &KraftModel, state: &KraftState) -> bool {
    let partition = state.partition();
    let (isr, elr) = (partition.isr, partition.elr);
    isr.or(elr).is_within(partition.replicas)
        && isr.and(elr).is_empty()
        && (elr.is_empty() || isr.len() < model.settings.min_isr)
}
