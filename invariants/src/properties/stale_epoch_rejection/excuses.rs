//! The packets that a receiver may obey, although they are not from the leader.

use crate::distributed::Sight;
use crate::{Packet, View};

/// Whether the receiver of a packet that is not stale may be unable to tell who leads.
#[inline]
pub(super) fn cannot_tell_leader<V: View>(packet: Packet, view: &V) -> bool {
    match view.sight() {
        Sight::Whole => false,
        // A message of nodes may come from any peer.
        Sight::Nodes => true,
        Sight::Trace => packet.leader_epoch != view.leader_epoch() || view.leader().is_none(),
    }
}
