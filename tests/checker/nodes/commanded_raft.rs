//! A Raft whose leader takes an operator's command: either to hand over, or to compact its log.

use highwater::{nodes::*, prelude::*};
use std::time::Duration;

model! {
    pub(super) struct Commanded {
        /// 0: the command is `transfer`, and reads use a lease; 1: it is `compact`, and there are no reads.
        compacts: u8 = 0..=1,
        /// During a transfer, a read does not join the round of an earlier one.
        own_round_in_transfer: bool,
        /// A snapshot of an earlier term is refused audibly.
        answer_old_snapshots: bool,
    }
}

const LEASE: Duration = Duration::from_millis(9);
const PATIENCE: u16 = 12;

type Log = Vec<(u32, Option<Value>)>;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum Body {
    Ask { last: (u32, usize), is_forced: bool },
    Grant,
    Append { at: usize, before: u32, entries: Log, commit: usize },
    Snapshot(Log),
    Have(usize),
    Lack(usize),
    Check(Request),
    Checked(Request),
    TakeOver,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Saved {
    term: u32,
    vote: Option<Id>,
    log: Log,
    /// Number of entries that only a snapshot can bring to others.
    base: usize,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Replica {
    saved: Saved,
    commit: usize,
    leader: Option<Id>,
    promised: Duration,
    /// The term in which this process has stood for election.
    candidacy: u32,
    /// `None` unless it leads.
    lead: Option<Lead>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Lead {
    next: [usize; 3],
    matched: [usize; 3],
    lease: Duration,
    is_transferring: bool,
    /// The unconfirmed rounds, each with its beginning and its reads. The first read names it.
    rounds: Vec<(Duration, Vec<Request>)>,
}

impl Node for Replica {
    type Config = Commanded;
    type Message = Message;
    type Disk = Saved;

    const ACTIONS: &'static [Action] = &[Action::WithPeer("transfer"), Action::Alone("compact")];

    fn has_action(config: &Commanded, action: &str) -> bool {
        (action == "compact") == (config.compacts == 1)
    }

    fn clock_drift(config: &Commanded) -> Option<u8> {
        (config.compacts == 0).then_some(10)
    }

    fn start(disk: Option<Saved>, io: &mut Io<Self>) -> Self {
        let saved = disk.unwrap_or_default();
        let mut node = Self { commit: saved.base, saved, ..Self::default() };
        node.follow(None, io);
        node
    }

    fn timeout(&mut self, _timer: &'static str, io: &mut Io<Self>) {
        let Some(lead) = &self.lead else { return self.campaign(false, io) };
        io.set_timer("tick", 3);
        if let Some((_, reads)) = lead.rounds.last() {
            io.broadcast(self.message(Body::Check(reads[0])));
        }
        self.push_all(io);
    }

    fn act(&mut self, action: &'static str, peer: Id, io: &mut Io<Self>) {
        if action == "compact" {
            self.saved.base = self.commit;
            self.store(io);
        } else if let Some(lead) = &mut self.lead
            && lead.matched[peer.index()] == self.saved.log.len()
        {
            (lead.lease, lead.is_transferring) = (Duration::ZERO, true);
            io.send(peer, self.message(Body::TakeOver));
        }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        let is_current = self.term_at(self.commit) == self.saved.term;
        match (request, &mut self.lead) {
            (Request::Write(value), Some(_)) => self.propose(Some(value), io),
            (Request::Read(_), Some(lead)) if is_current => {
                let may_join = !(lead.is_transferring && io.config().own_round_in_transfer);
                match lead.rounds.last_mut() {
                    _ if io.now() < lead.lease => self.serve(request, io),
                    Some((begun, reads)) if may_join && io.now() < *begun + LEASE => {
                        reads.push(request);
                    }
                    _ => {
                        lead.rounds.push((io.now(), vec![request]));
                        io.broadcast(self.message(Body::Check(request)));
                    }
                }
            }
            _ => io.answer(request, Answer::Refused),
        }
    }

    fn receive(&mut self, from: Id, Message { term, body }: Message, io: &mut Io<Self>) {
        let is_loyal = match io.config().compacts {
            0 => self.lead.is_some() || io.now() < self.promised,
            _ => self.leader.is_some(),
        };
        if matches!(body, Body::Ask { is_forced: false, .. }) && is_loyal {
            return;
        }
        if term > self.saved.term {
            self.enter(term, io);
        }
        match body {
            Body::Snapshot(_) if term < self.saved.term && !io.config().answer_old_snapshots => {}
            Body::Append { .. } | Body::Snapshot(_) if term < self.saved.term => {
                io.send(from, self.message(Body::Lack(self.saved.log.len())));
            }
            _ if term < self.saved.term => {}
            body => self.obey(from, body, io),
        }
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Message {
    term: u32,
    body: Body,
}

impl Replica {
    const fn message(&self, body: Body) -> Message {
        Message { term: self.saved.term, body }
    }

    fn term_at(&self, end: usize) -> u32 {
        self.saved.log[..end].last().map_or(0, |it| it.0)
    }

    fn last(&self) -> (u32, usize) {
        (self.term_at(self.saved.log.len()), self.saved.log.len())
    }

    fn store(&self, io: &mut Io<Self>) {
        io.save(self.saved.clone());
        io.sync();
    }

    fn follow(&mut self, leader: Option<Id>, io: &mut Io<Self>) {
        self.leader = leader;
        if io.config().compacts == 0 {
            self.promised = io.now() + Duration::from_millis(PATIENCE.into());
        }
        await_leader(io);
    }

    fn enter(&mut self, term: u32, io: &mut Io<Self>) {
        if let Some(lead) = self.lead.take() {
            lead.rounds
                .into_iter()
                .flat_map(|it| it.1)
                .for_each(|read| io.answer(read, Answer::Refused));
            await_leader(io);
        }
        (self.saved.term, self.saved.vote, self.leader) = (term, None, None);
        self.store(io);
    }

    fn campaign(&mut self, is_forced: bool, io: &mut Io<Self>) {
        self.enter(self.saved.term + 1, io);
        (self.saved.vote, self.candidacy) = (Some(io.id()), self.saved.term);
        await_leader(io);
        self.store(io);
        io.broadcast(self.message(Body::Ask { last: self.last(), is_forced }));
    }

    /// Handles a message of its own term.
    fn obey(&mut self, from: Id, body: Body, io: &mut Io<Self>) {
        let answer = match body {
            Body::Ask { last, .. } if self.saved.vote.is_none() && last >= self.last() => {
                self.saved.vote = Some(from);
                await_leader(io);
                Body::Grant
            }
            Body::Grant if self.leader.is_none() && self.candidacy == self.saved.term => {
                self.leader = Some(io.id());
                self.lead = Some(Lead { next: [self.saved.log.len(); 3], ..Lead::default() });
                io.set_timer("tick", 3);
                return self.propose(None, io);
            }
            Body::Append { at, before, entries, commit } => {
                self.follow(Some(from), io);
                if at > self.saved.log.len() || self.term_at(at) != before {
                    Body::Lack(self.saved.log.len().min(at - 1))
                } else {
                    self.merge(at, entries, commit)
                }
            }
            Body::Snapshot(entries) => {
                self.follow(Some(from), io);
                self.saved.base = self.saved.base.max(entries.len());
                self.merge(0, entries, usize::MAX)
            }
            Body::Check(round) => {
                self.follow(Some(from), io);
                Body::Checked(round)
            }
            Body::TakeOver => return self.campaign(true, io),
            body => return self.note(from, &body, io),
        };
        self.store(io);
        io.send(from, self.message(answer));
    }

    fn merge(&mut self, at: usize, entries: Log, commit: usize) -> Body {
        let end = at + entries.len();
        if self.saved.log.get(at..end) != Some(&entries) {
            self.saved.log.splice(at.., entries);
        }
        self.commit = self.commit.max(commit.min(end));
        Body::Have(end)
    }

    /// A leader gets an answer.
    fn note(&mut self, from: Id, body: &Body, io: &mut Io<Self>) {
        let Some(lead) = &mut self.lead else { return };
        let (next, matched) = (&mut lead.next[from.index()], &mut lead.matched[from.index()]);
        match *body {
            Body::Have(end) => {
                (*next, *matched) = (end.max(*next), end.max(*matched));
                let is_behind = *next < self.saved.log.len();
                if end > self.commit && self.term_at(end) == self.saved.term {
                    let values = self.saved.log[self.commit..end].iter().filter_map(|it| it.1);
                    values.for_each(|it| io.answer(Request::Write(it), Answer::Done));
                    self.commit = end;
                }
                if is_behind {
                    self.push(from, io);
                }
            }
            Body::Lack(keep) if keep.max(*matched) < *next => {
                *next = keep.max(*matched);
                self.push(from, io);
            }
            Body::Checked(round) => {
                let Some(index) = lead.rounds.iter().position(|it| it.1[0] == round) else {
                    return;
                };
                if !lead.is_transferring {
                    lead.lease = lead.rounds[index].0 + LEASE;
                }
                let reads: Vec<_> = lead.rounds.drain(..=index).flat_map(|it| it.1).collect();
                for read in reads {
                    self.serve(read, io);
                }
            }
            _ => {}
        }
    }

    fn serve(&self, read: Request, io: &mut Io<Self>) {
        let values = self.saved.log[..self.commit].iter().filter_map(|it| it.1);
        io.answer(read, Answer::Log(values.collect()));
    }

    fn propose(&mut self, value: Option<Value>, io: &mut Io<Self>) {
        self.saved.log.push((self.saved.term, value));
        self.store(io);
        self.push_all(io);
    }

    fn push_all(&mut self, io: &mut Io<Self>) {
        io.peers().for_each(|peer| self.push(peer, io));
    }

    fn push(&mut self, peer: Id, io: &mut Io<Self>) {
        let Saved { log, base, .. } = &self.saved;
        let Some(lead) = &mut self.lead else { return };
        let at = lead.next[peer.index()];
        let body = if at < *base {
            Body::Snapshot(log[..*base].to_vec())
        } else {
            let entries: Log = log[at..].iter().take(2).copied().collect();
            lead.next[peer.index()] += entries.len();
            Body::Append { at, before: self.term_at(at), entries, commit: self.commit }
        };
        io.send(peer, self.message(body));
    }
}

fn await_leader(io: &mut Io<Replica>) {
    io.set_timer("tick", PATIENCE + 2 * io.id().index() as u16);
}

impl LogNode for Replica {
    fn log(&self) -> LogView {
        let Saved { term, log, base, .. } = &self.saved;
        let applied: Vec<_> = log[..self.commit].iter().filter_map(|it| it.1).collect();
        LogView::new(*term, log[*base..].iter().copied(), self.commit)
            .leading(self.lead.is_some())
            .after_snapshot(self.term_at(*base), *base)
            .with_applied(self.commit, applied)
    }

    fn epoch_of(message: &Message) -> Option<u64> {
        (!matches!(message.body, Body::Lack(_))).then_some(message.term.into())
    }
}

fn model(compacts: u8) -> Nodes<Replica> {
    let rules = Commanded { compacts, own_round_in_transfer: true, answer_old_snapshots: true };
    Nodes::new(3, rules).with_state_machine(<[Value]>::to_vec).responsive()
}

pub(super) fn transferring() -> Nodes<Replica> {
    model(0)
}

pub(super) fn compacting() -> Nodes<Replica> {
    model(1).without_reads()
}
