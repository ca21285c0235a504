//! The rules that keep a group safe. Disable one to see which failure it prevents.

use crate::raft::prelude::*;

/// The enabled rules.
pub type Rules = highwater_ticks::Rules<RaftRule>;

rules! {
    /// A rule that keeps a group safe.
    pub enum RaftRule {
        VoteOnce, "vote-once", true, "a node votes for only one candidate per term";
        KeepVote, "keep-vote", true, "a node remembers its vote after a crash";
        VoteUpToDate, "vote-up-to-date", true,
            "a node votes only for a candidate whose log is at least as up to date as its own";
        CountOwnVotes, "count-own-votes", true, "a vote counts only in the term in which it was given";
        RefuseStaleAppend, "refuse-stale-append", true, "an append of an older term is refused";
        FollowBeforeAppend, "follow-before-append", true,
            "a leader that receives an append of its own or a later term first becomes a follower";
        MatchBeforeAppend, "match-before-append", true,
            "entries are appended only after the entry that precedes them in the leader's log";
        CutConflict, "cut-conflict", true, "an entry whose term differs from the leader's is removed, with all later ones";
        CutOnlyConflict, "cut-only-conflict", true, "entries that agree with an append are not removed";
        CountOwnAnswers, "count-own-answers", true,
            "a follower's acknowledgement counts only in the term in which it was given";
        CommitByQuorum, "commit-by-quorum", true, "a leader commits only entries that a quorum has";
        CommitOwnTerm, "commit-own-term", true,
            "a leader commits entries of older terms only together with one of its own";
        CommitMatched, "commit-matched", false,
            "a follower commits only as far as its log is known to agree with the leader's";
        AnswerOwnTerm, "answer-own-term", true,
            "a write is acknowledged only if its leader still leads in the same term";
        ReadByQuorum, "read-by-quorum", true,
            "a LINEARIZABLE read is served only after a quorum has confirmed the leader";
        LeadByQuorum, "lead-by-quorum", false,
            "a leader steps down if no quorum has answered it for an election timeout";
        AskFirst, "ask-first", false,
            "after its election timeout, a node becomes a candidate only if a quorum would vote for it";
        ReadOwnTerm, "read-own-term", false,
            "a LINEARIZABLE read is served only after the leader has committed an entry of its own term";
    }
}
