//! The complete state of a group, with small ids instead of names.

use crate::async_primary::prelude::*;
use std::fmt;

/// The id of a history. Offsets are comparable only within one history.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct ReplicationId(pub u32);

impl ReplicationId {
    /// The initial history of all nodes.
    pub const FIRST: Self = Self(1);
}

impl fmt::Display for ReplicationId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "repl-{}", self.0)
    }
}

/// A write with its place in its history.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BacklogEntry {
    /// The history of the primary that wrote it.
    pub replication_id: ReplicationId,
    pub offset: Offset,
    /// The write; its leader epoch is its generation.
    pub entry: Entry,
    /// Ghost: the preceding write in its history.
    pub after: Option<WriteId>,
}

/// A node's data at one moment, in memory, on disk or in a full sync, with the claimed history and position.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Image {
    /// The writes that it has applied.
    pub log: EntryId,
    /// The offset of the last applied write.
    pub offset: Offset,
    /// The history that the offset refers to.
    pub replication_id: ReplicationId,
    /// Ghost: whether each write was applied directly after its predecessor.
    pub is_whole: bool,
}

impl Default for Image {
    fn default() -> Self {
        let (log, replication_id) = (EntryId::START, ReplicationId::FIRST);
        Self { log, offset: Offset::ZERO, replication_id, is_whole: true }
    }
}

impl Image {
    /// Whether both claim the same offset of the same history.
    pub(crate) fn is_at(self, other: Self) -> bool {
        self.replication_id == other.replication_id && self.offset == other.offset
    }
}

/// How a node last joined the stream of writes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum SyncMode {
    /// Never, or not since its last promotion.
    #[default]
    Never,
    /// By a new write from the primary.
    Streaming,
    /// By writes from the backlog.
    Partial,
    /// By a copy of all data.
    Full,
}

/// A node, primary or replica (PROTOCOL.md section 3).
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Replica {
    /// Its data in memory.
    pub image: Image,
    /// Its data on disk, which survives a crash that loses unsynced data.
    pub durable: Image,
    pub sync_mode: SyncMode,
}

/// The recorded events of a group.
pub(crate) type AsyncPrimaryTrace = Trace<ShownPacket, Event>;

state! {
    /// A primary, its replicas, a clock and a network (PROTOCOL.md section 3). Callers with names and byte strings
    /// use [`AsyncPrimaryCluster`](crate::async_primary::AsyncPrimaryCluster).
    pub struct State(settings: Settings, trace: AsyncPrimaryTrace) {
        pub(super) settings: Settings = settings,
        pub(super) hosts: Hosts<Packet, ShownPacket, Event> = Hosts::new(settings.nodes, settings.delay_ticks, trace),
        pub(super) primary: NodeId = NodeId::new(0),
        /// Starts at 1, and grows with each promotion and each new history.
        pub(super) generation: u32 = ReplicationId::FIRST.0,
        /// The latest writes, oldest first, to resend to replicas.
        pub(super) backlog: Vec<BacklogEntry> as copied,
        pub(super) replicas: PerNode<Replica> = PerNode::new(settings.nodes, Replica::default),
        pub(super) history: History<Entry>,
        /// Ghost state for drawings: all writes by number, each with its predecessor.
        pub(super) writes: Vec<(Entry, Option<WriteId>)> as copied,
        /// The guarantees that the last operation tested, by [`Promise`].
        pub(super) checks: News,
    }
}

impl State {
    /// A new group without writes.
    pub fn new(settings: Settings, trace: AsyncPrimaryTrace) -> Self {
        let mut state = Self::initial(settings, trace);
        let (seed, backlog_size) = (settings.seed, settings.backlog_entries);
        let (primary, replication_id) = (state.primary, ReplicationId::FIRST);
        let peers = state.hosts.peers(primary);
        state.hosts.tell(|| Event::NetworkCreated { seed });
        state.hosts.tell(|| {
            let replicas = peers.collect();
            Event::GroupCreated { primary, replicas, replication_id, backlog_size }
        });
        state
    }

    pub(super) fn image(&self, node: NodeId) -> Image {
        self.replicas[node].image
    }

    pub(super) fn primary_image(&self) -> Image {
        self.image(self.primary)
    }

    /// Ghost: the last write of an image. The protocol never reads it.
    pub(super) fn last_write(&self, image: Image) -> Option<WriteId> {
        self.history.get(image.log).write()
    }

    /// Whether two images have the same value for each key.
    pub(super) fn has_same_data(&self, one: Image, other: Image) -> bool {
        one.log == other.log || self.history.data(one.log) == self.history.data(other.log)
    }

    pub(super) fn apply_write(
        &mut self,
        node: NodeId,
        BacklogEntry { offset, entry, after, .. }: BacklogEntry,
    ) {
        let follows = self.last_write(self.image(node)) == after;
        let image = &mut self.replicas[node].image;
        image.is_whole &= follows;
        image.log = self.history.append(image.log, entry);
        image.offset = offset;
    }
}
