//! Requests of clients and operators, and faults (PROTOCOL.md sections 4, 6 and 7).

use crate::async_primary::prelude::*;

/// A deterministic simulation of a primary and its replicas, with a clock and a network.
///
/// If the primary fails, an acknowledged write can be lost:
///
/// ```
/// use highwater::async_primary::{AsyncPrimaryCluster, AsyncPrimaryConfiguration};
/// use highwater::cluster::Cluster;
/// use highwater::invariants::{AckLevel, ReadLevel};
///
/// let mut cluster = AsyncPrimaryCluster::new(&AsyncPrimaryConfiguration::default())?;
/// assert!(cluster.write(b"order:42", b"confirmed", AckLevel::Leader)?.accepted);
/// cluster.crash("primary", false)?;
/// cluster.promote("replica-1")?;
/// assert_eq!(cluster.read(b"order:42", ReadLevel::Leader, None)?.value, None);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub type AsyncPrimaryCluster = GroupCluster<State>;

/// A cluster to compare with golden runs: the published protocol, or with `HARDENED` the corrected one.
pub type GoldenAsyncPrimary<const HARDENED: bool = false> = GoldenCluster<State, HARDENED>;

impl Group for State {
    group_requests!(AsyncPrimaryConfiguration, Packet, ShownPacket, Guard);
    group_requests!(primary);

    const PROTOCOL: &'static str = "async primary";
    const FORMAT: &'static str = "async-scenario/1";

    fn start(
        configuration: &AsyncPrimaryConfiguration,
        change: impl FnOnce(Settings) -> Settings,
        _timeouts: Option<Vec<u64>>,
        trace: AsyncPrimaryTrace,
    ) -> Result<(Vec<String>, Self), Fault> {
        Ok((configuration.nodes(), Self::new(change(configuration.check()?), trace)))
    }

    fn limited(settings: Settings) -> Settings {
        let Settings { messages_in_flight_max, .. } = Settings::DEFAULTS;
        Settings { messages_in_flight_max, ..settings }
    }

    fn to_golden(&self, names: &ClusterNames) -> Value {
        let node = |node| {
            let Replica { image, durable, sync_mode } = &self.replicas[node];
            let replica = object! { names:
                alive = self.hosts.up.contains(node),
                role = if node == self.primary { "primary" } else { "replica" },
                replication_id = image.replication_id, offset = image.offset, data = self.history.data(image.log),
                sync_mode, durable_offset = durable.offset,
            };
            (names.node(node), replica)
        };
        object! { names:
            tick = self.hosts.now(), primary = self.primary,
            backlog_offsets = self.backlog.iter().map(|logged| logged.offset.0).collect::<Value>(),
            nodes = self.hosts.all.iter().map(node).collect::<Value>(),
        }
    }

    /// The primary answers before any replica has the write.
    fn write(&mut self, key: KeyId, value: ValueId, ack: AckLevel) -> Granted<(Offset, bool)> {
        if matches!(ack, AckLevel::Quorum | AckLevel::AllIsr) {
            return Err(Refusal::UnsupportedAck(ack));
        }
        let primary = self.primary;
        self.hosts.require_up(primary)?;
        let write = WriteId(self.writes.len() as u32);
        let entry = Entry::new(LeaderEpoch(self.generation), key, value).of_write(write);
        let Image { replication_id, offset, .. } = self.primary_image();
        let (offset, after) = (offset.next(), self.last_write(self.primary_image()));
        let logged = BacklogEntry { replication_id, offset, entry, after };
        self.writes.push((entry, after));
        self.apply_write(primary, logged);
        if self.backlog.len() >= self.settings.backlog_entries {
            self.backlog.remove(0);
        }
        self.backlog.push(logged);
        let node = primary;
        self.hosts.tell(|| Event::PrimaryApplied { node, replication_id, offset, entry });
        for replica in self.hosts.peers(primary) {
            self.send(replica, Content::Entry { mode: EntryMode::Stream, logged });
        }
        self.hosts.tell(|| Event::ClientAcknowledged { ack_level: ack, primary, offset });
        Ok((offset, true))
    }

    fn message(_ack: AckLevel, _is_accepted: bool) -> &'static str {
        "primary accepted; replica delivery is asynchronous"
    }

    fn read(&mut self, key: KeyId, level: ReadLevel, node: Option<NodeId>) -> Granted<ReadAnswer> {
        if level == ReadLevel::Linearizable {
            let reason = "async primary does not support ReadLevel.LINEARIZABLE";
            return Err(Refusal::Because(FaultKind::Unsupported, reason));
        }
        let node = node.unwrap_or(self.primary);
        self.hosts.require_up(node)?;
        let image = self.image(node);
        let (offset, value) = (image.offset, self.history.value(image.log, key));
        self.hosts.tell(|| Event::ClientRead { level, node, key, value, offset });
        Ok(ReadAnswer { node, offset, value })
    }

    fn tick(&mut self) {
        self.hosts.network.advance_clock();
        while let Some(message) = self.hosts.arrive(|packet| packet.shown(&self.history)) {
            self.receive(&message);
            if self.hosts.network.in_flight() > self.settings.messages_in_flight_max {
                self.hosts.limit = Some("too many messages in flight");
                return;
            }
        }
        self.catch_up_again();
    }

    fn is_idle(&self) -> bool {
        self.hosts.network.in_flight() == 0 && self.lagging().next().is_none()
    }

    fn fsync(&mut self, node: NodeId) -> Granted<()> {
        self.hosts.require_up(node)?;
        let replica = &mut self.replicas[node];
        replica.durable = replica.image;
        let offset = replica.image.offset;
        self.hosts.tell(|| Event::NodeFsynced { node, offset });
        Ok(())
    }
}

impl State {
    /// The protocol checks neither the new primary's data nor its links.
    fn take_over(&mut self, node: NodeId) {
        let old_primary = std::mem::replace(&mut self.primary, node);
        self.generation += 1;
        self.backlog.clear();
        let begins = self.has(Guard::NewHistoryOnPromotion);
        let replica = &mut self.replicas[node];
        replica.sync_mode = SyncMode::Never;
        if begins {
            replica.image.replication_id = ReplicationId(self.generation);
        }
        let Image { replication_id, offset, .. } = replica.image;
        let new_primary = node;
        let event = Event::ReplicaPromoted { old_primary, new_primary, replication_id, offset };
        self.hosts.tell(|| event);
    }

    fn rejoin(&mut self, node: NodeId) -> Granted<()> {
        if node == self.primary { Ok(()) } else { self.synchronize(node) }
    }

    /// Resets a node to its durable data.
    fn lose(&mut self, node: NodeId) {
        let Replica { image, durable, .. } = &mut self.replicas[node];
        let has_lost = !image.is_at(*durable);
        *image = *durable;
        if node != self.primary {
            return;
        }
        let offset = image.offset;
        // The protocol compares offsets only, even across histories.
        self.backlog.retain(|logged| logged.offset <= offset);
        if has_lost && self.has(Guard::NewHistoryAfterLoss) {
            self.begin_history(offset);
        }
    }

    /// Starts a new history at a primary that has lost writes, because replicas may have them in the old one.
    fn begin_history(&mut self, offset: Offset) {
        self.generation += 1;
        self.backlog.clear();
        let (primary, replication_id) = (self.primary, ReplicationId(self.generation));
        self.replicas[primary].image.replication_id = replication_id;
        self.hosts.tell(|| Event::HistoryBegun { primary, replication_id, offset });
    }
}
