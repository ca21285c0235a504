//! The state on which a recovery runs.

use super::Outage;
use crate::Step;
use crate::claims::Spec;
use crate::world::{Effects, World};
use highwater_base::text::{counted, lasting};
use highwater_engine::model::{Outcome, Words};

/// A state, and a way to apply steps to it that also checks or reports them.
pub(crate) trait Executor {
    fn world(&self) -> &World;
    fn world_mut(&mut self) -> &mut World;
    fn apply(&mut self, step: &Step, effects: &mut Effects) -> Outcome;

    /// Notes this point of the recovery, and returns whether the rest is known to be clean. `position` writes all that
    /// decides it, besides the state.
    fn try_skip_rest(&mut self, _position: &dyn Fn(&mut Words)) -> bool {
        false
    }

    /// Takes the lasting faults when they change. No step shows that a node is slow, or that its disk hangs.
    fn note_outage(&mut self, _outage: Outage) {}

    /// Takes the evidence of a storm, which ends the recovery like a limit.
    fn storm(&mut self, _evidence: String) {}
}

/// Why a recovery has ended without a result.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Halt {
    /// A step has reached this limit.
    Limit(&'static str),
    NoSteps,
    NoNumbers,
    LongTimeout,
    Storm,
    /// See [`Executor::try_skip_rest`].
    Known,
}

impl Halt {
    /// The limit that has ended the run, if one has.
    pub(crate) fn limit(self, spec: Spec<'_>) -> Option<&'static str> {
        Some(match self {
            Self::Limit(limit) => limit,
            Self::NoSteps => lasting(format!(
                "recovery has used up its {}; if it needs more, raise the model's recovery budget by {}",
                counted(spec.claims.recovery_steps, "step"),
                if spec.is_hosted {
                    "`recovery_budget`"
                } else {
                    "`.with_recovery_budget(steps, messages)`"
                }
            )),
            Self::NoNumbers => "the clients have no numbers left",
            Self::LongTimeout => {
                "a liveness test allows a longest timeout of 500,000 ticks and a latency of 62,500 beside such short \
                 timers; state less"
            }
            Self::Storm => "messages multiply without end",
            Self::Known => return None,
        })
    }
}
