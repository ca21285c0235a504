//! A log with a fixed leader, which commits an entry once a majority has it.

use highwater::{nodes::*, prelude::*};

model! {
    struct FixedLeader {
        /// The leader syncs an entry before it sends it.
        sync_before_send: bool,
    }
}

const LEADER: Id = Id::new(0);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Message {
    Append(Vec<Value>),
    Have(usize),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Replica {
    leads: bool,
    log: Vec<Value>,
    /// The number of entries that each follower has confirmed.
    confirmed: Map<Id, usize, 8>,
    committed: usize,
}

impl Node for Replica {
    type Config = FixedLeader;
    type Message = Message;
    type Disk = Vec<Value>;

    fn start(disk: Option<Vec<Value>>, io: &mut Io<Self>) -> Self {
        let leads = io.id() == LEADER;
        if leads {
            io.set_timer("resend", 4);
        }
        Self { leads, log: disk.unwrap_or_default(), confirmed: Map::new(), committed: 0 }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        match request {
            Request::Write(value) if self.leads => {
                self.log.push(value);
                io.save(self.log.clone());
                if io.config().sync_before_send {
                    io.sync();
                }
                io.broadcast(Message::Append(self.log.clone()));
            }
            Request::Read(_) if self.leads && self.committed == self.log.len() => {
                io.answer(request, Answer::Log(self.log.clone()));
            }
            _ => io.answer(request, Answer::Refused),
        }
    }

    fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
        match message {
            Message::Append(log) => {
                self.log.extend(log.iter().skip(self.log.len()));
                io.save(self.log.clone());
                io.sync();
                io.send(from, Message::Have(log.len()));
            }
            Message::Have(entries) => {
                self.confirmed.insert(from, entries);
                let holders = 1 + self.confirmed.values().filter(|&&it| it >= entries).count();
                while holders >= io.majority() && self.committed < entries.min(self.log.len()) {
                    io.answer(Request::Write(self.log[self.committed]), Answer::Done);
                    self.committed += 1;
                }
            }
        }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        io.broadcast(Message::Append(self.log.clone()));
        io.set_timer(timer, 4);
    }
}

impl LogNode for Replica {
    fn log(&self) -> LogView {
        let entries = self.log.iter().map(|&value| (1, value));
        LogView::new(1, entries, self.committed).leading(self.leads)
    }
}

fn model() -> Nodes<Replica> {
    Nodes::new(3, FixedLeader { sync_before_send: true })
        .with_log_invariants()
        .serving_under_load()
        .except("stale-epoch-rejection", "there is only one epoch")
}

fn main() -> ExitCode {
    Lab::new().model_with_liveness(model()).main()
}
