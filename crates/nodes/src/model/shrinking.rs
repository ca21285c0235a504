//! Connects the simplifications of runs to the shrinker.

use super::warm_start;
use crate::shrink::{reschedule, simplify};
use crate::{Node, Nodes, Step};
use highwater_engine::search::shrink::Shrinking;

pub(super) fn shrinking<N: Node>() -> Shrinking<Nodes<N>> {
    Shrinking {
        complexity,
        simpler_operations: |_, step, simpler| simplify::simpler(step, simpler),
        merged: |_, first, second| merged(first, second),
        simpler_models,
        parts,
        without_part,
        renamed,
        written_out_recovery: |run, awaited| {
            run.model.steps_of_recovery(run.start, &run.operations, awaited)
        },
        unfolded: warm_start::unfolded,
        rescheduled: |run, target, proceed| {
            reschedule::shorter(&run.model, (run.start, &run.operations), target, proceed)
        },
        has_quick_trials,
    }
}

/// A stalled recovery goes in circles, unless a clock or steady load makes each state a new one.
fn has_quick_trials<N: Node>(model: &Nodes<N>) -> bool {
    model.setup.declared.can_rebuild
        && !model.claims.stress().has_steady_load()
        && model.simulator().drift().is_none()
}

fn complexity<N: Node>(model: &Nodes<N>, steps: &[Step]) -> u64 {
    model.setup.nodes as u64
        + model.changed_options().len() as u64
        + model.claims.stress().complexity()
        + steps.iter().map(simplify::complexity).sum::<u64>()
}

fn merged(first: &Step, second: &Step) -> Option<Step> {
    let (Step::Wait { ticks }, Step::Wait { ticks: more }) = (first, second) else {
        return None;
    };
    Some(Step::Wait { ticks: ticks.checked_add(*more)? })
}

/// The size stays, because the steps of a removed node must go with it: see [`without_part`].
fn simpler_models<N: Node>(model: &Nodes<N>) -> Vec<Nodes<N>> {
    let mut simpler = Vec::new();
    for stress in model.claims.stress().simpler(model.spec()) {
        let mut other = model.clone();
        other.set_stress(stress);
        simpler.push(other);
    }
    let is_valid = |it: &Nodes<N>| N::check_config(&it.config, it.setup.nodes).is_ok();
    simpler.extend(model.nearer_to_defaults().into_iter().filter(is_valid));
    simpler
}

fn parts<N: Node>(model: &Nodes<N>) -> usize {
    simplify::READS_MAX + model.search.fewest.map_or(0, |_| model.setup.nodes.pow(2))
}

/// Shrinking removes a read, or two nodes at once, because removing one may leave the majority as it is.
/// It never goes below the smallest size that the user allows: with fewer nodes, most protocols fail trivially.
fn without_part<N: Node>(
    model: &Nodes<N>,
    steps: &[Step],
    part: usize,
) -> Option<(Nodes<N>, Vec<Step>)> {
    let Some(pair) = part.checked_sub(simplify::READS_MAX) else {
        return Some((model.clone(), simplify::without_read(model, steps, part)?));
    };
    let mut other = model.clone();
    let pair = [pair / model.setup.nodes, pair % model.setup.nodes];
    let steps = simplify::without_nodes(&mut other.setup, model.search.fewest?, steps, pair)?;
    N::check_config(&other.config, other.setup.nodes).ok()?;
    Some((other, steps))
}

fn renamed<N: Node>(model: &Nodes<N>, steps: &[Step]) -> (Nodes<N>, Vec<Step>) {
    let renumbered = simplify::renumbered(model, steps);
    (model.clone(), renumbered.unwrap_or_else(|| steps.to_vec()))
}
