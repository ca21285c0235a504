//! Parameters that a user has given.

use crate::model::Model;
use serde_json::{Map, Value};
use std::sync::Arc;

/// The parameters that a user has given. A search does not draw them, and shrinking does not change them. Their values
/// are those of the model.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Fixed(Option<Arc<[(&'static str, String)]>>);

impl Fixed {
    /// No parameter is fixed.
    pub const NONE: Self = Self(None);

    /// No parameter can have this name.
    const LENGTHS: &str = "--ops";

    /// These parameters: each name as in files, with its value as the user typed it.
    pub fn new(parameters: impl IntoIterator<Item = (&'static str, String)>) -> Self {
        Self(Some(parameters.into_iter().collect::<Arc<[_]>>()).filter(|all| !all.is_empty()))
    }

    /// Whether the parameter of this name, as in files, is fixed.
    pub fn contains(&self, name: &str) -> bool {
        self.iter().any(|(fixed, _)| *fixed == name)
    }

    /// Notes that the lengths of sequences are given too.
    #[doc(hidden)]
    #[must_use]
    pub fn with_lengths(&self) -> Self {
        Self::new(self.iter().cloned().chain([(Self::LENGTHS, String::new())]))
    }

    /// Whether they are.
    #[doc(hidden)]
    pub fn has_lengths(&self) -> bool {
        self.contains(Self::LENGTHS)
    }

    /// Whether each fixed parameter has the same value in both models.
    #[doc(hidden)]
    pub fn are_equal_in<M: Model>(&self, one: &M, other: &M) -> bool {
        self.0.is_none()
            || one.parameters().iter().all(|parameter| {
                !self.contains(parameter.name()) || parameter.get(one) == parameter.get(other)
            })
    }

    /// The names and values for reports. The variant is omitted, because the title of a model names it.
    #[doc(hidden)]
    pub fn to_json(&self) -> Map<String, Value> {
        let value = |text: &str| text.parse().map_or_else(|_| text.into(), Value::Number);
        let reported = self.iter().filter(|(name, _)| !["variant", Self::LENGTHS].contains(name));
        reported.map(|(name, text)| ((*name).to_owned(), value(text))).collect()
    }

    fn iter(&self) -> impl Iterator<Item = &(&'static str, String)> {
        self.0.as_deref().unwrap_or_default().iter()
    }
}
