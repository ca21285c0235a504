//! Translates the steps of nodes into the events of a partition, for its invariants.

use crate::checks::commits::Commit;
use crate::checks::electable::Electable;
use crate::checks::logs::Logs;
use crate::checks::quorums::Quorums;
use crate::checks::stated::{APPLIED_STATE, ELECTABLE, LEADER_BEFORE_COMMIT};
use crate::checks::{replicas, snapshots};
use crate::log_view::{KEY, entry, epoch_of, value_id, value_in};
use crate::recovery::Recovered;
use crate::setup::Part;
use crate::world::{Effects, Simulator, World};
use crate::{Answer, Id, LogView, MessageName, Request, Step, Value};
use highwater_engine::collections::Set;
use highwater_engine::model::Words;
use highwater_engine::symmetry::digest;
use highwater_invariants::{
    AckLevel, Canonical, Checker, Entry, Event, Evidence, Fact, Findings, Ledger, NodeId, NodeSet,
    Offset, Packet, PropertyId, ReadLevel, Renaming, Selection, Sink, View, Violation, WriteId,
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
    /// Number of committed entries that [`LogWatch::take_commit`] has passed.
    reported: usize,
    quorums: Quorums,
    /// Whether `applied-state` is checked and holds so far.
    checks_applied: bool,
    /// The nodes whose applied state has changed in this step.
    applying: Set<Id>,
    /// The nodes that the controller may elect, if `electable-has-committed` is checked and holds so far.
    electable: Option<Electable>,
    /// The kinds of messages seen with a nonzero epoch. Needed only if a program's epoch 0 may mean "no epoch".
    kinds_with_epochs: Vec<u32>,
    /// The revision of the logs at the last [`LogWatch::check_replicas`].
    compared: Option<u64>,
    /// Under `except("follower-hw")`: the nodes whose HW is from an earlier epoch than their own.
    with_old_hw: NodeSet,
    /// Whether the voters have changed by a reconfiguration: at a leader, or at a node whose log has advanced.
    pub has_reconfigured: bool,
}

clone_in_place!(LogWatch: copied { kinds_with_epochs } cloned { logs, checker, awaits_commit, reported, quorums, checks_applied, applying,
    electable, compared, with_old_hw, has_reconfigured });

const ACK: AckLevel = AckLevel::AllIsr;

impl LogWatch {
    pub fn new(
        simulator: Simulator<'_>,
        world: &World,
        selection: Selection,
        findings: &mut Findings,
    ) -> Self {
        let logs = Logs::new(simulator.nodes, simulator.checks(Part::CatchUp));
        // These reuse the indices of unrelated invariants, which the partition's checker must not enable.
        let of_partition =
            selection.without(APPLIED_STATE).without(ELECTABLE).without(LEADER_BEFORE_COMMIT);
        let mut watch = Self {
            // Snapshots need the history, whatever is checked.
            checker: Checker::new(of_partition, &logs).keeping_ledger(),
            logs,
            awaits_commit: selection.contains(LEADER_BEFORE_COMMIT),
            reported: 0,
            quorums: Quorums::default(),
            checks_applied: selection.contains(APPLIED_STATE),
            applying: Set::new(),
            electable: selection.contains(ELECTABLE).then(Electable::default),
            kinds_with_epochs: Vec::new(),
            compared: None,
            with_old_hw: NodeSet::EMPTY,
            has_reconfigured: false,
        };
        for node in Id::all(simulator.nodes) {
            watch.look(simulator, world, node, findings);
            watch.end_step(simulator, findings);
        }
        watch.look_at_controller(simulator, world);
        watch.check_replicas(findings);
        watch
    }

    pub fn ledger(&self) -> &Ledger {
        self.checker.ledger()
    }

    #[inline]
    pub fn logs(&self) -> &Logs {
        &self.logs
    }

    #[inline]
    pub fn observe(&mut self, event: Event, findings: &mut Findings) {
        self.checker.observe(event, &self.logs, findings);
    }

    /// Reads a node's view after a step, and updates the logs.
    fn look(&mut self, simulator: Simulator<'_>, world: &World, id: Id, findings: &mut Findings) {
        let Self { logs, checker, with_old_hw, .. } = self;
        let (node, mut log, is_up) =
            (id.into(), log_of(simulator, world, id), !world.shared.down.contains(&id));
        let before = logs.of(node);
        if log.extras.is_some()
            && let Some(evidence) =
                snapshots::restore(id, &mut log, before, checker.ledger().history())
        {
            checker.report(PropertyId::CommittedPrefixAgreement, evidence, findings);
        }
        if !is_up {
            // The view of a node that is down comes from a trial restart, which must not commit anything.
            log.committed = log.committed.min(logs.high_watermark());
            log.claimed = log.committed;
        }
        if simulator.refuses_below_minimum
            && let Some(evidence) = replicas::appended_below_minimum(id, before, &log)
        {
            checker.report(PropertyId::MinInsyncAdmission, evidence, findings);
        }
        if !simulator.checks(Part::FollowerHw) && log.epoch > before.epoch {
            with_old_hw.insert(node);
        }
        let may_fall = log.committed != before.committed
            && with_old_hw.remove(node)
            && !log.leads
            && log.has_prefix_of(before, before.committed.entries());
        if log.extras.is_none() && !logs.has_voters {
            logs.update(node, log, is_up);
        } else {
            self.update_with_extras(id, log, is_up, findings);
        }
        if may_fall {
            // To the ledger, this event means only that the node has forgotten its HW.
            self.observe(Event::Crashed { node, lost_unfsynced: true }, findings);
        }
    }

    /// Updates the logs from a view that may have applied state or voters.
    fn update_with_extras(&mut self, id: Id, log: LogView, is_up: bool, findings: &mut Findings) {
        let (Self { logs, checker, quorums, applying, .. }, node) = (&mut *self, id.into());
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
        let (members, committed, revision) =
            (before.members(), logs.high_watermark(), logs.revision());
        logs.has_voters |= log.members().is_some();
        logs.update(node, log, is_up);
        if logs.has_voters
            && logs.revision() != revision
            && let Some(evidence) = quorums.check(logs, node, members, committed.entries())
        {
            checker.report(PropertyId::MinInsyncAdmission, evidence, findings);
        }
        self.has_reconfigured |= has_reconfigured;
    }

    fn look_at_controller(&mut self, simulator: Simulator<'_>, world: &World) {
        if self.electable.as_mut().is_some_and(|it| it.ask(simulator, world)) {
            self.compared = None;
        }
    }

    /// The epoch of a delivered message, if a node of a later epoch must ignore it.
    #[inline]
    fn epoch_of(&mut self, simulator: Simulator<'_>, message: &MessageName) -> Option<u64> {
        let log = simulator.log?;
        let epoch = (log.epoch_of)(message)?;
        if log.is_zero_ambiguous && !self.kinds_with_epochs.contains(&message.kind()) {
            self.kinds_with_epochs.push((epoch > 0).then(|| message.kind())?);
        }
        Some(epoch)
    }

    /// Checks that the ISR and the electable nodes have the committed entries.
    #[inline]
    fn check_replicas(&mut self, findings: &mut Findings) {
        let Self { logs, checker, electable, compared, .. } = self;
        if std::mem::replace(compared, logs.revision()) == logs.revision() {
            return;
        }
        // A leader cannot know that a member has lost an entry in a crash.
        let has_had = |node, offset, entry| logs.has_had(node, offset, entry);
        if let Some(evidence) = replicas::lacking(
            logs,
            checker.ledger().history(),
            logs.isr(),
            has_had,
            replicas::IN_ISR,
        ) {
            checker.report(PropertyId::CommittedPrefixAgreement, evidence, findings);
        }
        let (Some(known), history) = (&*electable, checker.ledger().history()) else { return };
        findings.tested[ELECTABLE.index()] +=
            u64::from(!history.is_empty() && !known.nodes().is_empty());
        if let Some(evidence) = known.lacking(logs, history) {
            *electable = None;
            findings.violations.push(Violation { property: ELECTABLE, evidence });
        }
    }

    /// Checks the state after a step.
    #[inline]
    fn end_step(&mut self, simulator: Simulator<'_>, findings: &mut Findings) {
        self.observe(Event::OperationEnded, findings);
        while let Some(node) = self.applying.pop_first() {
            let Some(applied) = self.logs.of(node.into()).applied() else { continue };
            let machine = simulator.state_machine.as_deref();
            let machine =
                machine.expect("`LogView::with_applied` needs `Nodes::with_state_machine`");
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

    pub fn end_recovery(&mut self, recovered: Recovered, findings: &mut Findings) {
        let Recovered { is_written, ticks, given_up, target, .. } = recovered;
        self.logs.target = target.unwrap_or(usize::MAX);
        given_up.iter().for_each(|node| _ = self.logs.exempt.insert(node.into()));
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
    pub fn has_new_commit(&self) -> bool {
        self.reported < self.logs.high_watermark().entries()
    }

    /// The next value that has been committed since the last step.
    #[inline]
    pub fn take_commit(&mut self) -> Option<Commit> {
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
    pub fn earlier(&self, Commit { value, offset }: Commit) -> Option<usize> {
        let log = &self.logs.log(self.logs.witness()?)[..offset - 1];
        log.iter().position(|&entry| value_in(entry) == Some(value)).map(|index| index + 1)
    }

    /// Checks a step that has been applied. Until `look`, the logs are those before the step.
    pub fn check(
        &mut self,
        simulator: Simulator<'_>,
        world: &World,
        step: &Step,
        effects: &Effects,
        findings: &mut Findings,
    ) {
        let id = step.node().filter(|&id| id != Id::CONTROLLER);
        let node = id.map(NodeId::from);
        let afterwards = node.and_then(|node| match *step {
            // A crash erases the HW that the node knew. Its surviving HW is known only at the restart.
            _ if step.is_crash() || effects.has_stopped || matches!(step, Step::Restart { .. }) => {
                Some(Event::Crashed { node, lost_unfsynced: true })
            }
            Step::Deliver { from, .. } => {
                let leader_epoch = epoch_of(self.epoch_of(simulator, effects.message.as_ref()?)?);
                let source = from.into();
                let packet = Packet { source, receiver: node, source_leader: source, leader_epoch };
                (!packet.has_authority(&self.logs)).then(|| {
                    self.observe(Event::PacketArrived(packet), findings);
                    Event::PacketHandled(packet)
                })
            }
            Step::Write { value, .. } => {
                let (write, refused) =
                    (write_of(value), (id?, Request::Write(value), Answer::Refused));
                // The step may append other writes.
                let is_appended = || {
                    let log = log_of(simulator, world, refused.0);
                    log.entries.iter().any(|&entry| value_in(entry) == Some(value))
                };
                (effects.answers.contains(&refused) && is_appended()).then(|| {
                    let submitted =
                        Event::WriteSubmitted { write, key: KEY, value: value_id(value), ack: ACK };
                    self.logs.serving = Some(node);
                    self.observe(submitted, findings);
                    Event::WriteRefused { write }
                })
            }
            _ => None,
        });
        if world.simulation.is_some() {
            Id::all(simulator.nodes).for_each(|id| self.look(simulator, world, id, findings));
        } else if let Some(id) = id {
            self.look(simulator, world, id, findings);
        }
        if let Some(electable) = &mut self.electable {
            electable.note(world, (step, effects), &self.logs);
        }
        if step.node() == Some(Id::CONTROLLER) {
            self.look_at_controller(simulator, world);
        }
        if let Some(event) = afterwards {
            self.observe(event, findings);
        }
        for (id, request, answer) in &effects.answers {
            self.logs.serving = (*id != Id::CONTROLLER).then(|| NodeId::from(*id));
            self.check_answer((*id).into(), *request, answer, findings);
        }
        self.logs.serving = None;
        self.end_step(simulator, findings);
        self.check_replicas(findings);
        if self.awaits_commit && self.logs.high_watermark() > Offset::ZERO {
            self.awaits_commit = false;
            findings.tested[LEADER_BEFORE_COMMIT.index()] += 1;
            if self.logs.epoch.is_none() {
                let words = "an entry is committed, but no node has led; mark the leader by `LogView::leading`, or \
                             `except` this invariant if there is none";
                findings.violations.push(Violation {
                    property: LEADER_BEFORE_COMMIT,
                    evidence: Evidence::told("no-leader", words.into()),
                });
            }
        }
    }

    fn check_answer(
        &mut self,
        node: NodeId,
        request: Request,
        answer: &Answer,
        findings: &mut Findings,
    ) {
        let read = |value: Option<Value>| {
            let (level, value) = (ReadLevel::Linearizable, value.map(value_id));
            Event::ReadServed { level, node, key: KEY, value, offset: Offset::ZERO }
        };
        match (request, answer) {
            (Request::Write(value), Answer::Done) => {
                let (offset, entry) = self.entry_of(value);
                let write = write_of(value);
                self.observe(
                    Event::WriteAnswered { write, ack: ACK, accepted: true, offset, entry },
                    findings,
                );
            }
            (_, Answer::Value(value)) => self.observe(read(*value), findings),
            (_, Answer::Log(values)) => {
                for &value in values {
                    self.observe(read(Some(value)), findings);
                }
            }
            (_, Answer::Done | Answer::Refused) => {}
        }
    }

    /// The entry of a value: the committed one, or else one in a log, or else one that would follow the history.
    fn entry_of(&self, value: Value) -> (Offset, Entry) {
        let (logs, history) = (&self.logs, self.ledger().history());
        let nodes = logs.witness().into_iter().chain(logs.serving).chain(logs.nodes().iter());
        let found = [history].into_iter().chain(nodes.map(|node| logs.log(node))).find_map(|log| {
            let index = log.iter().position(|&entry| value_in(entry) == Some(value))?;
            Some((Offset(index as u32 + 1), log[index]))
        });
        found.unwrap_or((logs.high_watermark().next(), entry(logs.leader_epoch(), Some(value))))
    }

    /// Adds this ghost state to a fingerprint. The caller must have activated `renaming`.
    pub fn identify(&self, renaming: Option<&Renaming>, words: &mut Words) {
        let with_old_hw = renaming.map_or(self.with_old_hw, |it| it.set(self.with_old_hw));
        let epoch = self.logs.epoch.map_or(0, |epoch| u64::from(epoch.0) + 1);
        words.word(
            epoch << 17 | u64::from(self.has_reconfigured) << 16 | u64::from(with_old_hw.bits()),
        );
        words.word((self.logs.lost.len() as u64) << 32 | self.reported as u64);
        let lost = self.logs.lost.iter().map(|&(node, offset, entry)| {
            digest(&(Id::new(node.index()), offset, entry.leader_epoch(), value_in(entry)))
        });
        lost.reduce(u128::wrapping_add).into_iter().for_each(|sum| words.write_u128(sum));
        if let Some(losers) = self.electable.as_ref().and_then(|it| it.digest(renaming.is_some())) {
            words.write_u128(losers);
        }
        self.logs.weak.0.keys().for_each(|offset| words.word(!u64::from(offset.0)));
        if self.logs.has_voters {
            words.write_u128(self.quorums.digest());
        }
        match renaming {
            Some(renaming) => self.checker.encode_renamed(renaming, &mut RenamingValues(words)),
            None => self.checker.encode(words),
        }
    }
}

#[inline]
fn log_of(simulator: Simulator<'_>, world: &World, node: Id) -> LogView {
    world.log(simulator, node).expect("a model with log invariants has logs").comparable(&simulator)
}

const fn write_of(value: Value) -> WriteId {
    WriteId(value.index() as u32)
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
