//! How often steady clients send, and for how long.

use super::trial::{End, Trial};
use crate::recovery::Reason;
use crate::recovery::clients::{Saturation, Streams};
use crate::recovery::judge::Window;

/// The most rounds of accepted requests without a whole window of good service, and the most rounds of pauses.
const ROUNDS_MAX: u64 = 8192;

/// The ticks after its first success in which a thin load is dense, so that requests overlap.
const BURST_TICKS: u64 = 48;

/// Number of rounds in a window of a thin load.
const THIN_ROUNDS: u64 = 24;

/// With short timers, a load is dense. Otherwise a [rehearsal](super::rehearsal) chooses.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(super) enum Plan {
    /// In every tick.
    #[default]
    Dense,
    /// A few times in each timeout. That tests the claim only after a good rehearsal.
    Thin { is_rehearsed: bool },
    /// As densely as the effort allows, to confirm a stall. If the stall needs no earlier load, the core settles first.
    Suspect { settles_first: bool },
}

#[derive(Default)]
pub(super) struct Load {
    pub plan: Plan,
    saturation: Saturation,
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
    pub fn begin(&mut self, trial: &Trial<'_, '_>, plan: Plan) {
        self.plan = plan;
        self.cost = Cost { first_step: trial.driver.state.busy_steps, ..Cost::default() };
    }

    /// The ticks between two rounds of requests.
    fn pace(&self, trial: &Trial<'_, '_>) -> u64 {
        let bounds = trial.core.bounds;
        let is_burst = self.first_success.is_some_and(|it| trial.core.now < it + BURST_TICKS);
        match self.plan {
            Plan::Dense => 1,
            Plan::Thin { .. } if is_burst => 1,
            Plan::Thin { .. } => bounds.window.div_ceil(THIN_ROUNDS),
            Plan::Suspect { settles_first } => {
                let length = bounds.answer + if settles_first { 0 } else { bounds.settle };
                length.div_ceil(trial.effort().suspect_rounds).max(1)
            }
        }
    }

    /// What a whole window of good service leaves open.
    pub fn gap(&self, trial: &Trial<'_, '_>) -> Option<Reason> {
        match self.plan {
            Plan::Thin { is_rehearsed: false } => Some(Reason::LongWindow),
            Plan::Suspect { .. } if self.pace(trial) > 1 => Some(Reason::SuspectedStall),
            _ => None,
        }
    }

    /// The limit that it has reached, if it has.
    pub fn limit(&self, trial: &Trial<'_, '_>) -> Option<Reason> {
        let Cost { first_step, accepted_rounds, served_rounds, paused_rounds } = self.cost;
        let effort = trial.effort();
        if let Plan::Suspect { .. } = self.plan {
            // Such a load is unlikely to show the stall, and cannot refute it.
            let is_futile = self.pace(trial) > 1 && served_rounds > effort.dense_window;
            if is_futile || trial.driver.state.busy_steps - first_step > effort.suspect_steps {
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
        trial: &mut Trial<'_, '_>,
        streams: &mut Streams,
        window: &mut Window,
    ) -> Result<(), End> {
        let now = trial.core.now;
        let pace = self.pace(trial);
        self.saturation.observe(&trial.core, trial.driver.world().shared.clients.writes.into());
        if now >= self.next_round {
            self.next_round = now + pace;
            if self.saturation.is_saturated() {
                self.cost.paused_rounds += 1;
                window.postpone(pace);
                streams.postpone(pace, &mut trial.driver.state.requests, now);
            } else {
                streams.send(trial.driver, &trial.core)?;
                let requests = &trial.driver.state.requests;
                let is_open = requests.open.last().is_some_and(|it| it.at == now);
                self.cost.accepted_rounds += u64::from(is_open || requests.served_at == Some(now));
            }
        }
        trial.advance(self.next_round - now)?;
        streams.take_answers(trial.driver, &trial.core, pace);
        let served = streams.attempts().map(|it| it.served).min().flatten();
        if served > self.served {
            self.served = served;
            self.cost.served_rounds += 1;
            if self.first_success.is_none() {
                self.first_success = Some(trial.core.now);
                self.next_round = trial.core.now;
            }
        }
        Ok(())
    }
}
