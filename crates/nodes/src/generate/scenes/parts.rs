//! The choices for each part of an episode. [`super::grammar`] has their weights.

use super::style::choices;

/// The first node that is left behind, or the node at which something happens.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Who {
    Leader,
    Follower,
    Controller,
    /// The node of the last step, which is in the middle of something.
    Active,
    /// A replica that was left behind or stopped lately. Many bugs need one that fails again before it has recovered.
    Victim,
}

/// The followers that are left behind with the first node.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Company {
    Alone,
    /// As many as leave the others a majority.
    Minority,
    /// All but one.
    Most,
    /// All, as in a power failure.
    Everyone,
}

/// How nodes are left behind.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum How {
    /// Their messages are held, in both directions.
    Held,
    /// Only those to them.
    Deaf,
    /// Only those from them.
    Mute,
    /// Their messages are lost.
    CutOff,
    Paused,
    Down,
    /// Messages flow, but their work in progress (timers of 0 ticks) is held.
    SlowDisk,
}

/// Which of their messages are held.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Extent {
    Everything,
    SomeKinds,
    OnePeer,
    OfController,
}

/// What sets the nodes in motion.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    /// Only what the goal needs.
    Unprompted,
    Write,
    Read,
    /// The timer that is due next.
    Tick,
    /// A short timer, which sends heartbeats and retries.
    Heartbeat,
    /// A long timer, which detects failures.
    Suspicion,
    /// An operator's command.
    Command,
    /// One that names a node, as a transfer of the lead or a change of members does.
    Appointment,
    /// One that the controller takes, such as a reassignment.
    Administration,
    /// A node stops, and starts again.
    Restart,
    /// A late message arrives.
    Straggler,
    /// A kind of step that only some models declare, such as a drift of clocks or an I/O error.
    Declared,
    /// The last cause, at the same node. A second crash or command meets the first one half done.
    Again,
}

/// How far the nodes get. A scene ends with the very step after which the views show its goal.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Goal {
    /// No message arrives.
    Nowhere,
    /// Some view changes.
    Change,
    /// No message is left, or the views stand still.
    Quiet,
    /// A follower's log grows.
    Append,
    /// A write is answered.
    Commit,
    /// Some node leads in a later epoch.
    Election,
    /// The leader's ISR changes.
    IsrChange,
    /// Some log is compacted further.
    Compaction,
    /// All followers have the leader's log, and are in its ISR.
    CatchUp,
}

/// What becomes of the held messages when their nodes return.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Backlog {
    OldestFirst,
    NewestFirst,
    /// Those that were sent before their sender's epoch changed arrive, and the others straggle.
    OutdatedFirst,
    /// Those of one link arrive, and the others straggle.
    OneLink,
    /// They arrive one by one, in later scenes.
    Straggles,
    /// They wait for the end of the run.
    Waits,
    Dropped,
}

/// How an episode ends.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Ending {
    Returns,
    /// The next episode begins without these nodes.
    StaysAway,
    /// The first of them is elected, before it hears from its company.
    Leads,
}

/// Which timer fires when quiet nodes have not reached their goal.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Timing {
    /// The most helpful. To elect a node, a controller gets whatever timers and commands make it choose that one.
    Aimed,
    /// In an election, any failure detector.
    Suspecting,
    /// The one that is due. Leases end, and voters may ignore a candidate until their own timers have run out.
    Punctual,
}

choices!(Who, Company, How, Extent, Cause, Goal, Backlog, Ending, Timing);
