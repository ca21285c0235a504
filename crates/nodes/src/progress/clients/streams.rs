//! Clients that keep sending.

use super::{Client, kinds};
use crate::Id;
use crate::claims::stress::Workload;
use crate::progress::Halt;
use crate::progress::driver::{Driver, RequestKind, Requests};
use crate::progress::judge::{Attempts, HealthyNodes};

/// Number of readers, and of writers, in [`Workload::Busy`].
const BUSY_CLIENTS: usize = 3;

/// The client that asks any node at any level, and the mean number of rounds between its requests.
const PROBE: usize = usize::MAX;
const PROBE_ROUNDS: u32 = 4;

pub(in crate::progress) struct Streams {
    workload: Workload,
    kinds: Vec<RequestKind>,
    streams: Vec<Stream>,
}

/// The strong writes, or the strong reads. They go to the node that serves. Back-pressure may starve one client, so the
/// success of any counts.
struct Stream {
    client: Client,
    /// The shortest time to a success.
    fastest: Option<u64>,
}

impl Streams {
    /// They ask `first` first. Earlier clients give up on their requests.
    pub(crate) fn start(driver: &mut Driver<'_>, workload: Workload, first: Id) -> Self {
        driver.requests_mut().abandon();
        let kinds = kinds(&driver.simulator, workload);
        let stream =
            |&kind| Stream { client: Client::new(kind, first, driver.now()), fastest: None };
        let streams = kinds.iter().filter(|it| it.level.is_none()).map(stream).collect();
        Self { workload, kinds, streams }
    }

    pub(crate) fn attempts(&self) -> impl Iterator<Item = Attempts> + Clone {
        self.streams.iter().map(|it| it.client.attempts)
    }

    /// Sends one round of requests.
    pub(crate) fn send(&self, driver: &mut Driver<'_>, healthy: &HealthyNodes) -> Result<(), Halt> {
        for (number, stream) in self.streams.iter().enumerate() {
            let Client { attempts, node, resumes_at } = stream.client;
            for _ in 0..self.room(number, driver, healthy) {
                let can_ask = healthy.serving.contains(&node) && driver.world().runs(node);
                if healthy.now >= resumes_at && can_ask {
                    driver.send(attempts.kind, node, Some(number))?;
                }
            }
        }
        self.probe(driver, healthy)
    }

    /// The number of requests that a stream sends in this round.
    fn room(&self, number: usize, driver: &Driver<'_>, healthy: &HealthyNodes) -> usize {
        let Stream { client, fastest } = &self.streams[number];
        let mut open = driver.requests().open().iter().filter(|it| it.client == Some(number));
        if self.workload == Workload::Busy {
            return BUSY_CLIENTS.saturating_sub(open.count());
        }
        let usual = fastest.unwrap_or(healthy.bounds.timeout / 4) + driver.latency().jitter();
        // A queue that moves, but grows, shows that the protocol is at its capacity.
        let is_queued = open.next().is_some_and(|oldest| {
            oldest.waits_since > oldest.at
                && client.attempts.served <= Some(oldest.at)
                && healthy.now - oldest.at > 2 * usual
        });
        usize::from(!is_queued)
    }

    fn probe(&self, driver: &mut Driver<'_>, healthy: &HealthyNodes) -> Result<(), Halt> {
        let is_free = driver.requests().awaited().all(|it| it.client != Some(PROBE));
        if is_free && driver.dice().chance(1, PROBE_ROUNDS) {
            let index = driver.dice().below(healthy.serving.len() as u32) as usize;
            if let Some(node) =
                healthy.serving.iter().nth(index).filter(|&it| driver.world().runs(it))
            {
                let kind = driver.dice().pick(&self.kinds);
                driver.send(kind, node, Some(PROBE))?;
            }
        }
        Ok(())
    }

    /// Does not count these ticks, in which the clients pause.
    pub(crate) fn postpone(&mut self, ticks: u64, requests: &mut Requests, now: u64) {
        requests.postpone(ticks, now);
        for stream in &mut self.streams {
            stream.client.attempts.since += ticks;
        }
    }

    pub(crate) fn take_answers(
        &mut self,
        driver: &mut Driver<'_>,
        healthy: &HealthyNodes,
        interval: u64,
    ) {
        for sent in driver.requests_mut().take_answers() {
            let stream = self.streams.iter_mut().find(|it| it.client.attempts.kind == sent.kind);
            let Some(Stream { client, fastest }) = stream else { continue };
            if sent.is_served() {
                client.note_success(sent.at, healthy.now);
                if sent.client != Some(PROBE) {
                    client.node = sent.node;
                }
                *fastest = Some(fastest.unwrap_or(u64::MAX).min(healthy.now - sent.at));
            } else if sent.node == client.node && healthy.now >= client.resumes_at {
                client.back_off(healthy, interval, driver.dice());
            }
        }
        for Stream { client, .. } in &mut self.streams {
            if !healthy.serving.contains(&client.node) {
                client.turn_to_next(healthy.serving);
            }
        }
    }
}
