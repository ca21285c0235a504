//! Asks what would happen, on a copy of the cluster.

use super::{Driver, Executor, Requests, State};
use crate::Step;
use crate::claims::Spec;
use crate::world::{Effects, Simulator, World};
use highwater_base::panics::caught;
use highwater_engine::model::Outcome;

/// A copy of a driver, with its cluster.
#[derive(Clone)]
pub(in crate::progress) struct Snapshot {
    world: World,
    state: State,
}

/// A cluster whose steps are neither checked nor reported.
struct Unchecked<'s> {
    simulator: Simulator<'s>,
    world: World,
}

impl Executor for Unchecked<'_> {
    fn world(&self) -> &World {
        &self.world
    }

    fn world_mut(&mut self) -> &mut World {
        &mut self.world
    }

    /// The panic of a node ends only the copy. A panic of the driver or of the judge is ours, and must show.
    fn apply(&mut self, step: &Step, effects: &mut Effects) -> Outcome {
        caught(|| self.world.apply(self.simulator, step, effects, None))
            .unwrap_or(Outcome::Halted("a node panics"))
    }
}

impl Snapshot {
    pub(crate) const fn requests(&self) -> &Requests {
        &self.state.requests
    }

    /// With a new budget of this number of steps.
    pub(crate) const fn with_steps(mut self, steps: u32) -> Self {
        self.state.budget.steps = steps;
        self
    }

    /// Goes on from here, without checks. Returns `None` after an error.
    pub(crate) fn play<T, E>(
        self,
        Spec { simulator, claims }: Spec<'_>,
        play: impl FnOnce(&mut Driver<'_>) -> Result<T, E>,
    ) -> Option<T> {
        let executor = &mut Unchecked { simulator, world: self.world };
        play(&mut Driver { simulator, claims, executor, state: self.state }).ok()
    }
}

impl Driver<'_> {
    pub(crate) fn snapshot(&self) -> Snapshot {
        Snapshot { world: self.world().clone(), state: self.state.clone() }
    }

    /// [`Snapshot::play`], from the present moment.
    pub(crate) fn dry_run<T, E>(
        &self,
        play: impl FnOnce(&mut Driver<'_>) -> Result<T, E>,
    ) -> Option<T> {
        self.snapshot().play(self.spec(), play)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::progress::Halt;
    use crate::progress::driver::RequestKind;
    use crate::{Id, Io, Node, Nodes, Request};
    use highwater_engine::declare_model;
    use highwater_engine::model::Model;

    declare_model! {
        struct Plain {}
    }

    #[derive(Clone, Hash, Debug)]
    struct Fragile;

    impl Node for Fragile {
        type Config = Plain;
        type Message = ();
        type Disk = ();

        fn start(_: Option<()>, _: &mut Io<Self>) -> Self {
            Self
        }

        fn receive(&mut self, _: Id, (): (), _: &mut Io<Self>) {}

        fn request(&mut self, _: Request, _: &mut Io<Self>) {
            panic!("of the node");
        }
    }

    #[test]
    #[should_panic(expected = "of the judge")]
    fn a_copy_hides_only_the_panics_of_nodes() {
        let model = Nodes::<Fragile>::new(1, Plain {}).with_clients();
        let simulator = model.simulator();
        let executor = &mut Unchecked { simulator, world: model.start(0).unwrap().world };
        let driver = Driver::new(model.spec(), executor);
        assert!(driver.dry_run(|copy| copy.send(RequestKind::WRITE, Id::new(0), None)).is_none());
        driver.dry_run::<(), Halt>(|_| panic!("of the judge"));
    }
}
