//! `stale-epoch-rejection`: packets of a deposed leader have no effect.

use crate::InvariantId;
use crate::digest::Digest;
use crate::distributed::Sight;
use crate::distributed::files::{Place, Verdicts};
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::{
    Event, Evidence, Fact, LeaderEpoch, NodeId, NodeSet, Offset, Packet, Table, View,
};
use highwater_types::canonical::{Canonical, Sink};

/// A packet from another leader epoch, or from another leader, changes nothing at its receiver: neither its log, nor
/// its HW, nor its epoch, nor the ISR, nor who leads. The receiver may be a controller.
///
/// A node that learns of elections by messages must reject a packet only once it knows of a later epoch.
#[derive(Debug)]
pub struct StaleEpochRejection;

/// Why a packet must have no effect.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Flaw {
    /// Its epoch is not the current one.
    OtherEpoch,
    /// It has the current epoch, but is not from the leader.
    OtherLeader,
    /// Its receiver knows of a later epoch.
    EarlierThanKnown,
    /// The file of its receiver shows a later epoch, but not that the receiver knows of it.
    PerhapsEarlierThanKnown,
}

/// The doubt about a node that obeys a deposed leader.
pub const MAY_NOT_HAVE_HEARD: &str = "No line shows whether it knew of the new leader. Log a `fetch` of the new epoch \
    when it learns of it; if it could not know, omit this one";

/// Why the receiver of a packet must reject it, if it must.
#[inline]
pub(crate) fn flaw_of<V: View>(packet: Packet, view: &V) -> Option<Flaw> {
    let is_current = || packet.leader_epoch == view.leader_epoch();
    let is_from = |leader| (packet.source, packet.source_leader) == (leader, leader);
    match view.sight() {
        Sight::Whole if !is_current() => Some(Flaw::OtherEpoch),
        Sight::Whole => (!view.leader().is_some_and(is_from)).then_some(Flaw::OtherLeader),
        _ if packet.leader_epoch < view.known_epoch(packet.receiver) => {
            Some(Flaw::EarlierThanKnown)
        }
        // A message of nodes may come from any peer.
        Sight::Nodes => None,
        Sight::Trace => {
            (is_current() && !view.leader().is_none_or(is_from)).then_some(Flaw::OtherLeader)
        }
    }
}

/// All that a packet could change at its receiver.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Receiver {
    /// The latest epoch that it knows of.
    pub epoch: LeaderEpoch,
    /// The leader that it has appointed, or the receiver itself if it leads.
    pub leader: Option<NodeId>,
    /// The ISR, as far as it has one.
    pub isr: NodeSet,
    /// Its HW.
    pub high_watermark: Offset,
    /// A number that changes with its log and its data.
    pub log: u64,
}

impl Receiver {
    /// A replica of a view. One without a belief of its own acts on the leader and the ISR of the partition.
    #[cold]
    pub fn of<V: View + ?Sized>(view: &V, node: NodeId) -> Self {
        let (mut digest, nothing) = (Digest::EMPTY, Table::default());
        view.log(node).encode(&mut digest);
        view.durable(node).unwrap_or_default().encode(&mut digest);
        view.data(node).unwrap_or(&nothing).encode(&mut digest);
        view.committed_data(node).unwrap_or(&nothing).encode(&mut digest);
        let own = view.belief(node).map(|it| (it.leads.then_some(node), it.isr));
        let (leader, isr) = own.unwrap_or_else(|| (view.leader(), view.isr()));
        let high_watermark = view.applied_high_watermark(node);
        Self { epoch: view.known_epoch(node), leader, isr, high_watermark, log: digest.0 }
    }
}

/// The packets that must be rejected and are being handled, at most one for each receiver. Only in a trace are there
/// several, or any between two steps.
#[derive(Debug, Default)]
pub struct ReceiverBefore {
    arrivals: Vec<Arrival>,
}

highwater_types::clone_in_place!(ReceiverBefore: copied { arrivals } cloned {});

#[derive(Clone, Copy, Debug)]
struct Arrival {
    packet: Packet,
    flaw: Flaw,
    before: Receiver,
}

impl ReceiverBefore {
    /// Whether a packet of another epoch or leader is being handled.
    #[inline]
    pub(crate) const fn is_watching(&self) -> bool {
        !self.arrivals.is_empty()
    }

    fn arrive(&mut self, packet: Packet, flaw: Option<Flaw>, before: Receiver) {
        self.take(packet);
        self.arrivals.extend(flaw.map(|flaw| Arrival { packet, flaw, before }));
    }

    /// Forgets what has arrived at the receiver of a packet. Returns it if it is this packet.
    fn take(&mut self, packet: Packet) -> Option<Arrival> {
        let place = self.arrivals.iter().position(|it| it.packet.receiver == packet.receiver)?;
        Some(self.arrivals.swap_remove(place)).filter(|it| it.packet == packet)
    }

    /// Notes an arrival in one of several files. `latest` is the latest epoch in that file so far.
    pub(crate) fn note_line(&mut self, packet: Packet, before: Receiver, latest: LeaderEpoch) {
        let flaw = if packet.leader_epoch < before.epoch {
            Some(Flaw::EarlierThanKnown)
        } else {
            (packet.leader_epoch < latest).then_some(Flaw::PerhapsEarlierThanKnown)
        };
        self.arrive(packet, flaw, before);
    }

    /// Checks the line that ends the handling of a packet, in one of several files.
    pub(crate) fn check_line(
        &mut self,
        packet: Packet,
        after: Receiver,
        place: Place,
        verdicts: &mut Verdicts,
    ) {
        let Some(arrival) = self.take(packet) else { return };
        if after == arrival.before {
            return verdicts.pass(StaleEpochRejection::ID);
        }
        let doubt = (arrival.flaw == Flaw::PerhapsEarlierThanKnown).then_some(MAY_NOT_HAVE_HEARD);
        verdicts.fail(StaleEpochRejection::ID, [place; 2], arrival.obeyed(after), doubt);
    }
}

impl Canonical for ReceiverBefore {
    fn encode(&self, _sink: &mut impl Sink) {}
}

impl Invariant for StaleEpochRejection {
    type Ghost = ReceiverBefore;
    const NAME: &'static str = InvariantId::StaleEpochRejection.name();
    const STATEMENT: &'static str = InvariantId::StaleEpochRejection.statement();

    #[inline]
    fn check<V: View>(
        ghost: &mut ReceiverBefore,
        _ledger: &Ledger,
        event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        match event {
            Event::PacketArrived(packet) => {
                ghost.arrive(packet, flaw_of(packet, view), view.receiver(packet.receiver));
            }
            Event::PacketHandled(packet) => {
                let Some(arrival) = ghost.take(packet) else { return Ok(()) };
                *tested += 1;
                let after = view.receiver(packet.receiver);
                if after != arrival.before {
                    let current = Fact::LeaderEpoch(view.leader_epoch());
                    return Err(arrival.obeyed(after).with("current", current).into());
                }
            }
            _ => {}
        }
        Ok(())
    }
}

impl Arrival {
    #[cold]
    fn obeyed(self, after: Receiver) -> Evidence {
        let Self { packet, flaw, before } = self;
        macro_rules! changed {
            ($what:literal) => {
                concat!("{receiver} knew of a later epoch, yet let a message of epoch {epoch} from {source} change ", $what)
            };
        }
        let sentence = match flaw {
            Flaw::OtherEpoch => {
                "{receiver} let a packet of leader epoch {epoch} from {source} change it, though the leader epoch is {current}"
            }
            Flaw::OtherLeader => {
                "{receiver} let a packet from {source} in the name of {leader} change it, though both had to be the leader of epoch {current}"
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
        if after.isr == before.isr {
            evidence
        } else {
            evidence.with("isr", Fact::Nodes(after.isr))
        }
    }
}

#[cfg(test)]
mod tests;
