//! Liveness of a partition: without a rule that only provides progress, there is a lasso.

use crate::support::identity::identity;
use crate::support::random_graph::draws;
use highwater::isr::{IsrModel, Operation, Rules, Settings, Variant};
use highwater::live::what_differs;
use highwater::prelude::*;
use highwater::scenario::ScenarioFile;
use highwater_base::test_size::sized;
use highwater_engine::explore::Bounds;
use highwater_engine::live::{future, report};
use highwater_engine::model::without;
use std::collections::HashMap;
use std::path::Path;

fn with(mut model: IsrModel, parameters: &[(&str, i64)]) -> IsrModel {
    for &(name, value) in parameters {
        let parameter = IsrModel::default().parameters().into_iter().find(|one| one.name() == name);
        parameter.unwrap().set(&mut model, &value.into()).unwrap();
    }
    model.complete().unwrap();
    model
}

/// Five rules of the partition only guarantee progress. Without one of them, a lasso never makes progress; with all of
/// them, none exists.
#[test]
fn disabling_a_progress_rule_violates_liveness() {
    // Parameters for the last two cases, in which the number of writes is unlimited.
    let duplicates = [("values", 1), ("max_backlog", 2), ("log_retention", 1)];
    let slow_network =
        [("values", 1), ("max_backlog", 1), ("replica_lag_timeout", 1), ("replication_delay", 3)];
    for (rule, promise, bounds, parameters) in [
        ("retry-catch-up", "replicas-come-back", "write+submit=1,isolate=1,heal=1,tick", &[][..]),
        (
            "match-before-replay",
            "replicas-come-back",
            "write+submit=2,controller_elect=1,tick",
            &[],
        ),
        (
            "replace-fenced-leader",
            "lossy-leader-is-replaced",
            "write+submit=1,crash_losing=1,restart,tick",
            &[],
        ),
        ("one-catch-up", "it-comes-to-rest", "write+submit,heal=1,tick", &duplicates),
        ("lag-by-first-missing", "replicas-come-back", "write+submit,tick", &slow_network),
    ] {
        let settings = Settings { rules: Rules::of(Variant::Hardened), ..Settings::DEFAULTS };
        let bounds = Bounds::parse(&IsrModel::default(), bounds).unwrap();
        let hardened = with(IsrModel::of(settings).for_exploration(), parameters)
            .offering_classes(&|class| bounds.offers(class));
        let report = |model: &IsrModel| report(model, &bounds, &|_| true, &|_| true).unwrap();
        let all = report(&hardened);
        let is_kept =
            |name| all.promises.iter().any(|it| it.promise == name && it.verdict == "kept");
        assert!(is_kept(promise) && is_kept("writes-are-answered"), "{}", all.to_text());
        assert_ne!(all.verdict(), "violated", "{}", all.to_text());
        let report = report(&without(&hardened, rule).unwrap());
        let broken = report.promises.iter().filter(|kept| kept.verdict == "broken");
        let broken: Vec<_> = broken.collect();
        assert_eq!(
            broken.iter().map(|kept| &*kept.promise).collect::<Vec<_>>(),
            [promise],
            "{rule}"
        );
        let lasso = broken[0].scenario.as_bytes();
        let lasso = ScenarioFile::parse(&hardened, Path::new("lasso.json"), lasso).unwrap();
        assert_eq!(lasso.comes_back(), Some(true), "{rule}");
    }
}

/// The common prefix of all logs can grow for ever. Omitting it from the identity changes neither promises nor offered
/// operations nor their effects, whatever the rules.
#[test]
fn the_common_prefix_can_be_omitted() {
    let all = "write+submit,controller_elect,crash_losing,crash,restart,fsync,isolate,heal,tick";
    let no_losses =
        "write+submit,controller_elect,crash,restart,set_replica_slow,isolate,heal,tick";
    let of = |variant| {
        let settings = Settings { rules: Rules::of(variant), ..Settings::DEFAULTS };
        let parameters = [("values", 1), ("max_backlog", 2)];
        with(IsrModel::of(settings).for_exploration(), &parameters)
    };
    let hardened = of(Variant::Hardened);
    let rules = IsrModel::default().rules().into_iter();
    let ablated = rules.filter_map(|rule| without(&hardened, rule.name()).ok());
    let models: Vec<_> =
        [hardened.clone(), of(Variant::Published)].into_iter().chain(ablated).collect();
    assert!(models.len() > 20);
    let mut left_out = 0;
    for (model, operations) in models.iter().flat_map(|model| [(model, all), (model, no_losses)]) {
        let bounds = Bounds::parse(&IsrModel::default(), operations).unwrap();
        let model = model.offering_classes(&|class| bounds.offers(class));
        let mut known = HashMap::new();
        for walk in 0..sized(25, 100) {
            for state in walked(&model, walk) {
                let Some(other) = known.insert(future(&model, &state), state.clone()) else {
                    continue;
                };
                if identity(&model, &state) != identity(&model, &other) {
                    left_out += 1;
                    assert_eq!(what_differs(&model, &state, &other), None, "{}", model.title());
                }
            }
        }
    }
    assert!(left_out > sized(100, 1000), "{left_out}");
}

/// States of a random behaviour that has faults at first, and none later.
fn walked(model: &IsrModel, seed: u64) -> Vec<<IsrModel as Model>::State> {
    use Operation::{ControllerElect, Crash, Isolate, SetReplicaSlow};
    let breaks = |operation: &_| match operation {
        SetReplicaSlow { slow, .. } => *slow,
        // An election starts a new epoch, so no earlier state can return.
        operation => matches!(operation, ControllerElect { .. } | Crash { .. } | Isolate { .. }),
    };
    let mut draw = draws(seed);
    let mut state = model.initial().into_iter().next().unwrap();
    let step = |step: usize| {
        let mut offered: Vec<_> = model.operations(&state).into_iter().collect();
        offered.retain(|operation| step < 10 || !breaks(operation));
        // At least half of the steps are ticks, so that operations get time to complete.
        let operation = offered.get(draw(2 * offered.len() + 1)).copied();
        let outcome = model.apply(&mut state, &operation.unwrap_or(Operation::Tick));
        (!outcome.is_halted()).then(|| state.clone())
    };
    (0..100).map_while(step).collect()
}
