//! The state on which a recovery runs.

use super::Outage;
use crate::Step;
use crate::world::{Effects, World};
use highwater_engine::model::{Outcome, Words};

/// A state, and a way to apply steps to it that also checks or reports them.
pub(crate) trait Executor {
    fn world(&mut self) -> &mut World;
    fn apply(&mut self, step: &Step, effects: &mut Effects) -> Outcome;

    /// Notes this point of the recovery, and returns whether the rest is known to be clean. `position` writes all that
    /// decides it, besides the state.
    fn try_skip_rest(&mut self, _position: &dyn Fn(&mut Words)) -> bool {
        false
    }

    /// Takes the lasting faults when they change. No step shows that a node is slow.
    fn note_outage(&mut self, _outage: Outage) {}

    /// Takes the evidence of a storm, which ends the recovery like a limit.
    fn storm(&mut self, _evidence: String) {}
}

impl<S: AsMut<World>, F: FnMut(&mut S, &Step, &mut Effects) -> Outcome> Executor for (&mut S, F) {
    fn world(&mut self) -> &mut World {
        self.0.as_mut()
    }

    fn apply(&mut self, step: &Step, effects: &mut Effects) -> Outcome {
        self.1(self.0, step, effects)
    }
}

/// Why a recovery has ended without a result.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Halt {
    /// A step has reached this limit.
    Limit(&'static str),
    NoSteps,
    NoNumbers,
    Storm,
    /// See [`Executor::try_skip_rest`].
    Known,
}

impl Halt {
    /// The limit that has ended the run, if one has.
    pub const fn limit(self) -> Option<&'static str> {
        Some(match self {
            Self::Limit(limit) => limit,
            Self::NoSteps => {
                "recovery has used up its steps; if it needs more, raise the model's recovery budget"
            }
            Self::NoNumbers => "the clients have no numbers left",
            Self::Storm => "messages multiply without end",
            Self::Known => return None,
        })
    }
}
