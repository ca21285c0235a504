//! The length of a shortest violation of one property, found by exploring all states.

use highwater::invariants::Selection;
use highwater::model::Checked;
use highwater_engine::explore::{Exploration, Extent};

/// The number of operations in a shortest run that violates the property; `None` if no run does.
pub fn shortest<M: Checked>(model: &M, invariant: &str) -> Option<usize> {
    let property = model.properties().into_iter().find(|one| one.name() == invariant).unwrap();
    let selection = Selection::only(property);
    let explored = Exploration { selection, ..Exploration::of(model) }.run(|| true, |_| ());
    assert!(explored.counts.tested[property.index()] > 0, "{invariant} was not tested");
    let first = explored.counterexamples.first().map(|one| one.scenario.operations.len());
    let extent = if first.is_none() { Extent::Exhausted } else { Extent::AtViolation };
    assert_eq!(explored.extent, extent);
    first
}
