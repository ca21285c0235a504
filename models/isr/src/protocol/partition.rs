//! The state of a partition, with small ids instead of names.
//!
//! This file has the state, its creation, the tick and the view for checkers. The files beside it implement the
//! sections of PROTOCOL.md.

use crate::error::Granted;
use crate::protocol::payload::{Payload, Snapshot};
use crate::protocol::pending::PendingWrites;
use crate::protocol::state::{Controller, Replica};
use crate::{Branch, CatchUpMode, Guard, IsrError, IsrEvent, Recorder, Settings};
use highwater_invariants::{
    Entry, Event, LeaderEpoch, MAX_NODES, NodeId, NodeSet, Offset, Settled, Stamped, Table, View,
    clone_in_place,
};
use highwater_ticks::kernel::{Network, Slots, Tick};
use highwater_ticks::state;

state! {
    /// A replicated partition (PROTOCOL.md section 3). Callers with names and byte strings use [`crate::IsrGroup`].
    pub struct Partition(settings: Settings, nodes: NodeSet) {
        /// The configuration.
        pub settings: Settings = settings,
        pub(crate) network: Network<Payload> = Network::new(settings.replication_delay_ticks),
        pub(crate) controller: Controller = Controller::initial(nodes, settings.leader),
        /// The last tick at which authoritative reads are served. It may be in the past, or before the start.
        pub lease_expiry: i64 = settings.lease_duration_ticks,
        /// Nodes marked slow.
        pub slow: NodeSet,
        pub(crate) last_caught_up: [Tick; MAX_NODES],
        /// The latest entries that leaders appended, oldest first, for replay to followers. After an election, their
        /// offsets may be neither contiguous nor sorted, and entries truncated from the leader's log may remain.
        pub(crate) retained: Vec<(Offset, Entry)> as copied,
        /// On the heap, so that moving a state does not copy them.
        pub(crate) replicas: Vec<Stamped<Replica>> as each = nodes.iter().map(|_| Stamped::default()).collect(),
        /// The results of [`Partition::compare_logs`].
        pub(crate) matching_ends: [Offset; MAX_NODES],
        pub(crate) equal_to_leader: NodeSet = nodes,
        pub(crate) snapshots: Slots<Snapshot>,
        pub(crate) pending: PendingWrites,
        /// The leader lost entries in a crash, so it must not continue in its epoch.
        pub(crate) leader_is_fenced: bool,
        /// The leader epoch of the last committed entry; with its offset, it identifies the entry.
        pub(crate) committed_epoch: LeaderEpoch,
        /// When each entry of the leader's log was appended; for older entries, when the leader was elected.
        pub(crate) appended_at: Vec<Tick> as copied,
        /// When the last catch-up of each follower was started.
        pub(crate) catch_up_started: [Option<Tick>; MAX_NODES],
        /// Influences no behaviour.
        pub(crate) catch_up_modes: [CatchUpMode; MAX_NODES],
        /// Number of messages sent directly by operations since the network was last idle, without reactions to messages or
        /// time.
        pub(crate) sent_by_operations: usize,
        /// Whether messages are sent in reaction to a message or to time, not to an operation.
        pub(crate) is_reacting: bool,
        /// The limit of the run that was exceeded; see [`Partition::is_halted`].
        pub(crate) halted: Option<&'static str>,
        /// Tick, revision and slow nodes at the last refresh. Until one of them changes, another refresh would have no
        /// effect.
        pub(crate) refreshed: Option<(Tick, u64, NodeSet)>,
        /// Bit mask of the reached [branches](Branch).
        pub(crate) branches: u64,
        /// The ISR at the last refresh, which explains changes of the high watermark. For `branches` only.
        pub(crate) isr_at_refresh: NodeSet = nodes,
        /// Nodes that led an earlier epoch. For `branches` only.
        pub(crate) former_leaders: NodeSet,
    }
}

impl Partition {
    /// Creates a partition in its initial state.
    ///
    /// # Panics
    /// If the leader is not one of the nodes.
    pub fn new(settings: Settings, out: &mut impl Recorder) -> Self {
        let Settings { leader, min_insync_replicas, seed, .. } = settings;
        let isr = NodeSet::first(settings.nodes);
        assert!(isr.contains(leader), "the first leader is one of the nodes");
        let partition = Self::initial(settings, isr);
        partition.trace(out, || IsrEvent::NetworkCreated { seed });
        let leader_epoch = partition.leader_epoch();
        let event = IsrEvent::GroupCreated { leader, leader_epoch, isr, min_insync_replicas, seed };
        partition.trace(out, || event);
        partition
    }

    /// The current tick.
    pub fn now(&self) -> Tick {
        self.network.now()
    }

    /// Number of messages in flight.
    pub fn in_flight(&self) -> usize {
        self.network.in_flight()
    }

    /// Whether a limit was exceeded, which ends a run. The partition still works, but can grow without bound.
    pub fn is_halted(&self) -> bool {
        self.halted.is_some()
    }

    /// The exceeded limit, if any.
    pub const fn limit(&self) -> Option<&'static str> {
        self.halted
    }

    pub(crate) const OVER_MESSAGE_BUDGET: &'static str = "message budget exceeded";
    pub(crate) const NOT_IDLE: &'static str = "did not become idle";

    pub(crate) fn reach(&mut self, branch: Branch) {
        self.reach_if(true, branch);
    }

    pub(crate) fn reach_if(&mut self, is_reached: bool, branch: Branch) {
        self.branches |= u64::from(is_reached) << branch as u32;
    }

    pub(crate) fn has_reached(&self, branch: Branch) -> bool {
        self.branches >> branch as u32 & 1 != 0
    }

    /// The current leader, whether up or down.
    pub fn current_leader(&self) -> NodeId {
        self.controller.leader
    }

    /// The offsets in the retained window, oldest first.
    pub fn retained_offsets(&self) -> impl Iterator<Item = Offset> {
        self.retained.iter().map(|&(offset, _)| offset)
    }

    /// The durable offset of `node`: the end of the log after a crash with data loss.
    pub fn durable_offset(&self, node: NodeId) -> Offset {
        Offset(self.replica(node).durable_log.len() as u32)
    }

    /// Whether `node` is cut off from `peer`.
    pub fn is_cut(&self, node: NodeId, peer: NodeId) -> bool {
        self.network.is_cut(node, peer)
    }

    /// Advances the clock by one tick, delivers messages, refreshes, and checks every waiting write.
    pub fn tick(&mut self, out: &mut impl Recorder) {
        self.network.advance_clock();
        self.is_reacting = true;
        self.deliver_due_messages(out);
        self.replace_fenced_leader(out);
        self.refresh(out);
        self.retry_catch_up(out);
        self.is_reacting = false;
        self.poll_pending_writes(out);
        self.check_message_budget(out);
        out.observe(Event::Ticked, self);
    }

    /// Ticks while messages are in flight, then refreshes. Returns the number of ticks.
    pub(crate) fn run_until_idle(&mut self, out: &mut impl Recorder) -> Granted<u64> {
        let ticks_max = self.idle_bound();
        let mut ticks = 0;
        while self.in_flight() > 0 {
            if ticks == ticks_max {
                let settled = Settled::StillBusy { ticks, in_flight: self.in_flight() };
                self.halted = Some(Self::NOT_IDLE);
                out.observe(Event::Settled(settled), self);
                return Err(IsrError::DidNotBecomeIdle);
            }
            self.tick(out);
            ticks += 1;
            if self.is_halted() {
                return Err(IsrError::OverMessageBudget);
            }
        }
        self.refresh(out);
        Ok(ticks)
    }

    /// Ticks within which the partition must become idle, including delays of messages by faults.
    pub(crate) fn idle_bound(&self) -> u64 {
        let latest = self.network.messages().map(|(due, _)| due).max();
        let left = latest.map_or(0, |latest| latest.since(self.now()));
        let by_faults = left.saturating_sub(self.settings.replication_delay_ticks);
        self.settings.idle_ticks_max().saturating_add(by_faults)
    }

    /// Ends the run if too many messages are in flight: more than operations have sent, plus a limit for reactions.
    pub(crate) fn check_message_budget(&mut self, out: &mut impl Recorder) {
        let in_flight = self.in_flight();
        if in_flight == 0 {
            self.sent_by_operations = 0;
        }
        let limit = self.settings.messages_in_flight_max();
        let budget = limit.saturating_add(self.sent_by_operations);
        if in_flight > budget && !self.is_halted() {
            self.halted = Some(Self::OVER_MESSAGE_BUDGET);
            out.observe(Event::Settled(Settled::OverBudget { in_flight, budget }), self);
        }
    }

    /// Whether a guard is enabled.
    pub(crate) fn has(&self, guard: Guard) -> bool {
        self.settings.rules.guards.has(guard)
    }

    /// Whether a guard needs the append times of the leader's entries.
    pub(crate) fn keeps_append_times(&self) -> bool {
        self.has(Guard::LagByFirstMissing) || self.has(Guard::RetryCatchUp)
    }

    /// Whether the leader is up and may act.
    pub(crate) fn leader_serves(&self) -> bool {
        self.live_leader().is_some()
    }

    /// The leader, if it may act.
    pub(crate) fn require_leader(&self) -> Granted<NodeId> {
        let leader = self.current_leader();
        self.require_up(leader)?;
        if self.leader_is_fenced { Err(IsrError::LeaderFenced(leader)) } else { Ok(leader) }
    }

    pub(crate) fn require_up(&self, node: NodeId) -> Granted<()> {
        if self.alive().contains(node) { Ok(()) } else { Err(IsrError::NodeCrashed(node)) }
    }

    /// All nodes but `node`, in configuration order.
    pub(crate) fn peers(&self, node: NodeId) -> NodeSet {
        self.nodes().except(node)
    }

    pub(crate) fn replica(&self, node: NodeId) -> &Replica {
        &self.replicas[node.index()]
    }

    /// Counts a change, and returns the replica to be changed.
    pub(crate) fn replica_mut(&mut self, node: NodeId) -> &mut Replica {
        self.controller.revision += 1;
        &mut self.replicas[node.index()]
    }

    pub(crate) fn trace<R: Recorder>(&self, out: &mut R, event: impl FnOnce() -> IsrEvent) {
        if out.is_on() {
            out.isr(self.now(), event());
        }
    }
}

impl View for Partition {
    fn nodes(&self) -> NodeSet {
        self.controller.nodes
    }
    fn alive(&self) -> NodeSet {
        self.controller.alive
    }
    /// A fenced leader may not act, so it does not count as the leader.
    fn leader(&self) -> Option<NodeId> {
        (!self.leader_is_fenced).then_some(self.controller.leader)
    }
    fn leader_epoch(&self) -> LeaderEpoch {
        self.controller.leader_epoch
    }
    fn isr(&self) -> NodeSet {
        self.controller.isr
    }
    fn min_insync_replicas(&self) -> usize {
        self.settings.min_insync_replicas
    }
    fn high_watermark(&self) -> Offset {
        self.controller.high_watermark
    }
    #[inline]
    fn log(&self, node: NodeId) -> &[Entry] {
        &self.replica(node).log
    }
    #[inline]
    fn applied_high_watermark(&self, node: NodeId) -> Offset {
        self.replica(node).applied_high_watermark
    }
    #[inline]
    fn durable(&self, node: NodeId) -> Option<&[Entry]> {
        Some(&self.replica(node).durable_log)
    }
    #[inline]
    fn data(&self, node: NodeId) -> Option<&Table> {
        Some(&self.replica(node).data)
    }
    #[inline]
    fn committed_data(&self, node: NodeId) -> Option<&Table> {
        Some(&self.replica(node).committed_data)
    }
    #[inline]
    fn revision(&self) -> Option<u64> {
        Some(self.controller.revision)
    }
    #[inline]
    fn node_revision(&self, node: NodeId) -> Option<u64> {
        Some(self.replica(node).revision)
    }
    #[inline]
    fn log_rewrites(&self, node: NodeId) -> Option<u64> {
        Some(self.replica(node).rewrites)
    }
}
