//! The guarantees that a model could claim, and does not.

use super::{Risk, Topic, limits, undeclared};
use crate::Fault;
use crate::interface::call::Call;
use crate::world::Simulator;
use crate::world::setup::Part;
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
    is_open: fn(Simulator<'_>) -> bool,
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
        is_open: |it| can_delay(it) && it.latency.is_none() && it.hosts() > 1,
    },
    Claim {
        subject: "broken links, hung disks",
        verb: "claim",
        call: Call::SURVIVING_GRAY_FAILURES,
        risk: Risk::Medium,
        listing: Listing::Alone,
        is_of_safety: false,
        is_open: |it| it.is_responsive && !it.survives_gray_failures && it.nodes > 1,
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
        is_open: |it| lacks_progress(it) && !it.serves_under_load,
    },
    Claim {
        subject: "failover",
        verb: "claim",
        call: Call::FAILING_OVER,
        risk: Risk::Medium,
        listing: Listing::Joined,
        is_of_safety: false,
        is_open: |it| lacks_progress(it) && !it.fails_over && it.nodes > 1,
    },
    Claim {
        subject: "earlier requests",
        verb: "claim",
        call: Call::ANSWERING_EVERY_REQUEST,
        risk: Risk::Low,
        listing: Listing::Joined,
        is_of_safety: false,
        is_open: |it| it.is_responsive && !it.answers_every_request,
    },
    Claim {
        subject: "one-way faults",
        verb: "claim",
        call: Call::SURVIVING_ONE_WAY_FAULTS,
        risk: Risk::Low,
        listing: Listing::Joined,
        is_of_safety: false,
        is_open: |it| {
            it.is_responsive
                && !it.survives_one_way_faults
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
        is_open: |it| can_delay(it) && !it.survives_slow_followers && it.nodes > 1,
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
        is_open: |it| has_controlled_log(it) && !it.refuses_below_minimum,
    },
];

fn lacks_progress(simulator: Simulator<'_>) -> bool {
    simulator.has_writes && !simulator.is_responsive
}

fn can_delay(simulator: Simulator<'_>) -> bool {
    simulator.is_responsive && simulator.factories.simulation.is_none()
}

fn has_controlled_log(simulator: Simulator<'_>) -> bool {
    simulator.log.is_some() && simulator.controller.is_some()
}

/// Whether a controller shows its assignment, and the model has neither declared nor excepted the further epochs.
fn may_have_further_epochs(simulator: Simulator<'_>) -> bool {
    simulator.assignment.is_some()
        && simulator.declares_fencing.is_none()
        && !simulator.excepts(PropertyId::StaleEpochRejection)
        && (simulator.checks(Part::ControllerEpoch) || simulator.checks(Part::BrokerEpochs))
}

impl Claim {
    fn remedy(&self, simulator: Simulator<'_>) -> String {
        simulator.translated(format!("{} {}", self.verb, self.call))
    }
}

fn open(simulator: Simulator<'_>) -> impl Iterator<Item = &'static Claim> {
    CLAIMS.iter().filter(move |claim| (claim.is_open)(simulator))
}

/// Load and failover, which are parts of progress, share a gap.
pub(super) fn gaps(simulator: Simulator<'_>, is_search: bool) -> Vec<(Risk, Gap)> {
    let is_shared = |it: &&Claim| it.listing == Listing::Joined && it.risk == Risk::Medium;
    let open = open(simulator).filter(|it| is_search || it.is_of_safety);
    let (shared, alone): (Vec<_>, Vec<_>) = open.partition(is_shared);
    let gap = |risk, listing: &Listing, (subject, remedy): Topic| {
        let topic = match listing {
            Listing::Alone if is_search => Some((subject.clone(), remedy.clone())),
            Listing::Joined => joined_topic(simulator),
            Listing::Alone | Listing::Never => None,
        };
        (risk, Gap { topic, ..undeclared(&simulator, &subject, remedy) })
    };
    let shared = together(simulator, shared.iter().map(|it| (it.subject, it.call.0)).collect());
    let alone =
        alone.iter().map(|it| gap(it.risk, &it.listing, (it.subject.into(), it.remedy(simulator))));
    alone.chain(shared.map(|it| gap(Risk::Medium, &Listing::Joined, it))).collect()
}

/// One topic for these subjects and their calls, if there are any.
fn together(simulator: Simulator<'_>, claims: Vec<(&str, &str)>) -> Option<Topic> {
    let (subjects, calls): (Vec<_>, Vec<_>) = claims.into_iter().unzip();
    let remedy = simulator.translated(format!("claim {}", calls.join(", ")));
    (!subjects.is_empty()).then(|| (subjects.join(", "), remedy))
}

/// The one topic of all [joined](Listing::Joined) claims.
pub(super) fn joined_topic(simulator: Simulator<'_>) -> Option<Topic> {
    let joined = open(simulator).filter(|it| it.listing == Listing::Joined);
    let mut joined: Vec<_> = joined.map(|it| (it.subject, it.call.0)).collect();
    // Models declare these two faults as claims.
    let faults = simulator.faults;
    let has_limits = simulator.log.is_some() && !limits::of_losses(simulator).is_empty();
    if has_limits && !faults.has(Fault::LossesInTurn) {
        joined.push(("losses in turn", Call::LOSSES_IN_TURN.0));
    }
    if simulator.drift().is_some() && !faults.has(Fault::ClockReset) {
        joined.push(("clock resets", Call::CLOCK_RESET.0));
    }
    together(simulator, joined)
}
