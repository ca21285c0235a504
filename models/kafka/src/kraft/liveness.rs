//! Liveness properties of the published models: those of `LivenessSpec`, under its fairness. The published
//! configurations check none of them. `tests/models/kafka/kraft_liveness.rs` compares the results with TLC's.

use crate::kraft::KraftModel;
use crate::kraft::broker::{Known, Role, Status};
use crate::kraft::ids::{BROKERS_MAX, BrokerId};
use crate::kraft::settings::{Recovery, VALUES_MAX};
use crate::kraft::state::KraftState;
use crate::kraft::step::Step;
use highwater_engine::live::{
    Fairness, Liveness, Promise, always_eventually, leads_to, leads_to_each, weakly,
};
use highwater_engine::model::Operation;

impl Liveness for KraftModel {
    const PROMISES: &'static [Promise<Self>] = &[
        leads_to_each(
            "brokers-run",
            BROKERS_MAX,
            |_, state: &KraftState, broker| state.brokers[broker].status == Status::Starting,
            |_, state: &KraftState, broker| {
                state.brokers[broker].runs() && is_unfenced(state, broker)
            },
        ),
        leads_to_each(
            "brokers-are-unfenced",
            BROKERS_MAX,
            |_, state: &KraftState, broker| is_there(state, broker) && !is_unfenced(state, broker),
            |_, state: &KraftState, broker| is_unfenced(state, broker),
        ),
        leads_to_each(
            "proposals-are-decided",
            BROKERS_MAX,
            |_, state: &KraftState, broker| state.brokers[broker].is_pending(),
            |_, state: &KraftState, broker| !state.brokers[broker].is_pending(),
        ),
        always_eventually("metadata-converges", |_, state: &KraftState| {
            state.ids().all(|broker| knows_the_partition(state, broker))
        }),
        leads_to_each(
            "writes-are-answered",
            VALUES_MAX,
            // A write with acks=0 gets no answer.
            |_, state: &KraftState, value| {
                (state.clients.sent & !state.producers.unanswered) >> value & 1 != 0
            },
            |_, state: &KraftState, value| {
                let by_followers = state.clients.acknowledged | state.clients.refused;
                (by_followers | state.producers.answered_by_leader) >> value & 1 != 0
            },
        ),
        leads_to_each(
            "acknowledged-values-reach-all",
            VALUES_MAX,
            |_, state: &KraftState, value| state.clients.acknowledged >> value & 1 != 0,
            |_, state: &KraftState, value| {
                let mut replicas = state.partition().replicas.iter();
                replicas.all(|broker| state.broker(broker).values() >> value & 1 != 0)
            },
        ),
        leads_to(
            "reassignments-end",
            |_, state: &KraftState| is_reassigned(state),
            |_, state: &KraftState| !is_reassigned(state),
        ),
    ];

    /// Weak fairness of each step in `FAIR`, for each broker: all steps that have no limit and depend on no client.
    fn fairness(&self) -> Vec<Fairness<Self>> {
        let fair = |name: &'static str| {
            let brokers = (0..usize::from(self.settings.brokers)).map(BrokerId::at);
            brokers.map(move |broker| {
                weakly(name, move |step: &Step| {
                    step.broker() == Some(broker) && step.kind_name() == name
                })
            })
        };
        let recovery = (self.settings.recovery != Recovery::Never).then(|| {
            weakly("unclean_recovery", |step| matches!(step, Step::UncleanRecovery { .. }))
        });
        FAIR.into_iter().flat_map(fair).chain(recovery).collect()
    }
}

const FAIR: [&str; 11] = [
    "broker_start",
    "receive_broker_reg_request",
    "receive_broker_reg_response",
    "unfence_broker",
    "receive_metadata_update",
    "send_alter_partition_request",
    "receive_alter_partition_request",
    "receive_alter_partition_response",
    "send_fetch_request",
    "receive_fetch_request",
    "receive_fetch_response",
];

/// Whether the model has a broker at that place.
fn is_there(state: &KraftState, broker: usize) -> bool {
    broker < usize::from(state.settings.brokers)
}

fn is_unfenced(state: &KraftState, broker: usize) -> bool {
    state.unfenced.contains(BrokerId::at(broker))
}

fn is_reassigned(state: &KraftState) -> bool {
    let partition = state.partition();
    !(partition.adding.is_empty() && partition.removing.is_empty())
}

/// Whether a broker knows the controller's last decision, or is not affected by it.
fn knows_the_partition(state: &KraftState, own: BrokerId) -> bool {
    let (broker, partition) = (state.broker(own), state.partition());
    let Known { isr, leader, leader_epoch, partition_epoch, .. } = broker.known;
    let is_the_same = (isr, leader, leader_epoch, partition_epoch)
        == (partition.isr, partition.leader, partition.leader_epoch, partition.partition_epoch);
    is_the_same
        || match broker.role {
            Role::Leader => false,
            Role::Follower => state.updates(own).next().is_none(),
            Role::Nothing => !partition.replicas.contains(own),
        }
}
