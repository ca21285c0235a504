//! Saves each violation as soon as it is seen, and replaces it once it is shrunk.
//!
//! A scenario is saved for each distinct first violation, and for each other kind of violation. None is ever removed.

use super::Journal;
use super::journal::State;
use crate::report::{Example, Finding, NightlyFinding, Symptoms, corrected, representatives};
use highwater_base::files::{replace, save_beside};
use highwater_engine::model::Checked;
use highwater_engine::run::{Failure, Scenario};
use highwater_engine::scenario::Found;
use highwater_engine::search::shrink::{Case, Target};
use highwater_engine::watch::Symptom;
use highwater_types::PropertyId;
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;
use xxhash_rust::xxh3::xxh3_64;

/// The saved scenarios of a night.
pub(super) struct Saved<M: Checked> {
    all: Vec<One<M>>,
    /// The symptoms whose scenario is saved, or being saved.
    claimed: BTreeSet<Symptom>,
    announced: BTreeSet<PropertyId>,
    /// The runs that were saved since the last shrinking, each with its index in `all`.
    pub(super) unshrunk: Vec<(usize, Violating<M>)>,
}

/// The first violation of a run, and the one that its file expects.
pub(super) type Way = [Symptom; 2];

struct One<M: Checked> {
    listed: NightlyFinding,
    symptoms: Symptoms,
    file: Option<PathBuf>,
    /// The kind of violation that its file expects.
    kind: String,
    shrunk: Option<(Way, Arc<Example<M>>)>,
}

/// A run with a violation.
#[derive(Clone)]
pub(super) struct Violating<M: Checked> {
    pub(super) symptom: Symptom,
    pub(super) case: Case<M>,
    pub(super) found: Option<Found>,
    pub(super) stage: String,
}

impl<M: Checked> Violating<M> {
    /// A run for each of the `failures` of a scenario.
    pub(super) fn all(
        (scenario, failures): (&Scenario<M>, &[Failure]),
        found: Option<Found>,
        stage: &str,
    ) -> Vec<Self> {
        let symptom = |failure| Symptom::of(failure, &failures[0]);
        failures.iter().map(|it| Self::new(symptom(it), (scenario, it), found, stage)).collect()
    }

    pub(super) fn new(
        symptom: Symptom,
        (scenario, failure): (&Scenario<M>, &Failure),
        found: Option<Found>,
        stage: &str,
    ) -> Self {
        let operations = scenario.operations.iter().take(failure.operation).cloned().collect();
        let case = Case { scenario: scenario.with(operations), failure: failure.clone() };
        Self { symptom, case, found, stage: stage.into() }
    }
}

impl<M: Checked> Default for Saved<M> {
    fn default() -> Self {
        let (all, claimed, announced, unshrunk) = Default::default();
        Self { all, claimed, announced, unshrunk }
    }
}

impl<M: Checked> Saved<M> {
    pub(super) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Whether a symptom lacks a scenario.
    pub(super) fn lacks(&self, symptom: &Symptom) -> bool {
        let as_first = Symptom { is_later: false, ..symptom.clone() };
        !self.claimed.contains(&as_first) && !self.claimed.contains(symptom)
    }

    /// The same; if so, the caller must save or report one.
    pub(super) fn claim(&mut self, symptom: &Symptom) -> bool {
        self.lacks(symptom) && self.claimed.insert(symptom.clone())
    }

    /// Counts further runs with a kind of violation.
    pub(super) fn count(&mut self, target: Target, runs: u64) {
        let kind = Symptoms::kind(target.property.name(), target.kind);
        if let Some(one) = self.all.iter_mut().find(|it| it.kind == kind) {
            one.listed.count = one.listed.count.saturating_add(runs);
        }
    }

    /// The shrunk runs, each with its file.
    pub(super) fn examples(&self) -> impl Iterator<Item = (&Option<PathBuf>, &Arc<Example<M>>)> {
        self.all.iter().filter_map(|one| Some((&one.file, &one.shrunk.as_ref()?.1)))
    }

    /// The findings for the summary. A run with several rules counts for the one that names only one of them.
    pub(super) fn listed(&self) -> Vec<(NightlyFinding, Symptoms)> {
        let (shrunk, unshrunk): (Vec<_>, Vec<_>) =
            self.all.iter().partition(|it| it.shrunk.is_some());
        let examples: Vec<_> = self.examples().map(|(_, example)| &**example).collect();
        let shrunk = representatives(&examples)
            .into_iter()
            .zip(&shrunk)
            .map(|(other, &one)| (shrunk[other], one));
        let all = shrunk.chain(unshrunk.into_iter().map(|one| (one, one)));
        all.map(|(shown, one)| {
            let (count, kinds) = (one.listed.count, [one.kind.clone()].into());
            (
                NightlyFinding { count, ..shown.listed.clone() },
                Symptoms { kinds, ..shown.symptoms.clone() },
            )
        })
        .collect()
    }
}

impl<M: Checked> Journal<'_, M> {
    /// Saves those of the runs that show something new, as they are. Announces the first file of each invariant.
    pub(super) fn save_new(&self, mut runs: Vec<Violating<M>>) {
        runs.retain(|run| self.state().saved.claim(&run.symptom));
        // A replay may never end, so all are saved before any is replayed.
        let saved: Vec<_> = runs.into_iter().filter_map(|run| self.save_unshrunk(run)).collect();
        for (finding, file) in saved {
            if let Err(error) = finding.replayable_json() {
                self.cannot_write(&file, &error);
            } else if self.state().saved.announced.insert(finding.property) {
                (self.project.on_saved)(finding.property.name(), &file);
            }
        }
    }

    fn save_unshrunk(&self, run: Violating<M>) -> Option<(Finding<M>, PathBuf)> {
        let finding = Finding::new(&run.case, run.found);
        let (kind, key) = (kind_of(&finding), format!("{:?}", run.symptom));
        let file = self.write(Ok(finding.file.to_json()), None, (&kind, &key));
        let (listed, symptoms) =
            NightlyFinding::unshrunk(&finding, &run.case.failure, file.as_deref(), &run.stage);
        self.change(|State { saved, .. }| {
            saved.unshrunk.push((saved.all.len(), run));
            saved.all.push(One { listed, symptoms, file: file.clone(), kind, shrunk: None });
        });
        Some((finding, file?))
    }

    /// The model with the rules that prevent the saved runs.
    pub(super) fn corrected(&self, model: &M) -> Option<M> {
        self.with_examples(|known| corrected(model, known))
    }

    /// Calls `look` without the lock, so it may run the model.
    pub(super) fn with_examples<T>(&self, look: impl FnOnce(&[&Example<M>]) -> T) -> T {
        let all: Vec<_> = self.state().saved.examples().map(|(_, it)| Arc::clone(it)).collect();
        look(&all.iter().map(|it| &**it).collect::<Vec<_>>())
    }

    /// Saves an example with a new signature, or puts it in place of a longer one that fails in the same way.
    pub(super) fn keep(&self, way: Way, example: &Arc<Example<M>>, stage: &str) {
        // A mixed run may count for another cause, so it cannot stand for a plain one.
        let is_alike = |it: &Example<M>| {
            it.signature == example.signature && (example.is_mixed() || !it.is_mixed())
        };
        let is_longer = |one: &One<M>| {
            one.shrunk.as_ref().is_some_and(|(its_way, it)| {
                (its_way, &it.signature, it.is_mixed())
                    == (&way, &example.signature, example.is_mixed())
                    && length(&it.finding) > length(&example.finding)
            })
        };
        let longer = self.state().saved.all.iter().position(is_longer);
        let is_new = |known: &[&Example<M>]| {
            !known.iter().any(|it| is_alike(it)) && example.explained_by(known).is_none()
        };
        if longer.is_some() || self.with_examples(is_new) {
            self.put(longer, way, example, stage);
        }
    }

    /// Saves an example in place of the run with this index, or as a further one.
    pub(super) fn put(
        &self,
        index: Option<usize>,
        way: Way,
        example: &Arc<Example<M>>,
        stage: &str,
    ) {
        let earlier = index.and_then(|index| self.state().saved.all[index].file.clone());
        // If the shrunk run cannot be written, the file keeps the longer one.
        let (json, kind) = (example.finding.replayable_json(), kind_of(&example.finding));
        let file = self.write(json, earlier.clone(), (&kind, &example.signature)).or(earlier);
        let mut one = One {
            listed: NightlyFinding::of_example(example, file.as_deref(), stage),
            symptoms: example.symptoms.clone(),
            file,
            kind,
            shrunk: Some((way, Arc::clone(example))),
        };
        self.change(|state| match index {
            Some(index) => {
                one.listed.count = state.saved.all[index].listed.count;
                state.saved.all[index] = one;
            }
            None => state.saved.all.push(one),
        });
    }

    /// Writes a scenario in place of `earlier`, or to a new file. Its name stays, so it depends on `key`, not on the run.
    fn write(
        &self,
        json: std::io::Result<String>,
        earlier: Option<PathBuf>,
        (kind, key): (&str, &str),
    ) -> Option<PathBuf> {
        let (plan, folder) = (self.plan, self.plan.out.join("findings"));
        let digest = xxh3_64(format!("{key} {} {}", plan.seed, plan.shard.0).as_bytes()) as u32;
        let is_plain = |letter: char| letter.is_alphanumeric() || "-_.".contains(letter);
        let stem = format!("{}-{digest:08x}", kind.replace(|it| !is_plain(it), "-"));
        let written = json.and_then(|json| match earlier {
            Some(file) => replace(&file, json.as_bytes()).map(|()| file),
            None => save_beside(&folder, &stem, ".json", json.as_bytes()),
        });
        written.inspect_err(|error| self.cannot_write(&folder, error)).ok()
    }
}

pub(super) fn length<M: Checked>(finding: &Finding<M>) -> usize {
    finding.file.scenario.operations.len()
}

fn kind_of<M: Checked>(finding: &Finding<M>) -> String {
    Symptoms::kind(finding.property.name(), finding.kind)
}

/// `None` if the violation does not recur.
pub(super) fn way_of<M: Checked>(finding: &Finding<M>) -> Option<Way> {
    let verdict = finding.file.scenario.verdict();
    let (first, own) = (verdict.failures.first()?, verdict.failure_of(finding.property)?);
    let own = Symptom::of(own, first);
    Some([if own.is_later { Symptom::of(first, first) } else { own.clone() }, own])
}
