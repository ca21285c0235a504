//! Ghost state: the group's commitments so far, which no node knows completely.

use crate::raft::prelude::*;
use smallvec::SmallVec;

/// The commitments so far, and the guarantees that the last operation tested.
#[derive(Debug, Default)]
pub struct Promises {
    /// The longest log that any node has applied.
    pub committed: EntryId,
    /// The term of the first node that applied the last entry of `committed`.
    pub committed_in: Term,
    /// The last acknowledged write.
    pub acknowledged: EntryId,
    /// The last write that a client knows, from an acknowledgement or a LINEARIZABLE read.
    pub seen: EntryId,
    /// The winners of elections, by term; only terms in which a node can still win.
    pub elected: SmallVec<(Term, NodeId), 4>,
    /// The guarantees that the last operation tested, by [`Promise`].
    pub news: News,
}

clone_in_place!(Promises: copied { elected } cloned { committed, committed_in, acknowledged, seen, news });

impl Promises {
    pub(super) fn note_elected(&mut self, node: NodeId, term: Term) {
        let other = self.elected.iter().find(|(known, _)| *known == term);
        let is_kept = other.is_none_or(|(_, other)| *other == node);
        self.news.note(Promise::OneLeader, is_kept);
        if other.is_none() {
            self.elected.push((term, node));
        }
    }

    /// Records whether a node keeps its vote within a term.
    pub(super) fn note_vote(&mut self, before: &Member, after: &Member) {
        if before.vote.is_some() && before.term == after.term {
            self.news.note(Promise::VoteStays, before.vote == after.vote);
        }
    }

    /// Records that a client's write was acknowledged.
    pub(super) fn acknowledge(&mut self, entry: EntryId, history: &History) {
        if !history.begins_with(self.acknowledged, entry) {
            self.acknowledged = entry;
        }
        self.see(entry, history);
    }

    pub(super) fn see(&mut self, entry: EntryId, history: &History) {
        if !history.begins_with(self.seen, entry) {
            self.seen = entry;
        }
    }
}

impl RaftGroup {
    pub(super) fn note_applied(&mut self, node: NodeId) {
        let Member { applied, term, .. } = self.members[node];
        let Self { history, promises, .. } = self;
        let is_known = history.begins_with(promises.committed, applied);
        let goes_on = !is_known && history.begins_with(applied, promises.committed);
        promises.news.note(Promise::AppliedOnce, is_known || goes_on);
        if goes_on {
            promises.committed = applied;
            promises.committed_in = term;
        }
    }

    /// Checks the effect of a message on a node; `before` is the node's state before the message.
    pub(super) fn note_handled(&mut self, node: NodeId, message: &Message, before: &Member) {
        let (after, promises) = (&self.members[node], &mut self.promises);
        if before.leads() && after.leads() {
            let has_only_grown = self.history.begins_with(after.log, before.log);
            promises.news.note(Promise::LeaderAppends, has_only_grown);
        }
        if message.term() < before.term {
            promises.news.note(Promise::StaleChangesNothing, before == after);
        }
        if matches!(message, Message::RequestVote { .. }) {
            promises.note_vote(before, after);
        }
    }
}
