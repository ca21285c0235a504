//! The named fields of a state, of which a [`Goal`](super::Goal) speaks.

use crate::model::Model;
use crate::panel::{Actor, Legend, Look, Panel};

/// A fact about a state. A set in a table has several fields of one name.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Field {
    /// That of an actor begins with the actor's name, as in `node-1 HW`.
    pub(super) name: String,
    pub(super) content: Content,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Content {
    /// Whether an actor has a role, such as `leads`.
    Role(bool),
    Value(String),
    /// The values in an actor's log.
    Log(Vec<String>),
}

/// The fields in the picture of a state. `panel` still shows the previous state.
pub(super) fn fields<M: Model>(model: &M, state: &M::State, panel: &mut Panel) -> Vec<Field> {
    model.draw(state, panel);
    let legend = model.facts().legend;
    let committed = panel.committed.map(|it| (legend.committed, it.to_string()));
    let facts = panel.facts.iter().map(|(name, value)| (*name, value.clone()));
    let table = panel.table.iter().map(|(name, value)| (&**name, value.clone()));
    let all = committed.into_iter().chain(facts).chain(table);
    let all =
        all.map(|(name, value)| Field { name: named(name).into(), content: Content::Value(value) });
    all.chain(panel.actors.iter().flat_map(|it| of_actor(it, &legend))).collect()
}

/// A value that explains itself has no name in a picture.
fn named(name: &str) -> &str {
    if name.is_empty() { "state" } else { name }
}

fn of_actor(actor: &Actor, legend: &Legend) -> Vec<Field> {
    let roles = Look::ALL.into_iter().filter_map(|look| {
        let role = match look {
            Look::Leads => "leads".into(),
            Look::Member if legend.group.is_empty() => return None,
            Look::Member => format!("in {}", legend.group),
            Look::Down => "down".into(),
            Look::CutOff => "cut off".into(),
            Look::Slow => "slow".into(),
        };
        Some((role, Content::Role(actor.looks.has(look))))
    });
    let has_cell = actor.cells.iter().any(|(name, _)| *name == "epoch");
    let epoch = actor.epoch.filter(|_| !has_cell).map(|it| ("epoch", it.to_string()));
    let marks = legend.marks.iter().zip(&actor.marks);
    let marks = marks.filter_map(|(mark, at)| Some((mark.name, (*at)?.to_string())));
    let entries = actor.log.entries();
    let has_log = !entries.is_empty() || !actor.marks.is_empty();
    let length = has_log.then(|| ("entries", entries.len().to_string()));
    let values = epoch.into_iter().chain(marks).chain(length).chain(actor.cells.iter().cloned());
    let values = values.map(|(name, value)| (named(name).into(), Content::Value(value)));
    let own = roles.chain(values);
    let own = own.map(|(name, content)| Field { name: format!("{} {name}", actor.name), content });
    let log = entries.iter().map(|it| it.text.clone());
    own.chain([Field { name: actor.name.clone(), content: Content::Log(log.collect()) }]).collect()
}
