//! The search that many tests run.

use highwater::invariants::Selection;
use highwater_engine::search::{Campaign, Stop};

/// The first sequences of seed 0, whatever they violate.
pub fn campaign<S>(source: &S, sequences: u64, selection: Selection) -> Campaign<'_, S> {
    let (range, stop) = (0..sequences, Stop::AtEnd);
    Campaign { source, seed: 0, range, selection, stop, check_determinism: false }
}
