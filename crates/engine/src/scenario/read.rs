//! Reads scenario files.

use crate::migrate::{self, Today};
use crate::model::{BadOperation, Checked, Parameter, Scope, without};
use crate::run::{NO_PANIC, Phase, Scenario};
use crate::scenario::diagnosis::{of_a_namesake, wrong_type};
use crate::scenario::error::ScenarioError;
use crate::scenario::json::{Unambiguous, parse_json, text_in, text_of};
use crate::scenario::json_error::in_words_of_json;
use crate::scenario::location::{Location, Path};
use crate::scenario::{Expectation, FORMAT, Found, ScenarioFile};
use highwater_base::verdict::{CLEAN, VIOLATED};
use highwater_types::PropertyId;
use serde_json::{Map, Value};
use std::path;

/// The fields of a file.
const FIELDS: [&str; 10] = [
    "format",
    "name",
    "model",
    "without",
    "expect",
    "found",
    "parameters",
    "start",
    "cycle_from",
    "operations",
];

/// An error at a top-level field.
pub fn error_at(file: &path::Path, text: &str, field: &str, reason: String) -> ScenarioError {
    ScenarioError::new(file, Location::in_json(text, &Path::field(field)), reason)
}

/// The place of an error, and its description.
type Problem = (Path, String);

impl<M: Checked> ScenarioFile<M> {
    /// Reads a scenario file of this model, or standard input for `-`. Gzip is accepted. Omitted parameters have the
    /// values of `model`.
    ///
    /// # Errors
    /// The file, the place and the reason. Unknown fields, operations, parameters and versions are errors.
    pub fn read(model: &M, file: &path::Path) -> Result<Self, ScenarioError> {
        Self::parse(model, file, text_in(file)?.as_bytes())
    }

    /// Parses the content of a scenario file; `file` is for errors.
    ///
    /// # Errors
    /// As [`ScenarioFile::read`].
    pub fn parse(model: &M, file: &path::Path, bytes: &[u8]) -> Result<Self, ScenarioError> {
        let (text, mut json) = json_of(file, bytes)?;
        let moves = json.as_object_mut().map(|it| migrate::scenario(it, &Today::of(model)));
        let resolved = Fields::of(json).and_then(|fields| resolve(model.clone(), fields));
        resolved.map_err(|(path, reason)| {
            let stored = moves.iter().flatten().find_map(|(new, old)| path.moved(new, old));
            let problem = (stored.unwrap_or(path), reason);
            let namesake = text.parse().ok().and_then(|json| of_a_namesake(model, &json));
            let (path, reason) = namesake.map_or(problem, |why| (Path::field("model"), why));
            ScenarioError::new(file, Location::in_json(&text, &path), reason)
        })
    }
}

fn json_of(file: &path::Path, bytes: &[u8]) -> Result<(String, Value), ScenarioError> {
    let text = text_of(file, bytes)?;
    parse_json(file, &text).map(|Unambiguous(json)| (text, json))
}

/// The fields of a file that are not yet read.
struct Fields(Map<String, Value>);

impl Fields {
    /// Checks that the format and every field are known.
    fn of(json: Value) -> Result<Self, Problem> {
        let Value::Object(fields) = json else {
            return Err((Path::default(), "a scenario must be an object".into()));
        };
        // The format comes first: another version can have other fields.
        let missing = || {
            format!(
                "missing field \"format\", expected {FORMAT:?}: see docs/reference/scenario-files.md"
            )
        };
        let format = fields.get("format").ok_or_else(|| (Path::default(), missing()))?;
        if format != FORMAT {
            let reason = format!(
                "unknown format {format}; this version of highwater reads {FORMAT:?} and earlier ones"
            );
            return Err((Path::field("format"), reason));
        }
        if let Some(name) = fields.keys().find(|name| !FIELDS.contains(&name.as_str())) {
            let reason = format!("unknown field `{name}`; known are {}", FIELDS.join(", "));
            return Err((Path::field(name), reason));
        }
        Ok(Self(fields))
    }

    fn take(&mut self, name: &str) -> Option<Value> {
        self.0.remove(name)
    }

    fn text(&mut self, name: &str) -> Result<Option<String>, Problem> {
        match self.take(name) {
            None | Some(Value::Null) => Ok(None),
            Some(Value::String(text)) => Ok(Some(text)),
            Some(other) => Err((Path::field(name), format!("{other} is not a string"))),
        }
    }

    fn list(&mut self, name: &str) -> Result<Option<Vec<Value>>, Problem> {
        match self.take(name) {
            None => Ok(None),
            Some(Value::Array(list)) => Ok(Some(list)),
            Some(_) => Err((Path::field(name), "expected a list".into())),
        }
    }

    fn object(&mut self, name: &str) -> Result<Option<Map<String, Value>>, Problem> {
        match self.take(name) {
            None | Some(Value::Null) => Ok(None),
            Some(Value::Object(fields)) => Ok(Some(fields)),
            Some(_) => Err((Path::field(name), "expected an object".into())),
        }
    }
}

fn resolve<M: Checked>(mut model: M, mut fields: Fields) -> Result<ScenarioFile<M>, Problem> {
    let name = fields.text("model")?.ok_or((Path::default(), "missing field \"model\"".into()))?;
    if name != model.name() {
        let reason =
            format!("the scenario is for the model {name:?}; expected one for {:?}", model.name());
        return Err((Path::field("model"), reason));
    }
    configure(&mut model, &mut fields)?;
    let start = match fields.take("start") {
        None => 0,
        Some(start) => {
            number(&start, usize::MAX as u64).map_err(|why| (Path::field("start"), why))?
        }
    };
    if model.start(start as usize).is_none() {
        let reason = format!("the model {} has no initial state number {start}", model.name());
        return Err((Path::field("start"), reason));
    }
    let operations = fields.list("operations")?;
    let path = Path::field("operations");
    let operations =
        operations.ok_or_else(|| (Path::default(), format!("missing field \"{path}\"")))?;
    let read = |(index, json): (usize, &Value)| {
        let operation = model.read_operation(json);
        operation.map_err(|bad| {
            let reason = reason_of(&model, json, &bad);
            (path.clone().at(index).then(bad.field), reason)
        })
    };
    let operations = operations.iter().enumerate().map(read).collect::<Result<Vec<_>, _>>()?;
    let expectation = fields.object("expect")?;
    let expectation = expectation.map(|expected| {
        expectation_of(model.name(), &model.properties(), expected, operations.len())
    });
    let found = fields.object("found")?.map(found_of).transpose()?;
    let cycle_from = fields.take("cycle_from").map(|from| {
        let number = number(&from, operations.len() as u64 + 1).and_then(|number| match number {
            0 => Err("operations are numbered from 1".to_owned()),
            number => Ok(number as usize),
        });
        number.map_err(|why| (Path::field("cycle_from"), why))
    });
    let cycle_from = cycle_from.transpose()?;
    Ok(ScenarioFile {
        name: fields.text("name")?.unwrap_or_default(),
        expectation: expectation.transpose()?,
        found,
        cycle_from,
        scenario: Scenario { model, start: start as usize, operations },
    })
}

/// Says what is wrong with an operation, in terms of JSON.
fn reason_of<M: Checked>(model: &M, operation: &Value, bad: &BadOperation) -> String {
    let accepted = |value: Value| {
        let mut other = operation.clone();
        other[&bad.field] = value.clone();
        // Fields are read in order, so an error in another field comes after this one was accepted.
        let error = model.clone().read_operation(&other).err();
        error.is_none_or(|it| !it.field.is_empty() && it.field != bad.field).then_some(value)
    };
    let is_of_serde = bad.reason.starts_with("invalid ");
    let reason = || if is_of_serde { in_words_of_json(&bad.reason) } else { bad.reason.clone() };
    operation.get(&bad.field).and_then(|value| wrong_type(value, &accepted)).unwrap_or_else(reason)
}

/// Sets the parameters in the file, in the model's order, and disables the rules in `without`.
fn configure<M: Checked>(model: &mut M, fields: &mut Fields) -> Result<(), Problem> {
    let mut given = fields.object("parameters")?.unwrap_or_default();
    let inside = Path::field("parameters");
    let mut known = Vec::new();
    let parameters = model.parameters();
    for parameter in parameters.iter().filter(|one| one.scope() != Scope::Offers) {
        known.push(parameter.name());
        if let Some(value) = given.remove(parameter.name()) {
            let path = inside.clone().then(parameter.name());
            parameter.set(model, &value).map_err(|reason| {
                let accepted = |value: Value| {
                    let mut model = model.clone();
                    parameter.set(&mut model, &value).ok()?;
                    // A list may have been read from texts, but a file has the model's own form.
                    Some(if value.is_array() { parameter.get(&model) } else { value })
                };
                (path, wrong_type(&value, &accepted).unwrap_or(reason))
            })?;
        }
    }
    if let Some(unknown) = given.keys().next() {
        let known = if known.is_empty() { "none".into() } else { known.join(", ") };
        let reason = format!(
            "unknown parameter `{unknown}` of {}; known are {known}; delete it if the model no longer has it",
            model.name()
        );
        return Err((inside.then(unknown.as_str()), reason));
    }
    for rule in model.rules().iter().filter(|it| it.is_on_in_files) {
        *model = rule.enabled_in(model.clone());
    }
    let off = fields.list("without")?.unwrap_or_default();
    for (index, rule) in off.iter().enumerate() {
        let path = || Path::field("without").at(index);
        let name =
            rule.as_str().ok_or_else(|| (path(), "expected a rule name as a string".to_owned()))?;
        *model = without(model, name).map_err(|error| (path(), error.reason))?;
    }
    model.complete().map_err(|bad| {
        let is_known = model.parameters().iter().map(Parameter::name).any(|name| name == bad.name);
        let name = if is_known { bad.name.as_str() } else { "" };
        (inside.then(name), bad.reason)
    })
}

fn number(value: &Value, max: u64) -> Result<u64, String> {
    let number = value.as_u64().filter(|&number| number <= max);
    number.ok_or_else(|| format!("{value} is not a whole number from 0 to {max}"))
}

fn found_of(mut found: Map<String, Value>) -> Result<Found, Problem> {
    let path = Path::field("found");
    let mut take = |name: &str| {
        let value = found.remove(name);
        let value = value.ok_or_else(|| (path.clone(), format!("missing field \"{name}\"")))?;
        number(&value, u64::MAX).map_err(|reason| (path.clone().then(name), reason))
    };
    let found_there = Found { seed: take("seed")?, sequence: take("sequence")? };
    refuse_more(&found, &path, "seed, sequence")?;
    Ok(found_there)
}

fn refuse_more(fields: &Map<String, Value>, path: &Path, known: &str) -> Result<(), Problem> {
    match fields.keys().next() {
        None => Ok(()),
        Some(unknown) => {
            let reason = format!("unknown field `{unknown}`; known are {known}");
            Err((path.clone().then(unknown.as_str()), reason))
        }
    }
}

/// Reads the expectation of a scenario with this number of operations.
fn expectation_of(
    model: &str,
    properties: &[PropertyId],
    mut expected: Map<String, Value>,
    operations: usize,
) -> Result<Expectation, Problem> {
    let path = Path::field("expect");
    let mut text = |name: &str| match expected.remove(name) {
        None | Some(Value::Null) => Ok(None),
        Some(Value::String(text)) => Ok(Some(text)),
        Some(other) => Err((path.clone().then(name), format!("{other} is not a string"))),
    };
    let verdict = text("verdict")?;
    let name = text("invariant")?;
    let phase = text("phase")?;
    let operation = expected.remove("operation").filter(|operation| !operation.is_null());
    refuse_more(&expected, &path, "verdict, invariant, operation, phase")?;
    let at = |field: &str, reason: String| Err((path.clone().then(field), reason));
    match verdict.as_deref() {
        None => return at("", "missing field \"verdict\"".into()),
        Some(CLEAN) if name.is_none() && operation.is_none() && phase.is_none() => {
            return Ok(Expectation::Clean);
        }
        Some(CLEAN) => {
            return at("verdict", "\"clean\" takes no invariant, operation or phase".into());
        }
        Some(VIOLATED) => {}
        Some(other) => {
            return at("verdict", format!("unknown verdict {other:?}; known are clean, violated"));
        }
    }
    let Some(name) = name else { return at("", "missing field \"invariant\"".into()) };
    let Some(operation) = operation else { return at("", "missing field \"operation\"".into()) };
    let Some(property) = find_property(properties, &name) else {
        let reason = format!("{model} has no invariant {name:?}; see `list invariants`");
        return at("invariant", reason);
    };
    let operation = match number(&operation, operations as u64) {
        Ok(operation) => operation as usize,
        Err(reason) => return at("operation", format!("{reason}, the total number of operations")),
    };
    let phase = phase.as_deref().unwrap_or(Phase::Operations.name());
    let Some(phase) = Phase::from_name(phase) else {
        let known = Phase::ALL.map(Phase::name).join(", ");
        return at("phase", format!("unknown phase {phase:?}; known are {known}"));
    };
    Ok(Expectation::Violated { property, operation, phase })
}

/// The model's property with this name, if there is one.
pub fn property_named<M: Checked>(model: &M, name: &str) -> Option<PropertyId> {
    find_property(&model.properties(), name)
}

fn find_property(properties: &[PropertyId], name: &str) -> Option<PropertyId> {
    properties.iter().copied().chain([NO_PANIC]).find(|property| property.name() == name)
}
