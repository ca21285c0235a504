//! A type-erased external simulator that runs all nodes.

use crate::world::context::Context;
use crate::world::disk::Loss;
use crate::world::input::Input;
use crate::world::process::Process;
use crate::world::setup::{Setup, View};
use crate::world::timers::Timers;
use crate::{Answer, Id, LogView, Request, Step};
use highwater_engine::symmetry::digest;
use std::any::Any;
use std::fmt;

/// A [`Simulation`](crate::Simulation) of any type.
pub(crate) trait AnySimulation: Send + Sync {
    /// Applies a step; the first call has none, and starts the simulation.
    fn apply(&mut self, setup: &Setup, config: &dyn Any, step: Option<&Step>) -> &Output;

    fn boxed(&self) -> Box<dyn AnySimulation>;
}

impl Clone for Box<dyn AnySimulation> {
    fn clone(&self) -> Self {
        self.boxed()
    }
}

impl fmt::Debug for dyn AnySimulation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Simulation")
    }
}

#[derive(PartialEq, Debug)]
pub(crate) struct Output {
    pub answers: Vec<(Id, Request, Answer)>,
    pub nodes: Vec<Shown>,
}

/// The visible state of one node of a simulation.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Shown {
    pub log: Option<LogView>,
    pub unsynced: usize,
}

impl Process for Shown {
    fn handle(&mut self, _input: Input<'_>, _config: &dyn Any, _context: Context<'_>) {}

    fn stop(&mut self, _loss: Loss) {}

    fn unsynced(&self) -> usize {
        self.unsynced
    }

    fn disk(&self) -> &dyn Any {
        unreachable!("a simulation has no faults of disks")
    }

    fn disk_mut(&mut self) -> &mut dyn Any {
        unreachable!("a simulation has no faults of disks")
    }

    fn node(&self) -> Option<&dyn Any> {
        None
    }

    fn inspect(&self, _look: &mut dyn FnMut(&dyn Any)) {}

    fn log(&self, _view: View) -> Option<LogView> {
        self.log.clone()
    }

    fn summary(&self) -> Option<String> {
        None
    }

    fn in_words(&self) -> String {
        if self.unsynced == 0 {
            String::new()
        } else {
            format!("unsynced writes: {}", self.unsynced)
        }
    }

    fn digest(&self, _beside: &Timers) -> u128 {
        digest(&format!("{self:?}"))
    }

    fn boxed(&self) -> Box<dyn Process> {
        Box::new(self.clone())
    }

    fn copy(&mut self, other: &dyn Process) -> bool {
        let Some(other) = (other as &dyn Any).downcast_ref() else { return false };
        self.clone_from(other);
        true
    }
}
