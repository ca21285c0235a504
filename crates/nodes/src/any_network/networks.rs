//! All ways in which the messages of a state can be in flight, as far as `operations` can tell them apart: each link has
//! any of its messages, in any order. Further copies of a message add no step.
//!
//! A link begins with stand-ins, which have no content, so that only their number varies. Once any code asks for the
//! content of a stand-in, the link gets its real messages.

use super::table::Table;
use super::visited::State;
use crate::world::Wire;
use crate::{Id, MessageName, Step};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

pub(super) struct Networks {
    /// By sender and receiver.
    links: BTreeMap<(Id, Id), Link>,
}

#[derive(Default)]
struct Link {
    messages: Vec<MessageName>,
    /// One for each message, or none if the contents matter.
    stand_ins: Vec<MessageName>,
    is_read: Arc<AtomicBool>,
    /// The message of the next step. It is always in flight, besides its possible copy among `messages`.
    required: Option<MessageName>,
}

impl Networks {
    /// The networks of a state in which a step, if one is given, has its message.
    pub(super) fn of(table: &Table<'_>, state: &State, step: Option<&Step>) -> Self {
        let mut links = BTreeMap::<_, Link>::new();
        for host_index in 0..table.simulator.hosts() {
            for input in table.inboxes.inputs(state.inboxes[host_index]) {
                let delivery = &table.inputs[host_index][input].step;
                let Step::Deliver { from, to, message, .. } = delivery else { continue };
                let link = links.entry((*from, *to)).or_default();
                link.messages.push(message.clone());
                link.stand_ins.push(MessageName::stand_in(Arc::clone(&link.is_read)));
            }
        }
        if let Some((from, to, message)) = step.cloned().as_mut().and_then(Step::message_mut) {
            let link = links.entry((from, to)).or_default();
            link.required = Some(message.clone());
            link.stand_ins.clear();
        }
        Self { links }
    }

    /// Their number, up to `u64::MAX`.
    pub(super) fn count(&self) -> u64 {
        self.links.values().map(Link::count).fold(1, u64::saturating_mul)
    }

    /// The network with this number, which has a digit for each link. Number 0 has the fewest messages.
    pub(super) fn wire(&self, mut number: u64) -> Wire {
        let mut wire = Wire::default();
        for (&(from, to), link) in &self.links {
            for message in link.in_flight(number % link.count()) {
                wire.send(from, to, message.clone());
            }
            number /= link.count();
        }
        wire
    }

    /// Replaces the stand-ins that were read, which renumbers the networks. Returns false if there are none.
    pub(crate) fn reveal(&mut self) -> bool {
        let mut has_changed = false;
        for link in self.links.values_mut() {
            if link.is_read.swap(false, Relaxed) {
                link.stand_ins.clear();
                has_changed = true;
            }
        }
        has_changed
    }
}

impl Link {
    fn count(&self) -> u64 {
        if !self.stand_ins.is_empty() {
            return self.stand_ins.len() as u64 + 1;
        }
        // A sequence is empty, or one message and then a sequence of the others.
        let sequences = (1..=self.messages.len() as u64)
            .fold(1, |shorter, first| first.saturating_mul(shorter).saturating_add(1));
        self.places().saturating_mul(sequences)
    }

    /// The most positions that the required message can have.
    fn places(&self) -> u64 {
        if self.required.is_some() { self.messages.len() as u64 + 1 } else { 1 }
    }

    fn in_flight(&self, number: u64) -> Vec<&MessageName> {
        if !self.stand_ins.is_empty() {
            return self.stand_ins[..number as usize].iter().collect();
        }
        let mut left: Vec<_> = self.messages.iter().collect();
        let mut sequence = Vec::new();
        let mut rest = number / self.places();
        while let Some(digits) = rest.checked_sub(1) {
            let choices = left.len() as u64;
            sequence.push(left.remove((digits % choices) as usize));
            rest = digits / choices;
        }
        if let Some(required) = &self.required {
            let place = (number % self.places()) as usize;
            sequence.insert(place.min(sequence.len()), required);
        }
        sequence
    }
}
