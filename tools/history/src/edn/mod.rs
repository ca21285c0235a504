//! Reads extensible data notation (EDN), as Clojure prints it, into the representation of [`crate::values`].
//!
//! Tags are dropped; that of Jepsen's independent keys is reported beside the value.

mod events;
mod scalars;

pub(super) use events::{Event, next_event};

use crate::canonical::keys_sorted;
use crate::values::{self, scalar, shown};
use serde_json::map::Entry;
use serde_json::{Map, Value};

/// Maximum nesting of collections.
const DEPTH_MAX: usize = 128;

/// Maximum nesting of maps in keys of maps. A key becomes a string, so each level doubles its escapes.
const KEY_DEPTH_MAX: usize = 3;

/// The first value of a text.
pub(super) struct Read<'t> {
    pub(super) value: Value,
    /// Whether the value has the tag of Jepsen's independent keys.
    pub(super) is_tuple: bool,
    pub(super) rest: &'t str,
}

/// A syntax error.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Invalid {
    /// Number of unread bytes at the error.
    pub(super) left: usize,
    pub(super) reason: String,
}

/// The first value of a text, and the remaining text. `None` if it contains only blanks and comments.
pub(super) fn read(text: &str) -> Result<Option<Read<'_>>, Invalid> {
    let mut reader = Reader::new(text);
    reader.skip_blanks()?;
    if reader.rest.is_empty() {
        return Ok(None);
    }
    let value = reader.value()?;
    Ok(Some(Read { value, is_tuple: reader.is_after_tuple(), rest: reader.rest }))
}

struct Reader<'t> {
    rest: &'t str,
    depth: usize,
    key_depth: usize,
    /// Whether the current value is unused, so that only its syntax matters.
    is_skipping: bool,
    /// Number of unread bytes after the last tagged pair.
    tuple_end: Option<usize>,
}

fn is_blank(letter: char) -> bool {
    letter.is_whitespace() || letter == ','
}

impl<'t> Reader<'t> {
    const fn new(text: &'t str) -> Self {
        Self { rest: text, depth: 0, key_depth: 0, is_skipping: false, tuple_end: None }
    }

    fn invalid<T>(&self, reason: impl Into<String>) -> Result<T, Invalid> {
        Err(Invalid { left: self.rest.len(), reason: reason.into() })
    }

    /// Skips blanks, comments and values that `#_` discards.
    fn skip_blanks(&mut self) -> Result<(), Invalid> {
        loop {
            self.rest = self.rest.trim_start_matches(is_blank);
            if self.rest.starts_with(';') {
                self.rest = &self.rest[self.rest.find('\n').unwrap_or(self.rest.len())..];
            } else if let Some(rest) = self.rest.strip_prefix("#_") {
                self.rest = rest;
                self.skip_value()?;
            } else {
                return Ok(());
            }
        }
    }

    fn skip_value(&mut self) -> Result<(), Invalid> {
        let was_skipping = std::mem::replace(&mut self.is_skipping, true);
        self.value()?;
        self.is_skipping = was_skipping;
        Ok(())
    }

    fn value(&mut self) -> Result<Value, Invalid> {
        if self.depth == DEPTH_MAX {
            return self.invalid(format!("collections are nested more than {DEPTH_MAX} deep"));
        }
        self.depth += 1;
        self.skip_blanks()?;
        let value = match self.rest.chars().next() {
            None => self.invalid("a value is missing at the end"),
            Some('[') => Ok(self.all_until(']')?.into()),
            Some('(') => Ok(self.all_until(')')?.into()),
            Some('{') => self.map(None),
            Some('"') => self.quoted().map(scalars::string),
            Some('\\') => self.character(),
            Some('#') => self.dispatch(),
            // Skip the metadata in front of a value.
            Some('^') => {
                self.rest = &self.rest[1..];
                self.skip_value()?;
                self.value()
            }
            Some(bracket @ (']' | ')' | '}')) => self.invalid(format!("{bracket} closes nothing")),
            Some(_) => {
                let word = self.word();
                Ok(if self.is_skipping { Value::Null } else { scalars::atom(word) })
            }
        };
        self.depth -= 1;
        value
    }

    /// The values from an opening bracket to the closing one.
    fn all_until(&mut self, closing: char) -> Result<Vec<Value>, Invalid> {
        self.rest = &self.rest[1..];
        let mut all = Vec::new();
        while !self.is_at_end(closing)? {
            all.push(self.value()?);
        }
        Ok(all)
    }

    /// Whether a collection ends here. If so, passes its closing bracket.
    fn is_at_end(&mut self, closing: char) -> Result<bool, Invalid> {
        self.skip_blanks()?;
        if self.rest.is_empty() {
            return self.invalid(format!("{closing} is missing at the end"));
        }
        Ok(self.rest.strip_prefix(closing).map(|rest| self.rest = rest).is_some())
    }

    fn is_after_tuple(&self) -> bool {
        self.tuple_end == Some(self.rest.len())
    }

    /// Refuses the end of a map after a key, which was read from the start of `key`.
    fn expect_value_of(&mut self, key: &str) -> Result<(), Invalid> {
        let key = &key[..key.len() - self.rest.len()];
        if self.is_at_end('}')? {
            return self.invalid(format!("{key} has no value in a map"));
        }
        Ok(())
    }

    /// Reads a map. Clojure prints the `namespace` in front if all keys have the same one.
    fn map(&mut self, namespace: Option<&str>) -> Result<Value, Invalid> {
        if self.key_depth > KEY_DEPTH_MAX && !self.is_skipping {
            return self.invalid(format!(
                "maps are nested as keys more than {KEY_DEPTH_MAX} deep; write such a key as a string"
            ));
        }
        self.rest = &self.rest[1..];
        let mut fields = Map::new();
        while !self.is_at_end('}')? {
            let source = self.rest;
            self.key_depth += 1;
            let key = self.value()?;
            self.key_depth -= 1;
            self.expect_value_of(source)?;
            let value = self.value()?;
            if self.is_skipping {
                continue;
            }
            let key = namespace.and_then(|it| scalars::qualified(&key, it)).unwrap_or(key);
            match fields.entry(values::key(key)) {
                Entry::Vacant(free) => free.insert(value),
                Entry::Occupied(taken) => {
                    let key = shown(&values::of_key(taken.key()));
                    return self.invalid(format!(
                        "a map has the key {key} twice (tags are ignored, and 1 equals 1.0); remove one"
                    ));
                }
            };
        }
        Ok(Value::Object(keys_sorted(fields)))
    }

    /// The text between two quotes, with its escape sequences.
    fn quoted(&mut self) -> Result<&'t str, Invalid> {
        let mut bytes = self.rest.bytes().enumerate().skip(1);
        while let Some((place, byte)) = bytes.next() {
            if byte == b'\\' {
                bytes.next();
            } else if byte == b'"' {
                let source = &self.rest[1..place];
                self.rest = &self.rest[place + 1..];
                return Ok(source);
            }
        }
        self.invalid("a string has no closing quote")
    }

    /// A character, such as `\a` or `\newline`.
    fn character(&mut self) -> Result<Value, Invalid> {
        self.rest = &self.rest[1..];
        let Some(first) = self.rest.chars().next() else {
            return self.invalid("a character is missing after \\");
        };
        let first = first.len_utf8();
        let more = self.rest[first..].find(|it: char| !it.is_alphanumeric());
        let (name, rest) = self.rest.split_at(more.map_or(self.rest.len(), |more| first + more));
        self.rest = rest;
        Ok(scalars::character(name))
    }

    /// Reads a form that starts with `#`: sets, tagged values, special numbers, and objects printed by Clojure.
    fn dispatch(&mut self) -> Result<Value, Invalid> {
        self.rest = &self.rest[1..];
        match self.rest.chars().next() {
            Some('{') => return Ok(values::set(self.all_until('}')?)),
            Some('#') => return Ok(scalar(&format!("#{}", self.word()))),
            Some('"') => return Ok(scalar(&format!("#\"{}\"", self.quoted()?))),
            Some('<') => {
                let Some((object, rest)) = self.rest.split_once('>') else {
                    return self.invalid("> is missing");
                };
                self.rest = rest;
                return Ok(scalar(&format!("#{object}>")));
            }
            _ => {}
        }
        let tag = self.word();
        if tag.is_empty() {
            return self.invalid("a tag is missing after #");
        }
        self.skip_blanks()?;
        if tag.starts_with(':') && self.rest.starts_with('{') {
            return self.map(Some(&tag[1..]));
        }
        let value = self.value()?;
        if tag.ends_with("/tuple") {
            self.tuple_end = Some(self.rest.len());
        }
        Ok(scalars::untagged(tag, value))
    }

    /// The text up to the next delimiter. A name may contain `#`, but a number ends there.
    fn word(&mut self) -> &'t str {
        let is_number = scalars::is_number(self.rest);
        let is_end = |letter: char| match letter {
            '(' | ')' | '[' | ']' | '{' | '}' | '"' | ';' | '\\' => true,
            '#' => is_number,
            _ => is_blank(letter),
        };
        let (word, rest) = self.rest.split_at(self.rest.find(is_end).unwrap_or(self.rest.len()));
        self.rest = rest;
        word
    }
}
