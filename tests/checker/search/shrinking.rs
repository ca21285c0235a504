//! Guarantees of shrinking: the result is shorter, has the same violation, and contains no removable operation.

use highwater::invariants::{InvariantId, Selection};
use highwater::isr::IsrModel;
use highwater::run::{Failure, Phase, Scenario, run};
use highwater_engine::search::Source;
use highwater_engine::search::shrink::{Case, Shrinker, Shrinking, Target};
use highwater_isr::Generator;

/// The first sequences of 200 operations that violate `invariant` while operations are applied.
fn long_failures(invariant: InvariantId, count: usize) -> Vec<(Scenario<IsrModel>, Failure)> {
    let generator = Generator { operations: 200..=200, ..Generator::default() };
    let scenarios = (0..5_000).map(|index| Source::draw(&generator, 3, index, Vec::new()));
    let failing = scenarios.filter_map(|scenario| {
        let verdict = run(&scenario, Selection::only(invariant));
        let first = verdict.failures.into_iter().next()?;
        (first.phase == Phase::Operations).then_some((scenario, first))
    });
    let found: Vec<_> = failing.take(count).collect();
    assert_eq!(found.len(), count, "{} violates too rarely", invariant.name());
    found
}

fn shrink(scenario: &Scenario<IsrModel>, failure: &Failure) -> Case<IsrModel> {
    let mut shrinker = Shrinker::new(Target::of(failure), || true);
    shrinker.shrink(scenario).expect("the violation shows again")
}

#[test]
fn shrinking_leaves_no_removable_operation() {
    let invariants = [
        InvariantId::CommittedPrefixAgreement,
        InvariantId::AckedDurability,
        InvariantId::MinInsyncAdmission,
        InvariantId::EpochOrder,
        InvariantId::CommittedOnMinInsync,
    ];
    for invariant in invariants {
        for (scenario, failure) in long_failures(invariant, 4) {
            let case = shrink(&scenario, &failure);
            let operations = &case.scenario.operations;
            assert!(operations.len() <= 12, "{}: {operations:?}", invariant.name());
            let target = Target::of(&failure);
            assert_eq!(Target::of(&case.failure), target, "the violation has not drifted");
            let mut shrinker = Shrinker::new(target, || true);
            for index in 0..operations.len() {
                let shorter = [&operations[..index], &operations[index + 1..]].concat();
                assert!(shrinker.try_case(&case.scenario.with(shorter)).is_none());
            }
        }
    }
}

#[test]
fn interrupted_shrinking_keeps_the_best_result() {
    let (scenario, failure) = long_failures(InvariantId::AckedDurability, 1).remove(0);
    let mut tries = 20;
    let go_on = || {
        tries -= 1;
        tries > 0
    };
    let mut shrinker = Shrinker::new(Target::of(&failure), go_on);
    let case = shrinker.shrink(&scenario).unwrap();
    assert!(shrinker.runs() <= 22, "{}", shrinker.runs());
    assert_eq!(Target::of(&case.failure), Target::of(&failure));
    assert!(case.scenario.operations.len() <= scenario.operations.len());
}

#[test]
fn simpler_candidates_are_simpler() {
    let generator = Generator::default();
    let Shrinking { complexity, simpler_operations, simpler_models, .. } =
        Shrinking::usual(&IsrModel::default());
    let mut simpler = Vec::new();
    for index in 0..500 {
        let Scenario { model, operations, .. } = Source::draw(&generator, 5, index, Vec::new());
        for operation in operations {
            simpler_operations(&model, &operation, &mut simpler);
            let before = complexity(&model, &[operation]);
            for other in simpler.drain(..) {
                assert!(complexity(&model, &[other]) < before, "{operation:?} {other:?}");
            }
        }
        for other in simpler_models(&model) {
            assert!(complexity(&other, &[]) < complexity(&model, &[]), "{:?}", other.settings);
        }
    }
}
