//! The log of all requests in a recovery. Clients, the judge and the report read it.

use crate::world::Effects;
use crate::world::clients::Clients;
use crate::{Answer, Id, Level, Request, Step};
use highwater_engine::collections::Set;
use serde::Serialize;
use std::fmt;

/// A read or a write, with its level; `None` is the strong one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct RequestKind {
    pub is_read: bool,
    pub level: Option<Level>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum RequestOutcome {
    Served,
    Refused,
    /// A write that may take effect all the same.
    Failed,
    /// Its node has stopped, so its client expects no answer.
    Lost,
    Open,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Sent {
    pub request: Request,
    pub kind: RequestKind,
    pub node: Id,
    pub at: u64,
    /// Whether it is older than the recovery. Its level and its time are then unknown.
    pub is_earlier: bool,
    /// The last answer to an earlier request, or else `at`. To wait in a queue that moves is no failure.
    pub waits_since: u64,
    /// The client that waits for it; `None` if none does any more.
    pub client: Option<usize>,
    pub outcome: RequestOutcome,
    /// The time of that outcome.
    pub ended_at: Option<u64>,
}

#[derive(Clone)]
pub(in crate::progress) struct Requests {
    /// Those without an answer, the oldest first.
    open: Vec<Sent>,
    /// The others, in the order of their answers. The clients have taken the first `taken`.
    answered: Vec<Sent>,
    taken: usize,
    writer: Id,
    served_at: Option<u64>,
    service: Service,
}

/// Whether a read and a write have succeeded since some moment.
#[derive(Clone, Copy, Default, Hash)]
pub(in crate::progress) struct Service {
    /// Numbers of requests before that moment. Answers to those prove nothing.
    earlier_writes: u16,
    earlier_reads: u16,
    /// Also true if the protocol has no reads.
    pub is_read: bool,
    pub is_written: bool,
}

impl RequestKind {
    pub(crate) const WRITE: Self = Self { is_read: false, level: None };
    pub(crate) const READ: Self = Self { is_read: true, level: None };

    /// The next request of this kind, unless the clients have no numbers left.
    pub(super) fn step(self, node: Id, clients: &Clients) -> Option<Step> {
        let choice = 0;
        if self.is_read {
            clients.next_read().map(|read| match self.level {
                None => Step::Read { node, read, choice },
                Some(Level::Leader) => Step::LeaderRead { node, read, choice },
                Some(Level::Local) => Step::LocalRead { node, read, choice },
            })
        } else {
            clients.next_value().map(|value| match self.level {
                None => Step::Write { node, value, choice },
                Some(_) => Step::LeaderWrite { node, value, choice },
            })
        }
    }

    pub(crate) const fn level_in_words(self) -> &'static str {
        match self.level {
            None => "",
            Some(Level::Leader) => "LEADER ",
            Some(Level::Local) => "LOCAL ",
        }
    }
}

impl fmt::Display for RequestKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.level_in_words(), if self.is_read { "read" } else { "write" })
    }
}

impl Sent {
    pub(crate) const fn new(request: Request, level: Option<Level>, node: Id, at: u64) -> Self {
        Self {
            request,
            kind: RequestKind { is_read: matches!(request, Request::Read(_)), level },
            node,
            at,
            is_earlier: false,
            waits_since: at,
            client: None,
            outcome: RequestOutcome::Open,
            ended_at: None,
        }
    }

    pub(crate) fn is_served(&self) -> bool {
        self.outcome == RequestOutcome::Served
    }
}

impl Requests {
    pub(crate) fn new(clients: &Clients) -> Self {
        let earlier =
            |(request, node)| Sent { is_earlier: true, ..Sent::new(request, None, node, 0) };
        Self {
            open: clients.taken().map(earlier).collect(),
            answered: Vec::new(),
            taken: 0,
            writer: Id::new(0),
            served_at: None,
            service: Service::default(),
        }
    }

    /// Notes the answers of a step, and the requests that it has lost.
    #[inline]
    pub(crate) fn follow(&mut self, step: &Step, effects: &Effects, now: u64) {
        for (_, request, answer) in &effects.answers {
            self.answer(*request, answer, now);
        }
        if step.is_crash() || effects.has_stopped {
            for sent in &mut self.open {
                if sent.outcome == RequestOutcome::Open && Some(sent.node) == step.node() {
                    sent.outcome = RequestOutcome::Lost;
                    sent.ended_at = Some(now);
                }
            }
        }
    }

    pub(crate) fn add(&mut self, sent: Sent) {
        self.open.push(sent);
    }

    fn answer(&mut self, request: Request, answer: &Answer, now: u64) {
        if answer.serves() {
            self.service.note_success(request);
        }
        let index = self.open.iter().position(|it| it.request == request);
        self.open[index.unwrap_or(0)..].iter_mut().for_each(|it| it.waits_since = now);
        let Some(mut sent) = index.map(|index| self.open.remove(index)) else { return };
        sent.ended_at = Some(now);
        sent.outcome = match answer {
            Answer::Refused => RequestOutcome::Refused,
            Answer::Failed => RequestOutcome::Failed,
            _ => RequestOutcome::Served,
        };
        if sent.is_served() && !sent.is_earlier {
            if sent.kind.level.is_none() {
                self.served_at = Some(now);
            }
            if !sent.kind.is_read {
                self.writer = sent.node;
            }
        }
        self.answered.push(sent);
    }

    /// Whether it has the newest request that the cluster has open. Earlier calls have checked the others.
    #[inline]
    pub(super) fn covers(&self, clients: &Clients) -> bool {
        clients.newest().is_none_or(|newest| self.open.iter().rev().any(|it| it.request == newest))
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = &Sent> + Clone {
        self.answered.iter().chain(&self.open)
    }

    /// The requests without an answer, the oldest first.
    pub(crate) fn open(&self) -> &[Sent] {
        &self.open
    }

    /// Those for which some client waits.
    pub(crate) fn awaited(&self) -> impl Iterator<Item = &Sent> {
        self.open.iter().filter(|it| it.client.is_some())
    }

    /// The node that took the last successful write.
    pub(crate) const fn writer(&self) -> Id {
        self.writer
    }

    /// The time of the last success of a strong request.
    pub(crate) const fn served_at(&self) -> Option<u64> {
        self.served_at
    }

    pub(crate) const fn service(&self) -> Service {
        self.service
    }

    /// From now on, only the answers to later requests count as service.
    pub(super) const fn restart_service(&mut self, clients: &Clients, has_reads: bool) {
        self.service = Service {
            earlier_writes: clients.writes,
            earlier_reads: clients.reads,
            is_read: !has_reads,
            is_written: false,
        };
    }

    /// The answers since the last call, for which some client has waited.
    pub(crate) fn take_answers(&mut self) -> Vec<Sent> {
        let first = std::mem::replace(&mut self.taken, self.answered.len());
        self.answered[first..].iter().filter(|it| it.client.is_some()).copied().collect()
    }

    /// Does not count these ticks as a part of any wait.
    pub(crate) fn postpone(&mut self, ticks: u64, now: u64) {
        for sent in &mut self.open {
            sent.waits_since = now.min(sent.waits_since + ticks);
        }
    }

    /// The clients stop waiting for the requests at all other nodes.
    pub(crate) fn abandon_except_at(&mut self, nodes: Set<Id>) {
        for sent in self.open.iter_mut().filter(|it| !nodes.contains(&it.node)) {
            sent.client = None;
        }
    }

    /// All clients stop waiting.
    pub(crate) fn abandon(&mut self) {
        self.abandon_except_at(Set::new());
        self.taken = self.answered.len();
    }
}

impl Service {
    pub(crate) const fn is_complete(self) -> bool {
        self.is_read && self.is_written
    }

    fn note_success(&mut self, request: Request) {
        match request {
            Request::Write(value) => self.is_written |= value.index() >= self.earlier_writes.into(),
            Request::Read(read) => self.is_read |= read.0 > self.earlier_reads,
        }
    }
}
