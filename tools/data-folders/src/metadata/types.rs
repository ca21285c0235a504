//! The record types in the controller's log.

/// A type of record in the controller's log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RecordType {
    /// The number of the type in the log.
    pub key: u64,
    /// The name of its schema in Apache Kafka 4.4.
    pub name: &'static str,
    /// The highest known version.
    pub version_max: u64,
    /// Whether it is read. All others are skipped, because they do not affect replicas.
    pub is_read: bool,
}

const fn read(key: u64, name: &'static str, version_max: u64) -> RecordType {
    RecordType { key, name, version_max, is_read: true }
}

const fn passed_over(key: u64, name: &'static str, version_max: u64) -> RecordType {
    RecordType { key, name, version_max, is_read: false }
}

/// All types of Apache Kafka 4.4, by number.
pub const RECORD_TYPES: &[RecordType] = &[
    read(0, "RegisterBrokerRecord", 4),
    passed_over(1, "UnregisterBrokerRecord", 0),
    read(2, "TopicRecord", 0),
    read(3, "PartitionRecord", 2),
    read(4, "ConfigRecord", 0),
    read(5, "PartitionChangeRecord", 2),
    passed_over(7, "FenceBrokerRecord", 0),
    passed_over(8, "UnfenceBrokerRecord", 0),
    read(9, "RemoveTopicRecord", 0),
    passed_over(10, "DelegationTokenRecord", 0),
    passed_over(11, "UserScramCredentialRecord", 0),
    passed_over(12, "FeatureLevelRecord", 0),
    passed_over(14, "ClientQuotaRecord", 0),
    passed_over(15, "ProducerIdsRecord", 0),
    passed_over(17, "BrokerRegistrationChangeRecord", 3),
    passed_over(18, "AccessControlEntryRecord", 0),
    passed_over(19, "RemoveAccessControlEntryRecord", 0),
    passed_over(20, "NoOpRecord", 0),
    passed_over(21, "ZkMigrationStateRecord", 0),
    passed_over(22, "RemoveUserScramCredentialRecord", 0),
    read(23, "BeginTransactionRecord", 0),
    read(24, "EndTransactionRecord", 0),
    read(25, "AbortTransactionRecord", 0),
    passed_over(26, "RemoveDelegationTokenRecord", 0),
    passed_over(27, "RegisterControllerRecord", 0),
    read(28, "ClearElrRecord", 0),
    passed_over(29, "UnregisterControllerRecord", 0),
];

/// The type with this number, if it is known.
pub(super) fn record_type(key: u64) -> Option<&'static RecordType> {
    RECORD_TYPES.iter().find(|known| known.key == key)
}
