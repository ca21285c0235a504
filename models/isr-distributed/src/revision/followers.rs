//! Passes each call of a leader on to [`crate::followers`], or in an earlier revision to [`CatchUps`].

use super::catch_ups::CatchUps;
use crate::broker::{Io, Replica};
use crate::config::Settings;
use crate::followers::{self, LeaderView, Mark};
use crate::leader::Leader;
use crate::messages::{BrokerEpoch, Fetch, Proposal};
use highwater_engine::collections::Set;
use highwater_nodes::Id;
use std::fmt;
use std::hash::{Hash, Hasher};

#[derive(Clone, PartialEq, Eq)]
pub enum Followers {
    Latest(followers::Followers),
    Earlier(CatchUps),
}

impl Followers {
    pub fn new(in_sync: Set<Id>, rules: &Settings) -> Self {
        if rules.judge_by_targets {
            Self::Latest(followers::Followers::new(in_sync))
        } else {
            Self::Earlier(CatchUps::default())
        }
    }

    pub fn broker_epoch(&self, id: Id) -> Option<BrokerEpoch> {
        match self {
            Self::Latest(it) => it.broker_epoch(id),
            Self::Earlier(it) => it.broker_epoch(id),
        }
    }

    pub fn on_fetch(&mut self, id: Id, fetch: Fetch, leader: &LeaderView<'_>) -> Option<Proposal> {
        match self.update(leader) {
            Self::Latest(it) => it.on_fetch(id, fetch, leader),
            Self::Earlier(it) => it.on_fetch(id, fetch, leader),
        }
    }

    pub fn on_refused_fetch(&mut self, id: Id, fetch: Fetch, leader: &LeaderView<'_>) {
        if let Self::Latest(it) = self.update(leader) {
            it.on_refused_fetch(id, fetch, leader);
        }
    }

    pub fn on_lag_timeout(&mut self, leader: &LeaderView<'_>) -> Option<Proposal> {
        match self {
            Self::Latest(it) => it.on_lag_timeout(leader),
            Self::Earlier(it) => it.on_lag_timeout(leader),
        }
    }

    pub fn limit(&self, members: Set<Id>, leader: &LeaderView<'_>) -> Mark {
        match self {
            Self::Latest(it) => it.limit(members, leader),
            Self::Earlier(it) => it.limit(members, leader),
        }
    }

    /// A report enables a rule in the middle of a run, to find the harmful operation.
    fn update(&mut self, leader: &LeaderView<'_>) -> &mut Self {
        if leader.rules.judge_by_targets && matches!(self, Self::Earlier(_)) {
            *self = Self::new(leader.replica.partition.isr - [leader.id].into(), leader.rules);
        }
        self
    }
}

/// What a leader of an earlier revision does at each tick.
pub fn on_tick(leader: &mut Leader, replica: &mut Replica, io: &mut Io) {
    if let Followers::Earlier(it) = &mut leader.followers {
        it.expire();
        leader.advance(replica, io);
    }
}

/// Without the variant, so that states keep the fingerprints that checkpoints have stored.
impl Hash for Followers {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        match self {
            Self::Latest(it) => it.hash(hasher),
            Self::Earlier(it) => it.hash(hasher),
        }
    }
}

impl fmt::Debug for Followers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Latest(it) => it.fmt(f),
            Self::Earlier(it) => it.fmt(f),
        }
    }
}
