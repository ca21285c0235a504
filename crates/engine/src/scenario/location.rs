//! A place in a JSON file.

use highwater_base::text::printable;
use serde_json::value::RawValue;
use std::collections::HashMap;
use std::fmt;

/// A location in a scenario file.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Location {
    /// Line and column, from 1; zeros if not known.
    pub line_and_column: (usize, usize),
    /// The JSON path, as in `operations[2].node`; empty if not known.
    pub path: String,
}

impl Location {
    /// The place of byte `index` of `bytes`.
    pub(crate) fn of_byte(bytes: &[u8], index: usize) -> Self {
        let before = &bytes[..index.min(bytes.len())];
        let line = before.iter().filter(|&&byte| byte == b'\n').count() + 1;
        let column = before.iter().rev().take_while(|&&byte| byte != b'\n').count() + 1;
        Self { line_and_column: (line, column), path: String::new() }
    }

    /// The position of the value at `path` in the JSON `text`, or of its innermost existing parent.
    pub(crate) fn in_json(text: &str, path: &Path) -> Self {
        let mut here = text.trim_start();
        for step in &path.0 {
            let Some(next) = step.taken(here) else { break };
            here = next;
        }
        // `here` is a slice of `text`.
        let index = (here.as_ptr() as usize).saturating_sub(text.as_ptr() as usize);
        Self { path: path.to_string(), ..Self::of_byte(text.as_bytes(), index) }
    }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.line_and_column, self.path.as_str()) {
            ((0, _), "") => Ok(()),
            ((0, _), path) => write!(f, "at {path}: "),
            ((line, column), "") => write!(f, "line {line}, column {column}: "),
            ((line, column), path) => write!(f, "line {line}, column {column}, at {path}: "),
        }
    }
}

/// The path to a part of a JSON value.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Path(Vec<Step>);

#[derive(Clone, PartialEq, Eq, Debug)]
enum Step {
    Field(String),
    Element(usize),
}

impl Path {
    /// The path of a top-level field.
    pub(crate) fn field(name: impl Into<String>) -> Self {
        Self::default().then(name)
    }

    /// Appends a field; an empty name changes nothing.
    pub(crate) fn then(mut self, name: impl Into<String>) -> Self {
        let name = name.into();
        if !name.is_empty() {
            self.0.push(Step::Field(name));
        }
        self
    }

    /// This path with its beginning `from` replaced by `to`. `None` if it begins otherwise.
    pub(crate) fn moved(&self, from: &Self, to: &Self) -> Option<Self> {
        Some(Self([&to.0, self.0.strip_prefix(&*from.0)?].concat()))
    }

    /// Appends an index.
    pub(crate) fn at(mut self, index: usize) -> Self {
        self.0.push(Step::Element(index));
        self
    }
}

impl Step {
    /// Returns the part of `json` that this step selects.
    fn taken<'t>(&self, json: &'t str) -> Option<&'t str> {
        // Text may follow the value; `serde_json::from_str` would reject it.
        let value = |json: &'t str| {
            let mut values = serde_json::Deserializer::from_str(json).into_iter::<&'t RawValue>();
            values.next()?.ok().map(RawValue::get)
        };
        let json = value(json)?;
        match self {
            Self::Field(name) => {
                let fields: HashMap<String, &'t RawValue> = serde_json::from_str(json).ok()?;
                fields.get(name).map(|value| value.get())
            }
            Self::Element(index) => {
                let elements: Vec<&'t RawValue> = serde_json::from_str(json).ok()?;
                elements.get(*index).map(|value| value.get())
            }
        }
    }
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (number, step) in self.0.iter().enumerate() {
            match step {
                Step::Field(name) if number == 0 => f.write_str(&printable(name))?,
                Step::Field(name) => write!(f, ".{}", printable(name))?,
                Step::Element(index) => write!(f, "[{index}]")?,
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_place_is_that_of_the_innermost_existing_part() {
        let text = "\n{\n  \"a\": 1,\n  \"b\": [{}, {\"c\\n\": true}]\n}";
        let at = |path: Path| Location::in_json(text, &path);
        let place = at(Path::field("b").at(1).then("c\n"));
        assert_eq!(place.to_string(), "line 4, column 21, at b[1].c\\n: ");
        assert_eq!(at(Path::field("b").at(1).then("d")).line_and_column, (4, 13));
        assert_eq!(at(Path::field("b").at(7)).line_and_column, (4, 8));
        assert_eq!(at(Path::default()).line_and_column, (2, 1));
        assert_eq!(Location::in_json("no json", &Path::field("a")).line_and_column, (1, 1));
    }
}
