//! The complete state: the primary, the nodes, messages in flight and waiting writes.

use crate::wal::prelude::*;

/// The recorded events of a group.
pub(crate) type WalTrace = Trace<ShownPayload, Event>;

/// How a node last received records.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum WalSyncMode {
    /// Never.
    Never,
    /// By new records from the primary.
    Streaming,
    /// By resent records.
    Incremental,
    /// By a full copy.
    Full,
}

/// One node (PROTOCOL.md section 3). A record's LSN is its position in the log, from 1.
#[derive(Clone, Copy, Debug)]
pub struct WalNode {
    pub(super) timeline: LeaderEpoch,
    /// A record's timeline is its entry's leader epoch.
    pub(super) log: EntryId,
    /// The flushed log, which survives every crash.
    pub(super) durable: EntryId,
    pub(super) sync_mode: WalSyncMode,
}

impl WalNode {
    /// How it last received records.
    pub fn sync_mode(&self) -> WalSyncMode {
        self.sync_mode
    }
}

/// A write that waits for synchronous standbys.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Waiting {
    pub(super) lsn: Offset,
    pub(super) record: Entry,
    /// The standbys that have acknowledged this LSN.
    pub(super) acks: NodeSet,
    /// Whether the client waits without a timeout, while other operations go on.
    pub(super) is_submitted: bool,
}

state! {
    /// A primary and its standbys, for engines: ids replace names.
    pub struct WalGroup(settings: Settings, listed: Vec<NodeId>, node: WalNode, trace: WalTrace) {
        pub(super) settings: Settings = settings,
        /// The synchronous standbys in the order of the configuration.
        pub(super) listed: Vec<NodeId> as copied = listed,
        pub(super) primary: NodeId = NodeId::new(0),
        pub(super) timeline: LeaderEpoch = node.timeline,
        /// The standbys for which a QUORUM write waits.
        pub(super) synchronous: NodeSet = settings.synchronous,
        pub(super) hosts: Hosts<Payload, ShownPayload, Event> = Hosts::new(settings.nodes, settings.replication_delay_ticks, trace),
        pub(super) nodes: PerNode<WalNode> = PerNode::new(settings.nodes, || node),
        pub(super) history: History<Entry>,
        /// The latest records that can be resent, each with its LSN.
        pub(super) retained: Vec<(Offset, Entry)> as copied,
        pub(super) waiting: Vec<Waiting> as copied,
        /// The [`WalBranch`]es reached so far, one bit each.
        pub(super) branches: u64,
        pub(super) promises: Promises,
    }
}

impl WalGroup {
    /// A new group. `listed` are the configured synchronous standbys.
    pub(super) fn new(settings: Settings, listed: Vec<NodeId>, trace: WalTrace) -> Self {
        let Settings { synchronous, seed, .. } = settings;
        let (timeline, log) = (LeaderEpoch(1), EntryId::START);
        let node = WalNode { timeline, log, durable: log, sync_mode: WalSyncMode::Never };
        let mut group = Self::initial(settings, listed, node, trace);
        group.hosts.tell(|| Event::NetworkCreated { seed });
        let (primary, standbys) = (group.primary, group.hosts.peers(group.primary));
        group.hosts.tell(|| {
            let is_listed = !group.listed.is_empty();
            let synchronous_standbys =
                if is_listed { group.listed.clone() } else { synchronous.iter().collect() };
            let standbys = standbys.collect();
            Event::GroupCreated { primary, standbys, synchronous_standbys, timeline, seed }
        });
        group
    }

    /// The current tick.
    pub fn now(&self) -> Tick {
        self.hosts.now()
    }

    /// A node.
    pub fn node(&self, node: NodeId) -> &WalNode {
        &self.nodes[node]
    }

    pub(super) fn primary_log(&self) -> EntryId {
        self.nodes[self.primary].log
    }

    /// The LSN of the last record of `node`; 0 if it has none.
    pub(super) fn applied_lsn(&self, node: NodeId) -> Offset {
        Offset(self.history.last_index(self.nodes[node].log))
    }

    /// The value of `key` at `node`: that of the last write to it in the node's log.
    pub(super) fn get(&self, node: NodeId, key: KeyId) -> Option<ValueId> {
        self.history.value(self.nodes[node].log, key)
    }

    pub(super) fn reach(&mut self, branch: WalBranch) {
        self.branches |= 1 << branch as u32;
    }

    /// Ends the run if too many messages are in flight.
    pub(super) fn check_in_flight(&mut self) {
        if self.hosts.network.in_flight() > self.settings.in_flight_max {
            self.hosts.limit = Some("too many messages in flight");
        }
    }
}
