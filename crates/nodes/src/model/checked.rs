//! Connects the checks of [`Nodes`] to the engines.

use super::annotations::advice;
use super::scope;
use crate::api::ghost::{Ghost, OwnGhost};
use crate::checks::{self, Checks, NodeNames};
use crate::model::recovery::Checking;
use crate::progress::{self, Executor, Unjudged};
use crate::world::{Effects, tell};
use crate::{Cluster, Node, Nodes, Step};
use highwater_engine::model::{Aftermath, Checked, LaterPhase, Model, Outcome, RunFacts, Words};
use highwater_engine::panel::{Notices, Story};
use highwater_engine::run::{NO_PANIC, caught};
use highwater_engine::symmetry;
use highwater_engine::test_scope::{Method, TestScope};
use highwater_invariants::{Evidence, Findings, PropertyId, Renaming, Selection};

impl<N: Node> Nodes<N> {
    /// Applies and checks a step that is no warm start.
    #[inline]
    pub(crate) fn apply_checked(
        &self,
        before: Option<&Cluster<N>>,
        cluster: &mut Cluster<N>,
        (step, effects): (&Step, &mut Effects),
        ghost: &mut Ghost<N>,
        findings: &mut Findings,
    ) -> Outcome {
        let copy = (OwnGhost::<N>::LOOKS_AT_STEPS && before.is_none()).then(|| cluster.clone());
        cluster.world.note_epochs(self.spec(), step, effects);
        effects.fence = ghost.checks.fence(self.spec(), step);
        let counting = ghost.checks.goals();
        let look = counting.and_then(|it| it.commands.look(&self.setup, &cluster.world, step));
        let outcome = cluster.apply_single(self, step, effects, None);
        if !outcome.is_refused() {
            if let Some(before) = look
                && let Some(goals) = ghost.checks.goals_mut()
            {
                goals.commands.note(&self.setup, &cluster.world, step, before);
            }
            ghost.checks.check(self.spec(), &cluster.world, step, effects, findings);
            if !N::PROPERTIES.is_empty() {
                ghost.own.check(
                    self,
                    before.or(copy.as_ref()),
                    cluster,
                    (step, &outcome),
                    findings,
                );
            }
        }
        // Such a run has not left out its recovery by choice.
        if outcome.is_halted()
            && let Some(goals) = ghost.checks.goals_mut()
        {
            goals.is_over = true;
        }
        outcome
    }

    /// The steps of the recovery after a run, up to the violation of `awaited`.
    pub(crate) fn steps_of_recovery(
        &self,
        start: usize,
        steps: &[Step],
        awaited: Option<PropertyId>,
    ) -> Vec<Step> {
        let aftermath = awaited.map_or(Aftermath::Whole, Aftermath::Until);
        let awaited = awaited.map_or(Selection::NONE, Selection::only);
        let findings = &mut Findings::default();
        let mut written = Vec::new();
        // After a panic, the last step is the one that causes it.
        let _ = caught(|| {
            let mut cluster = self.start(start)?;
            let ghost = &mut self.watch(&cluster, awaited.without(NO_PANIC), findings);
            for step in steps {
                self.apply_watched(&mut cluster, step, ghost, findings);
            }
            let apply = |cluster: &mut Cluster<N>, step: &Step, effects: &mut Effects| {
                written.push(step.clone());
                let phase = &mut LaterPhase::new(aftermath);
                Checking::new(self, cluster, ghost, findings, phase).apply(step, effects)
            };
            let mut executor = (&mut cluster, apply);
            progress::stop_faults(self.spec(), &mut executor).ok()?;
            progress::recover(self.spec(), &mut executor).ok()
        });
        written
    }
}

impl<N: Node> Checked for Nodes<N> {
    type Ghost = Ghost<N>;

    fn properties(&self) -> Vec<PropertyId> {
        checks::properties(self.spec()).chain(OwnGhost::<N>::properties()).collect()
    }

    fn test_scope(&self, method: Method) -> TestScope {
        scope::of(self, method)
    }

    fn usual(&self) -> Selection {
        let all = Selection::of(&self.properties());
        if self.setup.declared.only_assertions { all.with(NO_PANIC) } else { all }
    }

    fn must_be_seen(&self) -> Selection {
        OwnGhost::<N>::must_be_seen()
    }

    fn watch(
        &self,
        cluster: &Cluster<N>,
        selection: Selection,
        findings: &mut Findings,
    ) -> Ghost<N> {
        let checks = Checks::new(self.spec(), &cluster.world, selection, findings);
        Ghost {
            checks,
            unjudged: Unjudged::default(),
            own: OwnGhost::watch(self, cluster, selection, findings),
        }
    }

    fn apply_watched(
        &self,
        cluster: &mut Cluster<N>,
        step: &Step,
        ghost: &mut Ghost<N>,
        findings: &mut Findings,
    ) -> Outcome {
        if let Step::WarmStart { steps } = *step {
            return self.warm_start(cluster, steps, &mut |cluster, step, effects| {
                self.apply_checked(None, cluster, (step, effects), ghost, findings)
            });
        }
        self.apply_checked(None, cluster, (step, &mut Effects::default()), ghost, findings)
    }

    fn apply_offered(
        &self,
        before: Option<&Cluster<N>>,
        cluster: &mut Cluster<N>,
        step: &Step,
        ghost: &mut Ghost<N>,
        findings: &mut Findings,
    ) -> Outcome {
        self.apply_checked(before, cluster, (step, &mut Effects::default()), ghost, findings)
    }

    fn settle(
        &self,
        cluster: &mut Cluster<N>,
        ghost: &mut Ghost<N>,
        findings: &mut Findings,
        phase: &mut LaterPhase<'_>,
    ) -> Option<&'static str> {
        ghost.checks.begin_recovery(findings);
        let mut executor = Checking::new(self, cluster, ghost, findings, phase);
        progress::stop_faults(self.spec(), &mut executor).err()?.limit(self.spec())
    }

    fn recover(
        &self,
        cluster: &mut Cluster<N>,
        ghost: &mut Ghost<N>,
        findings: &mut Findings,
        phase: &mut LaterPhase<'_>,
    ) -> Option<&'static str> {
        Checking::new(self, cluster, ghost, findings, phase).recover()
    }

    fn tell_settling(&self, cluster: &mut Cluster<N>, story: &mut Story) -> Option<&'static str> {
        let apply = |cluster: &mut Cluster<N>, step: &Step, effects: &mut Effects| {
            cluster.apply(self, step, effects, Some(story))
        };
        progress::stop_faults(self.spec(), &mut (cluster, apply)).err()?.limit(self.spec())
    }

    fn tell_recovery(&self, cluster: &mut Cluster<N>, story: &mut Story) -> Option<&'static str> {
        // A shrunk run leaves most messages in flight. Their long arrows would cross all those that matter.
        story.abandon_messages();
        let apply = |cluster: &mut Cluster<N>, step: &Step, effects: &mut Effects| {
            if story.wants_records() {
                story.at(cluster.world.shared.now);
            }
            tell::cause(&self.setup, step, story);
            cluster.apply(self, step, effects, Some(story))
        };
        progress::recover(self.spec(), &mut (cluster, apply)).err()?.limit(self.spec())
    }

    #[inline]
    fn abstract_state(&self, _cluster: &Cluster<N>, ghost: &Ghost<N>) -> Option<u64> {
        ghost.checks.goals().map(|it| it.state)
    }

    fn count(&self, _cluster: &Cluster<N>, ghost: &Ghost<N>, counts: &mut [u64]) {
        if let Some(goals) = ghost.checks.goals() {
            goals.count(self.spec(), counts);
        }
    }

    fn run_facts(&self) -> RunFacts {
        let mut phases = [
            "all links heal, and all nodes come up",
            "clients try a read and a write, until the cluster has recovered or time is up",
        ];
        if self.claims.serves_without.among(self.setup.nodes) > 0 {
            phases[0] = "all links heal, and enough nodes come up to serve; the others follow once clients are served";
        }
        if self.claims.catches_up_when_idle {
            phases[1] = "replicas catch up; then clients try a read and a write, until the cluster has recovered or time is up";
        }
        if self.claims.stress().keeps_faults() {
            phases[0] = "faults stay as far as enough nodes are left, and a node at a cut link is cut off from all others";
        }
        phases[1] = self.claims.stress().phase_in_words().unwrap_or(phases[1]);
        let counted = checks::goals(self.spec());
        RunFacts { later_phases: Some(phases), counted }
    }

    fn explain(&self, evidence: &Evidence) -> String {
        let words = evidence.in_words(&NodeNames(&self.setup));
        advice(self, evidence).map_or(words.clone(), |advice| format!("{words}.\n{advice}"))
    }

    fn take_notice(&self, _cluster: &Cluster<N>, ghost: &Ghost<N>, notices: &mut Notices) {
        ghost.checks.report_losses(&NodeNames(&self.setup), notices);
    }

    fn identify_ghost(&self, ghost: &Ghost<N>, words: &mut Words) {
        ghost.checks.identify(None, words);
        ghost.own.identify(words);
    }

    fn identify_ghost_renamed(&self, ghost: &Ghost<N>, renaming: &Renaming, words: &mut Words) {
        symmetry::renamed(renaming, || ghost.checks.identify(Some(renaming), words));
        ghost.own.identify_renamed(renaming, words);
    }

    fn asymmetry(&self, selection: Selection, renaming: &Renaming) -> Option<String> {
        OwnGhost::<N>::asymmetry(self, selection, renaming)
    }
}
