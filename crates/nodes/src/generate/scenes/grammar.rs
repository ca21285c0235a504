//! The order of an episode's parts, and the weights of their choices.
//!
//! The weights are fitted to known bugs: see `docs/internals/algorithms.md`. A choice that a model lacks, such as a
//! command, is left out of the draw.

#![allow(clippy::enum_glob_use, reason = "the tables name all choices")]

use super::parts::{
    Backlog, Backlog::*, Cause, Cause::*, Company, Company::*, Ending, Ending::*, Extent,
    Extent::*, Goal, Goal::*, How, How::*, Timing, Timing::*, Who, Who::*,
};
use highwater_base::dice::Dice;

/// The choices for one part, each with its weight.
pub(super) type Part<T> = &'static [(T, u32)];

/// The scenes at one place of an episode.
#[derive(Clone, Copy)]
pub(super) struct Stage {
    /// Their number.
    pub scenes: Part<u32>,
    pub cause: Part<Cause>,
    pub goal: Part<Goal>,
}

/// An episode, in the order of its parts.
pub(in crate::generate) struct Grammar {
    /// How far a new cluster gets before its first episode.
    pub(super) opening: Part<Goal>,
    /// All nodes take part, so that something is under way when some are left.
    pub(super) lead_in: Stage,
    pub(super) who: Part<Who>,
    pub(super) company: Part<Company>,
    pub(super) how: Part<How>,
    pub(super) extent: Part<Extent>,
    /// What happens to them at once.
    pub(super) pending: Part<Cause>,
    /// Those left behind go on alone.
    pub(super) alone: Stage,
    /// The others move on.
    pub(super) onward: Stage,
    pub(super) ending: Part<Ending>,
    /// Those left behind act once more, before they hear of that.
    pub(super) unaware: Stage,
    pub(super) backlog: Part<Backlog>,
    /// How far all get after the return.
    pub(super) reunion: Part<Goal>,
    /// In the whole run, one in this number of messages straggles; 0 for none.
    pub(super) stragglers: Part<u32>,
    /// One in this number of delivered messages leaves a copy that straggles; 0 for none.
    pub(super) copies: Part<u32>,
    /// A straggler arrives after one in this number of the steps that could be harmed by it.
    pub(super) arrivals: Part<u32>,
    /// One in this number of saves is followed by a strike; 0 for none. Rarer changes get more.
    pub(super) strikes: Part<u32>,
    /// One in this number of steps is followed by a client's request; 0 for none.
    pub(super) requests: Part<u32>,
    /// One in this number of the requests and decisions by which a follower joins the ISR is late; 0 for none.
    pub(super) joins: u32,
    /// In one in this number of a program's runs, trials show how its controller elects a chosen node.
    pub(super) trials: u32,
}

impl Grammar {
    /// For a part of a run that builds on another.
    pub(in crate::generate) fn any(rng: &mut Dice) -> &'static Self {
        rng.pick(&[&SCENES, &SCENES, &STRAGGLERS, &REJOINS, &COMEBACKS, &READS, &READS, &OUTAGES])
    }
}

/// The whole grammar.
#[rustfmt::skip]
pub(in crate::generate) static SCENES: Grammar = Grammar {
    opening: &[(Nowhere, 1), (Election, 2), (Commit, 12)],
    lead_in: Stage {
        scenes: &[(0, 6), (1, 12), (2, 4)],
        cause: &[
            (Unprompted, 2), (Write, 7), (Read, 2), (Tick, 1), (Heartbeat, 1), (Suspicion, 2), (Command, 12),
            (Restart, 3), (Straggler, 1), (Declared, 7), (Again, 3),
        ],
        goal: &[(Nowhere, 4), (Change, 10), (Quiet, 12), (Append, 4), (Commit, 4), (Election, 1), (Compaction, 5)],
    },
    who: &[(Leader, 12), (Follower, 6), (Controller, 1), (Active, 2), (Victim, 4)],
    company: &[(Alone, 12), (Minority, 10), (Most, 2), (Everyone, 1)],
    how: &[(Held, 5), (Deaf, 8), (Mute, 3), (CutOff, 6), (Paused, 3), (Down, 2), (SlowDisk, 12)],
    extent: &[(Everything, 12), (SomeKinds, 2), (OnePeer, 1), (OfController, 3)],
    pending: &[(Unprompted, 8), (Read, 12), (Write, 6), (Suspicion, 4)],
    alone: Stage {
        scenes: &[(0, 6), (1, 12), (2, 7)],
        cause: &[
            (Write, 6), (Read, 4), (Heartbeat, 1), (Suspicion, 1), (Command, 12), (Restart, 1), (Declared, 2),
            (Again, 2),
        ],
        goal: &[(Nowhere, 9), (Quiet, 12)],
    },
    onward: Stage {
        scenes: &[(0, 1), (1, 12), (2, 6), (3, 4)],
        cause: &[
            (Unprompted, 6), (Write, 7), (Read, 1), (Tick, 3), (Heartbeat, 1), (Suspicion, 2), (Command, 12),
            (Restart, 3), (Straggler, 1), (Declared, 3), (Again, 3),
        ],
        goal: &[
            (Nowhere, 1), (Change, 1), (Quiet, 6), (Append, 2), (Commit, 12), (Election, 4), (IsrChange, 3),
            (Compaction, 9), (CatchUp, 1),
        ],
    },
    ending: &[(Returns, 12), (StaysAway, 1), (Leads, 1)],
    unaware: Stage {
        scenes: &[(0, 4), (1, 12), (2, 1)],
        cause: &[
            (Write, 4), (Read, 10), (Heartbeat, 2), (Suspicion, 4), (Command, 2), (Restart, 12), (Declared, 3),
            (Again, 2),
        ],
        goal: &[(Nowhere, 12), (Quiet, 3)],
    },
    backlog: &[
        (OutdatedFirst, 11), (OldestFirst, 12), (NewestFirst, 5), (OneLink, 6), (Straggles, 8), (Waits, 3),
        (Dropped, 2),
    ],
    reunion: &[(Nowhere, 3), (Change, 5), (Quiet, 5), (Commit, 7), (IsrChange, 4), (CatchUp, 12)],
    stragglers: &[(0, 12), (16, 8), (6, 1)],
    copies: &[(0, 12), (1, 3), (4, 1)],
    arrivals: &[(4, 3), (8, 5), (24, 6)],
    strikes: &[(0, 6), (64, 7), (16, 12)],
    requests: &[(0, 2), (24, 1), (8, 2)],
    joins: 0,
    trials: 4,
};

/// The cluster mostly works, and single messages arrive at the worst moment.
#[rustfmt::skip]
pub(in crate::generate) static STRAGGLERS: Grammar = Grammar {
    lead_in: Stage {
        scenes: &[(1, 6), (3, 9), (8, 9), (20, 2)],
        cause: &[
            (Write, 6), (Read, 2), (Tick, 5), (Heartbeat, 2), (Suspicion, 3), (Command, 2), (Restart, 24),
            (Straggler, 2), (Declared, 2), (Again, 6),
        ],
        goal: &[(Nowhere, 2), (Change, 9), (Quiet, 12), (Commit, 4), (Election, 3), (CatchUp, 3)],
    },
    who: &[(Leader, 12), (Follower, 3), (Victim, 3)],
    company: &[(Alone, 1)],
    how: &[(Held, 8), (Deaf, 2), (SlowDisk, 10)],
    extent: &[(Everything, 1)],
    alone: Stage { scenes: &[(0, 3), (1, 1)], ..SCENES.alone },
    onward: Stage {
        scenes: &[(1, 2), (2, 1)],
        cause: &[(Unprompted, 1), (Command, 2), (Restart, 1), (Straggler, 4)],
        goal: &[(Quiet, 1), (Commit, 4), (Election, 1)],
    },
    backlog: &[(OutdatedFirst, 1), (Straggles, 2)],
    stragglers: &[(48, 10), (24, 12), (12, 8), (6, 3)],
    copies: &[(0, 12), (1, 3), (4, 3)],
    arrivals: &[(4, 2), (8, 1), (24, 1)],
    strikes: &[(0, 6), (32, 10), (8, 8)],
    ..SCENES
};

/// A follower leaves the ISR and joins it again, while late messages arrive. Then it misses a write.
pub(in crate::generate) static REJOINS: Grammar = Grammar {
    opening: &[(Nowhere, 1), (Commit, 1)],
    lead_in: Stage {
        scenes: &[(0, 2), (1, 2), (2, 2), (3, 1)],
        cause: &[(Heartbeat, 6), (Straggler, 2), (Restart, 2), (Again, 4)],
        goal: &[(Nowhere, 1), (Quiet, 2)],
    },
    who: &[(Follower, 1), (Victim, 5)],
    how: &[(Held, 1)],
    pending: &[(Unprompted, 1)],
    alone: Stage { scenes: &[(0, 1)], ..SCENES.alone },
    onward: Stage {
        scenes: &[(1, 2), (2, 1)],
        cause: &[(Unprompted, 2), (Straggler, 2), (Heartbeat, 1)],
        goal: &[(Commit, 1)],
    },
    ending: &[(Returns, 1)],
    unaware: Stage { scenes: &[(0, 4), (1, 1)], cause: &[(Restart, 1)], ..SCENES.unaware },
    backlog: &[(OldestFirst, 1)],
    reunion: &[(Change, 1), (Quiet, 3), (CatchUp, 1)],
    stragglers: &[(16, 1), (8, 1)],
    strikes: &[(0, 2), (32, 1)],
    requests: &[(0, 1)],
    joins: 3,
    ..STRAGGLERS
};

/// Leaders are left behind before they can commit. Others replace them, and they often lead again.
pub(in crate::generate) static COMEBACKS: Grammar = Grammar {
    opening: &[(Election, 2), (Commit, 1)],
    lead_in: Stage { scenes: &[(0, 6), (1, 1)], ..SCENES.lead_in },
    who: &[(Leader, 1)],
    company: &[(Alone, 1), (Most, 5)],
    how: &[(Held, 1), (CutOff, 1)],
    extent: &[(Everything, 1)],
    pending: &[(Unprompted, 1), (Write, 2)],
    alone: Stage {
        scenes: &[(0, 1), (1, 4), (2, 4)],
        cause: &[(Write, 1), (Appointment, 2)],
        goal: &[(Nowhere, 1), (Quiet, 2), (Append, 4)],
    },
    onward: Stage {
        scenes: &[(1, 12), (2, 3), (3, 3)],
        cause: &[(Unprompted, 4), (Appointment, 1)],
        goal: &[(Election, 4), (Commit, 1)],
    },
    ending: &[(Returns, 1), (Leads, 2)],
    unaware: Stage { scenes: &[(0, 3), (1, 1)], ..SCENES.unaware },
    reunion: &[(Nowhere, 6), (Change, 1), (CatchUp, 1)],
    stragglers: &[(0, 1)],
    copies: &[(0, 12), (4, 1)],
    strikes: &[(0, 2), (64, 1)],
    requests: &[(0, 3), (24, 1)],
    trials: 1,
    ..SCENES
};

/// The plainest comeback. Whatever else happens usually takes the leader or its company out of the ISR.
pub(in crate::generate) static REELECTIONS: Grammar = Grammar {
    lead_in: Stage { scenes: &[(0, 1)], ..SCENES.lead_in },
    company: &[(Most, 1)],
    how: &[(Held, 1)],
    pending: &[(Write, 1)],
    alone: Stage { scenes: &[(1, 2), (2, 1)], cause: &[(Write, 1)], goal: &[(Quiet, 1)] },
    onward: Stage { scenes: &[(1, 1)], cause: &[(Unprompted, 1)], goal: &[(Election, 1)] },
    ending: &[(Leads, 1)],
    unaware: Stage { scenes: &[(0, 1)], ..SCENES.unaware },
    strikes: &[(0, 1)],
    requests: &[(0, 1)],
    ..COMEBACKS
};

/// A deposed leader gets a read, and then old messages. Much happens in little time, so that its lease may still run.
pub(in crate::generate) static READS: Grammar = Grammar {
    opening: &[(Commit, 1)],
    lead_in: Stage {
        scenes: &[(0, 1), (1, 2)],
        cause: &[(Write, 1), (Heartbeat, 1), (Read, 4)],
        goal: &[(Quiet, 1)],
    },
    who: &[(Leader, 2), (Follower, 1)],
    company: &[(Alone, 1)],
    how: &[(Held, 1), (Deaf, 1)],
    extent: &[(Everything, 1)],
    pending: &[(Unprompted, 1), (Suspicion, 1), (Read, 1)],
    alone: Stage { scenes: &[(0, 1)], ..SCENES.alone },
    onward: Stage {
        scenes: &[(1, 4), (2, 2), (3, 2)],
        cause: &[(Unprompted, 2), (Write, 1), (Heartbeat, 4), (Appointment, 5), (Restart, 4)],
        goal: &[(Quiet, 4), (Commit, 6), (Election, 2), (IsrChange, 1)],
    },
    ending: &[(Returns, 1)],
    unaware: Stage { scenes: &[(0, 1)], ..SCENES.unaware },
    backlog: &[(OutdatedFirst, 1)],
    reunion: &[(Nowhere, 3), (Commit, 1), (CatchUp, 1)],
    stragglers: &[(0, 1)],
    copies: &[(0, 1), (1, 1)],
    arrivals: &[(0, 1)],
    strikes: &[(0, 1)],
    requests: &[(0, 3), (24, 1)],
    ..SCENES
};

/// An operator acts while followers are away. No message is late, which leaves the steps for commands.
pub(in crate::generate) static OUTAGES: Grammar = Grammar {
    opening: &[(Commit, 1)],
    lead_in: Stage {
        scenes: &[(0, 1), (1, 2)],
        cause: &[(Write, 1), (Command, 4)],
        goal: &[(Quiet, 1)],
    },
    who: &[(Leader, 1), (Follower, 6)],
    company: &[(Alone, 1), (Most, 1)],
    how: &[(CutOff, 2), (Paused, 1), (Down, 2)],
    pending: &[(Unprompted, 1)],
    alone: Stage { scenes: &[(0, 1)], ..SCENES.alone },
    onward: Stage {
        scenes: &[(2, 1), (3, 2), (5, 2), (8, 1)],
        cause: &[(Unprompted, 2), (Command, 4), (Again, 2)],
        goal: &[(Quiet, 2), (Commit, 4), (IsrChange, 3), (Compaction, 1)],
    },
    ending: &[(Returns, 2), (StaysAway, 1)],
    unaware: Stage { scenes: &[(0, 1)], ..SCENES.unaware },
    backlog: &[(OldestFirst, 1)],
    reunion: &[(Change, 1), (CatchUp, 2)],
    stragglers: &[(0, 1)],
    copies: &[(0, 1)],
    strikes: &[(0, 3), (64, 1)],
    requests: &[(0, 3), (24, 1)],
    ..SCENES
};

/// The leader is left alone, and the controller gets one command after another.
pub(in crate::generate) static INCIDENTS: Grammar = Grammar {
    lead_in: Stage { scenes: &[(0, 2), (1, 1)], ..OUTAGES.lead_in },
    who: &[(Follower, 1)],
    company: &[(Alone, 1), (Most, 5)],
    onward: Stage {
        scenes: &[(5, 1), (12, 2)],
        cause: &[(Unprompted, 1), (Command, 1), (Administration, 12), (Again, 1)],
        goal: &[(Quiet, 2), (Commit, 4), (IsrChange, 1)],
    },
    strikes: &[(0, 1)],
    ..OUTAGES
};

/// The scenes of a node that has returned as the leader.
pub(super) const SECOND_TERM: Stage = Stage {
    scenes: &[(1, 12), (2, 7), (3, 3)],
    cause: &[(Unprompted, 5), (Write, 12), (Read, 2), (Command, 3)],
    goal: &[(Quiet, 12), (Commit, 5)],
};

/// What a strike does at its node. [`Unprompted`] begins another episode.
#[rustfmt::skip]
pub(super) const STRIKE: Part<Cause> = &[
    (Unprompted, 10), (Write, 4), (Read, 1), (Suspicion, 3), (Command, 11), (Restart, 12), (Straggler, 3),
    (Declared, 3), (Again, 9),
];

/// The same, where a guided run or a fuzzer leaves an earlier run.
#[rustfmt::skip]
pub(super) const BRANCH: Part<Cause> = &[
    (Unprompted, 16), (Write, 3), (Read, 1), (Suspicion, 6), (Command, 6), (Restart, 12), (Straggler, 10), (Declared, 2),
];

/// What clients send in the middle of a scene.
pub(super) const REQUEST: Part<Cause> = &[(Write, 1), (Read, 1)];

pub(super) const TIMING: Part<Timing> = &[(Aimed, 12), (Suspecting, 5), (Punctual, 3)];

// The node at which each cause happens, and the one that a command names.
pub(super) const WRITE_AT: Part<Who> = &[(Leader, 12), (Follower, 1)];
pub(super) const READ_AT: Part<Who> = &[(Leader, 12), (Follower, 8)];
pub(super) const TIMER_AT: Part<Who> =
    &[(Leader, 12), (Follower, 10), (Controller, 7), (Victim, 5)];
pub(super) const COMMAND_AT: Part<Who> =
    &[(Leader, 12), (Follower, 2), (Controller, 24), (Victim, 1)];
pub(super) const FAULT_AT: Part<Who> =
    &[(Leader, 6), (Follower, 5), (Controller, 3), (Active, 5), (Victim, 12)];
pub(super) const PEER: Part<Who> = &[(Leader, 6), (Follower, 12), (Victim, 4)];
