//! Translates the steps of nodes into the events of a partition, for its invariants.

use crate::checks::commits::Commit;
use crate::checks::common::COMMON;
use crate::checks::electable::Electable;
use crate::checks::further_epochs::{FurtherEpochs, Pending};
use crate::checks::goals::Goals;
use crate::checks::late_effects::LateEffect;
use crate::checks::logs::Logs;
use crate::checks::own::{
    APPLIED_STATE, ELECTABLE, LEADER_BEFORE_COMMIT, LEADER_WRITES, WEAK_READS,
};
use crate::checks::unlogged::Unlogged;
use crate::checks::weak::WeakRequests;
use crate::checks::{RecoveryEnd, snapshots};
use crate::claims::{Part, Spec};
use crate::interface::call::Call;
use crate::interface::log_view::{KEY, entry, epoch_of, value_id, value_in};
use crate::world::{Effects, World};
use crate::{Answer, Id, LogView, MessageName, Request, Step, Value};
use highwater_engine::collections::Set;
use highwater_engine::model::Words;
use highwater_engine::symmetry::digest;
use highwater_invariants::distributed::Seen;
use highwater_invariants::{
    AckLevel, Canonical, Checker, Entry, Event, Evidence, Fact, Findings, Ledger, NodeId, Offset,
    Packet, PropertyId, ReadLevel, Renaming, Selection, Sink, View, Violation, WriteId,
    clone_in_place,
};
use std::hash::Hasher;

/// Ghost state of the log's invariants.
#[derive(Debug)]
pub(super) struct LogWatch {
    logs: Logs,
    checker: Checker,
    /// Whether `leader-before-commit` is checked and nothing is committed yet.
    awaits_commit: bool,
    /// [`Claims::has_latest_checks`](crate::claims::Claims::has_latest_checks).
    has_latest_checks: bool,
    /// Number of committed entries that [`LogWatch::take_commit`] has passed.
    reported: usize,
    /// Whether `applied-state` is checked and holds so far.
    checks_applied: bool,
    /// The nodes whose applied state has changed in this step.
    applying: Set<Id>,
    /// The nodes that the controller may elect, if `electable-has-committed` is checked and holds so far.
    pub electable: Option<Electable>,
    /// `None` unless the model has further epochs, and `stale-epoch-rejection` is checked.
    further_epochs: Option<FurtherEpochs>,
    pub(super) weak: WeakRequests,
    /// Those of `leader-writes` and `weak-reads` that are checked and hold so far.
    of_weak: Selection,
    /// The kinds of messages seen with a nonzero epoch. Needed only if a program's epoch 0 may mean "no epoch".
    pub kinds_with_epochs: Vec<u32>,
    /// The revision of the logs at the last [`LogWatch::check_replicas`].
    compared: Option<u64>,
    /// Whether the voters have changed by a reconfiguration: at a leader, or at a node whose log has advanced.
    pub has_reconfigured: bool,
    /// The writes that were in no log when they were acknowledged.
    pub unlogged: Unlogged,
}

clone_in_place!(LogWatch: copied { kinds_with_epochs } cloned { logs, checker, awaits_commit, has_latest_checks, reported,
    checks_applied, applying, electable, further_epochs, weak, of_weak, compared, has_reconfigured, unlogged });

impl LogWatch {
    pub(super) fn new(
        spec: Spec<'_>,
        world: &World,
        selection: Selection,
        findings: &mut Findings,
    ) -> Self {
        let logs = Logs::new(spec.nodes, spec.claims.checks(Part::CatchUp));
        let mut watch = Self {
            // Snapshots need the history, whatever is checked.
            checker: Checker::new(COMMON.for_checker(selection), &logs).keeping_ledger(),
            logs,
            awaits_commit: selection.contains(LEADER_BEFORE_COMMIT),
            has_latest_checks: spec.claims.has_latest_checks(),
            reported: 0,
            checks_applied: selection.contains(APPLIED_STATE),
            applying: Set::new(),
            electable: selection.contains(ELECTABLE).then(Electable::default),
            further_epochs: (spec.claims.fencing.is_some()
                && selection.contains(PropertyId::StaleEpochRejection))
            .then(FurtherEpochs::default),
            weak: WeakRequests::default(),
            of_weak: selection.and(Selection::of(&[LEADER_WRITES, WEAK_READS])),
            kinds_with_epochs: Vec::new(),
            compared: None,
            has_reconfigured: false,
            unlogged: Unlogged::default(),
        };
        for node in Id::all(spec.nodes) {
            watch.read_view(spec, world, node, findings);
            watch.end_step(spec, findings);
        }
        watch.read_controller(spec, world);
        watch.check_replicas(findings);
        if let Some(evidence) = watch.further_epochs.as_mut().and_then(|it| it.start(spec, world)) {
            watch.checker.report(PropertyId::StaleEpochRejection, evidence, findings);
        }
        watch
    }

    pub(super) fn ledger(&self) -> &Ledger {
        self.checker.ledger()
    }

    #[inline]
    pub(super) fn logs(&self) -> &Logs {
        &self.logs
    }

    #[inline]
    pub(super) fn observe(&mut self, event: Event, findings: &mut Findings) {
        self.checker.observe(event, &self.logs, findings);
    }

    #[inline]
    fn check_seen(&mut self, seen: Seen, findings: &mut Findings) {
        seen.check(&mut self.checker, &self.logs, findings);
    }

    /// Reads a node's view after a step, and updates the logs.
    fn read_view(&mut self, spec: Spec<'_>, world: &World, id: Id, findings: &mut Findings) {
        let node = id.into();
        let mut log = log_of(spec, world, id);
        let is_up = !world.shared.down.contains(&id);
        if log.extras.is_some()
            && let Some(snapshot) =
                snapshots::restore(id, &mut log, self.logs.of(node), self.ledger().history())
        {
            self.check_seen(Seen::Snapshot(snapshot), findings);
        }
        if !is_up {
            // The view of a node that is down comes from a trial restart, which must not commit anything.
            log.committed = log.committed.min(self.logs.high_watermark());
            log.claimed = log.committed;
        }
        if spec.claims.refuses_below_minimum
            && let Some(append) = self.logs.append_in(node, &log, |it| self.weak.has(it))
        {
            self.check_seen(append, findings);
        }
        if spec.weak.has_any() {
            self.weak.read_view(id, &log, self.logs.of(node).leads);
        }
        self.logs.note_hw(node, &log, is_up, !spec.claims.checks(Part::FollowerHw));
        if log.extras.is_none() && !self.logs.has_voters {
            self.logs.update(node, log, is_up);
        } else {
            self.update_with_extras(id, log, is_up, findings);
        }
    }

    /// Updates the logs from a view that may have applied state or voters.
    fn update_with_extras(&mut self, id: Id, log: LogView, is_up: bool, findings: &mut Findings) {
        let Self { logs, applying, .. } = &mut *self;
        let node = id.into();
        let before = logs.of(node);
        let progress =
            |it: &LogView| (it.committed, it.entries.len(), it.applied().map(|it| it.entries));
        let has_reconfigured = is_up
            && logs.alive.contains(node)
            && before.members().is_some_and(|members| Some(members) != log.members())
            && (before.leads || progress(&log) > progress(before));
        if is_up && (log.applied() != before.applied() || !logs.alive.contains(node)) {
            applying.insert(id);
        }
        let members = before.members();
        let from = logs.high_watermark();
        let revision = logs.revision();
        logs.has_voters |= log.members().is_some();
        logs.lacks_epochs |= log.lacks_epochs();
        logs.update(node, log, is_up);
        if logs.has_voters && logs.revision() != revision {
            logs.note_voters(node, members, from);
            // An ISR takes the place of majorities.
            if logs.of(node).isr.is_empty() {
                let voters = logs.voters(node, logs.of(node).members());
                self.check_seen(Seen::Votes { node, from, voters }, findings);
            }
        }
        self.has_reconfigured |= has_reconfigured;
    }

    fn read_controller(&mut self, spec: Spec<'_>, world: &World) {
        if self.electable.as_mut().is_some_and(|it| it.ask(spec.simulator, world)) {
            self.compared = None;
        }
        if let Some(ask) = spec.assignment {
            self.logs.assignment = None;
            world.hosts[spec.nodes].process.inspect(&mut |controller| {
                let shown =
                    ask(controller).expect("`with_assignment` needs the type of the controller");
                self.logs.assignment = Some(shown);
            });
        }
    }

    /// The epoch of a delivered message, if a node of a later epoch must ignore it.
    #[inline]
    fn epoch_of(&mut self, spec: Spec<'_>, message: &MessageName) -> Option<u64> {
        let log = spec.log?;
        let epoch = (log.epoch_of)(message)?;
        if log.is_zero_ambiguous && !self.kinds_with_epochs.contains(&message.kind()) {
            self.kinds_with_epochs.push((epoch > 0).then(|| message.kind())?);
        }
        Some(epoch)
    }

    /// Checks that the ISR and the electable nodes have the committed entries.
    #[inline]
    fn check_replicas(&mut self, findings: &mut Findings) {
        if std::mem::replace(&mut self.compared, self.logs.revision()) == self.logs.revision() {
            return;
        }
        self.check_seen(Seen::Isr, findings);
        let Self { logs, checker, electable, .. } = self;
        let Some(known) = &*electable else { return };
        let history = checker.ledger().history();
        findings.tested[ELECTABLE.index()] +=
            u64::from(!history.is_empty() && !known.nodes().is_empty());
        if let Some(evidence) = known.lacking(logs, history) {
            *electable = None;
            findings.violations.push(Violation { property: ELECTABLE, evidence });
        }
    }

    /// Checks the state after a step.
    #[inline]
    fn end_step(&mut self, spec: Spec<'_>, findings: &mut Findings) {
        self.observe(Event::OperationEnded, findings);
        while let Some(node) = self.applying.pop_first() {
            let Some(applied) = self.logs.of(node.into()).applied() else { continue };
            let machine = spec.claims.state_machine.as_deref();
            let machine =
                machine.unwrap_or_else(|| panic!("{}", spec.spelled(Call::WITH_STATE_MACHINE)));
            if self.checks_applied {
                findings.tested[APPLIED_STATE.index()] += u64::from(applied.entries > 0);
                let evidence =
                    snapshots::misapplied(node, applied, machine, self.ledger().history());
                self.checks_applied = evidence.is_none();
                findings.violations.extend(
                    evidence.map(|evidence| Violation { property: APPLIED_STATE, evidence }),
                );
            }
        }
    }

    pub(crate) fn end_recovery(&mut self, end: &RecoveryEnd, findings: &mut Findings) {
        let RecoveryEnd { is_written, ticks, given_up, target, .. } = *end;
        self.logs.target = target.unwrap_or(usize::MAX);
        for node in given_up {
            self.logs.exempt.insert(node.into());
        }
        self.observe(Event::RecoveryEnded { write_accepted: is_written, ticks }, findings);
        let logs = &self.logs;
        let lags = |&node: &NodeId| {
            logs.of(node).has_unapplied(logs.target) && logs.catching_up().contains(node)
        };
        if let Some(node) = logs.alive.iter().find(lags) {
            let sentence = "{ticks} ticks after faults stopped, {node} has not applied offset {@offset}, which it knows to be committed";
            let evidence = Evidence::new("committed-entry-never-applied", sentence)
                .with("ticks", Fact::Count(ticks))
                .with("node", Fact::Node(node))
                .with("offset", Fact::Offset(logs.of(node).committed));
            self.checker.report(PropertyId::Recovery, evidence, findings);
        }
    }

    #[inline]
    pub(crate) fn has_new_commit(&self) -> bool {
        self.reported < self.logs.high_watermark().entries()
    }

    /// The next value that has been committed since the last step.
    #[inline]
    pub(super) fn take_commit(&mut self) -> Option<Commit> {
        while self.has_new_commit() {
            self.reported += 1;
            let entry = self.logs.log(self.logs.witness()?).get(self.reported - 1)?;
            if let Some(value) = value_in(*entry) {
                return Some(Commit { value, offset: self.reported });
            }
        }
        None
    }

    /// An earlier offset with the value of a commit.
    pub(super) fn earlier(&self, Commit { value, offset }: Commit) -> Option<usize> {
        let log = &self.logs.log(self.logs.witness()?)[..offset - 1];
        log.iter().position(|&entry| value_in(entry) == Some(value)).map(|index| index + 1)
    }

    /// Checks a step that has been applied. Until `read_view`, the logs are those before the step.
    pub(super) fn check(
        &mut self,
        spec: Spec<'_>,
        world: &World,
        (step, effects): (&Step, &Effects),
        goals: Option<&mut Goals>,
        findings: &mut Findings,
    ) {
        let id = step.node().filter(|&id| id != Id::CONTROLLER);
        let mut stale = None;
        if spec.weak.has_any()
            && let (Some((request, Some(level))), Some(id)) = (step.request(), id)
        {
            self.weak.ask((request, level), id, self.logs.of(id.into()));
        }
        match (step, id) {
            _ if effects.has_stopped => {}
            (&Step::Deliver { from, to, .. }, _) => {
                stale = self.arrive(spec, [from, to], effects.message.as_ref(), findings);
            }
            (&(Step::Write { value, .. } | Step::LeaderWrite { value, .. }), Some(id))
                if effects.answers.contains(&(id, Request::Write(value), Answer::Refused)) =>
            {
                // The step may append other writes.
                let before = self.logs.log(id.into());
                let after = log_of(spec, world, id).entries;
                if after != before && after.iter().any(|&entry| value_in(entry) == Some(value)) {
                    let lengths = [before.len(), after.len()];
                    self.check_seen(Seen::RefusedEntry { node: id.into(), lengths }, findings);
                }
            }
            _ => {}
        }
        let pending = match spec.claims.fencing {
            Some(_) => Pending::of(spec, world, (step, effects), stale, &self.logs),
            None => None,
        };
        let committed = self.logs.high_watermark();
        if world.simulation.is_some() {
            Id::all(spec.nodes).for_each(|id| self.read_view(spec, world, id, findings));
        } else if let Some(id) = id {
            self.read_view(spec, world, id, findings);
        }
        if self.logs.high_watermark() > committed
            && self.has_latest_checks
            && let Some(commits) = self.logs.commits_of_follower(committed)
        {
            self.check_seen(commits, findings);
        }
        if let Some(electable) = &mut self.electable {
            electable.note(world, step, effects, &self.logs);
        }
        if step.node() == Some(Id::CONTROLLER) {
            self.read_controller(spec, world);
        }
        if let Some(packet) = stale {
            self.observe(Event::PacketHandled(packet), findings);
        }
        if let Some(pending) = &pending {
            self.check_further_epochs(pending, goals, findings);
        }
        if let Some(effect) = LateEffect::of(spec, world, effects) {
            self.checker.report(PropertyId::StaleEpochRejection, effect.evidence(), findings);
        }
        for (id, request, answer) in &effects.answers {
            self.logs.serving = (*id != Id::CONTROLLER).then(|| NodeId::from(*id));
            if self.weak.has(*request) {
                self.check_weak_answer(spec, (*id, *request, answer), findings);
            } else {
                self.check_answer((*id).into(), *request, answer, findings);
            }
        }
        self.logs.serving = None;
        if self.of_weak.contains(WEAK_READS) {
            self.weak.note_sources(&self.logs);
        }
        self.end_step(spec, findings);
        self.unlogged.reword(findings);
        self.check_replicas(findings);
        if self.awaits_commit && self.logs.high_watermark() > Offset::ZERO {
            self.awaits_commit = false;
            findings.tested[LEADER_BEFORE_COMMIT.index()] += 1;
            if self.logs.epoch.is_none() {
                let words = format!(
                    "an entry is committed, but no node has led; mark the leader by {}, or `except` this invariant \
                     if there is none",
                    spec.spelled(Call::LEADING)
                );
                findings.violations.push(Violation {
                    property: LEADER_BEFORE_COMMIT,
                    evidence: Evidence::told("no-leader", words),
                });
            }
        }
    }

    /// These checks can violate `stale-epoch-rejection`, but do not count as tests of it. Otherwise they would hide that
    /// no message has had a stale leader epoch.
    #[inline(never)]
    fn check_further_epochs(
        &mut self,
        step: &Pending,
        goals: Option<&mut Goals>,
        findings: &mut Findings,
    ) {
        if let Some(goals) = goals {
            goals.note_epochs(&step.sighting);
        }
        let Some(ghost) = &mut self.further_epochs else { return };
        if let Some(evidence) = ghost.check(step, &self.logs) {
            self.checker.report(PropertyId::StaleEpochRejection, evidence, findings);
        }
    }

    /// Reports the arrival of a message that its receiver must reject, and returns it.
    #[inline]
    fn arrive(
        &mut self,
        spec: Spec<'_>,
        [from, to]: [Id; 2],
        message: Option<&MessageName>,
        findings: &mut Findings,
    ) -> Option<Packet> {
        let message = message?;
        if to == Id::CONTROLLER && self.logs.assignment.is_none() {
            return None;
        }
        let leader_epoch = epoch_of(self.epoch_of(spec, message)?);
        let source = from.into();
        let packet = Packet { source, receiver: to.into(), source_leader: source, leader_epoch };
        (!packet.has_authority(&self.logs)).then(|| {
            self.observe(Event::PacketArrived(packet), findings);
            packet
        })
    }

    fn check_weak_answer(
        &mut self,
        spec: Spec<'_>,
        told @ (_, request, answer): (Id, Request, &Answer),
        findings: &mut Findings,
    ) {
        // Reports name such a write if it is lost.
        if let (Request::Write(value), Answer::Done) = (request, answer) {
            self.acknowledge(value, AckLevel::Leader, findings);
        }
        let committed = spec.claims.reads_committed.then(|| {
            // The ledger gets the commits of this step only at its end.
            let history = self.ledger().history();
            let end = self.logs.high_watermark().entries();
            let latest = self.logs.witness().map(|witness| self.logs.log(witness));
            latest
                .and_then(|log| log.get(..end))
                .filter(|_| end > history.len())
                .unwrap_or(history)
                .to_vec()
        });
        let evidence = self.weak.answer(told, &self.logs, committed.as_deref());
        let property = if request.value().is_some() { LEADER_WRITES } else { WEAK_READS };
        if self.of_weak.contains(property) {
            findings.tested[property.index()] += u64::from(answer.serves());
            if let Some(evidence) = evidence {
                self.of_weak = self.of_weak.without(property);
                findings.violations.push(Violation { property, evidence });
            }
        }
    }

    fn acknowledge(&mut self, value: Value, ack: AckLevel, findings: &mut Findings) {
        let write = WriteId(value.index() as u32);
        let (offset, entry) =
            self.entry_of(value).unwrap_or_else(|| self.unlogged.stand_in(value, &self.logs));
        self.observe(Event::WriteAnswered { write, ack, accepted: true, offset, entry }, findings);
    }

    fn check_answer(
        &mut self,
        node: NodeId,
        request: Request,
        answer: &Answer,
        findings: &mut Findings,
    ) {
        let read = |value: Option<Value>| {
            let level = ReadLevel::Linearizable;
            let value = value.map(value_id);
            Event::ReadServed { level, node, key: KEY, value, offset: Offset::ZERO }
        };
        match (request, answer) {
            (Request::Write(value), Answer::Done) => {
                self.acknowledge(value, AckLevel::AllIsr, findings);
            }
            (_, Answer::Value(value)) => self.observe(read(*value), findings),
            (_, Answer::Log(values)) => {
                for &value in values {
                    self.observe(read(Some(value)), findings);
                }
            }
            (_, Answer::Done | Answer::Refused | Answer::Failed) => {}
        }
    }

    /// The entry of a value: the committed one, or else one in a log.
    fn entry_of(&self, value: Value) -> Option<(Offset, Entry)> {
        let logs = &self.logs;
        let history = self.ledger().history();
        let nodes = logs.witness().into_iter().chain(logs.serving).chain(logs.nodes().iter());
        [history].into_iter().chain(nodes.map(|node| logs.log(node))).find_map(|log| {
            let index = log.iter().position(|&entry| value_in(entry) == Some(value))?;
            Some((Offset(index as u32 + 1), log[index]))
        })
    }

    /// Adds this ghost state to a fingerprint. The caller must have activated `renaming`.
    pub(super) fn identify(&self, renaming: Option<&Renaming>, words: &mut Words) {
        let commits = &self.logs.commits;
        let with_old_hw = self.logs.commits.excuses.with_old_hw();
        let with_old_hw = renaming.map_or(with_old_hw, |it| it.set(with_old_hw));
        let epoch = self.logs.epoch.map_or(0, |epoch| u64::from(epoch.0) + 1);
        let quorum = if self.has_latest_checks { self.logs.quorum.code() } else { 0 };
        words.word(
            quorum << 56
                | epoch << 17
                | u64::from(self.has_reconfigured) << 16
                | u64::from(with_old_hw.bits()),
        );
        words.word((commits.lost().len() as u64) << 32 | self.reported as u64);
        let lost = commits.lost().map(|(node, offset, entry)| {
            digest(&(Id::new(node.index()), offset, entry.leader_epoch(), value_in(entry)))
        });
        if let Some(sum) = lost.reduce(u128::wrapping_add) {
            words.write_u128(sum);
        }
        if let Some(lossy_nodes) =
            self.electable.as_ref().and_then(|it| it.digest(renaming.is_some()))
        {
            words.write_u128(lossy_nodes);
        }
        if let Some(ghost) = &self.further_epochs {
            words.write_u128(ghost.digest());
        }
        if let Some(sum) = self.weak.digest() {
            words.write_u128(sum);
        }
        commits.weak().0.keys().for_each(|offset| words.word(!u64::from(offset.0)));
        if self.logs.has_voters {
            let voted = commits.voted(commits.high_watermark());
            let each = voted.map(|(offset, it)| digest(&(offset, it.leader_epoch(), value_in(it))));
            words.write_u128(each.fold(1, u128::wrapping_add));
        }
        match renaming {
            Some(renaming) => self.checker.encode_renamed(renaming, &mut RenamingValues(words)),
            None => self.checker.encode(words),
        }
    }
}

#[inline]
fn log_of(spec: Spec<'_>, world: &World, node: Id) -> LogView {
    world.log(spec.simulator, node).expect("a model with log invariants has logs").comparable(&spec)
}

/// Encodes entries with the new names of their values.
struct RenamingValues<'w>(&'w mut Words);

impl Sink for RenamingValues<'_> {
    fn word(&mut self, word: u64) {
        self.0.word(word);
    }

    fn entry(&mut self, old: Entry) {
        self.0.word(entry(old.leader_epoch(), value_in(old).map(Value::renamed)).content());
    }
}
