//! Keeps the violations of a search on disk, from when they are seen until their shrunk runs are saved.

use crate::lab::output::error;
use crate::report::{Finding, unshrunk};
use highwater_base::files::save_beside;
use highwater_base::parallel::lock;
use highwater_engine::model::Checked;
use highwater_engine::scenario::Found;
use highwater_engine::search::shrink::Target;
use highwater_engine::search::{Groups, Source};
use highwater_engine::watch::{Sighting, Sightings};
use highwater_types::PropertyId;
use indicatif::ProgressBar;
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Mutex;

pub(super) struct UnshrunkRuns {
    pub(super) sightings: Sightings,
    out: PathBuf,
    seed: u64,
    is_json: bool,
    /// Begins the names of the files. Processes may share a folder, and each removes only its own.
    prefix: String,
    /// The kinds of violations whose run is saved, or being saved.
    claimed: Mutex<BTreeSet<(PropertyId, &'static str)>>,
    files: Mutex<Vec<PathBuf>>,
}

impl UnshrunkRuns {
    pub(super) fn new(search: &super::Search) -> Self {
        let prefix = match search.team.process() {
            0 => "unshrunk".into(),
            process => format!("unshrunk-process-{process}"),
        };
        let (sightings, claimed, files) = Default::default();
        let (out, seed, is_json) = (search.out.clone(), search.seed, search.json);
        Self { sightings, out, seed, is_json, prefix, claimed, files }
    }

    /// Saves a run of each new kind of violation, and announces the very first.
    pub(super) fn save<M: Checked>(&self, source: &dyn Source<M>, bar: &ProgressBar) {
        let new =
            self.sightings.filtered(&|it| !lock(&self.claimed).contains(&(it.property, it.kind)));
        for (symptom, sighting) in new {
            let Some(case) = unshrunk::drawn(source, self.seed, &sighting) else { continue };
            // Not sooner: if drawing blocks, another thread must save the run.
            if !lock(&self.claimed).insert((symptom.property, symptom.kind)) {
                continue;
            }
            let finding =
                Finding::new(&case, Some(Found { seed: self.seed, sequence: sighting.sequence }));
            let (stem, json) =
                (format!("{}-{}", self.prefix, finding.file_stem()), finding.file.to_json());
            // The end of the search reports a folder that cannot be written.
            let Ok(file) = save_beside(&self.out, &stem, ".json", json.as_bytes()) else {
                continue;
            };
            let mut files = lock(&self.files);
            // Scripts may read both streams of a quick search as JSON.
            if files.is_empty() && (!self.is_json || source.is_slow()) {
                let words = unshrunk::announcement(finding.property.name(), &file);
                bar.suspend(|| error(&format!("{words} until it is shrunk")));
            }
            files.push(file);
        }
    }

    /// Removes the saved runs.
    pub(super) fn remove(&self) {
        lock(&self.files).drain(..).for_each(|file| _ = std::fs::remove_file(file));
    }

    /// Adds the violations that `groups` lacks, because their round has not ended.
    pub(super) fn add_to(&self, groups: &mut Groups) {
        for (_, Sighting { sequence, failure }) in self.sightings.filtered(&|_| true) {
            if groups.iter().all(|(it, _)| it != Target::of(&failure)) {
                groups.count(sequence, &[failure]);
            }
        }
    }

    /// Whether this sequence has shown a violation.
    pub(super) fn has_sequence(&self, sequence: u64) -> bool {
        self.sightings.filtered(&|_| true).iter().any(|(_, it)| it.sequence == sequence)
    }

    /// The sighting of a violation in this sequence.
    pub(super) fn of(&self, target: Target, sequence: u64) -> Option<Sighting> {
        let mut all = self.sightings.filtered(&|_| true).into_iter().map(|it| it.1);
        all.find(|it| (Target::of(&it.failure), it.sequence) == (target, sequence))
    }
}
