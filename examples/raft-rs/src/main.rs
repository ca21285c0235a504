//! The crate `raft` of TiKV, unmodified: its `RawNode` with the storage and message handling that its documentation
//! requires. It does no I/O, so it needs no runtime; it only cannot be cloned.
//!
//! The first command finds a stale read in the crate. The second works around it, to go on to other bugs.
//!
//! ```text
//! cargo run --release -- search
//! cargo run --release -- search --forward-reads-once 1
//! cargo run --release -- search --forward-reads-once 1 --without sync-before-answering
//! cargo run --release -- search --forward-reads-once 1 --members 2
//! ```

mod disk;
mod members;

use disk::{Applied, Disk, Store};
use highwater::{nodes::*, prelude::*};
use raft::eraftpb::{Entry, EntryType, Message, MessageType};
use raft::{Config, RawNode, ReadOnlyOption, SnapshotStatus, StateRole};
use slog::{Discard, Logger, o};

model! {
    struct RaftRs {
        /// A node sends its votes and confirmations only once its disk is synced.
        sync_before_answering: bool,
        /// 1: a node ignores duplicates of forwarded reads, which works around a bug of the crate.
        forward_reads_once: u8 = 0..=1,
        /// 1: followers become learners, and voters again; 2: leaders too; 3: nodes are removed instead; 4: as 1, but
        /// two voters stay.
        members: u8 = 0..=4,
        /// 1: nodes compact their logs; 2: followers also ask for snapshots.
        snapshots: u8 = 0..=2,
        /// 1: a candidate asks before it raises its term.
        pre_vote: u8 = 0..=1,
        /// 1: a leader without a quorum steps down, and its followers ignore candidates.
        check_quorum: u8 = 0..=1,
        /// 1: a leader reads without asking anybody, and clocks do not drift. It implies check-quorum.
        lease_reads: u8 = 0..=1,
        /// 1: small limits of messages, of appends in flight and of uncommitted bytes; 2: appends are batched too.
        limits: u8 = 0..=2,
        /// 1: members change through a joint configuration; 2: that lasts until the next command.
        joint: u8 = 0..=2,
        /// 1: a leader waits for its disk before it sends committed entries.
        async_fetch: u8 = 0..=1,
        /// 1: a commit needs two groups, and each node is one.
        group_commit: u8 = 0..=1,
        /// 1: a node with a higher number has a higher priority in elections.
        priorities: u8 = 0..=1,
        /// 1: a leader sends no message only to announce a commit.
        skip_bcast_commit: u8 = 0..=1,
    }
}

struct Replica {
    raw: RawNode<Store>,
    /// The number that the crate has given to the last unsynced write, and the messages that wait for the sync.
    unsynced: Option<(u64, Vec<Message>)>,
    applied: Applied,
    /// Each read, with the number of entries that it must see once the leader has said so.
    reads: Vec<(Request, Option<u64>)>,
    /// The forwarded reads that this node has taken.
    taken: Vec<Vec<u8>>,
}

const ELECTION_TICKS: usize = 4;

fn number(id: Id) -> u64 {
    id.index() as u64 + 1
}

fn id(number: &u64) -> Id {
    Id::new(*number as usize - 1)
}

/// `None` for a change of members, and for a new leader's empty entry.
fn value(entry: &Entry) -> Option<Value> {
    if entry.entry_type != EntryType::EntryNormal {
        return None;
    }
    Some(Value::new(usize::from_le_bytes(entry.data.as_ref().try_into().ok()?)))
}

fn name(read: Request) -> Vec<u8> {
    format!("{read:?}").into_bytes()
}

fn send(messages: Vec<Message>, io: &mut Io<Replica>) {
    for message in messages {
        io.send(id(&message.to), message);
    }
}

impl Node for Replica {
    type Config = RaftRs;
    type Message = Message;
    type Disk = Disk;

    const LENGTHS: std::ops::RangeInclusive<u32> = 40..=400;
    const ACTIONS: &'static [Action] = &[
        Action::Alone("campaign"),
        Action::WithPeer("transfer"),
        Action::WithPeer("toggle"),
        Action::Alone("snapshot"),
        Action::WithPeer("unreachable"),
        Action::WithPeer("throttle"),
        Action::Alone("request-snapshot"),
    ];

    fn has_action(config: &RaftRs, action: &str) -> bool {
        match action {
            "toggle" => config.members > 0,
            "snapshot" => config.snapshots > 0,
            "request-snapshot" => config.snapshots == 2,
            "unreachable" | "throttle" => config.limits > 0,
            _ => true,
        }
    }

    fn clock_drift(config: &RaftRs) -> Option<u8> {
        (config.lease_reads == 1).then_some(0)
    }

    fn start(disk: Option<Disk>, io: &mut Io<Self>) -> Self {
        let disk = disk.unwrap_or_else(|| {
            let members = (io.nodes().map(number), []).into();
            Disk { snapshot: Applied { members, ..Applied::default() }, ..Disk::default() }
        });
        let options = io.config();
        let applied = disk.snapshot.clone();
        let has_lease = options.lease_reads == 1;
        let mut config = Config {
            id: number(io.id()),
            heartbeat_tick: 1,
            election_tick: ELECTION_TICKS,
            applied: applied.index,
            pre_vote: options.pre_vote == 1,
            check_quorum: options.check_quorum == 1 || has_lease,
            read_only_option: if has_lease {
                ReadOnlyOption::LeaseBased
            } else {
                ReadOnlyOption::Safe
            },
            priority: if options.priorities == 1 { number(io.id()) as i64 } else { 0 },
            skip_bcast_commit: options.skip_bcast_commit == 1,
            ..Config::default()
        };
        if options.limits > 0 {
            config.max_size_per_msg = 48;
            config.max_inflight_msgs = 3;
            config.max_uncommitted_size = 256;
            config.batch_append = options.limits == 2;
        }
        // The crate takes all that it reads for durable, and a crash may have left unsynced writes.
        io.sync();
        let store = Store { disk, has_cache: options.async_fetch == 0, ..Store::default() };
        let raw = RawNode::new(&config, store, &Logger::root(Discard, o!()))
            .expect("the configuration is valid");
        io.set_timer("tick", 6);
        let mut node = Self { raw, unsynced: None, applied, reads: Vec::new(), taken: Vec::new() };
        // It must know the committed voters before it does anything else.
        if options.members > 0 {
            node.advance(io);
        }
        node
    }

    fn receive(&mut self, _from: Id, message: Message, io: &mut Io<Self>) {
        if io.config().forward_reads_once == 1 && message.msg_type == MessageType::MsgReadIndex {
            let read = message.entries[0].data.to_vec();
            if self.taken.contains(&read) {
                return;
            }
            self.taken.push(read);
        }
        let _ = self.raw.step(message);
        self.advance(io);
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        match timer {
            "tick" => self.tick(io),
            "fetch" => self.fetch(),
            _ => self.sync(io),
        }
        self.advance(io);
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        match request {
            Request::Read(_) => {
                self.reads.push((request, None));
                self.raw.read_index(name(request));
            }
            // A follower would forward it, and a duplicated message would then append it twice.
            Request::Write(value) => {
                let leads = self.raw.raft.state == StateRole::Leader;
                if !leads
                    || self.raw.propose(Vec::new(), value.index().to_le_bytes().into()).is_err()
                {
                    io.answer(request, Answer::Refused);
                }
            }
        }
        self.advance(io);
    }

    fn act(&mut self, action: &'static str, peer: Id, io: &mut Io<Self>) {
        match action {
            "campaign" if self.raw.raft.promotable() => _ = self.raw.campaign(),
            "transfer" => self.raw.transfer_leader(number(peer)),
            "toggle" if self.raw.raft.state == StateRole::Leader => self.toggle(peer, io),
            "snapshot" => self.compact(io),
            "request-snapshot" => _ = self.raw.request_snapshot(),
            "unreachable" => self.raw.report_unreachable(number(peer)),
            "throttle" => {
                let window = 2 + self.applied.index as usize % 3;
                self.raw.raft.adjust_max_inflight_msgs(number(peer), window);
                self.raw.raft.maybe_free_inflight_buffers();
            }
            _ => {}
        }
        self.advance(io);
    }
}

impl Replica {
    fn tick(&mut self, io: &mut Io<Self>) {
        io.set_timer("tick", 6);
        // The crate draws each timeout by `rand`. This one depends only on the seed and the term.
        let drawn = (io.seed() ^ self.raw.raft.term).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32;
        self.raw
            .raft
            .set_randomized_election_timeout(ELECTION_TICKS + drawn as usize % ELECTION_TICKS);
        // The transport gives up on a snapshot after one tick.
        if io.config().snapshots > 0 {
            for peer in io.peers() {
                self.raw.report_snapshot(number(peer), SnapshotStatus::Failure);
            }
        }
        // A snapshot or a change of members makes the crate forget the groups.
        if io.config().group_commit == 1 {
            let groups: Vec<_> = io.nodes().map(|node| (number(node), number(node))).collect();
            self.raw.raft.enable_group_commit(true);
            self.raw.raft.assign_commit_groups(&groups);
        }
        self.raw.tick();
    }

    /// Completes the reads for which the crate waits.
    fn fetch(&mut self) {
        self.raw.mut_store().has_cache = true;
        for context in self.raw.store().fetches.take() {
            self.raw.on_entries_fetched(context);
        }
        self.raw.mut_store().has_cache = false;
    }

    fn compact(&mut self, io: &mut Io<Self>) {
        self.raw.mut_store().disk.compact(self.applied.clone());
        io.save(self.raw.store().disk.clone());
    }

    fn sync(&mut self, io: &mut Io<Self>) {
        if let Some((write, waiting)) = self.unsynced.take() {
            io.sync();
            self.raw.on_persist_ready(write);
            send(waiting, io);
        }
    }

    fn apply(&mut self, entry: &Entry, io: &mut Io<Self>) {
        self.applied.index = entry.index;
        self.applied.term = entry.term;
        if entry.entry_type != EntryType::EntryNormal {
            self.change_members(entry, io);
        } else if let Some(value) = value(entry) {
            self.applied.values.push(value);
            io.answer(Request::Write(value), Answer::Done);
        }
    }

    /// Does what the crate asks for. Its writes are synced in a later step.
    fn advance(&mut self, io: &mut Io<Self>) {
        while self.raw.has_ready() {
            let mut ready = self.raw.ready();
            let disk = &mut self.raw.mut_store().disk;
            let has_snapshot = !ready.snapshot().is_empty();
            if has_snapshot {
                self.applied = ready.snapshot().into();
                disk.snapshot = self.applied.clone();
                disk.entries = Vec::new();
            }
            disk.append(ready.take_entries());
            disk.hard_state = ready.hs().unwrap_or(&disk.hard_state).clone();
            io.save(disk.clone());
            io.set_timer("sync", 0);
            let (write, waiting) = self.unsynced.get_or_insert_default();
            *write = ready.number();
            waiting.extend(ready.take_persisted_messages());
            send(ready.take_messages(), io);
            if !io.config().sync_before_answering {
                send(std::mem::take(waiting), io);
            }
            for state in ready.take_read_states() {
                let read = self.reads.iter_mut().find(|(read, _)| name(*read) == state.request_ctx);
                if let Some((_, needed)) = read {
                    *needed = Some(state.index);
                }
            }
            let committed = ready.take_committed_entries();
            self.raw.advance_append_async(ready);
            // A snapshot is synced before it counts as applied.
            if has_snapshot {
                self.sync(io);
            }
            for entry in &committed {
                self.apply(entry, io);
            }
            self.raw.advance_apply();
        }
        if self.raw.store().wants_snapshot.take() {
            self.compact(io);
        }
        if !self.raw.store().fetches.borrow().is_empty() {
            io.set_timer("fetch", 0);
        }
        let applied = self.applied.index;
        for (read, _) in
            self.reads.extract_if(.., |(_, needed)| needed.is_some_and(|it| it <= applied))
        {
            io.answer(read, Answer::Log(self.applied.values.clone()));
        }
    }
}

impl LogNode for Replica {
    const EPOCH: &'static str = "term";

    fn log(&self) -> LogView {
        let raft = &self.raw.raft;
        let Disk { snapshot, entries, .. } = &self.raw.store().disk;
        let Applied { index, members, values, .. } = &self.applied;
        let entries = entries.iter().map(|entry| (entry.term, value(entry)));
        let view = LogView::new(raft.term, entries, raft.raft_log.committed as usize)
            .leading(raft.state == StateRole::Leader)
            .after_snapshot(snapshot.term, snapshot.index as usize)
            .with_applied(*index as usize, values.clone())
            .with_voters(members.voters.iter().map(id))
            .with_learners(members.learners.iter().map(id));
        let outgoing = &members.voters_outgoing;
        if outgoing.is_empty() { view } else { view.with_voters(outgoing.iter().map(id)) }
    }

    /// A forwarded read has no term.
    fn epoch_of(message: &Message) -> Option<u64> {
        (message.msg_type != MessageType::MsgReadIndex).then_some(message.term)
    }
}

fn main() -> ExitCode {
    let rules = RaftRs {
        sync_before_answering: true,
        forward_reads_once: 0,
        members: 0,
        snapshots: 0,
        pre_vote: 0,
        check_quorum: 0,
        lease_reads: 0,
        limits: 0,
        joint: 0,
        async_fetch: 0,
        group_commit: 0,
        priorities: 0,
        skip_bcast_commit: 0,
    };
    let nodes = Nodes::<Replica>::replayed(5, rules)
        .with_sizes_from(3)
        // Leases, priorities, and the other values of `members` and `snapshots`, have known bugs.
        .varying("members", [4])
        .varying("joint", [1, 2])
        .varying("snapshots", [1])
        .varying("pre_vote", [1])
        .varying("check_quorum", [1])
        .varying("limits", [1, 2])
        .varying("async_fetch", [1])
        .varying("group_commit", [1])
        .varying("skip_bcast_commit", [1])
        .with_state_machine(<[Value]>::to_vec)
        .serving_while_down(Limit::Minority)
        .catching_up_without_writes()
        .responsive()
        .serving_under_load()
        .failing_over();
    Lab::new().model(nodes).main()
}
