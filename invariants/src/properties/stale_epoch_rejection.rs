//! `stale-epoch-rejection`: a packet of a deposed leader has no effect on its receiver.
//!
//! ```text
//! a leads in epoch 1, and sends an entry to c
//! b is elected in epoch 2, and c learns of that
//! the packet of a arrives, and c appends its entry: violated
//! ```

pub(crate) mod arrivals;
mod excuses;
pub(crate) mod files;
pub(crate) mod further;
mod words;

use crate::invariant::{Finding, Invariant};
use crate::{Event, InvariantId, LeaderEpoch, Ledger, NodeId, Packet, View};
use arrivals::{Flaw, Receiver, ReceiverBefore};

/// A packet from another leader epoch, or from another leader, changes nothing at its receiver: neither its log, nor
/// its HW, nor its epoch, nor the ISR, nor who leads. The receiver may be a controller.
///
/// A node that learns of elections by messages must reject a packet only once it knows of a later epoch. Nodes can also
/// declare a controller epoch and broker epochs, which `further.rs` checks.
#[derive(Debug)]
pub struct StaleEpochRejection;

impl Invariant for StaleEpochRejection {
    type Ghost = ReceiverBefore;
    const NAME: &'static str = InvariantId::StaleEpochRejection.name();
    const STATEMENT: &'static str = InvariantId::StaleEpochRejection.statement();

    #[inline]
    fn check<V: View>(
        arrivals: &mut ReceiverBefore,
        _ledger: &Ledger,
        event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        match event {
            Event::PacketArrived(packet) => {
                arrivals.note(packet, flaw_of(packet, view), view.receiver(packet.receiver));
            }
            Event::PacketHandled(packet) => {
                let Some(flawed) = arrivals.take(packet) else { return Ok(()) };
                *tested += 1;
                let after = view.receiver(packet.receiver);
                if has_effect(flawed.before, after) {
                    return Err(words::obeyed_in(view, flawed, after).into());
                }
            }
            _ => {}
        }
        Ok(())
    }
}

/// Why the receiver of a packet must reject it, if it must.
#[inline]
pub(crate) fn flaw_of<V: View>(packet: Packet, view: &V) -> Option<Flaw> {
    if is_stale(packet, view.known_epoch(packet.receiver)) {
        Some(Flaw::EarlierThanKnown)
    } else if excuses::cannot_tell_leader(packet, view) {
        None
    } else if packet.leader_epoch != view.leader_epoch() {
        Some(Flaw::OtherEpoch)
    } else {
        (!is_from(packet, view.leader())).then_some(Flaw::OtherLeader)
    }
}

/// A packet is stale once its receiver knows of a later epoch.
#[inline]
fn is_stale(packet: Packet, known: LeaderEpoch) -> bool {
    packet.leader_epoch < known
}

/// The leader must have sent the packet, in its own name.
#[inline]
fn is_from(packet: Packet, leader: Option<NodeId>) -> bool {
    leader.is_some_and(|it| (packet.source, packet.source_leader) == (it, it))
}

/// Any change of the receiver's log, HW, epoch, ISR or leader is an effect.
#[inline]
fn has_effect(before: Receiver, after: Receiver) -> bool {
    before != after
}

#[cfg(test)]
mod tests;
