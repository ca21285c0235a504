//! Records the furthest point that a model reaches in a trace, and the steps that it allows there.

use crate::ending::Ending;
use crate::position::Position;
use crate::requirements::Requirements;
use highwater_engine::model::{Checked, Model};
use std::collections::BTreeSet;

/// Number of allowed steps to name.
const ALLOWED_MAX: usize = 12;

/// The furthest line that the model has reached.
pub(super) struct Furthest<M: Model> {
    pub place: usize,
    state: Option<M::State>,
    allowed: BTreeSet<String>,
}

impl<M: Checked> Furthest<M> {
    /// The start of the trace.
    pub(crate) const fn nowhere() -> Self {
        Self { place: 0, state: None, allowed: BTreeSet::new() }
    }

    pub(crate) fn reach(&mut self, position: &Position, state: &M::State) {
        if position.next > self.place || self.state.is_none() {
            let place = position.next;
            *self = Self { place, state: Some(state.clone()), allowed: BTreeSet::new() };
        }
    }

    pub(crate) fn allow(&mut self, step: impl Fn() -> String) {
        if self.allowed.len() < ALLOWED_MAX {
            self.allowed.insert(step());
        }
    }

    /// The result if no run gets further.
    pub(crate) fn ending(self, model: &M, told: &Requirements) -> Ending {
        let line = told.lines.get(self.place).map_or(0, |(line, _)| *line);
        let state = self.state.map_or(String::new(), |state| in_words(model, &state));
        Ending::Stops { line, state, allowed: self.allowed.into_iter().collect() }
    }
}

/// A state on a few lines, drawn like a picture.
fn in_words<M: Model>(model: &M, state: &M::State) -> String {
    let mut panel = highwater_engine::panel::Panel::default();
    model.draw(state, &mut panel);
    let actors = panel.actors.iter().map(|actor| {
        let entries = actor.log.entries().iter();
        let log: Vec<_> = entries.map(|entry| format!("{}@{}", entry.text, entry.epoch)).collect();
        let cells = actor.cells.iter().map(|(name, value)| format!(" {name} {value}"));
        format!("{} [{}]{}", actor.name, log.join(" "), cells.collect::<String>())
    });
    let facts = panel.facts.iter().map(|(name, value)| format!("{name} {value}"));
    facts.chain(actors).collect::<Vec<_>>().join("\n")
}
