//! A replicated register (Attiya, Bar-Noy and Dolev). Any node serves a request in two rounds: it asks a majority for
//! the newest value, then it stores a value at a majority.
//!
//! ```text
//! cargo run --release --example abd -- search --without write-back
//! cargo run --release --example abd -- explore --symmetry
//! ```

use highwater::{nodes::*, prelude::*};
use std::collections::BTreeMap;

model! {
    pub(crate) struct Abd {
        /// A read stores its value at a majority before it returns.
        write_back: bool,
        /// A node syncs a value before it confirms it.
        sync_before_ack: bool,
    }
}

/// A value after its version. Values are unique, so they also break ties between writers.
type Tagged = Option<(u32, Value)>;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Message {
    Query(Request),
    Seen(Request, Tagged),
    Store(Request, Tagged),
    Stored(Request),
}

/// A request that this node serves.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Round {
    storing: bool,
    newest: Tagged,
    heard: Set<Id>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Replica {
    held: Tagged,
    rounds: BTreeMap<Request, Round>,
}

impl Node for Replica {
    type Config = Abd;
    type Message = Message;
    type Disk = Tagged;

    const BOUNDS: &'static str = "deliver,restart,write=1,read=1,power_loss=1";

    fn start(disk: Option<Tagged>, _io: &mut Io<Self>) -> Self {
        Self { held: disk.flatten(), rounds: BTreeMap::new() }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        self.rounds.insert(request, Round::default());
        self.begin(request, io);
    }

    fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
        match message {
            Message::Query(request) => io.send(from, Message::Seen(request, self.held)),
            Message::Store(request, new) => {
                self.store(new, io);
                io.send(from, Message::Stored(request));
            }
            Message::Seen(request, seen) => self.hear(from, request, false, seen, io),
            Message::Stored(request) => self.hear(from, request, true, None, io),
        }
    }

    fn timeout(&mut self, _retry: &'static str, io: &mut Io<Self>) {
        for request in self.rounds.keys().copied().collect::<Vec<_>>() {
            self.begin(request, io);
        }
    }
}

impl Replica {
    fn store(&mut self, new: Tagged, io: &mut Io<Self>) {
        self.held = self.held.max(new);
        io.save(self.held);
        if io.config().sync_before_ack {
            io.sync();
        }
    }

    /// Sends the messages of a round, and does this node's own part.
    fn begin(&mut self, request: Request, io: &mut Io<Self>) {
        let Round { storing, newest, .. } = self.rounds[&request];
        if storing {
            self.store(newest, io);
            io.broadcast(Message::Store(request, newest));
        } else {
            io.broadcast(Message::Query(request));
        }
        io.set_timer("retry", 8);
        let seen = if storing { None } else { self.held };
        self.hear(io.id(), request, storing, seen, io);
    }

    fn hear(&mut self, from: Id, request: Request, storing: bool, seen: Tagged, io: &mut Io<Self>) {
        let Some(round) = self.rounds.get_mut(&request).filter(|it| it.storing == storing) else {
            return;
        };
        round.newest = round.newest.max(seen);
        round.heard.insert(from);
        if round.heard.len() < io.majority() {
            return;
        }
        let answer = match request {
            Request::Write(value) if !storing => {
                let version = round.newest.map_or(1, |(version, _)| version + 1);
                round.newest = Some((version, value));
                None
            }
            Request::Read(_) if !storing && io.config().write_back => None,
            Request::Write(_) => Some(Answer::Done),
            Request::Read(_) => Some(Answer::Value(round.newest.map(|(_, value)| value))),
        };
        round.storing = true;
        round.heard = Set::new();
        let Some(answer) = answer else { return self.begin(request, io) };
        self.rounds.remove(&request);
        io.answer(request, answer);
    }
}

pub(crate) fn model() -> Nodes<Replica> {
    Nodes::new(3, Abd { write_back: true, sync_before_ack: true })
        .linearizable()
        .serving_under_load()
        .failing_over()
        .symmetric()
}

pub(crate) fn main() -> ExitCode {
    Lab::new().model_with_liveness(model()).main()
}
