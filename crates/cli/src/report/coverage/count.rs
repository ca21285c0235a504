//! Turns the tally of a search into its coverage.

use super::{Coverage, InvariantCounts, Named, OperationCounts, StoredScope};
use highwater_engine::model::{Checked, Kind};
use highwater_engine::run::NO_PANIC;
use highwater_engine::search::{Answered, Tally};
use highwater_engine::test_scope::{Method, TestScope};
use highwater_registry::options::OptionEffects;
use highwater_types::{PropertyId, Selection};
use serde_json::{Value, json};
use std::collections::BTreeMap;

impl Coverage {
    pub(crate) fn of<M: Checked>(model: &M, tally: &Tally, selection: Selection) -> Self {
        Self::within(model, tally, selection, model.test_scope(Method::Search))
    }

    /// The same with a known scope. Finding that out can take a step of the model.
    pub(crate) fn within<M: Checked>(
        model: &M,
        tally: &Tally,
        selection: Selection,
        scope: TestScope,
    ) -> Self {
        let facts = model.facts();
        let absent = (OptionEffects::usual(model).absent_kinds)(model);
        let operations = facts.kinds.iter().enumerate().map(|(kind, name)| {
            (*name, operation_counts(tally, Kind(kind), absent.contains(name)))
        });
        let mut selected: Vec<_> = model.usual().or(selection).among(&model.properties()).collect();
        if model.usual().contains(NO_PANIC) {
            selected.push(NO_PANIC);
        }
        Self {
            operations: operations.collect(),
            invariants: selected
                .iter()
                .map(|&it| (it.name(), invariant_counts(tally, it)))
                .collect(),
            branches: facts.branches.iter().copied().zip(tally.branches).collect(),
            halted_sequences: Some(tally.halted),
            scope: StoredScope::of(scope),
            remedies: Named::default(),
            counters: counters(tally, model.run_facts().counted),
        }
    }
}

fn operation_counts(tally: &Tally, kind: Kind, absent: bool) -> OperationCounts {
    let mut applied = 0;
    let mut refused = 0;
    let mut answers = BTreeMap::new();
    let mut refusals = BTreeMap::new();
    for (answer, count) in tally.answers.of(kind) {
        answers.insert(answer.to_string(), count);
        if let Answered::Refused(why) = answer {
            refused += count;
            refusals.insert(why, count);
        } else {
            applied += count;
        }
    }
    OperationCounts {
        generated: applied + refused,
        applied,
        refused,
        answers: answers.into_iter().collect(),
        refusals: refusals.into_iter().collect(),
        absent,
    }
}

fn invariant_counts(tally: &Tally, property: PropertyId) -> InvariantCounts {
    let index = property.index();
    InvariantCounts {
        tested: if property == NO_PANIC { tally.sequences } else { tally.tested[index] },
        violated_sequences: tally.violated[index],
        undecided_sequences: Some(tally.undecided[index]),
    }
}

fn counters(tally: &Tally, paths: &[&str]) -> Value {
    let mut counters = json!({});
    for (number, path) in paths.iter().enumerate() {
        let counter = path.split('.').fold(&mut counters, |group, name| &mut group[name]);
        *counter = tally.counted.get(number).copied().unwrap_or_default().into();
    }
    counters
}
