//! Coverage of a run: its abstract states, and the situations in which replicated logs usually fail.

use crate::checks::logs::Logs;
use crate::effort::Effort;
use crate::faults::Attribute;
use crate::recovery::{Reason, Recovered, Verdict};
use crate::setup::Setup;
use crate::stress::{Stress, Workload};
use crate::summary::{NodeSummary, Summaries};
use crate::world::{Effects, Simulator, World};
use crate::{Fault, Id, Step, step};
use highwater_base::text::lasting;
use highwater_engine::collections::Set;
use highwater_engine::model::Operation;
use highwater_engine::sim::MessageId;
use highwater_engine::vocabulary::Claim;
use highwater_invariants::{LeaderEpoch, MAX_NODES, View};
use std::collections::BTreeMap;
use std::mem::take;
use std::sync::{Mutex, PoisonError};

#[derive(Clone, Copy)]
enum Situation {
    MessageBeforeRestart,
    CrashWithRequest,
    AllDown,
    MessageOfEarlierEpoch,
    TwoLeaders,
    RequestAtDeposedLeader,
    CrashInElection,
    CrashOfLeaderWithUncommitted,
    Truncation,
    CommitInLaterEpoch,
    CatchUpBySnapshot,
    RestartFromSnapshot,
    CommitWhileVotersDiffer,
    BeyondLimits,
    MinutePasses,
    UnjudgedService,
    UnjudgedCatchUp,
    UnjudgedWhileDown,
    WithoutRecovery,
    /// The first of the [reported](Attribute::Reported) faults.
    Claimed,
    LossAfterRepair = Self::Claimed as isize + Fault::count(Attribute::Reported) as isize,
    ClockReset,
    Load,
    LongLoad,
    Failover,
    TooFewLeft,
    NotWhole,
    IdleTimer,
    Responsive,
    EarlierRequests,
    ServedInOutage,
    ServedOneWay,
    SmallCore,
    LongWindow,
    Backlog,
    RestartedLeads,
    RestartedJoins,
    OneWayLeader,
    Damaged,
    NotRecovered,
    Saturated,
    ServedWithLatency,
    KeptPace,
    SlowLeader,
    NotCompared,
    SuspectedStall,
}

impl From<Reason> for Situation {
    fn from(reason: Reason) -> Self {
        match reason {
            Reason::SmallCore => Self::SmallCore,
            Reason::OneWayLeader => Self::OneWayLeader,
            Reason::SlowLeader => Self::SlowLeader,
            Reason::NotCompared => Self::NotCompared,
            Reason::Damaged => Self::Damaged,
            Reason::NotRecovered => Self::NotRecovered,
            Reason::Backlog => Self::Backlog,
            Reason::Saturated => Self::Saturated,
            Reason::LongWindow => Self::LongWindow,
            Reason::SuspectedStall => Self::SuspectedStall,
            Reason::NotWhole => Self::NotWhole,
            Reason::TooFewLeft => Self::TooFewLeft,
            Reason::LongLoad => Self::LongLoad,
            Reason::IdleTimer => Self::IdleTimer,
        }
    }
}

/// The situations that need neither clocks nor recovery.
const OF_PROOFS: u64 = ((1 << Situation::BeyondLimits as u32) - 1)
    | 1 << Situation::LossAfterRepair as u32
    | 1 << Situation::RestartedLeads as u32
    | 1 << Situation::RestartedJoins as u32;

/// The counter's name for each [`Situation`], in order. The first three need no log.
pub(crate) const SITUATIONS: [&str; Situation::SuspectedStall as usize + 1] = [
    "situations.a message from before a restart arrives",
    "situations.a node crashes while a request is open",
    "situations.all nodes are down at once",
    "situations.a message from an earlier epoch arrives",
    "situations.two nodes lead at once",
    "situations.a request at a deposed leader, after a later commit",
    "situations.a node crashes during an election",
    "situations.a leader crashes with uncommitted entries",
    "situations.a running node truncates its log",
    "situations.entries are committed in two epochs",
    "situations.a node catches up by a snapshot",
    "situations.a node restarts from a snapshot",
    "situations.a commit while nodes know different voters",
    "situations.recovery is not checked: too few intact voters remain",
    "situations.a minute passes on the clocks",
    "not_judged.service in recovery, because a change of voters left too few intact ones",
    "not_judged.the catch-up of a node that stopped over damaged data",
    "not_judged.service while nodes are down, because further nodes became unfit",
    "not_judged.recovery, which most guided runs leave out to save time",
    // One for each reported fault, in the order of their table.
    "claimed_faults.lose_disk",
    "claimed_faults.controller",
    "claimed_faults.torn_write",
    "claimed_faults.corruption",
    "claimed_faults.io_error",
    "situations.a node loses data after another is repaired",
    "situations.a clock begins anew",
    Claim::Load.counter(),
    "not_judged.load for longer than 1,024 ticks, although a timer needs that",
    Claim::Failover.counter(),
    Claim::NO_FAILOVER,
    "not_judged.load or failover, because the cluster did not stay whole",
    "not_judged.load that outlasts a long, idle timer (give --stress load)",
    Claim::Responsive.counter(),
    Claim::EarlierRequests.counter(),
    "situations.clients are served while a fault lasts",
    "situations.clients are served despite a one-way fault",
    "not_judged.the success of requests, because the healthy nodes were too few or not electable",
    "not_judged.steady clients that outlast the longest timer",
    "not_judged.service while a node is paused, because too many messages waited for it",
    "situations.a restarted node leads",
    "situations.a restarted node joins the ISR",
    "not_judged.the success of requests, because a node with a one-way fault may lead",
    "not_judged.a damaged node, because some node was absent",
    "not_judged.a case, because the recovery among its events did not end",
    "not_judged.steady clients, because they kept pausing for a trailing replica",
    "situations.clients are served while messages take several ticks",
    "situations.a slow follower delays no client",
    "not_judged.the success of requests, because a slow node may lead",
    "not_judged.waits beside a slow follower, because the runs were too long or the twin did not serve",
    "not_judged.a likely stall under load; to see it, shorten the timers or state a shorter longest timeout",
];

/// Each reported fault, after its index in [`SITUATIONS`].
fn reported_faults() -> impl Iterator<Item = (usize, Fault)> {
    (Situation::Claimed as usize..).zip(Fault::with(Attribute::Reported))
}

/// The indices into [`SITUATIONS`] that apply to a model.
fn numbers(simulator: Simulator<'_>) -> impl Iterator<Item = usize> {
    let end = match (&simulator.log, &simulator.state_machine) {
        (None, _) => Situation::MessageOfEarlierEpoch,
        (_, None) => Situation::CatchUpBySnapshot,
        _ => Situation::MinutePasses,
    };
    let rest = if simulator.drift().is_some() {
        Situation::MinutePasses
    } else {
        Situation::UnjudgedService
    };
    let claimed = reported_faults().filter(move |&(_, fault)| simulator.faults.has(fault));
    let (load, failover) = (simulator.serves_under_load, simulator.fails_over);
    let sends_snapshots = simulator.sends_snapshots && simulator.state_machine.is_none();
    let effort = Effort::of(&simulator);
    let optional = [
        (Situation::LossAfterRepair, simulator.faults.has(Fault::LossesInTurn)),
        (
            Situation::ClockReset,
            simulator.faults.has(Fault::ClockReset) && simulator.drift().is_some(),
        ),
        (Situation::Load, load),
        (Situation::LongLoad, load),
        (Situation::Failover, failover),
        (Situation::TooFewLeft, failover),
        (Situation::NotWhole, load || failover),
        (Situation::IdleTimer, load && effort.skips_idle_timers),
        (Situation::Responsive, simulator.is_responsive),
        (Situation::EarlierRequests, simulator.answers_every_request),
        (Situation::ServedInOutage, simulator.is_responsive),
        (Situation::ServedOneWay, simulator.survives_one_way_faults),
        (Situation::SmallCore, simulator.is_responsive),
        (Situation::LongWindow, simulator.is_responsive),
        (Situation::Backlog, simulator.is_responsive),
        (Situation::RestartedLeads, simulator.log.is_some()),
        (Situation::RestartedJoins, simulator.log.is_some() && simulator.controller.is_some()),
        (Situation::OneWayLeader, simulator.survives_one_way_faults),
        (Situation::Damaged, simulator.is_responsive),
        (Situation::NotRecovered, simulator.is_responsive),
        (Situation::Saturated, simulator.is_responsive),
        (Situation::ServedWithLatency, simulator.latency > Some(1)),
        (Situation::KeptPace, simulator.survives_slow_followers),
        (Situation::SlowLeader, simulator.survives_slow_followers),
        (Situation::NotCompared, simulator.survives_slow_followers),
        (Situation::SuspectedStall, simulator.is_responsive || load),
    ];
    (0..end as usize)
        .chain(sends_snapshots.then_some(Situation::CatchUpBySnapshot as usize))
        .chain(rest as usize..Situation::WithoutRecovery as usize)
        .chain(effort.skips_recovery.then_some(Situation::WithoutRecovery as usize))
        .chain(claimed.map(|(number, _)| number))
        .chain(optional.into_iter().filter(|it| it.1).map(|it| it.0 as usize))
}

/// A bit for each of [`numbers`].
pub(crate) fn situation_bits(simulator: Simulator<'_>) -> u64 {
    numbers(simulator).map(|number| 1 << number).sum()
}

/// The situations that a proof can reach, each after its bit in [`Situations::take`].
pub(crate) fn situations_of_proofs(simulator: Simulator<'_>) -> Vec<(usize, &'static str)> {
    let built_in = numbers(simulator).filter(|bit| OF_PROOFS >> bit & 1 == 1);
    let built_in = built_in.filter_map(|bit| Some((bit, SITUATIONS[bit].split_once('.')?.1)));
    built_in.chain((64..).zip(simulator.declared.situations.iter().map(|it| it.1))).collect()
}

/// The counters of a model.
pub(crate) fn situations(simulator: Simulator<'_>) -> &'static [&'static str] {
    // The engines need static lists. A process has only a few different ones.
    static LISTS: Mutex<BTreeMap<(u64, usize), &[&str]>> = Mutex::new(BTreeMap::new());
    let own = simulator.declared.situations.iter();
    let key = (situation_bits(simulator), own.len());
    let own = own.map(|(_, name)| lasting(format!("situations.{name}")));
    let list = || {
        &*numbers(simulator).map(|number| SITUATIONS[number]).chain(own).collect::<Vec<_>>().leak()
    };
    LISTS.lock().unwrap_or_else(PoisonError::into_inner).entry(key).or_insert_with(list)
}

/// The situations that a run has reached. They are not part of a state's fingerprint.
#[derive(Clone, Debug, Default)]
pub(crate) struct Situations {
    /// A bit for each built-in situation.
    reached: u64,
    /// A bit for each situation that a program has declared.
    own: u64,
    /// A bit for each fault that has happened.
    faults: u32,
    /// The current abstract state.
    pub state: u64,
    /// Whether recovery has begun, which is not counted.
    pub is_over: bool,
    summaries: Summaries,
    /// The revision of the logs from which `summaries` was computed.
    revision: Option<u64>,
    /// For each host, the id of the first message after its last restart, and of the first in its current epoch.
    restarted: [u64; MAX_NODES + 1],
    advanced: [u64; MAX_NODES + 1],
    /// The next message id before the step.
    sent: u64,
    /// The nodes that have counted against a limit of losses.
    lossy: Set<Id>,
    has_restarted: Set<Id>,
    /// The HW, and the epoch of the node that has raised it last.
    commit: (u32, LeaderEpoch),
}

impl Situations {
    pub fn count(&self, simulator: Simulator<'_>, counts: &mut [u64]) {
        let own = (0..simulator.declared.situations.len()).map(|bit| self.own >> bit);
        let reached = self.reached | u64::from(!self.is_over) << Situation::WithoutRecovery as u32;
        let untested = &simulator.declared.untested_faults;
        let reached = reported_faults()
            .filter(|&(_, fault)| {
                self.faults >> fault as u32 & 1 == 1 && !untested.contains(&fault.name())
            })
            .fold(reached, |all, (bit, _)| all | 1 << bit);
        let counted =
            (0..SITUATIONS.len()).filter(|bit| simulator.counted_situations >> bit & 1 == 1);
        for (bits, count) in counted.map(|bit| reached >> bit).chain(own).zip(counts) {
            *count += bits & 1;
        }
    }

    /// A bit for each situation since the last call.
    pub fn take(&mut self) -> u128 {
        u128::from(take(&mut self.own)) << 64 | u128::from(take(&mut self.reached))
    }

    #[inline]
    fn reach(&mut self, situation: Situation, is_reached: bool) {
        self.reached |= u64::from(is_reached) << situation as u32;
    }

    /// Notes what recovery has not judged.
    pub fn end(&mut self, recovered: &Recovered, is_excused: bool) {
        self.reach(Situation::BeyondLimits, is_excused);
        self.reach(Situation::UnjudgedService, is_excused);
        self.reach(Situation::UnjudgedCatchUp, !recovered.given_up.is_empty());
        self.reach(Situation::UnjudgedWhileDown, recovered.had_too_few_fit);
    }

    /// Counts a stress once: as a test of its claims, or under its reason.
    pub fn note_verdict(&mut self, recovered: &Recovered) {
        match (recovered.verdict, recovered.stress) {
            (None | Some(Verdict::Violated(_)), _) | (_, Stress::None) => {}
            (Some(Verdict::NotJudged(reason)), _) => self.reach(reason.into(), true),
            (Some(Verdict::Held), stress) => {
                self.reach(Situation::Load, stress.tests(Claim::Load));
                self.reach(Situation::Failover, stress.tests(Claim::Failover));
                self.reach(Situation::Responsive, stress.tests(Claim::Responsive));
                self.reach(Situation::EarlierRequests, stress.tests(Claim::EarlierRequests));
                if let Some(case) = stress.case().filter(|it| it.workload > Workload::Idle) {
                    let has_slow_node = recovered.outage.has_slow_node();
                    self.reach(Situation::KeptPace, has_slow_node && case.workload.is_load());
                    self.reach(Situation::ServedWithLatency, case.latency().ticks > 1);
                    self.reach(Situation::ServedInOutage, !recovered.outage.is_none());
                    self.reach(Situation::ServedOneWay, !recovered.outage.one_way().is_empty());
                }
            }
        }
    }

    #[inline]
    fn note_faults(&mut self, step: &Step, effects: &Effects) {
        // The step of an I/O error only arms it.
        self.faults |= u32::from(effects.has_io_error) << Fault::IoError as u32;
        if let Some(fault) = step::fault_of(step.kind()).filter(|&it| it != Fault::IoError) {
            let hits_controller =
                fault.is(Attribute::HitsController) && step.node() == Some(Id::CONTROLLER);
            self.faults |=
                1 << fault as u32 | u32::from(hits_controller) << Fault::Controller as u32;
        }
    }

    fn note_loss(&mut self, world: &World) {
        let lossy =
            (world.shared.without_power | world.shared.without_disk) - [Id::CONTROLLER].into();
        self.reach(
            Situation::LossAfterRepair,
            !lossy.is_subset(&self.lossy) && !self.lossy.is_subset(&lossy),
        );
        self.lossy.extend(lossy);
    }

    /// Records the situations of a step that has been applied.
    pub(super) fn note(
        &mut self,
        setup: &Setup,
        world: &World,
        (step, effects): (&Step, &Effects),
        logs: Option<&Logs>,
    ) {
        if self.is_over {
            return;
        }
        self.note_faults(step, effects);
        for (bit, (feature, _)) in setup.declared.situations.iter().enumerate() {
            let has =
                |node| setup.declared.features_of(world, setup.host_index(node)).contains(feature);
            self.own |= u64::from(step.node().is_some_and(has)) << bit;
        }
        self.reach(
            Situation::MinutePasses,
            world.shared.clocks.as_ref().is_some_and(|it| it.elapsed_ticks() >= 60_000),
        );
        let before = step.node().map(|node| self.summaries.of(node)).unwrap_or_default();
        match *step {
            Step::Deliver { from, to, .. } => {
                let (MessageId(number), from, to) =
                    (effects.delivered, setup.host_index(from), setup.host_index(to));
                self.reach(
                    Situation::MessageBeforeRestart,
                    number < self.restarted[from].max(self.restarted[to]),
                );
                self.reach(Situation::MessageOfEarlierEpoch, number < self.advanced[from]);
            }
            Step::Write { .. } | Step::Read { .. } => {
                self.reach(
                    Situation::RequestAtDeposedLeader,
                    before.leads && before.epoch < self.commit.1,
                );
            }
            _ if step.is_crash() => {
                self.note_loss(world);
                let latest =
                    self.summaries.all().iter().map(|it| it.epoch).max().filter(|it| it.0 > 0);
                self.reach(
                    Situation::CrashInElection,
                    logs.is_some_and(|logs| latest > logs.epoch),
                );
                self.reach(
                    Situation::CrashOfLeaderWithUncommitted,
                    before.leads && before.entries > before.committed,
                );
                self.reach(Situation::CrashWithRequest, world.shared.clients.has_open());
                self.reach(
                    Situation::AllDown,
                    Id::all(setup.nodes).all(|it| world.shared.down.contains(&it)),
                );
            }
            Step::Restart { node, .. } => {
                self.reach(Situation::ClockReset, world.shared.clocks.is_some());
                self.restarted[setup.host_index(node)] = self.sent;
                self.has_restarted.insert(node);
                self.reach(Situation::RestartFromSnapshot, before.compacted > 0);
            }
            _ => {}
        }
        if logs.is_none_or(|logs| logs.revision() != self.revision) {
            match logs {
                Some(logs) => self.compare(setup, logs),
                None => Id::all(setup.nodes)
                    .for_each(|it| self.summaries.set(it, NodeSummary::without_log(world, it))),
            }
            self.state = self.summaries.facts().state();
        }
        self.sent = world.shared.wire.next_id().0;
    }

    /// Records the situations that a change of the logs shows.
    fn compare(&mut self, setup: &Setup, logs: &Logs) {
        self.revision = logs.revision();
        for node in Id::all(setup.nodes) {
            let now = NodeSummary::of(logs.of(node.into()), !logs.alive.contains(node.into()));
            let before = self.summaries.of(node);
            self.summaries.set(node, now);
            if now.epoch > before.epoch {
                self.advanced[node.index()] = self.sent;
            }
            if now.leads {
                let (restarted, joiners) = (self.has_restarted, now.isr.without(before.isr));
                let joins = |it: Id| joiners.and(logs.alive).contains(it.into());
                self.reach(Situation::RestartedLeads, restarted.contains(&node));
                self.reach(Situation::RestartedJoins, before.leads && restarted.iter().any(joins));
            }
            self.reach(Situation::CatchUpBySnapshot, now.compacted > before.entries);
            if now.committed > self.commit.0 {
                let differs = |it: &NodeSummary| !it.voters.is_empty() && it.voters != now.voters;
                self.reach(
                    Situation::CommitWhileVotersDiffer,
                    self.summaries.all().iter().any(differs),
                );
                self.reach(
                    Situation::CommitInLaterEpoch,
                    self.commit.0 > 0 && now.epoch > self.commit.1,
                );
                self.commit = (now.committed, now.epoch);
            }
        }
        self.reach(Situation::Truncation, logs.has_truncated);
        self.reach(
            Situation::TwoLeaders,
            self.summaries.all().iter().filter(|it| it.leads).count() > 1,
        );
    }
}
