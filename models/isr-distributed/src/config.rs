//! The parameters, the timeouts, and the rules.

use highwater_engine::declare_model;
use highwater_engine::machine::Field;
use highwater_engine::migrate::ISR_DISTRIBUTED_REVISION;
use highwater_engine::model::{Parameter, Scope};
use std::time::Duration;

/// The ticks between two heartbeats, fetches or retries of a broker. A tick is a millisecond on its clock.
pub(crate) const INTERVAL: u16 = 3;
/// The ticks after which a follower that has not reached its target leaves the ISR.
pub(crate) const LAG: u16 = 12;
/// The heartbeats without a message of the controller after which a broker takes itself for deaf.
pub(crate) const DEAF_AFTER: u8 = 5;
/// The ticks after which the controller deposes a silent leader.
pub(crate) const SESSION: u16 = 20;

declare_model! {
    pub struct Settings "isr:distributed" {
        /// The smallest ISR that commits writes.
        pub(crate) min_insync: usize = 1..=8,
        /// The number of committed records that a log keeps; a snapshot replaces earlier ones.
        pub(crate) retention: usize = 0..=1000,
        /// 1: leaders read under a lease; 0: there are no clocks, and a round of fetches confirms a read.
        pub(crate) leases: u8 = 0..=1,
        /// The percentage by which one clock may outrun another.
        pub(crate) drift: u8 = 0..=100,
        /// The number of brokers that may lose data beyond the min.insync - 1 that the protocol survives.
        pub(crate) excess_losses: usize = 0..=8,
        /// Revision of the protocol.
        revision: Revision,
        /// Whether a broker may take itself for deaf at any tick, as in a proof.
        pub(crate) any_silence: ForProofs,
        /// Whether a leader may take any followers for keeping pace, as in a proof.
        pub(crate) any_pace: ForProofs,

        /// A leader refuses an ALL_ISR write while its ISR is below the minimum.
        pub(crate) refuse_below_min_insync: bool,
        /// The HW stands still while the ISR is below the minimum, so those who leave it stay eligible.
        pub(crate) hold_hw_below_min_insync: bool,
        /// A follower joins the ISR only with all records of earlier epochs, since a new leader's HW may lag.
        pub(crate) join_with_inherited: bool,
        /// The HW waits for a joining follower from the proposal on, which may be in force already.
        pub(crate) wait_for_joiner: bool,
        /// A leader keeps its proposal when it gets metadata that it knows (Kafka: the late metadata record).
        pub(crate) keep_proposal: bool,
        /// A leader ignores a fetch of an earlier leader epoch.
        pub(crate) fence_old_fetches: bool,
        /// A leader ignores a fetch of a follower's earlier process, which may have had records that are lost.
        pub(crate) fence_old_processes: bool,
        /// A follower keeps its target until it reaches it or the lag timeout passes. Without this, it must catch up within each.
        pub(crate) judge_by_targets: bool,
        /// A follower keeps pace by reaching what the leader had at an earlier fetch, since writes may never pause.
        pub(crate) keep_busy_followers: bool,
        /// A follower keeps pace only if it also confirms reads, since it may hear nothing.
        pub(crate) drop_deaf_followers: bool,
        /// The HW waits for a follower that keeps pace outside the ISR, or steady writes would keep it out for ever.
        pub(crate) wait_for_catch_up: bool,
        /// A leader waits for the joiner whose turn it is, since one that the controller refuses may always be ready first.
        pub(crate) join_in_turn: bool,

        /// A LINEARIZABLE read returns the value at the HW, not that at the log's end.
        pub(crate) read_below_hw: bool,
        /// A new leader answers a LINEARIZABLE read only once its HW has reached the records of earlier epochs.
        pub(crate) read_after_inherited: bool,
        /// A LINEARIZABLE read needs a lease, or else a round of fetches.
        pub(crate) confirm_reads: bool,
        /// A lease is shorter than a session, by the drift of the clocks.
        pub(crate) allow_for_drift: bool,

        /// A follower ignores the leader of an earlier epoch.
        pub(crate) fence_old_leaders: bool,
        /// A follower takes an answer only for the log that it has fetched with.
        pub(crate) match_answers: bool,
        /// A follower keeps its HW when a new leader reports a lower one.
        pub(crate) keep_hw: bool,
        /// A follower removes the records that the leader does not have, found by their epochs.
        pub(crate) truncate_by_epoch: bool,
        /// A follower syncs its log when it removes records, so that no power loss brings them back.
        pub(crate) sync_truncation: bool,
        /// A snapshot replaces only committed records.
        pub(crate) compact_committed: bool,
        /// A broker ignores metadata of an earlier controller epoch.
        pub(crate) fence_old_metadata: bool,
        /// A broker fetches only once it is registered (Kafka: the fetch before the registration).
        pub(crate) register_first: bool,
        /// A broker that does not hear the controller stops its heartbeats, and does not shrink the ISR to itself alone.
        pub(crate) stop_when_deaf: bool,

        /// The controller accepts a proposal only in the controller epoch for which it was made.
        pub(crate) fence_old_proposals: bool,
        /// A new ISR begins a new controller epoch, so that brokers can tell it from the one before.
        pub(crate) number_isr_changes: bool,
        /// A refusal ends the controller epoch, so that no copy of the proposal counts (Kafka: the late request).
        pub(crate) end_epoch_on_refusal: bool,
        /// A follower joins the ISR only with the broker epoch of its present process.
        pub(crate) check_broker_epoch: bool,
        /// A broker that restarts is no longer in the ISR or eligible, since it may have lost records.
        pub(crate) distrust_restarted: bool,
        /// If all candidates have restarted, the controller waits for each, and elects the one with the latest record.
        pub(crate) elect_longest_log: bool,
        /// A leader below the minimum gets no new session while enough others report, and an eligible one succeeds it.
        pub(crate) hand_over: bool,
        /// The controller elects nobody while a lease may be valid.
        pub(crate) wait_out_lease: bool,
        /// The controller grants no lease for the heartbeat of an earlier process, whose clock was another one.
        pub(crate) fence_old_heartbeats: bool,
        /// The controller syncs a decision before it tells anybody.
        pub(crate) sync_decisions: bool,
    }
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            min_insync: 2,
            retention: 2,
            leases: 1,
            drift: 25,
            excess_losses: 0,
            revision: Revision(ISR_DISTRIBUTED_REVISION),
            any_silence: ForProofs(false),
            any_pace: ForProofs(false),
            refuse_below_min_insync: true,
            hold_hw_below_min_insync: true,
            join_with_inherited: true,
            wait_for_joiner: true,
            keep_proposal: true,
            fence_old_fetches: true,
            fence_old_processes: true,
            judge_by_targets: true,
            keep_busy_followers: true,
            drop_deaf_followers: true,
            wait_for_catch_up: true,
            join_in_turn: true,
            read_below_hw: true,
            read_after_inherited: true,
            confirm_reads: true,
            allow_for_drift: true,
            fence_old_leaders: true,
            match_answers: true,
            keep_hw: true,
            truncate_by_epoch: true,
            sync_truncation: true,
            compact_committed: true,
            fence_old_metadata: true,
            register_first: true,
            stop_when_deaf: true,
            fence_old_proposals: true,
            number_isr_changes: true,
            end_epoch_on_refusal: true,
            check_broker_epoch: true,
            distrust_restarted: true,
            elect_longest_log: true,
            hand_over: true,
            wait_out_lease: true,
            fence_old_heartbeats: true,
            sync_decisions: true,
        }
    }
}

impl Settings {
    pub(crate) const fn has_leases(&self) -> bool {
        self.leases > 0
    }

    /// Whether the controller elects without waiting for the end of a session.
    pub(crate) const fn elects_at_once(&self) -> bool {
        !self.judge_by_targets && !self.has_leases()
    }

    /// The time on the slowest clock in which a session can pass on the fastest.
    pub(crate) fn lease(&self) -> Duration {
        let drift = if self.allow_for_drift { self.drift.into() } else { 0 };
        Duration::from_millis(SESSION.into()) * 100 / (100 + drift)
    }
}

/// Marks each file, so that a later release knows which rules to disable in it.
#[derive(Clone, Copy, Debug)]
struct Revision(u8);

impl Field for Revision {
    fn parameter<M: Clone + 'static>(
        name: &'static str,
        help: &'static str,
        field: fn(&mut M) -> &mut Self,
    ) -> Option<Parameter<M>> {
        let get = move |model: &M| field(&mut model.clone()).0.into();
        let parameter = Parameter::new(name, help, get, move |model, value| {
            let latest = field(model).0;
            let unknown = || format!("this release has only the revisions 0 to {latest}");
            (*value == latest).then_some(()).ok_or_else(unknown)
        });
        Some(parameter.of(Scope::Files).renewed().quiet())
    }
}

/// A switch that a proof turns on. It replaces some bookkeeping by all that the bookkeeping could lead to, so it keeps
/// every run, with far fewer states.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ForProofs(pub bool);

impl Field for ForProofs {
    fn parameter<M: Clone + 'static>(
        name: &'static str,
        help: &'static str,
        field: fn(&mut M) -> &mut Self,
    ) -> Option<Parameter<M>> {
        let get = move |model: &M| field(&mut model.clone()).0.into();
        let parameter = Parameter::new(name, help, get, move |model, value| {
            field(model).0 = value.as_bool().ok_or("give true or false")?;
            Ok(())
        });
        Some(parameter.of(Scope::Files).usually(false))
    }
}
