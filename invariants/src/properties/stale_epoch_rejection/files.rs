//! The check of a trace with a file for each node.

use super::arrivals::{Flaw, Receiver, ReceiverBefore};
use super::{StaleEpochRejection, has_effect, is_stale, words};
use crate::distributed::files::{Place, Tally};
use crate::{LeaderEpoch, Packet};

/// The doubt about a node that obeys a deposed leader.
pub const MAY_NOT_HAVE_HEARD: &str = "No line shows whether it knew of the new leader. Log a `fetch` of the new epoch \
    when it learns of it; if it could not know, omit this one";

impl ReceiverBefore {
    /// Notes an arrival. `latest` is the latest epoch in its file so far.
    pub(crate) fn note_line(&mut self, packet: Packet, before: Receiver, latest: LeaderEpoch) {
        let flaw = if is_stale(packet, before.epoch) {
            Some(Flaw::EarlierThanKnown)
        } else {
            is_stale(packet, latest).then_some(Flaw::PerhapsEarlierThanKnown)
        };
        self.note(packet, flaw, before);
    }

    /// Checks the line that ends the handling of a packet. `is_first_state` tells whether a rotated file has shown its
    /// first HW or ISR meanwhile, which need not be a change.
    pub(crate) fn check_line(
        &mut self,
        packet: Packet,
        after: Receiver,
        is_first_state: bool,
        place: Place,
        tally: &mut Tally,
    ) {
        let Some(arrival) = self.take(packet) else { return };
        if !has_effect(arrival.before, after) {
            return tally.pass(StaleEpochRejection::ID);
        }
        let doubt = (arrival.flaw == Flaw::PerhapsEarlierThanKnown).then_some(MAY_NOT_HAVE_HEARD);
        let may_repeat = is_first_state && after.log == arrival.before.log;
        let doubt = doubt.or(may_repeat
            .then_some("That is a violation unless it had that state before its file begins"));
        tally.fail(StaleEpochRejection::ID, [place; 2], words::obeyed(arrival, after), doubt);
    }
}
