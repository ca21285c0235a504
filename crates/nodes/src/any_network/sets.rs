//! Interned sets of messages.

use super::ids::{InputId, Interned, Number};
use foldhash::HashMap;
use highwater_invariants::MAX_NODES;
use smallvec::SmallVec;

/// Something for each host, by its index.
pub(super) type PerHost<T> = [T; MAX_NODES + 1];

/// A set of one node's inputs. The default is the empty one.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Inbox(u32);

/// Messages, by their receivers.
pub(super) type Outbox = PerHost<Inbox>;

type Bits = SmallVec<u64, 3>;

pub(super) struct Inboxes {
    /// No set ends with a word of zeros.
    sets: Interned<Bits>,
    unions: HashMap<(Inbox, Inbox), Inbox>,
}

impl Inboxes {
    pub(super) fn new() -> Self {
        Self { sets: [Bits::new()].into_iter().collect(), unions: HashMap::default() }
    }

    pub(super) fn of(&mut self, inputs: impl IntoIterator<Item = InputId>) -> Inbox {
        let mut bits = Bits::new();
        for input in inputs.into_iter().map(InputId::index) {
            bits.resize(bits.len().max(input / 64 + 1), 0);
            bits[input / 64] |= 1 << (input % 64);
        }
        Inbox(self.sets.insert_full(bits).0 as u32)
    }

    pub(super) fn inputs(&self, inbox: Inbox) -> Vec<InputId> {
        let mut inputs = Vec::with_capacity(self.len(inbox) as usize);
        for (mut word, first) in self.bits(inbox).iter().copied().zip((0..).step_by(64)) {
            while word != 0 {
                inputs.push(InputId::new(first + word.trailing_zeros() as usize));
                word &= word - 1;
            }
        }
        inputs
    }

    pub(super) fn len(&self, inbox: Inbox) -> u32 {
        self.bits(inbox).iter().map(|word| word.count_ones()).sum()
    }

    #[inline]
    pub(crate) fn includes(&self, all: Inbox, some: Inbox) -> bool {
        if all == some || some == Inbox::default() {
            return true;
        }
        let (all, some) = (self.bits(all), self.bits(some));
        all.len() >= some.len() && all.iter().zip(some).all(|(all, some)| some & !all == 0)
    }

    #[inline]
    pub(super) fn union(&mut self, one: Inbox, other: Inbox) -> Inbox {
        if self.includes(one, other) {
            return one;
        }
        if let Some(&known) = self.unions.get(&(one, other)) {
            return known;
        }
        let union = self.of([self.inputs(one), self.inputs(other)].concat());
        self.unions.insert((one, other), union);
        union
    }

    pub(super) fn merge(&mut self, outbox: &mut Outbox, more: &Outbox) {
        outbox.iter_mut().zip(more).for_each(|(inbox, &more)| *inbox = self.union(*inbox, more));
    }

    #[inline]
    fn bits(&self, inbox: Inbox) -> &[u64] {
        &self.sets[inbox.0 as usize]
    }
}
