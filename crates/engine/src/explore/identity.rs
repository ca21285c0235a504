//! Identity of an exploration, field by field. A folder with another identity is refused.

use crate::explore::bounds::Bounds;
use crate::explore::origin::{INITIAL, Origin};
use crate::model::{Model, Rule, rules_off};
use highwater_base::files::program_digest;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// The fields that identify the build.
const BUILD_FIELDS: [&str; 2] = ["highwater", "program"];

/// Everything that the result depends on, by name.
#[derive(Clone, Debug)]
pub(crate) struct Identity {
    fields: Map<String, Value>,
    /// All rules of the model.
    rules: Vec<&'static str>,
    /// Parameters with default values.
    usual: Vec<&'static str>,
    /// Whether states are rebuilt from their paths, which makes their encoding irrelevant.
    rebuilds_states: bool,
}

/// The configuration of a model, without its type.
struct Described {
    name: &'static str,
    title: String,
    /// The name and value of each parameter, and whether that is its default.
    parameters: Vec<(&'static str, Value, bool)>,
    rules: Vec<&'static str>,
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
        let mut parameters = Vec::new();
        for one in &model.own_parameters() {
            let value = one.get(model);
            let may_be_missing =
                one.is_usual(model) || one.in_earlier_recoveries.as_ref() == Some(&value);
            parameters.push((one.name(), value, may_be_missing));
        }
        let rules = model.own_rules().iter().map(Rule::name).collect();
        let name = model.name();
        let title = model.title();
        let without = rules_off(model);
        Self::of(format, Described { name, title, parameters, rules, without }, bounds, others)
    }

    fn of(format: &str, model: Described, bounds: &Bounds, others: &[(&str, Value)]) -> Self {
        // The title names the disabled rules.
        let all = model.parameters.iter().map(|(name, value, _)| (*name, value.to_string()));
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
        let usual = model.parameters.iter().filter(|(.., is_usual)| *is_usual);
        let usual = usual.map(|(name, ..)| *name).collect();
        Self { fields, rules: model.rules, usual, rebuilds_states: false }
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
        let (mut own, mut there) = (self.to_json(), origin.to_json().clone());
        if there.get("without").is_none() && there["parameters"].is_object() {
            there["without"] = json!(origin.without(&self.rules));
        }
        if !origin.is_of_this_program() {
            // Other versions may describe a model differently, and lack some parameters.
            for fields in [&mut own, &mut there] {
                remove(&mut fields["parameters"], "title");
                if self.rebuilds_states {
                    remove(fields, INITIAL);
                }
            }
            for name in &self.usual {
                if there["parameters"].get(name).is_none() {
                    remove(&mut own["parameters"], name);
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
