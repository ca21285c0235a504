//! Explains a violation: the rules that would have prevented it, and the operation after which they come too late.
//!
//! Rules *avert* a violation if the same operations no longer show it. That may only delay it. They *prevent* it if a
//! bounded search from the end of that run does not show it either. The search has all rules of the corrected model,
//! so what it finds is harm that the run has done, and not the effect of another missing rule.

use crate::model::{Aftermath, Checked, Rule, ablated};
use crate::run::panics::needed_for;
use crate::run::{Failure, NO_PANIC, Phase, Run, Scenario, can_violate, watched};
use highwater_base::panics::caught;
use highwater_types::PropertyId;

/// Rules that would have prevented a violation.
#[derive(Clone, Debug)]
pub struct Remedy<M> {
    /// The model under these rules.
    pub model: M,
    /// Names and statements of these rules; empty if the model is corrected by something other than its named rules.
    pub rules: Vec<(&'static str, &'static str)>,
    /// The harmful operation, from 1: if these rules are enabled before it, there is no violation; if they are enabled
    /// only after it, there is one, in this run or in a continuation. `None` if they help even after the last
    /// operation, and 0 if the model can only have them from the start.
    pub harm: Option<usize>,
}

/// Finds rules that would have prevented a violation. Returns each rule that suffices alone or, if none does, a minimal
/// set of rules. Empty if no corrected variant of the model prevents it.
pub fn remedies<M: Checked>(scenario: &Scenario<M>, failure: &Failure) -> Vec<Remedy<M>> {
    let mut cases = scenario.model.corrected_variants().into_iter().map(|corrected| Case {
        scenario,
        property: failure.property(),
        corrected,
    });
    let Some(case) = cases.find(|case| case.is_prevented(&case.corrected, 0)) else {
        return Vec::new();
    };
    let corrected = case.corrected.clone();
    let is_lacking = |rule: &Rule<M>| {
        rule.is_on(&corrected) == Some(true) && rule.is_on(&scenario.model) != Some(true)
    };
    let lacking: Vec<_> = scenario.model.rules().into_iter().filter(is_lacking).collect();
    let named = |rule: &Rule<M>| (rule.name(), rule.statement());
    let less = |model: M, rule: &Rule<M>| ablated(&model, rule).unwrap_or(model);
    let mut found = Vec::new();
    if case.is_prevented(&lacking.iter().fold(corrected.clone(), less), 0) {
        // The corrected model prevents the violation even without these rules.
        found.push((corrected.clone(), Vec::new()));
    } else {
        found.extend(lacking.iter().filter_map(|rule| {
            let others = lacking.iter().filter(|other| other.name() != rule.name());
            let model = others.fold(corrected.clone(), less);
            case.is_prevented(&model, 0).then(|| (model, vec![named(rule)]))
        }));
    }
    if found.is_empty() {
        let mut model = corrected;
        let mut rules = Vec::new();
        for rule in &lacking {
            let without = less(model.clone(), rule);
            if case.is_prevented(&without, 0) {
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
    /// The corrected model, with all its rules.
    corrected: M,
}

impl<M: Checked> Case<'_, M> {
    /// The run in which `model` takes over after this number of operations, before its later phases.
    fn run_under<'m>(&'m self, model: &'m M, after: usize) -> Run<'m, M> {
        let (first, rest) = self.scenario.operations.split_at(after);
        let start = if after == 0 { model } else { &self.scenario.model };
        let mut run = Run::new(start, self.scenario.start, needed_for(self.property, model));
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
        run
    }

    /// Whether the property holds to the end if `model` takes over after this number of operations.
    fn is_averted(&self, model: &M, after: usize) -> bool {
        let verdict = caught(|| {
            let mut run = self.run_under(model, after);
            run.set_aftermath(Aftermath::Until(self.property));
            run.finish();
            run.verdict()
        });
        verdict.is_ok_and(|verdict| {
            verdict.failure_of(self.property).is_none()
                && verdict.halted.is_none()
                && !verdict.undecided.contains(self.property)
        })
    }

    /// Whether it also holds if that run is continued.
    fn is_prevented(&self, model: &M, after: usize) -> bool {
        let comes_later = || {
            let corrected = self.corrected.offering_like(&self.scenario.operations);
            let run = self.run_under(model, after).under(&corrected);
            let property = Some(self.property).filter(|&it| it != NO_PANIC);
            let search = || can_violate(&corrected, run.state(), run.ghost(), property);
            watched(run.trail.as_deref(), "a search that continues ", search)
        };
        self.is_averted(model, after) && caught(comes_later) == Ok(false)
    }

    /// The last operation before which switching to `model` prevents the violation. Switching at the start does.
    fn harm(&self, model: &M, failure: &Failure) -> Option<usize> {
        if !model.facts().switches_rules {
            return Some(0);
        }
        if failure.phase != Phase::Operations && self.is_prevented(model, failure.operation) {
            return None;
        }
        // Searching takes much longer than running, and usually confirms it.
        let latest = too_late(failure.operation, |after| self.is_averted(model, after));
        if latest <= 1 || self.is_prevented(model, latest - 1) {
            return Some(latest);
        }
        Some(too_late(latest - 1, |after| self.is_prevented(model, after)))
    }
}

/// Bisects between 0, for which `helps` is true, and `too_late`, for which it is false. Returns a number for which it
/// is false, and true for the one before.
fn too_late(mut too_late: usize, helps: impl Fn(usize) -> bool) -> usize {
    let mut in_time = 0;
    while in_time + 1 < too_late {
        let middle = usize::midpoint(in_time, too_late);
        if helps(middle) {
            in_time = middle;
        } else {
            too_late = middle;
        }
    }
    too_late
}
