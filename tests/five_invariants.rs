//! The five invariants as property tests. Read this file first.
//!
//! proptest draws a configuration of the partition, and up to 40 writes, reads, elections and faults. Each invariant
//! must hold in the variant `hardened`. Without the rule that protects it, proptest must find a violation.

use crate::property_test::{require_clean, require_violation};
use highwater::invariants::{InvariantId, Selection};
use highwater::isr::{Guard, IsrModel, Rules, Variant, strategy};
use highwater::model::Checked;
use highwater::run::Scenario;
use proptest::prelude::*;

const HARDENED: Rules = Rules::of(Variant::Hardened);

#[test]
fn the_high_watermark_never_decreases() {
    holds(InvariantId::HwMonotonicity);
}

#[test]
fn a_late_snapshot_would_lower_the_high_watermark() {
    fails_without(Guard::SnapshotNeverBack, InvariantId::HwMonotonicity);
}

#[test]
fn in_sync_replicas_agree_on_committed_entries() {
    holds(InvariantId::CommittedPrefixAgreement);
}

#[test]
fn an_unclean_election_would_break_the_agreement() {
    fails_without(Guard::ElectFromIsr, InvariantId::CommittedPrefixAgreement);
}

#[test]
fn packets_of_a_stale_epoch_change_nothing() {
    holds(InvariantId::StaleEpochRejection);
}

#[test]
fn checking_only_the_sender_would_accept_stale_packets() {
    fails_without(Guard::EpochCheck, InvariantId::StaleEpochRejection);
}

#[test]
fn all_isr_writes_need_min_insync_replicas() {
    holds(InvariantId::MinInsyncAdmission);
}

#[test]
fn without_admission_a_refused_write_would_be_appended() {
    fails_without(Guard::AdmitOnMinInsync, InvariantId::MinInsyncAdmission);
}

#[test]
fn linearizable_reads_return_only_committed_data() {
    holds(InvariantId::LinearizableReadBelowHw);
}

#[test]
fn reading_the_whole_log_would_expose_uncommitted_data() {
    fails_without(Guard::ReadCommitted, InvariantId::LinearizableReadBelowHw);
}

/// The five, and the further ones, such as durability and recovery.
#[test]
fn all_invariants_hold_and_the_partition_recovers() {
    require_clean(&scenarios(HARDENED), IsrModel::default().usual(), 20_000);
}

#[test]
fn without_retries_a_follower_would_never_catch_up() {
    fails_without(Guard::RetryCatchUp, InvariantId::Recovery);
}

/// A failure prints the shrunk run, and saves it in `findings/`.
fn holds(invariant: InvariantId) {
    require_clean(&scenarios(HARDENED), Selection::only(invariant), 20_000);
}

fn fails_without(rule: Guard, invariant: InvariantId) {
    let broken = scenarios(HARDENED.without(rule));
    let case = require_violation(&broken, invariant, &rule.to_string(), 1_000_000);
    assert!(case.operations.len() <= 12, "proptest has not shrunk {case:?}");
}

fn scenarios(rules: Rules) -> impl Strategy<Value = Scenario<IsrModel>> {
    strategy::scenario(1..=40).prop_map(move |mut case| {
        case.model.settings.rules = rules;
        case
    })
}
