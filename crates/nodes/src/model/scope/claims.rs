//! The guarantees that a model could claim, and does not.

use super::{Risk, Topic, limits, undeclared};
use crate::Fault;
use crate::claims::{Part, Spec};
use crate::interface::call::Call;
use highwater_engine::result::Gap;
use highwater_invariants::PropertyId;

struct Claim {
    subject: &'static str,
    /// The words before the call in the remedy.
    verb: &'static str,
    call: Call,
    risk: Risk,
    listing: Listing,
    /// Whether it is about safety, so that an exploration checks it too.
    is_of_safety: bool,
    /// Whether a model could make this claim, and does not.
    is_open: fn(Spec<'_>) -> bool,
}

/// How the field `not_applicable` lists a claim.
#[derive(PartialEq, Eq)]
enum Listing {
    Alone,
    /// In one topic with all others of this kind.
    Joined,
    Never,
}

const CLAIMS: [Claim; 11] = [
    Claim {
        subject: "latency",
        verb: "each healthy message takes one tick; state",
        call: Call::LATENCY,
        risk: Risk::Medium,
        listing: Listing::Alone,
        is_of_safety: false,
        is_open: |it| can_delay(it) && it.claims.latency.is_none() && it.hosts() > 1,
    },
    Claim {
        subject: "broken links, hung disks",
        verb: "claim",
        call: Call::SURVIVING_GRAY_FAILURES,
        risk: Risk::Medium,
        listing: Listing::Alone,
        is_of_safety: false,
        is_open: |it| it.claims.is_responsive && !it.claims.survives_gray_failures && it.nodes > 1,
    },
    Claim {
        subject: "controller and broker epochs",
        verb: "if there are any, declare them by",
        call: Call::WITH_FENCING,
        risk: Risk::Medium,
        listing: Listing::Alone,
        is_of_safety: true,
        is_open: may_have_further_epochs,
    },
    Claim {
        subject: "progress",
        verb: "claim",
        call: Call::RESPONSIVE,
        risk: Risk::High,
        listing: Listing::Alone,
        is_of_safety: false,
        is_open: lacks_progress,
    },
    Claim {
        subject: "load",
        verb: "claim",
        call: Call::SERVING_UNDER_LOAD,
        risk: Risk::Medium,
        listing: Listing::Joined,
        is_of_safety: false,
        is_open: |it| lacks_progress(it) && !it.claims.serves_under_load,
    },
    Claim {
        subject: "failover",
        verb: "claim",
        call: Call::FAILING_OVER,
        risk: Risk::Medium,
        listing: Listing::Joined,
        is_of_safety: false,
        is_open: |it| lacks_progress(it) && !it.claims.fails_over && it.nodes > 1,
    },
    Claim {
        subject: "earlier requests",
        verb: "claim",
        call: Call::ANSWERING_EVERY_REQUEST,
        risk: Risk::Low,
        listing: Listing::Joined,
        is_of_safety: false,
        is_open: |it| it.claims.is_responsive && !it.claims.answers_every_request,
    },
    Claim {
        subject: "one-way faults",
        verb: "claim",
        call: Call::SURVIVING_ONE_WAY_FAULTS,
        risk: Risk::Low,
        listing: Listing::Joined,
        is_of_safety: false,
        is_open: |it| {
            it.claims.is_responsive
                && !it.claims.survives_one_way_faults
                && it.faults.has(Fault::Cut)
                && it.nodes > 1
        },
    },
    Claim {
        subject: "slow followers",
        verb: "claim",
        call: Call::SURVIVING_SLOW_FOLLOWERS,
        risk: Risk::Low,
        listing: Listing::Joined,
        is_of_safety: false,
        is_open: |it| can_delay(it) && !it.claims.survives_slow_followers && it.nodes > 1,
    },
    Claim {
        subject: "whom the controller may elect",
        verb: "show it by",
        call: Call::ELECTABLE,
        risk: Risk::Medium,
        listing: Listing::Never,
        is_of_safety: true,
        is_open: |it| has_controlled_log(it) && it.electable.is_none(),
    },
    Claim {
        subject: "appends below min.insync",
        verb: "claim",
        call: Call::REFUSING_BELOW_MIN_INSYNC,
        risk: Risk::Low,
        listing: Listing::Never,
        is_of_safety: true,
        is_open: |it| has_controlled_log(it) && !it.claims.refuses_below_minimum,
    },
];

fn lacks_progress(spec: Spec<'_>) -> bool {
    spec.has_writes && !spec.claims.is_responsive
}

fn can_delay(spec: Spec<'_>) -> bool {
    spec.claims.is_responsive && spec.simulator.factories.simulation.is_none()
}

fn has_controlled_log(spec: Spec<'_>) -> bool {
    spec.log.is_some() && spec.controller.is_some()
}

/// Whether a controller shows its assignment, and the model has neither declared nor excepted the further epochs.
fn may_have_further_epochs(spec: Spec<'_>) -> bool {
    spec.assignment.is_some()
        && spec.claims.declares_fencing.is_none()
        && !spec.claims.excepts(PropertyId::StaleEpochRejection)
        && (spec.claims.checks(Part::ControllerEpoch) || spec.claims.checks(Part::BrokerEpochs))
}

impl Claim {
    fn remedy(&self, spec: Spec<'_>) -> String {
        format!("{} {}", self.verb, spec.spelled(self.call))
    }
}

fn open(spec: Spec<'_>) -> impl Iterator<Item = &'static Claim> {
    CLAIMS.iter().filter(move |claim| (claim.is_open)(spec))
}

/// Load and failover, which are parts of progress, share a gap.
pub(super) fn gaps(spec: Spec<'_>, is_search: bool) -> Vec<(Risk, Gap)> {
    let is_shared = |it: &&Claim| it.listing == Listing::Joined && it.risk == Risk::Medium;
    let open = open(spec).filter(|it| is_search || it.is_of_safety);
    let (shared, alone): (Vec<_>, Vec<_>) = open.partition(is_shared);
    let gap = |risk, listing: &Listing, (subject, remedy): Topic| {
        let topic = match listing {
            Listing::Alone if is_search => Some((subject.clone(), remedy.clone())),
            Listing::Joined => joined_topic(spec),
            Listing::Alone | Listing::Never => None,
        };
        (risk, Gap { topic, ..undeclared(spec, &subject, remedy) })
    };
    let shared = together(spec, shared.iter().map(|it| (it.subject, it.call)).collect());
    let alone =
        alone.iter().map(|it| gap(it.risk, &it.listing, (it.subject.into(), it.remedy(spec))));
    alone.chain(shared.map(|it| gap(Risk::Medium, &Listing::Joined, it))).collect()
}

/// One topic for these subjects and their calls, if there are any.
fn together(spec: Spec<'_>, claims: Vec<(&str, Call)>) -> Option<Topic> {
    let (subjects, calls): (Vec<_>, Vec<_>) =
        claims.into_iter().map(|(subject, call)| (subject, spec.spelled(call))).unzip();
    let remedy = format!("claim {}", calls.join(", "));
    (!subjects.is_empty()).then(|| (subjects.join(", "), remedy))
}

/// The one topic of all [joined](Listing::Joined) claims.
pub(super) fn joined_topic(spec: Spec<'_>) -> Option<Topic> {
    let joined = open(spec).filter(|it| it.listing == Listing::Joined);
    let mut joined: Vec<_> = joined.map(|it| (it.subject, it.call)).collect();
    // Models declare these two faults as claims.
    let faults = spec.faults;
    let has_limits = spec.log.is_some() && !limits::of_losses(spec).is_empty();
    if has_limits && !faults.has(Fault::LossesInTurn) {
        joined.push(("losses in turn", Call::LOSSES_IN_TURN));
    }
    if spec.simulator.drift().is_some() && !faults.has(Fault::ClockReset) {
        joined.push(("clock resets", Call::CLOCK_RESET));
    }
    together(spec, joined)
}
