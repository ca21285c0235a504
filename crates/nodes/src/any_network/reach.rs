//! The coverage goals that the runs of a rung reach. Some depend on a run's past, which no state keeps. So the
//! exploration only suggests runs, and a coverage goal counts once the simulator has reached it.

use super::ids::{StateId, TransitionId};
use super::path::{self, Suffix};
use super::search::Search;
use super::space::Space;
use super::stop::Stop;
use super::visited::Visited;
use crate::checks::goals_of_proofs;

/// A bit for each coverage goal that the simulator reaches, besides the `confirmed` ones.
pub(super) fn goals(search: &mut Search<'_>, mut confirmed: u128) -> Result<u128, Stop> {
    let Search { space, visited, suggestions, .. } = search;
    let reported = reported(space);
    for (item, steps) in suggestions.all() {
        for &(state, transition) in steps {
            if item.goals & reported & !confirmed != 0 {
                confirmed |= replay(space, visited, state, transition)?;
            }
        }
    }
    Ok(confirmed)
}

/// A bit for each coverage goal that a proof reports.
pub(super) fn reported(space: &Space<'_>) -> u128 {
    goals_of_proofs(space.table.spec()).iter().map(|it| 1 << it.0).sum()
}

/// The coverage goals of a real run that ends with a step from a visited state.
pub(super) fn replay(
    space: &mut Space<'_>,
    visited: &Visited,
    state: StateId,
    transition: TransitionId,
) -> Result<u128, Stop> {
    let (start, steps) = path::run_to(space, visited, state, Suffix::Step(transition))?;
    space.monitors.checker.replay(start, &steps)?.ok_or(Stop::Violation(start, steps))
}
