//! Reads, and writes that wait (PROTOCOL.md section 5).

use crate::raft::prelude::*;

/// A client's write, as an entry of a leader's log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Ticket {
    /// The leader.
    pub leader: NodeId,
    /// The entry.
    pub entry: EntryId,
    /// Its term.
    pub term: Term,
    /// Its index.
    pub index: Index,
}

/// A LINEARIZABLE read that waits until a quorum confirms its leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct WaitingRead {
    pub(super) context: ReadContext,
    pub(super) leader: NodeId,
    pub(super) key: KeyId,
    /// The nodes that have confirmed the leader.
    pub(super) acknowledged: NodeSet,
    /// The last write that clients knew when the read began.
    pub(super) seen: EntryId,
}

impl RaftGroup {
    /// Appends a client's write at the leader, and replicates it.
    pub(super) fn submit(&mut self, leader: NodeId, write: Write) -> Ticket {
        let member = &mut self.members[leader];
        let term = member.term;
        let entry = self.history.append(member.log, Said { term, write: Some(write) });
        let index = self.history.last_index(entry);
        member.log = entry;
        member.matched[leader.index()] = short(index);
        self.hosts.tell(|| Event::ClientEntryAppended { leader, term, index, write });
        self.broadcast(leader, None);
        Ticket { leader, entry, term, index }
    }

    /// Whether the leader that took a write can acknowledge it as committed.
    pub(super) fn is_committed(&self, ticket: &Ticket) -> bool {
        self.may_be_committed(ticket)
            && self.members[ticket.leader].leads()
            && self.commit_index(ticket.leader) >= ticket.index
    }

    /// Whether the leader may still acknowledge a write, because it leads in the same term.
    pub(super) fn may_be_committed(&self, ticket: &Ticket) -> bool {
        let leader = &self.members[ticket.leader];
        leader.leads() && leader.term == ticket.term || !self.has(RaftRule::AnswerOwnTerm)
    }

    /// Starts a read: the leader asks all peers to confirm it. Returns the read's number.
    pub(super) fn start_read(&mut self, leader: NodeId, key: KeyId) -> ReadContext {
        self.reads_started += 1;
        let (context, seen) = (self.reads_started, self.promises.seen);
        let acknowledged = NodeSet::from_iter([leader]);
        self.reads.push(WaitingRead { context, leader, key, acknowledged, seen });
        let term = self.members[leader].term;
        self.hosts.tell(|| Event::ReadIndexStarted { leader, term, context });
        self.broadcast(leader, Some(context));
        context
    }

    /// Whether a read may be served, because a quorum has confirmed its leader.
    pub(super) fn has_quorum(&self, read: &WaitingRead) -> bool {
        let needed = if self.has(RaftRule::ReadByQuorum) { self.settings.quorum() } else { 1 };
        let leader = &self.members[read.leader];
        // A leader that has committed its own no-op knows all entries committed before its term.
        read.acknowledged.len() >= needed
            && (self.history.get(leader.applied).term == leader.term
                || !self.has(RaftRule::ReadOwnTerm))
    }

    /// Completes a read that has its quorum. Returns the current value of its key.
    pub(super) fn complete_read(&mut self, place: usize) -> Option<ValueId> {
        let WaitingRead { context, leader, key, .. } = self.reads.remove(place);
        let term = self.members[leader].term;
        self.hosts.tell(|| Event::ReadIndexCompleted { leader, term, context });
        self.answer_read(leader, ReadLevel::Linearizable, key)
    }

    /// Answers a read from the leader's applied data.
    pub(super) fn answer_read(
        &mut self,
        leader: NodeId,
        level: ReadLevel,
        key: KeyId,
    ) -> Option<ValueId> {
        let value = value(&self.history, self.members[leader].applied, key);
        let commit_index = self.commit_index(leader);
        self.hosts.tell(|| Event::ClientRead { leader, level, key, value, commit_index });
        value
    }

    /// Whether the value of `key` at `leader` is at least as new as in `seen`.
    pub(super) fn is_fresh(&self, leader: NodeId, key: KeyId, seen: EntryId) -> bool {
        let (history, applied) = (&self.history, self.members[leader].applied);
        history.begins_with(applied, seen)
            || value(history, applied, key) == value(history, seen, key)
    }

    /// Answers clients whose requests are complete, and drops writes that can no longer be acknowledged.
    pub(super) fn answer_clients(&mut self) -> Answered {
        let mut answered = Answered::default();
        let mut writes = std::mem::take(&mut self.writes);
        writes.retain(|ticket| {
            let is_committed = self.is_committed(ticket);
            if is_committed {
                self.promises.acknowledge(ticket.entry, &self.history);
                answered.writes += 1;
            }
            !is_committed && self.may_be_committed(ticket)
        });
        self.writes = writes;
        let mut place = 0;
        while let Some(&read) = self.reads.get(place) {
            if !self.has_quorum(&read) {
                place += 1;
                continue;
            }
            let WaitingRead { leader, key, seen, .. } = read;
            self.promises.news.note(Promise::ReadFresh, self.is_fresh(leader, key, seen));
            self.complete_read(place);
            let mut writes = self.history.backwards(self.members[leader].applied);
            let is_of_key = |entry: Entry| entry.write.is_some_and(|write| write.key == key);
            if let Some((source, _)) = writes.find(|(_, entry)| is_of_key(*entry)) {
                self.promises.see(source, &self.history);
            }
            answered.reads += 1;
        }
        answered
    }
}
