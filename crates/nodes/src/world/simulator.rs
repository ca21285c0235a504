//! Everything that stays the same during a run.

use crate::setup::Setup;
use crate::world::process::Process;
use crate::world::simulation::AnySimulation;
use std::any::Any;

/// The constructors of a protocol's code. They hide the types of its nodes.
#[derive(Clone, Copy)]
pub(crate) struct Factories {
    /// Makes a process that has not started.
    pub replica: fn() -> Box<dyn Process>,
    pub controller: Option<fn() -> Box<dyn Process>>,
    /// Makes the simulation that runs all nodes, if there is one.
    pub simulation: Option<fn() -> Box<dyn AnySimulation>>,
}

/// A setup with the protocol's configuration and code.
#[derive(Clone, Copy)]
pub(crate) struct Simulator<'m> {
    pub setup: &'m Setup,
    pub config: &'m dyn Any,
    pub factories: &'m Factories,
}

impl std::ops::Deref for Simulator<'_> {
    type Target = Setup;

    #[inline]
    fn deref(&self) -> &Setup {
        self.setup
    }
}
