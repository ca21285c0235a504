//! Coverage of a run: its abstract states, and its goals: the situations in which replicated logs usually fail.

mod commands;
mod table;

pub(crate) use table::{
    GOALS, Goal, OPEN_CHANGE, counter_of, goal_bits, goals, goals_of_proofs, is_limit,
    kinds_of_tests, name_of, routinely_skipped,
};

use crate::checks::RecoveryEnd;
use crate::checks::logs::Logs;
use crate::checks::summary::{NodeSummary, Summaries};
use crate::claims::Spec;
use crate::interface::step;
use crate::world::setup::Setup;
use crate::world::{Effects, World};
use crate::{Fault, Id, Step};
use commands::Commands;
use highwater_engine::collections::Set;
use highwater_engine::model::Operation;
use highwater_invariants::distributed::Sighting;
use highwater_invariants::{LeaderEpoch, MAX_NODES, View};
use highwater_ticks::kernel::MessageId;
use std::mem::take;
use table::{LATE_TRUNCATION, REPORTED_FAULTS};

/// The coverage goals that a run has reached. They are not part of a state's fingerprint.
#[derive(Clone, Debug, Default)]
pub(crate) struct Goals {
    /// A bit for each built-in coverage goal.
    reached: u64,
    /// A bit for each coverage goal that a program has declared.
    own: u64,
    /// A bit for each fault that has happened.
    faults: u32,
    pub commands: Commands,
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
    /// The latest epoch in which a node has led, and the number of elections since the first leader.
    elections: (Option<LeaderEpoch>, u8),
}

impl Goals {
    pub(super) fn new(logs: Option<&Logs>) -> Self {
        Self { elections: (logs.and_then(|it| it.epoch), 0), ..Self::default() }
    }

    pub(crate) fn count(&self, Spec { simulator, claims }: Spec<'_>, counts: &mut [u64]) {
        let own = (0..simulator.declared.situations.len()).map(|bit| self.own >> bit);
        let mut reached = self.reached;
        if !self.is_over {
            reached |= 1 << Goal::WithoutRecovery as u32;
        }
        for (fault, goal) in REPORTED_FAULTS {
            let has_happened = self.faults >> fault as u32 & 1 == 1;
            if has_happened && !simulator.declared.untested_faults.contains(&fault.name()) {
                reached |= 1 << goal as u32;
            }
        }
        let counted = (0..GOALS.len()).filter(|bit| claims.counted_goals >> bit & 1 == 1);
        let faults = Fault::all().map(|it| u64::from(self.faults) >> it as u32);
        let all = counted.map(|bit| reached >> bit).chain(own).chain(faults);
        for (bits, count) in all.chain(self.commands.bits(&simulator)).zip(counts) {
            *count += bits & 1;
        }
    }

    /// A bit for each coverage goal since the last call.
    pub(crate) fn take(&mut self) -> u128 {
        u128::from(take(&mut self.own)) << 64 | u128::from(take(&mut self.reached))
    }

    #[inline]
    pub(crate) fn reach(&mut self, goal: Goal, is_reached: bool) {
        self.reached |= u64::from(is_reached) << goal as u32;
    }

    /// Notes what recovery has not judged.
    pub(crate) fn end(&mut self, end: &RecoveryEnd, is_exempt: bool) {
        self.reach(Goal::BeyondLimits, is_exempt);
        self.reach(Goal::UnjudgedService, is_exempt);
        self.reach(Goal::UnjudgedCatchUp, !end.given_up.is_empty());
        self.reach(Goal::UnjudgedWhileDown, end.had_too_few_fit);
        self.reach(Goal::OpenChange, end.has_open_change);
    }

    /// Notes the stale further epochs of a step's message.
    pub(super) fn note_epochs(&mut self, sighting: &Sighting) {
        if !self.is_over {
            self.reach(Goal::StaleControllerEpoch, sighting.of_controller.is_some());
            self.reach(Goal::StaleBrokerEpoch, sighting.of_broker.is_some());
        }
    }

    #[inline]
    fn happen(&mut self, fault: Fault, has_happened: bool) {
        self.faults |= u32::from(has_happened) << fault as u32;
    }

    #[inline]
    fn note_faults(&mut self, step: &Step, effects: &Effects) {
        // The step of an I/O error only arms it.
        self.happen(Fault::IoError, effects.has_io_error);
        if let Some(fault) = step::fault_of(step.kind()).filter(|&it| it != Fault::IoError) {
            self.happen(fault, true);
            self.happen(Fault::Controller, step.hits_controller());
        }
    }

    fn note_loss(&mut self, world: &World) {
        let lossy =
            (world.shared.without_power | world.shared.without_disk) - [Id::CONTROLLER].into();
        let is_in_turn = !lossy.is_subset(&self.lossy) && !self.lossy.is_subset(&lossy);
        self.reach(Goal::LossAfterRepair, is_in_turn);
        self.happen(Fault::LossesInTurn, is_in_turn);
        self.lossy.extend(lossy);
    }

    /// Records the coverage goals of a step that has been applied.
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
            Goal::MinutePasses,
            world.shared.clocks.as_ref().is_some_and(|it| it.elapsed_ticks() >= 60_000),
        );
        let before = step.node().map_or_default(|node| self.summaries.of(node));
        match *step {
            Step::Deliver { from, to, .. } => {
                let MessageId(number) = effects.delivered;
                if self.faults >> Fault::Reorder as u32 & 1 == 0 && !setup.is_fifo() {
                    let oldest = world.shared.wire.between(from, to).next();
                    self.happen(Fault::Reorder, oldest.is_some_and(|it| it.id.0 < number));
                }
                let from = setup.host_index(from);
                let to = setup.host_index(to);
                self.reach(
                    Goal::MessageBeforeRestart,
                    number < self.restarted[from].max(self.restarted[to]),
                );
                self.reach(Goal::MessageOfEarlierEpoch, number < self.advanced[from]);
            }
            Step::Write { .. } | Step::Read { .. } => {
                self.reach(
                    Goal::RequestAtDeposedLeader,
                    before.leads && before.epoch < self.commit.1,
                );
            }
            _ if step.is_crash() => {
                self.note_loss(world);
                let latest =
                    self.summaries.all().iter().map(|it| it.epoch).max().filter(|it| it.0 > 0);
                self.reach(Goal::CrashInElection, logs.is_some_and(|logs| latest > logs.epoch));
                self.reach(
                    Goal::CrashOfLeaderWithUncommitted,
                    before.leads && before.entries > before.committed,
                );
                self.reach(Goal::CrashWithRequest, world.shared.clients.has_open());
                self.reach(
                    Goal::AllDown,
                    Id::all(setup.nodes).all(|it| world.shared.down.contains(&it)),
                );
            }
            Step::Restart { node, .. } => {
                self.reach(Goal::ClockReset, world.shared.clocks.is_some());
                self.happen(Fault::ClockReset, setup.faults.has(Fault::ClockReset));
                self.restarted[setup.host_index(node)] = self.sent;
                self.has_restarted.insert(node);
                self.reach(Goal::RestartFromSnapshot, before.compacted > 0);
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

    /// Records the coverage goals that a change of the logs shows.
    fn compare(&mut self, setup: &Setup, logs: &Logs) {
        self.revision = logs.revision();
        if logs.epoch != self.elections.0 {
            let (epoch, count) = self.elections;
            // The first leader replaces nobody, and some models begin with it.
            self.elections = (logs.epoch, count.saturating_add(u8::from(epoch.is_some())));
        }
        for node in Id::all(setup.nodes) {
            let now = NodeSummary::of(logs.of(node.into()), !logs.alive.contains(node.into()));
            let before = self.summaries.of(node);
            self.summaries.set(node, now);
            if now.epoch > before.epoch {
                self.advanced[node.index()] = self.sent;
            }
            if now.leads {
                let restarted = self.has_restarted;
                let joiners = now.isr.without(before.isr);
                let joins = |it: Id| joiners.and(logs.alive).contains(it.into());
                self.reach(Goal::RestartedLeads, restarted.contains(&node));
                self.reach(Goal::RestartedJoins, before.leads && restarted.iter().any(joins));
            }
            if now.entries < before.entries && self.elections.1 >= 2 {
                self.reached |= u64::from(!now.is_down && !before.is_down) << LATE_TRUNCATION;
            }
            self.reach(Goal::CatchUpBySnapshot, now.compacted > before.entries);
            if now.committed > self.commit.0 {
                let differs = |it: &NodeSummary| !it.voters.is_empty() && it.voters != now.voters;
                self.reach(Goal::CommitWhileVotersDiffer, self.summaries.all().iter().any(differs));
                self.reach(
                    Goal::CommitInLaterEpoch,
                    self.commit.0 > 0 && now.epoch > self.commit.1,
                );
                self.commit = (now.committed, now.epoch);
            }
        }
        self.reach(Goal::Truncation, logs.has_truncated);
        self.reach(Goal::TwoLeaders, self.summaries.all().iter().filter(|it| it.leads).count() > 1);
    }
}
