//! Keywords are read as strings. That is safe as long as a history has no name in both forms.

use crate::error::Problem;
use crate::operation::{Event, Phase};
use serde_json::Value;
use std::collections::HashMap;
use xxhash_rust::xxh3::xxh3_64;

/// A keyword or a string in a value.
#[derive(Clone, Copy)]
pub(super) struct Name {
    hash: u64,
    is_keyword: bool,
}

impl Name {
    pub(super) fn of(text: &str, is_keyword: bool) -> Self {
        Self { hash: xxh3_64(text.as_bytes()), is_keyword }
    }

    fn find_in(self, value: &Value) -> Option<&str> {
        match value {
            Value::String(text) => (xxh3_64(text.as_bytes()) == self.hash).then_some(text),
            Value::Array(all) => all.iter().find_map(|value| self.find_in(value)),
            Value::Object(all) => all.values().find_map(|value| self.find_in(value)),
            _ => None,
        }
    }
}

/// Whether each name so far is a keyword, by its hash.
#[derive(Default)]
pub(super) struct Keywords(HashMap<u64, bool>);

impl Keywords {
    /// Notes the names in the value of an event, and refuses one that had the other form before.
    pub(super) fn add(&mut self, event: &Event, names: &[Name]) -> Result<(), Problem> {
        // The value of other events may be an error.
        if !matches!(event.phase, Phase::Called | Phase::Returned) {
            return Ok(());
        }
        for name in names {
            if *self.0.entry(name.hash).or_insert(name.is_keyword) != name.is_keyword
                && let Some(text) = name.find_in(&event.value).or_else(|| name.find_in(&event.key))
            {
                let reason = format!(
                    "values have both the keyword :{text} and the string {text:?}, which would count as equal; rename \
                     one, or use one form for both"
                );
                return Err((event.line, reason));
            }
        }
        Ok(())
    }
}
