//! Regression tests from a folder of scenario files.

use crate::files::files_in;
use crate::lab::Lab;
use crate::picture::{Picture, TEXT_WIDTH};
use std::path::Path;

impl Lab {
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
