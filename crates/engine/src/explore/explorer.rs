//! Running an exploration.

use crate::explore::checkpoint::Checkpoint;
use crate::explore::erased::{Plan, TypedModel};
use crate::explore::error::Trouble;
use crate::explore::expander::expander;
use crate::explore::exploration::Exploration;
use crate::explore::explored::{Explored, Progress};
use crate::explore::frontier::Frontier;
use crate::model::Checked;
use crate::workers::Team;

impl<M: Checked> Exploration<'_, M> {
    /// Explores on the current rayon pool. After every round of states, `proceed` returns whether to continue, and
    /// `on_progress` receives the progress.
    pub fn run(
        &self,
        proceed: impl Fn() -> bool,
        on_progress: impl FnMut(Progress),
    ) -> Explored<M> {
        self.run_with(None, proceed, on_progress)
            .unwrap_or_else(|error| unreachable!("only a checkpoint can fail: {error}"))
    }

    /// Like [`Exploration::run`], but saves every level in a checkpoint, or resumes from its levels.
    ///
    /// # Errors
    /// The checkpoint cannot be written, is damaged, or belongs to another exploration.
    pub fn run_with(
        &self,
        checkpoint: Option<&Checkpoint>,
        proceed: impl Fn() -> bool,
        mut on_progress: impl FnMut(Progress),
    ) -> Result<Explored<M>, Trouble> {
        self.drive(checkpoint, None, &proceed, &mut on_progress)
    }

    /// Explores as one of several workers. Each calls this with a folder of its own, or without one. The result is the
    /// same for all, and the same as with a single worker. The workers resume from the most advanced folder, even if
    /// the number of workers has changed.
    ///
    /// # Errors
    /// As for a single worker. Also fails if another worker has failed, or runs a different exploration.
    pub fn run_together(
        &self,
        workers: &mut dyn Team,
        checkpoint: Option<&Checkpoint>,
        proceed: impl Fn() -> bool,
        mut on_progress: impl FnMut(Progress),
    ) -> Result<Explored<M>, Trouble> {
        self.drive(checkpoint, Some(workers), &proceed, &mut on_progress)
    }

    /// Erases the type of the model, and runs the exploration.
    fn drive(
        &self,
        checkpoint: Option<&Checkpoint>,
        workers: Option<&mut dyn Team>,
        proceed: &dyn Fn() -> bool,
        on_progress: &mut dyn FnMut(Progress),
    ) -> Result<Explored<M>, Trouble> {
        let typed = TypedModel::of(self);
        let expander = expander(self);
        let plan = Plan::of(self, &typed, &*expander);
        // Shortens the lifetime to that of the plan.
        let workers = workers.map(|workers| -> &mut dyn Team { workers });
        let mut frontier = Frontier::new(plan, checkpoint, workers)?;
        let extent = frontier.run(proceed, on_progress)?;
        frontier.conclude(extent, &typed)
    }
}
