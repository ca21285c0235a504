//! The built-in checks: the invariants of a log, linearizability, and recovery.

mod linearizability;
mod log_watch;
mod logs;
mod stated;

pub(crate) use stated::{FREE, Spelling, named, not_applicable, properties};

use crate::recovery::Recovered;
use crate::world::{Effects, Simulator, World};
use crate::{Answer, Request, Step};
use highwater_engine::model::Words;
use highwater_invariants::{
    Event, Evidence, Findings, Ledger, PropertyId, Renaming, Selection, Stamped, Violation,
    clone_in_place,
};
use linearizability::Linearizability;
use log_watch::LogWatch;
use stated::{LINEARIZABLE, RECOVERY};

/// Ghost state of the built-in checks.
#[derive(Debug)]
pub(crate) struct Checks {
    log: Option<Box<LogWatch>>,
    /// `None` if linearizability is not checked, or is violated.
    clients: Option<Stamped<Linearizability>>,
    checks_recovery: bool,
}

clone_in_place!(Checks: copied {} cloned { log, clients, checks_recovery });

impl Checks {
    pub fn new(
        simulator: Simulator<'_>,
        world: &World,
        selection: Selection,
        findings: &mut Findings,
    ) -> Self {
        let selection = selection.and(stated::selection(&simulator));
        let of_log = selection.without(LINEARIZABLE);
        let log = (simulator.log.is_some() && !of_log.is_empty()).then(|| {
            restated(findings, |findings| {
                Box::new(LogWatch::new(simulator, world, of_log, findings))
            })
        });
        let clients = selection.contains(LINEARIZABLE).then(Stamped::default);
        Self { log, clients, checks_recovery: selection.contains(RECOVERY) }
    }

    pub fn ledger(&self) -> Option<&Ledger> {
        self.log.as_deref().map(LogWatch::ledger)
    }

    /// Checks a step that has been applied.
    pub fn check(
        &mut self,
        simulator: Simulator<'_>,
        world: &World,
        step: &Step,
        effects: &Effects,
        findings: &mut Findings,
    ) {
        if let Some(log) = &mut self.log {
            restated(findings, |findings| log.check(simulator, world, step, effects, findings));
        }
        let Some(clients) = &mut self.clients else { return };
        match *step {
            Step::Write { value, .. } => clients.ask(Request::Write(value)),
            Step::Read { read, .. } => clients.ask(Request::Read(read)),
            _ => {}
        }
        let checked = effects.answers.iter().try_for_each(|(_, request, answer)| {
            let is_read = matches!(answer, Answer::Value(_) | Answer::Log(_));
            findings.tested[LINEARIZABLE.index()] += u64::from(is_read);
            clients.answer(*request, answer)
        });
        if let Err(evidence) = checked {
            self.clients = None;
            findings.violations.push(Violation { property: LINEARIZABLE, evidence: *evidence });
        }
    }

    pub fn begin_recovery(&mut self, findings: &mut Findings) {
        if let Some(log) = &mut self.log {
            log.observe(Event::RecoveryStarted, findings);
        }
    }

    pub fn end_recovery(&mut self, recovered: Recovered, findings: &mut Findings) {
        let Recovered { is_read, is_written, ticks } = recovered;
        let missing = |request: &str, hint: &str| {
            let kind = if is_written { "no-read-answered" } else { "no-write-accepted" };
            let words = format!("{ticks} ticks after faults stopped no {request}{hint}");
            Violation { property: RECOVERY, evidence: Evidence::told(kind, words) }
        };
        let before = findings.violations.len();
        if let Some(log) = &mut self.log {
            let ended = Event::RecoveryEnded { write_accepted: is_written, ticks };
            restated(findings, |findings| log.observe(ended, findings));
        } else if self.checks_recovery {
            findings.tested[RECOVERY.index()] += 1;
            findings
                .violations
                .extend((!is_written).then(|| missing("write has been accepted", "")));
        }
        let is_violated = findings.violations[before..].iter().any(|it| it.property == RECOVERY);
        if self.checks_recovery && is_written && !is_read && !is_violated {
            let hint = "; if the protocol has no reads, call `without_reads`";
            findings.violations.push(missing("read has been answered", hint));
        }
    }

    /// Writes the identity; `renaming` must be in force.
    pub fn identify(&self, renaming: Option<&Renaming>, words: &mut Words) {
        if let Some(log) = &self.log {
            log.identify(renaming, words);
        }
        if let Some(clients) = &self.clients {
            clients.identify(words);
        }
    }
}

/// Runs checks of a partition, and gives their violations the statements for nodes.
#[inline]
fn restated<T>(findings: &mut Findings, check: impl FnOnce(&mut Findings) -> T) -> T {
    let before = findings.violations.len();
    let result = check(findings);
    for Violation { property, .. } in &mut findings.violations[before..] {
        *property = named(PropertyId::name(property)).unwrap_or(*property);
    }
    result
}
