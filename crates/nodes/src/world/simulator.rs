//! Everything that stays the same during a run.

use crate::interface::step;
use crate::world::process::Process;
use crate::world::setup::Setup;
use crate::world::simulation::AnySimulation;
use crate::{Action, Fault, Id};
use highwater_engine::model::Kind;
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

impl Simulator<'_> {
    /// The commands that an operator may give a node.
    pub(crate) fn actions(self, node: Id) -> impl Iterator<Item = Action> {
        let role = self.setup.role(node);
        role.actions.iter().copied().filter(move |it| (role.has_action)(self.config, it.name()))
    }

    /// The bound on the drift of clocks, if there are any.
    pub(crate) fn drift(self) -> Option<u8> {
        (self.clock_drift)(self.config)
    }

    /// [`Node::most_lossy`](crate::Node::most_lossy), if `fault` counts against it.
    #[inline]
    pub(crate) fn most_lossy(self, fault: Fault) -> Option<usize> {
        match fault {
            Fault::PowerLoss | Fault::LoseDisk => (self.setup.most_lossy)(self.config),
            _ => None,
        }
    }

    /// Whether the model has declared what an [optional](step::OPTIONAL) kind of steps needs.
    pub(crate) fn declares(self, kind: Kind) -> bool {
        match step::fault_of(kind) {
            Some(fault) => {
                self.faults.has(fault)
                    && (kind != step::UNEVEN_POWER_LOSS || self.storage.files.is_some())
            }
            // It is never offered or drawn among the other steps.
            None if kind == step::WARM_START => false,
            None if step::is_weak(kind) => self.weak.has(kind),
            None => self.drift().is_some_and(|drift| kind == step::WAIT || drift > 0),
        }
    }
}

impl std::ops::Deref for Simulator<'_> {
    type Target = Setup;

    #[inline]
    fn deref(&self) -> &Setup {
        self.setup
    }
}
