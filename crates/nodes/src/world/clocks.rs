//! Clocks with bounded drift. Each runs at one of the two extreme rates; changing between them gives all others.

use crate::Id;
use highwater_engine::collections::Set;
use highwater_invariants::MAX_NODES;

/// Clocks count microseconds, so that short waits drift too.
pub(crate) const TICK: u64 = 1000;

#[derive(Clone, Hash, Debug)]
pub(crate) struct Clocks {
    /// The percentage by which fast clocks outrun slow ones.
    drift: u8,
    pub slow: Set<Id>,
    pub now: [u64; MAX_NODES + 1],
}

impl Clocks {
    /// Clocks that are whole seconds apart. The first is neither the earliest nor the latest.
    pub(crate) fn new(drift: u8) -> Self {
        Self {
            drift,
            slow: Set::new(),
            now: std::array::from_fn(|node| (1 + (node as u64 ^ 1)) * 1000 * TICK),
        }
    }

    /// Begins a clock anew, before any time that its first process has read.
    pub(crate) fn reset(&mut self, node: Id) {
        self.now[node.index()] = 500 * TICK;
    }

    /// The time since the start, on the first clock.
    pub(crate) fn elapsed_ticks(&self) -> u64 {
        self.now[0].saturating_sub(Self::new(0).now[0]) / TICK
    }

    fn slowness(&self, node: usize) -> u64 {
        100 + if self.slow.contains(&Id::new(node)) { self.drift.into() } else { 0 }
    }

    /// The time on a fast clock until a node's clock shows `deadline`.
    pub(crate) fn until(&self, node: Id, deadline: u64) -> u64 {
        deadline.saturating_sub(self.now[node.index()]) * self.slowness(node.index()) / 100
    }

    /// Converts a duration on a fast clock to this node's clock. It rounds so that the drift stays within its bound.
    pub(crate) fn measured(&self, node: usize, time: u64) -> u64 {
        (time * 100).div_ceil(self.slowness(node))
    }

    pub(crate) fn pass(&mut self, time: u64) {
        for node in 0..self.now.len() {
            self.now[node] += self.measured(node, time);
        }
    }
}
