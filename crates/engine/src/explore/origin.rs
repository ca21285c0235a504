//! Describes the exploration that a folder holds, so that the user need not repeat its options.

use crate::migrate::{self, Today};
use crate::model::{BadParameter, Model, Rule, without};
use highwater_base::files::program_digest;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::path::Path;
use xxhash_rust::xxh3::xxh3_64;

/// The field with the fingerprint of the first initial state, which identifies the encoding of states.
pub(crate) const INITIAL: &str = "initial";

/// The explored model and options, and the build that began the exploration.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Origin(Value);

impl Origin {
    pub(super) fn new(fields: Value) -> Self {
        Self(fields)
    }

    /// Reads the description of an exploration. The error is the reason for a failure.
    pub(super) fn read(file: &Path) -> Result<Self, String> {
        let bytes = std::fs::read(file).map_err(|error| format!("no checkpoint here: {error}"))?;
        let fields: Value =
            serde_json::from_slice(&bytes).map_err(|error| format!("damaged: {error}"))?;
        if fields.is_object() { Ok(Self(fields)) } else { Err("damaged: not a JSON object".into()) }
    }

    pub(super) fn to_json(&self) -> &Value {
        &self.0
    }

    /// The digest that marks all other files of the folder.
    pub(super) fn digest(&self) -> u64 {
        xxh3_64(self.0.to_string().as_bytes())
    }

    /// Whether this build began the exploration, so that the model is the same.
    pub(super) fn is_of_this_program(&self) -> bool {
        let program = program_digest();
        !program.is_empty() && self.text("program") == program
    }

    /// The fingerprint of the first initial state in the build that began the exploration.
    pub(super) fn initial(&self) -> &str {
        self.text(INITIAL)
    }

    fn text(&self, name: &str) -> &str {
        self.0.get(name).and_then(Value::as_str).unwrap_or_default()
    }

    fn texts(&self, name: &str) -> Vec<&str> {
        let list = self.0.get(name).and_then(Value::as_array);
        list.into_iter().flatten().filter_map(Value::as_str).collect()
    }

    /// The name of the model.
    pub fn model(&self) -> &str {
        self.text("model")
    }

    /// The offered operations and their limits: see [`Bounds::parse`](crate::explore::Bounds::parse).
    pub fn bounds(&self) -> &str {
        self.text("bounds")
    }

    /// The names of the properties that are checked.
    pub fn properties(&self) -> Vec<&str> {
        self.texts("properties")
    }

    /// The names of fairness conditions, for a liveness check.
    pub fn fairness(&self) -> Vec<&str> {
        self.texts("fair")
    }

    /// The value of a flag: `second_phase`, `keep_going`, `symmetry` or `reduced`.
    pub fn is(&self, name: &str) -> bool {
        self.0.get(name).and_then(Value::as_bool).unwrap_or_default()
    }

    /// Bits of a fingerprint.
    pub fn fingerprint_bits(&self) -> Option<u32> {
        self.0.get("fingerprint_bits")?.as_u64()?.try_into().ok()
    }

    /// The model with the folder's configuration.
    ///
    /// # Errors
    /// If this build does not support the configuration.
    pub fn configure<M: Model>(&self, mut model: M) -> Result<M, BadParameter> {
        let current = self.migrated(&Today::of(&model));
        for parameter in model.parameters() {
            let text = current.0["parameters"][parameter.name()].as_str();
            if let Some(value) = text.and_then(|text| serde_json::from_str(text).ok()) {
                let set = parameter.set(&mut model, &value);
                set.map_err(|reason| BadParameter::new(parameter.name(), reason))?;
            }
        }
        for rule in current.texts("without") {
            let is_on = |one: &Rule<M>| one.name() == rule && one.is_on(&model) == Some(true);
            if model.rules().iter().any(is_on) {
                model = without(&model, rule)?;
            }
        }
        Ok(model)
    }

    /// The description in today's form. The folder keeps its own, because its other files have the digest of that.
    pub(super) fn migrated(&self, today: &Today) -> Self {
        Self(migrate::checkpoint(&self.0, today))
    }
}
