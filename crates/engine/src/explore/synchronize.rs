//! Lets workers begin together: with the same task, and from the same progress.

use crate::explore::checkpoint::{Checkpoint, CheckpointError};
use crate::explore::disk::Progress;
use crate::explore::error::Result;
use crate::explore::exploration::Limits;
use crate::explore::identity::Identity;
use crate::explore::origin::Origin;
use crate::workers::{Team, hear_all, who_differs};
use highwater_base::files::sync_name;
use std::fs::File;
use std::io::{Read, Write};

/// Bytes of a tree that are sent at a time.
const PART: usize = 4 << 20;

/// Checks that all workers have the same task. Returns the identity for all their folders, which names the build of the
/// first worker.
pub(super) fn agree_on_work(
    workers: &mut dyn Team,
    identity: Identity,
    limits: Limits,
    has_folder: bool,
) -> Result<Identity> {
    let mut work = identity.to_json();
    work["most_states"] = limits.states_max.into();
    work["most_operations"] = limits.depth_max.into();
    work["folder_on_disk"] = has_folder.into();
    let build = hear_all(workers, &identity.build())?.swap_remove(0);
    let identity = identity.by(&build);
    for (name, value) in build {
        work[name] = value;
    }
    who_differs(workers, &work)?.map_or(Ok(identity), |different| Err(different.into()))
}

/// Opens the folders of all workers, so that all resume from the most advanced one. Workers with older, missing or
/// foreign data receive its tree. `initial` is the fingerprint of the first initial state.
pub(super) fn open_all(
    workers: &mut dyn Team,
    checkpoint: &Checkpoint,
    identity: &Identity,
    initial: &str,
) -> Result<Origin> {
    let is_anywhere = hear_all(workers, &checkpoint.is_there())?.contains(&true);
    let checkpoint = if is_anywhere { checkpoint.or_fresh() } else { checkpoint.clone() };
    let origin = checkpoint.open(identity)?;
    let folder = checkpoint.folder();
    let own = Progress::read(folder, &origin)?;
    let all = hear_all(workers, &(own.clone(), origin.clone()))?;
    let levels = |one: &Option<Progress>| one.as_ref().map(|one| one.levels);
    let farthest = all.iter().map(|(one, _)| levels(one)).max().flatten();
    let sender = all.iter().position(|(one, _)| levels(one) == farthest);
    let Some((sender, given)) = sender.and_then(|sender| Some((sender, all[sender].0.clone()?)))
    else {
        return Ok(origin);
    };
    let origin = &all[sender].1;
    let lacks = |worker: usize| levels(&all[worker].0) != farthest || all[worker].1 != *origin;
    if (0..all.len()).any(lacks) {
        let receivers: Vec<_> = (0..all.len()).map(lacks).collect();
        send_tree(workers, sender, &receivers, given.disk_tree.end(), (&checkpoint, origin))?;
    }
    // The fingerprints on disk can be kept if every worker has the same share as before, and all have written the same
    // states to disk.
    let share = (workers.index(), workers.size());
    let fits = |(worker, (one, of)): (usize, &(Option<Progress>, Origin))| {
        one.as_ref().is_some_and(|one| {
            one.share == (worker, all.len())
                && one.spilled == given.spilled
                && one.initial == given.initial
                && of == origin
        })
    };
    let are_good = all.iter().enumerate().all(fits);
    let progress = match own {
        Some(own) if are_good => given.with_runs_of(own),
        _ => given.without_runs(share, initial),
    };
    progress.write(folder, origin.digest())?;
    Ok(origin.clone())
}

/// Copies the first `bytes` bytes of the tree from worker `sender` to the workers that need them.
fn send_tree(
    workers: &mut dyn Team,
    sender: usize,
    receivers: &[bool],
    bytes: u64,
    (checkpoint, origin): (&Checkpoint, &Origin),
) -> Result<()> {
    let folder = checkpoint.folder();
    let path = folder.join("ways");
    let (is_sender, is_receiver) = (workers.index() == sender, receivers[workers.index()]);
    let read_failed = |error| CheckpointError::read_failed(&path, &error);
    let write_failed = |error| CheckpointError::write_failed(&path, &error);
    let mut tree = if is_sender { Some(File::open(&path).map_err(read_failed)?) } else { None };
    let mut copy = None;
    if is_receiver {
        // An incomplete tree must not be resumed.
        let progress = folder.join("progress");
        if progress.exists() {
            std::fs::remove_file(&progress)
                .and_then(|()| sync_name(&progress))
                .map_err(|error| CheckpointError::write_failed(&progress, &error))?;
        }
        checkpoint.write_origin(origin)?;
        copy = Some(File::create(&path).map_err(write_failed)?);
    }
    for start in (0..bytes).step_by(PART) {
        let mut part = vec![0; (bytes - start).min(PART as u64) as usize];
        let mut parcels = vec![Vec::new(); receivers.len()];
        if let Some(tree) = &mut tree {
            tree.read_exact(&mut part).map_err(read_failed)?;
            let to = parcels.iter_mut().zip(receivers).filter(|(_, is_receiver)| **is_receiver);
            to.for_each(|(parcel, _)| parcel.clone_from(&part));
        }
        let received = workers.exchange(parcels)?;
        if let Some(copy) = &mut copy {
            copy.write_all(&received[sender]).map_err(write_failed)?;
        }
    }
    let sync = |copy: File| copy.sync_all().and_then(|()| sync_name(&path));
    Ok(copy.map_or(Ok(()), sync).map_err(write_failed)?)
}
