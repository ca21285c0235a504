//! The losses that real brokers have shown, and that the model lacks: it has no late messages and no operator.
//!
//! Each is a section of `docs/reference/kafka-losses.md`. Releases before 4.0 were not tested, so they are not excused.

use crate::analysis::failures::Failure::{
    self, AllPowerLoss, Crash, CutOff, DiskLoss, Lag, PowerLoss, RackCutOff, Stop,
};
use crate::analysis::failures::{Failures, Harm};
use crate::analysis::remedy::{Change, Remedy};
use crate::analysis::situation::{Observed, Situation};
use highwater_kafka::apache::Replicas;
use std::collections::BTreeSet;

/// A bug of Kafka that loses an acknowledged record.
pub(crate) struct KnownLoss {
    /// The name of its scenario.
    pub(crate) name: &'static str,
    pub(crate) cause: &'static str,
    /// Its mildest sets of further failures; none if the settings rule it out.
    needs: fn(&Case) -> Vec<Failures>,
}

pub(crate) const KNOWN_LOSSES: [KnownLoss; 6] = [
    KnownLoss {
        name: "moved-replica",
        cause: "a replica that a reassignment has removed deletes its log, and stays eligible to lead",
        needs: moved_replica,
    },
    KnownLoss {
        name: "forgotten-expansion",
        cause: "if the leader's metadata is late, a follower can rejoin the ISR without a record",
        needs: forgotten_expansion,
    },
    KnownLoss {
        name: "late-request",
        cause: "if the leader's request is late, a follower can rejoin the ISR without a record",
        needs: late_request,
    },
    KnownLoss {
        name: "raised-minimum",
        cause: "a follower that left the ISR as min.insync.replicas was raised can be eligible without a record",
        needs: raised_minimum,
    },
    KnownLoss {
        name: "unregistered-fetch",
        cause: "a follower that restarts twice can rejoin the ISR after it has lost a record",
        needs: unregistered_fetch,
    },
    KnownLoss {
        name: "leader-again",
        cause: "a leader that learns late of two elections can count a copy that was truncated",
        needs: leader_again,
    },
];

/// A known loss, and failures that suffice for it in some partition.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Exposure {
    pub(crate) name: &'static str,
    pub(crate) failures: Failures,
}

impl Remedy {
    /// The known losses that can hit a partition during or after these changes, apart from the accepted ones.
    pub(crate) fn exposures(&self, situation: &Situation, accepted: &[String]) -> Vec<Exposure> {
        let raises = self.0.iter().any(|it| matches!(it, Change::MinInsyncReplicas(_)));
        let case = Case {
            situation: self.applied_to(situation).for_harm(Harm::Loss),
            raised_from: raises.then(|| situation.settings.min_isr()),
        };
        let counted = KNOWN_LOSSES.iter().filter(|loss| !accepted.iter().any(|it| it == loss.name));
        let of_loss = |&KnownLoss { name, needs, .. }| {
            needs(&case).into_iter().map(move |failures| Exposure { name, failures })
        };
        counted.flat_map(of_loss).collect()
    }
}

/// The names of the losses that these failures, or fewer or milder ones, suffice for.
pub(crate) fn names_within(
    exposures: impl IntoIterator<Item = Exposure>,
    failures: Failures,
) -> BTreeSet<&'static str> {
    let within = exposures.into_iter().filter(|it| it.failures.is_within(failures));
    within.map(|it| it.name).collect()
}

struct Case {
    situation: Situation,
    /// The former `min.insync.replicas`, if a remedy raises it.
    raised_from: Option<u8>,
}

impl Case {
    /// Whether a write can be acknowledged without some replica.
    fn spares_replica(&self) -> bool {
        self.situation.settings.min_isr() < self.situation.settings.replication_factor
    }

    fn is_leader_stopping(&self) -> bool {
        self.situation.observed.leader.is_some_and(|it| self.situation.stopping.contains(it))
    }

    /// These failures, after one that takes a follower out of the ISR, unless one is out anyway.
    fn after_lag(&self, failures: &[Failure]) -> Failures {
        let is_whole = !self.situation.is_degraded() && self.situation.stopping.is_empty();
        failures.iter().copied().chain(is_whole.then_some(Lag)).collect()
    }

    /// The failures that fence so many brokers: one by one, or at once.
    fn fencing(&self, count: u8) -> Vec<Failures> {
        let fits_rack = self.situation.racks.iter().any(|rack| rack.len() >= count);
        let at_once = Failures::NONE.with(if fits_rack { RackCutOff } else { AllPowerLoss });
        [Stop.times(count)].into_iter().chain((count > 1).then_some(at_once)).collect()
    }
}

/// Counts once the description shows the first move. With any two moves, any one stop would lose the partition.
fn moved_replica(case: &Case) -> Vec<Failures> {
    let Observed { elr, adding, has_removed_eligible, .. } = case.situation.observed;
    if !has_removed_eligible && elr.and(adding).is_empty() {
        return Vec::new();
    }
    case.fencing(case.situation.staying())
}

/// The late metadata is that of a change which the leader asked for: a shrink, or the expansion by another follower.
fn forgotten_expansion(case: &Case) -> Vec<Failures> {
    let Situation { observed, stopping, .. } = case.situation;
    let missing = case.situation.missing();
    let has_lagged = |out: Replicas| !out.minus(observed.adding).is_empty();
    let running = missing.minus(observed.down);
    let needs = if case.is_leader_stopping() && (has_lagged(running) || running.len() > 1) {
        Failures::NONE
    } else if has_lagged(missing) || missing.or(stopping).len() > 1 {
        Stop.times(1)
    } else {
        Stop.times(1).with(Lag)
    };
    Vec::from_iter(case.spares_replica().then_some(needs))
}

fn late_request(case: &Case) -> Vec<Failures> {
    Vec::from_iter(case.spares_replica().then(|| case.after_lag(&[CutOff, Stop])))
}

/// Counts for a remedy that raises the minimum, and while a follower is eligible: no description shows why it is.
fn raised_minimum(case: &Case) -> Vec<Failures> {
    let Situation { settings, observed, .. } = case.situation;
    let mut needs = Vec::new();
    if observed.leader.is_some() && !observed.elr.is_empty() {
        needs.extend(case.fencing(case.situation.staying()));
    }
    if let Some(former) = case.raised_from.filter(|_| settings.has_elr()) {
        needs.extend(case.fencing(former).into_iter().map(|it| it.with(Lag)));
    }
    needs
}

/// A new disk loses the record even if it was synced.
fn unregistered_fetch(case: &Case) -> Vec<Failures> {
    let settings = case.situation.settings;
    let losing = (!settings.flushes).then_some(PowerLoss).into_iter().chain([DiskLoss]);
    let losing = losing.filter(|_| settings.replication_factor > 1);
    losing.map(|it| case.after_lag(&[Crash, it, Stop])).collect()
}

/// The preferred replica is elected and fails, and then the former leader fails. A third replica truncates in between.
fn leader_again(case: &Case) -> Vec<Failures> {
    let Situation { settings, observed, stopping, .. } = case.situation;
    let stops_preferred = observed.leader != Some(0) && observed.isr.and(stopping).contains(0);
    let planned = if stops_preferred { 1 + u8::from(case.is_leader_stopping()) } else { 0 };
    let applies = case.spares_replica() && settings.replication_factor > 2;
    Vec::from_iter(applies.then(|| Stop.times(2 - planned)))
}
