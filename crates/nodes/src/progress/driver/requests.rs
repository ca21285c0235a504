//! The requests of a recovery, and how long each has waited.

use crate::world::Effects;
use crate::world::clients::Clients;
use crate::{Id, Level, Request, Step, Value};
use std::fmt;

/// A read or a write, with its level; `None` is the strong one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct RequestKind {
    pub is_read: bool,
    pub level: Option<Level>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Sent {
    pub request: Request,
    pub kind: RequestKind,
    pub node: Id,
    pub at: u64,
    /// The last answer to an earlier request, or else `at`. To wait in a queue that moves is no failure.
    pub waits_since: u64,
    /// The client that waits for it; `None` if none does any more.
    pub client: Option<usize>,
}

#[derive(Clone)]
pub(in crate::progress) struct Requests {
    /// The oldest first.
    pub open: Vec<Sent>,
    /// The answers that their clients have not looked at, each with whether it is a success.
    pub answered: Vec<(Sent, bool)>,
    /// The first write that has failed.
    pub failed: Option<(Value, Id)>,
    /// The node that took the last successful write.
    pub writer: Id,
    /// The time of the last success of a strong request.
    pub served_at: Option<u64>,
    /// The client of the next request.
    pub(super) sender: Option<usize>,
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
    pub const WRITE: Self = Self { is_read: false, level: None };
    pub const READ: Self = Self { is_read: true, level: None };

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

    pub const fn level_in_words(self) -> &'static str {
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

impl Requests {
    pub fn new() -> Self {
        Self {
            open: Vec::new(),
            answered: Vec::new(),
            failed: None,
            writer: Id::new(0),
            served_at: None,
            sender: None,
        }
    }

    pub fn follow(&mut self, step: &Step, effects: &Effects, now: u64) {
        if let Some(((request, level), node)) = step.request().zip(step.node()) {
            let kind = RequestKind { is_read: request.value().is_none(), level };
            let client = self.sender.take();
            self.open.push(Sent { request, kind, node, at: now, waits_since: now, client });
        }
        for (_, request, answer) in &effects.answers {
            let index = self.open.iter().position(|it| it.request == *request);
            self.open[index.unwrap_or(0)..].iter_mut().for_each(|it| it.waits_since = now);
            let Some(sent) = index.map(|index| self.open.remove(index)) else { continue };
            if sent.client.is_some() {
                self.answered.push((sent, answer.serves()));
            }
            if answer.serves() && sent.kind.level.is_none() {
                self.served_at = Some(now);
            }
            match request.value() {
                Some(_) if answer.serves() => self.writer = sent.node,
                Some(value) => _ = self.failed.get_or_insert((value, sent.node)),
                None => {}
            }
        }
    }

    pub fn awaited(&self) -> impl Iterator<Item = &Sent> {
        self.open.iter().filter(|it| it.client.is_some())
    }

    /// All clients stop waiting.
    pub fn abandon(&mut self) {
        self.open.iter_mut().for_each(|it| it.client = None);
        self.answered.clear();
    }
}

impl Service {
    pub const fn from_now(clients: &Clients, has_reads: bool) -> Self {
        Self {
            earlier_writes: clients.writes,
            earlier_reads: clients.reads,
            is_read: !has_reads,
            is_written: false,
        }
    }

    pub const fn is_complete(self) -> bool {
        self.is_read && self.is_written
    }

    #[inline]
    pub(super) fn follow(&mut self, effects: &Effects) {
        for (_, request, _) in effects.answers.iter().filter(|(_, _, answer)| answer.serves()) {
            match request {
                Request::Write(value) => {
                    self.is_written |= value.index() >= self.earlier_writes.into();
                }
                Request::Read(read) => self.is_read |= read.0 > self.earlier_reads,
            }
        }
    }
}
