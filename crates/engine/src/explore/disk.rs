//! The folder of an exploration: visited states that do not fit into memory, and everything needed to resume.
//!
//! - `exploration.json` describes the exploration.
//! - `ways` is the tree of shortest paths, level by level.
//! - `run-00000` and so on are *runs*: sorted files of visited fingerprints. A run is written when memory is full. The
//!   table in memory then starts empty, and states that it does not contain are looked up in all runs together.
//! - `progress` is replaced atomically after each level. On resuming, the other files are cut to the length that it
//!   names.
//!
//! All runs together hold the states that were found first. On resuming, the fingerprints of later states are computed
//! again from their paths.

mod blocks;
mod journal;
mod merge;
mod packed;
mod progress;
mod run;
mod runs;
mod saved;
mod tree;
mod wanted;

pub(crate) use journal::Journal;
pub(super) use merge::merge;
pub(super) use progress::{Progress, Share};
pub(super) use runs::Runs;
pub(super) use tree::DiskTree;
pub(super) use wanted::Wanted;

use crate::explore::checkpoint::{CheckpointError, Result};
use crate::explore::origin::Origin;
use run::Kind;
use std::path::{Path, PathBuf};

/// The open folder of an exploration, without its tree.
#[derive(Debug)]
pub(super) struct Disk {
    folder: PathBuf,
    digest: u64,
    pub(super) runs: Runs,
    /// The worker whose fingerprints the runs hold.
    share: Share,
    /// Number of states on disk, of all workers together. These are the states that were found first.
    pub(super) spilled: u64,
    /// The fingerprint of the first initial state.
    initial: String,
}

impl Disk {
    /// Begins in a folder without an exploration. `bits` is the length of a fingerprint, and `initial` the fingerprint
    /// of the first initial state.
    pub(super) fn create(
        folder: &Path,
        origin: &Origin,
        bits: u32,
        share: Share,
        initial: &str,
    ) -> Result<(Self, DiskTree)> {
        let digest = origin.digest();
        let disk_tree = DiskTree::create(folder.join("ways"), digest)?;
        let runs = Runs::open(folder, Kind { bits, digest }, &[])?;
        let folder = folder.to_owned();
        let initial = initial.to_owned();
        Ok((Self { folder, digest, runs, share, spilled: 0, initial }, disk_tree))
    }

    /// Resumes in a folder, and returns the last saved notes. `None` if nothing was saved.
    pub(super) fn open(
        folder: &Path,
        origin: &Origin,
        bits: u32,
        share: Share,
        initial: &str,
    ) -> Result<Option<(Self, DiskTree, String)>> {
        let Some(mut progress) = Progress::read(folder, origin)? else { return Ok(None) };
        let digest = origin.digest();
        if progress.share != share || progress.initial != initial {
            // Runs of other workers, or of a build that encoded states differently, are useless here.
            progress = progress.without_runs(share, initial);
            progress.write(folder, digest)?;
        }
        let Progress { disk_tree, runs, notes, spilled, initial, .. } = progress;
        let disk_tree = DiskTree::open(folder.join("ways"), digest, disk_tree)?;
        let runs = Runs::open(folder, Kind { bits, digest }, &runs)?;
        let is_alone = share == (0, 1);
        // Earlier builds counted too few if they wrote a run while resuming. Those states are simply rebuilt.
        if is_alone && runs.len() < spilled {
            return Err(CheckpointError::damaged(folder));
        }
        let folder = folder.to_owned();
        Ok(Some((Self { folder, digest, runs, share, spilled, initial }, disk_tree, notes)))
    }

    /// Saves the last level as complete, with `notes`.
    pub(super) fn save(&mut self, disk_tree: &mut DiskTree, notes: String) -> Result<()> {
        let Self { ref runs, share, spilled, .. } = *self;
        let levels = disk_tree.levels();
        let disk_tree = disk_tree.save()?;
        let runs = runs.named();
        let initial = self.initial.clone();
        let progress = Progress { levels, disk_tree, runs, share, spilled, notes, initial };
        progress.write(&self.folder, self.digest)?;
        self.runs.mark_saved()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explore::{Fingerprint, Table};

    #[test]
    fn runs_may_hold_more_states_than_were_counted_but_not_fewer() {
        for (spilled, opens) in [(0, true), (1, true), (2, false)] {
            let folder = tempfile::tempdir().unwrap();
            let origin = Origin::new(().into());
            let (mut disk, mut tree) =
                Disk::create(folder.path(), &origin, 64, (0, 1), "1").unwrap();
            let mut table = Table::new(64);
            table.insert(Fingerprint::from_words(1, 0, 64));
            disk.runs.add(&table, &[table.no_marks(0)]).unwrap();
            disk.spilled = spilled;
            disk.save(&mut tree, String::new()).unwrap();
            drop((disk, tree));
            assert_eq!(Disk::open(folder.path(), &origin, 64, (0, 1), "1").is_ok(), opens);
        }
    }
}
