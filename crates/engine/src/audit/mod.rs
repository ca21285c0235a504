//! Tests what an exhaustive result relies on: steps are deterministic, refusals change nothing, and states with one
//! identity behave alike.
//!
//! Engines keep only identities and paths. The audit follows some of these paths again, at every depth, and keeps the
//! real states: [`sample`] selects them, [`expansion`] takes their steps, and [`merges`] compares those that count as
//! one. Its limits are counts, never times, so its result is the same on every machine.

mod expansion;
mod merges;
mod sample;

pub(crate) use expansion::{Arrival, Audited, Effect, changed_by_refusal, same_identity};
pub use sample::Batch;
pub(crate) use sample::Sample;

use crate::audit::expansion::{Expansion, Visited};
use crate::audit::merges::Merges;
use crate::audit::sample::Member;
use crate::model::{Model, Words};
use crate::run::state_in_short;
use highwater_base::panics::caught;
use highwater_base::stop;

/// The error for a path that cannot be followed a second time.
pub(crate) const NOT_REPEATABLE: &str = "the same operations led to another state when they were applied again; look for \
     a `HashMap` or `HashSet`, random numbers, clocks or global variables";

/// Audits a part of a sample. Returns the first broken requirement. A request to stop ends it early.
pub(crate) fn audit<A: Audited>(space: &A, batch: &Batch) -> Option<String> {
    let audited = caught(|| run(space, batch));
    // Panics of operations are results like any other, so this one comes from `Hash`, `Clone` or the like.
    audited.unwrap_or_else(|why| Err(format!("the model panics when it runs again: {why}"))).err()
}

/// The states of a level of a batch; `None` where the path has ended.
type Level<A> = Vec<Option<Visited<A>>>;

fn run<A: Audited>(space: &A, batch: &Batch) -> Result<(), String> {
    let mut words = Words::default();
    let mut merges = Merges::new(space, batch.budget);
    // Each copy has initial states of its own: clones of a `HashMap` would all have the same order.
    let mut copies: Vec<Level<A>> = Vec::new();
    for _ in 0..batch.budget.copies {
        copies.push(Visited::initial(space, &mut words).into_iter().map(Some).collect());
    }
    let identities = |level: &Level<A>| level.iter().flatten().map(|one| one.identity).collect();
    let identities: Vec<Vec<u128>> = copies.iter().map(identities).collect();
    if identities.iter().any(|one| *one != identities[0]) {
        return Err("the initial states differ from one call to the next".into());
    }
    for initial in copies[0].iter().flatten() {
        merges.visit(initial.clone())?;
    }
    for (depth, members) in batch.levels.iter().enumerate() {
        if stop::is_requested() {
            return Ok(());
        }
        for copy in &mut copies {
            *copy = descend(space, copy, members, depth, &mut words)?;
        }
        for (index, _) in members.iter().enumerate().filter(|(_, one)| one.is_sampled) {
            let mut states = copies.iter().map(|copy| copy[index].as_ref());
            let Some(state) = states.next().flatten() else { continue };
            let first = Expansion::of(space, state, &mut words)?;
            for copy in states {
                let again = Expansion::of(space, copy.ok_or(NOT_REPEATABLE)?, &mut words)?;
                if let Some(operation) = first.first_difference(&again) {
                    return Err(not_deterministic(space, state, operation));
                }
            }
            merges.add(state, first)?;
        }
    }
    merges.finish()
}

/// The states of `members`, from those of the level above. At depth 0, `above` has all initial states.
fn descend<A: Audited>(
    space: &A,
    above: &Level<A>,
    members: &[Member],
    depth: usize,
    words: &mut Words,
) -> Result<Level<A>, String> {
    let (mut level, mut offered) = (Vec::with_capacity(members.len()), Vec::new());
    for siblings in members.chunk_by(|one, other| one.parent == other.parent) {
        if depth == 0 {
            for member in siblings {
                level.push(above.get(member.choice as usize).ok_or(NOT_REPEATABLE)?.clone());
            }
        } else if let Some(parent) = &above[siblings[0].parent as usize] {
            offered.clear();
            space.model().offer(A::state(&parent.node), &mut offered);
            for member in siblings {
                let operation = offered.get(member.choice as usize);
                let operation = operation.filter(|one| space.allows(&parent.node, one));
                let operation = operation.ok_or(NOT_REPEATABLE)?;
                let mut node = parent.node.clone();
                level.push(match space.apply(&parent.node, &mut node, operation) {
                    Effect::Arrived(arrival) => Some(Visited::new(space, node, arrival, words)),
                    Effect::Limited => None,
                    Effect::Refused => {
                        return Err(not_deterministic(space, parent, Some(operation)));
                    }
                });
            }
        } else {
            level.extend(siblings.iter().map(|_| None));
        }
    }
    for state in &mut level {
        state.take_if(|state| !state.arrival.continues);
    }
    Ok(level)
}

#[cold]
fn not_deterministic<A: Audited>(
    space: &A,
    state: &Visited<A>,
    operation: Option<&<A::Model as Model>::Operation>,
) -> String {
    let what = match operation {
        Some(one) => format!("\"{}\" has different results", space.model().operation_in_words(one)),
        None => "the offered operations or their order differ".into(),
    };
    format!(
        "{what} from one run to the next, in state {}: the model is not deterministic. The usual causes are the \
         order of a `HashMap` or `HashSet`, random numbers, clocks and global variables",
        state_in_short(A::state(&state.node))
    )
}
