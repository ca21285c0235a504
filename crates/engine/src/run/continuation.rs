//! Continues a run in many ways, to see whether a violation is only delayed.

use crate::model::{Aftermath, Capability, Checked, LaterPhase, Words};
use highwater_base::dice::Dice;
use highwater_base::panics::caught;
use highwater_base::stop;
use highwater_types::{Findings, PropertyId};
use std::collections::{HashSet, VecDeque};

/// Number of operations that the breadth-first search tries. It finds violations that need a few exact steps.
const TRIES_MAX: usize = 4096;
/// Number of random walks, and of operations in each. They find violations that need many ordinary steps.
const WALKS: u64 = 128;
const OPERATIONS_MAX: usize = 96;

/// A run so far.
type Prefix<M> = (<M as crate::model::Model>::State, <M as Checked>::Ghost);

/// Takes the place of [`can_violate`] for a model that wraps another, so that its loops have the inner type.
#[derive(Debug)]
pub struct Continuing<M: Checked>(pub fn(&M, &M::State, &M::Ghost, Option<PropertyId>) -> bool);

impl<M: Checked> Capability<M> for Continuing<M> {}

/// Whether a bounded search from this point of a run violates `property`; for `None`, whether it finds a panic.
#[inline(never)]
pub fn can_violate<M: Checked>(
    model: &M,
    state: &M::State,
    ghost: &M::Ghost,
    property: Option<PropertyId>,
) -> bool {
    if let Some(Continuing(inner)) = Continuing::of(model) {
        return inner(model, state, ghost, property);
    }
    if model.facts().has_slow_steps {
        return false;
    }
    let prefix = &(state.clone(), ghost.clone());
    let violates = |continuation: &dyn Fn(&mut Findings)| {
        let mut findings = Findings::default();
        let panics = caught(|| continuation(&mut findings)).is_err();
        property.map_or(panics, |it| findings.violations.iter().any(|one| one.property == it))
    };
    let aftermath = property.map_or(Aftermath::Whole, Aftermath::Until);
    violates(&|findings| breadth_first(model, prefix, findings))
        || (0..WALKS).any(|walk| {
            violates(&|findings| {
                walk_from(model, prefix.clone(), Dice::new(0, walk), aftermath, findings);
            })
        })
}

fn breadth_first<M: Checked>(model: &M, prefix: &Prefix<M>, findings: &mut Findings) {
    let mut queue = VecDeque::from([prefix.clone()]);
    let mut visited = HashSet::new();
    let mut words = Words::default();
    let mut offered = Vec::new();
    let mut tries = 0;
    while let Some(before) = queue.pop_front().filter(|_| tries < TRIES_MAX) {
        offered.clear();
        model.offer(&before.0, &mut offered);
        tries += offered.len();
        for operation in &offered {
            stop::check();
            let (mut state, mut ghost) = before.clone();
            let outcome = model.apply_watched(&mut state, operation, &mut ghost, findings);
            if outcome.is_halted() || (outcome.is_refused() && !M::REFUSAL_CHANGES_STATE) {
                continue;
            }
            words.clear();
            model.identify(&state, &mut words);
            model.identify_ghost(&ghost, &mut words);
            if visited.insert(words.hash()) && model.is_within_bounds(&state) {
                queue.push_back((state, ghost));
            }
        }
    }
}

fn walk_from<M: Checked>(
    model: &M,
    prefix: Prefix<M>,
    mut dice: Dice,
    aftermath: Aftermath,
    findings: &mut Findings,
) {
    let (mut state, mut ghost) = prefix;
    let mut offered = Vec::new();
    'walk: for _ in 0..OPERATIONS_MAX {
        offered.clear();
        model.offer(&state, &mut offered);
        while !offered.is_empty() {
            stop::check();
            let operation = offered.swap_remove(dice.below(offered.len() as u32) as usize);
            let outcome = model.apply_watched(&mut state, &operation, &mut ghost, findings);
            if outcome.is_halted() || !model.is_within_bounds(&state) {
                return;
            }
            if !outcome.is_refused() {
                continue 'walk;
            }
        }
        break;
    }
    if model.settle(&mut state, &mut ghost, findings, &mut LaterPhase::new(aftermath)).is_none() {
        model.recover(&mut state, &mut ghost, findings, &mut LaterPhase::new(aftermath));
    }
}
