//! Runs the real checks, on one step in one [monitor](super::monitors).

use super::budget::EPOCH;
use super::coverage::Coverage;
use super::ids::{LabelId, MonitorId, NodeStateId, Number, TransitionId};
use super::isolated::provide_message;
use super::monitors::{Known, Monitor, Origin, Verdict};
use super::served::Served;
use super::sets::PerHost;
use super::stop::Stop;
use super::subject::Subject;
use super::table::Table;
use crate::api::cluster::take_network_read;
use crate::world::{Shared, Wire};
use crate::{Id, Step};
use highwater_base::panics::caught;
use highwater_engine::model::{Outcome, Words};
use highwater_engine::watch::watched;
use highwater_invariants::Findings;
use std::collections::BTreeSet;
use std::hash::Hash;

/// What a checker reads.
pub(super) type Tables<'t, 'm> = (&'t Table<'m>, &'t Known);

pub(super) struct Checker<'m> {
    pub subject: Box<dyn Subject + 'm>,
    /// What the checks have covered. Its coverage goals only seem to be reached: a monitor has the past of one of its
    /// runs.
    pub coverage: Coverage,
    /// Whether a property has called `operations`.
    pub has_listed: bool,
    findings: Findings,
    words: Words,
}

impl<'m> Checker<'m> {
    /// A checker in the first initial state.
    pub(super) fn new(subject: Box<dyn Subject + 'm>) -> Result<Self, Stop> {
        let (findings, words) = Default::default();
        let mut checker =
            Self { subject, coverage: Coverage::NONE, has_listed: false, findings, words };
        let started = checker.checked(|subject, findings| subject.start(0, findings))?;
        started.map(|_| checker).ok_or(Stop::Violation(0, Vec::new()))
    }

    /// Checks a transition.
    #[inline(never)]
    pub(super) fn check(
        &mut self,
        (table, known): (&Table<'_>, &mut Known),
        monitor: MonitorId,
        step: TransitionId,
    ) -> Result<Verdict, Stop> {
        let tables = (table, &*known);
        let transition = table.transitions[step];
        let host_index = table.state(transition.from).host_index;
        let node = table.simulator.id(host_index);
        let origin = Some(Origin { monitor, step: Some(step) });
        self.recall(tables, monitor);
        let step = self.prepare(tables, monitor, step);
        let served = self.served_in(table, transition.label, &step);
        let had_lost = self.subject.checks().is_unheard_since_loss(node);
        let check = || self.checked(|subject, findings| subject.apply(&step, findings));
        match watched(|| "the check of a step".into(), check)? {
            None => return Ok(Verdict::Violated),
            Some(Outcome::Refused(_)) => return Ok(Verdict::Refused),
            Some(Outcome::Halted(limit)) => return Err(Stop::Limit(limit)),
            Some(Outcome::Applied(())) => {}
        }
        if transition.label == LabelId::PANIC {
            // No selected check needs the view that has panicked.
            return Ok(Verdict::Violated);
        }
        let goals = self.subject.checks().take_goals();
        self.coverage.add(Coverage { goals, served, tested: 0 });
        let has_lost = self.subject.checks().is_unheard_since_loss(node)
            && !(had_lost && table.view(transition.to).is_up);
        let before = &known.all[monitor];
        let mut nodes = before.nodes;
        nodes[host_index] = transition.to;
        let epochs = before.epochs.to_vec();
        let monitor = self.monitor((table, known), nodes, epochs, origin);
        Ok(Verdict::Passed { monitor, has_lost })
    }

    /// The subject's monitor. `epochs` are those before its last step. This empties its network.
    pub(super) fn monitor(
        &mut self,
        (table, known): (&Table<'_>, &mut Known),
        nodes: PerHost<NodeStateId>,
        mut epochs: Vec<u32>,
        origin: Option<Origin>,
    ) -> MonitorId {
        let Self { subject, words, .. } = self;
        let all = &nodes[..table.simulator.hosts()];
        if !table.budget.is_free(EPOCH) {
            epochs.extend(all.iter().filter_map(|&it| table.view(it).epoch()));
            epochs.sort_unstable();
            epochs.dedup();
        }
        words.clear();
        subject.checks().set_outdated(None);
        subject.identify_ghost(words);
        subject.checks().kinds_with_epochs().iter().collect::<BTreeSet<_>>().hash(words);
        let shared = &mut subject.world().shared;
        shared.wire = Wire::default();
        identify(table, shared, words);
        epochs.hash(words);
        for &state in all {
            let seen =
                if table.sees_every_step { state.index() } else { table.state(state).view.index() };
            seen.hash(words);
        }
        let hash = words.wide_hash();
        if let Some(number) = known.number(hash) {
            return number;
        }
        let origin = origin.filter(|_| known.kept.is_some());
        let shared = &subject.world().shared;
        let shared_hash = known.kept.map(|_| {
            words.clear();
            identify(table, shared, words);
            words.wide_hash()
        });
        let shared = known.keep_shared(shared, shared_hash);
        let ghost = origin.is_none().then(|| subject.ghost());
        let (epochs, missing) = (epochs.into(), subject.checks().missing());
        known.add(hash, Monitor { nodes, shared, origin, epochs, missing }, ghost)
    }

    /// Puts the subject into a state without messages.
    pub(super) fn restore(
        &mut self,
        tables: Tables<'_, '_>,
        monitor: MonitorId,
        nodes: &[NodeStateId],
    ) {
        self.recall(tables, monitor);
        self.load(tables, monitor, nodes);
    }

    /// Gives the subject the ghost of a monitor.
    fn recall(&mut self, tables @ (_, known): Tables<'_, '_>, monitor: MonitorId) {
        let mut forgotten = Vec::new();
        let mut kept = monitor;
        let ghost = loop {
            if let Some(ghost) = known.ghosts.get(kept) {
                break ghost;
            }
            let origin = known.all[kept].origin.expect("a ghost without an origin is kept");
            forgotten.push((kept, origin));
            kept = origin.monitor;
        };
        self.subject.restore(&**ghost);
        for (number, origin) in forgotten.into_iter().rev() {
            if let Some(step) = origin.step {
                let step = self.prepare(tables, origin.monitor, step);
                self.subject.apply(&step, &mut Findings::default());
                self.subject.checks().take_goals();
                self.subject.checks().set_outdated(None);
            }
            known.ghosts.put_back(number, self.subject.ghost());
        }
    }

    /// Gives the subject, which has the monitor's ghost, the state before a transition. Returns its step.
    fn prepare(&mut self, tables: Tables<'_, '_>, monitor: MonitorId, step: TransitionId) -> Step {
        let (table, known) = tables;
        let transition = table.transitions[step];
        let step = table.step_of(transition);
        let mut nodes = known.all[monitor].nodes;
        nodes[table.state(transition.from).host_index] = transition.from;
        self.load(tables, monitor, &nodes);
        provide_message(self.subject.world(), &step);
        if let Step::Deliver { to: Id::CONTROLLER, message, .. } = &step {
            let is_outdated = table.input_of(transition).is_outdated;
            self.subject.checks().set_outdated(is_outdated.then_some(message));
        }
        step
    }

    fn load(&mut self, (table, known): Tables<'_, '_>, monitor: MonitorId, nodes: &[NodeStateId]) {
        let world = self.subject.world();
        world.shared.clone_from(known.shared(monitor));
        for (host, &state) in world.hosts.iter_mut().zip(nodes) {
            host.clone_from(table.host(state));
        }
    }

    /// The kinds of requests that succeed if the subject takes this step.
    fn served_in(&mut self, table: &Table<'_>, label: LabelId, step: &Step) -> Served {
        let mut served = Served::default();
        if label == LabelId::PANIC {
            return served;
        }
        for request in table.labels[label].served() {
            served.0 |= Served::ANY;
            let is_new = step.request().is_some_and(|it| it.0 == request);
            if is_new || self.subject.world().shared.clients.is_open(request) {
                served.add(request, step, self.subject.checks());
            }
        }
        served
    }

    /// Whether the user's properties of single states hold for these nodes.
    pub(super) fn hold(
        &mut self,
        tables: Tables<'_, '_>,
        monitor: MonitorId,
        nodes: &[NodeStateId],
    ) -> Result<bool, Stop> {
        self.load(tables, monitor, nodes);
        Ok(self.checked(|subject, findings| subject.check_state(findings))?.is_some())
    }

    /// The coverage goals of a run of the simulator; `None` if it violates an invariant.
    pub(super) fn replay(&mut self, start: usize, steps: &[Step]) -> Result<Option<u128>, Stop> {
        self.checked(|subject, findings| {
            subject.start(start, findings);
            for step in steps {
                subject.apply(step, findings);
            }
            subject.checks().take_goals()
        })
    }

    /// The result of something that runs checks; `None` after a violation or a panic.
    pub(super) fn checked<T>(
        &mut self,
        work: impl FnOnce(&mut dyn Subject, &mut Findings) -> T,
    ) -> Result<Option<T>, Stop> {
        take_network_read();
        let result = caught(|| work(&mut *self.subject, &mut self.findings));
        let violations = self.findings.violations.drain(..).count();
        for (bit, count) in self.findings.tested.iter_mut().enumerate() {
            self.coverage.tested |= u64::from(std::mem::take(count) > 0) << bit;
        }
        let result = result.ok().filter(|_| violations == 0);
        let read = take_network_read();
        self.has_listed |= read.is_listed;
        if read.is_inspected || read.is_printed && result.is_some() {
            return Err(Stop::ReadsNetwork);
        }
        if !self.findings.undecided.is_empty() {
            return Err(Stop::Limit("a checker has reached its limit"));
        }
        Ok(result)
    }
}

/// Adds the clients and the faults so far to a fingerprint.
fn identify(table: &Table<'_>, shared: &Shared, words: &mut Words) {
    shared.clients.identify(0, words);
    (shared.down, shared.without_power, shared.without_disk).hash(words);
    for node in table.simulator.ids() {
        shared.disks.as_ref().map_or(0, |disks| disks.of(node)).hash(words);
    }
}
