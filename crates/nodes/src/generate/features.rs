//! Coverage features, and those that one run has reached.
//!
//! A state has several features, such as one for each kind of message in flight. If all kinds together made one feature,
//! nearly every state would have a new one.

use crate::interface::shape::mixed;

/// A kind of coverage feature.
#[derive(Clone, Copy)]
pub(super) enum Family {
    /// The coarse abstract state, with the kind and the staleness of a message in flight.
    Message,
    /// Two nodes that know different voters.
    Voters,
    /// With clocks: a leader that would answer a read at once, and how far others have gone without it.
    Lease,
    /// A kind of input, with the kinds of messages that the node has sent, and the change of its log and its shape.
    Transition,
    /// The kind of a message that arrived after its sender or receiver had changed its epoch, role or ISR.
    Stale,
    /// A feature that a program has reported, with the kind of input.
    Reported,
    /// A kind of message in flight from an epoch that all nodes have forgotten, with the coarse state.
    Forgotten,
    /// A coverage goal that a program has declared, with the number of nodes, and whether entries are committed or not
    /// yet.
    Goal,
}

impl Family {
    /// How often a run continues from a feature of each family.
    pub(crate) const WEIGHTS: [u32; 8] = [2, 3, 2, 1, 2, 6, 4, 6];
}

/// A digest, with its family in the last four bits.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Feature(u64);

impl Feature {
    pub(super) const fn family(self) -> usize {
        (self.0 & 15) as usize
    }
}

/// A feature that a run has reached, after this number of steps.
#[derive(Clone, Copy, Debug)]
pub(super) struct Hit {
    pub feature: Feature,
    pub steps: u32,
}

/// The hits of a run, in order.
#[derive(Default)]
pub(super) struct Hits {
    pub all: Vec<Hit>,
    /// Number of steps so far.
    pub steps: u32,
}

impl Hits {
    #[inline]
    pub(super) fn add(&mut self, family: Family, parts: &[u64]) {
        let digest = parts.iter().fold(0, |digest, part| mixed(digest ^ part));
        self.all.push(Hit { feature: Feature(digest << 4 | family as u64), steps: self.steps });
    }
}
