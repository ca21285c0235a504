//! Reads extensible data notation (EDN), as Clojure prints it, into JSON values.
//!
//! Keywords, symbols and characters become strings, and sets become lists. Tags are dropped; that of Jepsen's
//! independent keys is reported beside the value. Equal values get equal forms: see [`crate::equal`].

use crate::canonical::{decimal, keys_sorted, ratio};
use crate::keywords::Name;
use serde_json::map::Entry;
use serde_json::{Map, Value};
use std::ops::Range;

/// Maximum nesting of collections.
const DEPTH_MAX: usize = 128;

/// Maximum nesting of maps in keys of maps. A key becomes a string, so each level doubles its escapes.
const KEY_DEPTH_MAX: usize = 3;

/// The first value of a text.
pub(super) struct Read<'t> {
    pub(super) value: Value,
    /// Whether the value has the tag of Jepsen's independent keys.
    pub(super) is_tuple: bool,
    /// Whether the value is a map whose field `value` has that tag.
    pub(super) has_tuple: bool,
    /// The keywords and strings of the value, except keys of maps.
    pub(super) names: Vec<Name>,
    /// Those of its field `value`, if it is a map.
    pub(super) in_value: Range<usize>,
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
    let mut reader = Reader {
        rest: text,
        depth: 0,
        key_depth: 0,
        tuple_end: None,
        has_tuple: false,
        names: Vec::new(),
        in_value: 0..0,
    };
    reader.skip_blanks()?;
    if reader.rest.is_empty() {
        return Ok(None);
    }
    let value = reader.value()?;
    let is_tuple = reader.is_after_tuple();
    let Reader { rest, has_tuple, names, in_value, .. } = reader;
    Ok(Some(Read { value, is_tuple, has_tuple, names, in_value, rest }))
}

struct Reader<'t> {
    rest: &'t str,
    depth: usize,
    key_depth: usize,
    /// Number of unread bytes after the last tagged pair.
    tuple_end: Option<usize>,
    has_tuple: bool,
    names: Vec<Name>,
    in_value: Range<usize>,
}

fn is_blank(letter: char) -> bool {
    letter.is_whitespace() || letter == ','
}

impl<'t> Reader<'t> {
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
                self.value()?;
            } else {
                return Ok(());
            }
        }
    }

    fn value(&mut self) -> Result<Value, Invalid> {
        if self.depth == DEPTH_MAX {
            return self.invalid(format!("collections are nested more than {DEPTH_MAX} deep"));
        }
        self.depth += 1;
        self.skip_blanks()?;
        let first = self.rest.chars().next();
        let value = match first {
            None => self.invalid("a value is missing at the end"),
            Some('[') => Ok(self.all_until(1, ']')?.into()),
            Some('(') => Ok(self.all_until(1, ')')?.into()),
            Some('{') => self.map(),
            Some('"') => Ok(self.text()?.into()),
            Some('\\') => self.letter(),
            Some('#') => self.dispatch(),
            // Skip the metadata in front of a value.
            Some('^') => {
                self.rest = &self.rest[1..];
                self.value()?;
                self.value()
            }
            Some(bracket @ (']' | ')' | '}')) => self.invalid(format!("{bracket} closes nothing")),
            Some(_) => Ok(atom(self.word())),
        };
        if let (Some(first @ (':' | '"')), Ok(Value::String(text)), 0) =
            (first, &value, self.key_depth)
        {
            self.names.push(Name::of(text, first == ':'));
        }
        self.depth -= 1;
        value
    }

    /// The values up to the closing bracket.
    fn all_until(&mut self, opening: usize, closing: char) -> Result<Vec<Value>, Invalid> {
        self.rest = &self.rest[opening..];
        let mut all = Vec::new();
        loop {
            self.skip_blanks()?;
            if let Some(rest) = self.rest.strip_prefix(closing) {
                self.rest = rest;
                return Ok(all);
            }
            if self.rest.is_empty() {
                return self.invalid(format!("{closing} is missing at the end"));
            }
            all.push(self.value()?);
        }
    }

    fn is_after_tuple(&self) -> bool {
        self.tuple_end == Some(self.rest.len())
    }

    /// Whether a map ends here.
    fn is_at_brace(&mut self) -> Result<bool, Invalid> {
        self.skip_blanks()?;
        if self.rest.is_empty() {
            return self.invalid("} is missing at the end");
        }
        Ok(self.rest.starts_with('}'))
    }

    fn map(&mut self) -> Result<Value, Invalid> {
        if self.key_depth > KEY_DEPTH_MAX {
            return self.invalid(format!(
                "maps are nested as keys more than {KEY_DEPTH_MAX} deep; write such a key as a string"
            ));
        }
        self.rest = &self.rest[1..];
        let mut fields = Map::new();
        while !self.is_at_brace()? {
            self.key_depth += 1;
            let name = self.value()?;
            self.key_depth -= 1;
            if self.is_at_brace()? {
                return self.invalid(format!("{name} has no value in a map"));
            }
            let before = self.names.len();
            let value = self.value()?;
            if self.depth == 1 && name == "value" {
                (self.has_tuple, self.in_value) = (self.is_after_tuple(), before..self.names.len());
            }
            let name = if let Value::String(name) = name { name } else { name.to_string() };
            match fields.entry(name) {
                Entry::Vacant(free) => free.insert(value),
                Entry::Occupied(taken) => {
                    return self.invalid(format!("a map has the key {:?} twice", taken.key()));
                }
            };
        }
        self.rest = &self.rest[1..];
        Ok(Value::Object(keys_sorted(fields)))
    }

    /// A string in quotes.
    fn text(&mut self) -> Result<String, Invalid> {
        let mut text = String::new();
        let mut letters = self.rest.char_indices().skip(1);
        while let Some((place, letter)) = letters.next() {
            match letter {
                '"' => {
                    self.rest = &self.rest[place + 1..];
                    return Ok(text);
                }
                '\\' => {
                    let Some((_, escaped)) = letters.next() else { break };
                    text.push(match escaped {
                        'n' => '\n',
                        't' => '\t',
                        'r' => '\r',
                        'b' => '\u{8}',
                        'f' => '\u{c}',
                        'u' => {
                            let code = self.rest.get(place + 2..place + 6).and_then(code);
                            // Half of a surrogate pair is not a character, so the escape sequence is kept.
                            let Some(letter) = code else {
                                text.push_str("\\u");
                                continue;
                            };
                            letters.nth(3);
                            letter
                        }
                        other => other,
                    });
                }
                other => text.push(other),
            }
        }
        self.invalid("a string has no closing quote")
    }

    /// A character, such as `\a` or `\newline`.
    fn letter(&mut self) -> Result<Value, Invalid> {
        self.rest = &self.rest[1..];
        let Some(first) = self.rest.chars().next() else {
            return self.invalid("a character is missing after \\");
        };
        let first = first.len_utf8();
        let more = self.rest[first..].find(|it: char| !it.is_alphanumeric());
        let (name, rest) = self.rest.split_at(more.map_or(self.rest.len(), |more| first + more));
        self.rest = rest;
        Ok(match name {
            "newline" => "\n".into(),
            "space" => " ".into(),
            "tab" => "\t".into(),
            "return" => "\r".into(),
            _ => match name.strip_prefix('u').and_then(code) {
                Some(letter) => letter.to_string().into(),
                None => name.into(),
            },
        })
    }

    /// Reads a form that starts with `#`: sets, tagged values, special numbers, and objects printed by Clojure.
    fn dispatch(&mut self) -> Result<Value, Invalid> {
        let after = &self.rest[1..];
        if after.starts_with('{') {
            let mut all = self.all_until(2, '}')?;
            all.sort_by_cached_key(Value::to_string);
            all.dedup();
            return Ok(all.into());
        }
        if after.starts_with('#') {
            return Ok(self.word().into());
        }
        if after.starts_with('"') {
            self.rest = after;
            return Ok(self.text()?.into());
        }
        if after.starts_with('<') {
            let Some(end) = after.find('>') else { return self.invalid("> is missing") };
            let (name, rest) = after.split_at(end + 1);
            self.rest = rest;
            return Ok(name.into());
        }
        self.rest = after;
        let tag = self.word();
        if tag.is_empty() {
            return self.invalid("a tag is missing after #");
        }
        let value = self.value()?;
        if tag.ends_with("/tuple") {
            self.tuple_end = Some(self.rest.len());
        }
        Ok(value)
    }

    /// The text up to the next blank, bracket or quote.
    fn word(&mut self) -> &'t str {
        let is_end = |letter: char| is_blank(letter) || "()[]{}\";".contains(letter);
        let (word, rest) = self.rest.split_at(self.rest.find(is_end).unwrap_or(self.rest.len()));
        self.rest = rest;
        word
    }
}

/// The character of a four-digit hexadecimal code.
fn code(digits: &str) -> Option<char> {
    let digits = Some(digits).filter(|digits| digits.len() == 4)?;
    char::from_u32(u32::from_str_radix(digits, 16).ok()?)
}

/// A keyword, a symbol or a number.
fn atom(word: &str) -> Value {
    match word {
        "nil" => return Value::Null,
        "true" => return true.into(),
        "false" => return false.into(),
        _ => {}
    }
    let first = word.trim_start_matches(['+', '-']);
    if !first.starts_with(|it: char| it.is_ascii_digit()) {
        return word.strip_prefix(':').unwrap_or(word).into();
    }
    let number = word.strip_suffix(['N', 'M']).unwrap_or(word);
    let number = number.split_once('/').map_or_else(|| decimal(number), |(one, by)| ratio(one, by));
    number.unwrap_or_else(|| word.into())
}
