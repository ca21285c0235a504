//! The crate `omnipaxos`, unmodified, on its own `MemoryStorage`. Every write is synced within its step.
//!
//! ```text
//! cargo run --release -- search                                # a follower loses decided entries
//! cargo run --release -- search --snapshots 0 --faults crash   # a restarted node is left behind
//! ```

mod disk;

use disk::{Cmd, Disk, HAS_SNAPSHOTS, Shared};
use highwater::{nodes::*, prelude::*};
use omnipaxos::messages::Message;
use omnipaxos::{ClusterConfig, OmniPaxos, ServerConfig};
use std::cell::RefCell;
use std::rc::Rc;

model! {
    struct Omni {
        /// 1 if the entries have snapshots, by which followers then catch up; else 0.
        snapshots: usize = 0..=1,
        /// Number of entries that a node collects before it writes them.
        batch: usize = 1..=4,
    }
}

type Paxos = OmniPaxos<Cmd, Shared>;

struct Replica {
    paxos: Paxos,
    storage: Shared,
    /// The writes that this node has proposed and not answered.
    proposed: Vec<Value>,
}

const TICK_LENGTH: u16 = 10;

/// An epoch is a ballot's round times this, plus the number of its node.
const EPOCHS_PER_ROUND: u64 = 10;

fn number(id: Id) -> u64 {
    id.index() as u64 + 1
}

impl Node for Replica {
    type Config = Omni;
    type Message = Message<Cmd>;
    type Disk = Disk;

    const LENGTHS: std::ops::RangeInclusive<u32> = 40..=400;
    const ACTIONS: &'static [Action] = &[Action::Alone("campaign"), Action::Alone("snapshot")];

    fn start(disk: Option<Disk>, io: &mut Io<Self>) -> Self {
        let server = ServerConfig {
            pid: number(io.id()),
            election_tick_timeout: 1,
            resend_message_tick_timeout: 2,
            flush_batch_tick_timeout: 1,
            batch_size: io.config().batch,
            // Only a capacity. The default allocates megabytes at each start.
            buffer_size: 4,
            ..ServerConfig::default()
        };
        let nodes = io.nodes().map(number).collect();
        let storage = Shared(Rc::new(RefCell::new(disk.unwrap_or_default())));
        let paxos = ClusterConfig { configuration_id: 1, nodes, flexible_quorum: None }
            .build_for_server(server, storage.clone())
            .expect("the configuration is valid");
        let mut replica = Self { paxos, storage, proposed: Vec::new() };
        io.set_timer("tick", TICK_LENGTH);
        replica.step(io, |_| {});
        replica
    }

    fn receive(&mut self, _from: Id, message: Message<Cmd>, io: &mut Io<Self>) {
        self.step(io, |paxos| paxos.handle_incoming(message));
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        io.set_timer(timer, TICK_LENGTH);
        self.step(io, Paxos::tick);
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        match request {
            // A follower would forward it, and a duplicated message would then append it twice.
            Request::Write(value) if self.leads() => {
                self.proposed.push(value);
                let entry = Cmd(value.index());
                self.step(io, |paxos| paxos.append(entry).expect("nothing is reconfigured"));
            }
            _ => io.answer(request, Answer::Refused),
        }
    }

    fn act(&mut self, action: &'static str, _peer: Id, io: &mut Io<Self>) {
        if action == "campaign" {
            self.step(io, Paxos::try_become_leader);
        } else if io.config().snapshots == 1 {
            self.step(io, |paxos| paxos.snapshot(None, true).expect("it covers decided entries"));
        }
    }
}

impl Replica {
    fn leads(&self) -> bool {
        self.paxos.get_current_leader() == Some((self.paxos.get_pid(), true))
    }

    /// Calls the crate, syncs its writes, sends its messages, and answers the writes that are decided.
    fn step(&mut self, io: &mut Io<Self>, call: impl FnOnce(&mut Paxos)) {
        HAS_SNAPSHOTS.set(io.config().snapshots == 1);
        call(&mut self.paxos);
        let disk = self.storage.0.borrow();
        io.save(disk.clone());
        io.sync();
        let mut messages = Vec::new();
        self.paxos.take_outgoing_messages(&mut messages);
        for message in messages {
            let to = usize::try_from(message.get_receiver()).expect("it is a node's number");
            io.send(Id::new(to - 1), message);
        }
        if !self.proposed.is_empty() {
            let mut decided = disk.values();
            decided.truncate(self.paxos.get_decided_idx());
            for value in self.proposed.extract_if(.., |value| decided.contains(&value.index())) {
                io.answer(Request::Write(value), Answer::Done);
            }
        }
    }
}

impl LogNode for Replica {
    const EPOCH: &'static str = "ballot";

    fn log(&self) -> LogView {
        let promise = self.paxos.get_promise();
        let values = self.storage.0.borrow().values();
        let epoch = u64::from(promise.n) * EPOCHS_PER_ROUND + promise.pid;
        let entries = values.into_iter().map(|value| (1, Some(Value::new(value))));
        LogView::new(epoch, entries, self.paxos.get_decided_idx()).leading(self.leads())
    }

    fn epoch_in_words(epoch: u64) -> String {
        format!("{}.{}", epoch / EPOCHS_PER_ROUND, epoch % EPOCHS_PER_ROUND)
    }
}

fn main() -> ExitCode {
    let nodes = Nodes::<Replica>::replayed(3, Omni { snapshots: 1, batch: 1 })
        .varying("snapshots", [0])
        .varying("batch", [2, 4])
        .with_log_invariants()
        .without_reads()
        .serving_under_load()
        .failing_over()
        .except("epoch-order", "entries of Paxos have no epoch");
    Lab::new().model(nodes).main()
}
