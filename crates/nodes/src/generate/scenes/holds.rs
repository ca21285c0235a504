//! Messages that are held back while all others flow.

use crate::Id;
use crate::world::{InFlight, Wire};
use highwater_base::dice::Dice;
use highwater_ticks::kernel::MessageId;

/// The messages on one link: those of one kind, or all if `kind` is `None`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Stream {
    link: (Id, Id),
    kind: Option<u32>,
}

impl Stream {
    pub(super) fn of(wire: &Wire, message: InFlight) -> Self {
        Self { link: (message.from, message.to), kind: Some(wire.content(message).kind()) }
    }

    pub(super) fn has(self, wire: &Wire, message: InFlight) -> bool {
        self.link == (message.from, message.to)
            && self.kind.is_none_or(|kind| kind == wire.content(message).kind())
    }
}

/// A condition that selects the next message to hold.
#[derive(Clone, Copy)]
pub(super) enum HoldCondition {
    /// One of this kind, from or to this node. `None` stands for a kind that the run has not had yet.
    Kind(Option<u32>, Id),
    /// Any from the first node to the second.
    Link(Id, Id),
}

#[derive(Default)]
pub(super) struct Holds {
    held: Vec<Stream>,
    /// The kinds of messages so far. Drawing from these gives a rare kind the same chance as a frequent one.
    kinds: Vec<u32>,
    pub hold_condition: Option<HoldCondition>,
}

impl Holds {
    #[inline]
    pub(super) fn has(&self, wire: &Wire, message: InFlight) -> bool {
        self.held.iter().any(|it| it.has(wire, message))
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.held.is_empty()
    }

    pub(crate) fn any_kind(&self, rng: &mut Dice) -> Option<u32> {
        self.kinds.get(rng.below(self.kinds.len() as u32 + 2) as usize).copied()
    }

    /// Notes a message that is about to arrive. Returns whether it is the one to hold, which uses up the condition.
    pub(crate) fn decide_hold(&mut self, wire: &Wire, message: InFlight, rng: &mut Dice) -> bool {
        let kind = wire.content(message).kind();
        let is_new = !self.kinds.contains(&kind);
        if is_new {
            self.kinds.push(kind);
        }
        let is_meant = |hold_condition: &mut HoldCondition| match *hold_condition {
            HoldCondition::Kind(wanted, node) => {
                [message.from, message.to].contains(&node)
                    && wanted.map_or(is_new && rng.chance(1, 3), |it| it == kind)
            }
            HoldCondition::Link(from, to) => (from, to) == (message.from, message.to),
        };
        self.hold_condition.take_if(is_meant).is_some()
    }

    /// Holds a message: alone, with later ones of its kind, or with its whole link.
    pub(super) fn add(
        &mut self,
        wire: &Wire,
        message: InFlight,
        late: &mut Vec<MessageId>,
        rng: &mut Dice,
    ) {
        let stream = Stream::of(wire, message);
        match rng.below(5) {
            0 => late.push(message.id),
            1..4 => self.held.push(stream),
            _ => self.held.push(Stream { kind: None, ..stream }),
        }
    }

    pub(crate) fn add_link(&mut self, link: (Id, Id)) {
        self.held.push(Stream { link, kind: None });
    }

    /// Lets new messages flow again. The held ones become `late`.
    #[inline]
    pub(super) fn end(&mut self, wire: &Wire, late: &mut Vec<MessageId>) {
        self.hold_condition = None;
        if !self.is_empty() {
            late.extend(wire.messages().filter(|&it| self.has(wire, it)).map(|it| it.id));
            self.held.clear();
        }
    }
}
