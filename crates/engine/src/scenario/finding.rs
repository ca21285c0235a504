//! Findings: shrunk scenarios, saved under unique names.

use crate::model::Checked;
use crate::run::Failure;
use crate::scenario::{Found, ScenarioFile};
use crate::search::shrink::Case;
use highwater_base::files::save_beside;
use highwater_base::stop;
use highwater_types::PropertyId;
use std::io::Error;
use std::path::{Path, PathBuf};
use xxhash_rust::xxh3::xxh3_64;

/// The error for a finding whose file would not reproduce it.
const LOST: &str = "the file would replay differently: the model writes an operation or a parameter incompletely, or \
 reads it back differently";

/// A shrunk counterexample.
#[derive(Clone, Debug)]
pub struct Finding<M: Checked> {
    /// Names the finding: property, kind of violation, and a digest of the kinds of operations.
    pub signature: String,
    /// The violated property.
    pub property: PropertyId,
    /// The kind of violation within the property.
    pub kind: &'static str,
    /// The scenario and its expected result.
    pub file: ScenarioFile<M>,
}

impl<M: Checked> Finding<M> {
    /// The finding that `case` shows.
    pub fn new(case: &Case<M>, found: Option<Found>) -> Self {
        let file = ScenarioFile { found, ..ScenarioFile::new(case.scenario.clone()) };
        Self::of(file, &case.failure)
    }

    /// The finding for a scenario that fails like this.
    pub fn of(file: ScenarioFile<M>, failure: &Failure) -> Self {
        let file = file.expecting(failure);
        let signature = signature_of(&file.kinds(), failure);
        let kind = failure.violation.evidence.kind();
        Self { signature, property: failure.property(), kind, file }
    }

    /// Property and kind of violation, independent of the operations.
    pub fn kind_of_violation(&self) -> String {
        format!("{}-{}", self.property.name(), self.kind)
    }

    /// The name of the finding's file: its signature, and a digest of its content, so that no two
    /// findings ever share a name.
    pub fn file_name(&self) -> String {
        format!("{}.json", self.file_stem())
    }

    /// The file name without its extension.
    pub fn file_stem(&self) -> String {
        let digest = xxh3_64(self.file.to_json().as_bytes()) >> 48;
        format!("{}-{digest:04x}", self.signature)
    }

    /// Writes the finding into `folder` and returns the file. An existing file with other content is never overwritten;
    /// the new name gets a number instead.
    ///
    /// # Errors
    /// If the folder cannot be created or written, or if the file would not have the same result when read again.
    pub fn save(&self, folder: &Path) -> std::io::Result<PathBuf> {
        save_beside(folder, &self.file_stem(), ".json", self.replayable_json()?.as_bytes())
    }

    /// The content of its file.
    ///
    /// # Errors
    /// If the file would not have the same result when read again.
    #[doc(hidden)]
    pub fn replayable_json(&self) -> std::io::Result<String> {
        let json = self.file.to_json();
        match ScenarioFile::parse(&self.file.scenario.model, Path::new("it"), json.as_bytes()) {
            Err(error) => Err(Error::other(format!("{LOST}: {error}"))),
            Ok(read)
                if stop::attempt_with_overtime(|| read.judge() == Some(true)) == Some(false) =>
            {
                Err(Error::other(LOST))
            }
            Ok(_) => Ok(json),
        }
    }
}

/// Property, kind of violation, and a digest of the kinds of operations in order.
fn signature_of(kinds: &[&'static str], failure: &Failure) -> String {
    let kind = failure.violation.evidence.kind();
    let digest = xxh3_64(kinds.join(" ").as_bytes()) >> 48;
    // The signature is part of file names.
    let is_plain = |letter: char| letter.is_alphanumeric() || "-_.".contains(letter);
    let name = failure.property().name().replace(|letter| !is_plain(letter), "-");
    format!("{name}-{kind}-{digest:04x}")
}
