//! Hands the result of a recovery to the checks.

use super::{Recovered, Verdict};
use crate::checks::{Checks, Situation, Situations};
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
        && let Some(situations) = checks.situations_mut()
    {
        count(situations, recovered);
    }
    let stall = recovered.stall().map(|stall| {
        let (kind, words) = stall.evidence(end.ticks, end.missing_service());
        Evidence::told(kind, words)
    });
    checks.end_recovery(setup, end, stall, recovered.unjudged(), findings);
}

/// Counts a stress once: as a test of its claims, or under its reason.
fn count(situations: &mut Situations, recovered: &Recovered) {
    match (recovered.verdict, recovered.stress) {
        (None | Some(Verdict::Violated(_)), _) | (_, Stress::None) => {}
        (Some(Verdict::NotJudged(reason)), _) => situations.reach(reason.into(), true),
        (Some(Verdict::Held), stress) => {
            situations.reach(Situation::Load, stress.tests(Claim::Load));
            situations.reach(Situation::Failover, stress.tests(Claim::Failover));
            situations.reach(Situation::Responsive, stress.tests(Claim::Responsive));
            situations.reach(Situation::EarlierRequests, stress.tests(Claim::EarlierRequests));
            if let Some(case) = stress.case().filter(|it| it.workload > Workload::Idle) {
                let writes = !case.workload.only_reads();
                situations.reach(Situation::JudgedLoad, case.workload.is_load() && writes);
                let has_slow_node = recovered.outage.has_slow_node();
                situations.reach(Situation::NotDelayed, has_slow_node && case.workload.is_load());
                situations.reach(Situation::ServedWithLatency, case.latency().ticks > 1);
                situations.reach(Situation::ServedInOutage, !recovered.outage.is_none());
                situations.reach(Situation::ServedOneWay, !recovered.outage.one_way().is_empty());
                for (_, fault) in recovered.outage.each() {
                    let is_link = matches!(fault, NodeFault::BrokenLink(..));
                    situations.reach(Situation::ServedDespiteLink, is_link);
                    situations.reach(Situation::ServedDespiteDeafness, fault.hears_no_replica());
                    situations.reach(Situation::ServedDespiteDisk, fault == NodeFault::HungDisk);
                }
            }
        }
    }
}
