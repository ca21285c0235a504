//! Requests of clients and operators, and faults (PROTOCOL.md sections 4, 6 and 7).

use crate::wal::prelude::*;

/// A deterministic simulation of a primary that ships its log to standbys, with a clock and a network.
///
/// ```
/// use highwater::cluster::Cluster;
/// use highwater::invariants::{AckLevel, ReadLevel};
/// use highwater::wal::{WalCluster, WalConfiguration};
///
/// let synchronous_standbys = vec!["standby-1".into()];
/// let configuration = WalConfiguration { synchronous_standbys, ..WalConfiguration::default() };
/// let mut cluster = WalCluster::new(&configuration)?;
/// assert!(cluster.write(b"k", b"v", AckLevel::Quorum)?.accepted);
/// cluster.crash("primary", true)?;
/// cluster.fail_over("standby-1")?;
/// assert_eq!(cluster.read(b"k", ReadLevel::Leader, None)?.value.as_deref(), Some(&b"v"[..]));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub type WalCluster = GroupCluster<WalGroup>;

/// A cluster to compare with golden runs: the published protocol, or with `HARDENED` the corrected one.
pub type GoldenWal<const HARDENED: bool = false> = GoldenCluster<WalGroup, HARDENED>;

impl Group for WalGroup {
    group_requests!(WalConfiguration, Payload, ShownPayload, WalRule);
    group_requests!(primary);

    const PROTOCOL: &'static str = "WAL shipping";
    const FORMAT: &'static str = "wal-scenario/1";

    fn start(
        configuration: &WalConfiguration,
        change: impl FnOnce(Settings) -> Settings,
        _timeouts: Option<Vec<u64>>,
        trace: WalTrace,
    ) -> Result<(Vec<String>, Self), Fault> {
        let settings = change(configuration.check()?);
        Ok((configuration.nodes(), Self::new(settings, configuration.listed()?, trace)))
    }

    fn limited(settings: Settings) -> Settings {
        settings.limited()
    }

    fn to_golden(&self, names: &ClusterNames) -> Value {
        let node = |id| {
            let WalNode { timeline, log, durable, sync_mode } = self.nodes[id];
            let durable_lsn = self.history.last_index(durable);
            let log = self.history.log(log);
            let node = object! { names:
                alive = self.hosts.up.contains(id), role = if id == self.primary { "primary" } else { "standby" },
                timeline, wal_bytes = encoded(&log, names), applied_lsn = log.len(), flushed_lsn = durable_lsn,
                durable_lsn, data = Table::replay(&log), sync_mode,
            };
            (names.node(id), node)
        };
        object! { names:
            tick = self.now(), primary = self.primary, timeline = self.timeline,
            synchronous_standbys = self.listed.iter().map(|it| names.node(*it)).collect::<Value>(),
            retained_lsns = self.retained.iter().map(|(lsn, _)| lsn.0).collect::<Value>(),
            nodes = self.hosts.all.iter().map(node).collect::<Value>(),
        }
    }

    fn write(&mut self, key: KeyId, value: ValueId, ack: AckLevel) -> Granted<(Offset, bool)> {
        if !matches!(ack, AckLevel::Leader | AckLevel::Quorum) {
            return Err(Refusal::UnsupportedAck(ack));
        }
        self.hosts.require_up(self.primary)?;
        let (lsn, record) = self.write_record(key, value);
        let (accepted, flush_acks) = match ack {
            AckLevel::Quorum => self.wait(lsn, record),
            _ => (true, NodeSet::EMPTY),
        };
        if accepted {
            self.promises.accept(lsn, record, ack);
        }
        let (timeline, ack_level) = (self.timeline, ack);
        let event = Event::ClientWriteResult { lsn, timeline, ack_level, accepted, flush_acks };
        self.hosts.tell(|| event);
        Ok((lsn, accepted))
    }

    fn message(ack: AckLevel, is_accepted: bool) -> &'static str {
        match (ack, is_accepted) {
            (AckLevel::Quorum, true) => "all synchronous standbys flushed WAL",
            (AckLevel::Quorum, false) => {
                "not every synchronous standby acknowledged before timeout"
            }
            _ => "primary WAL flushed; replication is asynchronous",
        }
    }

    fn read(&mut self, key: KeyId, level: ReadLevel, node: Option<NodeId>) -> Granted<ReadAnswer> {
        if level == ReadLevel::Linearizable {
            let reason = "WAL shipping does not provide a lease/read-index ReadLevel.LINEARIZABLE";
            return Err(Refusal::Because(FaultKind::Unsupported, reason));
        }
        let node = node.unwrap_or(self.primary);
        self.hosts.require_up(node)?;
        Ok(ReadAnswer { node, offset: self.applied_lsn(node), value: self.get(node, key) })
    }

    fn tick(&mut self) {
        self.hosts.network.advance_clock();
        while let Some(message) = self.hosts.arrive(|payload| payload.shown(&self.history)) {
            self.receive(&message);
        }
        self.answer_submitted_writes();
        self.check_in_flight();
    }

    fn fsync(&mut self, node: NodeId) -> Granted<()> {
        self.hosts.require_up(node)?;
        self.flush(node);
        Ok(())
    }
}

impl WalGroup {
    /// Starts a new timeline.
    fn take_over(&mut self, node: NodeId) {
        self.note_promotion(node);
        let old_primary = std::mem::replace(&mut self.primary, node);
        let timeline = LeaderEpoch(self.timeline.0 + 1);
        self.timeline = timeline;
        self.nodes[node].timeline = timeline;
        if self.has(WalRule::NewWindow) {
            self.retained.clear();
        }
        if self.has(WalRule::ReplacePromoted) && self.synchronous.remove(node) {
            self.synchronous.insert(old_primary);
        }
        if self.has(WalRule::FenceWaitingWrites) {
            self.waiting.clear();
        }
        self.flush(node);
        let (new_primary, lsn) = (node, self.applied_lsn(node));
        self.hosts.tell(|| Event::StandbyPromoted { old_primary, new_primary, timeline, lsn });
    }

    /// Resets a node to its flushed log.
    fn lose(&mut self, node: NodeId) {
        let (before, at) = (self.applied_lsn(node), &mut self.nodes[node]);
        at.log = at.durable;
        let restored_lsn = self.applied_lsn(node);
        if restored_lsn < before {
            self.reach(WalBranch::PowerLoss);
        }
        self.hosts.tell(|| Event::FsyncLoss { node, restored_lsn });
    }

    fn note_promotion(&mut self, node: NodeId) {
        let is_synchronous = self.synchronous.contains(node);
        self.reach(if is_synchronous {
            WalBranch::PromotionOfSynchronous
        } else {
            WalBranch::PromotionOfOther
        });
        if !self.waiting.is_empty() {
            self.reach(WalBranch::PromotionWhileWriteWaits);
        }
        let log = self.nodes[node].log;
        self.promises.before_promotion(&self.history, log, is_synchronous);
        if !self.history.begins_with(log, self.primary_log()) {
            self.reach(WalBranch::PromotionLosesRecords);
        }
    }

    /// Synchronizes a returning standby. A returning primary synchronizes the standbys only under
    /// [`WalRule::CatchUpAll`].
    fn rejoin(&mut self, node: NodeId) -> Granted<()> {
        if node != self.primary {
            if !self.hosts.up.contains(self.primary) {
                self.reach(WalBranch::NotBroughtUpToDate);
            }
            self.synchronize(node)
        } else if self.has(WalRule::CatchUpAll) {
            self.hosts.up.except(node).iter().try_for_each(|standby| self.synchronize(standby))
        } else {
            Ok(())
        }
    }
}
