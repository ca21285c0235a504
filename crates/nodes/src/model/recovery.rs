//! Plays a recovery under the checks.

use crate::checks::Unjudged;
use crate::checks::ghost::Ghost;
use crate::progress::plan::Stress;
use crate::progress::{self, Executor, Halt, Recovered};
use crate::world::{Effects, World};
use crate::{Cluster, Node, Nodes, Step};
use highwater_engine::model::{Checked, Outcome, Words};
use highwater_engine::recoveries::Recoveries;
use highwater_engine::run::aftermath::Aftermath;
use highwater_engine::watch;
use highwater_invariants::Findings;

/// An [`Executor`] that checks each step of recovery.
pub(crate) struct Checking<'p, N: Node> {
    model: &'p Nodes<N>,
    cluster: &'p mut Cluster<N>,
    ghost: &'p mut Ghost<N>,
    findings: &'p mut Findings,
    known: Option<&'p mut Recoveries>,
    aftermath: Aftermath,
}

impl<N: Node> Executor for Checking<'_, N> {
    fn world(&self) -> &World {
        &self.cluster.world
    }

    fn world_mut(&mut self) -> &mut World {
        &mut self.cluster.world
    }

    fn apply(&mut self, step: &Step, effects: &mut Effects) -> Outcome {
        let Self { model, cluster, ghost, findings, aftermath, .. } = self;
        let outcome = model.apply_checked(None, cluster, (step, effects), ghost, findings);
        if !findings.violations.is_empty()
            && let Err(limit) = aftermath.step(findings, model.setup.is_hosted)
        {
            return Outcome::Halted(limit);
        }
        outcome
    }

    fn storm(&mut self, evidence: String) {
        self.ghost.checks.report_storm(evidence, self.findings);
    }

    fn try_skip_rest(&mut self, position: &dyn Fn(&mut Words)) -> bool {
        let Some(known) = &mut self.known else { return false };
        if !self.findings.violations.is_empty() {
            return false;
        }
        known.pass(self.findings, &|words| {
            position(words);
            self.cluster.world.identify_with_schedule(words);
            self.model.identify_ghost(self.ghost, words);
        })
    }
}

impl<'p, N: Node> Checking<'p, N> {
    pub(super) fn new(
        model: &'p Nodes<N>,
        cluster: &'p mut Cluster<N>,
        ghost: &'p mut Ghost<N>,
        findings: &'p mut Findings,
    ) -> Self {
        Self { model, cluster, ghost, findings, known: None, aftermath: Aftermath::default() }
    }

    /// Returns the limit that has ended it, if one has. It skips what is `known` to be clean.
    pub(super) fn recover(mut self, known: Option<&'p mut Recoveries>) -> Option<&'static str> {
        self.known = known;
        match progress::recover(self.model.simulator(), &mut self) {
            Ok(recovered) => {
                self.note_remedies(&recovered);
                self.ghost.checks.end_recovery(&recovered, self.findings);
                None
            }
            Err(halt) => {
                let has_stress = self.model.setup.stress != Stress::None;
                if matches!(halt, Halt::NoSteps | Halt::LongTimeout)
                    || halt == Halt::NoNumbers && has_stress
                {
                    self.ghost.checks.give_up_recovery(self.findings);
                }
                halt.limit(&self.model.setup)
            }
        }
    }

    fn note_remedies(&self, recovered: &Recovered) {
        let setup = &self.model.setup;
        let unjudged = Unjudged::of(recovered);
        for (counter, remedy) in unjudged.remedies(setup) {
            watch::note_remedy(counter, remedy);
        }
    }
}
