//! Running an exploration.

use crate::explore::checkpoint::Checkpoint;
use crate::explore::erased::{Plan, Typed};
use crate::explore::error::Trouble;
use crate::explore::exploration::Exploration;
use crate::explore::explored::{Explored, Progress};
use crate::explore::frontier::{Ended, Frontier};
use crate::model::Checked;
use crate::workers::Team;

impl<M: Checked> Exploration<'_, M> {
    /// Explores on the current rayon pool. After every chunk of states, `go_on` returns whether to continue, and
    /// `on_progress` receives the progress.
    pub fn run(&self, go_on: impl Fn() -> bool, on_progress: impl FnMut(Progress)) -> Explored<M> {
        self.run_with(None, go_on, on_progress).unwrap_or_else(|error| {
            unreachable!("without a checkpoint nothing is read or written: {error}")
        })
    }

    /// Like [`Exploration::run`], but saves every level in a checkpoint, or resumes from its levels.
    ///
    /// # Errors
    /// The checkpoint cannot be written, is damaged, or belongs to another exploration.
    pub fn run_with(
        &self,
        checkpoint: Option<&Checkpoint>,
        go_on: impl Fn() -> bool,
        mut on_progress: impl FnMut(Progress),
    ) -> Result<Explored<M>, Trouble> {
        self.drive(checkpoint, None, &go_on, &mut on_progress)
    }

    /// Explores as one of several workers. Each calls this with a folder of its own, or without one. The result is the
    /// same for all, and the same as with a single worker. The workers resume from the most advanced folder, even if
    /// the number of workers has changed.
    ///
    /// # Errors
    /// As for a single worker. Also fails if another worker has failed, or runs a different exploration.
    pub fn run_together(
        &self,
        team: &mut dyn Team,
        checkpoint: Option<&Checkpoint>,
        go_on: impl Fn() -> bool,
        mut on_progress: impl FnMut(Progress),
    ) -> Result<Explored<M>, Trouble> {
        self.drive(checkpoint, Some(team), &go_on, &mut on_progress)
    }

    /// The part that is compiled for each model. It is small, because [`drive`] does not depend on the model's type.
    fn drive(
        &self,
        checkpoint: Option<&Checkpoint>,
        team: Option<&mut dyn Team>,
        go_on: &dyn Fn() -> bool,
        on_progress: &mut dyn FnMut(Progress),
    ) -> Result<Explored<M>, Trouble> {
        let (typed, expander) = (Typed::of(self), self.model.expander(self));
        let plan = Plan::of(self, &typed, &*expander);
        // Shortens the lifetime to that of the plan.
        let team = team.map(|team| -> &mut dyn Team { team });
        let ended = drive(plan, checkpoint, team, go_on, on_progress)?;
        let Ended { extent, counterexamples, levels, unexpanded, counts, unsound, .. } = ended;
        Ok(Explored {
            extent,
            is_reduced: self.reduction.is_some(),
            counterexamples: counterexamples.iter().map(|one| typed.counterexample(one)).collect(),
            checked: self.selection,
            levels,
            unexpanded,
            counts,
            unsound,
            collisions: ended.collisions,
            bytes: ended.bytes,
            bytes_on_disk: ended.bytes_on_disk,
            load: ended.load,
        })
    }
}

/// Runs the planned exploration.
fn drive<'e>(
    plan: Plan<'e>,
    checkpoint: Option<&'e Checkpoint>,
    team: Option<&'e mut (dyn Team + 'e)>,
    go_on: &dyn Fn() -> bool,
    on_progress: &mut dyn FnMut(Progress),
) -> Result<Ended, Trouble> {
    let mut frontier = Frontier::new(plan, checkpoint, team)?;
    if let Some(why) = plan.subject.obstacle() {
        return frontier.give_up(why);
    }
    loop {
        if let Some(extent) = frontier.expand_level(go_on, on_progress)? {
            let extent = frontier.audit_at_the_end(extent)?;
            return frontier.conclude(extent);
        }
    }
}
