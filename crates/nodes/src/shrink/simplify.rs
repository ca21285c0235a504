//! Simpler steps, for shrinking.

use crate::world::Effects;
use crate::world::setup::Setup;
use crate::{Id, Node, Nodes, Read, Step, Value};
use highwater_base::panics::caught;
use highwater_engine::model::{Model, Operation, Outcome};

/// Adds simpler forms of a step: a milder fault, a strong write, or the same step with choice 0.
pub(crate) fn simpler(step: &Step, simpler: &mut Vec<Step>) {
    match (step, step.node()) {
        (Step::Crash { .. }, _) => {}
        (_, Some(node)) if step.is_crash() => {
            simpler.extend([Step::Crash { node }, Step::PowerLoss { node, keep: 0 }]);
        }
        (&Step::LeaderWrite { node, value, choice }, _) => {
            simpler.push(Step::Write { node, value, choice });
        }
        (&Step::Drift { slow }, _) => {
            simpler.extend(slow.iter().map(|node| Step::Drift { slow: slow - [node].into() }));
        }
        (&Step::Wait { ticks: ticks @ 2.. }, _) => {
            // A binary search for the shortest wait.
            simpler.extend(
                (1..=ticks.ilog2()).map(|shift| Step::Wait { ticks: ticks - (ticks >> shift) }),
            );
        }
        (&Step::IoError { node, after }, _) => {
            simpler.extend((0..after).map(|after| Step::IoError { node, after }));
        }
        _ => {}
    }
    let mut first = step.clone();
    if first.choice_mut().is_some_and(|choice| std::mem::take(choice) > 0) {
        simpler.push(first);
    }
}

pub(crate) fn complexity(step: &Step) -> u64 {
    let size = match *step {
        Step::PowerLoss { keep, .. } => keep.min(1),
        Step::Drift { slow } => slow.len() as u16,
        Step::Wait { ticks } => ticks,
        Step::IoError { after, .. } => after.into(),
        _ => 0,
    };
    let choice = step.clone().choice_mut().map_or(0, |choice| *choice);
    2 * step.kind().0 as u64 + u64::from(size) + u64::from(choice)
}

/// Number of reads that shrinking tries to replace.
pub(crate) const READS_MAX: usize = 8;

/// The steps with a write in place of read number `read`, from 0. Where reads go through the log, a violation is easier
/// to follow with values than with blank entries.
pub(crate) fn without_read<N: Node>(
    model: &Nodes<N>,
    steps: &[Step],
    read: usize,
) -> Option<Vec<Step>> {
    let mut steps = steps.to_vec();
    let step = steps.iter_mut().filter(|step| matches!(step, Step::Read { .. })).nth(read)?;
    if let Step::Read { node, choice, .. } = *step {
        *step = Step::Write { node, value: Value::new(0), choice };
    }
    Some(with_new_numbers(model, steps))
}

/// Removes two nodes, or one if they are equal; the last nodes take their numbers. `None` unless the later node comes
/// first, and `fewest` are left.
pub(crate) fn without_nodes(
    setup: &mut Setup,
    fewest: usize,
    steps: &[Step],
    [later, earlier]: [usize; 2],
) -> Option<Vec<Step>> {
    let mut steps = steps.to_vec();
    (earlier <= later && later < setup.nodes).then_some(())?;
    for node in [later].into_iter().chain((earlier < later).then_some(earlier)) {
        setup.nodes -= 1;
        (setup.nodes >= fewest).then_some(())?;
        for step in &mut steps {
            step.swap_nodes([node, setup.nodes].map(Id::new));
        }
    }
    steps.retain_mut(|step| match *step {
        Step::Partition { ref mut nodes } | Step::Drift { slow: ref mut nodes } => {
            *nodes = *nodes & setup.all();
            !nodes.is_empty()
        }
        Step::Deliver { from, .. }
        | Step::Drop { from, .. }
        | Step::Duplicate { from, .. }
        | Step::Cut { from, .. }
        | Step::Act { peer: Some(from), .. }
            if !setup.has(from) =>
        {
            false
        }
        _ => step.node().is_none_or(|node| setup.has(node)),
    });
    Some(steps)
}

/// The steps with their requests numbered in order. Messages keep their names, which may become inexact.
pub(crate) fn with_new_numbers<N: Node>(model: &Nodes<N>, mut steps: Vec<Step>) -> Vec<Step> {
    let used_by = |warm_start| {
        let mut cluster = model.start(0)?;
        model.apply(&mut cluster, warm_start);
        Some(cluster.world.shared.clients.writes)
    };
    let warm_start = steps.first().filter(|it| matches!(it, Step::WarmStart { .. }));
    let used = warm_start.and_then(|it| caught(|| used_by(it)).ok()?).unwrap_or(0);
    let mut values = Value::all(Value::COUNT).skip(used.into());
    let mut reads = (1..=u16::MAX).map(Read);
    for step in &mut steps {
        step.renumber(|| values.next(), || reads.next());
    }
    steps
}

/// The same run with requests numbered without gaps, in which each step names exactly the message that it takes.
pub(crate) fn renumbered<N: Node>(model: &Nodes<N>, steps: &[Step]) -> Option<Vec<Step>> {
    let mut old = model.start(0)?.without_trail();
    let mut new = old.clone();
    let mut renumbered = Vec::new();
    for step in steps {
        let before = old.world.shared.wire.clone();
        let mut effects = Effects::default();
        let outcome = caught(|| old.apply(model, step, &mut effects, None));
        if outcome.as_ref().is_ok_and(Outcome::is_refused) {
            continue;
        }
        let mut same = effects.into_offered(step.clone());
        let clients = &new.world.shared.clients;
        same.renumber(|| clients.next_value(), || clients.next_read())?;
        if let Some((from, to, message)) = same.message_mut() {
            // Both runs send corresponding messages in the same order.
            let taken = before.find(from, to, message, false)?;
            let index = before.between(from, to).position(|it| it.position == taken.position)?;
            *message =
                new.world.shared.wire.name(new.world.shared.wire.between(from, to).nth(index)?);
        }
        let _ = caught(|| new.apply(model, &same, &mut Effects::default(), None));
        renumbered.push(same);
    }
    Some(renumbered)
}
