//! The checks of a recovery. They take no steps, and only see how far the cluster has come.

use super::Checks;
use super::common::{COMMON, RECOVERY};
use super::log_watch::LogWatch;
use super::recovery_end::RecoveryEnd;
use crate::claims::Reason;
use crate::interface::call::Call;
use crate::world::setup::Setup;
use highwater_engine::vocabulary::STORM;
use highwater_invariants::{Event, Evidence, Findings, Violation};

impl Checks {
    /// Whether the invariant `recovery` is checked. A claim is a part of it.
    pub(crate) const fn checks_recovery(&self) -> bool {
        self.checks_recovery
    }

    pub(crate) fn begin_recovery(&mut self, findings: &mut Findings) {
        self.checks_late_effects = false;
        if let Some(goals) = &mut self.goals {
            goals.is_over = true;
        }
        if let Some(log) = &mut self.log {
            COMMON.check(findings, |findings| log.observe(Event::RecoveryStarted, findings));
        }
    }

    pub(crate) fn report_storm(&self, words: String, findings: &mut Findings) {
        if self.checks_recovery && findings.violations.iter().all(|it| it.property != RECOVERY) {
            let evidence = Evidence::told(STORM, words);
            findings.tested[RECOVERY.index()] += 1;
            findings.violations.push(Violation { property: RECOVERY, evidence });
        }
    }

    /// A recovery that ends at a limit has most likely stalled, so its search must not be clean.
    pub(crate) fn give_up_recovery(&self, findings: &mut Findings) {
        if self.checks_recovery {
            findings.undecided = findings.undecided.with(RECOVERY);
        }
    }

    /// `stall` is the evidence against a claim that has failed, and `unjudged` the reason why one was not judged.
    pub(crate) fn end_recovery(
        &mut self,
        setup: &Setup,
        end: &RecoveryEnd,
        stall: Option<Evidence>,
        unjudged: Option<Reason>,
        findings: &mut Findings,
    ) {
        let RecoveryEnd { is_read, is_written, ticks, stuck, .. } = *end;
        let is_exempt =
            end.is_beyond_limits && self.log.as_ref().is_some_and(|log| log.has_reconfigured);
        if let Some(goals) = &mut self.goals {
            goals.end(end, is_exempt);
        }
        if unjudged == Some(Reason::SuspectedStall) {
            self.give_up_recovery(findings);
        }
        let before = findings.violations.len();
        let tested = findings.tested[RECOVERY.index()];
        // It has recovered before its load, in the middle of which nothing has to be settled.
        if unjudged == Some(Reason::IdleTimer) {
            findings.tested[RECOVERY.index()] += u64::from(self.checks_recovery);
            return;
        }
        // A failed claim ends recovery early, so the last copy of an entry may still be in flight.
        if let Some(log) = &mut self.log
            && (stall.is_none() || is_exempt)
        {
            COMMON.check(findings, |findings| log.end_recovery(end, findings));
        }
        findings.tested[RECOVERY.index()] = tested + u64::from(self.checks_recovery && !is_exempt);
        let violation = findings.violations[before..].iter().position(|it| it.property == RECOVERY);
        if let Some(index) = violation.map(|index| before + index) {
            // Too few intact voters excuse a stall, but no loss.
            let has_lost = |log: &LogWatch| log.ledger().has_lost_an_entry(log.logs());
            if is_exempt && !self.log.as_deref().is_some_and(has_lost) {
                findings.violations.remove(index);
            }
            return;
        }
        let request = end.missing_service();
        let evidence = match stall {
            _ if is_exempt || !self.checks_recovery => return,
            Some(evidence) => evidence,
            None if !is_written => Evidence::told(
                "no-write-accepted",
                format!("{ticks} ticks after faults stopped no {request}"),
            ),
            None if !is_read => Evidence::told(
                "no-read-answered",
                format!(
                    "{ticks} ticks after faults stopped no {request}; if the protocol has no reads, {}",
                    setup.spelled(Call::WITHOUT_READS)
                ),
            ),
            None if stuck.is_empty() => return,
            None => Evidence::told(
                "node-never-recovers",
                format!(
                    "{ticks} ticks after faults stopped, {stuck:?} is still recovering, or keeps stopping with an intact disk"
                ),
            ),
        };
        findings.violations.push(Violation { property: RECOVERY, evidence });
    }
}
