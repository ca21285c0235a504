//! Finds the events in an EDN history, and reads the fields that the checks use.

use super::{Invalid, Reader};
use crate::event::FIELDS;
use crate::values::shown;
use serde_json::{Map, Value};

/// The fields of an event.
pub(crate) struct Event<'t> {
    pub(crate) fields: Map<String, Value>,
    /// Whether the field `value` has the tag of Jepsen's independent keys.
    pub(crate) has_tuple: bool,
    /// The text from the start of the event, and the text after it.
    pub(crate) start: &'t str,
    pub(crate) rest: &'t str,
}

/// The next event of a text; `None` at its end.
pub(crate) fn next_event(text: &str) -> Result<Option<Event<'_>>, Invalid> {
    let mut reader = Reader::new(text);
    // Events and the list around them may have tags and metadata.
    loop {
        reader.skip_blanks()?;
        match reader.rest.as_bytes() {
            [] => return Ok(None),
            [b'{', ..] => return reader.event().map(Some),
            [b'[' | b']' | b'(' | b')', ..] => reader.rest = &reader.rest[1..],
            [b'#', tag, ..] if tag.is_ascii_alphabetic() || *tag == b':' => _ = reader.word(),
            [b'^', ..] => {
                reader.rest = &reader.rest[1..];
                reader.skip_value()?;
            }
            _ => {
                let left = reader.rest.len();
                let value = shown(&reader.value()?);
                let reason = format!("{value} is not an operation: expected a map");
                return Err(Invalid { left, reason });
            }
        }
    }
}

impl<'t> Reader<'t> {
    /// Reads a map. A keyword names a field; failing that, a string does, and then a symbol.
    fn event(&mut self) -> Result<Event<'t>, Invalid> {
        let start = self.rest;
        self.rest = &self.rest[1..];
        let (mut fields, mut has_tuple) = (Map::new(), false);
        // For each field, the rank of the best key that has named it.
        let mut ranks = [0; FIELDS.len()];
        while !self.is_at_end('}')? {
            let key = self.rest;
            let place = |name: &str| FIELDS.iter().position(|field| *field == name);
            let (place, rank) = match key.as_bytes()[0] {
                b':' => (place(&self.word()[1..]), 3),
                b'"' => (self.value()?.as_str().and_then(place), 2),
                b'a'..=b'z' => (place(self.word()), 1),
                _ => self.skip_value().map(|()| (None, 0))?,
            };
            self.expect_value_of(key)?;
            let Some(place) = place.filter(|place| rank >= ranks[*place]) else {
                self.skip_value()?;
                continue;
            };
            let field = FIELDS[place];
            if std::mem::replace(&mut ranks[place], rank) == rank {
                return self.invalid(format!("a map has the key {field:?} twice; remove one"));
            }
            fields.insert(field.to_owned(), self.value()?);
            if field == "value" {
                has_tuple = self.is_after_tuple();
            }
        }
        Ok(Event { fields, has_tuple, start, rest: self.rest })
    }
}
