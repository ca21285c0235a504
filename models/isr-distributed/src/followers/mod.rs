//! How a leader decides who belongs in the ISR: by [`targets`], or without that rule by [`catch_ups`].

mod catch_ups;
mod targets;

use crate::broker::{Io, Replica};
use crate::config::Settings;
use crate::log::Offset;
use crate::messages::{BrokerEpoch, Fetch, Proposal, Round};
use catch_ups::CatchUps;
use highwater_engine::collections::Set;
use highwater_nodes::Id;
use std::fmt;
use std::hash::{Hash, Hasher};
use targets::Targets;

/// How far a broker is, with records and with reads.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Mark {
    pub end: Offset,
    pub round: Round,
}

/// The leader by which the followers are measured.
pub(crate) struct LeaderView<'l> {
    pub id: Id,
    pub replica: &'l Replica,
    pub rules: &'l Settings,
    pub mark: Mark,
    /// Its log's end at the election.
    pub inherited: Offset,
    /// Whether it waits for the outcome of a proposal.
    pub has_proposal: bool,
}

impl LeaderView<'_> {
    /// The records that a joiner needs: all that may be committed.
    pub(crate) fn needed(&self) -> Offset {
        let inherited = if self.rules.join_with_inherited { self.inherited } else { 0 };
        self.replica.high_watermark.max(inherited)
    }
}

/// What a leader knows of its followers.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Followers {
    ByTargets(Targets),
    ByCatchUps(CatchUps),
}

impl Followers {
    pub(crate) fn new(in_sync: Set<Id>, rules: &Settings) -> Self {
        if rules.judge_by_targets {
            Self::ByTargets(Targets::new(in_sync, rules))
        } else {
            Self::ByCatchUps(CatchUps::default())
        }
    }

    pub(crate) fn broker_epoch(&self, id: Id) -> Option<BrokerEpoch> {
        match self {
            Self::ByTargets(it) => it.broker_epoch(id),
            Self::ByCatchUps(it) => it.broker_epoch(id),
        }
    }

    pub(crate) fn on_fetch(
        &mut self,
        id: Id,
        fetch: Fetch,
        leader: &LeaderView<'_>,
        io: &mut Io,
    ) -> Option<Proposal> {
        match self.update(leader) {
            Self::ByTargets(it) => it.on_fetch(id, fetch, leader, io),
            Self::ByCatchUps(it) => it.on_fetch(id, fetch, leader),
        }
    }

    pub(crate) fn on_refused_fetch(&mut self, id: Id, fetch: Fetch, leader: &LeaderView<'_>) {
        if let Self::ByTargets(it) = self.update(leader) {
            it.on_refused_fetch(id, fetch, leader);
        }
    }

    pub(crate) fn on_lag_timeout(
        &mut self,
        leader: &LeaderView<'_>,
        io: &mut Io,
    ) -> Option<Proposal> {
        match self {
            Self::ByTargets(it) => it.on_lag_timeout(leader, io),
            Self::ByCatchUps(it) => it.on_lag_timeout(leader),
        }
    }

    /// Returns whether the HW may wait for fewer followers now.
    pub(crate) fn on_tick(&mut self) -> bool {
        let Self::ByCatchUps(it) = self else { return false };
        it.expire();
        true
    }

    pub(crate) fn limit(&self, members: Set<Id>, leader: &LeaderView<'_>, io: &mut Io) -> Mark {
        match self {
            Self::ByTargets(it) => it.limit(members, leader, io),
            Self::ByCatchUps(it) => it.limit(members, leader),
        }
    }

    /// A report enables a rule in the middle of a run, to find the harmful operation.
    fn update(&mut self, leader: &LeaderView<'_>) -> &mut Self {
        if leader.rules.judge_by_targets && matches!(self, Self::ByCatchUps(_)) {
            *self = Self::new(leader.replica.partition.isr - [leader.id].into(), leader.rules);
        }
        self
    }
}

/// The variant follows from the rules, so neither a search nor a report takes it for a part of the state.
impl Hash for Followers {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        match self {
            Self::ByTargets(it) => it.hash(hasher),
            Self::ByCatchUps(it) => it.hash(hasher),
        }
    }
}

impl fmt::Debug for Followers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::ByTargets(it) => it.fmt(f),
            Self::ByCatchUps(it) => it.fmt(f),
        }
    }
}
