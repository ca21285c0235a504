//! The situations that the runs of a rung reach. Some depend on a run's past, which no state keeps. So the exploration
//! only suggests runs, and a situation counts once the simulator has reached it.

use super::ids::{StateId, TransitionId};
use super::path::{self, Suffix};
use super::space::Space;
use super::stop::Stop;
use super::visited::Visited;
use crate::checks::situations_of_proofs;
use std::collections::BTreeMap;

#[derive(Default)]
pub(super) struct Reach {
    /// For the bit of each situation: how often it was suggested, and some of the states and transitions.
    suggested: BTreeMap<usize, (u64, Vec<(StateId, TransitionId)>)>,
    /// A bit for each situation that the simulator has reached.
    pub confirmed: u128,
}

impl Reach {
    #[inline]
    pub fn suggest(&mut self, mut situations: u128, state: StateId, transition: TransitionId) {
        while situations != 0 {
            let (count, steps) =
                self.suggested.entry(situations.trailing_zeros() as usize).or_default();
            *count += 1;
            if count.is_power_of_two() {
                steps.push((state, transition));
            }
            situations &= situations - 1;
        }
    }
}

/// The names of the reached situations.
pub(super) fn situations(
    reach: &mut Reach,
    space: &mut Space<'_>,
    visited: &Visited,
) -> Result<Vec<&'static str>, Stop> {
    let Reach { suggested, confirmed } = reach;
    let all = situations_of_proofs(space.table.simulator);
    for (bit, _) in &all {
        for &(state, transition) in suggested.get(bit).into_iter().flat_map(|it| &it.1) {
            if *confirmed >> bit & 1 == 1 {
                break;
            }
            let (start, steps) = path::run_to(space, visited, state, Suffix::Step(transition))?;
            let reached = space.monitors.checked(|subject, findings| {
                subject.start(start, findings);
                for step in &steps {
                    subject.apply(step, findings);
                }
                subject.checks().take_situations()
            });
            *confirmed |= reached?.ok_or(Stop::Violation(start, steps))?;
        }
    }
    Ok(all.into_iter().filter(|it| *confirmed >> it.0 & 1 == 1).map(|it| it.1).collect())
}
