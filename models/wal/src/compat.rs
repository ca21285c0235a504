//! Deprecated items of earlier releases. Each forwards to its replacement.
#![allow(deprecated, missing_docs)]

use crate::prelude::*;
use highwater_engine::sim::{KernelTrace, Untraced};
use highwater_sim::{TraceEvent, ack_level, legacy_methods};

type Result<T> = std::result::Result<T, WalError>;

#[deprecated(note = "use `WalGroup`")]
pub type WalState = WalGroup;

#[deprecated(note = "use `cluster::TraceEvent`")]
pub type WalTraceEvent = TraceEvent<ShownPayload, Event>;

#[deprecated(note = "use `WalTrace::recording`")]
pub trait WalRecorder: KernelTrace<ShownPayload> {
    fn wal(&mut self, tick: Tick, event: Event);
}

impl WalRecorder for Untraced {
    fn wal(&mut self, _tick: Tick, _event: Event) {}
}

impl WalRecorder for WalTrace {
    fn wal(&mut self, tick: Tick, event: Event) {
        self.tell(tick, event);
    }
}

#[deprecated(note = "use `cluster::ReadAnswer`")]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct WalServed {
    pub node: NodeId,
    pub lsn: Offset,
    pub value: Option<ValueId>,
}

#[deprecated(note = "use `cluster::Refusal`")]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum WalError {
    UnsupportedAck(AckLevel),
    UnsupportedRead,
    NodeCrashed(NodeId),
    AlreadyPrimary(NodeId),
    AlreadyRunning(NodeId),
    NotIdle,
    NoSuchMessage,
    NoLinkToItself,
    UnknownNode,
}

impl WalError {
    fn of(refusal: Refusal) -> Self {
        match refusal {
            Refusal::UnsupportedAck(level) => Self::UnsupportedAck(level),
            Refusal::NodeCrashed(node) | Refusal::AlreadyCrashed(node) => Self::NodeCrashed(node),
            Refusal::AlreadyPrimary(node) => Self::AlreadyPrimary(node),
            Refusal::AlreadyRunning(node) => Self::AlreadyRunning(node),
            Refusal::NoSuchMessage => Self::NoSuchMessage,
            Refusal::NoLinkToItself => Self::NoLinkToItself,
            Refusal::NoSuchNode => Self::UnknownNode,
            Refusal::Because(FaultKind::Unsupported, _) => Self::UnsupportedRead,
            Refusal::Because(..) => Self::NotIdle,
        }
    }

    pub fn to_fault(self, names: &impl TraceNames) -> Fault {
        let at = |kind: FaultKind, what, node| kind.says(format!("{what}: {}", names.node(node)));
        match self {
            Self::UnsupportedAck(level) => FaultKind::Unsupported
                .says(format!("WAL shipping does not support AckLevel.{}", ack_level(level))),
            Self::UnsupportedRead => FaultKind::Unsupported
                .says("WAL shipping does not provide a lease/read-index ReadLevel.LINEARIZABLE"),
            Self::NodeCrashed(node) => at(FaultKind::Impossible, "node is crashed", node),
            Self::AlreadyPrimary(node) => at(FaultKind::Nonsense, "node is already primary", node),
            Self::AlreadyRunning(node) => at(FaultKind::Nonsense, "node already running", node),
            other => FaultKind::Impossible.says(other.in_short()),
        }
    }

    pub const fn in_short(self) -> &'static str {
        match self {
            Self::UnsupportedAck(_) => "no writes of that level",
            Self::UnsupportedRead => "no linearizable reads",
            Self::NodeCrashed(_) => "a node is down",
            Self::AlreadyPrimary(_) => "it is the primary already",
            Self::AlreadyRunning(_) => "it is up already",
            Self::NotIdle => "scheduler did not become idle",
            Self::NoSuchMessage => "no such message in flight",
            Self::NoLinkToItself => "a node has no link to itself",
            Self::UnknownNode => "no such node",
        }
    }
}

#[doc(hidden)]
impl Settings {
    #[deprecated(note = "use `Cluster::settle`")]
    pub const fn idle_ticks_max(&self) -> u64 {
        self.replication_delay_ticks.saturating_mul(64).saturating_add(64)
    }
}

/// Runs a request, and passes its events to `recorder`.
fn recorded<T>(
    group: &mut WalGroup,
    recorder: &mut impl WalRecorder,
    request: impl FnOnce(&mut WalGroup) -> Granted<T>,
) -> Result<T> {
    let own = std::mem::replace(&mut group.hosts.trace, Trace::recording());
    let answer = request(group);
    std::mem::replace(&mut group.hosts.trace, own).forward(recorder, WalRecorder::wal);
    answer.map_err(WalError::of)
}

fn inject(group: &mut WalGroup, fault: NetworkFault, out: &mut impl WalRecorder) -> Result<()> {
    match fault {
        NetworkFault::Cut(node, peer) | NetworkFault::Mend(node, peer) if node == peer => {
            Err(WalError::NoLinkToItself)
        }
        _ => recorded(group, out, |group| group.hosts.inject(fault)),
    }
}

#[doc(hidden)]
#[deprecated(note = "use `cluster::Group::hosts` and `cluster::Group::to_golden`")]
impl WalGroup {
    pub fn group(&self) -> &Self {
        self
    }
    pub const fn limit(&self) -> Option<&'static str> {
        self.hosts.limit
    }
    pub fn primary(&self) -> NodeId {
        self.primary
    }
    pub fn timeline(&self) -> LeaderEpoch {
        self.timeline
    }
    pub fn synchronous(&self) -> NodeSet {
        self.synchronous
    }
    pub fn alive(&self) -> NodeSet {
        self.hosts.up
    }
    pub fn all(&self) -> NodeSet {
        self.hosts.all
    }
    pub fn retained_lsns(&self) -> impl Iterator<Item = Offset> {
        self.retained.iter().map(|&(lsn, _)| lsn)
    }
}

#[doc(hidden)]
#[deprecated(note = "use `Model::apply` with a `WalOperation`")]
impl WalGroup {
    pub fn run_until_idle(&mut self, ticks_max: u64, out: &mut impl WalRecorder) -> Result<u64> {
        let start = self.now();
        match recorded(self, out, |group| group.settle(ticks_max)) {
            // A limit ends the wait without an error.
            Err(_) if self.limit().is_some() => Ok(self.now().since(start)),
            answer => answer,
        }
    }
    pub fn drop_message(&mut self, nth: usize, out: &mut impl WalRecorder) -> Result<()> {
        inject(self, NetworkFault::Drop(nth), out)
    }
    pub fn duplicate_message(&mut self, nth: usize, out: &mut impl WalRecorder) -> Result<()> {
        inject(self, NetworkFault::Duplicate(nth), out)
    }
    pub fn delay_message(
        &mut self,
        nth: usize,
        ticks: u64,
        out: &mut impl WalRecorder,
    ) -> Result<()> {
        inject(self, NetworkFault::Delay(nth, ticks), out)
    }
    pub fn reorder_message(&mut self, nth: usize, out: &mut impl WalRecorder) -> Result<()> {
        inject(self, NetworkFault::Reorder(nth), out)
    }
    pub fn cut_link(
        &mut self,
        node: NodeId,
        peer: NodeId,
        out: &mut impl WalRecorder,
    ) -> Result<()> {
        inject(self, NetworkFault::Cut(node, peer), out)
    }
    pub fn heal_link(
        &mut self,
        node: NodeId,
        peer: NodeId,
        out: &mut impl WalRecorder,
    ) -> Result<()> {
        inject(self, NetworkFault::Mend(node, peer), out)
    }
}

legacy_methods!(WalGroup, LegacyGroup);

#[deprecated(note = "use the methods of `cluster::Group`")]
impl dyn LegacyGroup {
    pub fn write(
        &mut self,
        key: KeyId,
        value: ValueId,
        ack: AckLevel,
        out: &mut impl WalRecorder,
    ) -> Result<WalWritten> {
        let (lsn, accepted) = recorded(self.legacy_mut(), out, |it| it.write(key, value, ack))?;
        Ok(WalWritten { lsn, accepted })
    }
    pub fn submit(
        &mut self,
        key: KeyId,
        value: ValueId,
        out: &mut impl WalRecorder,
    ) -> Result<Offset> {
        recorded(self.legacy_mut(), out, |it| it.submit(key, value))
    }
    pub fn read(&self, key: KeyId, level: ReadLevel, node: Option<NodeId>) -> Result<WalServed> {
        let node = node.filter(|_| level == ReadLevel::Local);
        let ReadAnswer { node, offset, value } =
            self.legacy().clone().read(key, level, node).map_err(WalError::of)?;
        Ok(WalServed { node, lsn: offset, value })
    }
    pub fn tick(&mut self, out: &mut impl WalRecorder) {
        let _ = recorded(self.legacy_mut(), out, |it| {
            it.tick();
            Ok(())
        });
    }
    pub fn promote(&mut self, node: NodeId, out: &mut impl WalRecorder) -> Result<()> {
        recorded(self.legacy_mut(), out, |it| it.promote(node))
    }
    pub fn fsync(&mut self, node: NodeId, out: &mut impl WalRecorder) -> Result<()> {
        recorded(self.legacy_mut(), out, |it| it.fsync(node))
    }
    pub fn crash(&mut self, node: NodeId, loses: bool, out: &mut impl WalRecorder) -> Result<()> {
        recorded(self.legacy_mut(), out, |it| it.crash(node, loses))
    }
    pub fn restart(&mut self, node: NodeId, out: &mut impl WalRecorder) -> Result<()> {
        recorded(self.legacy_mut(), out, |it| it.restart(node))
    }
    pub fn isolate(&mut self, node: NodeId, out: &mut impl WalRecorder) -> Result<()> {
        recorded(self.legacy_mut(), out, |it| it.isolate(node))
    }
    pub fn heal(&mut self, node: NodeId, out: &mut impl WalRecorder) -> Result<()> {
        recorded(self.legacy_mut(), out, |it| it.heal(node))
    }
}

#[cfg(test)]
mod tests {
    use crate::{WalCluster, WalConfiguration, WalError, WalRule, WalRules, WalTrace};
    use highwater_sim::prelude::{AckLevel, KeyId, NodeId, Offset, ReadLevel, ValueId};

    #[test]
    fn an_old_program_writes_crashes_and_reads() {
        let cluster = WalCluster::with_recorder(&WalConfiguration::default(), WalTrace::default());
        let cluster = cluster.unwrap();
        assert_eq!(cluster.trace().records()[1].event.kind(), "wal_group_created");
        let (mut group, mut trace) = (cluster.group().clone(), WalTrace::default());
        let (key, value, primary) = (KeyId(0), ValueId::from_index(0).unwrap(), group.primary());
        assert!(group.write(key, value, AckLevel::Leader, &mut trace).unwrap().accepted);
        group.drop_message(0, &mut trace).unwrap();
        assert_eq!(group.run_until_idle(9, &mut trace), Ok(2));
        group.crash(primary, true, &mut trace).unwrap();
        assert_eq!(group.fsync(primary, &mut trace), Err(WalError::NodeCrashed(primary)));
        let lsn = |node| group.read(key, ReadLevel::Local, Some(NodeId::new(node))).unwrap().lsn;
        assert_eq!([lsn(1), lsn(2)], [Offset(0), Offset(1)]);
        assert!(trace.records().iter().any(|it| it.event.kind() == "message_dropped"));
        assert!(WalRules::NONE.with(WalRule::NextLsn).has(WalRule::NextLsn));
    }
}
