//! The wording of violations.

use super::{Change, Decision, Delivery, Sighting, Stale};
use crate::{Evidence, Fact, NodeId};

/// `None` unless the message has a stale epoch.
#[cold]
pub(super) fn obeyed(it: &Sighting, node: NodeId, delivery: &Delivery) -> Option<Evidence> {
    let [before, after] = delivery.receiver;
    let change = match it.change {
        _ if after.leader != before.leader => Some(Change::Leader),
        _ if after.isr != before.isr => Some(Change::Isr(after.isr)),
        _ if after.epoch != before.epoch => Some(Change::LeaderEpoch),
        change => change,
    };
    macro_rules! changed {
        ($cause:literal) => {
            match change {
                _ if after.log != before.log => concat!($cause, " change its log"),
                Some(Change::Leader) => concat!($cause, " change who leads"),
                Some(Change::Isr(_)) => concat!($cause, " change the ISR to {isr}"),
                _ if after.high_watermark != before.high_watermark => {
                    concat!($cause, " change its HW")
                }
                Some(Change::LeaderEpoch) | None => concat!($cause, " change its leader epoch"),
                Some(Change::Metadata) => concat!($cause, " change its metadata"),
                Some(Change::ControllerEpoch) => concat!($cause, " change its {controller_epoch}"),
                Some(Change::BrokerEpoch(_)) => {
                    concat!($cause, " change the broker epoch that it has for {changed}")
                }
            }
        };
    }
    let with_values = |evidence: Evidence, Stale { carried, known }| {
        evidence.with("known", Fact::Count(known.into())).with("epoch", Fact::Count(carried.into()))
    };
    let evidence = if let Some(stale) = it.of_controller {
        let sentence = changed!(
            "{receiver} knew of {controller_epoch} {known}, yet let a message of {controller_epoch} {epoch} from {source}"
        );
        with_values(Evidence::new("stale-controller-epoch-obeyed", sentence), stale)
    } else if let Some((broker, stale)) = it.of_broker {
        let sentence = if it.may_be_stale() {
            changed!(
                "{receiver} had shown broker epoch {known} for {broker}, but lost it, and let a message from {source} that names broker epoch {epoch}"
            )
        } else {
            changed!(
                "{receiver} knew that {broker} has broker epoch {known}, yet let a message from {source} that names broker epoch {epoch}"
            )
        };
        with_values(Evidence::new("stale-broker-epoch-obeyed", sentence), stale)
            .with("broker", Fact::Node(broker))
    } else {
        let sentence =
            changed!("{receiver} knew of {@known}, yet let a message of {@epoch} from {source}");
        Evidence::new("stale-epoch-obeyed", sentence)
            .with("known", Fact::LeaderEpoch(before.epoch))
            .with("epoch", Fact::LeaderEpoch(delivery.leader_epoch?))
    };
    let evidence =
        evidence.with("receiver", Fact::Node(node)).with("source", Fact::Node(delivery.source));
    Some(match change {
        Some(Change::Isr(isr)) => evidence.with("isr", Fact::Nodes(isr)),
        Some(Change::BrokerEpoch(broker)) => evidence.with("changed", Fact::Node(broker)),
        _ => evidence,
    })
}

const DECREASED: &str = "controller-epoch-decreased";

#[cold]
pub(super) fn decreased(node: NodeId, before: u32, after: Option<u32>) -> Evidence {
    let evidence = match after {
        Some(after) => Evidence::new(
            DECREASED,
            "{node} went back from {controller_epoch} {before} to {after}, without a restart",
        )
        .with("after", Fact::Count(after.into())),
        None => {
            Evidence::new(DECREASED, "{node} forgot {controller_epoch} {before}, without a restart")
        }
    };
    evidence.with("node", Fact::Node(node)).with("before", Fact::Count(before.into()))
}

#[cold]
pub(super) fn lost(controller: NodeId, before: u32, after: u32) -> Evidence {
    let sentence =
        "{node} had {controller_epoch} {before}, but went back to {after} when it restarted";
    Evidence::new(DECREASED, sentence)
        .with("node", Fact::Node(controller))
        .with("before", Fact::Count(before.into()))
        .with("after", Fact::Count(after.into()))
}

#[cold]
pub(super) fn ambiguous(node: NodeId, epoch: u32, [first, second]: [Decision; 2]) -> Evidence {
    let (sentence, facts) = match (first, second) {
        (Decision(_, Some(first), _), Decision(_, Some(second), _)) if first != second => (
            "{controller_epoch} {epoch} named the leader {first}, but at {node} it names {second}",
            [first, second].map(Fact::Node),
        ),
        (Decision(_, Some(first), _), Decision(_, None, _)) => (
            "{controller_epoch} {epoch} named the leader {first}, but at {node} it names none",
            [Fact::Node(first); 2],
        ),
        (Decision(_, None, _), Decision(_, Some(second), _)) => (
            "{controller_epoch} {epoch} named no leader, but at {node} it names {second}",
            [Fact::Node(second); 2],
        ),
        (Decision(_, _, first), Decision(_, _, second)) if first != second => (
            "{controller_epoch} {epoch} named the ISR {first}, but at {node} it names {second}",
            [first, second].map(Fact::Nodes),
        ),
        (Decision(first, ..), Decision(second, ..)) => (
            "{controller_epoch} {epoch} named leader {@first}, but at {node} it names leader {@second}",
            [first, second].map(Fact::LeaderEpoch),
        ),
    };
    Evidence::new("controller-epoch-names-two-assignments", sentence)
        .with("node", Fact::Node(node))
        .with("epoch", Fact::Count(epoch.into()))
        .with("first", facts[0])
        .with("second", facts[1])
}
