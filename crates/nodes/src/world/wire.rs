//! The simulator's network, used without its clock: a step decides which message arrives next.

use crate::{Id, MessageName};
use highwater_engine::sim::{Message, MessageId, Network, NetworkFault, Slot, Slots, Untraced};
use highwater_invariants::{NodeId, NodeSet, clone_in_place};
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
    pub place: usize,
    pub id: MessageId,
    pub from: Id,
    pub to: Id,
    slot: Slot,
}

impl Wire {
    #[inline]
    pub fn len(&self) -> usize {
        self.network.in_flight()
    }

    #[inline]
    pub fn messages(&self) -> impl Iterator<Item = InFlight> {
        self.network.messages().enumerate().map(|(place, (_, message))| {
            let &Message { id, source, destination, payload } = message;
            let (from, to) = (Id::new(source.index()), Id::new(destination.index()));
            InFlight { place, id, from, to, slot: payload }
        })
    }

    /// The messages of one link, the oldest first.
    #[inline]
    pub fn between(&self, from: Id, to: Id) -> impl Iterator<Item = InFlight> {
        self.messages().filter(move |message| message.from == from && message.to == to)
    }

    #[inline]
    pub fn content(&self, message: InFlight) -> &MessageName {
        self.contents.get(message.slot).as_ref().expect("a slot in use has a message")
    }

    /// The message as a step names it.
    #[inline]
    pub fn name(&self, message: InFlight) -> MessageName {
        let mut name = self.content(message).clone();
        name.is_oldest = self.is_oldest(message);
        name
    }

    #[inline]
    pub fn is_oldest(&self, message: InFlight) -> bool {
        self.between(message.from, message.to)
            .next()
            .is_some_and(|first| first.place == message.place)
    }

    /// The message that a step names, among the first `among` of a link: the oldest equal one, or else the most similar
    /// one, or the newest of those.
    pub fn find(&self, from: Id, to: Id, name: &MessageName, among: usize) -> Option<InFlight> {
        let candidates = || self.between(from, to).take(among);
        candidates().find(|&it| self.content(it).is_message(name)).or_else(|| {
            candidates().next()?;
            let text = format!("{name:?}");
            let alike = candidates().filter_map(|it| Some((self.content(it).likeness(&text)?, it)));
            let best = alike.max_by_key(|&(likeness @ (is_equal, ..), it)| {
                (likeness, if is_equal { usize::MAX - it.place } else { it.place })
            });
            best.map(|(_, message)| message)
        })
    }

    /// Number of messages of a link that equal `message`.
    pub fn copies(&self, from: Id, to: Id, message: &MessageName) -> usize {
        self.between(from, to).filter(|&it| self.content(it).is_message(message)).count()
    }

    pub fn next_id(&self) -> MessageId {
        self.network.next_id()
    }

    /// Sends a message over a link that is not cut.
    pub fn send(&mut self, from: Id, to: Id, message: MessageName) {
        let (slot, content) = self.contents.take();
        *content = Some(message);
        self.network.send(from.into(), to.into(), slot, || (), &mut Untraced);
    }

    pub fn take(&mut self, message: InFlight) -> MessageName {
        self.inject(NetworkFault::Drop(message.place));
        self.contents.release(message.slot);
        self.contents.get_mut(message.slot).take().expect("a slot in use has a message")
    }

    /// Applies a fault that names an existing message, or a link.
    pub fn inject(&mut self, fault: NetworkFault) {
        let Self { network, contents } = self;
        let injected = network.inject::<(), _>(fault, |slot| contents.copy(slot), &mut Untraced);
        debug_assert!(injected.is_ok());
    }

    #[inline]
    pub fn is_cut(&self, from: Id, to: Id) -> bool {
        self.network.is_cut(from.into(), to.into())
    }

    #[inline]
    pub fn cut_from(&self, from: Id) -> impl Iterator<Item = Id> + use<> {
        let cut: NodeSet = self.network.cut_from(from.into());
        cut.iter().map(|to: NodeId| Id::new(to.index()))
    }
}
