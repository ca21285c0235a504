//! Why a rung ends without a proof.

use crate::Step;

#[derive(Debug)]
pub(super) enum Stop {
    /// These steps from this initial state seem to violate a property.
    Violation(usize, Vec<Step>),
    /// After these steps from this initial state, an entry is in no log, and recovery does not bring it back.
    Loss(usize, Vec<Step>),
    /// A limit, as in `out of time`.
    Limit(&'static str),
    /// The model breaks a requirement of every exploration.
    Flaw(String),
    /// A property has looked at the messages in flight, which no state has.
    ReadsNetwork,
    /// No state violates a property, but for this reason, one may depend on the messages in flight.
    Untried(String),
}

pub(super) const ENDLESS: &str = "its states seem to be endless";
pub(super) const OUT_OF_MEMORY: &str = "out of memory";

/// How far an exploration is, by its [`Meter`].
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Counts {
    pub work: u64,
    pub effort: u64,
    pub states: u64,
    pub node_states: u64,
    pub level: u32,
    /// Whether a probe has seen a field growing.
    pub is_endless: bool,
}

/// Asks whether a rung may go on.
pub(super) type Proceed<'p> = &'p dyn Fn(Counts) -> Result<(), Stop>;

/// Counts the work of a rung, and checks its limits. Unlike time, work is the same on every machine.
pub(super) struct Meter<'p> {
    /// A unit is about one lookup in a table.
    pub work: u64,
    pub states: u64,
    /// The states of one node in the latest search for components. They may be endless before the rung has a state.
    pub node_states: u64,
    /// The number of bounded steps that lead to the state at hand. States with fewer come first.
    pub level: u32,
    /// The steps that have run in another process.
    pub hosted_steps: u64,
    /// The [effort](Meter::effort) at which a rung ends, once it counts as endless.
    pub effort_max: Option<u64>,
    /// Whether no limit applies for the moment.
    pub is_exempt: bool,
    proceed: Proceed<'p>,
}

impl<'p> Meter<'p> {
    /// The work of running a node's code.
    pub(crate) const REAL_STEP: u64 = 128;
    /// The work of computing a successor, and looking for its cover.
    pub(crate) const SUCCESSOR: u64 = 16;
    const HOSTED_STEP: u64 = 32 * Self::REAL_STEP;
    const BETWEEN_CHECKS: u64 = 1 << 15;

    pub(super) const fn new(proceed: Proceed<'p>) -> Self {
        Self {
            work: 0,
            states: 0,
            node_states: 0,
            level: 0,
            hosted_steps: 0,
            effort_max: None,
            is_exempt: false,
            proceed,
        }
    }

    /// The work, with the cost of asking another process.
    pub(super) const fn effort(&self) -> u64 {
        self.work + self.hosted_steps * Self::HOSTED_STEP
    }

    #[inline]
    pub(super) fn spend(&mut self, work: u64) -> Result<(), Stop> {
        let is_due = self.work % Self::BETWEEN_CHECKS + work >= Self::BETWEEN_CHECKS;
        self.work += work;
        // A node's code may be slow.
        if is_due || work >= Self::REAL_STEP && highwater_base::stop::is_over() {
            self.check()
        } else {
            Ok(())
        }
    }

    pub(super) fn counts(&self) -> Counts {
        Counts {
            work: self.work,
            effort: self.effort(),
            states: self.states,
            node_states: self.node_states,
            level: self.level,
            is_endless: self.effort_max.is_some(),
        }
    }

    pub(super) fn check(&self) -> Result<(), Stop> {
        if self.is_exempt {
            return Ok(());
        }
        if self.effort_max.is_some_and(|most| self.effort() > most) {
            return Err(Stop::Limit(ENDLESS));
        }
        (self.proceed)(self.counts())
    }
}
