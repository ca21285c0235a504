//! Deprecated items of earlier releases. Each forwards to its replacement.
#![allow(deprecated, missing_docs)]

use crate::prelude::*;
use highwater_engine::sim::{KernelEvent, KernelTrace, Untraced};
use highwater_sim::{self as sim, RuleSet, Told, ack_level, legacy_methods, read_level};

type Result<T> = std::result::Result<T, Refusal>;

#[deprecated(note = "use `Rules`")]
pub type Guards = RuleSet<Guard>;

#[deprecated(note = "use `cluster::TraceEvent`")]
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TraceEvent {
    Kernel(KernelEvent<ShownPacket>),
    Replication(Event),
}

impl TraceEvent {
    fn current(&self) -> sim::TraceEvent<ShownPacket, Event> {
        match self.clone() {
            Self::Kernel(event) => sim::TraceEvent::Kernel(event),
            Self::Replication(event) => sim::TraceEvent::Protocol(event),
        }
    }
    pub fn kind(&self) -> &'static str {
        Told::kind(&self.current())
    }
    pub fn details(&self, names: &impl TraceNames) -> Value {
        Told::details(&self.current(), names)
    }
}

#[deprecated(note = "use `AsyncPrimaryTrace::recording`")]
pub trait Recorder: KernelTrace<ShownPacket> {
    fn replication(&mut self, tick: Tick, event: Event);
}

impl Recorder for Untraced {
    fn replication(&mut self, _tick: Tick, _event: Event) {}
}

#[deprecated(note = "use `AsyncPrimaryTrace`")]
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Trace(pub Vec<(Tick, TraceEvent)>);

impl KernelTrace<ShownPacket> for Trace {
    const TRACING: bool = true;
    fn kernel(&mut self, tick: Tick, event: KernelEvent<ShownPacket>) {
        self.0.push((tick, TraceEvent::Kernel(event)));
    }
}

impl Recorder for Trace {
    fn replication(&mut self, tick: Tick, event: Event) {
        self.0.push((tick, TraceEvent::Replication(event)));
    }
}

#[deprecated(note = "use `cluster::Refusal`")]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Refusal {
    NoSuchNode,
    NodeCrashed(NodeId),
    AlreadyPrimary(NodeId),
    AlreadyRunning(NodeId),
    UnsupportedAck(AckLevel),
    UnsupportedRead(ReadLevel),
    DidNotBecomeIdle,
    NoSuchMessage,
    NoLinkToItself,
}

impl Refusal {
    fn of(refusal: sim::Refusal) -> Self {
        use sim::Refusal as New;
        match refusal {
            New::UnsupportedAck(level) => Self::UnsupportedAck(level),
            New::NodeCrashed(node) | New::AlreadyCrashed(node) => Self::NodeCrashed(node),
            New::AlreadyPrimary(node) => Self::AlreadyPrimary(node),
            New::AlreadyRunning(node) => Self::AlreadyRunning(node),
            New::NoSuchMessage => Self::NoSuchMessage,
            New::NoLinkToItself => Self::NoLinkToItself,
            New::NoSuchNode => Self::NoSuchNode,
            New::Because(FaultKind::Unsupported, _) => {
                Self::UnsupportedRead(ReadLevel::Linearizable)
            }
            New::Because(..) => Self::DidNotBecomeIdle,
        }
    }

    pub const fn in_short(self) -> &'static str {
        match self {
            Self::NoSuchNode => "there is no such node",
            Self::NodeCrashed(_) => "the node is down",
            Self::AlreadyPrimary(_) => "it is the primary already",
            Self::AlreadyRunning(_) => "the node is up",
            Self::UnsupportedAck(_) | Self::UnsupportedRead(_) => "there is no such level",
            Self::DidNotBecomeIdle => "did not become idle",
            Self::NoSuchMessage => "there is no such message",
            Self::NoLinkToItself => "a link needs two nodes",
        }
    }

    pub fn into_fault(self, names: &ClusterNames) -> Fault {
        let invalid =
            |what, node| FaultKind::Nonsense.says(format!("{what}: {}", names.node_name(node)));
        let unsupported = |kind, level| {
            FaultKind::Unsupported.says(format!("async primary does not support {kind}.{level}"))
        };
        match self {
            Self::NodeCrashed(node) => names.crashed(node),
            Self::AlreadyPrimary(node) => invalid("node is already primary", node),
            Self::AlreadyRunning(node) => invalid("node already running", node),
            Self::UnsupportedAck(level) => unsupported("AckLevel", ack_level(level)),
            Self::UnsupportedRead(level) => unsupported("ReadLevel", read_level(level)),
            Self::DidNotBecomeIdle => FaultKind::Impossible.says("scheduler did not become idle"),
            other => FaultKind::Impossible.says(other.in_short()),
        }
    }
}

/// The result of a restart or reconnection.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Returned {
    Synchronized,
    PrimaryIsDown,
}

#[doc(hidden)]
impl EntryMode {
    #[deprecated(note = "use its `Serialize` implementation")]
    pub const fn name(self) -> &'static str {
        ["stream", "partial"][self as usize]
    }
}

#[doc(hidden)]
impl SyncMode {
    #[deprecated(note = "use its `Serialize` implementation")]
    pub const fn name(self) -> &'static str {
        ["never", "streaming", "partial", "full"][self as usize]
    }
}

/// Runs a request, and passes its events to `recorder`.
fn recorded<T>(
    state: &mut State,
    recorder: &mut impl Recorder,
    request: impl FnOnce(&mut State) -> Granted<T>,
) -> Result<T> {
    let own = std::mem::replace(&mut state.hosts.trace, sim::Trace::recording());
    let answer = request(state);
    std::mem::replace(&mut state.hosts.trace, own).forward(recorder, Recorder::replication);
    answer.map_err(Refusal::of)
}

fn returned(node: NodeId, answer: Granted<()>) -> Granted<Returned> {
    sim::Refusal::back(node, answer, Returned::Synchronized, Returned::PrimaryIsDown)
}

#[doc(hidden)]
#[deprecated(note = "use `cluster::Group::hosts` and `cluster::Group::leader`")]
impl State {
    pub fn now(&self) -> Tick {
        self.hosts.now()
    }
    pub fn primary(&self) -> NodeId {
        self.primary
    }
}

#[doc(hidden)]
#[deprecated(note = "use `Model::apply` with an `AsyncPrimaryOperation`")]
impl State {
    pub fn run_until_idle(&mut self, ticks_max: u64, out: &mut impl Recorder) -> Result<u64> {
        recorded(self, out, |it| it.settle(ticks_max))
    }
    pub fn drop_message(
        &mut self,
        node: NodeId,
        nth: usize,
        out: &mut impl Recorder,
    ) -> Result<()> {
        recorded(self, out, |it| it.hosts.inject(NetworkFault::Drop(it.place(node, nth)?)))
    }
    pub fn duplicate_message(
        &mut self,
        node: NodeId,
        nth: usize,
        out: &mut impl Recorder,
    ) -> Result<()> {
        recorded(self, out, |it| it.hosts.inject(NetworkFault::Duplicate(it.place(node, nth)?)))
    }
    pub fn delay_message(
        &mut self,
        node: NodeId,
        nth: usize,
        ticks: u64,
        out: &mut impl Recorder,
    ) -> Result<()> {
        recorded(self, out, |it| it.hosts.inject(NetworkFault::Delay(it.place(node, nth)?, ticks)))
    }
    pub fn reorder_message(
        &mut self,
        node: NodeId,
        nth: usize,
        out: &mut impl Recorder,
    ) -> Result<()> {
        recorded(self, out, |it| it.reorder(node, nth))
    }
    pub fn cut_link(&mut self, node: NodeId, peer: NodeId, out: &mut impl Recorder) -> Result<()> {
        require_link(node, peer)?;
        recorded(self, out, |it| it.hosts.inject(NetworkFault::Cut(node, peer)))
    }
    pub fn heal_link(&mut self, node: NodeId, peer: NodeId, out: &mut impl Recorder) -> Result<()> {
        require_link(node, peer)?;
        recorded(self, out, |it| it.hosts.inject(NetworkFault::Mend(node, peer)))
    }
}

fn require_link(node: NodeId, peer: NodeId) -> Result<()> {
    if node == peer { Err(Refusal::NoLinkToItself) } else { Ok(()) }
}

legacy_methods!(State, LegacyState);

#[deprecated(note = "use the methods of `cluster::Group`")]
impl dyn LegacyState {
    pub fn write(
        &mut self,
        key: KeyId,
        value: ValueId,
        ack: AckLevel,
        out: &mut impl Recorder,
    ) -> Result<Offset> {
        recorded(self.legacy_mut(), out, |it| Ok(it.write(key, value, ack)?.0))
    }
    pub fn read(
        &self,
        key: KeyId,
        level: ReadLevel,
        node: Option<NodeId>,
        out: &mut impl Recorder,
    ) -> Result<ReadAnswer> {
        let node = node.filter(|_| level == ReadLevel::Local);
        recorded(&mut self.legacy().clone(), out, |it| it.read(key, level, node))
    }
    pub fn tick(&mut self, out: &mut impl Recorder) {
        let _ = recorded(self.legacy_mut(), out, |it| {
            it.tick();
            Ok(())
        });
    }
    pub fn promote(&mut self, node: NodeId, out: &mut impl Recorder) -> Result<()> {
        recorded(self.legacy_mut(), out, |it| it.promote(node))
    }
    pub fn fsync(&mut self, node: NodeId, out: &mut impl Recorder) -> Result<()> {
        recorded(self.legacy_mut(), out, |it| it.fsync(node))
    }
    pub fn crash(&mut self, node: NodeId, loses: bool, out: &mut impl Recorder) -> Result<()> {
        recorded(self.legacy_mut(), out, |it| it.crash(node, loses))
    }
    pub fn restart(&mut self, node: NodeId, out: &mut impl Recorder) -> Result<Returned> {
        recorded(self.legacy_mut(), out, |it| returned(node, it.restart(node)))
    }
    pub fn isolate(&mut self, node: NodeId, out: &mut impl Recorder) -> Result<()> {
        recorded(self.legacy_mut(), out, |it| it.isolate(node))
    }
    pub fn heal(&mut self, node: NodeId, out: &mut impl Recorder) -> Result<Returned> {
        recorded(self.legacy_mut(), out, |it| returned(node, it.heal(node)))
    }
}

#[cfg(test)]
mod tests {
    use crate::{
        AsyncPrimaryCluster, AsyncPrimaryConfiguration, Guard, Guards, Refusal, Trace, Variant,
    };
    use highwater_sim::prelude::{AckLevel, KeyId, NodeId, ReadLevel, ValueId};

    #[test]
    fn an_old_program_loses_a_write_in_a_failover() {
        let cluster = AsyncPrimaryCluster::new(&AsyncPrimaryConfiguration::default()).unwrap();
        let (mut state, mut trace) = (cluster.state().clone(), Trace::default());
        let (key, value) = (KeyId(0), ValueId::from_index(0).unwrap());
        let (primary, replica) = (state.primary(), NodeId::new(1));
        state.write(key, value, AckLevel::Leader, &mut trace).unwrap();
        state.drop_message(replica, 0, &mut trace).unwrap();
        assert_eq!(state.drop_message(replica, 0, &mut trace), Err(Refusal::NoSuchMessage));
        state.crash(primary, false, &mut trace).unwrap();
        state.promote(replica, &mut trace).unwrap();
        assert_eq!(state.read(key, ReadLevel::Leader, None, &mut trace).unwrap().value, None);
        assert_eq!(trace.0.last().unwrap().1.kind(), "client_read");
        assert!(Guards::ALL.without(Variant::Published.guards()).has(Guard::NeverBack));
    }
}
