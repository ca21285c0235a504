//! The warm start: one operation that stands for all steps up to the first write of a cluster without faults.

use crate::progress;
use crate::world::Effects;
use crate::{Cluster, Node, Nodes, Step};
use highwater_base::panics::caught;
use highwater_engine::model::{Checked, Model, Outcome};
use highwater_engine::run::{NO_PANIC, Scenario};
use highwater_invariants::{Findings, PropertyId, Selection};

/// Number of steps that a finding shows before a violation in its warm start.
const SHOWN_STEPS: usize = 32;

/// Ends a warm start after its given number of steps. No run ends by it.
const ENOUGH: &str = "the warm start has had its steps";

impl<N: Node> Nodes<N> {
    /// Takes the steps of a [`Step::WarmStart`] by `apply`.
    #[cold]
    pub(crate) fn warm_start(
        &self,
        cluster: &mut Cluster<N>,
        mut left: Option<u16>,
        apply: &mut dyn FnMut(&mut Cluster<N>, &Step, &mut Effects) -> Outcome,
    ) -> Outcome {
        let shared = &cluster.world.shared;
        if !self.setup.has_writes {
            return Outcome::Refused("the clients make no writes");
        }
        if !(shared.down | shared.paused).is_empty() || cluster.world.can_heal(&self.setup) {
            return Outcome::Refused("a fault is in effect");
        }
        let counted = |cluster: &mut Cluster<N>, step: &Step, effects: &mut Effects| {
            if left == Some(0) {
                return Outcome::Halted(ENOUGH);
            }
            left = left.map(|left| left - 1);
            apply(cluster, step, effects)
        };
        let halt = progress::warm_start(self.spec(), &mut (cluster, counted)).err();
        // The recovery at the end of the run reports a storm.
        let halt = halt.filter(|&it| it != progress::Halt::Storm);
        let limit = halt.and_then(|it| it.limit(self.spec())).filter(|&it| it != ENOUGH);
        limit.map_or(Outcome::Applied(()), Outcome::Halted)
    }
}

/// See [`Shrinking::unfolded`](highwater_engine::search::shrink::Shrinking::unfolded).
pub(super) fn unfolded<N: Node>(
    run: &Scenario<Nodes<N>>,
    violated: PropertyId,
) -> Option<Vec<Step>> {
    let [Step::WarmStart { steps: None }] = run.operations[..] else { return None };
    let model = &run.model;
    let findings = &mut Findings::default();
    let mut steps = Vec::new();
    // After a panic, the last step is the one that causes it.
    let _ = caught(|| {
        let mut cluster = model.start(run.start)?;
        let selection = Selection::only(violated).without(NO_PANIC);
        let ghost = &mut model.watch(&cluster, selection, findings);
        Some(model.warm_start(&mut cluster, None, &mut |cluster, step, effects| {
            steps.push(step.clone());
            let outcome = model.apply_checked(None, cluster, (step, effects), ghost, findings);
            if findings.violations.is_empty() { outcome } else { Outcome::Halted(ENOUGH) }
        }))
    });
    let folded = steps.len().saturating_sub(SHOWN_STEPS);
    let beginning = Step::WarmStart { steps: Some(folded.try_into().ok()?) };
    steps.splice(..folded, (folded > 0).then_some(beginning));
    Some(steps)
}
