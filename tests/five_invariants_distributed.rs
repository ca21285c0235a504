//! The five invariants as property tests of `isr:distributed`, whose nodes know each other only by messages.
//!
//! proptest draws a configuration, and the seed of a run with late messages, elections and faults. Each invariant must
//! hold with all rules. Without the rule that protects it, proptest must find a violation.

use highwater::invariants::{InvariantId, Selection};
use highwater::isr_distributed::{Broker, model};
use highwater::model::{Checked, Model, without};
use highwater::nodes::Nodes;
use highwater::picture::{Picture, TEXT_WIDTH};
use highwater::run::{Scenario, run};
use highwater::scenario::ScenarioFile;
use highwater::search::SequenceOptions;
use highwater::strategy::persist;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed, TestError, TestRunner};
use std::cell::Cell;
use std::path::Path;

type Cluster = Nodes<Broker>;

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

/// A failure prints the shrunk run, and saves it in `findings/`.
fn holds(invariant: InvariantId) {
    if let Some(case) = counterexample(&model(), invariant, 1000) {
        panic!("{}", report(&case, invariant, &crate::findings()));
    }
}

fn fails_without(rule: &str, invariant: InvariantId) {
    let broken = without(&model(), rule).unwrap();
    let case = counterexample(&broken, invariant, 100_000).expect("a violation");
    let report = report(&case, invariant, tempfile::tempdir().unwrap().path());
    assert!(report.contains(&format!("VIOLATED {}", invariant.name())), "{report}");
    assert!(report.contains(&format!("PREVENTED BY {rule}")), "{report}");
}

/// Two to five brokers with any minimum, with or without clocks.
fn scenarios(model: &Cluster) -> impl Strategy<Value = Scenario<Cluster>> {
    let sizes = (2..=5_u32).prop_flat_map(|nodes| (Just(nodes), 1..=nodes));
    (sizes, 0..=2_u32, 0..=1_u32, any::<u64>(), 0..2_u64).prop_map(
        move |((nodes, min_insync), retention, leases, seed, strategy)| {
            let mut model = model.clone();
            let values = [
                ("nodes", nodes),
                ("min_insync", min_insync),
                ("retention", retention),
                ("leases", leases),
            ];
            for (name, value) in values {
                let parameter = Cluster::parameters().into_iter().find(|it| it.name() == name);
                parameter.unwrap().set_text(&mut model, &value.to_string()).unwrap();
            }
            let options = SequenceOptions { operations: 20..=200, ..SequenceOptions::default() };
            // The first sequence of a seed draws single steps, and the second one scenes.
            Cluster::usual_sequences().source(&model, &options).draw(seed, strategy, Vec::new())
        },
    )
}

/// A violation that proptest finds. `PROPTEST_RNG_SEED` selects other cases, and `PROPTEST_CASES` more.
fn counterexample(
    model: &Cluster,
    invariant: InvariantId,
    cases: u32,
) -> Option<Scenario<Cluster>> {
    // Another seed is no simpler, so `persist` does the shrinking.
    let mut config = Config { failure_persistence: None, max_shrink_iters: 0, ..Config::default() };
    config.cases = config.cases.max(cases);
    if config.rng_seed == RngSeed::Random {
        config.rng_seed = RngSeed::Fixed(0);
    }
    let tested = Cell::new(0);
    let result = TestRunner::new(config).run(&scenarios(model), |case| {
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
fn report(case: &Scenario<Cluster>, invariant: InvariantId, folder: &Path) -> String {
    let verdict = run(case, Selection::only(invariant));
    let path = persist(case, &verdict.failures[0], folder).unwrap();
    let file = ScenarioFile::read(&case.model, &path).unwrap();
    assert_eq!(file.judge(), Some(true), "the saved file must repeat the violation");
    format!("{}\nhighwater replay {}", Picture::of(&file).text(TEXT_WIDTH), path.display())
}
