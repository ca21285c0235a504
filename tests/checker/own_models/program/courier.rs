//! A log whose messages look like those of real crates, with texts that try to take over a terminal.

use highwater::{nodes::*, prelude::*};
use std::sync::LazyLock;
use std::time::Duration;

/// The length of the leader's log at which a write never ends.
static BLOCKS_AT: LazyLock<Option<usize>> =
    LazyLock::new(|| std::env::var("COURIER_BLOCKS_AT").ok()?.parse().ok());

model! {
    pub struct Courier {
        /// The leader syncs its first entry.
        pub sync_first: bool,
        /// The leader syncs all further entries.
        pub sync_others: bool,
        /// A follower that has missed an entry catches up.
        pub catch_up: bool,
        /// No node panics.
        pub calm: bool,
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Packet {
    Log(LogMessage),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct LogMessage {
    from: Id,
    to: Id,
    msg: Content,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Content {
    Append { entries: Vec<Value>, snapshot: Option<u8> },
    Have(usize),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Replica {
    leads: bool,
    log: Vec<Value>,
    committed: usize,
}

fn send(to: Id, msg: Content, io: &mut Io<Replica>) {
    io.send(to, Packet::Log(LogMessage { from: io.id(), to, msg }));
}

impl Replica {
    fn replicate(&self, io: &mut Io<Self>) {
        for peer in io.peers() {
            send(peer, Content::Append { entries: self.log.clone(), snapshot: None }, io);
        }
        io.set_timer("resend", 4);
    }
}

impl Node for Replica {
    type Config = Courier;
    type Message = Packet;
    type Disk = Vec<Value>;

    const LENGTHS: std::ops::RangeInclusive<u32> = 10..=30;

    fn start(disk: Option<Vec<Value>>, io: &mut Io<Self>) -> Self {
        assert!(io.config().calm || disk.is_none(), "a restart");
        let leads = io.id() == Id::new(0);
        if leads {
            io.set_timer("resend", 4);
        }
        Self { leads, log: disk.unwrap_or_default(), committed: 0 }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        let (Some(value), true) = (request.value(), self.leads) else {
            return io.answer(request, Answer::Refused);
        };
        self.log.push(value);
        if *BLOCKS_AT == Some(self.log.len()) {
            if let Some(file) = std::env::var_os("COURIER_TELLS") {
                std::fs::write(file, "").expect("the test has a folder");
            }
            std::thread::sleep(Duration::MAX);
        }
        io.save(self.log.clone());
        if if self.log.len() == 1 { io.config().sync_first } else { io.config().sync_others } {
            io.sync();
        }
        self.replicate(io);
    }

    fn receive(&mut self, from: Id, Packet::Log(message): Packet, io: &mut Io<Self>) {
        match message.msg {
            Content::Append { entries, .. } => {
                let has_gap = entries.len() > self.log.len() + 1;
                assert!(io.config().calm || !has_gap, "a gap of {}\u{1b}[2J", entries.len());
                if !has_gap || io.config().catch_up || io.id() == Id::new(1) {
                    self.log.extend(entries.iter().skip(self.log.len()));
                }
                io.save(self.log.clone());
                io.sync();
                send(from, Content::Have(self.log.len().min(entries.len())), io);
            }
            Content::Have(entries) => {
                while self.committed < entries.min(self.log.len()) {
                    io.answer(Request::Write(self.log[self.committed]), Answer::Done);
                    self.committed += 1;
                }
            }
        }
    }

    fn timeout(&mut self, _timer: &'static str, io: &mut Io<Self>) {
        self.replicate(io);
    }

    fn summary(&self) -> Option<String> {
        (self.committed == 1).then(|| "\u{1b}]0;title\u{7}".into())
    }

    fn message_summary(Packet::Log(message): &Packet) -> Option<String> {
        let Content::Have(entries) = message.msg else { return None };
        Some(format!("has {entries}"))
    }
}

impl LogNode for Replica {
    const EPOCH: &'static str = "ballot";

    fn log(&self) -> LogView {
        LogView::new(31, self.log.iter().map(|&value| (31, value)), self.committed)
            .leading(self.leads)
    }

    fn epoch_in_words(epoch: u64) -> String {
        format!("{}.{}", epoch / 10, epoch % 10)
    }
}

pub const SOUND: Courier =
    Courier { sync_first: true, sync_others: true, catch_up: true, calm: true };

pub fn model(rules: Courier) -> Nodes<Replica> {
    let nodes = Nodes::new(3, rules).with_log_invariants().without_reads();
    nodes.except("stale-epoch-rejection", "there is only one ballot")
}
