//! Connects the checks of [`Nodes`] to the engines.

use super::scope;
use crate::checks::ghost::{Ghost, OwnGhost};
use crate::checks::{self, Checks, NodeNames};
use crate::generate::fuzz::StepBytes;
use crate::model::recovery::Checking;
use crate::progress::plan::STRESS;
use crate::progress::{self, Executor, report};
use crate::shrink::{follow, reschedule};
use crate::world::setup::Setup;
use crate::world::{Effects, tell};
use crate::{Cluster, Fault, Node, Nodes, Step, generate, step};
use highwater_engine::any_network::{Ladder, Task};
use highwater_engine::bytes::Codec;
use highwater_engine::model::{
    Aftermath, Checked, Fixed, Kind, LaterPhase, Model, Outcome, Parameter, RunFacts, Words,
};
use highwater_engine::panel::{Notices, Story};
use highwater_engine::run::{NO_PANIC, caught};
use highwater_engine::search::Sequences;
use highwater_engine::search::shrink::Target;
use highwater_engine::symmetry;
use highwater_engine::test_scope::{Method, Remarks, TestScope};
use highwater_invariants::{Evidence, Findings, PropertyId, Renaming, Selection};

impl<N: Node> Nodes<N> {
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
        cluster.world.note_epochs(self.simulator(), step, effects);
        let counting = ghost.checks.situations();
        let look = counting.and_then(|it| it.commands.look(&self.setup, &cluster.world, step));
        let outcome = cluster.apply(self, step, effects, None);
        if !outcome.is_refused() {
            if let Some((before, situations)) = look.zip(ghost.checks.situations_mut()) {
                situations.commands.note(&self.setup, &cluster.world, step, before);
            }
            ghost.checks.check(self.simulator(), &cluster.world, step, effects, findings);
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
            progress::stop_faults(self.simulator(), &mut executor).ok()?;
            progress::recover(self.simulator(), &mut executor).ok()
        });
        written
    }
}

impl<N: Node> Checked for Nodes<N> {
    type Ghost = Ghost<N>;

    fn properties(&self) -> Vec<PropertyId> {
        checks::properties(&self.setup).chain(OwnGhost::<N>::properties()).collect()
    }

    fn test_scope(&self, method: Method) -> TestScope {
        scope::of(self, method)
    }

    fn remarks(&self, Ghost { checks, .. }: &Ghost<N>) -> Remarks {
        let advice = checks::on_controller(&self.setup).filter(|_| checks.has_hit_controller);
        Remarks { unjudged: checks.unjudged.gaps(&self.setup), advice }
    }

    fn usual(&self) -> Selection {
        let all = Selection::of(&self.properties());
        if self.setup.declared.only_assertions { all.with(NO_PANIC) } else { all }
    }

    fn usual_sequences() -> Sequences<Self> {
        generate::sequences()
    }

    fn usual_codec() -> Box<dyn Codec<Self>> {
        Box::new(StepBytes)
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
        let checks = Checks::new(self.simulator(), &cluster.world, selection, findings);
        Ghost { checks, own: OwnGhost::watch(self, cluster, selection, findings) }
    }

    fn apply_watched(
        &self,
        cluster: &mut Cluster<N>,
        step: &Step,
        ghost: &mut Ghost<N>,
        findings: &mut Findings,
    ) -> Outcome {
        self.apply_checked(None, cluster, (step, &mut Effects::default()), ghost, findings)
    }

    fn apply_after(
        &self,
        before: &Cluster<N>,
        cluster: &mut Cluster<N>,
        step: &Step,
        ghost: &mut Ghost<N>,
        findings: &mut Findings,
    ) -> Outcome {
        self.apply_checked(Some(before), cluster, (step, &mut Effects::default()), ghost, findings)
    }

    const HAS_SECOND_PHASE: bool = true;

    fn settle(
        &self,
        cluster: &mut Cluster<N>,
        ghost: &mut Ghost<N>,
        findings: &mut Findings,
        phase: &mut LaterPhase<'_>,
    ) -> Option<&'static str> {
        ghost.checks.begin_recovery(findings);
        let mut executor = Checking::new(self, cluster, ghost, findings, phase);
        progress::stop_faults(self.simulator(), &mut executor).err()?.limit(&self.setup)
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
        progress::stop_faults(self.simulator(), &mut (cluster, apply)).err()?.limit(&self.setup)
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
        progress::recover(self.simulator(), &mut (cluster, apply)).err()?.limit(&self.setup)
    }

    /// A search for a continuation takes thousands of steps, which is too slow for nodes in another process.
    fn searches_continuations(&self) -> bool {
        !self.setup.is_hosted
    }

    fn near(&self, start: usize, steps: &[Step], index: u64) -> Vec<Step> {
        generate::near(self, (start, steps), index)
    }

    fn followed(&self, start: usize, steps: &[Step], index: u64) -> Option<(Vec<Step>, usize)> {
        Some(follow::follow(self, (start, steps), index))
    }

    fn ignores_option(&self, parameter: &str) -> Option<&'static str> {
        if parameter == STRESS {
            return self.setup.stress.lacks_fault(&self.setup);
        }
        if parameter != "faults" {
            return None;
        }
        let faults = self.setup.faults;
        if faults.has(Fault::Controller) && self.setup.controller.is_none() {
            return Some("the model has no controller; leave that fault out");
        }
        if faults.has(Fault::ClockReset) && self.simulator().drift().is_none() {
            return Some("the model has no clocks; leave clock_reset out");
        }
        let mut refused = self.setup.declared.refused_faults.iter();
        refused.find(|(name, _)| faults.has_named(name)).map(|&(_, why)| why)
    }

    fn explore_any_network(&self, task: &Task<'_>) -> Result<Ladder<Self>, String> {
        crate::any_network::explore(self, task)
    }

    fn varied(&self, fixed: &Fixed) -> Vec<&'static str> {
        self.varied_parameters(fixed)
    }

    fn has_nodes(&self) -> bool {
        true
    }

    fn actor_states(&self, cluster: &Cluster<N>) -> Vec<String> {
        cluster.world.hosts.iter().map(|host| host.fields()).collect()
    }

    fn with_wrong_clocks(&self, steps: &[Step]) -> Vec<Self> {
        // Real code and programs get their time in other ways too.
        let is_plain = !self.setup.is_hosted && !self.setup.replica.is_replayed;
        let is_timed = steps.iter().any(|it| matches!(it, Step::Wait { .. } | Step::Drift { .. }));
        if !is_plain || is_timed || self.simulator().drift().is_none() {
            return Vec::new();
        }
        let with = |clock_factor| Self {
            setup: Setup { clock_factor, ..self.setup.clone() },
            ..self.clone()
        };
        vec![with(0), with(1000)]
    }

    fn is_proved_nightly(&self) -> bool {
        self.setup.is_proved_nightly
    }

    fn switches_rules(&self) -> bool {
        !self.setup.declared.keeps_rules
    }

    fn rescheduled(
        &self,
        start: usize,
        steps: &[Step],
        target: &Target,
        proceed: &mut dyn FnMut() -> bool,
    ) -> Option<Vec<Step>> {
        reschedule::shorter(self, (start, steps), target, proceed)
    }

    #[inline]
    fn abstract_state(&self, _cluster: &Cluster<N>, ghost: &Ghost<N>) -> Option<u64> {
        ghost.checks.situations().map(|it| it.state)
    }

    fn count(&self, _cluster: &Cluster<N>, ghost: &Ghost<N>, counts: &mut [u64]) {
        if let Some(situations) = ghost.checks.situations() {
            situations.count(self.simulator(), counts);
        }
    }

    fn counted() -> &'static [&'static str] {
        &checks::SITUATIONS
    }

    fn run_facts(&self) -> RunFacts {
        let mut phases = Self::phases_in_words();
        if self.setup.serves_without.among(self.setup.nodes) > 0 {
            phases[0] = "all links heal, and enough nodes come up to serve; the others follow once clients are served";
        }
        if self.setup.catches_up_when_idle {
            phases[1] = "replicas catch up; then clients try a read and a write, until the cluster has recovered or time is up";
        }
        if self.setup.stress.keeps_faults() {
            phases[0] = "faults stay as far as enough nodes are left, and a node at a cut link is cut off from all others";
        }
        phases[1] = self.setup.stress.phase_in_words().unwrap_or(phases[1]);
        let counted = checks::situations(self.simulator());
        RunFacts { has_second_phase: true, phases, counted }
    }

    fn phases_in_words() -> [&'static str; 2] {
        [
            "all links heal, and all nodes come up",
            "clients try a read and a write, until the cluster has recovered or time is up",
        ]
    }

    fn explain(&self, evidence: &Evidence) -> String {
        let mut words = evidence.in_words(&NodeNames(&self.setup));
        if evidence.kind() != checks::REPORTED {
            words = self.setup.translated(words);
        }
        self.advice(evidence).map_or(words.clone(), |advice| format!("{words}.\n{advice}"))
    }

    fn advice(&self, evidence: &Evidence) -> Option<String> {
        checks::hint(&self.setup, evidence).map(|it| self.setup.translated(it))
    }

    fn tell_stall(&self, cluster: &Cluster<N>, story: &mut Story) {
        report::tell(self.simulator(), &cluster.world, story);
    }

    fn headings_at_defaults(&self) -> Vec<String> {
        let usual = self.at_defaults();
        let mut all = Self::parameters();
        all.retain(|it| {
            !["nodes", "min_insync"].contains(&it.name()) && it.get(self) == it.get(&usual)
        });
        all.iter().map(Parameter::heading).collect()
    }

    fn counts_from_zero(&self) -> bool {
        self.setup.declared.counts_from_zero
    }

    fn absent_kinds(&self) -> Vec<&'static str> {
        let is_absent = |&kind: &usize| {
            if step::OPTIONAL.contains(&kind) {
                return !self.simulator().declares(Kind(kind));
            }
            self.excludes(step::class_of(Kind(kind))).is_some()
        };
        (0..step::KINDS).filter(is_absent).map(|kind| Step::NAMES[kind]).collect()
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
