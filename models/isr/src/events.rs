//! Events of replication, with the names and fields of PROTOCOL.md section 9, and their listeners.
//!
//! There are two kinds of listeners, both type parameters: a trace for people and golden runs, and an observer for
//! checkers (the vocabulary of [`highwater_invariants`]). A run without them has no overhead.

use crate::{Partition, ShownPayload};
use highwater_engine::panel::{Look, Tone};
use highwater_invariants::vocabulary::protocol::Step;
use highwater_invariants::{
    AckLevel, Event, LeaderEpoch, NodeId, NodeSet, Observer, Offset, ReadLevel, ValueId,
};
use highwater_ticks::kernel::{KernelEvent, KernelTrace, Tick, Untraced};
use highwater_ticks::{
    CRASHES, DELIVERY, Detail, IS_CUT_OFF, IS_REACHABLE, RESTARTS, TraceNames, details, events,
};
use serde::Serialize;
use serde_json::{Value, json};

/// Why a packet was rejected.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum RejectReason {
    /// Its leader epoch is not the current one.
    StaleLeaderEpoch,
    /// It does not come from the current leader.
    NonCurrentLeader,
}

details! { RejectReason: it, _names => it; }

fn why(reason: RejectReason, epoch: LeaderEpoch) -> String {
    match reason {
        RejectReason::StaleLeaderEpoch => {
            format!("it is of epoch {epoch}, which is not the current one")
        }
        RejectReason::NonCurrentLeader => "it is not from the current leader".into(),
    }
}

events! {
    /// An event of replication.
    pub enum IsrEvent(names) {
        NetworkCreated "network_created" { seed: u64 };
        GroupCreated "isr_group_created"
            { leader: NodeId, leader_epoch: LeaderEpoch, isr: NodeSet, min_insync_replicas: usize, seed: u64 }
            as {
                nodes = isr.iter().map(|node| names.node(node)).collect::<Value>(), leader, leader_epoch, isr,
                min_insync_replicas, seed,
            }
            => leader "leads, in epoch {}"(leader_epoch) { labels: &[""] };
        EntryAppended "isr_entry_appended" { node: NodeId, leader_epoch: LeaderEpoch, offset: Offset }
            => node "appends offset {}, epoch {}"(offset, leader_epoch) { appends: true, follows: DELIVERY };
        LeaderAppended "isr_leader_appended" { leader: NodeId, leader_epoch: LeaderEpoch, offset: Offset };
        ClientWriteResult "isr_client_write_result"
            { ack_level: AckLevel, accepted: bool, offset: Offset, isr: NodeSet, high_watermark: Offset }
            if (*accepted) => "the {} write at offset {} is accepted"(ack_level, offset) { labels: &["✓ ack @{1}"] }
            => "the {} write at offset {} is not accepted"(ack_level, offset) { labels: &["✗ ack @{1}"] };
        ClientRead "isr_client_read" { node: NodeId, level: ReadLevel, offset: Offset, value: Option<ValueId> }
            => node "answers a {} read: {}, through offset {}"(level, value, offset) { labels: &["read: {1}"] };
        ReplicationDelayed "isr_replication_delayed" { follower: NodeId, offset: Offset }
            => follower "is slow: offset {} waits"(offset) { labels: &["slow: @{0} waits", "@{0} waits"] };
        IncrementalCatchupStarted "isr_incremental_catchup_started" { follower: NodeId, from_offset: Offset }
            => follower "catches up entry by entry from offset {}"(from_offset)
                { labels: &["sync after {0}", "sync {0}…"], follows: DELIVERY };
        FullCatchupStarted "isr_full_catchup_started" { follower: NodeId, high_watermark: Offset }
            => follower "catches up by snapshot, HW {}"(high_watermark)
                { labels: &["full sync", "sync all"], follows: DELIVERY };
        AppendRejected "isr_append_rejected" { node: NodeId, reason: RejectReason, leader_epoch: LeaderEpoch }
            => node rejects "rejects it: {}"(why(*reason, *leader_epoch))
                { labels: &["rejects it", "rejects"], tone: Tone::Bad, follows: DELIVERY };
        MemberAdded "isr_member_added" { node: NodeId, log_end_offset: Offset }
            => node "joins the ISR with log end {}"(log_end_offset)
                { labels: &["+ joins ISR", "+ ISR"], tone: Tone::Good, turns: &[(Look::Member, true)] };
        MemberRemoved "isr_member_removed" { node: NodeId, lag: u32 }
            => node "leaves the ISR, lagging by {}"(lag)
                { labels: &["− leaves ISR", "− ISR"], tone: Tone::Notable, turns: &[(Look::Member, false)] };
        HighWatermarkAdvanced "isr_high_watermark_advanced" { high_watermark: Offset, isr: NodeSet }
            => "HW is {} now; the ISR is {}"(high_watermark, isr) { labels: &["HW {0}"], is_of_all: true };
        ReplicaSpeedChanged "isr_replica_speed_changed" { node: NodeId, slow: bool }
            if (*slow) => node "is slow" { turns: &[(Look::Slow, true)] }
            => node "is no longer slow" { turns: &[(Look::Slow, false)] };
        NodeFsynced "isr_node_fsynced" { node: NodeId, offset: Offset }
            => node "syncs its log through offset {}"(offset) { labels: &["▣ on disk: {0}", "▣ disk {0}"] };
        FsyncLoss "isr_fsync_loss" { node: NodeId, restored_offset: Offset }
            => node "loses what was not synced; log end is {}"(restored_offset)
                { labels: &["loses all after {0}", "keeps {0}"], tone: Tone::Bad };
        NodeCrashed "isr_node_crashed" { node: NodeId, lost_unfsynced: bool }
            => node "crashes" like CRASHES
                { turns: &[(Look::Down, true), (Look::Member, false), (Look::CutOff, false)] };
        NodeRestarted "isr_node_restarted" { node: NodeId } => node "restarts" like RESTARTS;
        NodeIsolated "isr_node_isolated" { node: NodeId }
            => node "is cut off" like IS_CUT_OFF { turns: &[(Look::CutOff, true), (Look::Member, false)] };
        NodeHealed "isr_node_healed" { node: NodeId } => node "is reachable again" like IS_REACHABLE;
        ControllerElected "isr_controller_elected" {
            old_leader: NodeId,
            new_leader: NodeId,
            controller_epoch: u32,
            leader_epoch: LeaderEpoch,
            high_watermark: Offset,
        }
            => new_leader "is elected for epoch {}, in place of {}"(leader_epoch, old_leader)
                { labels: &["elected, epoch {0}", "e{0}"], tone: Tone::Notable, turns: &[(Look::Leads, true)] };
    }
}

/// An event of the kernel or of replication.
pub type TraceEvent = highwater_ticks::TraceEvent<ShownPayload, IsrEvent>;
/// The recorded events.
pub type Trace = highwater_ticks::Trace<ShownPayload, IsrEvent>;

/// Receives the events of a partition.
pub trait Recorder: KernelTrace<ShownPayload> {
    /// Records an event of replication. Called only if [`KernelTrace::is_on`].
    fn isr(&mut self, _tick: Tick, _event: IsrEvent) {}

    /// Receives an event for checkers.
    #[inline]
    fn observe(&mut self, _event: Event, _partition: &Partition) {}

    /// Receives a step for the invariants of the protocol.
    #[doc(hidden)]
    #[inline]
    fn observe_step(&mut self, _step: Step, _partition: &Partition) {}
}

impl Recorder for Untraced {}

impl Recorder for Trace {
    fn isr(&mut self, tick: Tick, event: IsrEvent) {
        self.tell(tick, event);
    }
}

/// Passes events to an observer, and records no trace.
#[derive(Debug)]
pub struct Observed<'a, O>(pub &'a mut O);

impl<O> KernelTrace<ShownPayload> for Observed<'_, O> {
    const TRACING: bool = false;
    fn kernel(&mut self, _tick: Tick, _event: KernelEvent<ShownPayload>) {}
}

impl<O: Observer> Recorder for Observed<'_, O> {
    #[expect(clippy::inline_always, reason = "see `Checker::observe`")]
    #[inline(always)]
    fn observe(&mut self, event: Event, partition: &Partition) {
        self.0.observe(event, partition);
        self.0.observe_step(Step::Event(event), partition);
    }

    #[expect(clippy::inline_always, reason = "see `Checker::observe`")]
    #[inline(always)]
    fn observe_step(&mut self, step: Step, partition: &Partition) {
        self.0.observe_step(step, partition);
    }
}
