//! The requests of a stress, and how long each has waited.

use super::{Halted, NO_NUMBERS, Recovery};
use crate::world::Effects;
use crate::{Id, Level, Request, Step, Value};
use std::fmt;

/// A read or a write, with its level; `None` is the strong one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct RequestKind {
    pub is_read: bool,
    pub level: Option<Level>,
}

#[derive(Clone, Copy, Debug)]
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
pub(super) struct Requests {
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
    sender: Option<usize>,
}

impl RequestKind {
    pub const WRITE: Self = Self { is_read: false, level: None };
    pub const READ: Self = Self { is_read: true, level: None };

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
        let (open, answered) = (Vec::new(), Vec::new());
        Self { open, answered, failed: None, writer: Id::new(0), served_at: None, sender: None }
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
            self.answered.extend(sent.client.map(|_| (sent, answer.serves())));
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

impl Recovery<'_> {
    /// Makes a new request.
    pub(super) fn send(
        &mut self,
        kind: RequestKind,
        node: Id,
        client: Option<usize>,
    ) -> Result<Effects, Halted> {
        let (clients, choice) = (&self.executor.world().shared.clients, 0);
        let step = if kind.is_read {
            clients.next_read().map(|read| match kind.level {
                None => Step::Read { node, read, choice },
                Some(Level::Leader) => Step::LeaderRead { node, read, choice },
                Some(Level::Local) => Step::LocalRead { node, read, choice },
            })
        } else {
            clients.next_value().map(|value| match kind.level {
                None => Step::Write { node, value, choice },
                Some(_) => Step::LeaderWrite { node, value, choice },
            })
        };
        self.requests.sender = client;
        self.take(step.ok_or(NO_NUMBERS)?)
    }
}
