//! The progress of an exploration, as saved in its folder.

use crate::explore::checkpoint::Result;
use crate::explore::disk::blocks::Block;
use crate::explore::disk::runs::RunEntry;
use crate::explore::disk::saved;
use crate::explore::origin::Origin;
use serde::{Deserialize, Serialize};
use std::path::Path;

/// Number of a worker, and number of workers.
pub(in crate::explore) type Share = (usize, usize);

/// The progress of an exploration.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(in crate::explore) struct Progress {
    /// Number of complete levels.
    pub(in crate::explore) levels: usize,
    #[serde(rename = "ways")]
    pub(in crate::explore) disk_tree: Block,
    pub(super) runs: Vec<RunEntry>,
    /// The worker whose fingerprints are in `runs`.
    pub(in crate::explore) share: Share,
    /// Number of states on disk, of all workers together. These are the states that were found first.
    pub(in crate::explore) spilled: u64,
    /// Notes of the caller, returned unchanged.
    pub(in crate::explore) notes: String,
    /// The fingerprint of the first initial state when the runs were written. A build that computes a different
    /// fingerprint cannot use the runs. Folders of early versions store this fingerprint only in their [`Origin`].
    #[serde(default)]
    pub(in crate::explore) initial: String,
}

impl Progress {
    /// Returns the progress that was saved last in a folder of this `origin`. `None` if there is none.
    pub(in crate::explore) fn read(folder: &Path, origin: &Origin) -> Result<Option<Self>> {
        let there: Option<Self> = saved::load(folder, origin.digest())?;
        Ok(there.map(|there| {
            let is_early = there.initial.is_empty();
            let initial = if is_early { origin.initial().to_owned() } else { there.initial };
            Self { initial, ..there }
        }))
    }

    /// Replaces the saved progress.
    pub(in crate::explore) fn write(&self, folder: &Path, digest: u64) -> Result<()> {
        saved::save(folder, digest, self)
    }

    /// Removes the runs, because their content will be computed again.
    pub(in crate::explore) fn without_runs(self, share: Share, initial: &str) -> Self {
        Self { runs: Vec::new(), spilled: 0, share, initial: initial.to_owned(), ..self }
    }

    /// The same tree, with the runs of another folder.
    pub(in crate::explore) fn with_runs_of(self, other: Self) -> Self {
        Self { runs: other.runs, spilled: other.spilled, share: other.share, ..self }
    }
}
