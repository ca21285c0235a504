//! Explains a violation: the rules that would have prevented it, and the operation after which they come too late.

use crate::model::{Checked, Rule, ablated};
use crate::panics::caught;
use crate::run::panics::needed_for;
use crate::run::{Failure, Phase, Run, Scenario};
use highwater_invariants::PropertyId;

/// Rules that would have prevented a violation.
#[derive(Clone, Debug)]
pub struct Remedy<M> {
    /// The model under these rules.
    pub model: M,
    /// Names and statements of these rules; empty if the model is corrected by something other than its named rules.
    pub rules: Vec<(&'static str, &'static str)>,
    /// The harmful operation, from 1: if these rules are enabled before it, there is no violation; if they are enabled
    /// only after it, there is one. `None` if they help even after the last operation.
    pub harm: Option<usize>,
}

/// Finds rules that would have prevented a violation. Returns each rule that suffices alone or, if none does, a minimal
/// set of rules. Empty if no corrected variant of the model prevents it.
pub fn remedies<M: Checked>(scenario: &Scenario<M>, failure: &Failure) -> Vec<Remedy<M>> {
    let case = Case { scenario, property: failure.property() };
    let mut mended = scenario.model.mended().into_iter();
    let Some(whole) = mended.find(|model| case.is_averted(model, 0)) else { return Vec::new() };
    let is_lacking = |rule: &Rule<M>| {
        rule.is_on(&whole) == Some(true) && rule.is_on(&scenario.model) != Some(true)
    };
    let lacking: Vec<_> = scenario.model.own_rules().into_iter().filter(is_lacking).collect();
    let named = |rule: &Rule<M>| (rule.name(), rule.statement());
    let less = |model: M, rule: &Rule<M>| ablated(&model, rule).unwrap_or(model);
    let mut found = Vec::new();
    if case.is_averted(&lacking.iter().fold(whole.clone(), less), 0) {
        // The corrected model prevents the violation even without these rules.
        found.push((whole.clone(), Vec::new()));
    } else {
        found.extend(lacking.iter().filter_map(|rule| {
            let others = lacking.iter().filter(|other| other.name() != rule.name());
            let model = others.fold(whole.clone(), less);
            case.is_averted(&model, 0).then(|| (model, vec![named(rule)]))
        }));
    }
    if found.is_empty() {
        let (mut model, mut rules) = (whole, Vec::new());
        for rule in &lacking {
            let without = less(model.clone(), rule);
            if case.is_averted(&without, 0) {
                model = without;
            } else {
                rules.push(named(rule));
            }
        }
        found.push((model, rules));
    }
    let remedy = |(model, rules)| Remedy { harm: case.harm(&model, failure), model, rules };
    found.into_iter().map(remedy).collect()
}

struct Case<'s, M: Checked> {
    scenario: &'s Scenario<M>,
    property: PropertyId,
}

impl<M: Checked> Case<'_, M> {
    /// Whether the property holds to the end if `model` takes over after this number of operations.
    fn is_averted(&self, model: &M, after: usize) -> bool {
        let Self { scenario, property } = *self;
        let (first, rest) = scenario.operations.split_at(after);
        let verdict = caught(|| {
            let selection = needed_for(property, model);
            let start = if after == 0 { model } else { &scenario.model };
            let mut run = Run::new(start, scenario.start, selection);
            for operation in first {
                run.apply(operation);
            }
            let mut run = run.under(model);
            for operation in rest {
                if run.is_halted() {
                    break;
                }
                run.apply(operation);
            }
            run.finish();
            run.verdict()
        });
        verdict.is_ok_and(|verdict| {
            verdict.failure_of(property).is_none()
                && verdict.halted.is_none()
                && !verdict.undecided.contains(property)
        })
    }

    /// The last operation before which switching to `model` prevents the violation.
    fn harm(&self, model: &M, failure: &Failure) -> Option<usize> {
        let (mut averted, mut too_late) = (0, failure.operation);
        if failure.phase != Phase::Operations && self.is_averted(model, too_late) {
            return None;
        }
        while averted + 1 < too_late {
            let middle = usize::midpoint(averted, too_late);
            if self.is_averted(model, middle) {
                averted = middle;
            } else {
                too_late = middle;
            }
        }
        Some(too_late)
    }
}
