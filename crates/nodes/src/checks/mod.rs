//! The built-in checks: the invariants of a log, linearizability, and recovery.

mod applicable;
mod commits;
mod common;
mod electable;
mod further_epochs;
mod goals;
mod hints;
mod hosted;
pub(crate) mod late_effects;
mod linearizability;
mod log_watch;
mod logs;
mod names;
mod own;
mod recovery;
mod recovery_end;
mod sightings;
mod snapshots;
pub(crate) mod summary;
mod unlogged;
mod weak;

pub(crate) use applicable::{left_out, named, properties};
pub(crate) use goals::{
    Goal, Goals, OPEN_CHANGE, counter_of, goal_bits, goals, goals_of_proofs, is_limit,
    kinds_of_tests, name_of, routinely_skipped,
};
pub(crate) use hints::{hint, on_controller};
pub(crate) use names::NodeNames;
pub(crate) use own::FREE;
pub(crate) use recovery_end::RecoveryEnd;

use crate::claims::{Part, Spec};
use crate::world::{Effects, Fence, World};
use crate::{Answer, Id, Level, MessageName, Request, Step};
use commits::Commits;
use common::{COMMON, RECOVERY};
use highwater_engine::model::Words;
use highwater_engine::panel::Notices;
use highwater_invariants::distributed::acknowledged_on_no_node;
use highwater_invariants::{
    Evidence, Findings, Ledger, Names, PropertyId, Renaming, Selection, Stamped, View, Violation,
    clone_in_place,
};
use highwater_ticks::losses;
use linearizability::Linearizability;
use log_watch::LogWatch;
use own::{COMMITTED_VALUES, LINEARIZABLE};

/// The kind of a violation that a program has found itself.
const REPORTED: &str = "reported";

/// An entry that is in no node's log. That is a violation only if it lasts until the end of recovery.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Missing {
    /// It violates `recovery`.
    Committed,
    /// It violates `acked-durability`.
    Acknowledged,
}

/// Ghost state of the built-in checks.
#[derive(Debug)]
pub(crate) struct Checks {
    log: Option<Box<LogWatch>>,
    /// `None` if linearizability is not checked, or is violated.
    clients: Option<Stamped<Linearizability>>,
    /// `None` if `committed-values` is not checked, or is violated.
    commits: Option<Commits>,
    checks_recovery: bool,
    /// False in recovery, which has most steps of a run, and delivers in one order only.
    checks_late_effects: bool,
    /// The selected invariants, without those that a program has reported as violated.
    selection: Selection,
    goals: Option<Box<Goals>>,
    /// Whether a fault has hit the controller. Only reports read it.
    pub has_hit_controller: bool,
}

clone_in_place!(Checks: copied {} cloned { log, clients, commits, checks_recovery, checks_late_effects, selection,
    goals, has_hit_controller });

impl Checks {
    pub(crate) fn new(
        spec: Spec<'_>,
        world: &World,
        selection: Selection,
        findings: &mut Findings,
    ) -> Self {
        let selection = selection.and(applicable::selection(spec));
        let log = (spec.log.is_some() && !selection.is_empty()).then(|| {
            COMMON.check(findings, |findings| {
                Box::new(LogWatch::new(spec, world, selection, findings))
            })
        });
        let clients = selection.contains(LINEARIZABLE).then(Stamped::default);
        let commits = selection.contains(COMMITTED_VALUES).then(Commits::default);
        let checks_recovery = selection.contains(RECOVERY);
        let goals = (spec.claims.counted_goals != 0)
            .then(|| Box::new(Goals::new(log.as_deref().map(LogWatch::logs))));
        let mut checks = Self {
            log,
            clients,
            commits,
            checks_recovery,
            checks_late_effects: selection.contains(PropertyId::StaleEpochRejection),
            selection,
            goals,
            has_hit_controller: false,
        };
        checks.check_commits(spec, findings);
        checks
    }

    pub(crate) fn ledger(&self) -> Option<&Ledger> {
        self.log.as_deref().map(LogWatch::ledger)
    }

    /// Reports the accepted writes that every replica has lost.
    pub(crate) fn report_losses(&self, names: &NodeNames<'_>, notices: &mut Notices) {
        let Some(log) = &self.log else { return };
        let in_words = |offset, entry| match log.unlogged.value_of(entry) {
            Some(value) => value.to_string(),
            None => format!("{} at offset {}", names.entry(entry), names.place(offset)),
        };
        losses::report_in_words(log.ledger(), &in_words, notices);
    }

    #[inline]
    pub(crate) fn goals(&self) -> Option<&Goals> {
        self.goals.as_deref()
    }

    pub(crate) fn goals_mut(&mut self) -> Option<&mut Goals> {
        self.goals.as_deref_mut()
    }

    /// The level of an open request, if that is weak and the log is checked.
    pub(crate) fn weak_level(&self, request: Request) -> Option<Level> {
        self.log.as_ref()?.weak.level(request)
    }

    /// [`Goals::take`].
    pub(crate) fn take_goals(&mut self) -> u128 {
        self.goals.as_mut().map_or(0, |it| it.take())
    }

    /// The gravest loss that a selected invariant would report, if recovery ended in this state.
    pub(crate) fn missing(&self) -> Option<Missing> {
        let (ledger, logs) = self.log.as_ref().map(|it| (it.ledger(), it.logs()))?;
        if self.selection.contains(PropertyId::AckedDurability)
            && acknowledged_on_no_node(ledger, logs).is_some()
        {
            return Some(Missing::Acknowledged);
        }
        (self.checks_recovery && ledger.has_lost_an_entry(logs)).then_some(Missing::Committed)
    }

    /// The kinds of messages whose epoch 0 counts, in a program that leaves that open. Fingerprints omit them.
    pub(crate) fn kinds_with_epochs(&self) -> &[u32] {
        self.log.as_ref().map_or(&[], |it| &it.kinds_with_epochs)
    }

    /// [`Electable::is_unheard`](electable::Electable::is_unheard).
    pub(crate) fn is_unheard_since_loss(&self, node: Id) -> bool {
        self.log.as_ref().and_then(|it| it.electable.as_ref()).is_some_and(|it| it.is_unheard(node))
    }

    /// [`Electable::set_earlier`](electable::Electable::set_earlier).
    pub(crate) fn set_outdated(&mut self, message: Option<&MessageName>) {
        if let Some(electable) = self.log.as_mut().and_then(|it| it.electable.as_mut()) {
            electable.set_earlier(message);
        }
    }

    /// [`late_effects::fence`], if the step is a delivery that is checked for them.
    #[inline]
    pub(crate) fn fence(&self, spec: Spec<'_>, step: &Step) -> Option<Fence> {
        let &Step::Deliver { to, .. } = step else { return None };
        let log = self.log.as_ref().filter(|_| self.checks_late_effects && spec.has(to))?;
        late_effects::fence(spec, to, log.logs().known_epoch(to.into()).0)
    }

    /// Checks a step that has been applied.
    pub(crate) fn check(
        &mut self,
        spec: Spec<'_>,
        world: &World,
        step: &Step,
        effects: &Effects,
        findings: &mut Findings,
    ) {
        if let Some(log) = &mut self.log {
            let goals = self.goals.as_deref_mut();
            COMMON.check(findings, |findings| {
                log.check(spec, world, (step, effects), goals, findings);
            });
        }
        self.has_hit_controller |= step.hits_controller();
        if let Some(goals) = &mut self.goals {
            goals.note(&spec, world, (step, effects), self.log.as_deref().map(LogWatch::logs));
        }
        for &(property, ref violation) in &effects.checks {
            findings.tested[property.index()] += u64::from(self.selection.contains(property));
            if let Some(words) = violation.clone()
                && self.selection.contains(property)
            {
                self.selection = self.selection.without(property);
                findings
                    .violations
                    .push(Violation { property, evidence: Evidence::told(REPORTED, words) });
            }
        }
        let request = step.request();
        match (&mut self.clients, request) {
            (Some(clients), Some((request, Some(_)))) => clients.ask_weak(request),
            (Some(clients), Some((Request::Read(read), _)))
                if !spec.claims.checks(Part::FreshReads) =>
            {
                clients.ask_stale(read);
            }
            (Some(clients), Some((request, _))) => clients.ask(request),
            _ => {}
        }
        if let (Some(commits), Some((Request::Write(value), _))) = (&mut self.commits, request) {
            commits.ask(value);
        }
        if self.log.as_ref().is_some_and(|log| log.has_new_commit()) {
            self.check_commits(spec, findings);
        }
        for (_, request, answer) in &effects.answers {
            let is_read = matches!(answer, Answer::Value(_) | Answer::Log(_));
            let is_tested = is_read && self.clients.as_ref().is_some_and(|it| it.awaits(*request));
            findings.tested[LINEARIZABLE.index()] += u64::from(is_tested);
            check(&mut self.commits, COMMITTED_VALUES, findings, |it| it.answer(*request, answer));
            check(&mut self.clients, LINEARIZABLE, findings, |it| it.answer(*request, answer));
        }
    }

    /// Checks the newly committed values, and passes their order to the linearizability check.
    #[inline]
    fn check_commits(&mut self, spec: Spec<'_>, findings: &mut Findings) {
        let Self { log: Some(log), clients, commits, .. } = self else { return };
        while let Some(commit) = log.take_commit() {
            findings.tested[COMMITTED_VALUES.index()] += u64::from(commits.is_some());
            check(commits, COMMITTED_VALUES, findings, |checker| {
                let shown = |offset| offset - usize::from(spec.declared.counts_from_zero);
                checker.commit(commits::Commit { offset: shown(commit.offset), ..commit }, || {
                    log.earlier(commit).map(shown)
                })
            });
            // Without `committed-values`, the log may repeat or invent values, so it does not define their order.
            if !spec.claims.excepts(COMMITTED_VALUES) {
                check(clients, LINEARIZABLE, findings, |it| it.commit(commit.value));
            }
        }
    }

    /// Adds the ghost state to a fingerprint. The caller must have activated `renaming`.
    pub(crate) fn identify(&self, renaming: Option<&Renaming>, words: &mut Words) {
        if let Some(log) = &self.log {
            log.identify(renaming, words);
        }
        if let Some(clients) = &self.clients {
            clients.identify(words);
        }
        if let Some(commits) = &self.commits {
            commits.identify(words);
        }
    }
}

/// Runs a check, unless its invariant is not selected or is violated already.
#[inline]
fn check<G>(
    ghost: &mut Option<G>,
    property: PropertyId,
    findings: &mut Findings,
    check: impl FnOnce(&mut G) -> Result<(), Box<Evidence>>,
) {
    if let Some(Err(evidence)) = ghost.as_mut().map(check) {
        *ghost = None;
        findings.violations.push(Violation { property, evidence: *evidence });
    }
}
