//! A search elects twice within one lease, so it finds a successor that forgets the lease.

use highwater::invariants::{PropertyId, Selection};
use highwater::{nodes::*, prelude::*};
use highwater_base::dice::seeds;
use highwater_engine::model::without;
use highwater_engine::search::{Campaign, SequenceOptions, Sequences, Stop};
use std::time::Duration;

model! {
    struct Leases {
        /// A new leader keeps its promise to an earlier one, also while that one is in the ISR.
        keep_promises: bool,
    }
}

const LEASE: Duration = Duration::from_secs(10);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Message {
    Assign(Controller),
    Append { epoch: u32, log: Vec<Value>, sent: Duration },
    Have { epoch: u32, entries: usize, sent: Duration },
}

/// An operator moves the lead, or drops a node from the ISR. Both begin an epoch.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Controller {
    epoch: u32,
    leader: Id,
    isr: Vec<Id>,
}

impl Controller {
    fn first() -> Self {
        Self { epoch: 1, leader: Id::new(0), isr: Id::all(3).collect() }
    }
}

impl Node for Controller {
    type Config = Leases;
    type Message = Message;
    type Disk = ();

    const ACTIONS: &'static [Action] = &[Action::WithPeer("move"), Action::WithPeer("drop")];

    fn start(_disk: Option<()>, _io: &mut Io<Self>) -> Self {
        Self::first()
    }

    fn receive(&mut self, _from: Id, _message: Message, _io: &mut Io<Self>) {}

    fn act(&mut self, action: &'static str, peer: Id, io: &mut Io<Self>) {
        match action {
            "move" if self.isr.contains(&peer) => self.leader = peer,
            "drop" if peer != self.leader && self.isr.len() > 2 => {
                self.isr.retain(|&it| it != peer);
            }
            _ => return,
        }
        self.epoch += 1;
        io.broadcast(Message::Assign(self.clone()));
    }
}

impl Assigning for Controller {
    fn assignment(&self) -> Assignment {
        Assignment::new(self.epoch, self.leader, self.isr.clone())
    }
}

/// A leader reads under a lease from all its followers. It commits once earlier leaders follow it, or have no lease.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Replica {
    id: Id,
    assigned: Controller,
    log: Vec<Value>,
    committed: usize,
    /// Whether its log comes from the present leader.
    follows: bool,
    /// For each node, the end of the lease that this one has given it.
    promised: [Duration; 3],
    /// For each follower, its number of entries, and the end of the lease that it has given.
    confirmed: [(usize, Duration); 3],
}

impl Node for Replica {
    type Config = Leases;
    type Message = Message;
    type Disk = ();

    fn clock_drift(_config: &Leases) -> Option<u8> {
        Some(0)
    }

    fn start(_disk: Option<()>, io: &mut Io<Self>) -> Self {
        io.set_timer("heartbeat", 4);
        Self {
            id: io.id(),
            assigned: Controller::first(),
            log: Vec::new(),
            committed: 0,
            follows: false,
            promised: Default::default(),
            confirmed: Default::default(),
        }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        let has_lease = self.followers().all(|(_, end)| io.now() < end);
        match request {
            Request::Write(value) if self.leads() => {
                self.log.push(value);
                self.replicate(io);
            }
            Request::Read(_) if self.leads() && has_lease && self.committed == self.log.len() => {
                io.answer(request, Answer::Log(self.log.clone()));
            }
            _ => io.answer(request, Answer::Refused),
        }
    }

    fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
        match message {
            Message::Assign(assigned) if assigned.epoch > self.assigned.epoch => {
                self.assign(assigned, io);
            }
            Message::Append { epoch, log, sent } if epoch == self.assigned.epoch => {
                if !self.follows || log.len() > self.log.len() {
                    (self.log, self.follows) = (log, true);
                }
                self.promised[from.index()] = io.now() + LEASE;
                io.send(from, Message::Have { epoch, entries: self.log.len(), sent });
            }
            Message::Have { epoch, entries, sent } if epoch == self.assigned.epoch => {
                self.confirmed[from.index()] = (entries, sent + LEASE);
                self.commit(io);
            }
            _ => {}
        }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        io.set_timer(timer, 4);
        self.replicate(io);
    }
}

impl Replica {
    fn leads(&self) -> bool {
        self.assigned.leader == self.id
    }

    fn followers(&self) -> impl Iterator<Item = (usize, Duration)> {
        self.assigned.isr.iter().filter(|&&it| it != self.id).map(|it| self.confirmed[it.index()])
    }

    fn assign(&mut self, assigned: Controller, io: &mut Io<Self>) {
        (self.assigned, self.follows, self.confirmed) = (assigned, false, Default::default());
        // This is harmless for one epoch, whose commits need all these nodes.
        if self.leads() && !io.config().keep_promises {
            self.assigned.isr.iter().for_each(|it| self.promised[it.index()] = Duration::ZERO);
        }
        self.replicate(io);
    }

    fn replicate(&self, io: &mut Io<Self>) {
        let (epoch, log, sent) = (self.assigned.epoch, self.log.clone(), io.now());
        for peer in io.peers().filter(|_| self.leads()) {
            io.send(peer, Message::Append { epoch, log: log.clone(), sent });
        }
    }

    fn commit(&mut self, io: &mut Io<Self>) {
        let is_harmless =
            |it: Id| self.assigned.isr.contains(&it) || self.promised[it.index()] < io.now();
        if io.peers().all(is_harmless) {
            while self.followers().all(|(entries, _)| entries > self.committed) {
                io.answer(Request::Write(self.log[self.committed]), Answer::Done);
                self.committed += 1;
            }
        }
    }
}

impl LogNode for Replica {
    fn log(&self) -> LogView {
        let entries = self.log.iter().map(|&value| (1, value));
        LogView::new(self.assigned.epoch, entries, self.committed).leading(self.leads())
    }
}

fn model() -> Nodes<Replica> {
    Nodes::new(3, Leases { keep_promises: true })
        .with_controller::<Controller>()
        .with_assignment::<Controller>()
        .with_log_invariants()
        .without_faults([Fault::Crash, Fault::PowerLoss])
}

/// Whether a search of 1,200 runs has a stale read.
fn has_stale_read(model: &Nodes<Replica>, seed: u64) -> bool {
    let options = SequenceOptions { operations: Replica::LENGTHS, ..Default::default() };
    let source = Sequences::usual(model).source(model, &options);
    let selection = Selection::only(PropertyId::ClientLinearizability);
    let stop = Stop::AtFirstViolation;
    let campaign = Campaign {
        source: &source,
        seed,
        range: 0..1200,
        selection,
        stop,
        check_determinism: false,
    };
    !campaign.run(|| true, |_| ()).groups.is_empty()
}

#[test]
fn a_search_finds_a_lease_that_a_successor_forgets() {
    let forgetful = without(&model(), "keep-promises").unwrap();
    for seed in seeds(2) {
        assert!(has_stale_read(&forgetful, seed), "seed {seed}");
    }
    assert!(!has_stale_read(&model(), 0));
}
