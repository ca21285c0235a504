//! When a follower without a target fetches, the end of the leader's answer becomes its *target*. The follower *keeps
//! pace* while it reaches each target within the lag timeout. Such followers belong in the ISR. The HW waits for a
//! follower outside the ISR only while that follower keeps pace.
//!
//! There is one lag timer for all followers, so a target lasts until the second timeout.
//!
//! With `any_pace`, for proofs, the leader keeps no targets. It acts as it would if any set of followers kept pace.

use super::{LeaderView, Mark};
use crate::broker::Io;
use crate::config::Settings;
use crate::messages::{BrokerEpoch, Fetch, Joiner, Proposal};
use highwater_engine::collections::{Map, Set};
use highwater_nodes::Id;

/// What a leader knows of its followers.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Targets {
    progress: Map<Id, Progress, 8>,
    keeping_pace: Set<Id>,
    /// Those that have got a target since the last lag timeout.
    renewed: Set<Id>,
}

/// A follower as of its last fetch.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Progress {
    broker_epoch: Option<BrokerEpoch>,
    confirmed: Mark,
    target: Option<Mark>,
}

impl Targets {
    /// The ISR has until the first lag timeout to fetch.
    pub(crate) const fn new(in_sync: Set<Id>, rules: &Settings) -> Self {
        let keeping_pace = if rules.any_pace.0 { Set::new() } else { in_sync };
        Self { progress: Map::new(), keeping_pace, renewed: Set::new() }
    }

    pub(crate) fn broker_epoch(&self, id: Id) -> Option<BrokerEpoch> {
        self.get(id).broker_epoch
    }

    /// Notes a fetch that gets records. Returns the change of the ISR that is due.
    pub(crate) fn on_fetch(
        &mut self,
        id: Id,
        fetch: Fetch,
        leader: &LeaderView<'_>,
        io: &mut Io,
    ) -> Option<Proposal> {
        self.note(id, fetch, leader.mark, leader.rules);
        if leader.replica.partition.isr.contains(&id) { None } else { self.next_change(leader, io) }
    }

    /// Notes a fetch that gets none. Below the log's start it gets the snapshot. Any other such log has diverged, so its
    /// end confirms nothing.
    pub(crate) fn on_refused_fetch(&mut self, id: Id, fetch: Fetch, leader: &LeaderView<'_>) {
        let snapshot = Mark { end: leader.replica.log.start(), round: 0 };
        if fetch.end.offset < snapshot.end {
            self.note(id, fetch, snapshot, leader.rules);
        }
    }

    /// Voids the old targets, so that it does not count to reach one late. Returns the change of the ISR that is due.
    pub(crate) fn on_lag_timeout(
        &mut self,
        leader: &LeaderView<'_>,
        io: &mut Io,
    ) -> Option<Proposal> {
        let renewed = std::mem::take(&mut self.renewed);
        self.keeping_pace = self.keeping_pace & renewed;
        for (id, progress) in self.progress.iter_mut() {
            if !renewed.contains(&id) {
                progress.target = None;
            }
        }
        self.next_change(leader, io)
    }

    /// How far the HW and the reads may advance, if these followers may be in the ISR.
    pub(crate) fn limit(&self, members: Set<Id>, leader: &LeaderView<'_>, io: &mut Io) -> Mark {
        let mut limit = leader.mark;
        for confirmed in members.iter().map(|id| self.get(id).confirmed) {
            limit.end = limit.end.min(confirmed.end);
            limit.round = limit.round.min(confirmed.round);
        }
        // Under steady writes, a joiner would never reach a HW that moves.
        let high_watermark = leader.replica.high_watermark;
        let is_awaited = |id| self.get(id).confirmed.end < high_watermark;
        if leader.rules.wait_for_catch_up
            && limit.end > high_watermark
            && self.by_pace(leader, io, |pace| self.joiners(pace, leader).any(is_awaited))
        {
            limit.end = high_watermark;
        }
        limit
    }

    fn get(&self, id: Id) -> Progress {
        self.progress.get(&id).copied().unwrap_or_default()
    }

    /// The answer to this fetch takes the follower to `offered`. One that is there already reaches its target at once.
    fn note(&mut self, id: Id, fetch: Fetch, offered: Mark, rules: &Settings) {
        let progress = self.progress.entry(id).or_default();
        progress.broker_epoch = fetch.broker_epoch;
        progress.confirmed = Mark { end: fetch.end.offset, round: fetch.round };
        if rules.any_pace.0 {
            return;
        }

        let target = if rules.keep_busy_followers { progress.target } else { Some(offered) };
        let due = target.unwrap_or(offered);
        let has_round = fetch.round >= due.round || !rules.drop_deaf_followers;
        let has_reached = fetch.end.offset >= due.end && has_round;
        if has_reached {
            self.keeping_pace.insert(id);
        }
        if has_reached || target.is_none() {
            progress.target = Some(offered);
            self.renewed.insert(id);
        }
    }

    /// What `judge` makes of the followers that keep pace; with `any_pace`, of any set of brokers.
    fn by_pace<T: PartialEq>(
        &self,
        leader: &LeaderView<'_>,
        io: &mut Io,
        judge: impl Fn(Set<Id>) -> T,
    ) -> T {
        if !leader.rules.any_pace.0 {
            return judge(self.keeping_pace);
        }
        let mut results = Vec::new();
        for bits in (0..1 << io.nodes().count()).rev() {
            let result = judge(io.nodes().filter(|id| bits >> id.index() & 1 == 1).collect());
            if !results.contains(&result) {
                results.push(result);
            }
        }
        io.choose(results)
    }

    /// Those outside the ISR that have fetched, and keep pace.
    fn joiners(&self, keeping_pace: Set<Id>, leader: &LeaderView<'_>) -> impl Iterator<Item = Id> {
        let outsiders = keeping_pace - leader.replica.partition.isr;
        outsiders.into_iter().filter(|id| self.progress.contains_key(id))
    }

    fn next_change(&self, leader: &LeaderView<'_>, io: &mut Io) -> Option<Proposal> {
        if leader.has_proposal {
            return None;
        }
        self.by_pace(leader, io, |keeping_pace| self.change(keeping_pace, leader))
    }

    /// The controller may refuse a joiner for ever, so a shrink goes first, and joiners take turns by the epoch.
    fn change(&self, keeping_pace: Set<Id>, leader: &LeaderView<'_>) -> Option<Proposal> {
        let partition = leader.replica.partition;
        let kept = partition.isr & (keeping_pace | [leader.id].into());
        if kept != partition.isr {
            return Some(Proposal::shrink(partition, kept));
        }
        let is_ready = |&id: &Id| self.get(id).confirmed.end >= leader.needed();
        let has_turns = |id: &Id| leader.rules.join_in_turn || is_ready(id);
        let joiners: Set<Id> = self.joiners(keeping_pace, leader).filter(has_turns).collect();
        let turn = (partition.controller_epoch as usize).checked_rem(joiners.len())?;
        let id = joiners.iter().nth(turn).filter(is_ready)?;
        Some(Proposal::join(partition, Joiner { id, broker_epoch: self.broker_epoch(id) }))
    }
}
