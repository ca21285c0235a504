//! Log replication and commitment (PROTOCOL.md section 8).

use crate::raft::prelude::*;

impl RaftGroup {
    /// Sends each peer its missing entries, or a heartbeat.
    pub(super) fn broadcast(&mut self, leader: NodeId, read: Option<ReadContext>) {
        for peer in self.hosts.peers(leader) {
            self.send_append(leader, peer, read);
        }
    }

    fn send_append(&mut self, leader: NodeId, peer: NodeId, read: Option<ReadContext>) {
        let member = &self.members[leader];
        let previous = Index::from(member.next[peer.index()]).saturating_sub(1);
        let last = previous.saturating_add(self.settings.append_entries_max);
        let append = Append {
            term: member.term,
            previous,
            log: self.history.through(member.log, last),
            commit_index: self.commit_index(leader),
            read,
        };
        self.send(leader, peer, Message::Append(append));
    }

    pub(super) fn receive_append(&mut self, node: NodeId, leader: NodeId, append: Append) {
        let Append { term, previous, log, commit_index, read } = append;
        let member = &self.members[node];
        if term < member.term && self.has(RaftRule::RefuseStaleAppend) {
            let conflict_index = self.last_index(node) + 1;
            return self.refuse_append(node, leader, conflict_index, read);
        }
        let stays = member.leads() && !self.has(RaftRule::FollowBeforeAppend);
        if (term > member.term || member.role != Role::Follower) && !stays {
            self.step_down(node, term, Reason::AppendEntriesAuthority);
        }
        self.draw(node);
        if let Some(conflict_index) = self.conflict(node, previous, log) {
            return self.refuse_append(node, leader, conflict_index, read);
        }
        self.take_entries(node, previous, log);
        let (last, match_index) = (self.last_index(node), self.history.last_index(log));
        if commit_index > self.commit_index(node) {
            let agrees = if self.has(RaftRule::CommitMatched) { match_index } else { last };
            self.apply_through(node, commit_index.min(agrees));
        }
        let (follower, commit_index) = (node, self.commit_index(node));
        let event = Event::AppendAccepted { follower, leader, term, match_index, commit_index };
        self.hosts.tell(|| event);
        let term = self.members[node].term;
        let conflict_index = last + 1;
        let answer = Appended { term, is_accepted: true, match_index, conflict_index, read };
        self.send(node, leader, Message::Appended(answer));
    }

    fn refuse_append(
        &mut self,
        node: NodeId,
        leader: NodeId,
        conflict_index: Index,
        read: Option<ReadContext>,
    ) {
        let term = self.members[node].term;
        let answer = Appended { term, is_accepted: false, match_index: 0, conflict_index, read };
        self.send(node, leader, Message::Appended(answer));
    }

    /// The index to resend from, if `node` cannot append the entries after `previous`.
    fn conflict(&self, node: NodeId, previous: Index, log: EntryId) -> Option<Index> {
        let own = self.members[node].log;
        let last = self.history.last_index(own);
        if previous > last {
            return Some(last + 1);
        }
        let term = |log| self.history.get(self.history.through(log, previous)).term;
        let own_term = term(own);
        if own_term == term(log) || !self.has(RaftRule::MatchBeforeAppend) {
            return None;
        }
        // Resend from the first entry of the conflicting term.
        let of_term = self.history.backwards(own).skip_while(|(_, entry)| entry.index > previous);
        let of_term = of_term.take_while(|(_, entry)| entry.term == own_term);
        Some(of_term.last().map_or(1, |(_, entry)| entry.index))
    }

    fn take_entries(&mut self, node: NodeId, previous: Index, log: EntryId) {
        let (cuts_conflict, history) = (self.has(RaftRule::CutConflict), &mut self.history);
        let own = &mut self.members[node].log;
        if !self.settings.rules.has(RaftRule::CutOnlyConflict) {
            *own = history.through(*own, previous);
        }
        // Fast path: usually the node has all sent entries.
        if history.begins_with(*own, log) {
            return;
        }
        for sent in history.beyond(log, previous) {
            let entry = history.get(sent);
            let existing = history.get(history.through(*own, entry.index));
            let is_there = existing.index == entry.index;
            if !is_there || existing.term != entry.term && cuts_conflict {
                let kept = history.through(*own, entry.index - 1);
                *own = history.append_copy(kept, sent);
            }
        }
    }

    pub(super) fn receive_appended(&mut self, node: NodeId, follower: NodeId, answer: Appended) {
        let Appended { term, is_accepted, match_index, conflict_index, read } = answer;
        let counts_all = !self.has(RaftRule::CountOwnAnswers);
        let member = &self.members[node];
        if term > member.term {
            return self.step_down(node, term, Reason::HigherTermAppendResponse);
        }
        if !member.leads() || !(term == member.term || counts_all) {
            return;
        }
        if self.has(RaftRule::LeadByQuorum) {
            // Answers from a quorum extend the leader's deadline.
            let answered = &mut self.members[node].answered;
            answered.insert(follower);
            if answered.len() + 1 >= self.settings.quorum() {
                self.draw(node);
            }
        }
        let (member, place) = (&mut self.members[node], follower.index());
        if !is_accepted {
            member.next[place] = short(conflict_index).max(1);
            return self.send_append(node, follower, read);
        }
        member.matched[place] = member.matched[place].max(short(match_index));
        member.next[place] = member.matched[place] + 1;
        let mut reads = self.reads.iter_mut();
        if let Some(it) = reads.find(|it| Some(it.context) == read && it.leader == node) {
            it.acknowledged.insert(follower);
        }
        self.advance_commit(node);
    }

    fn advance_commit(&mut self, leader: NodeId) {
        let Some(commit_index) = self.committable(leader) else { return };
        let term = self.members[leader].term;
        self.apply_through(leader, commit_index);
        self.hosts.tell(|| Event::CommitAdvanced { leader, term, commit_index });
        self.broadcast(leader, None);
    }

    /// The highest index that the leader can newly commit.
    fn committable(&self, leader: NodeId) -> Option<Index> {
        let (member, commit_index) = (&self.members[leader], self.commit_index(leader));
        let needed = if self.has(RaftRule::CommitByQuorum) { self.settings.quorum() } else { 1 };
        let waiting = self.history.backwards(member.log).map(|(_, entry)| entry);
        let found = waiting.take_while(|entry| entry.index > commit_index).find(|entry| {
            let matched = member.matched[..self.settings.nodes].iter();
            matched.filter(|&&it| Index::from(it) >= entry.index).count() >= needed
                && (entry.term == member.term || !self.has(RaftRule::CommitOwnTerm))
        });
        found.map(|entry| entry.index)
    }
}
