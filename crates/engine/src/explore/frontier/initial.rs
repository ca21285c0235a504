//! Starts an exploration with its initial states, or resumes one.

use crate::explore::checkpoint::{Checkpoint, CheckpointError};
use crate::explore::disk::Disk;
use crate::explore::edges::Step;
use crate::explore::erased::{InitialLevel, Plan};
use crate::explore::error::Result;
use crate::explore::frontier::changed::{digest_of_first_levels, first_difference};
use crate::explore::frontier::grow::Successors;
use crate::explore::frontier::local_paths::LocalPaths;
use crate::explore::frontier::{Frontier, pieces_for};
use crate::explore::origin::Origin;
use crate::explore::paths::Paths;
use crate::explore::synchronize::{agree_on_work, open_all};
use crate::explore::tree::Tree;
use crate::explore::visited::Visited;
use crate::explore::worker_group::WorkerGroup;
use crate::workers::{Team, who_has_changed};
use highwater_base::parallel;
use std::path::Path;
use std::sync::Arc;

impl<'e> Frontier<'e> {
    pub(in crate::explore) fn new(
        plan: Plan<'e>,
        checkpoint: Option<&'e Checkpoint>,
        mut workers: Option<&'e mut dyn Team>,
    ) -> Result<Self> {
        let InitialLevel { level: mut initial, hits, counts } = plan.erased.begin();
        let mut opened = None;
        if checkpoint.is_some() || workers.is_some() {
            let &(_, first) = initial.first().ok_or_else(|| {
                let folder = checkpoint.map_or(Path::new(""), Checkpoint::folder);
                CheckpointError::new(folder, "there is no initial state")
            })?;
            let mut identity = plan.erased.identity(first);
            // As it is in the runs. So runs are dropped if a build encodes or divides the states differently.
            let first = first.stretched(workers.as_ref().map_or(1, |workers| workers.size()));
            let first = format!("{:032x}", first.as_number());
            if let Some(workers) = workers.as_deref_mut() {
                identity = agree_on_work(workers, identity, plan.limits, checkpoint.is_some())?;
                if let Some(different) = who_has_changed(workers, || digest_of_first_levels(plan))?
                {
                    return Err(different.into());
                }
            }
            if let Some(checkpoint) = checkpoint {
                let origin = match workers.as_deref_mut() {
                    Some(workers) => open_all(workers, checkpoint, &identity, &first)?,
                    None => checkpoint.open(&identity)?,
                };
                opened = Some((checkpoint.folder(), origin, first));
            }
        }
        let workers = WorkerGroup::of(workers);
        let threads: usize = workers.all_gather(parallel::threads())?.into_iter().sum();
        let mut frontier = Self {
            plan,
            pieces: pieces_for(threads, workers.size),
            workers,
            tree: Tree::Memory(Vec::new(), 0),
            local_paths: LocalPaths::default(),
            anchor: Arc::default(),
            visited: Visited::new(plan.fingerprint_bits),
            waiting: Vec::new(),
            waiting_here: 0,
            level: 0,
            expanded: 0,
            of_states: hits,
            of_operations: Vec::new(),
            distinct: 0,
            counts,
            counterexamples: Vec::new(),
            places: Vec::new(),
            unsound: None,
        };
        if let Some((folder, origin, first)) = opened
            && frontier.resume_in(folder, &origin, &first)?
        {
            return Ok(frontier);
        }
        // The first worker finds the initial states.
        if frontier.workers.index > 0 {
            initial.clear();
        }
        let step = |(choice, fingerprint)| (Step { parent: 0, choice }, fingerprint);
        let (steps, reached) = initial.into_iter().map(step).unzip();
        frontier.visited.insert(&frontier.workers, &[reached])?;
        frontier.tree.begin();
        frontier.grow(vec![Successors { parents: Paths::root(), steps }])?;
        frontier.tree.finish()?;
        frontier.local_paths.advance();
        frontier.save()?;
        Ok(frontier)
    }

    /// Resumes the exploration in a folder, or begins a new one there. Returns whether it was resumed. `initial` is the
    /// fingerprint of the first initial state.
    fn resume_in(&mut self, folder: &Path, origin: &Origin, initial: &str) -> Result<bool> {
        let bits = self.plan.fingerprint_bits;
        let share = (self.workers.index, self.workers.size);
        // If the folder of any worker is from another build, all workers check whether the model has changed.
        let is_same_program = self.workers.agree(origin.is_of_this_program())?;
        if !is_same_program {
            let difference = first_difference(self.plan, folder, origin)?;
            self.require_unchanged(folder, difference)?;
        }
        let Some((disk, disk_tree, notes)) = Disk::open(folder, origin, bits, share, initial)?
        else {
            let (disk, disk_tree) = Disk::create(folder, origin, bits, share, initial)?;
            self.visited.disk = Some(disk);
            self.tree = Tree::Disk(disk_tree);
            return Ok(false);
        };
        self.visited.disk = Some(disk);
        self.tree = Tree::Disk(disk_tree);
        if self.tree.levels() > 1 {
            // The violations of the initial states are among the saved ones.
            self.of_states.clear();
        }
        self.restore(folder, &notes, is_same_program)?;
        if !is_same_program {
            let difference = self.sample()?;
            self.require_unchanged(folder, difference)?;
        }
        Ok(true)
    }
}
