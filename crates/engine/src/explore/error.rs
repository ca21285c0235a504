//! Errors of an exploration.

use crate::explore::checkpoint::CheckpointError;
use crate::workers::{Different, Lost};

/// Why an exploration has no result.
#[derive(Debug, thiserror::Error)]
pub enum Trouble {
    /// Its folder cannot be used.
    #[error(transparent)]
    Folder(#[from] CheckpointError),
    /// Another worker has a different task.
    #[error(transparent)]
    Different(#[from] Different),
    /// Another worker has failed.
    #[error(transparent)]
    Team(#[from] Lost),
}

pub(super) type Result<T> = std::result::Result<T, Trouble>;
