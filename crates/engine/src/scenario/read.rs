//! Reads scenario files, in the current format and in the older ones of some models.

use crate::model::{BadOperation, Checked, FormerFormat, Parameter, Scope, without};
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

/// The fields of a file: the current name, and the name in older formats. The second name is empty if older formats
/// lack the field.
const FIELDS: [(&str, &str); 10] = [
    ("format", "format"),
    ("name", "name"),
    ("model", "model"),
    ("without", "without"),
    ("expect", "expect"),
    ("found", "found"),
    ("parameters", "config"),
    ("start", ""),
    ("cycle_from", ""),
    ("operations", "ops"),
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
        let (text, json) = json_of(file, bytes)?;
        let resolved = Fields::of(json, model.facts().former_formats)
            .and_then(|fields| resolve(model.clone(), fields));
        resolved.map_err(|problem| {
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

/// The fields of a file, by their current names.
struct Fields {
    fields: Map<String, Value>,
    former: Option<FormerFormat>,
}

impl Fields {
    /// Checks that the format and every field are known.
    fn of(json: Value, formats: &'static [FormerFormat]) -> Result<Self, Problem> {
        let Value::Object(mut fields) = json else {
            return Err((Path::default(), "a scenario must be an object".into()));
        };
        // The format comes first: another version can have other fields.
        let format = fields.remove("format");
        let missing = || {
            format!(
                "missing field \"format\", expected {FORMAT:?}: see docs/reference/scenario-files.md"
            )
        };
        let format = format.ok_or_else(|| (Path::default(), missing()))?;
        let former = formats.iter().find(|former| format == former.name).copied();
        if format != FORMAT && former.is_none() {
            let known = formats.iter().map(|former| format!(" and {:?}", former.name));
            let known: String = known.collect();
            let reason = format!(
                "unknown format {format}; this version of highwater reads {FORMAT:?}{known}"
            );
            return Err((Path::field("format"), reason));
        }
        let mut this = Self { fields: Map::new(), former };
        for (name, value) in fields {
            let known = FIELDS.iter().find(|field| this.name_of(**field) == name);
            let at_the_top = former.into_iter().flat_map(|former| former.at_the_top);
            let known = known.map(|(known, _)| *known);
            let known = known.or_else(|| at_the_top.copied().find(|parameter| *parameter == name));
            let Some(known) = known else {
                let known = FIELDS.map(|field| this.name_of(field)).into_iter();
                let known: Vec<_> = known.filter(|name| !name.is_empty()).collect();
                let reason = format!("unknown field `{name}`; known are {}", known.join(", "));
                return Err((Path::field(name), reason));
            };
            this.fields.insert(known.to_owned(), value);
        }
        Ok(this)
    }

    /// The name of a field in this version of the format.
    fn name_of(&self, (now, once): (&'static str, &'static str)) -> &'static str {
        if self.former.is_some() { once } else { now }
    }

    fn path(&self, name: &str) -> Path {
        let field = FIELDS.iter().find(|(now, _)| *now == name);
        Path::field(field.map_or(name, |&field| self.name_of(field)))
    }

    fn take(&mut self, name: &str) -> Option<Value> {
        self.fields.remove(name)
    }

    fn text(&mut self, name: &str) -> Result<Option<String>, Problem> {
        match self.take(name) {
            None | Some(Value::Null) => Ok(None),
            Some(Value::String(text)) => Ok(Some(text)),
            Some(other) => Err((self.path(name), format!("{other} is not a string"))),
        }
    }

    fn list(&mut self, name: &str) -> Result<Option<Vec<Value>>, Problem> {
        match self.take(name) {
            None => Ok(None),
            Some(Value::Array(list)) => Ok(Some(list)),
            Some(_) => Err((self.path(name), "expected a list".into())),
        }
    }

    fn object(&mut self, name: &str) -> Result<Option<Map<String, Value>>, Problem> {
        match self.take(name) {
            None | Some(Value::Null) => Ok(None),
            Some(Value::Object(fields)) => Ok(Some(fields)),
            Some(_) => Err((self.path(name), "expected an object".into())),
        }
    }
}

fn resolve<M: Checked>(mut model: M, mut fields: Fields) -> Result<ScenarioFile<M>, Problem> {
    let named = fields.text("model")?;
    let former = fields.former.and_then(|former| former.model).map(str::to_owned);
    let name = named.or(former).ok_or((Path::default(), "missing field \"model\"".into()))?;
    if name != model.name() {
        let reason =
            format!("the scenario is for the model {name:?}; expected one for {:?}", model.name());
        return Err((Path::field("model"), reason));
    }
    configure(&mut model, &mut fields)?;
    let start = match fields.take("start") {
        None => 0,
        Some(start) => {
            number(&start, usize::MAX as u64).map_err(|why| (fields.path("start"), why))?
        }
    };
    if model.start(start as usize).is_none() {
        let reason = format!("the model {} has no initial state number {start}", model.name());
        return Err((fields.path("start"), reason));
    }
    let operations = fields.list("operations")?;
    let path = fields.path("operations");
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
        number.map_err(|why| (fields.path("cycle_from"), why))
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

/// Whether a file has all parameters that a saved one has. Otherwise it is handwritten.
fn is_complete<M>(all: &[Parameter<M>], given: &Map<String, Value>) -> bool {
    all.iter().all(|it| !it.is_always_saved() || given.contains_key(it.name()))
}

/// Gives a saved finding the recovery of the release that wrote it, because it may depend on each step of that.
fn add_earlier_recovery<M>(all: &[Parameter<M>], given: &mut Map<String, Value>) {
    for parameter in all {
        if let Some(value) = &parameter.in_earlier_recoveries {
            given.entry(parameter.name()).or_insert_with(|| value.clone());
        }
    }
}

/// Completes the parameters of a file that has exactly those which an earlier release wrote.
fn add_former_values<M>(all: &[Parameter<M>], given: &mut Map<String, Value>, is_finding: bool) {
    // Release ef8a4939 also omitted a former value when it shrank such a run with a stress.
    let is_key = |it: &&Parameter<M>| {
        given.contains_key(it.name())
            && !(is_finding && it.needs_second_phase)
            && it.in_earlier_recoveries.is_none()
    };
    let keys: Vec<_> = all.iter().filter(is_key).map(Parameter::name).collect();
    let is_complete = is_complete(all, given);
    for parameter in all {
        let is_old = parameter.are_former_keys(&keys).unwrap_or(is_complete);
        if let Some(value) = parameter.former().filter(|_| is_old) {
            given.entry(parameter.name()).or_insert(value);
        }
    }
}

/// Sets the parameters in the file, in the model's order, and disables the rules in `without`.
fn configure<M: Checked>(model: &mut M, fields: &mut Fields) -> Result<(), Problem> {
    let mut given = fields.object("parameters")?.unwrap_or_default();
    let inside = fields.path("parameters");
    let mut known = Vec::new();
    let parameters = model.own_parameters();
    let is_finding = fields.fields.get("expect").is_some_and(|it| it["verdict"] == VIOLATED);
    add_former_values(&parameters, &mut given, is_finding);
    let is_of_recovery =
        fields.fields.get("expect").is_some_and(|it| it["phase"] == Phase::Recovery.name());
    if is_of_recovery && (fields.fields.contains_key("found") || is_complete(&parameters, &given)) {
        add_earlier_recovery(&parameters, &mut given);
    }
    for parameter in parameters.iter().filter(|one| one.scope() != Scope::Offers) {
        known.push(parameter.name());
        // In older formats, some parameters are top-level fields.
        let at_the_top = fields.former.is_some_and(|it| it.at_the_top.contains(&parameter.name()));
        let at_the_top = at_the_top.then(|| fields.take(parameter.name())).flatten();
        let (value, path) = match at_the_top {
            Some(value) => (Some(value), Path::field(parameter.name())),
            None => (given.remove(parameter.name()), inside.clone().then(parameter.name())),
        };
        if let Some(value) = value {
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
    for rule in model.own_rules().iter().filter(|it| it.is_on_in_files) {
        *model = rule.enabled_in(model.clone());
    }
    let off = fields.list("without")?.unwrap_or_default();
    for (index, rule) in off.iter().enumerate() {
        let path = || fields.path("without").at(index);
        let name =
            rule.as_str().ok_or_else(|| (path(), "expected a rule name as a string".to_owned()))?;
        *model = without(model, name).map_err(|error| (path(), error.reason))?;
    }
    model.complete().map_err(|bad| {
        let is_known =
            model.own_parameters().iter().map(Parameter::name).any(|name| name == bad.name);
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
