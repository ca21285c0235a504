//! The five invariants as property tests. Read this file first.
//!
//! proptest draws a configuration of the partition, and up to 40 writes, reads, elections and faults. Each invariant
//! must hold in the variant `hardened`. Without the rule that protects it, proptest must find a violation.

use highwater::invariants::{InvariantId, Selection};
use highwater::isr::{Guard, IsrModel, Rules, Variant, strategy};
use highwater::picture::{Picture, TEXT_WIDTH};
use highwater::run::{Scenario, run};
use highwater::scenario::ScenarioFile;
use highwater::strategy::persist;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed, TestError, TestRunner};
use std::cell::Cell;
use std::path::Path;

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

/// A failure prints the shrunk run, and saves it in `findings/`.
fn holds(invariant: InvariantId) {
    if let Some(case) = counterexample(HARDENED, invariant, 20_000) {
        panic!("{}", report(&case, invariant, &crate::findings()));
    }
}

fn fails_without(rule: Guard, invariant: InvariantId) {
    let case = counterexample(HARDENED.without(rule), invariant, 1_000_000).expect("a violation");
    assert!(case.operations.len() <= 12, "proptest has not shrunk {case:?}");
    let report = report(&case, invariant, tempfile::tempdir().unwrap().path());
    assert!(report.contains(&format!("VIOLATED {}", invariant.name())), "{report}");
    assert!(report.contains(&format!("PREVENTED BY {rule}")), "{report}");
}

/// The smallest violation that proptest finds. `PROPTEST_RNG_SEED` selects other cases, and `PROPTEST_CASES` more.
fn counterexample(rules: Rules, invariant: InvariantId, cases: u32) -> Option<Scenario<IsrModel>> {
    let scenarios = strategy::scenario(1..=40).prop_map(move |mut case| {
        case.model.settings.rules = rules;
        case
    });
    let mut config = Config { failure_persistence: None, ..Config::default() };
    config.cases = config.cases.max(cases);
    if config.rng_seed == RngSeed::Random {
        config.rng_seed = RngSeed::Fixed(0);
    }
    let tested = Cell::new(0);
    let result = TestRunner::new(config).run(&scenarios, |case| {
        let verdict = run(&case, Selection::only(invariant));
        tested.set(tested.get() + verdict.tested[invariant.index()]);
        prop_assert!(verdict.failures.is_empty());
        Ok(())
    });
    match result {
        Ok(()) if tested.get() >= 1000 => None,
        Err(TestError::Fail(_, case)) => Some(case),
        other => panic!("{invariant:?} was tested only {} times: {other:?}", tested.get()),
    }
}

/// Saves a counterexample as a scenario file in `folder`, and draws it.
fn report(case: &Scenario<IsrModel>, invariant: InvariantId, folder: &Path) -> String {
    let verdict = run(case, Selection::only(invariant));
    let path = persist(case, &verdict.failures[0], folder).unwrap();
    let file = ScenarioFile::read(&case.model, &path).unwrap();
    assert_eq!(file.judge(), Some(true), "the saved file must repeat the violation");
    format!("{}\nhighwater replay {}", Picture::of(&file).text(TEXT_WIDTH), path.display())
}
