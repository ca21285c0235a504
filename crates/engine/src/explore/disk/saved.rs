//! The file with the saved progress. It is replaced atomically, so it is always complete.

use crate::explore::checkpoint::{CheckpointError, Result};
use highwater_base::files::{replace_durably, sync_name};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::path::Path;
use xxhash_rust::xxh3::xxh3_64_with_seed;

const FILE: &str = "progress";

/// Replaces the saved `progress`. `digest` identifies the exploration.
pub(super) fn save(folder: &Path, digest: u64, progress: &impl Serialize) -> Result<()> {
    let mut content = serde_json::to_vec(progress).expect("progress serializes to JSON");
    content.extend(xxh3_64_with_seed(&content, digest).to_le_bytes());
    let file = folder.join(FILE);
    replace_durably(&file, &content).map_err(|error| CheckpointError::write_failed(&file, &error))
}

/// Loads the last saved content. `None` if there is none.
pub(super) fn load<P: DeserializeOwned>(folder: &Path, digest: u64) -> Result<Option<P>> {
    let file = folder.join(FILE);
    if !file.exists() {
        return Ok(None);
    }
    // Its writer may have been killed before the folder was synced. Resuming deletes files that the previous progress
    // needs, so that one must not come back.
    sync_name(&file).map_err(|error| CheckpointError::write_failed(&file, &error))?;
    let content =
        std::fs::read(&file).map_err(|error| CheckpointError::read_failed(&file, &error))?;
    checked(&content, digest).ok_or_else(|| CheckpointError::damaged(&file)).map(Some)
}

/// Returns the content if its checksum and digest are right.
fn checked<P: DeserializeOwned>(content: &[u8], digest: u64) -> Option<P> {
    let (content, checksum) = content.split_last_chunk()?;
    let is_match = xxh3_64_with_seed(content, digest) == u64::from_le_bytes(*checksum);
    is_match.then(|| serde_json::from_slice(content).ok())?
}
