//! Clients that never pause, and measure how long each success takes, with its retries.

use super::{Client, kinds};
use crate::claims::stress::Workload;
use crate::progress::Halt;
use crate::progress::driver::{Driver, RequestKind};
use crate::progress::judge::HealthyNodes;

/// One for each strong kind of requests.
#[derive(Clone)]
pub(in crate::progress) struct TimedClients(Vec<Timed>);

#[derive(Clone)]
struct Timed {
    client: Client,
    /// The time of its first request after its last success.
    waits_since: Option<u64>,
    waits: Waits,
}

/// The ticks to a success.
#[derive(Clone, Copy)]
pub(in crate::progress) struct Waits {
    pub kind: RequestKind,
    pub shortest: u64,
    /// An open wait counts with its next tick.
    pub longest: u64,
}

impl Waits {
    const fn new(kind: RequestKind) -> Self {
        Self { kind, shortest: u64::MAX, longest: 1 }
    }
}

impl TimedClients {
    /// Earlier clients give up on their requests.
    pub(crate) fn start(driver: &mut Driver<'_>, workload: Workload) -> Self {
        driver.requests_mut().abandon();
        let leader = driver.leader();
        let strong = kinds(&driver.simulator, workload).into_iter().filter(|it| it.level.is_none());
        let timed = |kind| Timed {
            client: Client::new(kind, leader, driver.now()),
            waits_since: None,
            waits: Waits::new(kind),
        };
        Self(strong.map(timed).collect())
    }

    pub(crate) fn waits(&self) -> impl Iterator<Item = Waits> {
        self.0.iter().map(|it| it.waits)
    }

    /// Forgets the waits so far.
    pub(crate) fn measure_from(&mut self, now: u64) {
        for timed in &mut self.0 {
            timed.waits = Waits::new(timed.waits.kind);
            timed.waits_since = timed.waits_since.and(Some(now));
        }
    }

    pub(crate) fn send(
        &mut self,
        driver: &mut Driver<'_>,
        healthy: &HealthyNodes,
    ) -> Result<(), Halt> {
        for (number, Timed { client, waits_since, .. }) in self.0.iter_mut().enumerate() {
            let last = driver.requests().awaited().filter(|it| it.client == Some(number)).last();
            // A lost request must not make a pause.
            let is_waiting = last.is_some_and(|it| healthy.now < it.at + healthy.bounds.window);
            if is_waiting || healthy.now < client.resumes_at {
                continue;
            }
            if !healthy.serving.contains(&client.node) {
                client.turn_to_next(healthy.serving);
            }
            waits_since.get_or_insert(healthy.now);
            if driver.world().runs(client.node) {
                driver.send(client.attempts.kind, client.node, Some(number))?;
            }
        }
        Ok(())
    }

    /// With long timers, a client rests for less than `pace` ticks after a success. No slow node catches up in that time.
    pub(crate) fn take_answers(
        &mut self,
        driver: &mut Driver<'_>,
        healthy: &HealthyNodes,
        interval: u64,
    ) {
        for sent in driver.requests_mut().take_answers() {
            let dice = driver.dice();
            let Some(timed) = sent.client.and_then(|it| self.0.get_mut(it)) else { continue };
            if !sent.is_served() {
                timed.client.back_off(healthy, interval, dice);
            } else if let Some(since) = timed.waits_since.take() {
                let wait = (healthy.now - since).max(1);
                timed.waits.shortest = timed.waits.shortest.min(wait);
                timed.waits.longest = timed.waits.longest.max(wait);
                timed.client.note_success(sent.at, healthy.now);
                timed.client.resumes_at += u64::from(dice.below(interval as u32));
            }
        }
        for timed in &mut self.0 {
            if let Some(since) = timed.waits_since {
                timed.waits.longest = timed.waits.longest.max(healthy.now + 1 - since);
            }
        }
    }

    /// The ticks until some client sends again, unless all wait for answers.
    pub(crate) fn rest(&self, now: u64) -> Option<u64> {
        let resting =
            self.0.iter().filter(|it| it.waits_since.is_none() || it.client.resumes_at > now);
        resting.map(|it| it.client.resumes_at.saturating_sub(now).max(1)).min()
    }
}
