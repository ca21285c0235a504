//! Describes the exploration that a folder holds, so that the user need not repeat its options.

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
        for parameter in model.own_parameters() {
            let text = self.0["parameters"].get(parameter.name()).and_then(Value::as_str);
            let value = text.and_then(|text| serde_json::from_str(text).ok());
            if let Some(value) = value
                .or_else(|| parameter.former())
                .or_else(|| parameter.in_earlier_recoveries.clone())
            {
                let set = parameter.set(&mut model, &value);
                set.map_err(|reason| BadParameter::new(parameter.name(), reason))?;
            }
        }
        let rules = model.own_rules();
        let rules: Vec<_> = rules.iter().map(Rule::name).collect();
        for rule in self.without(&rules) {
            let is_on = |one: &Rule<M>| one.name() == rule && one.is_on(&model) == Some(true);
            if model.own_rules().iter().any(is_on) {
                model = without(&model, &rule)?;
            }
        }
        Ok(model)
    }

    /// The disabled rules. Early folders have them only in the model's title; `rules` are all rules of the model.
    pub(super) fn without(&self, rules: &[&str]) -> Vec<String> {
        if self.0.get("without").is_some() {
            return self.texts("without").into_iter().map(str::to_owned).collect();
        }
        let title = self.0["parameters"].get("title").and_then(Value::as_str).unwrap_or_default();
        let is_off = |rule: &&&str| {
            ["-without-", " without "].iter().any(|before| {
                title.match_indices(&format!("{before}{rule}")).any(|(start, found)| {
                    let rest = &title[start + found.len()..];
                    rest.is_empty() || rest.starts_with(',') || rest.starts_with(before)
                })
            })
        };
        rules.iter().filter(is_off).map(|rule| (*rule).to_owned()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn early_checkpoints_name_disabled_rules_in_the_title() {
        let rules = ["fence", "fence-late", "wait"];
        let off = |title: &str| {
            Origin::new(json!({"parameters": {"title": title}})).without(&rules).join(" ")
        };
        assert_eq!(off("hardened-without-fence-late-without-wait"), "fence-late wait");
        assert_eq!(off("log, published without fence without wait"), "fence wait");
        assert_eq!(off("without fences"), "");
    }
}
