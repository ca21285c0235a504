//! The API for callers, with names, byte strings and typed errors.

use crate::error::Granted;
use crate::protocol::client::Submission;
use crate::{GroupBuilder, IsrError, Operation, Partition, Recorder, Settings, Trace, WriteReason};
use highwater_invariants::{AckLevel, KeyId, NodeId, Offset, ReadLevel, ValueId, View, WriteId};
use highwater_ticks::kernel::Untraced;
use highwater_ticks::{ClusterNames, ReadAnswer};

/// A replicated partition: a leader, its followers, a controller, a clock and a network, all
/// simulated, all deterministic.
///
/// Time advances only in [`IsrGroup::tick`], and in calls that tick until a condition holds. The type parameter is the
/// recorder of events; by default, none are recorded.
///
/// A refused request returns an [`IsrError`] with the reason. Operations on a node need one that is up; only
/// [`IsrGroup::restart`] needs one that is down.
///
/// # Examples
///
/// A slow replica leaves the ISR, and writes continue:
///
/// ```
/// use highwater::isr::{AckLevel, IsrGroup, ReadLevel};
///
/// let mut group = IsrGroup::builder()
///     .nodes(["node-1", "node-2", "node-3"])
///     .min_insync_replicas(2)
///     .replica_lag_timeout_ticks(2)
///     .build()?;
///
/// group.set_replica_slow("node-3", true)?;
/// for value in ["v1", "v2", "v3"] {
///     group.client_write("k", value, AckLevel::AllIsr)?;
/// }
/// assert_eq!(group.isr(), ["node-1", "node-2"]);
/// assert_eq!(group.high_watermark(), 3);
///
/// let read = group.client_read("k", ReadLevel::Linearizable, None)?;
/// assert_eq!(read.value.as_deref(), Some(b"v3".as_slice()));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
///
/// An authoritative read is refused while the leader has uncommitted entries:
///
/// ```
/// # use highwater::isr::{AckLevel, IsrError, IsrGroup, ReadLevel};
/// # let mut group = IsrGroup::builder().build()?;
/// group.client_write("k", "uncommitted", AckLevel::Leader)?;
/// assert!(group.client_read("k", ReadLevel::Leader, None)?.value.is_some());
/// let refused = group.client_read("k", ReadLevel::Linearizable, None);
/// assert_eq!(refused, Err(IsrError::NoCommittedLease));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct IsrGroup<R = Untraced> {
    pub(super) names: ClusterNames,
    pub(super) partition: Partition,
    recorder: R,
}

/// The answer to a write.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct WriteResult {
    /// Whether the write succeeded at the requested ack level.
    pub accepted: bool,
    /// The entry's offset; the leader's log end if the write was refused at admission.
    pub offset: u32,
    /// The reason.
    pub reason: WriteReason,
}

/// The answer to a read.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct ReadResult {
    /// The node that answered.
    pub node: String,
    /// The last offset that the answer claims to reflect.
    pub offset: u32,
    /// The value, if the key has one.
    pub value: Option<Vec<u8>>,
}

/// A submitted write that waits for its answer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct WriteTicket {
    pub(super) write: WriteId,
    pub(super) offset: Offset,
}

impl IsrGroup {
    /// Returns a builder for a group.
    pub fn builder() -> GroupBuilder {
        GroupBuilder::default()
    }
}

impl IsrGroup<Trace> {
    /// The events so far.
    pub fn trace(&self) -> &Trace {
        &self.recorder
    }
}

impl<R> IsrGroup<R> {
    /// The state, with ids instead of names.
    pub fn partition(&self) -> &Partition {
        &self.partition
    }

    /// The in-sync replica set, sorted by name.
    pub fn isr(&self) -> Vec<&str> {
        let mut names: Vec<_> =
            self.partition.isr().iter().map(|node| self.names.node_name(node)).collect();
        names.sort_unstable();
        names
    }

    /// The offset of the last committed entry; 0 if there is none.
    pub fn high_watermark(&self) -> u32 {
        self.partition.high_watermark().0
    }

    /// The current leader, up or down.
    pub fn leader(&self) -> &str {
        self.names.node_name(self.partition.current_leader())
    }

    /// The offset of the last entry of `node`; 0 if it has none.
    pub fn log_end_offset(&self, node: &str) -> Result<u32, IsrError> {
        Ok(self.partition.log_end_offset(self.node(node)?).0)
    }

    fn node(&self, name: &str) -> Result<NodeId, IsrError> {
        self.names.find(name).ok_or_else(|| IsrError::UnknownNode(name.to_owned()))
    }

    fn named<T>(&self, answer: Granted<T>) -> Result<T, IsrError> {
        answer.map_err(|error| error.map_node(|node| self.names.node_name(node).to_owned()))
    }

    fn read_result(&self, answer: Granted<ReadAnswer>) -> Result<ReadResult, IsrError> {
        self.named(answer).map(|ReadAnswer { node, offset, value }| ReadResult {
            node: self.names.node_name(node).to_owned(),
            offset: offset.0,
            value: value.map(|value| self.names.value_bytes(value).to_vec()),
        })
    }

    fn key(&mut self, key: &[u8]) -> Result<KeyId, IsrError> {
        self.names.key_of(key).map_err(|_| IsrError::TooManyNames)
    }

    fn value(&mut self, value: &[u8]) -> Result<ValueId, IsrError> {
        self.names.value_of(value).map_err(|_| IsrError::TooManyNames)
    }
}

impl<R: Recorder> IsrGroup<R> {
    pub(super) fn new(names: ClusterNames, settings: Settings, mut recorder: R) -> Self {
        let partition = Partition::new(settings, &mut recorder);
        Self { names, partition, recorder }
    }

    /// Submits a write, and ticks until it is answered. A write that is not accepted is no error: see [`WriteResult`].
    pub fn client_write(
        &mut self,
        key: impl AsRef<[u8]>,
        value: impl AsRef<[u8]>,
        ack: AckLevel,
    ) -> Result<WriteResult, IsrError> {
        let (key, value) = (self.key(key.as_ref())?, self.value(value.as_ref())?);
        let answer = self.partition.write(key, value, ack, &mut self.recorder);
        self.named(answer)
    }

    /// Submits a write without waiting. `Ok(Err(ticket))` is a pending write, which a later tick answers;
    /// [`IsrGroup::take_answer`] returns the result.
    pub fn submit(
        &mut self,
        key: impl AsRef<[u8]>,
        value: impl AsRef<[u8]>,
        ack: AckLevel,
    ) -> Result<Result<WriteResult, WriteTicket>, IsrError> {
        let (key, value) = (self.key(key.as_ref())?, self.value(value.as_ref())?);
        let submission = self.partition.submit(key, value, ack, &mut self.recorder);
        Ok(match self.named(submission)? {
            Submission::Answered(answer) => Ok(answer),
            Submission::Pending(ticket) => Err(ticket),
        })
    }

    /// Returns the answer to a submitted write, once. `None` while the write is pending.
    pub fn take_answer(&mut self, ticket: WriteTicket) -> Option<WriteResult> {
        self.partition.pending.take_answer(ticket)
    }

    /// Reads a key at a consistency level. Only a [`ReadLevel::Local`] read may name a node.
    pub fn client_read(
        &mut self,
        key: impl AsRef<[u8]>,
        level: ReadLevel,
        node: Option<&str>,
    ) -> Result<ReadResult, IsrError> {
        if level != ReadLevel::Local && node.is_some() {
            return Err(IsrError::NodeNotAccepted(level));
        }
        let node = node.map(|name| self.node(name)).transpose()?;
        let key = self.key(key.as_ref())?;
        let answer = self.partition.read(key, level, node, &mut self.recorder);
        self.read_result(answer)
    }

    /// Reads committed data from `node`, which must be the leader and have a valid lease; else returns
    /// [`IsrError::LeaseExpiredOrFenced`].
    pub fn lease_read(
        &mut self,
        node: &str,
        key: impl AsRef<[u8]>,
    ) -> Result<ReadResult, IsrError> {
        let Ok(node) = self.node(node) else { return Err(IsrError::LeaseExpiredOrFenced) };
        let key = self.key(key.as_ref())?;
        let answer = self.partition.lease_read(node, key, &mut self.recorder);
        self.read_result(answer)
    }

    /// Advances time by one tick: delivers messages, then refreshes.
    pub fn tick(&mut self) {
        self.partition.tick(&mut self.recorder);
    }

    /// Ticks while messages are in flight, at most 10,000 times. Returns the number of ticks.
    pub fn run_until_idle(&mut self) -> Result<u64, IsrError> {
        let ticks = self.partition.run_until_idle(&mut self.recorder);
        self.named(ticks)
    }

    /// Marks a follower slow, or removes the mark and catches it up.
    pub fn set_replica_slow(&mut self, node: &str, slow: bool) -> Result<(), IsrError> {
        self.apply(Operation::SetReplicaSlow { node: self.node(node)?, slow })
    }

    /// Makes the current log of `node` durable.
    pub fn fsync(&mut self, node: &str) -> Result<(), IsrError> {
        self.apply(Operation::Fsync { node: self.node(node)? })
    }

    /// Crashes `node`; with `lose_unfsynced`, its log reverts to the durable image.
    pub fn crash(&mut self, node: &str, lose_unfsynced: bool) -> Result<(), IsrError> {
        self.apply(Operation::Crash { node: self.node(node)?, lose_unfsynced })
    }

    /// Restarts `node` and catches it up. If the leader is down, returns an error, but the node is up.
    pub fn restart(&mut self, node: &str) -> Result<(), IsrError> {
        self.apply(Operation::Restart { node: self.node(node)? })
    }

    /// Cuts `node` off from every peer.
    pub fn isolate(&mut self, node: &str) -> Result<(), IsrError> {
        self.apply(Operation::Isolate { node: self.node(node)? })
    }

    /// Heals all links of `node` and catches it up. If the leader is down, returns an error, but the links are healed.
    pub fn heal(&mut self, node: &str) -> Result<(), IsrError> {
        self.apply(Operation::Heal { node: self.node(node)? })
    }

    /// Makes `node`, an ISR member, the leader of a new epoch.
    pub fn controller_elect(&mut self, node: &str) -> Result<(), IsrError> {
        self.apply(Operation::ControllerElect { node: self.node(node)? })
    }

    fn apply(&mut self, operation: Operation) -> Result<(), IsrError> {
        let outcome = self.partition.try_to_apply(operation, &mut self.recorder);
        self.named(outcome).map(drop)
    }
}
