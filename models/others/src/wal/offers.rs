//! Which operations are worth trying in a state.

use crate::wal::prelude::*;

/// Offers for a search for similar sequences. Network faults are included only if `operations` has one.
pub(super) fn like(operations: &[Op]) -> Offers {
    let is_of_network = |it: &Op| OF_NETWORK >> it.kind().0 & 1 != 0;
    let left_out = if operations.iter().any(is_of_network) { 0 } else { OF_NETWORK };
    Offers { left_out, ..Offers::OF_NODES }.with_room_for(operations)
}

/// Adds the operations worth trying in a state.
pub(super) fn offer(offers: Offers, group: &WalGroup, offered: &mut Vec<Op>) {
    let Hosts { all, up, network, limit: None, .. } = &group.hosts else { return };
    let in_flight = network.in_flight() as u16;
    for key in (0..offers.keys).map(KeyId) {
        offer! { offered, unless offers.left_out;
            Write { key, ack in [WalAck::Leader, WalAck::Quorum] } if up.contains(group.primary);
            Submit { key } if up.contains(group.primary);
            Read { key, node in up.iter() };
        }
    }
    offer! { offered, unless offers.left_out; Tick {} if in_flight > 0; RunUntilIdle {} if in_flight > 0; }
    for (node, at) in all.iter().zip(group.nodes.iter()) {
        let (is_up, can_lose) = (up.contains(node), at.log != at.durable);
        offer! { offered, unless offers.left_out;
            Restart { node } if !is_up;
            Promote { node } if is_up && node != group.primary;
            Crash { node, lose_unfsynced in [false, true] } if is_up && (can_lose || !lose_unfsynced);
            Fsync { node } if is_up && can_lose;
            Isolate { node } if is_up && !network.is_isolated(node, *all);
            Heal { node } if is_up;
        }
    }
    for nth in 0..in_flight.min(offers.messages) {
        offer! { offered, unless offers.left_out;
            DropMessage { nth };
            DuplicateMessage { nth };
            DelayMessage { nth, ticks in 1..=offers.delay_ticks_max };
            ReorderMessage { nth } if nth + 1 < in_flight;
        }
    }
    for node in all.iter().filter(|_| offers.has_faults_of_network()) {
        offer!(offered, unless offers.left_out, links of node in group.hosts);
    }
}
