//! The usual recovery: clients try until they are served, and the replicas catch up.
//!
//! A model may claim more, which is tried first: that it serves while some nodes stay down, and that replicas catch up
//! before any client comes. Before and after the clients, the cluster must agree at rest.

use crate::claims::stress::Stress;
use crate::claims::{Part, RECOVERY_ROUNDS};
use crate::interface::step;
use crate::progress::driver::{Driver, RequestKind, Timeout, impaired, kept_down};
use crate::progress::judge::{Disagreement, Replicas, stuck};
use crate::progress::{Halt, Stall};
use crate::{Answer, Id};
use highwater_invariants::PropertyId;

/// To look up a state costs as much as the steps of a tick.
const TICKS_PER_LOOKUP: u64 = 4;

/// The fields are those of [`Recovered`](crate::progress::Recovered).
#[derive(Default)]
pub(in crate::progress) struct Recovery {
    pub ticks: u64,
    pub target: Option<usize>,
    pub had_too_few_fit: bool,
    pub timeout: Option<Timeout>,
    /// Whether the last wait for agreement is over.
    has_rested: bool,
}

/// The client of [`Recovery::serve`].
#[derive(Default)]
pub(super) struct Client {
    attempts: u64,
    /// The attempts that have outlasted every timer.
    rounds: u64,
    pub next_attempt: u64,
    /// Whether its last attempt was a read.
    was_read: Option<bool>,
}

/// The number of ticks that a client waits for an answer.
pub(super) struct Patience {
    first: u64,
    pub full: u64,
}

impl Recovery {
    /// Returns the further claim that has failed, if one has. The checks judge the rest, by the last state.
    pub(crate) fn play(&mut self, driver: &mut Driver<'_>) -> Result<Option<Stall>, Halt> {
        let simulator = driver.simulator;
        let down = kept_down(driver.world());
        if !down.is_empty() {
            self.serve(driver)?;
            if !driver.requests().service().is_complete() {
                // The voters may have changed meanwhile, and a node may have learned that it has to recover.
                let out = down | impaired(simulator, driver.world());
                if driver.world().is_within(simulator, driver.claims.serves_without, out) {
                    return Ok(Some(Stall::WhileDown(down)));
                }
                self.had_too_few_fit = true;
            }
            driver.heal()?;
        }
        if driver.claims.catches_up_when_idle
            && let Some(stall) = self.wait_idly(driver, Self::find_lag)?
        {
            return Ok(Some(stall));
        }
        // The write of recovery would commit the weak ones before it.
        if simulator.weak.has(step::LEADER_WRITE)
            && Self::find_disagreement(driver).is_some()
            && let Some(stall) = self.await_agreement(driver)?
        {
            return Ok(Some(stall));
        }
        self.serve(driver)?;
        if Self::find_disagreement(driver).is_some() && self.check_end(driver) {
            if let Some(stall) = self.await_agreement(driver)? {
                return Ok(Some(stall));
            }
            self.has_rested = true;
            self.serve(driver)?;
        }
        Ok(None)
    }

    /// Returns the disagreement that lasts. A cluster that would not even serve has a graver fault or an exemption, so
    /// that is left to the clients.
    fn await_agreement(&mut self, driver: &mut Driver<'_>) -> Result<Option<Stall>, Halt> {
        let stall = self.wait_idly(driver, |_, driver| Self::find_disagreement(driver))?;
        Ok(stall.filter(|_| driver.dry_run(Self::would_serve) == Some(true)))
    }

    fn find_disagreement(driver: &Driver<'_>) -> Option<Stall> {
        Disagreement::find(driver.spec(), driver.world()).map(Stall::AtRest)
    }

    /// Whether a copy of the cluster serves clients, and its replicas catch up.
    pub(super) fn would_serve(copy: &mut Driver<'_>) -> Result<bool, Halt> {
        let mut recovery = Self::default();
        recovery.serve(copy)?;
        Ok(recovery.check_end(copy))
    }

    /// Begins a phase. Returns the number of rounds that a client would try.
    pub(crate) fn begin(&mut self, driver: &mut Driver<'_>) -> u64 {
        driver.begin_phase();
        self.ticks = 0;
        self.target = None;
        // A protocol may repair one entry of a log in each round.
        RECOVERY_ROUNDS + 2 * u64::from(driver.world().shared.clients.writes)
    }

    /// Waits without clients, until `find` finds nothing. Returns what it finds when the time is up.
    fn wait_idly(
        &mut self,
        driver: &mut Driver<'_>,
        find: fn(&mut Self, &Driver<'_>) -> Option<Stall>,
    ) -> Result<Option<Stall>, Halt> {
        let mut rounds = self.begin(driver);
        let began = driver.now();
        let mut next_round = began;
        while let Some(stall) = find(self, driver) {
            let now = driver.now();
            if now >= next_round {
                if rounds == 0 {
                    self.ticks = now - began;
                    return Ok(Some(stall));
                }
                driver.supervise()?;
                rounds -= 1;
                next_round = now + Patience::of(driver).full;
            }
            driver.tick_until_step(next_round)?;
        }
        Ok(None)
    }

    /// No node may lack an entry that another one knows to be committed. Readers of committed values need the HW too.
    fn find_lag(&mut self, driver: &Driver<'_>) -> Option<Stall> {
        let simulator = driver.simulator;
        let replicas = Replicas::of(simulator, driver.world());
        if let Some((nodes, best)) = replicas.lagging(replicas.raise(&mut self.target)) {
            return Some(Stall::WhileIdle(nodes, best));
        }
        let has_readers = driver.claims.reads_committed && simulator.weak.has(step::LOCAL_READ);
        if !has_readers || !driver.claims.checks(Part::HwWithoutWrites) {
            return None;
        }
        replicas.without_hw().map(|(nodes, best)| Stall::HwNotLearned(nodes, best))
    }

    /// Lets clients try until they are served and, if all nodes are up, all have caught up.
    pub(crate) fn serve(&mut self, driver: &mut Driver<'_>) -> Result<(), Halt> {
        let rounds = self.begin(driver);
        let began = driver.now();
        let mut client = Client::default();
        while client.rounds <= rounds && !self.check_end_unless(driver, Replicas::may_diverge) {
            let now = driver.now();
            let service = driver.requests().service();
            // The read comes first, because a write would hide a lost one. Some protocols serve reads only after a write.
            let is_read = !service.is_read && (service.is_written || client.attempts < rounds / 8);
            if now < client.next_attempt && client.was_read == Some(is_read) {
                driver.tick_until_step(client.next_attempt)?;
                if (driver.now() - began).is_multiple_of(TICKS_PER_LOOKUP) {
                    self.end_if_known(driver, &client)?;
                }
                continue;
            }
            driver.supervise()?;
            if is_read || !driver.requests().service().is_read && client.rounds < rounds / 8 {
                client.ask(driver, RequestKind::READ)?;
            }
            if !is_read && !driver.requests().service().is_written {
                client.ask(driver, RequestKind::WRITE)?;
            }
            client.was_read = Some(is_read);
            client.back_off(now, &Patience::of(driver));
        }
        self.ticks = driver.now() - began;
        Ok(())
    }

    /// Ends the last phase if the executor knows its rest.
    fn end_if_known(&self, driver: &mut Driver<'_>, client: &Client) -> Result<(), Halt> {
        if driver.claims.stress() != Stress::None || !kept_down(driver.world()).is_empty() {
            return Ok(());
        }
        let wait = client.next_attempt.saturating_sub(driver.now());
        let client = (client.attempts, client.rounds, client.was_read);
        driver.end_if_known(&(wait, client, self.target, self.had_too_few_fit, self.has_rested))
    }

    /// Raises the target, and returns whether the cluster has recovered.
    pub(crate) fn check_end(&mut self, driver: &Driver<'_>) -> bool {
        self.check_end_unless(driver, |_, _| false)
    }

    /// `doubt` is a reason to wait longer, although the replicas seem to have reached the target.
    fn check_end_unless(
        &mut self,
        driver: &Driver<'_>,
        doubt: fn(&Replicas, usize) -> bool,
    ) -> bool {
        if !driver.requests().service().is_complete() {
            return false;
        }
        let simulator = driver.simulator;
        let world = driver.world();
        if driver.claims.excepts(PropertyId::Recovery) || !kept_down(world).is_empty() {
            return true;
        }
        let has_converged = if driver.claims.checks(Part::CatchUp) {
            let replicas = Replicas::of(simulator, world);
            let target = replicas.raise(&mut self.target);
            replicas.have_converged(target) && !doubt(&replicas, target)
        } else {
            true
        };
        has_converged && stuck(simulator, world).is_empty()
    }
}

impl Client {
    /// Asks one node after the other, until one does not refuse at once.
    pub(super) fn ask(&self, driver: &mut Driver<'_>, kind: RequestKind) -> Result<(), Halt> {
        let nodes = driver.simulator.nodes;
        let down = driver.world().shared.down;
        let first = self.attempts as usize;
        let all = (first..first + nodes).map(|index| Id::new(index % nodes));
        for node in all.filter(|node| !down.contains(node)) {
            let effects = driver.send(kind, node, None)?;
            if !effects.answers.iter().any(|(_, _, answer)| *answer == Answer::Refused) {
                break;
            }
        }
        Ok(())
    }

    pub(super) fn back_off(&mut self, now: u64, patience: &Patience) {
        let wait = (patience.first << (self.attempts / 4).min(24)).min(patience.full);
        self.attempts += 1;
        self.rounds += u64::from(wait == patience.full);
        self.next_attempt = now + wait;
    }
}

impl Patience {
    /// The longest timer may be an idle one, such as that of retention, so the first wait depends on the shortest.
    /// It is never longer than a timer can be, whatever the model states.
    pub(super) fn of(driver: &Driver<'_>) -> Self {
        let least = driver.claims.stated_timeout();
        let lengths =
            driver.world().timers().map(|timer| u64::from(timer.ticks)).filter(|&ticks| ticks > 0);
        let shortest = lengths.clone().min().unwrap_or(0);
        let longest = lengths.max().unwrap_or(0);
        Self { first: least.min(u16::MAX.into()).max(16 * shortest), full: least.max(2 * longest) }
    }
}
