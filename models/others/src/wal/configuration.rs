//! The configuration of a group, and its validation (PROTOCOL.md section 2).

use crate::wal::prelude::*;

configuration! { WalConfiguration:
    /// The name of the first primary.
    primary: String = "primary".into(),
    /// The names of the standbys; may be empty.
    standbys: Vec<String> = vec!["standby-1".into(), "standby-2".into()],
    /// The standbys for which a QUORUM write waits, in the given order.
    synchronous_standbys: Vec<String> = Vec::new(),
    /// How many of the latest records of a timeline can be resent. At least 1.
    wal_retention_records as "wal_retention": u64 = 8,
    /// Message delay in ticks. At least 1.
    replication_delay_ticks as "replication_delay": u64 = 1,
    /// Number of ticks for which a write waits for its acknowledgement. At least 1.
    ack_timeout_ticks as "ack_timeout": u64 = 32,
    /// Recorded in the trace; has no effect.
    seed: u64 = 0,
}

settings! {
    /// Number of nodes. The first one starts as primary.
    nodes: usize = 3,
    /// The standbys for which a QUORUM write waits.
    synchronous: NodeSet = NodeSet::EMPTY,
    /// How many of the latest records of a timeline can be resent.
    retention_records: usize = 2,
    /// Message delay in ticks.
    replication_delay_ticks: u64 = 1,
    /// Number of ticks for which a write waits for its acknowledgement.
    ack_timeout_ticks: u64 = 8,
    /// Recorded in the trace; has no effect.
    seed: u64 = 0,
    /// Maximum messages in flight; a run that exceeds it ends.
    in_flight_max: usize = usize::MAX,
    /// The enabled rules.
    rules: WalRules = WalRules::of(Variant::Published),
}

impl Settings {
    /// Limits the messages in flight, for engines. A catch-up sends at most all retained records, and each of them can
    /// trigger another catch-up. The limit, over eight times the retained records per node, is far more than a working
    /// protocol needs.
    #[must_use]
    pub const fn limited(self) -> Self {
        let in_flight_max =
            self.retention_records.saturating_mul(8 * self.nodes).saturating_add(64);
        Self { in_flight_max, ..self }
    }
}

impl WalConfiguration {
    /// All nodes, the primary first.
    pub fn nodes(&self) -> Vec<String> {
        [std::slice::from_ref(&self.primary), &self.standbys].concat()
    }

    /// The synchronous standbys, as given.
    pub(super) fn listed(&self) -> Result<Vec<NodeId>, Fault> {
        let place = |name| self.standbys.iter().position(|standby| standby == name);
        let listed = self.synchronous_standbys.iter().map(|name| match place(name) {
            Some(place) if place + 1 < MAX_NODES => Ok(NodeId::new(place + 1)),
            _ => Err(FaultKind::Nonsense.says("synchronous standbys must be standby_ids")),
        });
        listed.collect()
    }

    /// Validates the configuration, in the order of PROTOCOL.md section 2, and maps names to ids.
    pub fn check(&self) -> Result<Settings, Fault> {
        let nodes = count_nodes(&self.nodes())?;
        let synchronous = self.listed()?.into_iter().collect();
        let Self { wal_retention_records, replication_delay_ticks, ack_timeout_ticks, .. } = *self;
        if [wal_retention_records, replication_delay_ticks, ack_timeout_ticks].contains(&0) {
            let refused = "retention, delay, and timeout must be positive";
            return Err(FaultKind::Nonsense.says(refused));
        }
        Ok(Settings {
            nodes,
            synchronous,
            retention_records: usize::try_from(wal_retention_records).unwrap_or(usize::MAX),
            replication_delay_ticks,
            ack_timeout_ticks,
            seed: self.seed,
            ..Settings::DEFAULTS
        })
    }
}
