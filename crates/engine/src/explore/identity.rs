//! Identity of an exploration, field by field. A folder with another identity is refused.

use crate::explore::bounds::Bounds;
use crate::explore::origin::{INITIAL, Origin};
use crate::migrate::Today;
use crate::model::{Model, rules_off};
use highwater_base::files::program_digest;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// The fields that identify the build.
const BUILD_FIELDS: [&str; 2] = ["highwater", "program"];

/// Everything that the result depends on, by name.
#[derive(Clone, Debug)]
pub(crate) struct Identity {
    fields: Map<String, Value>,
    today: Today,
    /// Whether states are rebuilt from their paths, which makes their encoding irrelevant.
    rebuilds_states: bool,
}

/// The configuration of a model, without its type.
struct Described {
    name: &'static str,
    title: String,
    parameters: Vec<(&'static str, Value)>,
    today: Today,
    without: Vec<&'static str>,
}

impl Identity {
    /// The identity of any computation over the states of a model within bounds. `others` are further fields that the
    /// result depends on.
    pub(crate) fn new<M: Model>(
        format: &str,
        model: &M,
        bounds: &Bounds,
        others: &[(&str, Value)],
    ) -> Self {
        let parameters = model.parameters().iter().map(|it| (it.name(), it.get(model))).collect();
        let today = Today::of(model);
        let name = model.name();
        let title = model.title();
        let without = rules_off(model);
        Self::of(format, Described { name, title, parameters, today, without }, bounds, others)
    }

    fn of(format: &str, model: Described, bounds: &Bounds, others: &[(&str, Value)]) -> Self {
        // The title names the disabled rules.
        let all = model.parameters.iter().map(|(name, value)| (*name, value.to_string()));
        let mut parameters = BTreeMap::new();
        parameters.extend(all.chain([("title", model.title)]));
        let common = [
            ("format", format.into()),
            ("highwater", env!("CARGO_PKG_VERSION").into()),
            // Another build may have changed the model, so the behaviour is compared as well.
            ("program", program_digest().into()),
            ("model", model.name.into()),
            ("parameters", json!(parameters)),
            ("without", json!(model.without)),
            ("bounds", bounds.to_string().into()),
        ];
        let fields = common.iter().chain(others);
        let fields = fields.map(|(name, value)| ((*name).to_owned(), value.clone())).collect();
        Self { fields, today: model.today, rebuilds_states: false }
    }

    /// The identity for folders that store paths to states. A build that encodes states differently can resume them.
    pub(super) fn rebuilding_states(self) -> Self {
        Self { rebuilds_states: true, ..self }
    }

    /// The fields that identify the build.
    pub(super) fn build(&self) -> Map<String, Value> {
        let fields = self.fields.iter().filter(|(name, _)| BUILD_FIELDS.contains(&name.as_str()));
        fields.map(|(name, value)| (name.clone(), value.clone())).collect()
    }

    /// The identity, as another build writes it.
    pub(super) fn by(mut self, build: &Map<String, Value>) -> Self {
        for (name, value) in build {
            self.fields.insert(name.clone(), value.clone());
        }
        self
    }

    /// The content of `exploration.json` in a new folder.
    pub(super) fn origin(&self) -> Origin {
        Origin::new(self.to_json())
    }

    pub(super) fn to_json(&self) -> Value {
        Value::Object(self.fields.clone())
    }

    /// Describes the first difference from the `origin` of a folder, apart from the build.
    pub(super) fn difference(&self, origin: &Origin) -> Option<String> {
        let (mut own, mut there) = (self.to_json(), origin.migrated(&self.today).to_json().clone());
        if !origin.is_of_this_program() {
            // Another build may describe the model differently.
            for fields in [&mut own, &mut there] {
                remove(&mut fields["parameters"], "title");
                if self.rebuilds_states {
                    remove(fields, INITIAL);
                }
            }
        }
        for fields in [&mut own, &mut there] {
            for name in BUILD_FIELDS {
                remove(fields, name);
            }
        }
        highwater_base::text::difference("identity", &own, &there)
    }
}

fn remove(fields: &mut Value, name: &str) {
    if let Value::Object(fields) = fields {
        fields.shift_remove(name);
    }
}
