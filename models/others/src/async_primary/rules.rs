//! Rules that keep replicas correct.

use crate::async_primary::prelude::*;

/// The enabled guards.
pub type Rules = highwater_ticks::Rules<Guard>;

rules! {
    /// A rule without which something goes wrong.
    pub enum Guard {
        FenceStale, "fence-stale", true,
            "messages of another primary, generation or history than the current one are rejected";
        NextOffset, "next-offset", true,
            "a replica applies a write only at its next offset; otherwise it is synchronized";
        OwnHistory, "own-history", true,
            "a replica applies only writes of its own history; otherwise it is synchronized";
        PartialInHistory, "partial-in-history", true,
            "only a replica with the primary's history gets just the missing writes; any other gets all data";
        PartialInBacklog, "partial-in-backlog", true,
            "a replica that lacks writes older than the backlog gets all data";
        NewHistoryOnPromotion, "new-history-on-promotion", true, "a promoted replica starts a new history";
        NewHistoryAfterLoss, "new-history-after-loss", false,
            "a primary that lost writes in a crash starts a new history";
        NeverBack, "never-back", false,
            "a full sync is ignored if its receiver has newer data of the same history";
        CatchUpAgain, "catch-up-again", false,
            "a replica that differs from the primary is synchronized again once no message to it is in flight";
    }
}
