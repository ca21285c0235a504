//! A program's answer to a step.

use crate::json::{Name, NodeNumber, Opaque, ValueNumber};
use highwater_engine::collections::Set;
use highwater_nodes::{Assignment, Epochs, Id, LogView, Read, Value};
use serde::{Deserialize, Deserializer};
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use xxhash_rust::xxh3::xxh3_64;

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Reply {
    pub effects: Vec<Effect>,
    /// `None` if it has not changed.
    #[serde(deserialize_with = "shared_view")]
    pub view: Option<Arc<View>>,
    pub state: Option<Opaque>,
    /// What the node has that one rebuilt from `state` would lack.
    pub hidden: Option<Opaque>,
    /// The coverage features of the step, as digests.
    #[serde(deserialize_with = "features")]
    pub features: Vec<u64>,
    /// What the node has printed, for reports. It may differ when the step is repeated.
    pub output: Vec<Box<str>>,
    /// An exception or a failed assertion, and its place.
    pub failed: Option<String>,
    pub at: Option<String>,
    /// The answer to `tear` and `corrupt`.
    pub disks: Vec<Opaque>,
    /// The program cannot do what it is asked for. That is no violation.
    pub error: Option<String>,
    /// Whether that error voids its earlier answers.
    pub retracts: bool,
    /// The limit that the program has exceeded instead of answering.
    pub limit: Option<String>,
    /// Whether `failed` says that the process has ended instead of answering.
    #[serde(skip)]
    pub is_death: bool,
    /// The answer as it came, to compare it with a later one.
    #[serde(skip)]
    pub line: Box<str>,
    /// Whether the program has given it a second time.
    #[serde(skip)]
    pub is_confirmed: AtomicBool,
}

pub(crate) fn feature(name: &str) -> u64 {
    highwater_engine::symmetry::digest(&name) as u64
}

fn features<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<u64>, D::Error> {
    Vec::<String>::deserialize(from).map(|all| all.iter().map(|it| feature(it)).collect())
}

fn ticks<'de, D: Deserializer<'de>>(from: D) -> Result<u16, D::Error> {
    let given = serde_json::Value::deserialize(from)?;
    u16::deserialize(&given).map_err(|_| {
        serde::de::Error::custom(format!(
            "a timer takes a whole number of 0 to {} ticks, not {given}; round it, cap it, or scale all timers down",
            u16::MAX
        ))
    })
}

fn shared_view<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Arc<View>>, D::Error> {
    Option::deserialize(from).map(|view| view.map(Arc::new))
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub(crate) enum Effect {
    Send(Sent),
    SetTimer {
        name: Name,
        #[serde(deserialize_with = "ticks")]
        ticks: u16,
    },
    CancelTimer(Name),
    Save {
        disk: Opaque,
        file: Option<Name>,
        #[serde(default)]
        checked: bool,
    },
    Sync {
        file: Option<Name>,
        #[serde(default)]
        checked: bool,
    },
    Stop,
    Choose(u16),
    Check {
        invariant: Name,
        violated: Option<String>,
    },
    Acknowledge(ValueNumber),
    RefuseWrite(ValueNumber),
    FailWrite(ValueNumber),
    RefuseRead(Read),
    AnswerValue {
        read: Read,
        value: Option<ValueNumber>,
    },
    AnswerLog {
        read: Read,
        values: Vec<ValueNumber>,
    },
}

#[derive(Deserialize)]
#[serde(from = "SendFields")]
pub(crate) struct Sent(pub Id, pub Arc<Message>);

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct SendFields {
    to: NodeNumber,
    kind: Name,
    body: Option<Opaque>,
    epoch: Option<u32>,
    epochs: Option<Box<FurtherEpochs>>,
    text: Option<Box<str>>,
    summary: Option<Box<str>>,
}

impl From<SendFields> for Sent {
    fn from(SendFields { to, kind, body, epoch, epochs, text, summary }: SendFields) -> Self {
        Self(to.0, Arc::new(Message { body, kind, epoch, epochs, text, summary }))
    }
}

#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Message {
    pub body: Option<Opaque>,
    pub kind: Name,
    pub epoch: Option<u32>,
    pub epochs: Option<Box<FurtherEpochs>>,
    /// Replaces the body in scenario files, as `summary` does in pictures.
    pub text: Option<Box<str>>,
    pub summary: Option<Box<str>>,
}

impl Hash for Message {
    /// Hashes the kind like an enum's discriminant, which is how coverage tells kinds of messages apart.
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_isize(xxh3_64(self.kind.0.as_bytes()) as isize);
        (self.kind, &self.body, self.epoch, &self.text, &self.summary).hash(hasher);
        // Other messages keep the hashes that checkpoints have stored.
        if let Some(epochs) = &self.epochs {
            epochs.hash(hasher);
        }
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.kind.0)?;
        match (&self.text, &self.body) {
            (Some(text), _) => write!(f, " {text}"),
            (None, Some(body)) => write!(f, " {body:?}"),
            (None, None) => Ok(()),
        }
    }
}

/// The state that a node exposes to invariants and pictures.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct View {
    pub log: Option<Log>,
    pub summary: Option<String>,
    pub recovering: bool,
    pub electable: Option<Replicas>,
    pub assignment: Option<Assigned>,
    pub epochs: Option<FurtherEpochs>,
}

#[derive(Clone, PartialEq, Eq, Hash, Deserialize)]
#[serde(try_from = "EpochFields")]
pub(crate) struct FurtherEpochs {
    controller: Option<u32>,
    brokers: Vec<(Id, u32)>,
}

impl From<&FurtherEpochs> for Epochs {
    fn from(FurtherEpochs { controller, brokers }: &FurtherEpochs) -> Self {
        let epochs = controller.iter().copied().fold(Self::new(), Self::with_controller);
        epochs.with_brokers(brokers.iter().copied())
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct EpochFields {
    controller: Option<u32>,
    #[serde(default)]
    brokers: Vec<(NodeNumber, u32)>,
}

impl TryFrom<EpochFields> for FurtherEpochs {
    type Error = &'static str;

    fn try_from(EpochFields { controller, brokers }: EpochFields) -> Result<Self, Self::Error> {
        let Replicas(named) = brokers.iter().map(|it| it.0).collect::<Vec<_>>().try_into()?;
        if named.len() < brokers.len() {
            return Err("give each broker at most one epoch");
        }
        Ok(Self { controller, brokers: brokers.iter().map(|it| (it.0.0, it.1)).collect() })
    }
}

#[derive(Clone, Copy, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Assigned {
    pub epoch: u32,
    #[serde(default)]
    pub leader: Option<NodeNumber>,
    pub isr: Replicas,
}

impl From<Assigned> for Assignment {
    fn from(Assigned { epoch, leader, isr }: Assigned) -> Self {
        Self::new(epoch, leader.map(|it| it.0), isr.0)
    }
}

#[derive(Clone, Copy, Default, Deserialize)]
#[serde(try_from = "Vec<NodeNumber>")]
pub(crate) struct Replicas(pub Set<Id>);

impl TryFrom<Vec<NodeNumber>> for Replicas {
    type Error = &'static str;

    fn try_from(nodes: Vec<NodeNumber>) -> Result<Self, Self::Error> {
        let nodes: Set<_> = nodes.iter().map(|it| it.0).collect();
        if nodes.contains(&Id::CONTROLLER) { Err("replicas count from 1") } else { Ok(Self(nodes)) }
    }
}

#[derive(Deserialize)]
#[serde(try_from = "LogFields")]
pub(crate) struct Log {
    pub view: LogView,
    pub epoch: u32,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct LogFields {
    epoch: u32,
    entries: Vec<(Option<u32>, Option<ValueNumber>)>,
    committed: usize,
    #[serde(default)]
    leads: bool,
    isr: Option<Replicas>,
    min_insync: Option<usize>,
    quorum: Option<usize>,
    snapshot: Option<(Option<u32>, u16)>,
    applied: Option<(usize, Vec<ValueNumber>)>,
    voters: Option<Replicas>,
    outgoing_voters: Option<Replicas>,
    learners: Option<Replicas>,
}

impl TryFrom<LogFields> for Log {
    type Error = &'static str;

    fn try_from(it: LogFields) -> Result<Self, Self::Error> {
        let snapshot = it.snapshot.filter(|&(_, entries)| entries > 0);
        let epochs = || snapshot.iter().map(|it| it.0).chain(it.entries.iter().map(|it| it.0));
        let values_of_entries = it.entries.iter().map(|&(_, value)| value.map(|it| it.0));
        let log = if epochs().all(|it| it.is_some()) {
            let entries = it.entries.iter().filter_map(|it| it.0).zip(values_of_entries);
            LogView::new(it.epoch, entries, it.committed)
        } else if epochs().all(|it| it.is_none()) {
            LogView::without_epochs(it.epoch, values_of_entries, it.committed)
        } else {
            return Err("give an epoch to all entries and the snapshot, or to none of them");
        };
        let log = log.leading(it.leads);
        let mut log = match (it.isr, it.min_insync, it.quorum) {
            (None, None, None) => log,
            (Some(isr), Some(minimum), None) => log.with_isr(isr.0, minimum),
            (None, None, Some(quorum)) => log.with_quorum(quorum),
            _ => return Err("give isr and min_insync together, or quorum alone"),
        };
        if let Some((epoch, entries)) = snapshot {
            log = log.after_snapshot(epoch.unwrap_or(0), entries.into());
        }
        if let Some((entries, applied)) = it.applied {
            log = log.with_applied(entries, values(&applied));
        }
        for voters in it.voters.into_iter().chain(it.outgoing_voters) {
            log = log.with_voters(voters.0);
        }
        let view = it.learners.into_iter().fold(log, |log, nodes| log.with_learners(nodes.0));
        Ok(Self { view, epoch: it.epoch })
    }
}

pub(crate) fn values(numbers: &[ValueNumber]) -> Vec<Value> {
    numbers.iter().map(|it| it.0).collect()
}
