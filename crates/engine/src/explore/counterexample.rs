//! Confirms a shortest counterexample by running it again.

use crate::explore::expand::Hit;
use crate::explore::exploration::Exploration;
use crate::model::Checked;
use crate::run::{Failure, Phase, Run, Scenario, Verdict};
use highwater_types::{PropertyId, Selection};

/// A scenario that violates a property. Within the bounds there is none shorter.
#[derive(Clone, Debug)]
pub struct Counterexample<M: Checked> {
    /// The scenario.
    pub scenario: Scenario<M>,
    /// The violation and its position.
    pub failure: Failure,
}

impl<M: Checked> Counterexample<M> {
    /// Runs the scenario again, and compares its violation with `hit`.
    ///
    /// # Errors
    /// If the violation does not recur: the model breaks its contract, or the exploration is wrong. No result can be
    /// trusted then.
    pub(super) fn confirmed(
        exploration: &Exploration<'_, M>,
        scenario: Scenario<M>,
        hit: &Hit,
    ) -> Result<Self, String> {
        let verdict = run(&scenario, exploration.selection, hit.phase != Phase::Operations);
        let failure = verdict.failure_of(hit.property);
        let is_the_same = |failure: &&Failure| {
            hit.violation.as_ref().is_none_or(|seen| failure.violation == *seen)
                && failure.phase == hit.phase
                && failure.operation == scenario.operations.len()
        };
        if let Some(failure) = failure.filter(is_the_same).cloned() {
            return Ok(Self { scenario, failure });
        }
        let model = &scenario.model;
        let operations = scenario.operations.iter();
        let operations: Vec<_> = operations.map(|one| model.operation_in_words(one)).collect();
        Err(format!(
            "a violation of {} was found that a run of the same operations does not show: the model {} is \
             not deterministic, or its states are told apart wrongly (search --check-determinism says \
             which). The operations: {}",
            hit.property.name(),
            model.name(),
            operations.join("; ")
        ))
    }

    /// Runs a scenario again. Returns a violation at its end that is not in `known`.
    pub(super) fn again(
        exploration: &Exploration<'_, M>,
        scenario: Scenario<M>,
        known: &[PropertyId],
    ) -> Option<Self> {
        let verdict = run(&scenario, exploration.selection, true);
        let is_match = |failure: &&Failure| {
            failure.operation == scenario.operations.len() && !known.contains(&failure.property())
        };
        let failure = verdict.failures.iter().find(is_match)?.clone();
        Some(Self { scenario, failure })
    }
}

/// Runs a scenario, with quiescence and recovery if `second_phase`. An exploration lists the operations in each state,
/// so this does too: the same panics must occur.
fn run<M: Checked>(scenario: &Scenario<M>, selection: Selection, second_phase: bool) -> Verdict {
    let mut run = Run::of(scenario, selection);
    run.watch_for_panics(true);
    for operation in &scenario.operations {
        run.apply(operation);
    }
    if second_phase {
        run.finish();
    }
    run.verdict()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explore::counter::Counter;
    use highwater_types::Fact;

    /// The only counterexample that an exploration of the counter finds.
    fn found(exploration: &Exploration<'_, Counter>) -> Counterexample<Counter> {
        let mut explored = exploration.run(|| true, |_| ());
        assert_eq!(explored.counterexamples.len(), 1);
        explored.counterexamples.remove(0)
    }

    #[test]
    fn a_counterexample_must_violate_at_its_last_operation() {
        let exploration = Exploration::of(&Counter);
        let Counterexample { scenario, failure } = found(&exploration);
        let is_confirmed = |operations: usize, phase, failure: &Failure| {
            let scenario = scenario.with(vec![(); operations]);
            let violation = failure.violation.clone();
            let hit = Hit::new(0, None, phase, violation);
            Counterexample::confirmed(&exploration, scenario, &hit).is_ok()
        };
        assert!(is_confirmed(2, Phase::Operations, &failure));
        assert!(!is_confirmed(2, Phase::Recovery, &failure));
        assert!(!is_confirmed(3, Phase::Operations, &failure), "it shows before the end");
        assert!(!is_confirmed(1, Phase::Operations, &failure));
        let mut other = failure.clone();
        let evidence = other.violation.evidence.clone();
        other.violation.evidence = evidence.with("more", Fact::Count(1));
        assert!(!is_confirmed(2, Phase::Operations, &other));
    }

    #[test]
    fn known_pieces_are_skipped() {
        let exploration = Exploration::of(&Counter);
        let scenario = found(&exploration).scenario;
        let again = |known: &[PropertyId]| {
            let again = Counterexample::again(&exploration, scenario.clone(), known);
            again.map(|it| it.failure.property())
        };
        let [one, other] = Counter.properties()[..] else {
            panic!("the counter has two properties")
        };
        assert_eq!(again(&[]), Some(one));
        assert_eq!(again(&[one]), Some(other));
        assert_eq!(again(&[one, other]), None);
    }
}
