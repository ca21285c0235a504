//! Asks what would happen, on a copy of the cluster.

use super::{Halted, Recovery, Stage};
use crate::Step;
use crate::world::{Effects, Simulator, World};
use highwater_base::panics::caught;
use highwater_engine::model::Outcome;

/// A state whose steps are neither checked nor reported.
pub(super) struct Rehearsal<'r>(Simulator<'r>, World);

impl Stage for Rehearsal<'_> {
    fn world(&mut self) -> &mut World {
        &mut self.1
    }

    fn apply(&mut self, step: &Step, effects: &mut Effects) -> Outcome {
        self.1.apply(self.0, step, effects, None)
    }
}

type Test<'t> = &'t mut dyn FnMut(&mut Recovery<'_>) -> Result<bool, Halted>;

impl<'r> Recovery<'r> {
    pub(super) fn copy_of_stage(&mut self) -> Rehearsal<'r> {
        Rehearsal(self.simulator, self.stage.world().clone())
    }

    /// A copy of this recovery, on a copy of its stage.
    pub(super) fn fork<'c>(&self, stage: &'c mut Rehearsal<'r>) -> Recovery<'c> {
        Recovery { stage, dice: self.dice.clone(), requests: self.requests.clone(), ..*self }
    }

    /// A panic or a limit counts as false.
    pub(super) fn passes(mut self, test: Test<'_>) -> bool {
        caught(|| test(&mut self)) == Ok(Ok(true))
    }

    pub(super) fn rehearse(&mut self, test: Test<'_>) -> bool {
        let stage = &mut self.copy_of_stage();
        self.fork(stage).passes(test)
    }
}
