//! Decodes the records of the controller's log that are about brokers and partitions. Their fields are those of the
//! schemas that Apache Kafka publishes (`metadata/src/main/resources/common/metadata`).

use super::bytes::{Bytes, Uuid};
use super::partition::{Change, Partition, leader};
use super::policy::{Scope, Setting};
use super::types::record_type;

/// The content of a record.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Record {
    Topic {
        name: String,
        topic: Uuid,
    },
    TopicRemoved {
        topic: Uuid,
    },
    /// A setting is changed, or reset if there is no value.
    Config {
        scope: Scope,
        setting: Setting,
        value: Option<String>,
    },
    BrokerRegistered {
        broker: i32,
        incarnation: Uuid,
        broker_epoch: i64,
    },
    /// The complete state of a partition.
    Partition {
        topic: Uuid,
        partition: i32,
        is: Partition,
    },
    /// Changed fields of a partition.
    PartitionChanged {
        topic: Uuid,
        partition: i32,
        change: Change,
    },
    /// The eligible leader replicas of one topic, or of all, are cleared.
    EligibleCleared {
        topic: Option<String>,
    },
    TransactionBegun,
    TransactionEnded,
    TransactionAborted,
    PassedOver,
    /// A record of a later version, or of another implementation.
    Unknown {
        words: String,
        /// Whether it describes a partition.
        is_of_partition: bool,
    },
}

const LEADER_UNCHANGED: i32 = -2;

/// The version of the records' frame. It has not changed since the release of `KRaft`.
const FRAME: u64 = 1;

impl Record {
    /// Reads the value of a record. `None` if it is damaged.
    pub(super) fn read(value: &[u8]) -> Option<Self> {
        let mut bytes = Bytes(value);
        let (frame, key, version) = (bytes.unsigned()?, bytes.unsigned()?, bytes.unsigned()?);
        let Some(known) = record_type(key).filter(|_| frame == FRAME) else {
            let words = format!("a record of unknown type {key}, version {version}");
            return Some(Self::Unknown { words, is_of_partition: false });
        };
        if version > known.version_max {
            let words = format!("a {} of unknown version {version}", known.name);
            let is_of_partition = matches!(key, 3 | 5);
            return Some(Self::Unknown { words, is_of_partition });
        }
        if !known.is_read {
            return Some(Self::PassedOver);
        }
        match key {
            0 => {
                let broker = bytes.i32()?;
                let _is_migrating = if version >= 2 { bytes.i8()? } else { 0 };
                let (incarnation, broker_epoch) = (bytes.uuid()?, bytes.i64()?);
                Some(Self::BrokerRegistered { broker, incarnation, broker_epoch })
            }
            2 => Some(Self::Topic { name: bytes.text()?, topic: bytes.uuid()? }),
            3 => read_partition(bytes, version),
            4 => read_config(bytes),
            5 => read_change(bytes),
            9 => Some(Self::TopicRemoved { topic: bytes.uuid()? }),
            23 => Some(Self::TransactionBegun),
            24 => Some(Self::TransactionEnded),
            25 => Some(Self::TransactionAborted),
            28 => {
                let topic = Some(bytes.text()?).filter(|name| !name.is_empty());
                Some(Self::EligibleCleared { topic })
            }
            _ => Some(Self::PassedOver),
        }
    }
}

fn read_config(mut bytes: Bytes<'_>) -> Option<Record> {
    const TOPIC: i8 = 2;
    const BROKER: i8 = 4;
    let (of, owner, name) = (bytes.i8()?, bytes.text()?, bytes.text()?);
    let value = Some(bytes.text()?).filter(|value| !value.is_empty());
    let setting = match (of, name.as_str()) {
        (TOPIC, "cleanup.policy") | (BROKER, "log.cleanup.policy") => Setting::CleanupPolicy,
        (TOPIC, "delete.retention.ms") | (BROKER, "log.cleaner.delete.retention.ms") => {
            Setting::DeleteRetention
        }
        _ => return Some(Record::PassedOver),
    };
    let scope = match of {
        TOPIC => Scope::Topic(owner),
        _ if owner.is_empty() => Scope::Cluster,
        _ => Scope::Broker(owner.parse().ok()?),
    };
    Some(Record::Config { scope, setting, value })
}

fn read_partition(mut bytes: Bytes<'_>, version: u64) -> Option<Record> {
    let (partition, topic) = (bytes.i32()?, bytes.uuid()?);
    let (replicas, isr) = (bytes.brokers()?, bytes.brokers()?);
    let (removing, adding) = (bytes.brokers()?, bytes.brokers()?);
    let (leader, leader_epoch, partition_epoch) =
        (leader(bytes.i32()?), bytes.i32()?, bytes.i32()?);
    if version >= 1 {
        let directories = bytes.unsigned()?.saturating_sub(1);
        bytes.take((directories as usize).checked_mul(16)?)?;
    }
    let (mut eligible, mut is_recovering) = (Vec::new(), false);
    for (tag, mut field) in bytes.tagged()? {
        match tag {
            0 => is_recovering = field.i8()? == 1,
            1 => eligible = field.brokers()?,
            _ => {}
        }
    }
    let is = Partition {
        replicas,
        removing,
        adding,
        isr,
        leader,
        leader_epoch,
        partition_epoch,
        eligible,
        is_recovering,
    };
    Some(Record::Partition { topic, partition, is })
}

fn read_change(mut bytes: Bytes<'_>) -> Option<Record> {
    let (partition, topic) = (bytes.i32()?, bytes.uuid()?);
    let mut change = Change::default();
    for (tag, mut field) in bytes.tagged()? {
        match tag {
            0 => change.isr = Some(field.brokers()?),
            1 => {
                let number = field.i32()?;
                change.leader = (number != LEADER_UNCHANGED).then_some(number);
            }
            2 => change.replicas = Some(field.brokers()?),
            3 => change.removing = Some(field.brokers()?),
            4 => change.adding = Some(field.brokers()?),
            5 => change.is_recovering = Some(field.i8()?).filter(|it| *it >= 0).map(|it| it == 1),
            6 => change.eligible = Some(field.brokers()?),
            _ => {}
        }
    }
    Some(Record::PartitionChanged { topic, partition, change })
}

/// The values of a batch's records, each with its offset and timestamp relative to the first record. `None` marks
/// damaged data.
pub(super) fn values(
    records: &[u8],
    number: i64,
) -> impl Iterator<Item = Option<(i64, i64, &[u8])>> {
    let mut bytes = Bytes(records);
    let mut is_damaged = false;
    (0..number).map_while(move |_| {
        if is_damaged {
            return None;
        }
        let value = value(&mut bytes);
        is_damaged = value.is_none();
        Some(value)
    })
}

fn value<'b>(bytes: &mut Bytes<'b>) -> Option<(i64, i64, &'b [u8])> {
    let (timestamp, offset, mut record) = bytes.record()?;
    let key = record.signed()?;
    record.take(usize::try_from(key.max(0)).ok()?)?;
    let value = record.signed()?;
    Some((offset, timestamp, record.take(usize::try_from(value.max(0)).ok()?)?))
}
