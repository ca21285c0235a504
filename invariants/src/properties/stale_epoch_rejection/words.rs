//! The wording of violations.

use super::arrivals::{Arrival, Flaw, Receiver};
use crate::distributed::Sight;
use crate::{Evidence, Fact, View};

/// Like [`obeyed`], with the current epoch.
#[cold]
pub(super) fn obeyed_in<V: View>(view: &V, mut arrival: Arrival, after: Receiver) -> Evidence {
    if view.sight() == Sight::Whole && arrival.flaw == Flaw::EarlierThanKnown {
        arrival.flaw = Flaw::OtherEpoch;
    }
    obeyed(arrival, after).with("current", Fact::LeaderEpoch(view.leader_epoch()))
}

#[cold]
pub(super) fn obeyed(Arrival { packet, flaw, before }: Arrival, after: Receiver) -> Evidence {
    macro_rules! changed {
        ($what:literal) => {
            concat!("{receiver} knew of a later epoch, yet let a message of {@epoch} from {source} change ", $what)
        };
    }
    let sentence = match flaw {
        Flaw::OtherEpoch => {
            "{receiver} let a packet of leader epoch {epoch} from {source} change it, though the leader epoch is {current}"
        }
        Flaw::OtherLeader => {
            "{receiver} let a packet from {source} in the name of {leader} change it, though both had to be the leader of {@current}"
        }
        Flaw::PerhapsEarlierThanKnown => {
            "{receiver} obeys {source} in epoch {epoch}, after a line of a later epoch"
        }
        Flaw::EarlierThanKnown if after.log != before.log => changed!("its log"),
        Flaw::EarlierThanKnown if after.high_watermark != before.high_watermark => {
            changed!("its HW")
        }
        Flaw::EarlierThanKnown if after.leader != before.leader => changed!("who leads"),
        Flaw::EarlierThanKnown if after.isr != before.isr => changed!("the ISR to {isr}"),
        Flaw::EarlierThanKnown => changed!("its epoch"),
    };
    let kind =
        if flaw == Flaw::OtherLeader { "foreign-leader-obeyed" } else { "stale-epoch-obeyed" };
    let evidence = Evidence::new(kind, sentence)
        .with("receiver", Fact::Node(packet.receiver))
        .with("source", Fact::Node(packet.source))
        .with("leader", Fact::Node(packet.source_leader))
        .with("epoch", Fact::LeaderEpoch(packet.leader_epoch));
    if after.isr == before.isr { evidence } else { evidence.with("isr", Fact::Nodes(after.isr)) }
}
