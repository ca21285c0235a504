//! The result of recovery.

use super::outage::Outage;
use super::stall::Stall;
use crate::Id;
use crate::stress::Stress;
use highwater_engine::collections::Set;

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Recovered {
    /// Whether a read was answered, or the protocol has none.
    pub is_read: bool,
    pub is_written: bool,
    pub ticks: u64,
    /// The nodes that have stopped over damaged data.
    pub given_up: Set<Id>,
    /// The nodes that have not come back, although their data is intact.
    pub stuck: Set<Id>,
    /// The number of committed entries that all replicas must get, once clients are served.
    pub target: Option<usize>,
    /// Whether clients are not served, and the faults so far exceed their limits among the present voters.
    pub is_beyond_limits: bool,
    /// Whether a failure of `serving_while_down` was excused, because further nodes were damaged or recovering.
    pub had_too_few_fit: bool,
    /// The claim that has failed; recovery ends there.
    pub stall: Option<Stall>,
    pub stress: Stress,
    /// The faults under which a case was judged.
    pub outage: Outage,
    /// Why the stress has shown less than the model claims.
    pub unjudged: Option<Unjudged>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Unjudged {
    NotWhole,
    TooFewLeft,
    LongTimeout,
    IdleTimer,
    SmallCore,
    LongTrial,
    /// Too many messages wait for a paused node.
    Backlog,
}
