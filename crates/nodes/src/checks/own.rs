//! The invariants that this folder checks, because they need more than a view of the logs. Programs rely on their
//! numbers.

use highwater_invariants::PropertyId;
use highwater_invariants::distributed::weak_reads::OF_TRACES;

/// The first number of users' properties. It must not grow, or users' models could run out of numbers.
pub(crate) const FREE: usize = 23;

pub(super) const ALL: [PropertyId; 7] = [
    COMMITTED_VALUES,
    APPLIED_STATE,
    LINEARIZABLE,
    ELECTABLE,
    LEADER_BEFORE_COMMIT,
    LEADER_WRITES,
    WEAK_READS,
];

pub(super) const COMMITTED_VALUES: PropertyId = PropertyId::new(
    7,
    "committed-values",
    "a write is committed at most once, a refused one never, and no other value is",
);

pub(super) const APPLIED_STATE: PropertyId = PropertyId::new(
    9,
    "applied-state",
    "a node applies only committed entries, and its state is the result of exactly those that it has applied",
);

pub(super) const LINEARIZABLE: PropertyId = PropertyId::new(
    PropertyId::ClientLinearizability.index(),
    PropertyId::ClientLinearizability.name(),
    "writes and reads are linearizable; a write without an answer may take effect once, or never; a refused write \
     never does; reads follow the order of the committed log",
);

pub(super) const LEADER_WRITES: PropertyId =
    PropertyId::new(14, "leader-writes", "a LEADER write is in a leader's log when it is answered");

pub(super) const ELECTABLE: PropertyId = PropertyId::new(
    15,
    "electable-has-committed",
    "every node that the controller may elect has every committed entry, except those that it has lost in a crash before the controller could know",
);

pub(super) const WEAK_READS: PropertyId =
    PropertyId::new(16, OF_TRACES.name(), OF_TRACES.statement());

/// Without a leader, most invariants would pass with little to check.
pub(super) const LEADER_BEFORE_COMMIT: PropertyId =
    PropertyId::new(22, "leader-before-commit", "nothing is committed before some node has led");
