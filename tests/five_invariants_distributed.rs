//! The five invariants as property tests of `isr:distributed`, whose nodes know each other only by messages.
//!
//! proptest draws a configuration, and the seed of a run with late messages, elections and faults. Each invariant must
//! hold with all rules. Without the rule that protects it, proptest must find a violation.

use crate::property_test::{require_clean, require_violation};
use highwater::invariants::{InvariantId, Selection};
use highwater::isr_distributed::{Broker, model};
use highwater::model::{Checked, Model};
use highwater::nodes::Nodes;
use highwater::run::{Scenario, run};
use highwater_engine::model::without;
use highwater_engine::search::{SequenceOptions, Sequences};
use proptest::prelude::*;
use proptest::sample::select;

type Cluster = Nodes<Broker>;

/// The number of a sequence selects its test of progress. So many first ones have all kinds.
const ALL_STRESSES: u64 = 256;
/// These end with a plain recovery or a lone write, which take less time.
const LIGHT_STRESSES: u64 = 2;

/// The usual time to settle, which is eight sessions.
const SETTLE_TICKS: u32 = 160;
/// A follower's next fetch comes within three ticks, and a message takes one. The lag timeout is 12.
const ANSWER_TICKS: u32 = 7;

#[test]
fn the_high_watermark_never_decreases() {
    holds(InvariantId::HwMonotonicity);
}

#[test]
fn a_new_leader_would_lower_a_followers_high_watermark() {
    fails_without("keep-hw", InvariantId::HwMonotonicity);
}

#[test]
fn in_sync_replicas_agree_on_committed_entries() {
    holds(InvariantId::CommittedPrefixAgreement);
}

#[test]
fn a_restarted_broker_would_lead_without_its_records() {
    fails_without("distrust-restarted", InvariantId::CommittedPrefixAgreement);
}

#[test]
fn messages_of_a_stale_epoch_change_nothing() {
    holds(InvariantId::StaleEpochRejection);
}

#[test]
fn an_unfenced_leader_would_change_its_former_followers() {
    fails_without("fence-old-leaders", InvariantId::StaleEpochRejection);
}

#[test]
fn the_controller_would_obey_an_outdated_proposal() {
    breaks_epochs_without("fence-old-proposals", "stale-controller-epoch-obeyed");
}

#[test]
fn a_restarted_joiner_would_enter_the_isr() {
    breaks_epochs_without("check-broker-epoch", "stale-broker-epoch-obeyed");
}

#[test]
fn a_leader_would_count_fetches_of_earlier_processes() {
    breaks_epochs_without("fence-old-processes", "stale-broker-epoch-obeyed");
}

#[test]
fn a_power_loss_would_lower_the_controller_epoch() {
    breaks_epochs_without("sync-decisions", "controller-epoch-decreased");
}

#[test]
fn one_controller_epoch_would_name_two_isrs() {
    breaks_epochs_without("number-isr-changes", "controller-epoch-names-two-assignments");
}

#[test]
fn all_isr_writes_need_min_insync_replicas() {
    holds(InvariantId::MinInsyncAdmission);
}

#[test]
fn without_admission_a_small_isr_would_take_writes() {
    fails_without("refuse-below-min-insync", InvariantId::MinInsyncAdmission);
}

#[test]
fn linearizable_reads_return_only_committed_data() {
    holds(InvariantId::LinearizableReadBelowHw);
}

#[test]
fn reading_the_whole_log_would_expose_uncommitted_data() {
    fails_without("read-below-hw", InvariantId::LinearizableReadBelowHw);
}

/// The five, and the further ones, such as durability and progress.
#[test]
fn all_invariants_hold_and_clients_are_served() {
    require_clean(&scenarios(model(), ALL_STRESSES), model().usual(), 2000);
}

#[test]
fn a_deaf_follower_would_block_clients() {
    fails_without("drop-deaf-followers", InvariantId::Recovery);
}

/// A request that waits for a timer instead of a message passes the usual bound, which is four timeouts.
#[test]
fn a_healthy_cluster_answers_within_a_few_round_trips() {
    let clients = select(&["lone-write", "lone-read", "steady", "busy"]);
    let prompt = model().responsive_within(SETTLE_TICKS, ANSWER_TICKS);
    // A sole broker gets no fetch that would make up for its own omission.
    let healed =
        (runs(clusters(prompt, 1), LIGHT_STRESSES), clients).prop_map(|(mut run, clients)| {
            let stress = run.model.parameters().into_iter().find(|it| it.name() == "stress");
            stress.unwrap().set_text(&mut run.model, &format!("recover,{clients}")).unwrap();
            run
        });
    require_clean(&healed, Selection::only(InvariantId::Recovery), 1000);
}

/// A failure prints the shrunk run, and saves it in `findings/`.
fn holds(invariant: InvariantId) {
    require_clean(&scenarios(model(), LIGHT_STRESSES), Selection::only(invariant), 1000);
}

fn fails_without(rule: &str, invariant: InvariantId) -> Scenario<Cluster> {
    let broken = scenarios(without(&model(), rule).unwrap(), ALL_STRESSES);
    require_violation(&broken, invariant, rule, 100_000)
}

/// Each check of the controller epoch and of the broker epochs has its own kind of violation.
fn breaks_epochs_without(rule: &str, kind: &str) {
    let invariant = InvariantId::StaleEpochRejection;
    let verdict = run(&fails_without(rule, invariant), Selection::only(invariant));
    assert_eq!(verdict.failures[0].violation.evidence.kind(), kind);
}

fn scenarios(model: Cluster, stresses: u64) -> impl Strategy<Value = Scenario<Cluster>> {
    runs(clusters(model, 2), stresses)
}

/// Runs as a search draws them, each with the stress of one of its first sequences.
fn runs(
    clusters: impl Strategy<Value = Cluster>,
    stresses: u64,
) -> impl Strategy<Value = Scenario<Cluster>> {
    let profiles = select(&["chaos", "scenes", "stragglers"]);
    let choices = (clusters, profiles, any::<u64>(), 0..stresses);
    // Another seed is no simpler, so the report does the shrinking.
    choices.no_shrink().prop_map(|(model, profile, seed, sequence)| {
        let sequences = Sequences::usual(&model);
        let profile = sequences.profiles.iter().copied().find(|it| it.name == profile);
        let options = SequenceOptions { operations: 20..=200, profile, weights: Vec::new() };
        sequences.source(&model, &options).draw(seed, sequence, Vec::new())
    })
}

/// Up to five brokers with any minimum, with or without snapshots and clocks.
fn clusters(model: Cluster, fewest: u32) -> impl Strategy<Value = Cluster> {
    let sizes = (fewest..=5).prop_flat_map(|nodes| (Just(nodes), 1..=nodes));
    let choices = (sizes, select(&[0, 1, 2, 1000]), 0..=1_u32);
    choices.prop_map(move |((nodes, min_insync), retention, leases)| {
        let mut model = model.clone();
        let values = [
            ("nodes", nodes),
            ("min_insync", min_insync),
            ("retention", retention),
            ("leases", leases),
        ];
        for (name, value) in values {
            let parameter = model.parameters().into_iter().find(|it| it.name() == name);
            parameter.unwrap().set(&mut model, &value.into()).unwrap();
        }
        model
    })
}
