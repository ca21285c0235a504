//! Without `judge-by-targets`, a follower belongs in the ISR if it has caught up once since the last lag timeout.

use super::{LeaderView, Mark};
use crate::log::Offset;
use crate::messages::{BrokerEpoch, Fetch, Joiner, Partition, Proposal, Round};
use highwater_engine::collections::{Map, Set};
use highwater_nodes::Id;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct CatchUps {
    progress: Map<Id, Progress, 8>,
    /// Since the last lag timeout, these have caught up, have gained records outside the ISR, or were ready to join it.
    caught_up: Set<Id>,
    /// The followers outside the ISR for which the HW waits, so that they can reach it.
    catching_up: Set<Id>,
}

/// What a follower has confirmed by its last fetch.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Progress {
    /// The greatest in any of its fetches.
    broker_epoch: Option<BrokerEpoch>,
    end: Offset,
    /// The end of the leader's log at that fetch.
    leader_end: Offset,
    round: Round,
}

impl CatchUps {
    pub(crate) fn broker_epoch(&self, id: Id) -> Option<BrokerEpoch> {
        self.progress.get(&id)?.broker_epoch
    }

    pub(crate) fn on_fetch(
        &mut self,
        id: Id,
        fetch: Fetch,
        leader: &LeaderView<'_>,
    ) -> Option<Proposal> {
        let Fetch { broker_epoch, round, .. } = fetch;
        let end = fetch.end.offset;
        let partition = leader.replica.partition;
        let is_outsider = !partition.isr.contains(&id);
        let last = self.progress.get(&id).map(|it| (it.broker_epoch, it.end, it.round));
        // A fetch that repeats the last may be from a follower that hears nothing.
        if leader.rules.drop_deaf_followers && last == Some((broker_epoch, end, round)) {
            if round < leader.mark.round {
                return None;
            }
            if is_outsider && end >= leader.replica.high_watermark.max(leader.inherited) {
                self.caught_up.insert(id);
                if !self.has_turn(id, partition) {
                    return None;
                }
            }
        }
        if leader.rules.wait_for_catch_up {
            self.note_catch_up(id, end, leader);
        }
        self.note_progress(id, fetch, leader);
        let may_join = is_outsider && end >= leader.needed();
        may_join.then(|| Proposal::join(partition, Joiner { id, broker_epoch }))
    }

    fn has_turn(&self, id: Id, partition: Partition) -> bool {
        let Partition { isr, controller_epoch, leader, .. } = partition;
        let joiners = self.caught_up - isr;
        (isr - self.caught_up).iter().all(|it| Some(it) == leader)
            && joiners.iter().nth(controller_epoch as usize % joiners.len()) == Some(id)
    }

    fn note_catch_up(&mut self, id: Id, end: Offset, leader: &LeaderView<'_>) {
        if end >= leader.replica.high_watermark || leader.replica.partition.isr.contains(&id) {
            self.catching_up.remove(&id);
        } else if self.progress.get(&id).is_some_and(|last| last.end < end) {
            self.catching_up.insert(id);
            self.caught_up.insert(id);
        }
    }

    fn note_progress(&mut self, id: Id, fetch: Fetch, leader: &LeaderView<'_>) {
        let progress = self.progress.entry(id).or_default();
        let keeps_busy = leader.rules.keep_busy_followers;
        let due = if keeps_busy { progress.leader_end } else { leader.mark.end };
        *progress = Progress {
            broker_epoch: fetch.broker_epoch.max(progress.broker_epoch),
            end: fetch.end.offset,
            leader_end: if keeps_busy { leader.mark.end } else { 0 },
            round: fetch.round,
        };
        if fetch.end.offset >= due {
            self.caught_up.insert(id);
        }
    }

    pub(crate) fn on_lag_timeout(&mut self, leader: &LeaderView<'_>) -> Option<Proposal> {
        let partition = leader.replica.partition;
        let caught_up = std::mem::take(&mut self.caught_up);
        let kept = partition.isr & (caught_up | [leader.id].into());
        (kept != partition.isr).then(|| Proposal::shrink(partition, kept))
    }

    /// Stops waiting for those that have gained nothing since the last lag timeout.
    pub(crate) fn expire(&mut self) {
        self.catching_up = self.catching_up & self.caught_up;
    }

    pub(crate) fn limit(&self, members: Set<Id>, leader: &LeaderView<'_>) -> Mark {
        let mut limit = leader.mark;
        for id in members | self.catching_up {
            let progress = self.progress.get(&id).copied().unwrap_or_default();
            limit.end = limit.end.min(progress.end);
            limit.round = limit.round.min(progress.round);
        }
        limit
    }
}
