//! The requests of a recovery, with their waits and outcomes.

use super::timeline::Moment;
use crate::world::{Effects, World};
use crate::{Answer, Id, Level, Request, Step};
use serde::Serialize;
use std::collections::BTreeMap;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum RequestOutcome {
    Served,
    Refused,
    /// A write that may take effect all the same.
    Failed,
    /// Its node has stopped, so its client expects no answer.
    Lost,
    Open,
}

pub(super) struct Attempt {
    pub node: Id,
    pub level: Option<Level>,
    /// `None` if it is older than the recovery.
    pub sent: Option<Moment>,
    pub ended: Option<Moment>,
    pub outcome: RequestOutcome,
}

pub(super) struct Requests(pub BTreeMap<Request, Attempt>);

impl Requests {
    pub fn new(world: &World) -> Self {
        let earlier = |node| Attempt {
            node,
            level: None,
            sent: None,
            ended: None,
            outcome: RequestOutcome::Open,
        };
        Self(world.shared.clients.taken().map(|(request, node)| (request, earlier(node))).collect())
    }

    /// Call it after each step.
    pub fn follow(&mut self, step: &Step, effects: &Effects, now: Moment) {
        if let Some(((request, level), node)) = step.request().zip(step.node()) {
            let attempt = Attempt {
                node,
                level,
                sent: Some(now),
                ended: None,
                outcome: RequestOutcome::Open,
            };
            self.0.insert(request, attempt);
        }
        for (_, request, answer) in &effects.answers {
            let Some(attempt) = self.0.get_mut(request) else { continue };
            attempt.ended = Some(now);
            attempt.outcome = match answer {
                Answer::Refused => RequestOutcome::Refused,
                Answer::Failed => RequestOutcome::Failed,
                _ => RequestOutcome::Served,
            };
        }
        if step.is_crash() || effects.has_stopped {
            for attempt in self.0.values_mut() {
                if attempt.outcome == RequestOutcome::Open && Some(attempt.node) == step.node() {
                    attempt.ended = Some(now);
                    attempt.outcome = RequestOutcome::Lost;
                }
            }
        }
    }
}
