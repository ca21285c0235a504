//! The configuration of a partition, and its validation (PROTOCOL.md section 2).

use crate::{IsrGroup, Recorder, Rules, Trace};
use highwater_invariants::{KeyId, MAX_NODES, NodeId, ValueId};
use highwater_ticks::kernel::Untraced;
use highwater_ticks::{ClusterNames, Variant, has_duplicates, number, settings};
use serde::Deserialize;

settings! {
    /// Number of nodes.
    nodes: usize = 3,
    /// The first leader.
    leader: NodeId = NodeId::new(0),
    /// `min.insync.replicas`: with fewer ISR members, `ALL_ISR` writes are refused.
    min_insync_replicas: usize = 2,
    /// Ticks after which a follower that is not caught up leaves the ISR.
    replica_lag_timeout_ticks: u64 = 3,
    /// Number of latest appends that a leader can replay to a follower.
    log_retention_entries: usize = 8,
    /// Ticks until a message arrives.
    replication_delay_ticks: u64 = 1,
    /// Number of ticks for which a write waits for its acknowledgement.
    ack_timeout_ticks: u64 = 32,
    /// Ticks for which a leader may serve authoritative reads after it last had enough ISR members. If negative, no
    /// lease is ever valid.
    lease_duration_ticks: i64 = 4,
    /// Recorded in traces; has no other effect.
    seed: u64 = 0,
    /// Whether limits end an endless run. Without them, a partition has 10,000 ticks to become idle
    /// (PROTOCOL.md section 5), and the number of messages is unlimited.
    has_limits: bool = true,
    /// Rules of the partition.
    rules: Rules = Rules::of(Variant::Published),
}

impl Settings {
    /// Small numbers, so that an exploration has few states.
    pub const SMALL: Self = Self {
        replica_lag_timeout_ticks: 1,
        log_retention_entries: 2,
        ack_timeout_ticks: 2,
        lease_duration_ticks: 1,
        ..Self::DEFAULTS
    };

    /// The key of the writes that test whether the partition has recovered.
    pub(crate) const PROBE_KEY: KeyId = KeyId(0);

    /// The value of those writes: the last id, which no scenario reaches.
    pub const PROBE_VALUE: ValueId = highwater_ticks::PROBE_VALUE;

    /// Maximum number of messages in flight, not counting those sent directly by operations.
    ///
    /// A catch-up sends at most all retained entries, and each message can trigger another catch-up. A limit of eight
    /// times the retained entries per node is ample for normal runs, but a resend storm soon exceeds it.
    pub(super) const fn messages_in_flight_max(&self) -> usize {
        let windows = self.log_retention_entries.saturating_mul(8 * self.nodes);
        if self.has_limits { windows.saturating_add(64) } else { usize::MAX }
    }

    /// Maximum number of ticks to become idle. Catching up takes a few network delays; 64 is enough.
    pub(super) const fn idle_ticks_max(&self) -> u64 {
        let delays = self.replication_delay_ticks.saturating_mul(64);
        if self.has_limits { delays.saturating_add(64) } else { 10_000 }
    }

    /// Checks combinations of numbers, in the order of PROTOCOL.md section 2. An error names its parameter.
    pub(super) fn check(&self) -> Result<(), (&'static str, ConfigurationError)> {
        if self.leader.index() >= self.nodes {
            return Err(("leader", ConfigurationError::Leader));
        }
        if !(1..=self.nodes).contains(&self.min_insync_replicas) {
            return Err(("min_insync_replicas", ConfigurationError::MinInsyncReplicas));
        }
        let positive = [
            ("replica_lag_timeout", self.replica_lag_timeout_ticks),
            ("log_retention", self.log_retention_entries as u64),
            ("replication_delay", self.replication_delay_ticks),
            ("ack_timeout", self.ack_timeout_ticks),
        ];
        let zero = positive.into_iter().find(|&(_, number)| number == 0);
        zero.map_or(Ok(()), |(name, _)| Err((name, ConfigurationError::NotPositive)))
    }

    /// Ticks within which a partition must recover after faults stop: time enough to drop lagging followers, detect
    /// gaps and catch up. The ack timeout does not count, because writes may wait for the whole phase.
    pub(crate) const fn recovery_ticks_max(&self) -> u64 {
        self.replica_lag_timeout_ticks
            .saturating_mul(3)
            .saturating_add(self.replication_delay_ticks.saturating_mul(12))
            .saturating_add(8)
    }
}

/// Reasons to refuse a configuration. Messages begin like those of the reference simulator.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ConfigurationError {
    /// Fewer than two nodes, or duplicate names.
    #[error("ISR requires at least two unique node IDs")]
    Nodes,
    /// The named leader is not a node.
    #[error("leader_id must be a member")]
    Leader,
    /// `min.insync.replicas` is 0 or exceeds the number of nodes.
    #[error("min.insync.replicas must fit the group")]
    MinInsyncReplicas,
    /// The lag timeout, retention, delay or ack timeout is 0.
    #[error("timeouts, retention, and delay must be positive")]
    NotPositive,
    /// More nodes than a partition can have.
    #[error("{0} nodes are more than the {MAX_NODES} that a partition can have")]
    TooManyNodes(usize),
}

impl ConfigurationError {
    /// Checks the names of nodes.
    pub(super) fn of_nodes(nodes: &[String]) -> Result<(), Self> {
        if nodes.len() < 2 || has_duplicates(nodes) {
            return Err(Self::Nodes);
        }
        if nodes.len() > MAX_NODES { Err(Self::TooManyNodes(nodes.len())) } else { Ok(()) }
    }
}

macro_rules! builder {
    ($($(#[$serde:meta])* $number:ident: $type:ty = $default:literal, $doc:literal;)*) => {
        /// Builds an [`IsrGroup`]. The defaults are the reference simulator's.
        #[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
        #[serde(deny_unknown_fields)]
        pub struct GroupBuilder {
            nodes: Vec<String>,
            leader: Option<String>,
            $($(#[$serde])* $number: $type,)*
        }

        impl Default for GroupBuilder {
            fn default() -> Self {
                let nodes = ["node-1", "node-2", "node-3"].map(String::from).to_vec();
                Self { nodes, leader: None, $($number: $default,)* }
            }
        }

        impl GroupBuilder {
            $(
                #[doc = concat!($doc, " (default ", stringify!($default), ").")]
                #[must_use]
                pub fn $number(self, $number: $type) -> Self {
                    Self { $number, ..self }
                }
            )*
        }
    };
}

// Numbers: name in golden runs, default, and description.
builder! {
    #[serde(deserialize_with = "number")]
    min_insync_replicas: u64 = 2, "`min.insync.replicas`, from 1 to the number of nodes";
    #[serde(rename = "replica_lag_timeout", deserialize_with = "number")]
    replica_lag_timeout_ticks: u64 = 3, "Ticks without being caught up after which a follower leaves the ISR, from 1";
    #[serde(rename = "log_retention", deserialize_with = "number")]
    log_retention_entries: u64 = 8, "Latest leader appends that can be replayed to a follower, from 1";
    #[serde(rename = "replication_delay", deserialize_with = "number")]
    replication_delay_ticks: u64 = 1, "Ticks that a message takes, from 1";
    #[serde(rename = "ack_timeout", deserialize_with = "number")]
    ack_timeout_ticks: u64 = 32, "Number of ticks for which a write waits for its acknowledgement, from 1";
    #[serde(rename = "lease_duration")]
    lease_duration_ticks: i64 = 4,
        "Ticks for which a leader may serve authoritative reads after it last had enough ISR members; if negative, none";
    seed: u64 = 0, "The seed that the trace records";
}

impl GroupBuilder {
    /// The names of the nodes, unique, 2 to 8 of them. The protocol visits them in this order.
    #[must_use]
    pub fn nodes<N: Into<String>>(self, nodes: impl IntoIterator<Item = N>) -> Self {
        Self { nodes: nodes.into_iter().map(Into::into).collect(), ..self }
    }

    /// The first leader (default: the first node).
    #[must_use]
    pub fn leader(self, leader: impl Into<String>) -> Self {
        Self { leader: Some(leader.into()), ..self }
    }

    /// Builds a group that records no events.
    pub fn build(self) -> Result<IsrGroup, ConfigurationError> {
        self.build_with(Rules::default(), false, Untraced)
    }

    /// Builds a group that records its events; see [`IsrGroup::trace`].
    pub fn build_traced(self) -> Result<IsrGroup<Trace>, ConfigurationError> {
        self.build_with(Rules::default(), false, Trace::recording())
    }

    /// Builds a group with these rules, which reports its events to `recorder`. Engines need `has_limits`. Checks the
    /// configuration in the order of PROTOCOL.md section 2.
    pub fn build_with<R: Recorder>(
        self,
        rules: Rules,
        has_limits: bool,
        recorder: R,
    ) -> Result<IsrGroup<R>, ConfigurationError> {
        ConfigurationError::of_nodes(&self.nodes)?;
        let named = |name| self.nodes.iter().position(|other| other == name);
        let leader = self.leader.as_ref().map_or(Some(0), named);
        let clamped = |number| usize::try_from(number).unwrap_or(usize::MAX);
        let settings = Settings {
            nodes: self.nodes.len(),
            leader: NodeId::new(leader.ok_or(ConfigurationError::Leader)?),
            min_insync_replicas: clamped(self.min_insync_replicas),
            replica_lag_timeout_ticks: self.replica_lag_timeout_ticks,
            log_retention_entries: clamped(self.log_retention_entries),
            replication_delay_ticks: self.replication_delay_ticks,
            ack_timeout_ticks: self.ack_timeout_ticks,
            lease_duration_ticks: self.lease_duration_ticks,
            seed: self.seed,
            has_limits,
            rules,
        };
        settings.check().map_err(|(_, error)| error)?;
        Ok(IsrGroup::new(ClusterNames::new(self.nodes), settings, recorder))
    }
}
