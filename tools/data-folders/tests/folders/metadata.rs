//! Encodes records of the controller's log, with the fields of Apache Kafka's schemas.

use crate::records::{Header, TIME_MS, record, unsigned};

pub(crate) const TOPIC: [u8; 16] = [7; 16];

pub(crate) fn brokers(all: &[i32]) -> Vec<u8> {
    let numbers = all.iter().flat_map(|broker| broker.to_be_bytes());
    unsigned(all.len() as u64 + 1).into_iter().chain(numbers).collect()
}

fn text(text: &str) -> Vec<u8> {
    [&unsigned(text.len() as u64 + 1), text.as_bytes()].concat()
}

/// Encodes optional fields, each with its tag.
fn tagged(fields: &[(u64, Option<Vec<u8>>)]) -> Vec<u8> {
    let there: Vec<_> =
        fields.iter().filter_map(|(tag, field)| Some((tag, field.as_ref()?))).collect();
    let each = there.iter().flat_map(|(tag, field)| {
        [&unsigned(**tag), &unsigned(field.len() as u64), field.as_slice()].concat()
    });
    unsigned(there.len() as u64).into_iter().chain(each).collect()
}

/// Encodes a record of this type and version.
pub(crate) fn value(kind: u64, version: u64, fields: &[&[u8]]) -> Vec<u8> {
    [&unsigned(1), &unsigned(kind), &unsigned(version), &fields.concat()[..]].concat()
}

pub(crate) fn topic(id: [u8; 16]) -> Vec<u8> {
    named_topic("orders", id)
}

pub(crate) fn named_topic(name: &str, id: [u8; 16]) -> Vec<u8> {
    value(2, 0, &[&text(name), &id, &[0]])
}

pub(crate) fn topic_removed(id: [u8; 16]) -> Vec<u8> {
    value(9, 0, &[&id, &[0]])
}

/// Sets the cleanup policy of `orders`.
pub(crate) fn cleanup_policy(policy: &str) -> Vec<u8> {
    topic_config("cleanup.policy", Some(policy))
}

/// Sets or resets a setting of `orders`.
pub(crate) fn topic_config(name: &str, setting: Option<&str>) -> Vec<u8> {
    value(4, 0, &[&[2], &text("orders"), &text(name), &setting.map_or(vec![0], text), &[0]])
}

/// Sets a setting of a broker, or of the cluster if `broker` is empty.
pub(crate) fn broker_config(broker: &str, name: &str, setting: &str) -> Vec<u8> {
    value(4, 0, &[&[4], &text(broker), &text(name), &text(setting), &[0]])
}

pub(crate) fn begin_transaction() -> Vec<u8> {
    value(23, 0, &[&[0]])
}

pub(crate) fn end_transaction() -> Vec<u8> {
    value(24, 0, &[&[0]])
}

pub(crate) fn abort_transaction() -> Vec<u8> {
    value(25, 0, &[&[0]])
}

/// Clears the eligible replicas of this topic, or of all topics if the name is empty.
pub(crate) fn clear_eligible(topic: &str) -> Vec<u8> {
    value(28, 0, &[&text(topic), &[0]])
}

/// Registers a broker.
pub(crate) fn register(broker: i32, incarnation: u8, epoch: i64, version: u64) -> Vec<u8> {
    let is_migrating: &[u8] = if version >= 2 { &[0] } else { &[] };
    let fields: [&[u8]; 5] = [
        &broker.to_be_bytes(),
        is_migrating,
        &[incarnation; 16],
        &epoch.to_be_bytes(),
        &[1, 1, 0, 1, 0],
    ];
    value(0, version, &fields)
}

/// The complete state of `orders-0`.
#[derive(Clone)]
pub(crate) struct Partition {
    pub topic: [u8; 16],
    pub replicas: Vec<i32>,
    pub isr: Vec<i32>,
    pub leader: i32,
    pub leader_epoch: i32,
    pub eligible: Vec<i32>,
}

impl Partition {
    /// A partition in its first epoch, on the brokers 1 to 3.
    pub(crate) fn new(leader: i32, isr: &[i32]) -> Self {
        let (isr, replicas) = (isr.to_vec(), vec![1, 2, 3]);
        Self { topic: TOPIC, replicas, isr, leader, leader_epoch: 0, eligible: Vec::new() }
    }

    pub(crate) fn value(&self) -> Vec<u8> {
        self.value_of(2)
    }

    /// Encodes a version of the record. Since version 1, it has directories.
    pub(crate) fn value_of(&self, version: u64) -> Vec<u8> {
        let none = brokers(&[]);
        let numbers = [self.leader, self.leader_epoch, 0].map(i32::to_be_bytes).concat();
        let replicas = self.replicas.len();
        let directories = [unsigned(replicas as u64 + 1), vec![0; 16 * replicas]].concat();
        let directories = if version >= 1 { directories } else { Vec::new() };
        let eligible = (!self.eligible.is_empty()).then(|| brokers(&self.eligible));
        let fields: [&[u8]; 9] = [
            &[0; 4],
            &self.topic,
            &brokers(&self.replicas),
            &brokers(&self.isr),
            &none,
            &none,
            &numbers,
            &directories,
            &tagged(&[(1, eligible)]),
        ];
        value(3, version, &fields)
    }
}

/// Changed fields of `orders-0`.
#[derive(Clone, Copy, Default)]
pub(crate) struct Change<'c> {
    pub isr: Option<&'c [i32]>,
    pub leader: Option<i32>,
    pub replicas: Option<&'c [i32]>,
    pub removing: Option<&'c [i32]>,
    pub adding: Option<&'c [i32]>,
    /// 1 if the leader was elected uncleanly.
    pub recovery: Option<u8>,
    pub eligible: Option<&'c [i32]>,
}

impl Change<'_> {
    pub(crate) fn value(&self) -> Vec<u8> {
        self.value_of(2)
    }

    pub(crate) fn value_of(&self, version: u64) -> Vec<u8> {
        let fields = tagged(&[
            (0, self.isr.map(brokers)),
            (1, self.leader.map(|leader| leader.to_be_bytes().to_vec())),
            (2, self.replicas.map(brokers)),
            (3, self.removing.map(brokers)),
            (4, self.adding.map(brokers)),
            (5, self.recovery.map(|state| vec![state])),
            (6, self.eligible.map(brokers)),
        ]);
        value(5, version, &[&[0; 4], &TOPIC, &fields])
    }
}

/// A batch for each value, from this offset on, with timestamps one minute apart.
pub(crate) fn log_from(start: i64, epoch: i32, values: &[Vec<u8>]) -> Vec<Vec<u8>> {
    let batch = |(value, offset): (&Vec<u8>, i64)| {
        let header = Header::new(offset, epoch, 1);
        let header = Header { time_ms: TIME_MS + 60_000 * offset, ..header };
        header.with(&record(0, None, Some(value)))
    };
    values.iter().zip(start..).map(batch).collect()
}

pub(crate) fn log(values: &[Vec<u8>]) -> Vec<Vec<u8>> {
    log_from(0, 1, values)
}
