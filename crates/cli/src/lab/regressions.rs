//! Tests in one line: a search, and the replay of saved scenarios.

use crate::check;
use crate::lab::Lab;
use crate::report::{coverage_json, not_covered};
use highwater_base::files::files_in;
use highwater_engine::model::{Checked, Model};
use highwater_engine::search::SequenceOptions;
use highwater_render::{Picture, TEXT_WIDTH};
use std::path::Path;

impl Lab {
    /// Searches every model with this number of sequences, like the command `search --require-coverage`. A violation is
    /// shrunk, and saved in `folder` as a scenario file.
    ///
    /// # Panics
    /// If a property is violated or was never tested, if no operation was applied or every run reached a limit, if a
    /// model is faulty, or if there is no model.
    #[track_caller]
    pub fn check_search(&self, sequences: u64, folder: impl AsRef<Path>) {
        assert!(!self.guests.is_empty(), "there is no model; register one with `Lab::model`");
        for registered in &self.guests {
            let model = &registered.model;
            check::require_usable(model);
            let (source, lengths) =
                registered.sequences.source_of_usual_length(model, &SequenceOptions::default());
            let tally = match check::search(model, &source, sequences, Some(folder.as_ref())) {
                Ok(tally) => tally,
                Err(failure) => panic!("{failure}"),
            };
            let (title, min, max) = (model.title(), lengths.start(), lengths.end());
            assert!(!model.usual().is_empty(), "{title} has no property to check");
            assert!(tally.halted < tally.sequences, "a limit of {title} ended every sequence");
            let untested = not_covered(&coverage_json(model, &tally, model.usual()));
            assert!(
                untested.is_empty(),
                "{title}: NOT TESTED in {sequences} sequences, lengths {min} to {max}: {}",
                untested.join(", ")
            );
        }
    }

    /// Replays every scenario file of a folder, for a regression test in one line.
    ///
    /// # Panics
    /// If a run does not end as its file expects, if a file cannot be read, or if the folder has no scenario file.
    pub fn check_folder(&self, folder: impl AsRef<Path>) {
        let folder = folder.as_ref();
        let files = files_in(folder);
        let files = files.unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
        let is_scenario =
            |file: &&std::path::PathBuf| file.extension().is_some_and(|it| it == "json");
        let (mut number, mut wrong) = (0, String::new());
        for file in files.iter().filter(is_scenario) {
            let scenario = self.read(file).unwrap_or_else(|error| panic!("{error}"));
            let picture = Picture::of(&scenario);
            number += 1;
            if picture.is_as_expected() != Some(true) {
                wrong.push_str(&format!("\n{}\n{}", file.display(), picture.text(TEXT_WIDTH)));
            }
        }
        assert!(wrong.is_empty(), "not as expected:\n{wrong}");
        assert!(number > 0, "{}: there is no scenario file", folder.display());
    }
}
