//! Remembers the state of a receiver while it handles a packet that it must reject.

use crate::digest::Digest;
use crate::{Canonical, LeaderEpoch, NodeId, NodeSet, Offset, Packet, Sink, Table, View};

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
        let mut digest = Digest::EMPTY;
        let nothing = Table::default();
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
pub(super) struct Arrival {
    pub packet: Packet,
    pub flaw: Flaw,
    pub before: Receiver,
}

impl ReceiverBefore {
    /// Whether a packet of another epoch or leader is being handled.
    #[inline]
    pub(crate) const fn is_watching(&self) -> bool {
        !self.arrivals.is_empty()
    }

    /// Notes an arrival. Only one with a flaw is kept.
    pub(super) fn note(&mut self, packet: Packet, flaw: Option<Flaw>, before: Receiver) {
        self.take(packet);
        self.arrivals.extend(flaw.map(|flaw| Arrival { packet, flaw, before }));
    }

    /// Forgets what has arrived at the receiver of a packet. Returns it if it is this packet.
    pub(super) fn take(&mut self, packet: Packet) -> Option<Arrival> {
        let position = self.arrivals.iter().position(|it| it.packet.receiver == packet.receiver)?;
        Some(self.arrivals.swap_remove(position)).filter(|it| it.packet == packet)
    }
}

impl Canonical for ReceiverBefore {
    fn encode(&self, _sink: &mut impl Sink) {}
}
