//! The state of a real cluster between two external actions: held messages, and the expected observation.

use crate::kraft::ids::{BrokerId, Brokers};
use crate::kraft::messages::{AlterPartition, Fetch};
use crate::kraft::records::Record;
use crate::kraft::state::KraftState;
use highwater_registry::plan::{Action, ClusterView, Message, NodeView, Unplayable};
use std::collections::BTreeSet;

/// The controller's name as a receiver of messages.
const CONTROLLER: &str = "controller";
const FETCH: &str = "fetch";
const FETCH_ANSWER: &str = "fetch-answer";
const ALTER_PARTITION: &str = "alter-partition";
const HEARTBEAT: &str = "broker-heartbeat";

/// An external action, and the model's steps until the next one.
pub(super) struct Moment {
    pub(super) operations: Vec<usize>,
    pub(super) words: String,
    pub(super) actions: Vec<Action>,
    pub(super) before: KraftState,
    pub(super) after: KraftState,
    /// Whether the controller decides here to add or remove a running replica that lacks records.
    pub(super) decides: bool,
    /// Brokers that must not learn about another leader yet.
    pub(super) unaware: Brokers,
}

/// Messages that are held back.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Held {
    kind: &'static str,
    from: String,
    to: String,
}

impl Moment {
    pub(super) fn new(words: String, actions: Vec<Action>, before: &KraftState) -> Self {
        let (before, after) = (before.clone(), before.clone());
        let (operations, unaware) = (Vec::new(), Brokers::NONE);
        Self { operations, words, actions, before, after, decides: false, unaware }
    }

    /// The messages to hold, so that no broker gets ahead of the model. `held` are those already held.
    pub(super) fn waiting(&self, held: &BTreeSet<Held>) -> Result<BTreeSet<Held>, Unplayable> {
        let state = &self.after;
        let now = state.partition();
        let is_unaware = |&own: &BrokerId| {
            let broker = state.broker(own);
            broker.is_up() && broker.known.leader_epoch < now.leader_epoch
        };
        let unaware = self.unaware.iter().filter(is_unaware);
        let mut waiting: BTreeSet<_> = unaware.map(Held::metadata).collect();
        let Some(leader) = now.leader.filter(|&leader| state.broker(leader).is_up()) else {
            return Ok(waiting);
        };
        let unplayable = |why: String| {
            let operation = self.operations.last().copied().unwrap_or_default();
            Unplayable { operation, why }
        };
        let log = |broker| state.broker(broker).records();
        let proposal = undecided(state, leader);
        let mut leader_waits = proposal.is_some();
        let asks = |follower: &BrokerId| *follower != leader && state.broker(*follower).is_up();
        for follower in now.replicas.iter().filter(asks) {
            let lacks = log(follower) != log(leader);
            let is_member = now.isr.contains(follower);
            // Fenced brokers cannot join.
            let joins = !is_member && state.unfenced.contains(follower);
            let has_moved = log(follower) != self.before.broker(follower).records();
            let fetch = state.fetches[follower.index()][leader.index()];
            // The leader knows the follower's log end, but its response has not arrived.
            let is_known = lacks && matches!(fetch, Some(Fetch::Response { .. }));
            if lacks && has_moved {
                return Err(unplayable(format!(
                    "broker {follower} would have to stop in the midst of catching up with broker {leader}"
                )));
            }
            let is_proposed = joins && proposal.is_some_and(|it| it.isr.contains(follower));
            if (lacks || (joins && !is_proposed)) && !has_moved {
                waiting.insert(Held::fetches(follower, leader, is_known));
            }
            // A real leader would remove lagging members, and add replicas that have caught up.
            leader_waits |= (lacks && is_member) || (joins && (has_moved || is_known));
            let is_new = is_proposed && !held.contains(&Held::proposals(leader));
            if is_new && lacks && !is_known {
                return Err(unplayable(format!(
                    "broker {leader} would have to propose broker {follower} without having heard from it"
                )));
            }
        }
        if leader_waits && !self.decides {
            waiting.insert(Held::proposals(leader));
        }
        Ok(waiting)
    }

    /// The state to wait for before the next external action.
    pub(super) fn view(&self) -> ClusterView {
        let state = &self.after;
        let now = state.partition();
        let node = |own| {
            let broker = state.broker(own);
            let end = end(broker.records()).filter(|_| broker.is_up());
            (own.to_string(), NodeView { up: Some(broker.is_up()), end, hw: self.advanced(own) })
        };
        let held = now.leader.filter(|&leader| undecided(state, leader).is_some());
        ClusterView {
            isr: Some(names(now.isr)),
            eligible: state.is_kip_966().then(|| names(now.elr)),
            nodes: state.ids().map(node).collect(),
            held: held.map(|leader| [Held::proposals(leader).message()].into()),
            ..self.outcome()
        }
    }

    /// The state to wait for after the last external action. It omits the followers' logs, because they may have
    /// advanced.
    pub(super) fn outcome(&self) -> ClusterView {
        let state = &self.after;
        let leader = state.partition().leader;
        let node = |own| {
            let (end, hw) = (end(state.broker(own).records()), self.advanced(own));
            (own.to_string(), NodeView { up: None, end, hw })
        };
        let acknowledged = state.clients.acknowledged;
        ClusterView {
            leader: Some(leader.map(|leader| leader.to_string())),
            nodes: leader.map(node).into_iter().collect(),
            accepted: (1..=8).filter(|value| acknowledged >> (value - 1) & 1 != 0).collect(),
            ..ClusterView::default()
        }
    }

    /// The leader's high watermark, if these steps advance it. If not, a real leader's HW may be higher than the
    /// model's.
    fn advanced(&self, own: BrokerId) -> Option<i64> {
        let leads = |state: &KraftState| state.partition().leader == Some(own);
        let [before, after] =
            [&self.before, &self.after].map(|state| state.broker(own).high_watermark);
        let has_moved = leads(&self.before) && leads(&self.after) && after > before;
        has_moved.then(|| i64::from(after) - 1)
    }

    /// Whether a record is committed here without an acknowledgement, so that only consumers can know about it.
    pub(super) fn has_unacknowledged_commit(&self) -> bool {
        let [before, after] = [&self.before, &self.after].map(|state| state.clients.high_watermark);
        let state = &self.after;
        let is_told = |record: &Record| state.clients.acknowledged >> (record.value - 1) & 1 != 0;
        after > before && !state.committed().iter().all(is_told)
    }
}

/// The leader's proposal that the controller has yet to decide on; outdated ones do not count.
pub(super) fn undecided(state: &KraftState, leader: BrokerId) -> Option<AlterPartition> {
    let now = state.partition();
    let is_current = |proposal: &AlterPartition| {
        proposal.partition_epoch == now.partition_epoch && proposal.leader_epoch == now.leader_epoch
    };
    state.proposals(leader).find(is_current)
}

impl Held {
    pub(super) fn heartbeats(broker: BrokerId) -> Self {
        Self { kind: HEARTBEAT, from: broker.to_string(), to: CONTROLLER.into() }
    }

    /// A broker's fetches from the metadata log, by which it learns about decisions.
    fn metadata(broker: BrokerId) -> Self {
        Self { kind: FETCH, from: broker.to_string(), to: CONTROLLER.into() }
    }

    fn fetches(follower: BrokerId, leader: BrokerId, only_answers: bool) -> Self {
        let kind = if only_answers { FETCH_ANSWER } else { FETCH };
        Self { kind, from: follower.to_string(), to: leader.to_string() }
    }

    fn proposals(leader: BrokerId) -> Self {
        Self { kind: ALTER_PARTITION, from: leader.to_string(), to: CONTROLLER.into() }
    }

    pub(super) fn hold(&self) -> Action {
        let Message { kind, from, to } = self.message();
        Action::Hold { kind, from, to }
    }

    pub(super) fn release(&self) -> Action {
        let Message { kind, from, to } = self.message();
        Action::Release { kind, from, to }
    }

    fn message(&self) -> Message {
        let Self { kind, from, to } = self.clone();
        Message { kind: kind.into(), from, to }
    }
}

pub(super) fn names(brokers: Brokers) -> BTreeSet<String> {
    brokers.iter().map(|broker| broker.to_string()).collect()
}

/// The log end in Kafka's offsets, which start at 0. The model's start at 1.
fn end(records: &[Record]) -> Option<i64> {
    i64::try_from(records.len()).ok()
}
