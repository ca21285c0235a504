//! Small ISR protocols with any timers. Each has one quirk, and whether it is responsive follows from that.

use highwater::{nodes::*, prelude::*};

model! {
    pub struct Design {
        /// The index of a quirk.
        pub quirk: usize = 0..=20,
        /// The ticks between heartbeats.
        pub beat: u16 = 1..=60_000,
        /// The ticks after which a silent leader is replaced.
        pub session: u16 = 1..=60_000,
        /// The ticks after which a follower that lags leaves the ISR.
        pub lag: u16 = 1..=60_000,
        /// The length of a timer that does nothing; 0 for none.
        pub idle: u16 = 0..=60_000,
    }
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) enum Quirk {
    // These are correct.
    Plain,
    GroupCommit,
    TwoRecords,
    /// The leader measures a lag by its clock.
    Clocked,
    /// Before it feeds an outsider, the leader sends one probe for each missing entry.
    ProbesBackwards,

    // These are correct, but need a declaration.
    /// The leader looks for lagging followers only at each 30th timeout.
    CountsLag,
    /// The HW travels only with records.
    Piggyback,

    // These fail only under load.
    /// Each write restarts the timer of its batch.
    Debounce,
    /// Each write postpones the heartbeat.
    StarvesBeat,
    /// Only a follower at the very end of the log is in time, or may join.
    KeepsAtEnd,
    JoinsAtEnd,

    // These fail without load too.
    /// The controller keeps only the silent leader in the ISR.
    KeepsDead,
    /// A follower outside the ISR gets no records: at all, until the next write, or if it lacks over 128.
    FeedsOnlyIsr,
    FeedsAfterWrite,
    FeedsShortGaps,

    /// `KeepsAtEnd` with `CountsLag`.
    CountsAndKeepsAtEnd,
}

use Quirk::*;

const QUIRKS: [Quirk; 16] = [
    Plain,
    GroupCommit,
    TwoRecords,
    Clocked,
    ProbesBackwards,
    CountsLag,
    Piggyback,
    Debounce,
    StarvesBeat,
    KeepsAtEnd,
    JoinsAtEnd,
    KeepsDead,
    FeedsOnlyIsr,
    FeedsAfterWrite,
    FeedsShortGaps,
    CountsAndKeepsAtEnd,
];

impl Design {
    fn has(&self, quirk: Quirk) -> bool {
        match QUIRKS[self.quirk] {
            CountsAndKeepsAtEnd => [CountsLag, KeepsAtEnd].contains(&quirk),
            own => own == quirk,
        }
    }

    /// Without a claim of progress.
    pub(super) fn model(self) -> Nodes<Replica> {
        Nodes::new(3, self)
            .with_controller::<Controller>()
            .with_log_invariants()
            .with_electable::<Controller>()
            .without_reads()
            .without_faults([Fault::PowerLoss, Fault::Controller])
    }
}

type Entry = (u32, Value);

/// The first field is the epoch. Each decision of the controller begins a new one.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum Message {
    Decision(u32, Id, Set<Id>),
    Heartbeat(u32, bool),
    Propose(u32, Set<Id>),
    /// After this offset, whose entry is given.
    Fetch(u32, usize, Option<Entry>),
    Records {
        epoch: u32,
        after: usize,
        entries: Vec<Entry>,
        hw: usize,
    },
    Truncate {
        epoch: u32,
        last: Entry,
        to: usize,
    },
    Probe(usize),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Controller {
    epoch: u32,
    leader: Id,
    isr: Set<Id>,
}

impl Controller {
    fn decide(&mut self, io: &mut Io<Self>) {
        self.epoch += 1;
        io.broadcast(Message::Decision(self.epoch, self.leader, self.isr));
        io.set_timer("session", io.config().session);
    }
}

impl Node for Controller {
    type Config = Design;
    type Message = Message;
    type Disk = ();

    fn start(_: Option<()>, io: &mut Io<Self>) -> Self {
        let mut controller = Self { epoch: 0, leader: Id::new(0), isr: io.nodes().collect() };
        controller.decide(io);
        controller
    }

    fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
        match message {
            Message::Heartbeat(epoch, _) if epoch < self.epoch => {
                io.send(from, Message::Decision(self.epoch, self.leader, self.isr));
            }
            Message::Heartbeat(_, true) => io.set_timer("session", io.config().session),
            Message::Propose(epoch, isr) if epoch == self.epoch => {
                self.isr = isr;
                self.decide(io);
            }
            _ => {}
        }
    }

    fn timeout(&mut self, _: &'static str, io: &mut Io<Self>) {
        let others = self.isr - [self.leader].into();
        if io.config().has(KeepsDead) {
            self.isr = [self.leader].into();
        } else if let Some(next) = others.first() {
            self.isr = others;
            self.leader = next;
        }
        self.decide(io);
    }
}

impl Electing for Controller {
    fn electable(&self) -> Set<Id> {
        self.isr
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Replica {
    epoch: u32,
    log: Vec<Entry>,
    hw: usize,
    follows: Option<Id>,
    /// The rest is a leader's. The ISR of any other node is empty.
    isr: Set<Id>,
    proposed: Set<Id>,
    inherited: usize,
    batch: Vec<Value>,
    peers: [Peer; 3],
    timeouts: u32,
    /// The clock at the last look for lagging followers, in ticks.
    looked_at: u128,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Peer {
    end: usize,
    /// The leader's end at its previous fetch.
    due: usize,
    is_in_time: bool,
    is_parked: bool,
    /// The entries that it lacked at its first fetch.
    gap: Option<usize>,
    probes: usize,
}

impl Replica {
    fn leads(&self) -> bool {
        !self.isr.is_empty()
    }

    fn save(&self, io: &mut Io<Self>) {
        io.save((self.epoch, self.log.clone()));
    }

    fn fetch(&self, io: &mut Io<Self>) {
        if let Some(leader) = self.follows {
            io.send(leader, Message::Fetch(self.epoch, self.log.len(), self.log.last().copied()));
            io.set_timer("retry", 2 * io.config().beat);
        }
    }

    fn on_decision(&mut self, epoch: u32, leader: Id, isr: Set<Id>, io: &mut Io<Self>) {
        if leader != io.id() {
            self.follows = Some(leader);
        }
        if epoch > self.epoch {
            let log = std::mem::take(&mut self.log);
            *self = Self { epoch, log, hw: self.hw, follows: self.follows, ..Self::default() };
            self.save(io);
            if leader == io.id() {
                self.follows = None;
                self.isr = isr;
                self.inherited = self.log.len();
                self.watch(io);
            }
        }
        self.fetch(io);
    }

    fn watch(&mut self, io: &mut Io<Self>) {
        self.peers.iter_mut().for_each(|it| it.is_in_time = false);
        self.timeouts = 0;
        if io.config().has(Clocked) {
            self.looked_at = io.now().as_millis();
        }
        io.set_timer("lag", io.config().lag);
    }

    fn on_lag(&mut self, io: &mut Io<Self>) {
        let design = io.config();
        self.timeouts += 1;
        if design.has(CountsLag) && self.timeouts < 30
            || design.has(Clocked) && io.now().as_millis() < self.looked_at + u128::from(design.lag)
        {
            return io.set_timer("lag", design.lag);
        }
        let stays = |&node: &Id| node == io.id() || self.peers[node.index()].is_in_time;
        self.propose(self.isr.iter().filter(stays).collect(), io);
        self.watch(io);
    }

    fn propose(&mut self, isr: Set<Id>, io: &mut Io<Self>) {
        if self.proposed.is_empty() && isr != self.isr {
            self.proposed = isr;
            io.send(Id::CONTROLLER, Message::Propose(self.epoch, isr));
        }
    }

    fn on_fetch(&mut self, from: Id, end: usize, io: &mut Io<Self>) {
        let design = io.config();
        let leader_end = self.log.len();
        let peer = &mut self.peers[from.index()];
        let is_in_time = end >= if design.has(KeepsAtEnd) { leader_end } else { peer.due };
        peer.is_in_time |= is_in_time;
        peer.end = peer.end.max(end);
        peer.due = leader_end;
        peer.is_parked = true;
        if end >= if design.has(JoinsAtEnd) { leader_end } else { self.hw.max(self.inherited) } {
            self.propose(self.isr | [from].into(), io);
        }
        // The HW also waits for an outsider that keeps pace, so that it can join.
        let is_awaited = |node: &Id| {
            (self.isr | self.proposed).contains(node) || self.peers[node.index()].is_in_time
        };
        let ends = io.peers().filter(is_awaited).map(|it| self.peers[it.index()].end);
        let hw = ends.min().filter(|_| self.isr.len() >= 2).unwrap_or(0).max(self.hw);
        for &(_, value) in &self.log[self.hw..hw] {
            io.answer(Request::Write(value), Answer::Done);
        }
        self.hw = hw;
        if end < leader_end {
            self.feed(from, false, io);
        }
    }

    /// Answers a parked fetch.
    fn feed(&mut self, to: Id, is_write: bool, io: &mut Io<Self>) {
        let peer = &mut self.peers[to.index()];
        if !peer.is_parked {
            return;
        }
        let lacking = &self.log[peer.end..];
        let quirk = QUIRKS[io.config().quirk];
        let is_starved = match quirk {
            _ if self.isr.contains(&to) => false,
            FeedsOnlyIsr => true,
            FeedsAfterWrite => !is_write && self.isr.len() >= 2,
            FeedsShortGaps => lacking.len() > 128,
            ProbesBackwards => peer.probes < *peer.gap.get_or_insert(lacking.len()),
            _ => false,
        };
        if is_starved && quirk == ProbesBackwards {
            peer.probes += 1;
            io.send(to, Message::Probe(peer.probes));
        } else if !is_starved {
            peer.is_parked = false;
            let most = if quirk == TwoRecords { 2 } else { usize::MAX };
            let entries = lacking.iter().copied().take(most).collect();
            let hw = if quirk == Piggyback && lacking.is_empty() { 0 } else { self.hw };
            io.send(to, Message::Records { epoch: self.epoch, after: peer.end, entries, hw });
        }
    }

    fn flush(&mut self, io: &mut Io<Self>) {
        self.log.extend(self.batch.drain(..).map(|value| (self.epoch, value)));
        self.save(io);
        io.peers().for_each(|it| self.feed(it, true, io));
    }

    fn beat(&mut self, io: &mut Io<Self>) {
        io.set_timer("beat", io.config().beat);
        let has_role = self.leads() || self.follows.is_some();
        let epoch = if has_role { self.epoch } else { 0 };
        io.send(Id::CONTROLLER, Message::Heartbeat(epoch, self.leads()));
        if !self.proposed.is_empty() {
            io.send(Id::CONTROLLER, Message::Propose(self.epoch, self.proposed));
        }
        io.peers().for_each(|it| self.feed(it, false, io));
    }
}

impl Node for Replica {
    type Config = Design;
    type Message = Message;
    type Disk = (u32, Vec<Entry>);

    fn clock_drift(design: &Design) -> Option<u8> {
        design.has(Clocked).then_some(0)
    }

    fn start(disk: Option<Self::Disk>, io: &mut Io<Self>) -> Self {
        let (epoch, log) = disk.unwrap_or_default();
        let mut replica = Self { epoch, log, ..Self::default() };
        replica.beat(io);
        replica.timeout("idle", io);
        replica
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        let design = io.config();
        if self.isr.len() < 2 {
            return io.answer(request, Answer::Refused);
        }
        if design.has(StarvesBeat) {
            io.set_timer("beat", design.beat);
        }
        self.batch.extend(request.value());
        match (QUIRKS[design.quirk], self.batch.len()) {
            (GroupCommit, 1) | (Debounce, _) => io.set_timer("flush", design.beat),
            (GroupCommit, _) => {}
            _ => self.flush(io),
        }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        match timer {
            "beat" => self.beat(io),
            "retry" => self.fetch(io),
            "flush" => self.flush(io),
            "lag" if self.leads() => self.on_lag(io),
            "idle" if io.config().idle > 0 => io.set_timer(timer, io.config().idle),
            _ => {}
        }
    }

    fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
        let position = (self.epoch, self.log.len());
        match message {
            Message::Decision(epoch, leader, isr) if epoch >= self.epoch => {
                self.on_decision(epoch, leader, isr, io);
            }
            Message::Fetch(epoch, end, last) if epoch == self.epoch && self.leads() => match last {
                Some(last) if self.log.get(end - 1) != Some(&last) => {
                    let to = self.log.partition_point(|it| it.0 <= last.0).min(end - 1);
                    io.send(from, Message::Truncate { epoch, last, to });
                }
                _ => self.on_fetch(from, end, io),
            },
            Message::Records { epoch, after, entries, hw } if (epoch, after) == position => {
                self.log.extend(entries);
                self.hw = self.hw.max(hw.min(self.log.len()));
                self.save(io);
                self.fetch(io);
            }
            Message::Truncate { epoch, last, to }
                if epoch == self.epoch && self.log.last() == Some(&last) =>
            {
                self.log.truncate(to);
                self.save(io);
                self.fetch(io);
            }
            _ => {}
        }
    }
}

impl LogNode for Replica {
    fn log(&self) -> LogView {
        let view =
            LogView::new(self.epoch, self.log.iter().copied(), self.hw).leading(self.leads());
        if self.leads() { view.with_isr(self.isr, 2) } else { view }
    }
}
