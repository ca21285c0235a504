//! Operations defined by rows, as JSON: `{"op": "dim", "percent": 40}`.

use crate::model::operation::rows::{Plain, Supplies, Supply, Visits};
use crate::model::operation::{BadOperation, Kind, Operation};
use highwater_base::text::expected;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

/// The field that names an operation's kind.
const KIND: &str = "op";

/// Writes an operation as JSON. `names` spells the fields that contain names.
#[derive(Debug)]
pub struct ToJson<N> {
    json: Map<String, Value>,
    /// Spells the names of nodes.
    pub names: N,
}

impl<N> ToJson<N> {
    /// An operation of this kind, without fields yet.
    pub fn new(kind: &str, names: N) -> Self {
        let mut json = Map::new();
        insert(&mut json, KIND, kind.into());
        Self { json, names }
    }

    /// Adds a field.
    pub fn put(&mut self, field: &str, value: impl Into<Value>) {
        insert(&mut self.json, field, value.into());
    }

    /// The complete JSON.
    pub fn finish(self) -> Value {
        Value::Object(self.json)
    }
}

fn insert(json: &mut Map<String, Value>, field: &str, value: Value) {
    json.insert(field.to_owned(), value);
}

impl<T: Serialize, N> Visits<T, Plain> for ToJson<N> {
    fn visit(&mut self, field: &'static str, value: &T) {
        // A value that cannot be written cannot be read either, and reading reports the error.
        self.put(field, serde_json::to_value(value).unwrap_or(Value::Null));
    }
}

/// Reads the fields of an operation.
#[derive(Debug)]
pub struct FromJson<N> {
    fields: Fields,
    /// Spells the names of nodes.
    pub names: N,
}

impl<N> FromJson<N> {
    /// Reads the kind of an operation, and prepares its fields.
    ///
    /// # Errors
    /// The JSON is not an operation of type `O`.
    pub fn of<O: Operation>(json: &Value, names: N) -> Result<(Kind, Self), BadOperation> {
        Fields::of(json, O::kinds()).map(|(kind, fields)| (kind, Self { fields, names }))
    }

    /// Takes the value of a field, if present.
    pub fn take(&mut self, field: &'static str) -> Option<Value> {
        self.fields.take(field)
    }

    /// Takes the value of a required field.
    ///
    /// # Errors
    /// The field is missing.
    pub fn require(&mut self, field: &'static str) -> Result<Value, BadOperation> {
        self.take(field).ok_or_else(|| missing(field))
    }

    /// Checks that no fields are left.
    ///
    /// # Errors
    /// The first field that this operation does not have.
    pub fn finish(self) -> Result<(), BadOperation> {
        self.fields.finish()
    }
}

/// The part of [`FromJson`] that is compiled once for all models.
#[derive(Debug)]
struct Fields {
    kind: &'static str,
    /// The fields that have not been taken yet.
    left: Map<String, Value>,
    requested: Vec<&'static str>,
}

impl Fields {
    fn of(json: &Value, kinds: &[&'static str]) -> Result<(Kind, Self), BadOperation> {
        let Value::Object(json) = json else {
            let reason = "an operation is an object, as in {\"op\": \"tick\"}";
            return Err(BadOperation::new("", reason));
        };
        let name = match json.get(KIND) {
            Some(Value::String(name)) => name,
            Some(_) => {
                return Err(BadOperation::new(KIND, "the name of an operation must be a string"));
            }
            None => return Err(missing(KIND)),
        };
        let kind = kinds.iter().position(|known| known == name).ok_or_else(|| {
            let expected = expected(name, kinds.iter().copied());
            BadOperation::new(KIND, format!("unknown operation {name:?}; {expected}"))
        })?;
        let mut left = json.clone();
        left.shift_remove(KIND);
        Ok((Kind(kind), Self { kind: kinds[kind], left, requested: Vec::new() }))
    }

    fn take(&mut self, field: &'static str) -> Option<Value> {
        self.requested.push(field);
        self.left.remove(field)
    }

    fn finish(self) -> Result<(), BadOperation> {
        let Some(foreign) = self.left.keys().next() else { return Ok(()) };
        let takes = match self.requested.as_slice() {
            [] => "it takes none".into(),
            fields => format!("it takes {}", fields.join(", ")),
        };
        let reason = format!("{:?} takes no field {foreign:?}; {takes}", self.kind);
        Err(BadOperation::new(foreign.as_str(), reason))
    }
}

fn missing(field: &str) -> BadOperation {
    BadOperation::new("", format!("missing field {field:?}"))
}

impl<N> Supply for FromJson<N> {
    type Error = BadOperation;
}

impl<T: DeserializeOwned, N> Supplies<T, Plain> for FromJson<N> {
    fn supply(&mut self, field: &'static str) -> Result<T, BadOperation> {
        // A missing field is read as null, the value of an absent `Option`.
        let value = self.take(field);
        let is_missing = value.is_none();
        serde_json::from_value(value.unwrap_or(Value::Null)).map_err(|error| {
            if is_missing {
                return missing(field);
            }
            BadOperation::new(field, error.to_string())
        })
    }
}
