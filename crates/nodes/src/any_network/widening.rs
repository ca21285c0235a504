//! The change that [`Node::for_proofs`] makes to a model.
//!
//! It keeps every run of the model, so a clean verdict need not name it. But it may add runs, so a violation is
//! replayed without it, or else [retraced](retrace).

use super::budget::Budget;
use super::checker::Checker;
use super::guided::Guided;
use super::ids::LabelId;
use super::rungs::{Measurements, has_memory};
use super::space::Space;
use super::stop::{Counts, Stop};
use super::subject::ErasedModel;
use super::visited::State;
use crate::{Node, Nodes, Step};
use highwater_engine::model::{Fixed, Model, Parameter};
use highwater_registry::proof::Task;
use serde_json::Value;
use std::sync::Arc;

/// The most effort for retracing a run: some seconds.
const RETRACING_EFFORT: u64 = 400_000_000;

pub(super) struct Widening<N: Node> {
    /// The parameters that it changes, each with its value before and after.
    changes: Vec<(Parameter<Nodes<N>>, Value, Value)>,
    /// Whether the user has given one of them. A part of the change could lose runs, so none of it is made then.
    is_overruled: bool,
}

pub(super) fn widened<N: Node>(mut model: Nodes<N>) -> Nodes<N> {
    N::for_proofs(Arc::make_mut(&mut model.config));
    model.declare_choices();
    model
}

impl<N: Node> Widening<N> {
    pub(super) fn of(model: &Nodes<N>, fixed: &Fixed) -> Self {
        let wide = widened(model.clone());
        let changes = Nodes::common_parameters().into_iter().filter_map(|parameter| {
            let [before, after] = [model, &wide].map(|it| parameter.get(it));
            (before != after).then_some((parameter, before, after))
        });
        let changes: Vec<_> = changes.collect();
        let is_overruled = changes.iter().any(|(it, ..)| fixed.contains(it.name()));
        Self { changes, is_overruled }
    }

    pub(super) fn applied(&self, model: &Nodes<N>) -> Nodes<N> {
        if self.is_overruled { model.clone() } else { widened(model.clone()) }
    }

    /// The changed parameters of a model, with their former values. Another configuration may have values of its own.
    fn in_force(&self, model: &Nodes<N>) -> impl Iterator<Item = (&Parameter<Nodes<N>>, &Value)> {
        let changes = self.changes.iter().filter(|(it, _, after)| it.get(model) == *after);
        changes.map(|(parameter, before, _)| (parameter, before))
    }

    /// The model without the change, if there is one, and that is valid.
    pub(super) fn undone(&self, model: &Nodes<N>) -> Option<Nodes<N>> {
        self.in_force(model).next()?;
        let mut own = model.clone();
        for (parameter, before) in self.in_force(model) {
            parameter.set(&mut own, before).ok()?;
        }
        own.complete().is_ok().then_some(own)
    }

    /// The changed parameters, each after a comma.
    pub(super) fn in_words(&self, model: &Nodes<N>) -> String {
        let words = |it: &Parameter<_>| format!(", {} {}", it.option(), it.as_typed(model));
        self.in_force(model).map(|(parameter, _)| words(parameter)).collect()
    }
}

/// Looks for a violation of the given model, among its runs in which the checks see what they see in a violating run
/// of the widened one. The given model may need more steps for that, such as timeouts.
pub(super) fn retrace(
    [given, wide]: [&dyn ErasedModel; 2],
    (start, steps): (usize, &[Step]),
    budget: &Budget,
    task: &Task<'_>,
) -> Result<(), Stop> {
    let measurements = Measurements::default();
    let proceed = |Counts { work, effort, .. }| {
        let lacks_memory = measurements.begin_if_due() && !has_memory(task, work);
        let may_go_on = effort < RETRACING_EFFORT && (task.proceed)() && !lacks_memory;
        if may_go_on { Ok(()) } else { Err(Stop::Limit("a limit of retracing")) }
    };
    proceed(Counts::default())?;
    let selection = task.selection;
    let mut space = Space::new(given.spec(), given.subject(selection), budget, &proceed)?;
    let mut run = Checker::new(wide.subject(selection))?;
    let (mut state, mut epochs, mut monitors) = (State::default(), Vec::new(), Vec::new());
    let mut steps = steps.iter();
    let mut holds = run.checked(|it, findings| it.start(start, findings))?.is_some();
    while holds {
        let subject = &mut space.monitors.checker.subject;
        subject.restore(&*run.subject.ghost());
        subject.world().clone_from(run.subject.world());
        let unlimited = space.observe(&mut state, &mut epochs);
        monitors.extend([unlimited, state.monitor]);
        let Some(step) = steps.next() else { break };
        holds = run.checked(|it, findings| it.apply(step, findings))?.is_some();
    }
    monitors.reverse();
    let Some(&last) = monitors.first() else { return Ok(()) };
    // Unless an entry is lost there, the goal is one that no run gets to. So the search visits all it can.
    let is_loss = holds && space.monitors.known.all[last].missing.is_some();
    let label = (!is_loss).then_some(LabelId::PANIC);
    Guided::new(&mut space, &monitors, label)?.find_violation(&mut space).map(drop)
}
