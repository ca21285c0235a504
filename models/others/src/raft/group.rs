//! The complete state of a group, its creation, election deadlines and message dispatch. The other parts of the
//! protocol have a file each.

use crate::raft::prelude::*;
use smallvec::SmallVec;

/// The recorded events of a group.
pub(crate) type RaftTrace = Trace<ShownMessage, Event>;

/// The role that a node believes it has.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum Role {
    /// Follows a leader, or waits for one.
    #[default]
    Follower,
    /// Stands for election.
    Candidate,
    /// Leads the group.
    Leader,
}

impl Role {
    /// The role's name in traces and states.
    pub const fn name(self) -> &'static str {
        ["follower", "candidate", "leader"][self as usize]
    }
}

/// A node's state (PROTOCOL.md section 4). Indexes per peer are `u16`, because a run ends before it has more than
/// 60,000 entries.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Member {
    /// The latest term that it knows. Durable.
    pub term: Term,
    /// Its vote in that term. Durable.
    pub vote: Option<NodeId>,
    /// Its log. Durable.
    pub log: EntryId,
    /// Its role; follower while it is down.
    pub role: Role,
    /// The applied part of its log. Entries are applied as soon as they are committed, so this is also its commit
    /// index.
    pub applied: EntryId,
    /// Its election deadline. With [`RaftRule::LeadByQuorum`], a leader steps down at its deadline.
    pub deadline: Tick,
    /// As a leader: when its next heartbeat is due.
    pub heartbeat_due: Tick,
    /// As a candidate: the nodes that voted for it, including itself.
    pub votes: NodeSet,
    /// Peers that, since the deadline was set, answered a leader's appends or said yes to a pre-vote.
    pub answered: NodeSet,
    /// As a leader, by node: the index of the next entry to send.
    pub next: [u16; MAX_NODE_IDS],
    /// As a leader, by node: the last index known to match the leader's log.
    pub matched: [u16; MAX_NODE_IDS],
}

/// `index` as a `u16`, capped at its maximum.
#[inline]
pub(super) const fn short(index: Index) -> u16 {
    if index < u16::MAX as Index { index as u16 } else { u16::MAX }
}

impl Member {
    /// Whether it believes it leads.
    pub fn leads(&self) -> bool {
        self.role == Role::Leader
    }

    /// Makes it a follower, and clears its votes and replication progress.
    pub(super) fn follow(&mut self) {
        let Self { role, votes, next, matched, .. } = Self::default();
        *self = Self { role, votes, next, matched, ..*self };
    }
}

state! {
    /// A group of nodes with one replicated log (PROTOCOL.md section 4), and its clients. For names and byte strings, use
    /// [`RaftCluster`](crate::raft::RaftCluster).
    pub struct RaftGroup(settings: Settings, timeouts: Timeouts, trace: RaftTrace) {
        pub(super) settings: Settings = settings,
        pub(super) timeouts: Timeouts = timeouts,
        pub(super) hosts: Hosts<Message, ShownMessage, Event> = Hosts::new(settings.nodes, settings.network_delay_ticks, trace),
        pub(super) history: History = History::new(Said::default()),
        pub(super) members: PerNode<Member> = PerNode::new(settings.nodes, Member::default),
        /// Writes of non-blocking clients that wait for a quorum.
        pub(super) writes: SmallVec<Ticket, 2> as copied,
        /// LINEARIZABLE reads that wait for a quorum, oldest first.
        pub(super) reads: SmallVec<WaitingRead, 2> as copied,
        /// Number of reads started, used as their ids.
        pub(super) reads_started: ReadContext,
        /// The highest value written so far, so that each write gets a new one.
        pub(super) values: u8,
        /// Ghost state: the commitments so far, which no node knows completely.
        pub(super) promises: Promises,
    }
}

impl RaftGroup {
    /// A new group without a leader.
    pub fn new(settings: Settings, timeouts: Timeouts, trace: RaftTrace) -> Self {
        let mut group = Self::initial(settings, timeouts, trace);
        let seed = settings.seed;
        group.hosts.tell(|| Event::NetworkCreated { seed });
        for node in group.hosts.all.iter() {
            group.draw(node);
        }
        let nodes = group.hosts.all.iter();
        group.hosts.tell(|| Event::GroupCreated {
            nodes: nodes.collect(),
            election_timeout_range: settings.election_timeout_ticks,
            heartbeat_interval: settings.heartbeat_interval_ticks,
            seed,
        });
        group
    }

    /// The commitments so far.
    pub fn promises(&self) -> &Promises {
        &self.promises
    }

    /// The commit index of `node`.
    pub(super) fn commit_index(&self, node: NodeId) -> Index {
        self.history.last_index(self.members[node].applied)
    }

    /// The index of the last entry in the log of `node`.
    pub(super) fn last_index(&self, node: NodeId) -> Index {
        self.history.last_index(self.members[node].log)
    }

    /// Whether there is a leader, and all nodes that are up have the same log and commit index.
    pub(super) fn has_converged(&self) -> bool {
        let mut up = self.hosts.up.iter().map(|node| &self.members[node]);
        let Some(first) = up.next() else { return false };
        let is_same = |member: &Member| (member.log, member.applied) == (first.log, first.applied);
        self.leader(None).is_some() && up.all(is_same)
    }

    /// Picks a new election deadline for `node` (PROTOCOL.md section 3).
    pub(super) fn draw(&mut self, node: NodeId) {
        let member = &mut self.members[node];
        let timeout = self.timeouts.draw(node, member.term);
        let deadline = self.hosts.now().after(timeout);
        member.deadline = deadline;
        member.answered = NodeSet::EMPTY;
        self.hosts.tell(|| Event::DeadlineReset { node, deadline, timeout });
    }

    pub(super) fn send(&mut self, from: NodeId, to: NodeId, message: Message) {
        self.hosts.send(from, to, message, || message.shown(&self.history));
    }

    pub(super) fn receive(&mut self, message: &highwater_ticks::kernel::Message<Message>) {
        let highwater_ticks::kernel::Message { id, source, destination: node, payload } = *message;
        if !self.hosts.up.contains(source) || !self.hosts.up.contains(node) {
            return self.hosts.tell(|| Event::MessageIgnored { message_id: id });
        }
        let before = self.members[node];
        match payload {
            Message::RequestVote { term, log } => {
                self.receive_request_vote(node, source, term, log);
            }
            Message::Vote { term, is_granted } => self.receive_vote(node, source, term, is_granted),
            Message::Ask { term, log } => self.receive_ask(node, source, term, log),
            Message::Answer { asked, term, is_yes } => {
                self.receive_answer(node, source, asked, term, is_yes);
            }
            Message::Append(append) => self.receive_append(node, source, append),
            Message::Appended(answer) => self.receive_appended(node, source, answer),
        }
        self.note_handled(node, &payload, &before);
    }

    /// Makes `node` a follower (PROTOCOL.md section 6).
    pub(super) fn step_down(&mut self, node: NodeId, term: Term, reason: Reason) {
        let member = &mut self.members[node];
        let (old_role, old_term) = (member.role, member.term);
        if term > old_term {
            member.term = term;
            member.vote = None;
        }
        member.follow();
        self.reads.retain(|read| read.leader != node);
        self.draw(node);
        self.hosts.tell(|| Event::BecameFollower { node, old_role, old_term, term, reason });
    }

    /// Applies `node`'s log up to `commit_index`.
    pub(super) fn apply_through(&mut self, node: NodeId, commit_index: Index) {
        let beginning = self.history.through(self.members[node].log, commit_index);
        for entry in self.history.beyond(beginning, self.commit_index(node)) {
            let applied = &mut self.members[node].applied;
            *applied = self.history.append_copy(*applied, entry);
            let InLog { index, content: Said { term, write }, .. } = self.history.get(entry);
            self.hosts.tell(|| Event::EntryApplied { node, index, term, write });
            self.note_applied(node);
        }
    }
}
