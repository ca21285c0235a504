//! What the events of nodes do not say by themselves: which messages are late, and which field a missing rule affects.
//! Times are omitted from a counterexample that does not depend on them.

use crate::deliveries::Delivery;
use crate::{Annotations, Event, Picture};
use highwater_base::debug_text::differences;
use highwater_engine::model::Checked;
use highwater_engine::panel::{EventKind, Tone, event_kinds};
use highwater_engine::run::{Failure, Phase, Remedy, Run, Scenario, caught};
use highwater_engine::vocabulary::{NodeText, events};
use highwater_types::Selection;
use std::collections::BTreeMap;

/// Number of fields that a remark names.
const FIELDS_MAX: usize = 3;

event_kinds! {
    pub(super) LATE = "message_late", "{}" { labels: &["{0}", "late"], tone: Tone::Notable };
    pub(super) HARM = "harm", "{}" { labels: &["{0}"], tone: Tone::Bad };
}

/// An event to add to a step.
pub(super) struct Remark {
    pub step: usize,
    pub kind: &'static EventKind,
    pub actor: usize,
    pub words: String,
}

/// A field that the harmful step leaves otherwise than it would under a remedy.
#[derive(Clone, Debug)]
pub(crate) struct WrongField {
    pub name: String,
    /// Its value before the step, if the step changes it.
    pub old: Option<String>,
    pub wrong: String,
    pub right: String,
}

impl WrongField {
    pub(crate) fn should_not_change(&self) -> bool {
        self.old.as_ref() == Some(&self.right)
    }

    fn in_words(&self) -> String {
        let Self { name, old, wrong, right } = self;
        let old = old.as_ref().map_or_default(|old| format!("{old} → "));
        let due =
            if self.should_not_change() { "not change".into() } else { format!("be {right}") };
        format!("{name}: {old}{wrong}, but should {due}")
    }
}

/// The fields that the harmful step leaves wrong, and the remarks on that step.
pub(super) fn harm<M: Checked>(
    scenario: &Scenario<M>,
    annotations: &Annotations<M>,
    remedy: &Remedy<M>,
) -> Option<(Vec<WrongField>, Vec<Remark>)> {
    let (model, step) = (&scenario.model, remedy.harm?);
    let (operation, earlier) = scenario.operations[..step].split_last()?;
    let mut state = model.start(scenario.start)?;
    for operation in earlier {
        model.apply(&mut state, operation);
    }
    let actor_states = annotations.actor_states;
    let after = |model: &M| {
        let mut state = state.clone();
        model.take_over(&mut state);
        model.apply(&mut state, operation);
        actor_states(model, &state)
    };
    let (before, wrong, right) = (actor_states(model, &state), after(model), after(&remedy.model));
    let actor = (0..before.len()).find(|&it| wrong[it] != right[it])?;
    let changes = differences(&before[actor], &wrong[actor]);
    let mut fields = differences(&wrong[actor], &right[actor]);
    let [runs, should_run] = [&wrong, &right].map(|it| NodeText(&it[actor]).memory().is_some());
    if runs != should_run {
        let words = if runs { "runs, but should stop" } else { "stops, but should run" };
        return Some((Vec::new(), vec![Remark { step, kind: &HARM, actor, words: words.into() }]));
    }
    // A disk usually repeats a part of the memory.
    if fields.iter().any(|[name, ..]| name.starts_with(NodeText::MEMORY)) {
        fields.retain(|[name, ..]| name.starts_with(NodeText::MEMORY) || name == NodeText::TIMERS);
    }
    let fields = fields.into_iter().take(FIELDS_MAX).map(|[path, wrong, right]| WrongField {
        name: NodeText::relative(NodeText::MEMORY, &path).into(),
        old: changes.iter().find(|it| it[0] == path).map(|[_, old, _]| old.clone()),
        wrong,
        right,
    });
    let fields: Vec<_> = fields.collect();
    let remark = |it: &WrongField| Remark { step, kind: &HARM, actor, words: it.in_words() };
    let remarks = fields.iter().map(remark).collect();
    Some((fields, remarks))
}

/// Whether the same operation fails in the same way, however wrong the clocks are.
pub(super) fn is_timeless<M: Checked>(
    scenario: &Scenario<M>,
    annotations: &Annotations<M>,
    failure: &Failure,
) -> bool {
    let fails_alike = |model: &M| {
        let mut run = Run::new(model, scenario.start, Selection::only(failure.property()));
        for operation in &scenario.operations[..failure.operation] {
            run.apply(operation);
        }
        run.failures().first() == Some(failure)
    };
    let models = (annotations.with_wrong_clocks)(&scenario.model, &scenario.operations);
    failure.phase == Phase::Operations
        && !models.is_empty()
        && caught(|| models.iter().all(fails_alike)) == Ok(true)
}

impl Picture {
    pub(super) fn shows_harm(&self) -> bool {
        self.kinds.contains(&HARM)
    }

    /// A remark for each late message.
    pub(super) fn late_messages(&self) -> Vec<Remark> {
        let remark = |delivery: Delivery| {
            let (step, actor) = (delivery.step, self.messages[delivery.message].to);
            Some(Remark { step, kind: &LATE, actor, words: delivery.lateness_in_words(self)? })
        };
        self.deliveries().into_iter().filter_map(remark).collect()
    }

    /// Adds remarks, and numbers the events anew.
    pub(super) fn add_remarks(&mut self, remarks: Vec<Remark>, omits_times: bool) {
        let mut added = BTreeMap::<_, Vec<_>>::new();
        for Remark { step, kind, actor, words } in remarks {
            if !self.kinds.contains(kind) {
                self.kinds.push(*kind);
            }
            let kind = self.kinds.iter().take_while(|&it| it != kind).count();
            let event = Event {
                tick: None,
                kind,
                actor: Some(actor),
                values: vec![words.into()],
                message: None,
            };
            added.entry(step).or_default().push(event);
        }
        let (mut numbers, mut next) = (Vec::new(), 0);
        for (index, step) in self.steps.iter_mut().enumerate() {
            let (all, mut added) =
                (std::mem::take(&mut step.events), added.remove(&index).unwrap_or_default());
            for event in all {
                numbers.push(next + step.events.len());
                let kind = self.kinds[event.kind];
                step.events.extend((!omits_times || kind != events::TIME).then_some(event));
                if kind == EventKind::DELIVERED {
                    step.events.extend(added.extract_if(.., |it| self.kinds[it.kind] == LATE));
                }
            }
            step.events.append(&mut added);
            next += step.events.len();
        }
        for arrival in self.messages.iter_mut().flat_map(|it| &mut it.arrivals) {
            arrival.event = numbers[arrival.event];
        }
    }
}
