//! Hints in reports, for violations that a correct protocol also shows if its model lacks a declaration.

use crate::log_view::value_in;
use crate::setup::{Part, Setup};
use crate::{Fault, Id};
use highwater_engine::recoveries::STORM;
use highwater_invariants::{Evidence, Fact};

const OWN_EPOCHS: &str = "If a new leader stores entries under its own epoch, as in Paxos, declare \
    `.except(\"epoch-order\", reason)`; entries are then compared by their values.";

const NO_CATCH_UP: &str = "If a node keeps no log, give it `LogView::none()`. If replicas need not catch up, declare \
    `.except(\"catch-up\", reason)`.";

const RECOVERING: &str = "If a restarted node needs its peers to recover, let `Node::is_recovering` say so; it then \
    counts against the limit of crashes.";

const FALLING_HW: &str = "If a follower may learn a lower HW from a new leader, as in Kafka, declare \
    `.except(\"follower-hw\", reason)`.";

const ANY_EPOCH: &str = "If the controller may act on this message in any epoch, as on a registration, give the message \
    no epoch.";

/// The sentence that follows the evidence, if there is one.
pub(crate) fn hint(setup: &Setup, evidence: &Evidence) -> Option<&'static str> {
    let entries = evidence.facts().iter().filter_map(|(_, fact)| match *fact {
        Fact::Entry(entry) => entry,
        _ => None,
    });
    let differ_only_in_epoch = match entries.collect::<Vec<_>>()[..] {
        [one, other] => one != other && value_in(one).is_some() && value_in(one) == value_in(other),
        _ => false,
    };
    let limits_crashes = (1..setup.nodes).contains(&setup.faults.most(Fault::Crash, setup.nodes));
    match evidence.kind() {
        STORM if setup.hosted.is_some() => {
            Some("If so many are correct, raise the model's `recovery_budget`.")
        }
        STORM => Some("If so many are correct, declare `.with_recovery_budget(steps, messages)`."),
        "epoch-decreased-in-log" => Some(OWN_EPOCHS),
        _ if differ_only_in_epoch => Some(OWN_EPOCHS),
        "applied-hw-decreased" if setup.controller.is_some() && setup.checks(Part::FollowerHw) => {
            Some(FALLING_HW)
        }
        "stale-epoch-obeyed"
            if evidence.facts().contains(&("receiver", Fact::Node(Id::CONTROLLER.into()))) =>
        {
            Some(ANY_EPOCH)
        }
        "logs-stay-different" | "replica-stays-out" => Some(NO_CATCH_UP),
        "no-write-accepted" | "no-live-leader" | "committed-entry-lost" if limits_crashes => {
            Some(RECOVERING)
        }
        _ => None,
    }
}
