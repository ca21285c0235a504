//! The possible states of an object after part of a history.

use crate::bits::Bits;
use crate::object::Table;
use crate::order::Order;
use std::collections::BTreeMap;

/// For the slot of each drain that has begun and not ended, the number of elements that it has removed.
pub(super) type Drained = BTreeMap<usize, usize>;

/// A possible state of the object after some operations.
#[derive(Clone, Debug)]
pub(super) struct Configuration {
    pub(super) state: u32,
    /// The slots of operations that return later and have already taken effect.
    pub(super) done: Bits,
    pub(super) drained: Drained,
    /// The slots of operations that never return and have taken effect.
    pub(super) unknown: Bits,
    /// The order of operations that led here. Other orders to the same configuration are discarded.
    pub(super) order: Order,
}

/// A set of configurations. If two differ only in `unknown`, and one of these sets contains the other, only the
/// configuration with the smaller set is kept.
#[derive(Default)]
pub(super) struct MinimalSets(Table<Shared, Vec<(Bits, Order)>>);

/// The `state`, `done` and `drained` of a configuration.
type Shared = (u32, Bits, Drained);

impl MinimalSets {
    /// Adds a configuration, unless an existing one subsumes it. Returns whether it was added.
    pub(super) fn add(&mut self, one: Configuration) -> bool {
        let known = self.0.entry((one.state, one.done, one.drained)).or_default();
        if known.iter().any(|(fewer, _)| fewer.is_within(&one.unknown)) {
            return false;
        }
        known.retain(|(more, _)| !one.unknown.is_within(more));
        known.push((one.unknown, one.order));
        true
    }

    pub(super) fn into_all(self) -> Vec<Configuration> {
        let all = self.0.into_iter().flat_map(|((state, done, drained), unknown)| {
            unknown.into_iter().map(move |(unknown, order)| Configuration {
                state,
                done: done.clone(),
                drained: drained.clone(),
                unknown,
                order,
            })
        });
        all.collect()
    }
}
