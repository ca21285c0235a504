//! Scenes hold back a node's work in progress, so a search finds the bugs of a slow disk.

use highwater::{nodes::*, prelude::*};
use highwater_base::dice::seeds;
use highwater_engine::model::without;
use highwater_engine::search::{SequenceOptions, Sequences};

model! {
    struct Mirrors {
        /// A follower confirms only stored entries, however long its disk takes.
        follower_waits: bool,
        /// The leader commits only the entries that it has stored itself.
        leader_waits: bool,
    }
}

const LEADER: Id = Id::new(0);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Message {
    Append(usize),
    Have(usize),
}

/// It stores entries in the background. The leader commits those that all nodes have stored.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Mirror {
    entries: usize,
    stored: usize,
    /// The number of entries that each node has confirmed.
    confirmed: [usize; 3],
    writes: Vec<Value>,
    committed: usize,
}

impl Node for Mirror {
    type Config = Mirrors;
    type Message = Message;
    type Disk = ();

    fn start(_disk: Option<()>, io: &mut Io<Self>) -> Self {
        io.set_timer("heartbeat", 3);
        Self::default()
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        match request {
            Request::Write(value) if io.id() == LEADER => {
                self.writes.push(value);
                self.append(self.writes.len(), io);
                io.broadcast(Message::Append(self.entries));
            }
            _ => io.answer(request, Answer::Refused),
        }
    }

    fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
        match message {
            Message::Append(entries) if entries > self.entries => self.append(entries, io),
            Message::Append(_) => self.confirm(self.stored, io),
            Message::Have(entries) => self.note(from, entries, io),
        }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        let rules = io.config();
        let waits = if io.id() == LEADER { rules.leader_waits } else { rules.follower_waits };
        match timer {
            "stored" => {
                io.cancel_timer("patience");
                self.stored = self.entries;
                self.confirm(self.stored, io);
            }
            "patience" if waits => {}
            "patience" => self.confirm(self.entries, io),
            _ => {
                io.set_timer(timer, 3);
                if io.id() == LEADER {
                    io.broadcast(Message::Append(self.entries));
                }
            }
        }
    }
}

impl Mirror {
    fn append(&mut self, entries: usize, io: &mut Io<Self>) {
        self.entries = entries;
        io.set_timer("patience", 50);
        io.set_timer("stored", 0);
    }

    fn confirm(&mut self, entries: usize, io: &mut Io<Self>) {
        if io.id() == LEADER {
            self.note(LEADER, entries, io);
        } else {
            io.send(LEADER, Message::Have(entries));
        }
    }

    fn note(&mut self, node: Id, entries: usize, io: &mut Io<Self>) {
        self.confirmed[node.index()] = self.confirmed[node.index()].max(entries);
        while self.confirmed.iter().all(|&it| it > self.committed) {
            io.answer(Request::Write(self.writes[self.committed]), Answer::Done);
            self.committed += 1;
        }
    }
}

fn model() -> Nodes<Mirror> {
    Nodes::new(3, Mirrors { follower_waits: true, leader_waits: true })
        .with_clients()
        .without_faults([Fault::Crash, Fault::PowerLoss])
}

/// Number of runs, among 200 of a profile, that commit an entry before it is stored.
fn early_commits(model: &Nodes<Mirror>, profile: &str, seed: u64) -> usize {
    let sequences = Sequences::usual(model);
    let profile = sequences.profiles.iter().find(|it| it.name == profile).copied();
    let options = SequenceOptions { profile, operations: 60..=100, ..Default::default() };
    let source = sequences.source(model, &options);
    let commits_early = |&index: &u64| {
        let mut cluster = model.start(0).unwrap();
        source.draw(seed, index, Vec::new()).operations.iter().any(|step| {
            assert!(!model.apply(&mut cluster, step).is_refused(), "{step:?}");
            let committed = cluster.node(LEADER).unwrap().committed;
            cluster.nodes().any(|(_, it)| it.stored < committed)
        })
    };
    (0..200).filter(commits_early).count()
}

#[test]
fn timeouts_often_overtake_the_disk_of_any_role() {
    for seed in seeds(2) {
        for rule in ["follower-waits", "leader-waits"] {
            let model = without(&model(), rule).unwrap();
            let counts = ["scenes", "stragglers"].map(|it| early_commits(&model, it, seed));
            // Without slowdowns, about 1 run in 200 does.
            assert!(counts.iter().all(|&it| it >= 6), "{rule}, seed {seed}: {counts:?}");
        }
        assert_eq!(early_commits(&model(), "scenes", seed), 0);
    }
}
