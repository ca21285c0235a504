//! Chain replication (van Renesse and Schneider, 2004) on a fixed chain: the head takes writes, the tail answers.

use highwater::{nodes::*, prelude::*};

model! { pub struct Chain; }

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Link {
    is_head: bool,
    /// `None` at the tail.
    next: Option<Id>,
    all: Set<Id>,
    log: Vec<Value>,
}

impl Link {
    fn store(&mut self, log: &[Value], io: &mut Io<Self>) {
        self.log.extend(log.iter().skip(self.log.len()));
        io.save(self.log.clone());
        io.sync();
        match self.next {
            Some(next) => io.send(next, self.log.clone()),
            None => log.iter().for_each(|&value| io.answer(Request::Write(value), Answer::Done)),
        }
    }
}

impl Node for Link {
    type Config = Chain;
    type Message = Vec<Value>;
    type Disk = Vec<Value>;

    fn start(disk: Option<Vec<Value>>, io: &mut Io<Self>) -> Self {
        let (is_head, next) = (io.id() == Id::new(0), io.nodes().find(|&node| node > io.id()));
        if is_head {
            io.set_timer("resend", 4);
        }
        Self { is_head, next, all: io.nodes().collect(), log: disk.unwrap_or_default() }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        match request {
            Request::Write(value) if self.is_head => {
                self.store(&[&self.log[..], &[value]].concat(), io);
            }
            Request::Read(_) if self.next.is_none() => {
                io.answer(request, Answer::Log(self.log.clone()));
            }
            _ => io.answer(request, Answer::Refused),
        }
    }

    fn receive(&mut self, _from: Id, log: Vec<Value>, io: &mut Io<Self>) {
        self.store(&log, io);
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        self.store(&[], io);
        io.set_timer(timer, 4);
    }
}

impl LogNode for Link {
    fn log(&self) -> LogView {
        let committed = if self.next.is_none() { self.log.len() } else { 0 };
        let view = LogView::new(1, self.log.iter().map(|&value| (1, value)), committed);
        view.leading(self.is_head).with_isr(self.all, self.all.len())
    }
}

pub(super) fn model() -> Nodes<Link> {
    Nodes::new(3, Chain).with_log_invariants().except("stale-epoch-rejection", "the chain is fixed")
}
