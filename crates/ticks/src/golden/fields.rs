//! The fields of an operation in a golden run.

use highwater_engine::model::BadOperation;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

/// The fields of an operation. Fields that the model does not read are an error.
#[derive(Debug)]
pub struct Fields {
    /// The kind of the operation, from `op`.
    pub operation: String,
    fields: Map<String, Value>,
}

impl Fields {
    /// Reads the kind from `op`, and keeps the other fields for later.
    ///
    /// # Errors
    /// If `op` is missing or not a string.
    pub fn of(operation: &Value) -> Result<Self, BadOperation> {
        let mut fields = operation.as_object().cloned().unwrap_or_default();
        match fields.remove("op") {
            Some(Value::String(operation)) => Ok(Self { operation, fields }),
            _ => Err(BadOperation::new("op", "missing, or not a string")),
        }
    }

    /// The value of a required field.
    ///
    /// # Errors
    /// If it is missing, or has another type.
    pub fn take<T: DeserializeOwned>(&mut self, name: &str) -> Result<T, BadOperation> {
        let value = self.optional(name)?;
        value.ok_or_else(|| BadOperation::new(name, format!("missing field {name:?}")))
    }

    /// The value of an optional field.
    ///
    /// # Errors
    /// If it has another type.
    pub fn optional<T: DeserializeOwned>(&mut self, name: &str) -> Result<Option<T>, BadOperation> {
        let value = self.fields.remove(name).filter(|value| !value.is_null());
        let parsed = value.map(serde_json::from_value).transpose();
        parsed.map_err(|error| BadOperation::new(name, error.to_string()))
    }

    /// Makes sure that every field was read.
    ///
    /// # Errors
    /// The first unread field.
    pub fn finish(&self) -> Result<(), BadOperation> {
        match self.fields.keys().next() {
            None => Ok(()),
            Some(name) => {
                let reason = format!("{:?} takes no field {name:?}", self.operation);
                Err(BadOperation::new(name.as_str(), reason))
            }
        }
    }
}
