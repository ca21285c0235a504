//! The configuration of a group, and its validation.

use crate::raft::prelude::*;
use serde::Deserializer;

settings! {
    /// Number of nodes.
    nodes: usize = 3,
    /// Minimum and maximum election timeout in ticks.
    election_timeout_ticks: (u64, u64) = (8, 14),
    /// Ticks between a leader's heartbeats.
    heartbeat_interval_ticks: u64 = 2,
    /// Message delay in ticks.
    network_delay_ticks: u64 = 1,
    /// Maximum entries per append. The reference has no limit.
    append_entries_max: Index = Index::MAX,
    /// The seed of the election timeouts, unless these are given.
    seed: u64 = 0,
    /// The enabled rules.
    rules: Rules = Rules::of(Variant::Published),
}

impl Settings {
    /// The size of a majority.
    pub const fn quorum(&self) -> usize {
        self.nodes / 2 + 1
    }

    /// Ticks that a client waits for an answer.
    pub(crate) const fn patience_ticks(&self) -> u64 {
        self.election_timeout_ticks.1.saturating_mul(2)
    }
}

configuration! { RaftConfiguration:
    /// The names of the nodes.
    nodes: Vec<String> = (1..=Settings::DEFAULTS.nodes).map(|number| format!("node-{number}")).collect(),
    /// See [`Settings::election_timeout_ticks`].
    #[serde(rename = "election_timeout_range", deserialize_with = "numbers")]
    election_timeout_ticks: (u64, u64) = Settings::DEFAULTS.election_timeout_ticks,
    /// See [`Settings::heartbeat_interval_ticks`].
    heartbeat_interval_ticks as "heartbeat_interval": u64 = Settings::DEFAULTS.heartbeat_interval_ticks,
    /// See [`Settings::network_delay_ticks`].
    network_delay_ticks as "network_delay": u64 = Settings::DEFAULTS.network_delay_ticks,
    /// See [`Settings::seed`].
    seed: u64 = Settings::DEFAULTS.seed,
}

/// Reads a pair of numbers from a golden run's configuration.
fn numbers<'de, D: Deserializer<'de>>(deserializer: D) -> Result<(u64, u64), D::Error> {
    let (low, high) = <(i64, i64)>::deserialize(deserializer)?;
    Ok((highwater_ticks::golden::number(low), highwater_ticks::golden::number(high)))
}

impl RaftConfiguration {
    /// Validates the configuration, in the order of PROTOCOL.md section 2.
    pub fn check(&self) -> Result<Settings, Fault> {
        let (low, high) = self.election_timeout_ticks;
        let (heartbeat, delay) = (self.heartbeat_interval_ticks, self.network_delay_ticks);
        let refused = if self.nodes.len() < 3 || has_duplicates(&self.nodes) {
            "Raft requires at least three unique node IDs"
        } else if self.nodes.len() > MAX_NODE_IDS {
            "a group has more nodes than there is room for"
        } else if low <= heartbeat || high < low {
            "election timeout range must be ordered and exceed heartbeat interval"
        } else if heartbeat == 0 || delay == 0 {
            "heartbeat interval and network delay must be positive"
        } else if low <= delay.saturating_mul(2).saturating_add(heartbeat) {
            "lowest election timeout must exceed twice the maximum network delay plus the heartbeat interval"
        } else {
            return Ok(Settings {
                nodes: self.nodes.len(),
                election_timeout_ticks: self.election_timeout_ticks,
                heartbeat_interval_ticks: heartbeat,
                network_delay_ticks: delay,
                seed: self.seed,
                ..Settings::DEFAULTS
            });
        };
        Err(FaultKind::Nonsense.says(refused))
    }
}
