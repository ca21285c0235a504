//! The violations that a search has seen, as soon as their step has ended. Its results have them only after a round.

use super::inconclusive::{Inconclusive, UndecidedRun};
use crate::model::{Checked, Listener};
use crate::run::panics::PanicWords;
use crate::run::{Failure, NO_PANIC, Phase, Run, Scenario, add_failures, careful_if_it_panics};
use crate::search::shrink::{ByRunning, Judge, Target};
use crate::search::{Campaign, Ended, Results, Source};
use crate::workers::{Lost, Team, hear_all};
use highwater_base::parallel::lock;
use highwater_types::{Findings, Numbered, PropertyId, Selection};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// Maximum number of panics that are told apart. Without a place, each may have another message.
const PANICS_MAX: usize = 32;

/// A way in which runs fail. As a judge, it keeps shrinking from turning one bug into another.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Symptom {
    /// Whether the run has violated something else before.
    pub is_later: bool,
    /// The violated property.
    pub property: PropertyId,
    /// The kind of the violation.
    pub kind: &'static str,
    /// For a panic, [where it is](PanicWords::site).
    pub site: Option<String>,
}

impl Symptom {
    /// The symptom of `failure`, in a run that begins to fail with `first`.
    pub fn of(failure: &Failure, first: &Failure) -> Self {
        let evidence = &failure.violation.evidence;
        let site = || Some(PanicWords::of(&evidence.in_words(&Numbered))?.site());
        Self {
            is_later: (failure.phase, failure.operation) != (first.phase, first.operation),
            property: failure.property(),
            kind: evidence.kind(),
            site: (failure.property() == NO_PANIC).then(site).flatten(),
        }
    }
}

impl<M: Checked> Judge<M> for &Symptom {
    fn failure(&self, scenario: &Scenario<M>, target: &Target) -> Option<Failure> {
        let failure = ByRunning.failure(scenario, target)?;
        let is_first = || {
            let before = failure.operation.checked_sub((failure.phase == Phase::Operations).into());
            let usual = scenario.model.usual();
            before.is_none_or(|before| failures_of_operations(scenario, before, usual).is_empty())
        };
        let is_same = Symptom::of(&failure, &failure).site == self.site;
        (is_same && (self.is_later || is_first())).then_some(failure)
    }
}

/// The violations in this number of first operations, without the later phases.
pub(super) fn failures_of_operations<M: Checked>(
    scenario: &Scenario<M>,
    operations: usize,
    selection: Selection,
) -> Vec<Failure> {
    careful_if_it_panics(|is_careful| {
        let mut run = Run::of(scenario, selection);
        run.watch_for_panics(is_careful);
        for operation in &scenario.operations[..operations] {
            if !run.is_halted() {
                run.apply(operation);
            }
        }
        run.verdict().failures
    })
}

/// A violation in a sequence.
#[derive(Clone, Debug)]
pub struct Sighting {
    /// The number of the sequence.
    pub sequence: u64,
    /// The violation.
    pub failure: Failure,
}

/// The violations and the unfinished runs of a search, as soon as they happen. Clones share them.
#[derive(Clone, Default, Debug)]
pub struct Sightings {
    /// For each symptom, the sequence that shows it soonest.
    soonest: Arc<Mutex<BTreeMap<Symptom, Sighting>>>,
    cut_off: Arc<Mutex<Option<(Duration, u64)>>>,
    inconclusive: Arc<Mutex<Inconclusive>>,
}

impl Sightings {
    /// As [`Campaign::run`], and collects its violations.
    pub fn run<M: Checked, S: Source<M>>(
        &self,
        campaign: &Campaign<'_, S>,
        proceed: impl Fn() -> bool + Sync,
        on_progress: impl FnMut(&Results),
    ) -> Results {
        campaign.run_with(Some(self), proceed, on_progress)
    }

    /// As [`Campaign::run_together`], and collects this worker's violations. It also learns of the runs that were cut
    /// off or inconclusive at any worker, and of their violations if the results may lack some.
    ///
    /// # Errors
    /// If another worker has failed.
    pub fn run_together<M: Checked, S: Source<M>>(
        &self,
        campaign: &Campaign<'_, S>,
        workers: &mut dyn Team,
        properties: &[PropertyId],
        proceed: impl Fn() -> bool + Sync,
        on_progress: impl FnMut(&Results),
    ) -> Result<Results, Lost> {
        let results =
            campaign.run_together_with(Some(self), workers, properties, proceed, on_progress)?;
        if results.ended == Ended::Interrupted {
            for (time, sequence) in hear_all(workers, &self.cut_off())?.into_iter().flatten() {
                self.note_cut_off(sequence, time);
            }
        }
        // The results leave out the rounds after an unfinished or a last one.
        if results.ended == Ended::Interrupted || results.groups.is_empty() {
            let own: Vec<_> = lock(&self.soonest).values().map(|it| it.sequence).collect();
            let all: BTreeSet<_> = hear_all(workers, &own)?.into_iter().flatten().collect();
            for sequence in all {
                self.repeat::<M, S>(campaign, sequence);
            }
        }
        let inconclusive = lock(&self.inconclusive).clone();
        for other in hear_all(workers, &inconclusive)? {
            lock(&self.inconclusive).add(other);
        }
        Ok(results)
    }

    /// Collects the violations of a sequence that another worker has run, even if time is over.
    pub fn repeat<M: Checked, S: Source<M>>(&self, campaign: &Campaign<'_, S>, sequence: u64) {
        campaign.repeat::<M>(self, sequence);
    }

    /// The first sequence that a limit has ended, or in which a checker gave up.
    pub fn first_undecided(&self) -> Option<UndecidedRun> {
        lock(&self.inconclusive).undecided.clone()
    }

    /// The [remedy](crate::model::LaterPhase::note_remedy) for the first sequence that this counter counts.
    pub fn remedy(&self, counter: &str) -> Option<String> {
        lock(&self.inconclusive).remedies.get(counter).map(|(_, remedy)| remedy.clone())
    }

    pub(super) fn note_cut_off(&self, sequence: u64, time: Duration) {
        let mut longest = lock(&self.cut_off);
        *longest = longest.max(Some((time, sequence)));
    }

    /// The longest batch that time has cut off: how long it had taken, and its last sequence.
    pub fn cut_off(&self) -> Option<(Duration, u64)> {
        *lock(&self.cut_off)
    }

    /// Notes that a checker has given up in a sequence, or that `limit` has ended it.
    #[cold]
    pub(crate) fn note_undecided(&self, sequence: u64, limit: Option<&str>) {
        let run = UndecidedRun { sequence, limit: limit.map(str::to_owned) };
        lock(&self.inconclusive).note_undecided(run);
    }

    /// Follows a later phase that begins after this number of operations, with these failures.
    #[inline]
    pub(crate) fn listener(
        &self,
        sequence: u64,
        (phase, operations): (Phase, usize),
        failures: &[Failure],
    ) -> PhaseListener<'_> {
        PhaseListener { sightings: self, sequence, phase, operations, failures: failures.to_vec() }
    }

    #[cold]
    pub(crate) fn add(&self, sequence: u64, failures: &[Failure]) {
        let mut all = lock(&self.soonest);
        for failure in failures {
            let symptom = Symptom::of(failure, &failures[0]);
            let is_better = match all.get(&symptom) {
                Some(it) => (failure.operation, sequence) < (it.failure.operation, it.sequence),
                None if symptom.site.is_none() => true,
                None => all.keys().filter(|it| it.site.is_some()).count() < PANICS_MAX,
            };
            if is_better {
                all.insert(symptom, Sighting { sequence, failure: failure.clone() });
            }
        }
    }

    /// The sightings of the symptoms that meet a condition, first violations before later ones.
    pub fn filtered(&self, condition: &dyn Fn(&Symptom) -> bool) -> Vec<(Symptom, Sighting)> {
        let all = lock(&self.soonest);
        all.iter().filter(|(it, _)| condition(it)).map(|(a, b)| (a.clone(), b.clone())).collect()
    }
}

/// Adds the violations of a later phase to the sightings, step by step.
pub(crate) struct PhaseListener<'s> {
    sightings: &'s Sightings,
    sequence: u64,
    phase: Phase,
    operations: usize,
    failures: Vec<Failure>,
}

impl Listener for PhaseListener<'_> {
    fn hear_violations(&mut self, findings: &Findings) {
        if findings.violations.len() > self.failures.len() {
            add_failures(&mut self.failures, findings, self.operations, self.phase);
            self.sightings.add(self.sequence, &self.failures);
        }
    }

    fn hear_remedy(&mut self, counter: &str, remedy: String) {
        lock(&self.sightings.inconclusive).note_remedy(counter, self.sequence, remedy);
    }
}
