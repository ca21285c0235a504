//! Turns the tally of a search into its coverage.

use super::{Coverage, InvariantCounts, Named, OperationCounts};
use crate::report::summary::scope_of;
use highwater_base::account::UNCHECKED;
use highwater_engine::model::{Checked, Kind};
use highwater_engine::run::NO_PANIC;
use highwater_engine::search::{Answered, Tally};
use highwater_engine::test_scope::TestScope;
use highwater_types::{PropertyId, Selection};
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// What a model leaves out of every search. Finding that out can take a step of the model.
pub(crate) struct Limitations {
    reasons: Option<Value>,
    scope: Option<TestScope>,
}

impl Limitations {
    pub(crate) fn of<M: Checked>(model: &M) -> Self {
        Self { reasons: not_applicable_json(model, true), scope: scope_of(model, true) }
    }
}

impl Coverage {
    pub(crate) fn of<M: Checked>(model: &M, tally: &Tally, selection: Selection) -> Self {
        Self::within(model, tally, selection, &Limitations::of(model))
    }

    /// The same with known limitations.
    pub(crate) fn within<M: Checked>(
        model: &M,
        tally: &Tally,
        selection: Selection,
        limitations: &Limitations,
    ) -> Self {
        let facts = model.facts();
        let absent = model.absent_kinds();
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
            not_applicable: limitations.reasons.as_ref().map_or_default(Named::read),
            test_scope: limitations.scope.clone(),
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

/// The invariants that cannot apply and whatever else is left open, each with its reason.
pub(in crate::report) fn not_applicable_json<M: Checked>(
    model: &M,
    is_search: bool,
) -> Option<Value> {
    let reasons =
        model.not_applicable().into_iter().map(|(name, why)| (name.to_owned(), why.into()));
    let open = model.left_open(is_search).into_iter();
    let reasons = reasons.chain(open.map(|(name, how)| (name, format!("{UNCHECKED}{how}").into())));
    Some(reasons.collect::<Map<_, _>>()).filter(|reasons| !reasons.is_empty()).map(Value::Object)
}
