//! The folder of a resumable exploration: its origin and its errors.

use crate::explore::identity::Identity;
use crate::explore::origin::Origin;
use highwater_base::files::{create_folder_durably, replace_durably};
use std::io::{Error, ErrorKind};
use std::path::{Path, PathBuf};

const IDENTITY_FILE: &str = "exploration.json";

/// An error in the folder of an exploration: the file and the reason.
#[derive(Debug, thiserror::Error)]
#[error("{}: {reason}", .file.display())]
pub struct CheckpointError {
    /// The file or folder.
    pub file: PathBuf,
    /// The reason, and a remedy.
    pub reason: String,
    /// Whether the only problem is a full disk, so that the exploration can be resumed later.
    pub is_full: bool,
}

impl CheckpointError {
    pub(super) fn new(file: impl Into<PathBuf>, reason: impl std::fmt::Display) -> Self {
        Self { file: file.into(), reason: reason.to_string(), is_full: false }
    }

    /// The error for a file whose content differs from what was written.
    pub(super) fn damaged(file: &Path) -> Self {
        let reason =
            "damaged: its content changed after it was written; start again in another folder";
        Self::new(file, reason)
    }

    /// The error for a model whose behaviour has changed since the folder was written.
    pub(super) fn changed(folder: &Path, difference: &str) -> Self {
        let advice = "resume with the program that wrote it, or start again in another folder";
        let reason =
            format!("the model has changed since this was written: {difference}; {advice}");
        Self::new(folder, reason)
    }

    pub(super) fn read_failed(file: &Path, error: &Error) -> Self {
        Self::new(file, format!("cannot be read: {error}"))
    }

    pub(super) fn write_failed(file: &Path, error: &Error) -> Self {
        let full = [ErrorKind::StorageFull, ErrorKind::QuotaExceeded, ErrorKind::FileTooLarge];
        let is_full = full.contains(&error.kind());
        let folder = file.parent().unwrap_or(file).display();
        let advice = if is_full {
            format!("; free some space, and continue with --resume {folder}")
        } else {
            String::new()
        };
        Self { is_full, ..Self::new(file, format!("cannot be written: {error}{advice}")) }
    }
}

pub(super) type Result<T> = std::result::Result<T, CheckpointError>;

/// A folder for data that do not fit into memory, and for everything needed to resume after a kill.
#[derive(Clone, Debug)]
pub struct Checkpoint {
    folder: PathBuf,
    /// Whether to resume from existing content.
    resume: bool,
}

impl Checkpoint {
    /// Begins in a folder that contains no exploration. Creates the folder if needed.
    pub fn write(folder: impl Into<PathBuf>) -> Self {
        Self { folder: folder.into(), resume: false }
    }

    /// Resumes the exploration in a folder.
    pub fn resume(folder: impl Into<PathBuf>) -> Self {
        Self { folder: folder.into(), resume: true }
    }

    /// Whether the folder has content to resume or overwrite.
    pub fn is_there(&self) -> bool {
        self.folder.join(IDENTITY_FILE).exists()
    }

    /// Starts afresh instead of resuming if this folder has no content. With several workers, the content may be in
    /// another worker's folder only.
    pub(super) fn or_fresh(&self) -> Self {
        Self { resume: self.resume && self.is_there(), ..self.clone() }
    }

    pub(super) fn folder(&self) -> &Path {
        &self.folder
    }

    /// The exploration that the folder belongs to. `None` if the folder has none.
    ///
    /// # Errors
    /// If the file cannot be read, or is damaged.
    pub fn origin(&self) -> std::result::Result<Option<Origin>, CheckpointError> {
        self.is_there().then(|| self.read_origin()).transpose()
    }

    fn read_origin(&self) -> Result<Origin> {
        let file = self.folder.join(IDENTITY_FILE);
        Origin::read(&file).map_err(|reason| CheckpointError::new(&file, reason))
    }

    /// Checks that the folder belongs to this exploration, or is free for a new one.
    pub(super) fn open(&self, identity: &Identity) -> Result<Origin> {
        let file = self.folder.join(IDENTITY_FILE);
        if !self.resume {
            if let Some(there) = self.existing_file()? {
                let reason = if self.is_there() {
                    "there is a checkpoint already; continue it with --resume, or give another folder"
                } else {
                    "exists, and a checkpoint needs this name; move it, or give another folder"
                };
                return Err(CheckpointError::new(there, reason));
            }
            let origin = identity.origin();
            self.write_origin(&origin)?;
            return Ok(origin);
        }
        let origin = self.read_origin()?;
        match identity.difference(&origin) {
            Some(difference) => {
                let advice = "remove the conflicting options, or start again in another folder";
                let reason = format!("of another exploration: {difference}; {advice}");
                Err(CheckpointError::new(&file, reason))
            }
            None => Ok(origin),
        }
    }

    /// Writes the description of the exploration, which makes the folder resumable.
    pub(super) fn write_origin(&self, origin: &Origin) -> Result<()> {
        let file = self.folder.join(IDENTITY_FILE);
        let content = format!("{:#}", origin.to_json());
        create_folder_durably(&self.folder)
            .and_then(|()| replace_durably(&file, content.as_bytes()))
            .map_err(|error| CheckpointError::new(&file, format!("cannot be written: {error}")))
    }

    /// A file that an exploration would overwrite.
    fn existing_file(&self) -> Result<Option<PathBuf>> {
        if !self.folder.exists() {
            return Ok(None);
        }
        let files = highwater_base::files::files_in(&self.folder)
            .map_err(|error| CheckpointError::read_failed(&self.folder, &error))?;
        let is_taken = |file: &PathBuf| {
            let name = highwater_base::files::name_of(file);
            [IDENTITY_FILE, "progress", "ways", "graph"].contains(&&*name)
                || name.starts_with("run-")
        };
        Ok(files.into_iter().find(is_taken))
    }
}
