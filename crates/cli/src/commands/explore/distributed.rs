//! Explores with several workers.

use super::progress::Bar;
use super::{Explore, checkpoint_in};
use crate::lab::workers::connect::share_threads;
use crate::lab::{Failed, interrupt};
use highwater_base::files::{create_folder_durably, name_of};
use highwater_base::stop;
use highwater_engine::explore::{CheckpointError, Exploration, Explored, Trouble};
use highwater_engine::model::Checked;
use highwater_engine::team::{Team, Workers, hear_all, run_on};
use serde_json::Value;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::Instant;

/// The number of earlier workers that have the same folder as this one. `here` is the number of workers in a process.
///
/// A path does not tell whether processes share a folder, so each worker leaves a mark in its own, and looks for those
/// of the others.
fn rank_in(folder: Option<&Path>, team: &mut dyn Team, here: usize) -> Result<usize, Trouble> {
    if team.size() == here {
        return Ok(team.index());
    }
    let mark = |folder: &Path| {
        let mut mark = tempfile::Builder::new();
        mark.prefix(".highwater-").rand_bytes(16);
        create_folder_durably(folder).and_then(|()| mark.tempfile_in(folder)).map_err(|error| {
            let reason = format!("cannot write into this folder: {error}");
            let is_full = error.kind() == ErrorKind::StorageFull;
            CheckpointError { file: folder.to_owned(), reason, is_full }
        })
    };
    let mark = folder.map(mark).transpose()?;
    let names = hear_all(team, &Value::from(mark.as_ref().map(|mark| name_of(mark.path()))))?;
    let is_here = |name: &&str| folder.is_some_and(|folder| folder.join(name).exists());
    let rank = names[..team.index()].iter().filter_map(Value::as_str).filter(is_here).count();
    // The mark stays until all have looked.
    hear_all(team, &Value::Null)?;
    Ok(rank)
}

impl Explore {
    /// Runs the workers of this process. All workers of the team get the same result.
    pub(super) fn explore_distributed<M: Checked>(
        &self,
        exploration: &Exploration<'_, M>,
        workers: Workers,
        started: Instant,
    ) -> Result<Explored<M>, Failed> {
        share_threads(self.threads)?;
        // The model must outlive this call: if one worker is lost, the threads of the others run until the program
        // ends.
        let model = Box::leak(Box::new(exploration.model.clone()));
        let mut exploration = exploration.clone().of_model(model);
        let here = workers.here();
        exploration.limits.memory_max /= here;
        let duration = self.duration;
        let (disk, resume) = (self.disk.clone(), self.resume.clone());
        let explored = run_on(workers, move |team| {
            let number = team.index() % here;
            let rank = rank_in(disk.as_deref().or(resume.as_deref()), team, here)?;
            let own = |folder: &PathBuf| match rank {
                0 => folder.clone(),
                _ => folder.join(format!("worker-{rank}")),
            };
            let checkpoint = checkpoint_in(disk.as_ref().map(own), resume.as_ref().map(own));
            let mut progress =
                (number == 0).then(|| Bar::new(started, exploration.fingerprint_bits));
            let is_in_time = || duration.is_none_or(|limit| started.elapsed() < limit);
            let proceed = || !interrupt::is_requested() && is_in_time();
            let explored = stop::within(duration, || {
                exploration.run_together(team, checkpoint.as_ref(), proceed, |done| {
                    if let Some(bar) = &mut progress {
                        bar.show(done);
                    }
                })
            });
            if let Some(bar) = progress {
                bar.finish();
            }
            explored
        });
        let first = explored.map_err(|trouble| self.failed(&trouble))?.into_iter().next();
        Ok(first.unwrap_or_else(|| unreachable!("at least one worker returned a result")))
    }
}
