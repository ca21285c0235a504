//! Sustained clients, and the window in which they are judged.

use super::liveness_test::{End, LivenessTest};
use crate::claims::Reason;
use crate::claims::effort::{DENSE_TICKS_MAX, ROUNDS_MAX};
use crate::claims::stress::Workload;
use crate::progress::clients::{Saturation, Streams, Thinning};
use crate::progress::judge::{Failure, Window};

/// If the timers are too long for a dense load, each attempt is dense for these ticks, so that requests overlap. It is
/// thin from then on.
const BRIEF_TICKS: u64 = 64;

pub(super) struct Load {
    pub workload: Workload,
    /// Whether the clients send at most once in a round trip.
    pub is_gentle: bool,
    saturation: Saturation,
    /// The last time at which a replica has trailed.
    trailed_at: Option<u64>,
    /// The ticks from the last round of requests to the next one, and the time of that.
    interval: u64,
    next_round: u64,
    /// The rounds since [`Load::begin`]. Those in which all requests are refused cost little.
    accepted_rounds: u64,
    refused_rounds: u64,
    paused_rounds: u64,
}

/// New clients, and their window.
pub(super) struct Attempt {
    streams: Streams,
    pub window: Window,
    pub thinning: Thinning,
    began: u64,
    pub first_step: u32,
}

/// Whether clients can send in every tick of a whole window. A write may set a longer timer, so ask again and again.
pub(super) const fn can_be_dense(test: &LivenessTest<'_, '_>) -> bool {
    test.healthy.bounds.window <= DENSE_TICKS_MAX
}

impl Attempt {
    pub(super) fn start(test: &mut LivenessTest<'_, '_>, workload: Workload) -> Self {
        Self {
            streams: Streams::start(test.driver, workload, test.driver.leader()),
            window: Window::new(test.healthy.now, test.is_settled()),
            thinning: Thinning::default(),
            began: test.healthy.now,
            first_step: test.driver.busy_steps(),
        }
    }

    pub(crate) const fn is_thin(&self, test: &LivenessTest<'_, '_>) -> bool {
        !can_be_dense(test) && test.healthy.now >= self.began + BRIEF_TICKS
    }

    /// As [`Window::judge`].
    pub(super) fn judge(&mut self, test: &LivenessTest<'_, '_>) -> Result<bool, Failure> {
        self.window.judge(&test.healthy, test.driver.requests(), self.streams.attempts())
    }
}

impl Load {
    pub(super) fn new(workload: Workload) -> Self {
        Self {
            workload,
            is_gentle: false,
            saturation: Saturation::default(),
            trailed_at: None,
            interval: 1,
            next_round: 0,
            accepted_rounds: 0,
            refused_rounds: 0,
            paused_rounds: 0,
        }
    }

    /// The same clients after a long pause.
    pub(super) fn anew(&self) -> Self {
        Self { is_gentle: self.is_gentle, ..Self::new(self.workload) }
    }

    /// Other clients have written meanwhile. Their entries must not look like one large batch.
    pub(super) fn resume(&mut self) {
        self.saturation = Saturation::default();
    }

    pub(super) const fn begin(&mut self) {
        self.accepted_rounds = 0;
        self.refused_rounds = 0;
        self.paused_rounds = 0;
    }

    /// With a latency, the clients pause too late for a trailing replica: a round trip of their writes is waiting by then.
    pub(crate) fn may_have_overloaded(&self, test: &LivenessTest<'_, '_>) -> bool {
        let is_recent = |time| test.healthy.now <= time + test.healthy.bounds.answer;
        test.driver.latency().ticks > 1 && self.trailed_at.is_some_and(is_recent)
    }

    /// Whether it has sent as much as the longest dense load.
    pub(crate) const fn is_costly(&self) -> bool {
        self.accepted_rounds >= DENSE_TICKS_MAX
    }

    /// Whether the nodes have refused as many rounds as a load may send.
    pub(crate) const fn is_futile(&self) -> bool {
        self.refused_rounds >= ROUNDS_MAX
    }

    /// The limit that it has reached, if it has.
    pub(super) const fn limit(&self) -> Option<Reason> {
        if self.accepted_rounds >= ROUNDS_MAX {
            Some(Reason::SuspectedStall)
        } else if self.paused_rounds >= ROUNDS_MAX {
            Some(Reason::Saturated)
        } else {
            None
        }
    }

    /// Sends a round of requests if one is due, and lets time pass.
    pub(super) fn tick(
        &mut self,
        test: &mut LivenessTest<'_, '_>,
        attempt: &mut Attempt,
    ) -> Result<(), End> {
        let now = test.healthy.now;
        let writes = test.driver.world().shared.clients.writes.into();
        self.saturation.observe(&test.healthy, writes, test.driver.delays());
        if self.saturation.is_saturated() {
            self.trailed_at = Some(now);
        }
        if now >= self.next_round {
            self.play_round(test, attempt)?;
        }
        test.advance(self.next_round - now)?;
        attempt.streams.take_answers(test.driver, &test.healthy, self.interval);
        Ok(())
    }

    fn play_round(
        &mut self,
        test: &mut LivenessTest<'_, '_>,
        attempt: &mut Attempt,
    ) -> Result<(), End> {
        let now = test.healthy.now;
        self.interval = if self.is_gentle { test.driver.latency().round_trip() } else { 1 };
        if attempt.is_thin(test) {
            let thin = attempt.thinning.next_interval(test.healthy.bounds.answer, test.effort());
            self.interval = self.interval.max(thin);
        }
        self.next_round = now + self.interval;

        let Attempt { streams, window, thinning, .. } = attempt;
        if self.saturation.is_saturated() {
            self.paused_rounds += 1;
            window.postpone(self.interval);
            streams.postpone(self.interval, test.driver.requests_mut(), now);
            return Ok(());
        }
        if can_be_dense(test) {
            streams.send(test.driver, &test.healthy)?;
        } else {
            thinning.watch(test.driver, |driver| streams.send(driver, &test.healthy))?;
        }
        let requests = test.driver.requests();
        let is_open = requests.open().last().is_some_and(|it| it.at == now);
        if is_open || requests.served_at() == Some(now) {
            self.accepted_rounds += 1;
        } else {
            self.refused_rounds += 1;
        }
        Ok(())
    }
}
