//! The time after the last fault: it lets ticks pass, and shows the healthy nodes to the judge.

use super::circumstances;
use super::gray::Duties;
use crate::claims::effort::Effort;
use crate::claims::{Part, Reason, Spec};
use crate::interface::log_view::final_members;
use crate::progress::driver::{Driver, Quorum, RequestKind, Snapshot, Timeout};
use crate::progress::judge::{
    self, Bounds, Circumstances, Failure, HealthyNodes, Observation, Replicas, Role, Settling,
    given_up,
};
use crate::progress::{Halt, Verdict};
use crate::{Assignment, Id};
use highwater_engine::collections::Set;
use std::collections::BTreeSet;

/// A node that has stopped itself is started again after this number of [rounds](LivenessTest::interval).
const RESTART_ROUNDS: u64 = 8;

/// With long timers, the number of rounds in the time for an answer. Short ones have as many ticks.
const ROUNDS_PER_ANSWER: u64 = 64;

/// The most messages that may wait for a paused node.
const BACKLOG_MAX: usize = 1024;

/// The most messages in flight while a node is slow. With a long latency, a whole dense load is under way at once.
const IN_FLIGHT_MAX: usize = 3072;

/// How clients end. `Ok` has the reason why they have shown less than the claim, if there is one.
pub(super) type Played = Result<Option<Reason>, End>;

/// Why a liveness test ends early.
pub(super) enum End {
    Halted(Halt),
    Failed(Failure),
    Unjudged(Reason),
}

impl From<Halt> for End {
    fn from(halt: Halt) -> Self {
        Self::Halted(halt)
    }
}

impl From<Failure> for End {
    fn from(failure: Failure) -> Self {
        Self::Failed(failure)
    }
}

pub(super) struct LivenessTest<'t, 'r> {
    pub driver: &'t mut Driver<'r>,
    pub healthy: HealthyNodes,
    pub history: History<'t>,
    /// The longest so far, also before the faults have ended.
    pub longest_timeout: Timeout,
    /// The gravest reason so far why it shows less than the claim. Only a violation overrides it.
    inconclusive: Option<Reason>,
}

/// What a liveness test remembers of earlier ticks.
#[derive(Clone)]
pub(super) struct History<'t> {
    pub settling: Settling,
    /// The cluster before its only fault, if it was whole.
    pub whole: Option<&'t Snapshot>,
    roles: (Vec<Role>, Option<Assignment>),
    /// The time of the last change of `roles`.
    pub changed_at: u64,
    /// The nodes that have stopped over damaged data at some time.
    given_up: Set<Id>,
    next_restart: u64,
}

/// A copy of a liveness test.
pub(super) struct Fork<'t> {
    spec: Spec<'t>,
    snapshot: Snapshot,
    healthy: HealthyNodes,
    history: History<'t>,
}

impl Fork<'_> {
    /// As [`Snapshot::play`].
    pub(super) fn play<T>(
        self,
        play: impl FnOnce(&mut LivenessTest<'_, '_>) -> Result<T, End>,
    ) -> Option<T> {
        let Self { spec, snapshot, healthy, history } = self;
        snapshot.play(spec, |driver| {
            let longest_timeout = driver.longest_timeout();
            play(&mut LivenessTest {
                driver,
                healthy,
                history,
                longest_timeout,
                inconclusive: None,
            })
        })
    }
}

impl<'t, 'r> LivenessTest<'t, 'r> {
    pub(super) fn new(driver: &'t mut Driver<'r>, whole: Option<&'t Snapshot>) -> Self {
        let simulator = driver.simulator;
        let now = driver.now();
        let replicas = Replicas::of(simulator, driver.world());
        let entries = replicas.longest().unwrap_or(driver.world().shared.clients.writes.into());
        let healthy = HealthyNodes {
            now,
            bounds: Bounds::new(None, 0, 0),
            replicas,
            serving: Set::new(),
            must_catch_up: driver.claims.checks(Part::CatchUp),
            must_learn_hw_without_writes: driver.claims.checks(Part::HwWithoutWrites),
        };
        let history = History {
            settling: Settling::new(now, entries),
            whole,
            roles: Default::default(),
            changed_at: now,
            given_up: Set::new(),
            next_restart: now.next_multiple_of(RESTART_ROUNDS),
        };
        let longest_timeout = driver.longest_timeout();
        let mut test = Self { driver, healthy, history, longest_timeout, inconclusive: None };
        test.observe();
        test
    }

    /// Ends all faults. That is a further moment, from which all nodes are healthy, and have time to settle.
    pub(super) fn heal(&mut self) -> Result<(), Halt> {
        self.driver.heal()?;
        let LivenessTest { healthy, history, .. } = LivenessTest::new(self.driver, None);
        let History { settling, roles, changed_at, given_up, next_restart, .. } = history;
        self.healthy = healthy;
        self.history = History { settling, whole: None, roles, changed_at, given_up, next_restart };
        Ok(())
    }

    /// Gives the healthy nodes their time to settle once more, after a change of the clients.
    pub(crate) fn settle_anew(&mut self) {
        let entries = self.healthy.replicas.longest().unwrap_or(self.history.settling.entries);
        self.history.settling = Settling::new(self.healthy.now, entries);
    }

    pub(crate) fn note_inconclusive(&mut self, reason: Reason) {
        self.inconclusive = self.inconclusive.max(Some(reason));
    }

    pub(super) fn fork(&self) -> Fork<'t> {
        Fork {
            spec: self.driver.spec(),
            snapshot: self.driver.snapshot(),
            healthy: self.healthy.clone(),
            history: self.history.clone(),
        }
    }

    /// Plays the clients, waits for the earlier requests, and asks the judge.
    pub(super) fn judge(
        &mut self,
        clients: impl FnOnce(&mut Self) -> Played,
    ) -> Result<Verdict<Failure>, Halt> {
        let played = clients(self)
            .and_then(|inconclusive| self.await_earlier_requests().map(|()| inconclusive));
        let observation = match played {
            Ok(None) => Observation::Served,
            Ok(Some(reason)) | Err(End::Unjudged(reason)) => Observation::Incomplete(reason),
            Err(End::Failed(failure)) => Observation::Failed(failure, self.circumstances()),
            Err(End::Halted(halt)) => return Err(halt),
        };
        Ok(judge::verdict(&observation).despite(self.inconclusive))
    }

    fn circumstances(&mut self) -> Circumstances {
        circumstances::observe(self.driver, self.history.whole, self.history.given_up)
    }

    /// The reason for which the healthy nodes may refuse all requests, if there is one.
    pub(crate) fn find_exemption(&mut self) -> Option<Reason> {
        judge::exemption(Failure::Refused(RequestKind::WRITE), self.circumstances())
    }

    pub(super) fn effort(&self) -> &'static Effort {
        Effort::of(&self.driver.simulator)
    }

    /// Whether clients that try again at once would cost too much.
    pub(crate) fn has_long_timers(&self) -> bool {
        self.healthy.bounds.window > self.effort().hasty_window
    }

    /// The number of ticks in a *round*, which is the unit of the clients' pauses.
    pub(super) fn interval(&self) -> u64 {
        if self.has_long_timers() {
            (self.healthy.bounds.usual_answer() / ROUNDS_PER_ANSWER).max(1)
        } else {
            1
        }
    }

    pub(super) fn is_settled(&self) -> bool {
        self.history.settling.is_over(&self.healthy)
    }

    pub(crate) fn await_settling(&mut self) -> Result<(), End> {
        while !self.is_settled() {
            self.tick()?;
        }
        Ok(())
    }

    /// Passes a tick, or up to a round of idle time.
    pub(super) fn tick(&mut self) -> Result<(), End> {
        self.advance(self.interval())
    }

    /// As [`Driver::advance`].
    pub(super) fn advance(&mut self, most: u64) -> Result<(), End> {
        let before = self.healthy.now;
        if before >= self.history.next_restart {
            self.history.next_restart = before + RESTART_ROUNDS * self.interval();
            self.driver.supervise()?;
        }
        let is_electing = !self.has_sound_leader() && !self.is_serving();
        self.driver.advance(most, is_electing)?;
        if let Some(reason) = self.find_obstacle() {
            return Err(End::Unjudged(reason));
        }
        self.observe();
        if self.has_sound_leader() || self.is_serving() {
            self.history.settling.pass(self.healthy.now - before, &self.healthy);
        }
        if self.history.settling.needs_forecast(&self.healthy) {
            let forecast = self.ticks_until_repair_shows();
            self.history.settling.grant(forecast);
        }
        Ok(())
    }

    /// Whether a client has been served within the last timeout.
    fn is_serving(&self) -> bool {
        let served_at = self.driver.requests().served_at();
        served_at.is_some_and(|it| self.healthy.now < it + self.healthy.bounds.timeout)
    }

    /// Whether a node leads, and the others need not replace it by an election. A leader with a gray failure may have
    /// fallen silent, without showing that.
    fn has_sound_leader(&self) -> bool {
        let Driver { simulator, claims, .. } = *self.driver;
        let may_be_silent = |leader| {
            self.driver.outage().gray().contains(leader)
                && simulator.assignment.is_none()
                && claims.has_latest_checks()
        };
        self.healthy.replicas.leader().is_some_and(|(leader, _)| !may_be_silent(leader))
    }

    /// The ticks until the repair of some log advances, without clients. `None` if the replicas only repeat their
    /// messages.
    fn ticks_until_repair_shows(&self) -> Option<u64> {
        let began = self.healthy.now;
        let forecast = self.fork().play(|copy| {
            copy.history.settling.grant(Some(copy.healthy.bounds.settle_max));
            let mut seen = BTreeSet::new();
            let mut last_news = began;
            while !copy.is_settled() && copy.healthy.now < last_news + copy.healthy.bounds.answer {
                copy.tick()?;
                if copy.history.settling.stalled() == 0 {
                    return Ok(Some(copy.healthy.now - began));
                }
                let wire = &copy.driver.world().shared.wire;
                for message in
                    wire.messages().filter(|it| ![it.from, it.to].contains(&Id::CONTROLLER))
                {
                    if seen.insert((message.from, message.to, wire.content(message).digest(false)))
                    {
                        last_news = copy.healthy.now;
                    }
                }
            }
            Ok(None)
        });
        forecast.flatten()
    }

    /// The reason why the test cannot go on, if there is one.
    fn find_obstacle(&self) -> Option<Reason> {
        let in_flight = self.driver.world().shared.wire.len();
        if in_flight > BACKLOG_MAX && in_flight > self.driver.deliverable() + BACKLOG_MAX {
            return Some(Reason::Backlog);
        }
        let outage = self.driver.outage();
        if !outage.has_slow_node() {
            return None;
        }
        // It may hand the lead to a healthy node at any time, also after the time to settle.
        if self.driver.shown_leader().is_some_and(|it| outage.slow().contains(&it)) {
            return Some(Reason::SlowLeader);
        }
        (in_flight > IN_FLIGHT_MAX).then_some(Reason::NotCompared)
    }

    fn observe(&mut self) {
        let Self { driver, healthy, history, longest_timeout, .. } = self;
        let simulator = driver.simulator;
        let present = driver.longest_timeout();
        *longest_timeout = longest_timeout.max(present);
        let timeout = present.ticks.max(healthy.bounds.timeout);
        let entries = history.settling.entries as u64;
        healthy.now = driver.now();
        healthy.bounds = Bounds::new(driver.claims.response_bounds, timeout, entries);
        if driver.outage().has_slow_node() && driver.claims.response_bounds.is_none() {
            healthy.bounds = healthy.bounds.beside_slow_follower();
        }

        let world = driver.world();
        history.given_up.extend(given_up(world));
        let duties = Duties::of(driver);
        let out = duties.exempt | given_up(world);
        let tried = duties.tried - duties.silent(driver, healthy.bounds.answer);
        let unasked = (duties.exempt - tried) | given_up(world);
        let logs = Id::all(simulator.nodes).filter_map(|it| Some((it, world.log(simulator, it)?)));
        let logs: Vec<_> = logs.collect();
        let members = final_members(logs.iter().map(|(_, log)| log));
        let leads = |node| logs.iter().any(|(it, log)| *it == node && log.leads);
        let serves =
            |&it: &Id| !unasked.contains(&it) && world.runs(it) && (members.has(it) || leads(it));
        healthy.serving = Id::all(simulator.nodes).filter(serves).collect();
        healthy.replicas = Replicas::among(simulator, logs.into_iter()).without(out);

        let roles = (healthy.replicas.roles(), world.assignment(simulator));
        if roles != history.roles {
            history.roles = roles;
            history.changed_at = healthy.now;
        }
        if let Some((_, leader)) = healthy.replicas.leader() {
            driver.note_quorum(Quorum::of(leader));
        }
        driver.requests_mut().abandon_except_at(healthy.serving);
    }

    /// Waits without new requests until `require` holds: at most for the time of an answer, once the nodes have settled.
    /// That time begins anew whenever `rest` is less than ever before.
    pub(crate) fn await_that(
        &mut self,
        require: impl Fn(&mut Self) -> Result<(), Failure>,
        rest: impl Fn(&mut Self) -> usize,
    ) -> Result<(), End> {
        let mut since = self.healthy.now;
        let mut least = usize::MAX;
        while let Err(failure) = require(self) {
            let rest = rest(self);
            if !self.is_settled() || rest < least {
                since = self.healthy.now;
                least = rest;
            } else if self.healthy.now >= since + self.healthy.bounds.answer {
                return Err(failure.into());
            }
            self.tick()?;
        }
        Ok(())
    }

    pub(crate) fn await_earlier_requests(&mut self) -> Result<(), End> {
        if !self.driver.claims.answers_every_request {
            return Ok(());
        }
        let require = |test: &mut Self| {
            let mut taken = test.driver.world().shared.clients.taken();
            let answering = test.healthy.serving - Duties::of(test.driver).tried;
            let open = taken.find(|(_, node)| answering.contains(node));
            open.map_or(Ok(()), |(request, node)| Err(Failure::Forgotten(request, node)))
        };
        self.await_that(require, |test| test.driver.world().shared.clients.taken().count())
    }
}
