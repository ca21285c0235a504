//! Starts an exploration with its initial states, or resumes one.

use crate::explore::checkpoint::{Checkpoint, CheckpointError};
use crate::explore::disk::{Disk, Share};
use crate::explore::erased::{InitialLevel, Plan};
use crate::explore::error::Result;
use crate::explore::frontier::Frontier;
use crate::explore::frontier::changed::{digest_of_first_levels, first_difference};
use crate::explore::frontier::distributed::is_owned;
use crate::explore::frontier::rebuild::Anchor;
use crate::explore::origin::Origin;
use crate::explore::synchronize::{agree_on_work, open_all};
use crate::explore::table::Table;
use crate::explore::tree::Tree;
use crate::workers::{Team, hear_all, who_has_changed};
use highwater_base::parallel;
use std::path::Path;

impl<'e> Frontier<'e> {
    pub(in crate::explore) fn new(
        plan: Plan<'e>,
        checkpoint: Option<&'e Checkpoint>,
        workers: Option<&'e mut dyn Team>,
    ) -> Result<Self> {
        let InitialLevel { level: initial, hits, counts } = plan.erased.begin();
        let mut frontier = Self {
            plan,
            of_roots: hits,
            tree: Tree::Memory(Vec::new(), 0),
            anchor: Anchor::default(),
            level: 0,
            disk: None,
            table: Table::new(plan.fingerprint_bits),
            distinct: 0,
            counts,
            counterexamples: Vec::new(),
            places: Vec::new(),
            expanded: 0,
            workers,
            threads: parallel::threads(),
            unsound: None,
        };
        let mut share = (0, 1);
        if checkpoint.is_some() || frontier.workers.is_some() {
            let first = initial.first().map(|&(_, fingerprint)| fingerprint);
            let first = first.ok_or_else(|| {
                let folder = checkpoint.map_or(Path::new(""), Checkpoint::folder);
                CheckpointError::new(folder, "there is no initial state")
            })?;
            let mut identity = plan.erased.identity(first);
            if let Some(workers) = &mut frontier.workers {
                identity =
                    agree_on_work(&mut **workers, identity, plan.limits, checkpoint.is_some())?;
                frontier.threads = hear_all(&mut **workers, &frontier.threads)?.into_iter().sum();
                share = (workers.index(), workers.size());
            }
            frontier.require_same_model()?;
            if let Some(checkpoint) = checkpoint {
                let origin = match &mut frontier.workers {
                    Some(workers) => open_all(&mut **workers, checkpoint, &identity)?,
                    None => checkpoint.open(&identity)?,
                };
                if frontier.resume_in(checkpoint.folder(), &origin, identity.initial(), share)? {
                    return Ok(frontier);
                }
            }
        }
        for &(_, fingerprint) in &initial {
            if is_owned(&frontier.workers, fingerprint) {
                frontier.table.insert(fingerprint);
            }
        }
        frontier.distinct = initial.len() as u64;
        frontier.tree.begin();
        frontier.tree.grow(&[], initial.iter().map(|&(choice, _)| choice))?;
        frontier.tree.finish()?;
        frontier.save()?;
        Ok(frontier)
    }

    /// Resumes the exploration in a folder, or begins a new one there. Returns whether it was resumed. `initial` is the
    /// fingerprint of the first initial state.
    fn resume_in(
        &mut self,
        folder: &Path,
        origin: &Origin,
        initial: &str,
        share: Share,
    ) -> Result<bool> {
        let bits = self.plan.fingerprint_bits;
        // If the folder of any worker is from another build, all workers check whether the model has changed.
        let is_same_program = self.agree(origin.is_of_this_program())?;
        if !is_same_program {
            let difference = first_difference(self.plan, folder, origin)?;
            self.require_unchanged(folder, difference)?;
        }
        let Some((disk, disk_tree, notes)) = Disk::open(folder, origin, bits, share, initial)?
        else {
            let (disk, disk_tree) = Disk::create(folder, origin, bits, share, initial)?;
            (self.disk, self.tree) = (Some(disk), Tree::Disk(disk_tree));
            return Ok(false);
        };
        (self.disk, self.tree) = (Some(disk), Tree::Disk(disk_tree));
        self.restore(folder, &notes, is_same_program)?;
        if !is_same_program {
            let difference = self.sample()?;
            self.require_unchanged(folder, difference)?;
        }
        Ok(true)
    }

    /// Checks that workers of different builds have the same model.
    fn require_same_model(&mut self) -> Result<()> {
        let Some(workers) = &mut self.workers else { return Ok(()) };
        let plan = self.plan;
        let different = who_has_changed(&mut **workers, || digest_of_first_levels(plan))?;
        different.map_or(Ok(()), |different| Err(different.into()))
    }
}
