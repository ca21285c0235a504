//! The timers of a node.

use crate::world::clocks::TICK;
use highwater_invariants::clone_in_place;
use smallvec::SmallVec;
use std::hash::{Hash, Hasher};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Timer {
    pub name: &'static str,
    pub ticks: u16,
    /// The time at which it would fire by a true clock. No part of the identity.
    pub due: u64,
    /// The time at which it may fire by its node's clock, if there are clocks.
    pub deadline: u64,
}

/// The timers that are set, the oldest first.
#[derive(Debug, Default)]
pub(crate) struct Timers {
    pub set: SmallVec<Timer, 2>,
}

clone_in_place!(Timers: copied { set } cloned {});

impl Timers {
    pub(crate) fn set(&mut self, name: &'static str, ticks: u16, now: u64, clock: u64) {
        self.take(name);
        self.set.push(Timer {
            name,
            ticks,
            due: now + u64::from(ticks),
            deadline: clock + TICK * u64::from(ticks),
        });
    }

    pub(crate) fn get(&self, name: &str) -> Option<&Timer> {
        self.set.iter().find(|timer| timer.name == name)
    }

    #[inline]
    pub(crate) fn position(&self, name: &str) -> Option<usize> {
        self.set.iter().position(|timer| timer.name == name)
    }

    pub(crate) fn take(&mut self, name: &str) -> Option<Timer> {
        let position = self.position(name)?;
        Some(self.set.remove(position))
    }
}

/// Ignores the order in which they were set.
impl Hash for Timers {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        let mut timers: SmallVec<_, 4> = self.set.iter().map(|it| (it.name, it.ticks)).collect();
        timers.sort_unstable();
        timers.hash(hasher);
    }
}
