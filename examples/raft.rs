//! Raft's elections and log replication (Ongaro and Ousterhout, 2014). Reads go through the log.
//!
//! ```text
//! cargo run --release --example raft -- search --without commit-own-term     # figure 8 of the paper
//! cargo run --release --example raft -- explore --symmetry
//! ```

use highwater::{nodes::*, prelude::*};

model! {
    pub(crate) struct Raft {
        /// A leader counts replicas only for entries of its own term; earlier entries are committed with them.
        commit_own_term: bool,
        /// A node votes only for a candidate whose log is at least as recent as its own.
        vote_for_recent_log: bool,
        /// A follower appends entries only if it has the entry before them.
        match_previous: bool,
        /// A node syncs its term, its vote and its log before it answers.
        sync_before_reply: bool,
    }
}

type Term = u32;

/// The term and the index of a log's last entry.
type End = (Term, usize);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Message {
    RequestVote { term: Term, end: End },
    Vote { term: Term },
    Append { term: Term, after: End, entries: Vec<(Term, Request)>, commit: usize },
    Appended { term: Term, index: usize },
    Rejected { term: Term, index: usize },
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Saved {
    term: Term,
    vote: Option<Id>,
    log: Vec<(Term, Request)>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[expect(clippy::large_enum_variant, reason = "a box would be allocated for each copy of a state")]
enum Role {
    Follower,
    Candidate {
        votes: Set<Id>,
    },
    /// For each peer, the entries that it is assumed to have, and those that it has confirmed.
    Leader {
        sent: Map<Id, usize, 8>,
        matched: Map<Id, usize, 8>,
    },
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Replica {
    saved: Saved,
    role: Role,
    commit: usize,
}

impl Node for Replica {
    type Config = Raft;
    type Message = Message;
    type Disk = Saved;

    const PROPERTIES: &'static [Property<Nodes<Self>>] =
        &[always("one-leader-per-term", |_, cluster: &Cluster<Self>| {
            let terms =
                cluster.nodes().filter(|(_, node)| node.leads()).map(|(_, node)| node.saved.term);
            terms.clone().all(|term| terms.clone().filter(|&other| other == term).count() == 1)
        })
        .showing(|_, _| "two nodes lead in the same term".into())];

    const BOUNDS: &'static str = "deliver,write=1,timeout=2";

    fn start(disk: Option<Saved>, io: &mut Io<Self>) -> Self {
        io.set_timer("election", 12);
        Self { saved: disk.unwrap_or_default(), role: Role::Follower, commit: 0 }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        if timer == "heartbeat" {
            return self.replicate(io);
        }
        self.saved.term += 1;
        self.saved.vote = Some(io.id());
        self.role = Role::Candidate { votes: Set::new() };
        self.save(io);
        io.set_timer("election", 12);
        io.broadcast(Message::RequestVote {
            term: self.saved.term,
            end: self.end_at(self.saved.log.len()),
        });
        self.count_vote(io.id(), io);
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        if !self.leads() {
            return io.answer(request, Answer::Refused);
        }
        self.saved.log.push((self.saved.term, request));
        self.save(io);
        self.replicate(io);
    }

    fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
        let term = message.term();
        if term < self.saved.term {
            return;
        }
        if term > self.saved.term {
            self.saved.term = term;
            self.saved.vote = None;
            self.follow(io);
        }
        match message {
            Message::RequestVote { end, .. } => {
                let is_recent =
                    end >= self.end_at(self.saved.log.len()) || !io.config().vote_for_recent_log;
                if is_recent && self.saved.vote.is_none_or(|vote| vote == from) {
                    self.saved.vote = Some(from);
                    io.set_timer("election", 12);
                    io.send(from, Message::Vote { term });
                }
            }
            Message::Vote { .. } => self.count_vote(from, io),
            Message::Append { after, entries, commit, .. } => {
                self.follow(io);
                io.set_timer("election", 12);
                let reply = self.append(after, &entries, commit, io.config());
                io.send(from, reply);
            }
            Message::Appended { index, .. } => {
                let Role::Leader { sent, matched } = &mut self.role else { return };
                matched.insert(from, matched[&from].max(index));
                sent.insert(from, sent[&from].max(index));
                self.advance_commit(io);
            }
            Message::Rejected { index, .. } => {
                let Role::Leader { sent, .. } = &mut self.role else { return };
                if index < sent[&from] {
                    sent.insert(from, index);
                    self.send_entries(from, io);
                }
            }
        }
        self.save(io);
    }
}

impl LogNode for Replica {
    const EPOCH: &'static str = "term";

    fn log(&self) -> LogView {
        let entries = self.saved.log.iter().map(|&(term, request)| (term, request.value()));
        LogView::new(self.saved.term, entries, self.commit).leading(self.leads())
    }

    fn epoch_of(message: &Message) -> Option<u64> {
        Some(message.term().into())
    }
}

impl Message {
    const fn term(&self) -> Term {
        let (Self::RequestVote { term, .. }
        | Self::Vote { term }
        | Self::Append { term, .. }
        | Self::Appended { term, .. }
        | Self::Rejected { term, .. }) = self;
        *term
    }
}

impl Replica {
    const fn leads(&self) -> bool {
        matches!(self.role, Role::Leader { .. })
    }

    fn end_at(&self, index: usize) -> End {
        let term = self.saved.log[..index].last().map_or(0, |&(term, _)| term);
        (term, index)
    }

    fn save(&self, io: &mut Io<Self>) {
        io.save(self.saved.clone());
        if io.config().sync_before_reply {
            io.sync();
        }
    }

    fn follow(&mut self, io: &mut Io<Self>) {
        if self.leads() {
            io.cancel_timer("heartbeat");
            io.set_timer("election", 12);
        }
        self.role = Role::Follower;
    }

    fn count_vote(&mut self, from: Id, io: &mut Io<Self>) {
        let Role::Candidate { votes } = &mut self.role else { return };
        votes.insert(from);
        if votes.len() >= io.majority() {
            let each = |index| io.peers().map(|peer| (peer, index)).collect();
            self.role = Role::Leader { sent: each(self.saved.log.len()), matched: each(0) };
            io.cancel_timer("election");
            self.replicate(io);
        }
    }

    fn replicate(&mut self, io: &mut Io<Self>) {
        for peer in io.peers() {
            self.send_entries(peer, io);
        }
        io.set_timer("heartbeat", 3);
        self.advance_commit(io);
    }

    fn send_entries(&self, peer: Id, io: &mut Io<Self>) {
        let Role::Leader { sent, .. } = &self.role else { return };
        let after = self.end_at(sent[&peer]);
        let entries = self.saved.log[sent[&peer]..].to_vec();
        io.send(
            peer,
            Message::Append { term: self.saved.term, after, entries, commit: self.commit },
        );
    }

    fn append(
        &mut self,
        after: End,
        entries: &[(Term, Request)],
        commit: usize,
        rules: &Raft,
    ) -> Message {
        let term = self.saved.term;
        let (_, start) = after;
        if start > self.saved.log.len() || rules.match_previous && self.end_at(start) != after {
            return Message::Rejected { term, index: self.saved.log.len().min(start - 1) };
        }
        let log = &mut self.saved.log;
        let known =
            entries.iter().zip(&log[start..]).take_while(|(new, own)| new.0 == own.0).count();
        if known < entries.len() {
            log.splice(start + known.., entries[known..].iter().copied());
        }
        let index = start + entries.len();
        self.commit = self.commit.max(commit.min(index));
        Message::Appended { term, index }
    }

    fn advance_commit(&mut self, io: &mut Io<Self>) {
        let Role::Leader { matched, .. } = &self.role else { return };
        let log = &self.saved.log;
        let counts =
            |index| self.end_at(index).0 == self.saved.term || !io.config().commit_own_term;
        let is_stored =
            |index| 1 + matched.values().filter(|&&it| it >= index).count() >= io.majority();
        let Some(commit) = (self.commit + 1..=log.len()).rfind(|&it| counts(it) && is_stored(it))
        else {
            return;
        };
        for index in self.commit..commit {
            let (_, request) = log[index];
            let values =
                || log[..index].iter().filter_map(|(_, request)| request.value()).collect();
            let answer = match request {
                Request::Write(_) => Answer::Done,
                Request::Read(_) => Answer::Log(values()),
            };
            io.answer(request, answer);
        }
        self.commit = commit;
    }
}

pub(crate) fn model() -> Nodes<Replica> {
    let rules = Raft {
        commit_own_term: true,
        vote_for_recent_log: true,
        match_previous: true,
        sync_before_reply: true,
    };
    Nodes::new(3, rules)
        .with_log_invariants()
        .serving_while_down(Limit::Minority)
        .catching_up_without_writes()
        .responsive()
        .serving_under_load()
        .failing_over()
        .symmetric()
        .symmetric_in_values(2)
}

pub(crate) fn main() -> ExitCode {
    Lab::new().model_with_liveness(model()).main()
}
