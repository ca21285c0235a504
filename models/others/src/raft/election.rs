//! Elections (PROTOCOL.md section 7).

use crate::raft::prelude::*;

impl RaftGroup {
    pub(super) fn stand_for_election(&mut self, node: NodeId) {
        let member = &mut self.members[node];
        member.role = Role::Candidate;
        member.term += 1;
        member.vote = Some(node);
        member.votes = NodeSet::from_iter([node]);
        let (candidate, term, log) = (node, member.term, member.log);
        self.draw(node);
        let (last_log_term, last_log_index) = self.up_to_dateness(log);
        let event = Event::ElectionStarted { candidate, term, last_log_index, last_log_term };
        self.hosts.tell(|| event);
        for peer in self.hosts.peers(node) {
            self.send(node, peer, Message::RequestVote { term, log });
        }
    }

    /// The term and index of the last entry. Of two logs, the one with the greater pair is more up to date.
    fn up_to_dateness(&self, log: EntryId) -> (Term, Index) {
        let last = self.history.get(log);
        (last.term, last.index)
    }

    pub(super) fn receive_request_vote(
        &mut self,
        node: NodeId,
        candidate: NodeId,
        term: Term,
        log: EntryId,
    ) {
        if term > self.members[node].term {
            self.step_down(node, term, Reason::HigherTermRequestVote);
        }
        let member = self.members[node];
        let up_to_date = self.up_to_dateness(log) >= self.up_to_dateness(member.log);
        let is_free = member.vote.is_none_or(|vote| vote == candidate);
        let granted = term == member.term
            && (is_free || !self.has(RaftRule::VoteOnce))
            && (up_to_date || !self.has(RaftRule::VoteUpToDate));
        if granted {
            self.members[node].vote = Some(candidate);
            self.draw(node);
        }
        let (voter, term) = (node, member.term);
        self.hosts.tell(|| Event::VoteDecided { voter, candidate, term, granted, up_to_date });
        self.send(node, candidate, Message::Vote { term, is_granted: granted });
    }

    pub(super) fn receive_vote(&mut self, node: NodeId, voter: NodeId, term: Term, granted: bool) {
        let counts_all = !self.has(RaftRule::CountOwnVotes);
        let member = &mut self.members[node];
        if term > member.term {
            return self.step_down(node, term, Reason::HigherTermVoteResponse);
        }
        if member.role == Role::Candidate && granted && (term == member.term || counts_all) {
            member.votes.insert(voter);
            if member.votes.len() >= self.settings.quorum() {
                self.become_leader(node);
            }
        }
    }

    fn become_leader(&mut self, leader: NodeId) {
        let member = &mut self.members[leader];
        let term = member.term;
        member.log = self.history.append(member.log, Said { term, write: None });
        let no_op_index = self.history.last_index(member.log);
        member.role = Role::Leader;
        member.next = [short(no_op_index); MAX_NODE_IDS];
        member.matched = [0; MAX_NODE_IDS];
        member.matched[leader.index()] = short(no_op_index);
        member.heartbeat_due = self.hosts.now().after(self.settings.heartbeat_interval_ticks);
        self.hosts.tell(|| Event::LeaderElected { leader, term, no_op_index });
        self.promises.note_elected(leader, term);
        if self.has(RaftRule::LeadByQuorum) {
            self.draw(leader);
        }
        self.broadcast(leader, None);
    }
}

/// Pre-vote ([`RaftRule::AskFirst`]): a node becomes a candidate only if a quorum would vote for it.
///
/// Without it, a node that receives no messages keeps raising its term, and its vote requests depose working leaders.
impl RaftGroup {
    /// Asks all peers whether they would vote for `node`.
    pub(super) fn ask_for_votes(&mut self, node: NodeId) {
        self.draw(node);
        let (term, log) = (self.members[node].term, self.members[node].log);
        for peer in self.hosts.peers(node) {
            self.send(node, peer, Message::Ask { term, log });
        }
    }

    pub(super) fn receive_ask(
        &mut self,
        node: NodeId,
        candidate: NodeId,
        asked: Term,
        log: EntryId,
    ) {
        let member = &self.members[node];
        let is_up_to_date = self.up_to_dateness(log) >= self.up_to_dateness(member.log);
        let is_yes = asked >= member.term && is_up_to_date && !member.leads();
        self.send(node, candidate, Message::Answer { asked, term: member.term, is_yes });
    }

    pub(super) fn receive_answer(
        &mut self,
        node: NodeId,
        voter: NodeId,
        asked: Term,
        term: Term,
        is_yes: bool,
    ) {
        let member = &mut self.members[node];
        if term > member.term {
            return self.step_down(node, term, Reason::HigherTermVoteResponse);
        }
        if !member.leads() && asked == member.term && is_yes {
            member.answered.insert(voter);
            if member.answered.len() + 1 >= self.settings.quorum() {
                self.stand_for_election(node);
            }
        }
    }
}
