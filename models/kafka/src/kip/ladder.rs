//! The smallest size at which each specification violates an invariant, and whether the next specification fixes it.

use crate::kip::model::KipModel;
use crate::kip::rules::Preset;
use crate::kip::state::KipSettings;
use highwater_invariants::{InvariantId, Selection};
use highwater_registry::any::AnyModel;

/// Constants of a specification.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Size {
    /// Number of replicas.
    pub replicas: usize,
    /// Maximum number of records, in each log and in total.
    pub records: u8,
    /// The last leader epoch.
    pub max_leader_epoch: u8,
}

/// The sizes that are tried, in this order.
pub const SIZES: [Size; 10] = [
    size(2, 1, 0),
    size(2, 1, 1),
    size(2, 1, 2),
    size(2, 2, 0),
    size(2, 2, 1),
    size(2, 2, 2),
    size(3, 1, 0),
    size(3, 1, 1),
    size(3, 1, 2),
    size(3, 2, 1),
];

const fn size(replicas: usize, records: u8, max_leader_epoch: u8) -> Size {
    Size { replicas, records, max_leader_epoch }
}

/// The result of an exploration of one size.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tried {
    /// The invariant holds in all states. Contains their number.
    Holds(u64),
    /// The invariant is violated. Contains the number of steps in the shortest counterexample.
    Breaks(usize),
    /// The exploration was interrupted.
    Unknown,
}

/// A specification and one of its invariants.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Rung {
    /// The specification.
    pub preset: Preset,
    /// The invariant.
    pub invariant: InvariantId,
    /// The first size with a violation, and its number of steps; `None` if the invariant holds at all sizes.
    pub breaks: Option<(Size, usize)>,
    /// The next specification, and its result at that size.
    pub next: Option<(Preset, Tried)>,
}

/// Explores one specification at one size on the current rayon pool.
pub(super) fn explore(
    preset: Preset,
    size: Size,
    invariant: InvariantId,
    go_on: impl Fn() -> bool,
) -> Tried {
    let Size { replicas, records, max_leader_epoch } = size;
    let model = KipModel {
        settings: KipSettings {
            replicas,
            log_size: records,
            max_records: records,
            max_leader_epoch,
            rules: preset.rules(),
        },
    };
    let explored = AnyModel::new(model).explore(Selection::only(invariant), &go_on);
    match explored.counterexamples.first() {
        Some(counterexample) => Tried::Breaks(counterexample.scenario.operations.len()),
        None if explored.is_clean() => Tried::Holds(explored.distinct()),
        None => Tried::Unknown,
    }
}

/// Explores every specification with each invariant; `None` if interrupted.
pub fn ladder(go_on: impl Fn() -> bool) -> Option<Vec<Rung>> {
    let mut rungs = Vec::new();
    for (index, preset) in Preset::ALL.into_iter().enumerate() {
        for invariant in [InvariantId::WeakIsr, InvariantId::StrongIsr] {
            let mut breaks = None;
            for size in SIZES {
                match explore(preset, size, invariant, &go_on) {
                    Tried::Holds(_) => {}
                    Tried::Breaks(steps) => {
                        breaks = Some((size, steps));
                        break;
                    }
                    Tried::Unknown => return None,
                }
            }
            let next = Preset::ALL.get(index + 1).copied();
            let next = breaks
                .zip(next)
                .map(|((size, _), next)| (next, explore(next, size, invariant, &go_on)));
            if let Some((_, Tried::Unknown)) = next {
                return None;
            }
            rungs.push(Rung { preset, invariant, breaks, next });
        }
    }
    Some(rungs)
}
