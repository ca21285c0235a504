//! Plays a recovery under the checks.

use crate::api::ghost::Ghost;
use crate::claims::stress::Stress;
use crate::progress::{self, Executor, Halt, Unjudged};
use crate::world::{Effects, World};
use crate::{Cluster, Node, Nodes, Step};
use highwater_engine::model::{Checked, LaterPhase, Outcome, Words};
use highwater_invariants::Findings;

/// A cluster, and a function that applies a step to it.
impl<N: Node, F> Executor for (&mut Cluster<N>, F)
where
    F: FnMut(&mut Cluster<N>, &Step, &mut Effects) -> Outcome,
{
    fn world(&self) -> &World {
        &self.0.world
    }

    fn world_mut(&mut self) -> &mut World {
        &mut self.0.world
    }

    fn apply(&mut self, step: &Step, effects: &mut Effects) -> Outcome {
        self.1(self.0, step, effects)
    }
}

/// An [`Executor`] that checks each step of recovery.
pub(crate) struct Checking<'p, 'l, N: Node> {
    model: &'p Nodes<N>,
    cluster: &'p mut Cluster<N>,
    ghost: &'p mut Ghost<N>,
    findings: &'p mut Findings,
    phase: &'p mut LaterPhase<'l>,
}

impl<N: Node> Executor for Checking<'_, '_, N> {
    fn world(&self) -> &World {
        &self.cluster.world
    }

    fn world_mut(&mut self) -> &mut World {
        &mut self.cluster.world
    }

    fn apply(&mut self, step: &Step, effects: &mut Effects) -> Outcome {
        let Self { model, cluster, ghost, findings, phase } = self;
        let outcome = model.apply_checked(None, cluster, (step, effects), ghost, findings);
        if !findings.violations.is_empty()
            && let Err(limit) = phase.step(findings, model.setup.is_hosted)
        {
            return Outcome::Halted(limit);
        }
        outcome
    }

    fn storm(&mut self, evidence: String) {
        self.ghost.checks.report_storm(evidence, self.findings);
    }

    fn try_skip_rest(&mut self, position: &dyn Fn(&mut Words)) -> bool {
        self.phase.try_skip_rest(self.findings, &|words| {
            position(words);
            self.cluster.world.identify_with_schedule(words);
            self.model.identify_ghost(self.ghost, words);
        })
    }
}

impl<'p, 'l, N: Node> Checking<'p, 'l, N> {
    pub(super) fn new(
        model: &'p Nodes<N>,
        cluster: &'p mut Cluster<N>,
        ghost: &'p mut Ghost<N>,
        findings: &'p mut Findings,
        phase: &'p mut LaterPhase<'l>,
    ) -> Self {
        Self { model, cluster, ghost, findings, phase }
    }

    /// Returns the limit that has ended it, if one has.
    pub(super) fn recover(mut self) -> Option<&'static str> {
        match progress::recover(self.model.spec(), &mut self) {
            Ok(recovered) => {
                self.note_unjudged(Unjudged::of(&recovered));
                progress::conclude(
                    &self.model.setup,
                    &recovered,
                    &mut self.ghost.checks,
                    self.findings,
                );
                None
            }
            Err(halt) => {
                let has_stress = self.model.claims.stress() != Stress::None;
                if matches!(halt, Halt::NoSteps | Halt::LongTimeout)
                    || halt == Halt::NoNumbers && has_stress
                {
                    self.ghost.checks.give_up_recovery(self.findings);
                }
                halt.limit(self.model.spec())
            }
        }
    }

    fn note_unjudged(&mut self, unjudged: Unjudged) {
        for (counter, remedy) in unjudged.remedies(self.model.spec()) {
            self.phase.note_remedy(counter, remedy);
        }
        if self.ghost.checks.checks_recovery() {
            self.ghost.unjudged = unjudged;
        }
    }
}
