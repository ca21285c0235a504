//! The reasons for which a liveness test is not judged.

/// Why a stress has shown less than the model claims. Of several reasons, the last in this list counts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Reason {
    // The exemptions of a protocol.
    /// The healthy nodes are too few, or none of them may lead.
    TooFewHealthy,
    /// One-way faults are claimed only of followers.
    OneWayLeader,
    /// So is slowness.
    SlowLeader,
    /// A damaged node may need an absent one for its repair.
    Damaged,
    /// A gray failure has not happened, because no node has that role and can be spared.
    NoVictim,

    // The limits of a liveness test.
    /// The recovery among its events has not ended.
    NotRecovered,
    /// The node with the hung disk has set no timer of 0 ticks.
    IdleDisk,
    /// Too many messages wait for a paused node.
    Backlog,
    /// The clients have paused for most of the time, because a replica trails.
    Saturated,
    /// Service was good, but the timeouts are too long for a dense load.
    LongWindow,
    /// A run beside a slow follower was too long, or its baseline run did not serve.
    NotCompared,
    /// Service fails, but the load has ended before the bounds. Such a run is undecided.
    SuspectedStall,

    // The limits of the scripts.
    NotWhole,
    TooFewLeft,
    LongLoad,
    IdleTimer,
}
