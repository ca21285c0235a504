//! The rules of the protocol, each of which can be disabled.

use crate::wal::prelude::*;

/// The enabled rules.
pub(crate) type WalRules = Rules<WalRule>;

rules! {
    /// A rule without which something goes wrong.
    pub enum WalRule {
        TimelineCheck, "timeline-check", true, "a record or a backup of another timeline is rejected";
        NextLsn, "next-lsn", true,
            "a record is appended only at its own LSN; otherwise the standby is caught up";
        FlushBeforeAck, "flush-before-ack", true,
            "a synchronous standby flushes a record before it acknowledges it";
        AllSynchronous, "all-synchronous", true,
            "a QUORUM write waits for every synchronous standby, not for any standby";
        CopyAcrossTimelines, "copy-across-timelines", true,
            "a standby of another timeline gets a full copy, whatever its LSN";
        NewWindow, "new-window", true,
            "records of an old timeline are never resent in a new one";
        MatchTimeline, "match-timeline", false, "a record is appended only to a log of the same timeline";
        FlushBackup, "flush-backup", false,
            "every standby flushes a backup, so that a crash cannot bring back the history before it";
        KeepLongerLog, "keep-longer-log", false,
            "a backup never shortens a standby's log of the same timeline";
        ReplacePromoted, "replace-promoted", false,
            "when a synchronous standby is promoted, the old primary takes its place";
        CatchUpAll, "catch-up-all", false,
            "a primary that returns catches up every standby that it reaches";
        FenceWaitingWrites, "fence-waiting-writes", false, "a waiting write fails when its timeline ends";
    }
}
