//! The simulator's network, used without its clock: a step decides which message arrives next.

use crate::{Id, MessageName};
use highwater_invariants::{NodeId, NodeSet, clone_in_place};
use highwater_ticks::kernel::{
    Message, MessageId, Network, NetworkFault, Slot, Slots, Tick, Untraced,
};
use std::fmt;

/// The messages in flight, in the order in which they were sent, and the cut links.
pub(crate) struct Wire {
    pub network: Network<Slot>,
    contents: Slots<Option<MessageName>>,
}

clone_in_place!(Wire: copied {} cloned { network, contents });

impl Default for Wire {
    fn default() -> Self {
        Self { network: Network::new(0), contents: Slots::default() }
    }
}

impl fmt::Debug for Wire {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let messages = self.messages().map(|it| (it.from, it.to, self.content(it)));
        f.debug_list().entries(messages).finish()
    }
}

/// A message in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) struct InFlight {
    /// Its index among all messages in flight.
    pub position: usize,
    pub id: MessageId,
    pub from: Id,
    pub to: Id,
    slot: Slot,
}

impl InFlight {
    #[inline]
    fn new((position, (_, message)): (usize, (Tick, &Message<Slot>))) -> Self {
        let &Message { id, source, destination, payload } = message;
        let (from, to) = (Id::new(source.index()), Id::new(destination.index()));
        Self { position, id, from, to, slot: payload }
    }
}

impl Wire {
    #[inline]
    pub(crate) fn len(&self) -> usize {
        self.network.in_flight()
    }

    #[inline]
    pub(crate) fn messages(&self) -> impl Iterator<Item = InFlight> {
        self.network.messages().enumerate().map(InFlight::new)
    }

    /// The messages in reverse order.
    #[inline]
    pub(crate) fn newest(&self) -> impl Iterator<Item = InFlight> {
        self.network.messages().enumerate().rev().map(InFlight::new)
    }

    /// The messages of one link, the oldest first.
    #[inline]
    pub(crate) fn between(&self, from: Id, to: Id) -> impl Iterator<Item = InFlight> {
        let (from, to): (NodeId, NodeId) = (from.into(), to.into());
        let all = self.network.messages().enumerate();
        all.filter(move |(_, (_, it))| it.source == from && it.destination == to).map(InFlight::new)
    }

    #[inline]
    pub(crate) fn content(&self, message: InFlight) -> &MessageName {
        self.contents.get(message.slot).as_ref().expect("a slot in use has a message")
    }

    /// The message as a step names it.
    #[inline]
    pub(crate) fn name(&self, message: InFlight) -> MessageName {
        let mut name = self.content(message).clone();
        name.is_oldest = self.is_oldest(message);
        name
    }

    #[inline]
    pub(crate) fn is_oldest(&self, message: InFlight) -> bool {
        self.between(message.from, message.to)
            .next()
            .is_some_and(|first| first.position == message.position)
    }

    /// The number of messages that must arrive before this one, on a FIFO link. A duplicate arrives at any time after
    /// its original, so it waits only for that, and nothing waits for it.
    pub(crate) fn ahead_of(&self, message: InFlight) -> usize {
        let is_copy = self.content(message).is_copy;
        let is_ahead = |it: &InFlight| it.id < message.id || is_copy && it.id == message.id;
        let link = self.between(message.from, message.to);
        link.filter(|it| is_ahead(it) && !self.content(*it).is_copy).count()
    }

    /// Whether a message can arrive next on a FIFO link.
    #[inline]
    pub(crate) fn is_next(&self, message: InFlight) -> bool {
        let mut link = self.between(message.from, message.to);
        link.find(|&it| !self.content(it).is_copy).is_none_or(|first| {
            first.position == message.position
                || self.content(message).is_copy && message.id < first.id
        })
    }

    /// Adds a copy of a message.
    pub(crate) fn duplicate(&mut self, message: InFlight, is_fifo: bool) {
        self.inject(NetworkFault::Duplicate(message.position));
        let copy = self.messages().last().expect("the copy is in flight");
        if let Some(name) = self.contents.get_mut(copy.slot) {
            name.is_copy = is_fifo;
        }
    }

    /// The message that a step names: the oldest equal one, or else the newest of the most similar ones. If
    /// `is_in_order`, it must be able to arrive next on a FIFO link.
    pub(crate) fn find(
        &self,
        from: Id,
        to: Id,
        name: &MessageName,
        is_in_order: bool,
    ) -> Option<InFlight> {
        if !is_in_order
            && let Some(found) =
                self.between(from, to).find(|&it| self.content(it).is_message(name))
        {
            return Some(found);
        }
        // An original goes before an equal duplicate, which can then still arrive at any time.
        let candidates = || {
            let next =
                move || self.between(from, to).filter(move |&it| !is_in_order || self.is_next(it));
            let is_later = move |it: &InFlight| is_in_order && self.content(*it).is_copy;
            next().filter(move |it| !is_later(it)).chain(next().filter(is_later))
        };
        if is_in_order
            && let Some(found) = candidates().find(|&it| self.content(it).is_message(name))
        {
            return Some(found);
        }
        // Without a candidate, the text is not needed.
        candidates().next()?;
        let text = format!("{name:?}");
        let alike = candidates().filter_map(|it| Some((self.content(it).similarity(&text)?, it)));
        let best = alike.max_by_key(|&(similarity, message)| {
            let (is_equal, ..) = similarity;
            let rank = if is_equal { usize::MAX - message.position } else { message.position };
            (similarity, rank)
        });
        best.map(|(_, message)| message)
    }

    /// Whether a link has at least this number of messages that equal `message`.
    pub(crate) fn has_copies(
        &self,
        from: Id,
        to: Id,
        message: &MessageName,
        copies: usize,
    ) -> bool {
        let Some(last) = copies.checked_sub(1) else { return true };
        let mut link = self.between(from, to);
        let Some(first) = link.next() else { return false };
        // The first is compared only if it decides, because real code's messages are compared by their texts.
        let is_equal = |&it: &InFlight| self.content(it).is_message(message);
        let others = link.filter(is_equal).count();
        others > last || others == last && is_equal(&first)
    }

    pub(crate) fn next_id(&self) -> MessageId {
        self.network.next_id()
    }

    /// Sends a message over a link that is not cut.
    pub(crate) fn send(&mut self, from: Id, to: Id, message: MessageName) {
        let (slot, content) = self.contents.take();
        *content = Some(message);
        self.network.send(from.into(), to.into(), slot, || (), &mut Untraced);
    }

    #[inline]
    pub(crate) fn take(&mut self, message: InFlight) -> MessageName {
        self.inject(NetworkFault::Drop(message.position));
        self.contents.release(message.slot);
        self.contents.get_mut(message.slot).take().expect("a slot in use has a message")
    }

    /// Applies a fault that names an existing message, or a link.
    pub(crate) fn inject(&mut self, fault: NetworkFault) {
        let Self { network, contents } = self;
        let injected = network.inject::<(), _>(fault, |slot| contents.copy(slot), &mut Untraced);
        debug_assert!(injected.is_ok());
    }

    #[inline]
    pub(crate) fn is_cut(&self, from: Id, to: Id) -> bool {
        self.network.is_cut(from.into(), to.into())
    }

    #[inline]
    pub(crate) fn cut_from(&self, from: Id) -> impl Iterator<Item = Id> + use<> {
        let cut: NodeSet = self.network.cut_from(from.into());
        cut.iter().map(|to: NodeId| Id::new(to.index()))
    }
}
