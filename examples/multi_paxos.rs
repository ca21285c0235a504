//! Multi-Paxos (Lamport, "Paxos Made Simple", 2001). Each node is a proposer, an acceptor and a learner, and these roles
//! talk over the network. Slots may have holes. Reads go through the log.
//!
//! ```text
//! cargo run --release --example multi_paxos -- search --without pick-highest
//! ```

use highwater::{nodes::*, prelude::*};
use std::collections::BTreeMap;

model! {
    pub(crate) struct MultiPaxos {
        /// A new leader proposes the command of the highest ballot, not the first that it hears of.
        pick_highest: bool,
        /// An acceptor syncs a vote before it confirms it.
        sync_vote: bool,
        /// Only promises for the present ballot count.
        match_ballot: bool,
    }
}

/// Ten times the round, plus the number of the proposer.
type Ballot = u32;

/// A client's request; `None` fills a hole.
type Command = Option<Request>;

/// For each slot, the last command that was accepted, and its ballot.
type Votes = BTreeMap<usize, (Ballot, Command)>;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Message {
    Prepare { ballot: Ballot },
    Promise { ballot: Ballot, votes: Votes },
    Accept { ballot: Ballot, slot: usize, command: Command },
    Accepted { ballot: Ballot, slot: usize },
    Chosen { ballot: Ballot, commands: Vec<Command> },
    Outbid { ballot: Ballot },
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Saved {
    /// The last ballot of the proposer.
    tried: Ballot,
    promised: Ballot,
    votes: Votes,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Proposer {
    Idle,
    Preparing {
        promised: Set<Id>,
        best: Votes,
    },
    /// The command of each slot, and the nodes that have accepted it.
    Leading {
        slots: Vec<(Command, Set<Id>)>,
    },
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Peer {
    saved: Saved,
    proposer: Proposer,
    /// The highest ballot that the proposer knows of; its own, unless it is idle.
    ballot: Ballot,
    chosen: Vec<Command>,
}

impl Node for Peer {
    type Config = MultiPaxos;
    type Message = Message;
    type Disk = Saved;

    const BOUNDS: &'static str = "deliver,write=1,timeout=1";

    fn start(disk: Option<Saved>, io: &mut Io<Self>) -> Self {
        io.set_timer("election", 16);
        let saved = disk.unwrap_or_default();
        Self { ballot: saved.tried, saved, proposer: Proposer::Idle, chosen: Vec::new() }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        if timer == "heartbeat" {
            return self.propose_again(io);
        }
        let round = self.ballot / 10 + 1;
        self.ballot = round * 10 + io.id().index() as Ballot + 1;
        self.saved.tried = self.ballot;
        self.save(true, io);
        self.proposer = Proposer::Preparing { promised: Set::new(), best: Votes::new() };
        send_to_all(&Message::Prepare { ballot: self.ballot }, io);
        io.set_timer("election", 16);
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        let Proposer::Leading { slots } = &mut self.proposer else {
            return io.answer(request, Answer::Refused);
        };
        let slot = slots.len();
        let command = Some(request);
        slots.push((command, Set::new()));
        send_to_all(&Message::Accept { ballot: self.ballot, slot, command }, io);
    }

    fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
        match message {
            Message::Prepare { ballot } | Message::Accept { ballot, .. }
                if ballot < self.saved.promised =>
            {
                io.send(from, Message::Outbid { ballot: self.saved.promised });
            }
            Message::Prepare { ballot } => {
                self.saved.promised = ballot;
                self.save(true, io);
                io.send(from, Message::Promise { ballot, votes: self.saved.votes.clone() });
            }
            Message::Accept { ballot, slot, command } => {
                self.saved.promised = ballot;
                self.saved.votes.insert(slot, (ballot, command));
                self.save(io.config().sync_vote, io);
                io.send(from, Message::Accepted { ballot, slot });
            }
            Message::Promise { ballot, votes }
                if ballot == self.ballot || !io.config().match_ballot =>
            {
                self.count_promise(from, votes, io);
            }
            Message::Accepted { ballot, slot } if ballot == self.ballot => {
                self.count_vote(from, slot, io);
            }
            Message::Chosen { ballot, .. } if ballot < self.ballot => {
                io.send(from, Message::Outbid { ballot: self.ballot });
            }
            Message::Chosen { ballot, commands } => {
                self.step_down(ballot, io);
                self.chosen.extend(commands.iter().skip(self.chosen.len()));
            }
            Message::Outbid { ballot } if ballot > self.ballot => self.step_down(ballot, io),
            Message::Promise { .. } | Message::Accepted { .. } | Message::Outbid { .. } => {}
        }
    }
}

fn send_to_all(message: &Message, io: &mut Io<Peer>) {
    for node in io.nodes() {
        io.send(node, message.clone());
    }
}

impl Peer {
    fn save(&self, syncs: bool, io: &mut Io<Self>) {
        io.save(self.saved.clone());
        if syncs {
            io.sync();
        }
    }

    fn step_down(&mut self, ballot: Ballot, io: &mut Io<Self>) {
        self.ballot = ballot;
        self.proposer = Proposer::Idle;
        io.cancel_timer("heartbeat");
        io.set_timer("election", 16);
    }

    fn count_promise(&mut self, from: Id, votes: Votes, io: &mut Io<Self>) {
        let Proposer::Preparing { promised, best } = &mut self.proposer else { return };
        promised.insert(from);
        for (slot, vote) in votes {
            let known = best.entry(slot).or_insert(vote);
            if io.config().pick_highest && vote.0 > known.0 {
                *known = vote;
            }
        }
        if promised.len() >= io.majority() {
            let end = best.keys().next_back().map_or(0, |last| last + 1);
            let slots = (0..end).map(|slot| (best.get(&slot).and_then(|vote| vote.1), Set::new()));
            self.proposer = Proposer::Leading { slots: slots.collect() };
            io.cancel_timer("election");
            self.propose_again(io);
        }
    }

    fn propose_again(&self, io: &mut Io<Self>) {
        let Proposer::Leading { slots } = &self.proposer else { return };
        let ballot = self.ballot;
        for (slot, &(command, _)) in slots.iter().enumerate().skip(self.chosen.len()) {
            send_to_all(&Message::Accept { ballot, slot, command }, io);
        }
        io.broadcast(Message::Chosen { ballot, commands: self.chosen.clone() });
        io.set_timer("heartbeat", 4);
    }

    fn count_vote(&mut self, from: Id, slot: usize, io: &mut Io<Self>) {
        let Proposer::Leading { slots } = &mut self.proposer else { return };
        if let Some((_, accepted)) = slots.get_mut(slot) {
            accepted.insert(from);
        }
        let majority = io.majority();
        for &(command, accepted) in slots.iter().skip(self.chosen.len()) {
            if accepted.len() < majority {
                break;
            }
            let values = self.chosen.iter().filter_map(|&command| command?.value());
            match command {
                Some(write @ Request::Write(_)) => io.answer(write, Answer::Done),
                Some(read) => io.answer(read, Answer::Log(values.collect())),
                None => {}
            }
            self.chosen.push(command);
        }
    }
}

impl LogNode for Peer {
    const EPOCH: &'static str = "ballot";

    /// One sequence stands for all three roles: each slot has what was chosen, or else the command of the highest ballot.
    fn log(&self) -> LogView {
        let mut log = self.saved.votes.clone();
        if let Proposer::Leading { slots } = &self.proposer {
            for (slot, &(command, _)) in slots.iter().enumerate() {
                let known = log.entry(slot).or_default();
                *known = (*known).max((self.ballot, command));
            }
        }
        for (slot, &command) in self.chosen.iter().enumerate() {
            let (_, shown) = log.entry(slot).or_insert((self.ballot, command));
            *shown = command;
        }
        let end = log.keys().next_back().map_or(0, |last| last + 1);
        let entries = (0..end).map(|slot| log.get(&slot).copied().unwrap_or_default());
        let entries = entries.map(|(ballot, command)| (ballot, command.and_then(Request::value)));
        LogView::new(self.ballot, entries, self.chosen.len())
            .leading(matches!(self.proposer, Proposer::Leading { .. }))
    }
}

pub(crate) fn model() -> Nodes<Peer> {
    Nodes::new(3, MultiPaxos { pick_highest: true, sync_vote: true, match_ballot: true })
        .with_log_invariants()
        .serving_under_load()
        .failing_over()
        .except("epoch-order", "a new leader proposes old commands in its own ballot")
        .except("stale-epoch-rejection", "each role has a ballot of its own")
}

pub(crate) fn main() -> ExitCode {
    Lab::new().model_with_liveness(model()).main()
}
