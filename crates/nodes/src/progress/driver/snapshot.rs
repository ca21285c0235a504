//! Asks what would happen, on a copy of the cluster.

use super::{Driver, State};
use crate::Step;
use crate::progress::Executor;
use crate::world::{Effects, Simulator, World};
use highwater_base::panics::caught;
use highwater_engine::model::Outcome;

/// A copy of a driver, with its cluster.
#[derive(Clone)]
pub(in crate::progress) struct Snapshot {
    pub world: World,
    pub state: State,
}

type Apply<'a> = &'a mut dyn FnMut(&mut World, &Step, &mut Effects) -> Outcome;

/// A cluster whose steps are neither checked nor reported.
struct Unchecked<'a> {
    world: World,
    apply: Apply<'a>,
}

impl Executor for Unchecked<'_> {
    fn world(&mut self) -> &mut World {
        &mut self.world
    }

    fn apply(&mut self, step: &Step, effects: &mut Effects) -> Outcome {
        (self.apply)(&mut self.world, step, effects)
    }
}

impl Snapshot {
    pub fn new(simulator: Simulator<'_>, world: World) -> Self {
        Self { state: State::new(simulator, &world), world }
    }

    /// Goes on from here, without checks. Returns `None` after an error or a panic.
    pub fn play<T, E>(
        self,
        simulator: Simulator<'_>,
        play: impl FnOnce(&mut Driver<'_>) -> Result<T, E>,
    ) -> Option<T> {
        self.play_by(
            simulator,
            &mut |world, step, effects| world.apply(simulator, step, effects, None),
            play,
        )
    }

    /// [`Self::play`], with another way to apply a step.
    pub fn play_by<T, E>(
        self,
        simulator: Simulator<'_>,
        apply: Apply<'_>,
        play: impl FnOnce(&mut Driver<'_>) -> Result<T, E>,
    ) -> Option<T> {
        let executor = &mut Unchecked { world: self.world, apply };
        let mut driver = Driver { simulator, executor, state: self.state };
        caught(|| play(&mut driver)).ok()?.ok()
    }
}
