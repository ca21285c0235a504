//! Starts an exploration with its initial states, or resumes one.

use crate::explore::checkpoint::{Checkpoint, CheckpointError};
use crate::explore::disk::{Disk, Share};
use crate::explore::erased::{Beginning, Plan};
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
        team: Option<&'e mut dyn Team>,
    ) -> Result<Self> {
        let Beginning { level: initial, hits, counts } = plan.subject.begin();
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
            team,
            threads: parallel::threads(),
            unsound: None,
        };
        let mut share = (0, 1);
        if checkpoint.is_some() || frontier.team.is_some() {
            let first = initial.first().map(|&(_, fingerprint)| fingerprint);
            let first = first.ok_or_else(|| {
                let folder = checkpoint.map_or(Path::new(""), Checkpoint::folder);
                CheckpointError::new(folder, "there is no initial state")
            })?;
            let mut identity = plan.subject.identity(first);
            if let Some(team) = &mut frontier.team {
                identity = agree_on_work(&mut **team, identity, plan.limits, checkpoint.is_some())?;
                frontier.threads = hear_all(&mut **team, &frontier.threads)?.into_iter().sum();
                share = (team.index(), team.size());
            }
            frontier.require_same_model()?;
            if let Some(checkpoint) = checkpoint {
                let origin = match &mut frontier.team {
                    Some(team) => open_all(&mut **team, checkpoint, &identity)?,
                    None => checkpoint.open(&identity)?,
                };
                if frontier.go_on_in(checkpoint.folder(), &origin, identity.initial(), share)? {
                    return Ok(frontier);
                }
            }
        }
        for &(_, fingerprint) in &initial {
            if is_owned(&frontier.team, fingerprint) {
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
    fn go_on_in(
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
        let Some((disk, ways, notes)) = Disk::open(folder, origin, bits, share, initial)? else {
            let (disk, ways) = Disk::create(folder, origin, bits, share, initial)?;
            (self.disk, self.tree) = (Some(disk), Tree::Disk(ways));
            return Ok(false);
        };
        (self.disk, self.tree) = (Some(disk), Tree::Disk(ways));
        self.restore(folder, &notes, is_same_program)?;
        if !is_same_program {
            let difference = self.sample()?;
            self.require_unchanged(folder, difference)?;
        }
        Ok(true)
    }

    /// Checks that workers of different builds have the same model.
    fn require_same_model(&mut self) -> Result<()> {
        let Some(team) = &mut self.team else { return Ok(()) };
        let plan = self.plan;
        let different = who_has_changed(&mut **team, || digest_of_first_levels(plan))?;
        different.map_or(Ok(()), |different| Err(different.into()))
    }
}
