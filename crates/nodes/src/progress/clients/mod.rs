//! The clients of a liveness test. They send requests, retry and back off; they neither pass time nor judge.

mod saturation;
mod streams;
mod thinning;
mod timed;

pub(super) use saturation::Saturation;
pub(super) use streams::Streams;
pub(super) use thinning::Thinning;
pub(super) use timed::TimedClients;

use super::driver::RequestKind;
use super::judge::{Attempts, HealthyNodes};
use crate::claims::stress::Workload;
use crate::interface::step;
use crate::world::setup::Setup;
use crate::{Id, Level};
use highwater_base::dice::Dice;
use highwater_engine::collections::Set;

/// The longest pause after a refusal, in rounds of requests.
const PAUSE_MAX: usize = 4;

/// After a refusal, a client backs off and asks the next node.
#[derive(Clone)]
pub(super) struct Client {
    pub attempts: Attempts,
    /// The node and the earliest time of its next request.
    pub node: Id,
    pub resumes_at: u64,
}

impl Client {
    pub(super) const fn new(kind: RequestKind, node: Id, now: u64) -> Self {
        let attempts = Attempts { kind, since: now, refusals: 0, served: None };
        Self { attempts, node, resumes_at: now }
    }

    /// `pace` is the number of ticks in a round of requests.
    pub(crate) fn back_off(&mut self, healthy: &HealthyNodes, interval: u64, dice: &mut Dice) {
        self.attempts.refusals += 1;
        self.turn_to_next(healthy.serving);
        // A fixed pause could fall in step with a timer.
        let rounds = (1 + self.attempts.refusals / healthy.serving.len().max(1)).min(PAUSE_MAX);
        let longest = u32::try_from(rounds as u64 * interval).unwrap_or(u32::MAX);
        self.resumes_at = healthy.now + 1 + u64::from(dice.below(longest));
    }

    fn note_success(&mut self, sent_at: u64, now: u64) {
        self.attempts.since = now;
        self.attempts.refusals = 0;
        self.attempts.served = self.attempts.served.max(Some(sent_at));
        self.resumes_at = now;
    }

    fn turn_to_next(&mut self, nodes: Set<Id>) {
        self.node = nodes.iter().find(|&it| it > self.node).or(nodes.first()).unwrap_or(self.node);
    }
}

/// The kinds of requests of a workload, the strong ones first.
pub(super) fn kinds(setup: &Setup, workload: Workload) -> Vec<RequestKind> {
    let weak = |is_read, level, step| {
        setup.weak.has(step).then_some(RequestKind { is_read, level: Some(level) })
    };
    let all = [
        Some(RequestKind::WRITE),
        setup.has_reads.then_some(RequestKind::READ),
        weak(false, Level::Leader, step::LEADER_WRITE),
        weak(true, Level::Leader, step::LEADER_READ),
        weak(true, Level::Local, step::LOCAL_READ),
    ];
    let is_left_out =
        |it: &RequestKind| if it.is_read { workload.only_writes() } else { workload.only_reads() };
    all.into_iter().flatten().filter(|it| !is_left_out(it)).collect()
}
