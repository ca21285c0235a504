//! Saves each violation as soon as it is seen, and replaces it once it is shrunk.

use super::journal::{Journal, State};
use super::saved::{FailingRun, FailureMode, SavedRun, length};
use super::sighted::Search;
use crate::report::{Example, Finding, NightlyFinding, Symptoms, corrected};
use highwater_base::files::{replace, save_beside};
use highwater_engine::model::Checked;
use std::path::PathBuf;
use std::sync::Arc;
use xxhash_rust::xxh3::xxh3_64;

impl<M: Checked> Journal<'_, M> {
    /// Saves the runs of a search that show something new.
    pub(super) fn save_sighted(&self, search: &Search<M>) {
        let mut runs = Vec::new();
        for (symptom, sighting) in search.sightings.filtered(&|it| self.state().saved.lacks(it)) {
            let run = search.violating(&symptom, &sighting);
            if run.is_none() && self.state().saved.claim(&symptom) {
                let found = Some(search.found(sighting.sequence));
                self.note(NightlyFinding::nondeterminism(symptom.property, found, &search.stage));
            }
            runs.extend(run);
        }
        self.save_new(runs);
    }

    /// Saves those of the runs that show something new, as they are. Announces the first file of each invariant.
    pub(super) fn save_new(&self, mut runs: Vec<FailingRun<M>>) {
        runs.retain(|run| self.state().saved.claim(&run.symptom));
        // A replay may never end, so all are saved before any is replayed.
        let saved: Vec<_> = runs.into_iter().filter_map(|run| self.save_unshrunk(run)).collect();
        for (finding, file) in saved {
            if let Err(error) = finding.replayable_json() {
                self.cannot_write(&file, &error);
            } else if self.state().saved.announced.insert(finding.property) {
                (self.plan.on_saved)(finding.property.name(), &file);
            }
        }
    }

    fn save_unshrunk(&self, run: FailingRun<M>) -> Option<(Finding<M>, PathBuf)> {
        let finding = Finding::new(&run.case, run.found);
        let (kind, key) = (kind_of(&finding), format!("{:?}", run.symptom));
        let file = self.write(Ok(finding.file.to_json()), None, (&kind, &key));
        let (listed, symptoms) =
            NightlyFinding::unshrunk(&finding, &run.case.failure, file.as_deref(), &run.stage);
        self.change(|State { saved, .. }| {
            saved.unshrunk.push((saved.all.len(), run));
            saved.all.push(SavedRun { listed, symptoms, file: file.clone(), kind, shrunk: None });
        });
        Some((finding, file?))
    }

    /// Saves a shorter run in place of the one with this index, if no time is left to explain it.
    pub(super) fn put_unexplained(&self, index: usize, run: &FailingRun<M>) {
        let (finding, earlier) =
            (Finding::new(&run.case, run.found), self.state().saved.all[index].file.clone());
        let Some(file) =
            earlier.filter(|it| replace(it, finding.file.to_json().as_bytes()).is_ok())
        else {
            return;
        };
        let (listed, _) =
            NightlyFinding::unshrunk(&finding, &run.case.failure, Some(&file), &run.stage);
        self.change(|State { saved, .. }| {
            saved.all[index].listed =
                NightlyFinding { count: saved.all[index].listed.count, ..listed };
        });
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
    pub(super) fn keep(&self, mode: FailureMode, example: &Arc<Example<M>>, stage: &str) {
        // A mixed run may count for another cause, so it cannot stand for a plain one.
        let is_alike = |it: &Example<M>| {
            it.signature == example.signature && (example.is_mixed() || !it.is_mixed())
        };
        let is_longer = |one: &SavedRun<M>| {
            one.shrunk.as_ref().is_some_and(|(its_mode, it)| {
                (its_mode, &it.signature, it.is_mixed())
                    == (&mode, &example.signature, example.is_mixed())
                    && length(&it.finding) > length(&example.finding)
            })
        };
        let longer = self.state().saved.all.iter().position(is_longer);
        let is_new = |known: &[&Example<M>]| {
            !known.iter().any(|it| is_alike(it)) && example.explained_by(known).is_none()
        };
        if longer.is_some() || self.with_examples(is_new) {
            self.put(longer, mode, example, stage);
        }
    }

    /// Saves an example in place of the run with this index, or as a further one.
    pub(super) fn put(
        &self,
        index: Option<usize>,
        mode: FailureMode,
        example: &Arc<Example<M>>,
        stage: &str,
    ) {
        let earlier = index.and_then(|index| self.state().saved.all[index].file.clone());
        // If the shrunk run cannot be written, the file keeps the longer one.
        let (json, kind) = (example.finding.replayable_json(), kind_of(&example.finding));
        let file = self.write(json, earlier.clone(), (&kind, &example.signature)).or(earlier);
        let mut one = SavedRun {
            listed: NightlyFinding::of_example(example, file.as_deref(), stage),
            symptoms: example.symptoms.clone(),
            file,
            kind,
            shrunk: Some((mode, Arc::clone(example))),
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

fn kind_of<M: Checked>(finding: &Finding<M>) -> String {
    Symptoms::kind(finding.property.name(), finding.kind)
}
