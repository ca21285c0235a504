//! Tests what an exhaustive result relies on: steps are deterministic, refusals change nothing, and states with one
//! identity behave alike.
//!
//! Engines keep only identities and paths. The audit follows some of these paths again, at every depth, and keeps the
//! real states: [`sample`] selects them, [`expansion`] takes their steps, and [`merges`] compares those that count as
//! one. Its limits are counts, never times, so its result is the same on every machine.

mod expansion;
mod merges;
mod sample;

pub(crate) use expansion::{
    Arrival, Audited, Effect, NOT_REPEATABLE, changed_by_refusal, same_identity,
};
pub(crate) use sample::Batch;
pub(crate) use sample::Sample;

use crate::audit::expansion::{Expansion, Space, Visited, not_deterministic};
use crate::audit::merges::Merges;
use crate::audit::sample::Member;
use crate::model::Words;
use highwater_base::panics::caught;
use highwater_base::stop;

/// Audits a part of a sample. Returns the first broken requirement. A request to stop ends it early.
pub(crate) fn audit<A: Audited>(space: &A, batch: &Batch) -> Option<String> {
    first_flaw(space, batch)
}

fn first_flaw(space: &dyn Space, batch: &Batch) -> Option<String> {
    let audited = caught(|| run(space, batch));
    // Panics of operations are results like any other, so this one comes from `Hash`, `Clone` or the like.
    audited.unwrap_or_else(|why| Err(format!("the model panics when it runs again: {why}"))).err()
}

/// The states of a level of a batch; `None` where the path has ended.
type Level = Vec<Option<Visited>>;

fn run(space: &dyn Space, batch: &Batch) -> Result<(), String> {
    let mut words = Words::default();
    let mut scratch = None;
    let mut merges = Merges::new(space, batch.budget);
    // Each copy has initial states of its own: clones of a `HashMap` would all have the same order.
    let mut copies: Vec<Level> = Vec::new();
    for _ in 0..batch.budget.copies {
        copies.push(space.initial(&mut words).into_iter().map(Some).collect());
    }
    let identities = |level: &Level| level.iter().flatten().map(|one| one.identity).collect();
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
            let first = space.expand(state, &mut words)?;
            for copy in states {
                let again = space.take_steps(
                    copy.ok_or(NOT_REPEATABLE)?,
                    Some(&mut scratch),
                    &mut words,
                )?;
                compare(space, state, &first, &again)?;
            }
            merges.add(state, first)?;
        }
    }
    merges.finish()
}

/// The states of `members`, from those of the level above. At depth 0, `above` has all initial states.
fn descend(
    space: &dyn Space,
    above: &Level,
    members: &[Member],
    depth: usize,
    words: &mut Words,
) -> Result<Level, String> {
    let mut level = Vec::with_capacity(members.len());
    for siblings in members.chunk_by(|one, other| one.parent == other.parent) {
        if depth == 0 {
            for member in siblings {
                level.push(above.get(member.choice as usize).ok_or(NOT_REPEATABLE)?.clone());
            }
        } else if let Some(parent) = &above[siblings[0].parent as usize] {
            space.follow(parent, siblings, &mut level, words)?;
        } else {
            level.extend(siblings.iter().map(|_| None));
        }
    }
    for state in &mut level {
        state.take_if(|state| !state.arrival.continues);
    }
    Ok(level)
}

/// Fails if two expansions of one state differ.
fn compare(
    space: &dyn Space,
    state: &Visited,
    one: &Expansion,
    other: &Expansion,
) -> Result<(), String> {
    if !space.offer_the_same(one, other) {
        return Err(not_deterministic(space, state, None));
    }
    if one.steps == other.steps {
        return Ok(());
    }
    let only = |one: &Expansion, other: &Expansion| {
        one.steps.iter().find(|step| !other.steps.contains(step)).map(|step| step.0)
    };
    let choice = only(one, other).or_else(|| only(other, one));
    Err(not_deterministic(
        space,
        state,
        choice.and_then(|choice| space.operation_in_words(one, choice)),
    ))
}
