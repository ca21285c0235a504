//! The settings of a topic that compaction depends on.

/// The cleanup policy of a topic.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Policy {
    /// `None` if nothing says whether it is compacted.
    pub(crate) is_compacted: Option<bool>,
    /// The time for which tombstones are kept, in milliseconds.
    pub(crate) delete_retention_ms: i64,
}

/// The policy if the settings are unknown: by default, Kafka keeps tombstones for a day.
pub(crate) const UNKNOWN_POLICY: Policy =
    Policy { is_compacted: None, delete_retention_ms: 24 * 60 * 60 * 1000 };
