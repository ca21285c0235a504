//! The clients of `serving_under_load`. Unlike those of `responsive`, they accept no back-pressure.

use super::Recovery;
use super::idle_timers::may_end_load;
use crate::claims::Reason;
use crate::claims::effort::{DENSE_TICKS_MAX, Effort};
use crate::progress::clients::Thinning;
use crate::progress::driver::{Driver, RequestKind, RequestOutcome};
use crate::progress::judge::Wait;
use crate::progress::{Bounds, Halt, Stall, Verdict};
use crate::{Id, Value};
use highwater_engine::collections::Set;

/// A load in which no write has been answered stays dense for these ticks, and is thin from then on.
const SILENT_TICKS_MAX: u64 = 4096;

/// Writes in every tick, and then waits for as long as answers come.
pub(super) fn play(driver: &mut Driver<'_>, recovery: &mut Recovery) -> Result<Verdict, Halt> {
    let began = driver.now();
    let whole = driver.world().leader(driver.simulator).map(|(_, log)| log.in_sync());
    let mut writer = Writer::new(driver);
    let mut thinning = Thinning::default();
    let mut timeout = driver.longest_timeout();
    let mut ticks = 0;
    loop {
        let needed = Bounds::window(timeout.ticks);
        if ticks >= if writer.is_served { needed.min(DENSE_TICKS_MAX) } else { needed } {
            break;
        }
        if writer.is_served && may_end_load(driver, &writer, ticks, needed.min(DENSE_TICKS_MAX)) {
            recovery.timeout = Some(timeout);
            return Ok(Verdict::NotJudged(Reason::IdleTimer));
        }
        let mut interval = 1;
        if ticks < DENSE_TICKS_MAX {
            writer.write(driver)?;
        } else {
            thinning.watch(driver, |driver| writer.write(driver))?;
        }
        if ticks >= SILENT_TICKS_MAX {
            interval = thinning.next_interval(needed, Effort::of(&driver.simulator));
        }
        let next = began + needed.min(ticks + interval);
        while driver.now() < next {
            // A write may set a longer timer, and so may its replication.
            timeout = timeout.max(driver.longest_timeout());
            driver.advance(next - driver.now(), false)?;
        }
        timeout = timeout.max(driver.longest_timeout());
        ticks = driver.now() - began;
        if let Some(stall) = writer.find_stall(driver, whole) {
            return Ok(Verdict::Violated(stall));
        }
    }
    recovery.timeout = Some(timeout);

    let needed = Bounds::window(timeout.ticks);
    let verdict = match writer.is_served {
        false => Verdict::Violated(Stall::SilentLoad(ticks)),
        true if thinning.has_relieved() => Verdict::NotJudged(Reason::SuspectedStall),
        true if needed > DENSE_TICKS_MAX => Verdict::NotJudged(Reason::LongLoad),
        true => Verdict::Held,
    };
    let patience = u64::from(driver.claims.recovery_ticks).max(needed);
    Ok(writer.await_answers(driver, whole, patience)?.map_or(verdict, Verdict::Violated))
}

/// Writes at the node that has served the last write.
#[derive(Clone)]
pub(super) struct Writer {
    node: Id,
    is_served: bool,
    /// The first write that has failed, or that all nodes have refused.
    failed: Option<(Value, Id)>,
}

impl Writer {
    /// Earlier clients give up on their requests.
    fn new(driver: &mut Driver<'_>) -> Self {
        driver.requests_mut().abandon();
        // Another node may have taken over since the last write, and a former leader need not answer.
        let leader = driver.world().leader(driver.simulator).map(|(leader, _)| leader);
        Self { node: leader.unwrap_or(driver.requests().writer()), is_served: false, failed: None }
    }

    /// After a refusal, it tries the other nodes.
    pub(super) fn write(&mut self, driver: &mut Driver<'_>) -> Result<(), Halt> {
        let nodes = driver.simulator.nodes;
        let first = self.node.index();
        let mut refused = None;
        for node in (first..first + nodes).map(|index| Id::new(index % nodes)) {
            let value = driver.world().shared.clients.next_value().ok_or(Halt::NoNumbers)?;
            driver.send(RequestKind::WRITE, node, Some(0))?;
            if !self.take_answers(driver, Some(value)) {
                return Ok(());
            }
            refused = refused.or(Some((value, node)));
        }
        self.failed = self.failed.or(refused);
        Ok(())
    }

    /// Returns whether the write `newest` is refused, which is no failure yet.
    fn take_answers(&mut self, driver: &mut Driver<'_>, newest: Option<Value>) -> bool {
        let mut is_refused = false;
        for sent in driver.requests_mut().take_answers() {
            let value = sent.request.value();
            if sent.is_served() {
                self.node = sent.node;
                self.is_served = true;
            } else if sent.outcome == RequestOutcome::Refused && value == newest {
                is_refused = true;
            } else {
                self.failed = self.failed.or(value.zip(Some(sent.node)));
            }
        }
        is_refused
    }

    /// Whether all its writes have succeeded.
    pub(crate) fn is_content(&mut self, driver: &mut Driver<'_>) -> bool {
        self.take_answers(driver, None);
        self.failed.is_none() && driver.requests().awaited().next().is_none()
    }

    /// `whole` is the ISR before the load.
    fn find_stall(&mut self, driver: &mut Driver<'_>, whole: Option<Set<Id>>) -> Option<Stall> {
        self.take_answers(driver, None);
        let simulator = driver.simulator;
        let world = driver.world();
        if let Some(whole) = whole.filter(|it| !it.is_empty())
            && let Some((leader, log)) = world.leader(simulator)
        {
            let left = whole - log.in_sync();
            let end = |node| world.log(simulator, node).map_or(0, |it| it.entries.len());
            if let Some(shortest) = left.iter().map(end).min() {
                let behind = log.entries.len().saturating_sub(shortest);
                return Some(Stall::LeftIsr { left, leader, behind });
            }
        }
        self.failed.map(|(value, node)| Stall::FailedWrite(value, node))
    }

    /// Waits until no write is open, but at most these ticks for each answer.
    fn await_answers(
        &mut self,
        driver: &mut Driver<'_>,
        whole: Option<Set<Id>>,
        patience: u64,
    ) -> Result<Option<Stall>, Halt> {
        let mut open = usize::MAX;
        let mut last_answer = 0;
        loop {
            let oldest = driver.requests().awaited().find_map(|it| it.request.value());
            let Some(oldest) = oldest else { return Ok(None) };
            let now_open = driver.requests().awaited().count();
            if now_open < open {
                open = now_open;
                last_answer = driver.now();
            } else if driver.now() > last_answer + patience {
                let wait = Wait::of(driver.simulator, driver.world(), Set::new());
                return Ok(Some(Stall::OpenWrite(oldest, wait)));
            }
            driver.tick(false)?;
            if let Some(stall) = self.find_stall(driver, whole) {
                return Ok(Some(stall));
            }
        }
    }
}
