//! A checkpoint folder for engines with their own traversal. It stores blocks of data and some notes, and is resumed
//! like the folder of an exploration.

use crate::explore::checkpoint::{Checkpoint, CheckpointError, Result};
use crate::explore::disk::blocks::{Block, BlockFile};
use crate::explore::disk::saved;
use crate::explore::identity::Identity;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// The folder, locked against other writers.
#[derive(Debug)]
pub(crate) struct Journal<N> {
    folder: PathBuf,
    digest: u64,
    file: BlockFile,
    progress: Progress<N>,
    is_of_this_program: bool,
}

/// The valid blocks of the file, and the notes.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Progress<N> {
    blocks: Vec<Block>,
    notes: N,
}

impl<N: Default + Serialize + DeserializeOwned> Journal<N> {
    /// Starts in the folder of a checkpoint, or resumes its content.
    pub(crate) fn open(checkpoint: &Checkpoint, identity: &Identity) -> Result<Self> {
        let origin = checkpoint.open(identity)?;
        let folder = checkpoint.folder().to_owned();
        let digest = origin.digest();
        let progress: Progress<N> = saved::load(&folder, digest)?.unwrap_or_default();
        let path = folder.join("graph");
        let file = match progress.blocks.last() {
            Some(&last) => BlockFile::open(path, digest, last)?,
            None => BlockFile::create(path, digest)?,
        };
        let is_of_this_program = origin.is_of_this_program();
        Ok(Self { folder, digest, file, progress, is_of_this_program })
    }

    /// Whether another build wrote it, whose model may have been different.
    pub(crate) const fn is_of_another_program(&self) -> bool {
        !self.is_of_this_program
    }

    /// The error for a model whose behaviour has changed since the folder was written.
    pub(crate) fn changed(&self, difference: &str) -> CheckpointError {
        CheckpointError::changed(&self.folder, difference)
    }

    /// Passes all blocks to `take`, in order. `take` returns false if a block is invalid.
    pub(crate) fn read(&self, mut take: impl FnMut(&[u8]) -> bool) -> Result<()> {
        let mut content = Vec::new();
        for &block in &self.progress.blocks {
            self.file.read(block, &mut content)?;
            if !take(&content) {
                return Err(CheckpointError::damaged(self.file.path()));
            }
        }
        Ok(())
    }

    /// Appends a block durably.
    pub(crate) fn add(&mut self, content: &[u8]) -> Result<()> {
        let block = self.file.append(content)?;
        self.file.sync()?;
        self.progress.blocks.push(block);
        self.save()
    }

    pub(crate) const fn notes(&self) -> &N {
        &self.progress.notes
    }

    /// Changes the notes durably.
    pub(crate) fn note(&mut self, change: impl FnOnce(&mut N)) -> Result<()> {
        change(&mut self.progress.notes);
        self.save()
    }

    fn save(&self) -> Result<()> {
        saved::save(&self.folder, self.digest, &self.progress)
    }
}
