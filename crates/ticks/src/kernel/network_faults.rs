//! Network faults besides partitions: of single messages in flight, and of one direction of a link. They occur only on
//! request.

use crate::kernel::scheduler::Due;
use crate::kernel::trace::{DropReason, KernelEvent, KernelTrace};
use crate::kernel::{Message, Network};
use highwater_invariants::{NodeId, NodeSet};

/// A fault of one message, or of one direction of a link. A message is identified by its index in the order of arrival,
/// from 0.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NetworkFault {
    /// A message is lost.
    Drop(usize),
    /// A message arrives twice.
    Duplicate(usize),
    /// A message arrives this number of ticks later.
    Delay(usize, u64),
    /// The next message overtakes this one.
    Reorder(usize),
    /// Messages from one node no longer reach another.
    Cut(NodeId, NodeId),
    /// The link works again.
    Mend(NodeId, NodeId),
}

/// The error for an index without a message in flight.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct NoSuchMessage;

impl<P: Copy> Network<P> {
    /// Applies a fault; `copy` copies the payload of a duplicated message. Returns the lost message, if there is one.
    ///
    /// # Errors
    /// If there is no such message.
    pub fn inject<S, T: KernelTrace<S>>(
        &mut self,
        fault: NetworkFault,
        copy: impl FnOnce(P) -> P,
        trace: &mut T,
    ) -> Result<Option<Message<P>>, NoSuchMessage> {
        let is_there = match fault {
            NetworkFault::Drop(nth) => {
                return self.drop_nth(nth, trace).map(Some).ok_or(NoSuchMessage);
            }
            NetworkFault::Duplicate(nth) => self.duplicate_nth(nth, copy, trace),
            NetworkFault::Delay(nth, ticks) => self.delay_nth(nth, ticks, trace),
            NetworkFault::Reorder(nth) => self.reorder_nth(nth, trace),
            NetworkFault::Cut(source, destination) => {
                self.cut(source, destination, trace);
                true
            }
            NetworkFault::Mend(source, destination) => {
                self.mend(source, destination, trace);
                true
            }
        };
        if is_there { Ok(None) } else { Err(NoSuchMessage) }
    }

    /// Cuts all links between `node` and others of `nodes`.
    pub fn isolate<S, T: KernelTrace<S>>(&mut self, node: NodeId, nodes: NodeSet, trace: &mut T) {
        for peer in nodes.iter().filter(|&peer| peer != node) {
            self.partition(node, peer, trace);
        }
    }

    /// Heals all links between `node` and others of `nodes`.
    pub fn reconnect<S, T: KernelTrace<S>>(&mut self, node: NodeId, nodes: NodeSet, trace: &mut T) {
        for peer in nodes.iter().filter(|&peer| peer != node) {
            self.heal(node, peer, trace);
        }
    }

    /// Whether no message passes between `node` and any other of `nodes`, in either direction.
    pub fn is_isolated(&self, node: NodeId, nodes: NodeSet) -> bool {
        let is_cut = |peer| self.is_cut(node, peer) && self.is_cut(peer, node);
        nodes.iter().all(|peer| peer == node || is_cut(peer))
    }

    /// Drops message number `nth` in the order of arrival, from 0, and returns it.
    fn drop_nth<S, T: KernelTrace<S>>(&mut self, nth: usize, trace: &mut T) -> Option<Message<P>> {
        let message = self.scheduler.remove(nth)?.event;
        if trace.is_on() {
            let Message { id, source, destination, .. } = message;
            let reason = DropReason::Fault;
            trace.kernel(self.now, KernelEvent::MessageDropped { id, source, destination, reason });
        }
        Some(message)
    }

    /// Duplicates message number `nth`; `copy` copies its payload. The copy is due at the same tick, and arrives after
    /// all messages that are due by then. Returns false if there is no such message.
    fn duplicate_nth<S, T: KernelTrace<S>>(
        &mut self,
        nth: usize,
        copy: impl FnOnce(P) -> P,
        trace: &mut T,
    ) -> bool {
        let Some(&Due { due, event, .. }) = self.scheduler.iter().nth(nth) else { return false };
        self.scheduler.schedule(due, Message { payload: copy(event.payload), ..event });
        if trace.is_on() {
            let Message { id, source, destination, .. } = event;
            trace.kernel(self.now, KernelEvent::MessageDuplicated { id, source, destination });
        }
        true
    }

    /// Delays message number `nth` by `ticks`. It arrives after all messages that are due by then. Returns false if
    /// there is no such message.
    fn delay_nth<S, T: KernelTrace<S>>(&mut self, nth: usize, ticks: u64, trace: &mut T) -> bool {
        let Some(Due { due, event, .. }) = self.scheduler.remove(nth) else { return false };
        let due = due.after(ticks);
        self.scheduler.schedule(due, event);
        if trace.is_on() {
            trace.kernel(self.now, KernelEvent::MessageMoved { id: event.id, due });
        }
        true
    }

    /// Lets the next message overtake number `nth`. Returns false if one of the two does not exist.
    fn reorder_nth<S, T: KernelTrace<S>>(&mut self, nth: usize, trace: &mut T) -> bool {
        let Some(behind) = self.scheduler.iter().nth(nth + 1).map(|behind| behind.due) else {
            return false;
        };
        let Some(Due { event, .. }) = self.scheduler.remove(nth) else { return false };
        self.scheduler.insert_behind(nth, behind, event);
        if trace.is_on() {
            trace.kernel(self.now, KernelEvent::MessageMoved { id: event.id, due: behind });
        }
        true
    }

    /// Cuts the link from `source` to `destination`, in this direction only.
    fn cut<S, T: KernelTrace<S>>(&mut self, source: NodeId, destination: NodeId, trace: &mut T) {
        self.cut[source.index()].insert(destination);
        if trace.is_on() {
            let event = KernelEvent::PartitionAdded { source, destination, bidirectional: false };
            trace.kernel(self.now, event);
        }
    }

    /// Heals the link from `source` to `destination`, in this direction only.
    fn mend<S, T: KernelTrace<S>>(&mut self, source: NodeId, destination: NodeId, trace: &mut T) {
        self.cut[source.index()].remove(destination);
        if trace.is_on() {
            let event = KernelEvent::PartitionHealed { source, destination, bidirectional: false };
            trace.kernel(self.now, event);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kernel::{Arrival, Untraced};

    /// A network with the messages `a`, `b`, `c` sent at ticks 0, 0, 1, each taking 2 ticks.
    fn network() -> Network<char> {
        let mut network = Network::new(2);
        let [one, two] = [NodeId::new(0), NodeId::new(1)];
        for (message, ticks) in [('a', 0), ('b', 1), ('c', 0)] {
            network.send(one, two, message, || message, &mut Untraced);
            (0..ticks).for_each(|_| network.advance_clock());
        }
        network
    }

    /// The messages that arrive in each following tick.
    fn arrivals(mut network: Network<char>) -> String {
        let mut arrivals = String::new();
        while network.in_flight() > 0 {
            network.advance_clock();
            while let Some(arrival) = network.arrive(|shown| shown, &mut Untraced) {
                match arrival {
                    Arrival::Delivered(message) => arrivals.push(message.payload),
                    Arrival::Dropped(_) => arrivals.push('x'),
                }
            }
            arrivals.push('|');
        }
        arrivals
    }

    /// The arrivals after a fault, or the error.
    fn after(fault: NetworkFault) -> String {
        let mut network = network();
        let copy = |payload: char| payload.to_ascii_uppercase();
        match network.inject::<char, _>(fault, copy, &mut Untraced) {
            Ok(_) => arrivals(network),
            Err(NoSuchMessage) => format!("none: {}", arrivals(network)),
        }
    }

    #[test]
    fn messages_arrive_in_order_without_faults() {
        assert_eq!(arrivals(network()), "ab|c|");
    }

    #[test]
    fn faults_affect_only_their_message() {
        let cases = [
            (NetworkFault::Drop(1), "a|c|"),
            (NetworkFault::Drop(3), "none: ab|c|"),
            (NetworkFault::Duplicate(0), "abA|c|"),
            (NetworkFault::Duplicate(3), "none: ab|c|"),
            (NetworkFault::Delay(0, 1), "b|ca|"),
            (NetworkFault::Delay(0, 3), "b|c||a|"),
            (NetworkFault::Delay(3, 3), "none: ab|c|"),
            (NetworkFault::Reorder(0), "ba|c|"),
            (NetworkFault::Reorder(1), "a|cb|"),
            (NetworkFault::Reorder(2), "none: ab|c|"),
        ];
        for (fault, expected) in cases {
            assert_eq!(after(fault), expected, "{fault:?}");
        }
    }

    #[test]
    fn one_direction_of_a_link_can_be_cut() {
        let [one, two] = [NodeId::new(0), NodeId::new(1)];
        let mut network = network();
        network.cut::<char, _>(one, two, &mut Untraced);
        assert!(network.is_cut(one, two) && !network.is_cut(two, one));
        assert_eq!(arrivals(network.clone()), "xx|x|");
        network.mend::<char, _>(one, two, &mut Untraced);
        assert_eq!(arrivals(network), "ab|c|");
    }
}
