//! Selects the best copy of the controller's log, and the snapshot from which to read it.

use super::registry::Registry;
use crate::folder::{Folder, METADATA_LOG};
use crate::log::{Log, last_batch};
use highwater_base::sort;
use serde_json::Value;
use std::cmp::Reverse;
use std::io;
use std::path::{Path, PathBuf};

struct Copy {
    path: PathBuf,
    start: i64,
    /// The last epoch, and the end offset.
    end: (i32, i64),
    snapshots: Vec<Snapshot>,
}

/// A snapshot of the controller's state. It replaces all records below its end.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Snapshot {
    pub(crate) end: i64,
    epoch: i32,
    path: PathBuf,
}

/// Reads the best copy of the controller's log in these folders, starting with a snapshot if necessary.
///
/// The best copy ends with the highest epoch and, if several do, at the highest offset, as in an election of Raft. Its
/// size is irrelevant, because the start of a log is deleted after a snapshot.
///
/// # Errors
/// If a file cannot be read.
pub(crate) fn read(folders: &[Folder]) -> io::Result<Option<Registry>> {
    let paths = folders.iter().map(|folder| folder.path.join(METADATA_LOG));
    let copies: Result<Vec<_>, _> = paths.filter(|path| path.is_dir()).map(Copy::open).collect();
    let copies = copies?;
    let best = copies.iter().max_by_key(|copy| (copy.end, Reverse(copy.start)));
    let Some(best) = best else { return Ok(None) };
    let voters: Vec<_> = copies.iter().flat_map(|copy| voters(&copy.path)).collect();
    let is_voter = |folder: &Folder| folder.node.is_some_and(|node| voters.contains(&node));
    let mut registry = Registry::default();
    registry.is_complete = best.start == 0;
    registry.is_of_voter = voters.is_empty() || folders.iter().any(is_voter);
    let mut known = 0;
    if best.start > 0 {
        // Any copy's snapshot will do, because its records are committed. The earliest leaves the longest history.
        let own = best.snapshots.iter();
        let all = own.chain(copies.iter().flat_map(|copy| &copy.snapshots));
        let fit = all.filter(|snapshot| (best.start..=best.end.1).contains(&snapshot.end));
        if let Some(snapshot) = fit.min_by_key(|snapshot| snapshot.end) {
            registry.follow_snapshot(&mut Log::of_file(&snapshot.path), snapshot.end)?;
            known = snapshot.end;
        } else {
            registry.note_gap(
                best.start,
                "there is no snapshot of earlier metadata, so partitions are known from their next full record on",
            );
            known = best.start;
        }
    }
    registry.follow(&mut Log::open(&best.path, "")?, known)?;
    Ok(Some(registry))
}

impl Copy {
    fn open(path: PathBuf) -> io::Result<Self> {
        let snapshots = snapshots(&path)?;
        let start = Log::open(&path, "")?.start().unwrap_or_default();
        let of_log = last_batch(&path)?.map(|batch| {
            (batch.leader_epoch.unwrap_or_default(), batch.last_offset.saturating_add(1))
        });
        let of_snapshot = snapshots.last().map(|snapshot| (snapshot.epoch, snapshot.end));
        let end = of_log.max(of_snapshot).unwrap_or_default();
        Ok(Self { path, start, end, snapshots })
    }
}

/// The snapshots in a folder, the newest last.
pub(crate) fn snapshots(folder: &Path) -> io::Result<Vec<Snapshot>> {
    let snapshot = |path: PathBuf| {
        let name = path.file_name()?.to_str()?.strip_suffix(".checkpoint")?;
        let (end, epoch) = name.split_once('-')?;
        let (end, epoch) = (end.parse().ok()?, epoch.parse().ok()?);
        Some(Snapshot { end, epoch, path })
    };
    let files = std::fs::read_dir(folder)?.collect::<Result<Vec<_>, _>>()?;
    let mut snapshots: Vec<_> = files.iter().filter_map(|file| snapshot(file.path())).collect();
    sort::ascending(&mut snapshots);
    Ok(snapshots)
}

/// The voters according to a copy. Only they store every committed record.
fn voters(folder: &Path) -> Vec<i32> {
    let text = std::fs::read_to_string(folder.join("quorum-state")).unwrap_or_default();
    let state: Value = serde_json::from_str(&text).unwrap_or_default();
    let voters = state["currentVoters"].as_array().into_iter().flatten();
    let voters = voters.map(|voter| &voter["voterId"]).chain([&state["leaderId"]]);
    let voters = voters.filter_map(|voter| i32::try_from(voter.as_i64()?).ok());
    voters.filter(|voter| *voter >= 0).collect()
}
