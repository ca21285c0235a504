//! The identity of a state: everything that its future depends on.
//!
//! It omits the clock (due times are relative), message ids, election deadlines (operations start elections), and
//! fields that a node's role does not use. A read is identified by its position among the waiting reads. Entries are
//! numbered in order of first appearance in the state, so neither their age nor discarded entries matter.

use crate::raft::prelude::*;
use smallvec::SmallVec;

/// Numbers entries in order of first appearance.
struct Numbering<'h> {
    history: &'h History,
    /// By entry: its number from 1, or 0 before its first appearance. The start of all logs has number 1.
    numbers: SmallVec<u16, 48>,
    named: u16,
}

impl<'h> Numbering<'h> {
    fn new(history: &'h History) -> Self {
        let mut numbers = smallvec::from_elem(0, history.entries());
        numbers[EntryId::START.place()] = 1;
        Self { history, numbers, named: 1 }
    }

    /// Writes a log backwards: its entries that have no number yet, then the number of the first entry that has one.
    fn write(&mut self, log: EntryId, words: &mut Words) {
        let mut entry = log;
        while self.numbers[entry.place()] == 0 {
            let it = self.history.get(entry);
            let write = it
                .write
                .map_or(0, |write| u64::from(write.key.0) << 16 | u64::from(write.value.0.get()));
            // The upper 32 bits are never 0, which distinguishes an entry from the number that ends a log.
            words.word(u64::from(it.term + 1) << 32 | write);
            self.named += 1;
            self.numbers[entry.place()] = self.named;
            entry = it.before;
        }
        words.word(self.numbers[entry.place()].into());
    }
}

impl Identity for RaftGroup {
    fn identify(&self, words: &mut Words) {
        let Self { hosts, promises, writes, reads, .. } = self;
        let mut numbering = Numbering::new(&self.history);
        for node in hosts.all.iter() {
            self.identify_member(node, &mut numbering, words);
        }
        words.word(hosts.network.in_flight() as u64);
        for (due, message) in hosts.network.messages() {
            let ends = (message.source.index() << 4 | message.destination.index()) as u64;
            let due = due.since(hosts.now()) << 8 | ends;
            self.identify_message(due, &message.payload, &mut numbering, words);
        }
        words.word((writes.len() << 16 | reads.len() << 8) as u64 | u64::from(self.values));
        for ticket in writes {
            words.word(ticket.leader.index() as u64);
            numbering.write(ticket.entry, words);
        }
        for WaitingRead { acknowledged, key, leader, seen, .. } in reads {
            let acknowledged = u64::from(acknowledged.bits());
            words.word(acknowledged << 32 | u64::from(key.0) << 8 | leader.index() as u64);
            numbering.write(*seen, words);
        }
        words.word(u64::from(promises.committed_in) << 32 | promises.elected.len() as u64);
        for log in [promises.committed, promises.acknowledged, promises.seen] {
            numbering.write(log, words);
        }
        for (term, node) in &promises.elected {
            words.word(u64::from(*term) << 32 | node.index() as u64);
        }
    }
}

impl RaftGroup {
    fn identify_member(&self, node: NodeId, numbering: &mut Numbering<'_>, words: &mut Words) {
        let Member { term, vote, role, votes, answered, heartbeat_due, next, matched, .. } =
            &self.members[node];
        let vote = vote.map_or(0, |vote| vote.index() as u64 + 1);
        let votes = if *role == Role::Candidate { votes.bits() } else { 0 };
        let is_up = self.hosts.up.contains(node);
        words.word(
            u64::from(*term) << 32
                | u64::from(votes) << 16
                | vote << 8
                | (*role as u64) << 1
                | u64::from(is_up),
        );
        // Without election deadlines, the answers to a leader have no effect.
        let (heartbeat, answered) = match role {
            Role::Leader => (heartbeat_due.since(self.hosts.now()), 0),
            Role::Follower | Role::Candidate => (0, answered.bits()),
        };
        let cut = self.hosts.network.cut_from(node).bits();
        words.word(heartbeat << 32 | u64::from(answered) << 16 | u64::from(cut));
        numbering.write(self.members[node].log, words);
        numbering.write(self.members[node].applied, words);
        if *role == Role::Leader {
            for peer in self.hosts.peers(node) {
                words.word(u64::from(next[peer.index()]) << 32 | u64::from(matched[peer.index()]));
            }
        }
    }

    fn identify_message(
        &self,
        due_and_ends: u64,
        message: &Message,
        numbering: &mut Numbering<'_>,
        words: &mut Words,
    ) {
        // The position of a waiting read, from 1; 0 if it no longer waits.
        let place = |read: Option<ReadContext>| {
            let place = self.reads.iter().position(|running| Some(running.context) == read);
            place.map_or(0, |place| place as u64 + 1)
        };
        let (kind, number, another, log) = match *message {
            Message::RequestVote { term, log } => (0, term.into(), None, Some(log)),
            Message::Ask { term, log } => (4, term.into(), None, Some(log)),
            Message::Vote { term, is_granted } => {
                (1, u64::from(term) << 1 | u64::from(is_granted), None, None)
            }
            Message::Answer { asked, term, is_yes } => {
                (5, u64::from(asked) << 32 | u64::from(term) << 1 | u64::from(is_yes), None, None)
            }
            Message::Append(Append { term, previous, commit_index, read, log }) => {
                let of_log = u64::from(term) << 32 | u64::from(previous);
                (2, of_log, Some(u64::from(commit_index) << 32 | place(read)), Some(log))
            }
            Message::Appended(answer) => {
                let Appended { term, is_accepted, match_index, conflict_index, read } = answer;
                let of_read = u64::from(term) << 32 | place(read) << 1 | u64::from(is_accepted);
                (3, of_read, Some(u64::from(match_index) << 32 | u64::from(conflict_index)), None)
            }
        };
        words.word(due_and_ends << 3 | kind);
        words.word(number);
        if let Some(another) = another {
            words.word(another);
        }
        if let Some(log) = log {
            numbering.write(log, words);
        }
    }
}
