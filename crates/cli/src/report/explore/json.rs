//! The result of an exploration as JSON.

use super::{ExploreReport, configuration_of};
use crate::report::Finding;
use crate::report::add_why_undecided;
use crate::report::coverage::StoredScope;
use highwater_engine::model::Checked;
use highwater_engine::result::CheckResult;
use highwater_engine::test_scope::TestScope;
use serde_json::{Map, Value, json};

impl<M: Checked> ExploreReport<'_, M> {
    /// The whole result as JSON.
    pub fn json(&self) -> Value {
        let explored = self.explored;
        let counterexample = self.findings.first().map(counterexample_json);
        let tested = explored.checked.among(&self.properties).map(|property| {
            (property.name().to_owned(), json!(explored.counts.tested[property.index()]))
        });
        let mut json = json!({
            "format": "highwater-explore/1",
            "verdict": self.verdict(),
            "model": self.exploration.model.name(),
            "rules": self.exploration.model.title(),
            "configuration": configuration_of(self.exploration.model, &|_| false),
            "bounds": self.exploration.bounds.to_string(),
            "reduced": explored.is_reduced,
            "distinct": explored.distinct(),
            "generated": explored.generated(),
            "depth": explored.levels.len(),
            "levels": explored.levels,
            "unexpanded": explored.unexpanded,
            "collision_probability": {
                "calculated": explored.collisions.calculated,
                "actual": explored.collisions.actual,
            },
            "counterexample": counterexample,
            "counterexamples": self.findings.len(),
            "tested": tested.collect::<Map<_, _>>(),
            "not_tested": self.not_tested(),
            "never_seen": self.never_seen(),
            "not_checked": self.not_checked(),
            "never_applied": self.never_applied(),
            "left_out": self.left_out(),
            "undecided": self.undecided(),
            "audited": self.audited(),
            "flaw": explored.unsound,
            "halted": explored.counts.halted,
            "beyond_bounds": explored.counts.beyond,
            "bytes": explored.bytes,
            "bytes_on_disk": explored.bytes_on_disk,
        });
        if let skipped @ [_, ..] = &self.skipped()[..] {
            json["skipped"] = skipped.into();
        }
        add_gaps(&mut json, &self.scope, &self.result());
        json
    }
}

pub(in crate::report) fn counterexample_json<M: Checked>(finding: &Finding<M>) -> Value {
    let scenario = &finding.file.scenario;
    let words = scenario.operations.iter().map(|one| scenario.model.operation_in_words(one));
    json!({
        "invariant": finding.property.name(),
        "ops": scenario.operations.len(),
        "operations": words.collect::<Vec<_>>(),
        "scenario": finding.file.to_value(),
    })
}

/// Adds the fields of the scope, and the reason for an undecided result.
pub(in crate::report) fn add_gaps(json: &mut Value, scope: &TestScope, result: &CheckResult) {
    let stored = json!(StoredScope::of(scope.clone()));
    for (name, value) in stored.as_object().into_iter().flatten() {
        json[name] = value.clone();
    }
    add_why_undecided(json, result);
}
