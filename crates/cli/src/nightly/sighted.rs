//! A search in progress, and the violating runs that it has seen. It draws them again from their numbers.

use super::plan::Plan;
use super::saved::FailingRun;
use crate::report::unshrunk;
use highwater_base::parallel;
use highwater_engine::model::Checked;
use highwater_engine::run::{Scenario, caught};
use highwater_engine::scenario::Found;
use highwater_engine::search::{Groups, Profile, SequenceOptions, Source};
use highwater_engine::watch::{Sighting, Sightings, Symptom};
use xxhash_rust::xxh3::xxh3_64;

/// A search of one model.
pub(super) struct Search<M: Checked> {
    pub(super) model: M,
    pub(super) source: Box<dyn Source<M> + Send>,
    pub(super) seed: u64,
    pub(super) stage: String,
    pub(super) sightings: Sightings,
}

impl<M: Checked> Search<M> {
    pub(super) fn new(
        plan: &Plan<'_, M>,
        model: &M,
        profile: Option<Profile>,
        stage: &str,
    ) -> Self {
        let options = SequenceOptions { profile, ..SequenceOptions::default() };
        let (source, _) = plan.sequences.source_of_usual_length(model, &options);
        Self {
            model: model.clone(),
            source,
            // With the seed of the mix, a profile would repeat some of its sequences.
            seed: profile.map_or(plan.seed, |_| xxh3_64(&plan.seed.to_le_bytes()) >> 16),
            stage: stage.into(),
            sightings: Sightings::default(),
        }
    }

    /// The soonest run with a symptom. Unlike the one that was seen first, it does not depend on threads.
    pub(super) fn soonest(&self, symptom: &Symptom) -> Option<FailingRun<M>> {
        let (_, sighting) = self.sightings.filtered(&|it| it == symptom).pop()?;
        self.violating(symptom, &sighting)
    }

    /// The candidates of `groups`. Shrinking may change what else they violate.
    pub(super) fn candidates(&self, groups: &Groups) -> Vec<FailingRun<M>> {
        let all = groups.iter().flat_map(|(target, group)| {
            group.candidates.iter().map(move |it| (target, it.sequence))
        });
        let all: Vec<_> = all.collect();
        let runs = parallel::map(all.len(), |number| {
            let (target, sequence) = all[number];
            let scenario = self.draw(sequence)?;
            let verdict = scenario.verdict();
            let failure = verdict.failure_of(target.property)?;
            let symptom = Symptom { is_later: true, ..Symptom::of(failure, failure) };
            Some(FailingRun::new(
                symptom,
                (&scenario, failure),
                Some(self.found(sequence)),
                &self.stage,
            ))
        });
        runs.into_iter().flatten().collect()
    }

    pub(super) fn violating(
        &self,
        symptom: &Symptom,
        sighting: &Sighting,
    ) -> Option<FailingRun<M>> {
        let case = unshrunk::drawn(&*self.source, self.seed, sighting)?;
        let (found, stage) = (Some(self.found(sighting.sequence)), self.stage.clone());
        Some(FailingRun { symptom: symptom.clone(), case, found, stage })
    }

    fn draw(&self, sequence: u64) -> Option<Scenario<M>> {
        caught(|| self.source.draw_carefully(self.seed, sequence)).ok()
    }

    pub(super) const fn found(&self, sequence: u64) -> Found {
        Found { seed: self.seed, sequence }
    }
}
