//! How often sustained clients send, and for how long.

use super::liveness_test::{End, LivenessTest};
use crate::progress::Reason;
use crate::progress::clients::{Saturation, Streams};
use crate::progress::effort::{ROUNDS_MAX, THIN_ROUNDS};
use crate::progress::judge::Window;

/// The ticks after its first success in which a thin load is dense, so that requests overlap.
const BURST_TICKS: u64 = 48;

/// With short timers, a load is dense. Otherwise a [rehearsal](super::rehearsal) chooses.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(super) enum Plan {
    /// Dense, until a long timer appears.
    #[default]
    Unchosen,
    /// In every tick.
    Dense,
    /// A few times in each timeout. That tests the claim only after a good rehearsal.
    Thin { is_rehearsed: bool },
    /// As densely as the effort allows, to confirm a stall. If the stall needs no earlier load, the core settles first.
    Suspect { settles_first: bool },
}

#[derive(Default)]
pub(super) struct Load {
    pub plan: Plan,
    /// Whether the clients send at most once in a round trip.
    pub is_gentle: bool,
    saturation: Saturation,
    /// The last time at which a replica has trailed.
    trailed_at: Option<u64>,
    next_round: u64,
    first_success: Option<u64>,
    /// The time up to which the clients of each kind have been served.
    served: Option<u64>,
    cost: Cost,
}

/// What a load has cost since its last beginning. Rounds in which all requests are refused cost little.
#[derive(Default)]
struct Cost {
    first_step: u32,
    accepted_rounds: u64,
    served_rounds: u64,
    paused_rounds: u64,
}

impl Load {
    pub fn new(plan: Plan) -> Self {
        Self { plan, ..Self::default() }
    }

    /// Other clients have written meanwhile. Their entries must not look like one large batch.
    pub fn resume(&mut self) {
        self.saturation = Saturation::default();
    }

    pub fn begin(&mut self, test: &LivenessTest<'_, '_>) {
        self.cost = Cost { first_step: test.driver.state.busy_steps, ..Cost::default() };
    }

    /// The ticks between two rounds of requests.
    fn interval(&self, test: &LivenessTest<'_, '_>) -> u64 {
        self.planned_interval(test).max(self.densest_interval(test))
    }

    fn densest_interval(&self, test: &LivenessTest<'_, '_>) -> u64 {
        if self.is_gentle { test.driver.state.delays.latency.round_trip() } else { 1 }
    }

    /// Whether the clients send less often than they could, to save effort.
    fn is_sparse(&self, test: &LivenessTest<'_, '_>) -> bool {
        self.planned_interval(test) > self.densest_interval(test)
    }

    fn planned_interval(&self, test: &LivenessTest<'_, '_>) -> u64 {
        let bounds = test.healthy.bounds;
        let is_burst = self.first_success.is_some_and(|it| test.healthy.now < it + BURST_TICKS);
        match self.plan {
            Plan::Unchosen | Plan::Dense => 1,
            Plan::Thin { .. } if is_burst => 1,
            Plan::Thin { .. } => bounds.window.div_ceil(THIN_ROUNDS),
            Plan::Suspect { settles_first } => {
                let length = bounds.answer + if settles_first { 0 } else { bounds.settle };
                length.div_ceil(test.effort().suspect_rounds).max(1)
            }
        }
    }

    /// With a latency, the clients pause too late for a trailing replica: a round trip of their writes is waiting by then.
    pub fn may_have_overloaded(&self, test: &LivenessTest<'_, '_>) -> bool {
        let is_recent = |time| test.healthy.now <= time + test.healthy.bounds.answer;
        test.driver.state.delays.latency.ticks > 1 && self.trailed_at.is_some_and(is_recent)
    }

    /// What a whole window of good service leaves open.
    pub fn inconclusive(&self, test: &LivenessTest<'_, '_>) -> Option<Reason> {
        match self.plan {
            Plan::Thin { is_rehearsed: false } => Some(Reason::LongWindow),
            Plan::Suspect { .. } if self.is_sparse(test) => Some(Reason::SuspectedStall),
            _ => None,
        }
    }

    /// The limit that it has reached, if it has.
    pub fn limit(&self, test: &LivenessTest<'_, '_>) -> Option<Reason> {
        let Cost { first_step, accepted_rounds, served_rounds, paused_rounds } = self.cost;
        let effort = test.effort();
        if let Plan::Suspect { .. } = self.plan {
            // Such a load is unlikely to show the stall, and cannot refute it.
            let is_futile = self.is_sparse(test) && served_rounds > effort.dense_window;
            if is_futile || test.driver.state.busy_steps - first_step > effort.suspect_steps {
                return Some(Reason::SuspectedStall);
            }
        }
        if accepted_rounds >= ROUNDS_MAX {
            return Some(Reason::SuspectedStall);
        }
        (paused_rounds >= ROUNDS_MAX).then_some(Reason::Saturated)
    }

    /// Sends a round of requests if one is due, and lets time pass.
    pub fn tick(
        &mut self,
        test: &mut LivenessTest<'_, '_>,
        streams: &mut Streams,
        window: &mut Window,
    ) -> Result<(), End> {
        let now = test.healthy.now;
        let interval = self.interval(test);
        let writes = test.driver.world().shared.clients.writes.into();
        self.saturation.observe(&test.healthy, writes, &test.driver.state.delays);
        if self.saturation.is_saturated() {
            self.trailed_at = Some(now);
        }
        if now >= self.next_round {
            self.next_round = now + interval;
            if self.saturation.is_saturated() {
                self.cost.paused_rounds += 1;
                window.postpone(interval);
                streams.postpone(interval, &mut test.driver.state.requests, now);
            } else {
                streams.send(test.driver, &test.healthy)?;
                let requests = &test.driver.state.requests;
                let is_open = requests.open.last().is_some_and(|it| it.at == now);
                self.cost.accepted_rounds += u64::from(is_open || requests.served_at == Some(now));
            }
        }
        test.advance(self.next_round - now)?;
        streams.take_answers(test.driver, &test.healthy, interval);
        let served = streams.attempts().map(|it| it.served).min().flatten();
        if served > self.served {
            self.served = served;
            self.cost.served_rounds += 1;
            if self.first_success.is_none() {
                self.first_success = Some(test.healthy.now);
                self.next_round = test.healthy.now;
            }
        }
        Ok(())
    }
}
