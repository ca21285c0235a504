//! Operations of a model: their kinds, and their form in files and in text.

mod every;
mod json;
mod reflect;
mod words;

/// The parts of [`operations!`](crate::operations), and traits for types of fields.
pub mod rows;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::fmt::Debug;

/// The number of a kind of operations in [`Operation::kinds`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Kind(pub usize);

/// The number of a class of operations in [`Facts::classes`](crate::model::Facts::classes). Operations of one kind can
/// belong to different classes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Class(pub usize);

/// An event in a model. It contains decisions, never random numbers to be interpreted.
///
/// Define one with [`operations!`](crate::operations). Any type that serde can write and read is an operation too; the
/// kinds of an enum are its variants.
pub trait Operation: Clone + PartialEq + Debug + Send + Sync + 'static {
    /// The names of the kinds, by number.
    fn kinds() -> &'static [&'static str];

    /// A sentence about each kind, by number; empty if the model gives none.
    fn statements() -> &'static [&'static str] {
        &[]
    }

    /// The number of the operation's kind.
    fn kind(&self) -> Kind;

    /// A hash of the operation, for finding it among many.
    #[doc(hidden)]
    #[inline]
    fn mark(&self) -> u64 {
        self.kind().0 as u64
    }

    /// The name of the operation's kind.
    fn kind_name(&self) -> &'static str {
        Self::kinds()[self.kind().0]
    }

    /// The operation as JSON, for files.
    fn to_json(&self) -> Value;

    /// Reads an operation from the JSON of a file.
    ///
    /// # Errors
    /// The JSON is not an operation of this type; the error names the field and the reason.
    fn from_json(json: &Value) -> Result<Self, BadOperation>;

    /// The operation in words, on one line.
    fn in_words(&self) -> String;
}

/// An error in an operation of a file.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{reason}")]
pub struct BadOperation {
    /// The field; empty if the error concerns the whole operation.
    pub field: String,
    /// The reason.
    pub reason: String,
}

impl BadOperation {
    /// An error in `field`.
    pub fn new(field: impl Into<String>, reason: impl Into<String>) -> Self {
        Self { field: field.into(), reason: reason.into() }
    }
}

impl<T> Operation for T
where
    T: Clone + PartialEq + Debug + Send + Sync + Serialize + DeserializeOwned + 'static,
{
    fn kinds() -> &'static [&'static str] {
        reflect::variants::<T>()
    }

    #[inline]
    fn kind(&self) -> Kind {
        Kind(reflect::variant(self))
    }

    fn to_json(&self) -> Value {
        // A value that cannot be written cannot be read either, and reading reports the error.
        serde_json::to_value(self).unwrap_or(Value::Null)
    }

    fn from_json(json: &Value) -> Result<Self, BadOperation> {
        let read = serde_path_to_error::deserialize(json);
        read.map_err(|error| BadOperation::new(error.path().to_string(), error.inner().to_string()))
    }

    fn in_words(&self) -> String {
        format!("{self:?}")
    }
}
