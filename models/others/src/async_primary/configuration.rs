//! The configuration of a group, and its validation (PROTOCOL.md section 2).

use crate::async_primary::prelude::*;

configuration! { AsyncPrimaryConfiguration:
    /// The first primary.
    primary: String = "primary".into(),
    /// The replicas; may be empty.
    replicas: Vec<String> = vec!["replica-1".into(), "replica-2".into()],
    /// Capacity of the backlog: how many of the latest writes can be resent.
    backlog_entries as "backlog_size": u64 = 8,
    /// Message delay in ticks.
    replication_delay_ticks as "replication_delay": u64 = 1,
    /// Recorded in the trace; has no effect.
    seed: u64 = 0,
}

settings! {
    /// Number of nodes. The first one starts as primary.
    nodes: usize = 3,
    /// Capacity of the backlog: how many of the latest writes can be resent.
    backlog_entries: usize = 8,
    /// Message delay in ticks.
    delay_ticks: u64 = 1,
    /// Recorded in the trace; has no effect.
    seed: u64 = 0,
    /// Maximum messages in flight. A run that exceeds it ends, which bounds its memory.
    messages_in_flight_max: usize = 10_000,
    /// The enabled rules.
    rules: Rules = Rules::of(Variant::Published),
}

impl AsyncPrimaryConfiguration {
    /// All names, the primary's first.
    pub fn nodes(&self) -> Vec<String> {
        [std::slice::from_ref(&self.primary), &self.replicas].concat()
    }

    /// Validates the configuration, in the order of PROTOCOL.md section 2.
    pub fn check(&self) -> Result<Settings, Fault> {
        let positive = [
            (self.backlog_entries, "backlog_size must be positive"),
            (self.replication_delay_ticks, "replication_delay must be positive"),
        ];
        if let Some((_, refused)) = positive.iter().find(|(number, _)| *number == 0) {
            return Err(FaultKind::Nonsense.says(refused));
        }
        Ok(Settings {
            nodes: count_nodes(&self.nodes())?,
            backlog_entries: usize::try_from(self.backlog_entries).unwrap_or(usize::MAX),
            delay_ticks: self.replication_delay_ticks,
            seed: self.seed,
            messages_in_flight_max: usize::MAX,
            ..Settings::DEFAULTS
        })
    }
}
