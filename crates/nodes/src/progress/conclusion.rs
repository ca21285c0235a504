//! Hands the result of a recovery to the checks.

use super::{Recovered, Verdict};
use crate::checks::{Checks, Goal, Goals};
use crate::claims::stress::{NodeFault, Stress, Workload};
use crate::world::setup::Setup;
use highwater_engine::vocabulary::Claim;
use highwater_invariants::{Evidence, Findings};

pub(crate) fn conclude(
    setup: &Setup,
    recovered: &Recovered,
    checks: &mut Checks,
    findings: &mut Findings,
) {
    let end = &recovered.end;
    if checks.checks_recovery()
        && let Some(goals) = checks.goals_mut()
    {
        count(goals, recovered);
    }
    let stall = recovered.stall().map(|stall| {
        let (kind, words) = stall.evidence(end.ticks, end.missing_service());
        Evidence::told(kind, words)
    });
    checks.end_recovery(setup, end, stall, recovered.unjudged(), findings);
}

/// Counts a stress once: as a test of its claims, or under its reason.
fn count(goals: &mut Goals, recovered: &Recovered) {
    match (recovered.verdict, recovered.stress) {
        (None | Some(Verdict::Violated(_)), _) | (_, Stress::None) => {}
        (Some(Verdict::NotJudged(reason)), _) => goals.reach(reason.into(), true),
        (Some(Verdict::Held), stress) => {
            goals.reach(Goal::Load, stress.tests(Claim::Load));
            goals.reach(Goal::Failover, stress.tests(Claim::Failover));
            goals.reach(Goal::Responsive, stress.tests(Claim::Responsive));
            goals.reach(Goal::EarlierRequests, stress.tests(Claim::EarlierRequests));
            if let Some(plan) = stress.plan().filter(|it| it.workload > Workload::Idle) {
                let writes = !plan.workload.only_reads();
                goals.reach(Goal::JudgedLoad, plan.workload.is_load() && writes);
                let has_slow_node = recovered.outage.has_slow_node();
                goals.reach(Goal::NotDelayed, has_slow_node && plan.workload.is_load());
                goals.reach(Goal::ServedWithLatency, plan.latency().ticks > 1);
                goals.reach(Goal::ServedInOutage, !recovered.outage.is_none());
                goals.reach(Goal::ServedOneWay, !recovered.outage.one_way().is_empty());
                for (_, fault) in recovered.outage.each() {
                    let is_link = matches!(fault, NodeFault::BrokenLink(..));
                    goals.reach(Goal::ServedDespiteLink, is_link);
                    goals.reach(Goal::ServedDespiteDeafness, fault.hears_no_replica());
                    goals.reach(Goal::ServedDespiteDisk, fault == NodeFault::HungDisk);
                }
            }
        }
    }
}
