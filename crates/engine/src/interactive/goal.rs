//! A goal of the user: conditions on the [fields](Field) of a state.

use super::fields::{Content, Field};
use highwater_base::text::{is_hidden, nearest};
use std::cmp::Ordering::{self, Equal, Greater, Less};
use std::collections::BTreeSet;

/// Conditions that must all hold.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Goal(Vec<Condition>);

#[derive(Clone, PartialEq, Eq, Debug)]
struct Condition {
    /// The name of a field.
    name: String,
    test: Test,
    is_negated: bool,
}

#[derive(Clone, PartialEq, Eq, Debug)]
enum Test {
    HasRole,
    Equals(String),
    /// The value compares with the number in one of these ways.
    Compares(&'static [Ordering], i128),
    HasEntry(String),
}

#[derive(Clone, PartialEq, Eq, Debug)]
enum Token<'t> {
    Word(&'t str),
    Quoted(String),
    Sign(&'t str),
    Comma,
}

const SIGNS: [char; 4] = ['=', '!', '<', '>'];
const NOT: &str = "not";
const HAS: &str = "has";

const FORMS: &str = "write a role, as in `node-2 leads`, a comparison, as in `node-2 HW >= 1`, or an entry, as in \
    `node-2 has v1`; separate conditions by commas, and quote a value that has blanks or signs";

impl Goal {
    /// Parses conditions separated by commas: a role, as in `node-2 leads`, a comparison, as in `HW >= 2`, or an entry
    /// of a log, as in `node-2 has v1`. `not` negates a condition.
    ///
    /// # Errors
    /// The invalid condition, and why.
    pub fn parse(text: &str) -> Result<Self, String> {
        let tokens = tokens(text)?;
        let parts = tokens.split(|it| *it == Token::Comma).filter(|it| !it.is_empty());
        let conditions: Vec<_> = parts.map(Condition::parse).collect::<Result<_, _>>()?;
        if conditions.is_empty() {
            return Err("there is no condition".into());
        }
        Ok(Self(conditions))
    }

    /// Whether all conditions hold. One whose field is missing does not, even with `not`, so no misspelt goal is met.
    pub fn is_met(&self, fields: &[Field]) -> bool {
        self.0.iter().all(|it| it.holds(fields) == Some(true))
    }

    /// The goal without the conditions that make sense for these fields.
    pub(super) fn strike_understood(&mut self, fields: &[Field]) {
        self.0.retain(|it| !it.is_understood(fields));
    }

    /// Why its first condition makes no sense for a state with these fields; `None` if it has no condition.
    pub(super) fn misunderstanding(&self, fields: &[Field]) -> Option<String> {
        let condition @ Condition { name, test, .. } = self.0.first()?;
        let own = condition.contents(fields).next();
        Some(match (own, test) {
            (Some(Content::Role(_)), _) => {
                format!("`{name}` is a role, and has no value; write `{name}` or `not {name}`")
            }
            (Some(Content::Value(value)), Test::Compares(..)) => {
                format!("`{name}` is not a number; write `{} = {}`", spelt(name), word(value))
            }
            (Some(Content::Value(value)), _) => {
                let kind = if number(value).is_some() { "number" } else { "value" };
                format!(
                    "`{name}` is a {kind}; compare it, as in `{} = {}`",
                    spelt(name),
                    word(value)
                )
            }
            (Some(Content::Log(_)), _) => format!("`{name}` needs a role or a field; {FORMS}"),
            (None, _) => {
                let names: BTreeSet<_> = fields.iter().map(|it| it.name.as_str()).collect();
                let near = nearest(name, &Vec::from_iter(names));
                let remedy = near.map_or(FORMS.into(), |it| format!("did you mean `{it}`?"));
                format!("no visited state has a role or a field `{name}`; {remedy}")
            }
        })
    }
}

impl Condition {
    fn parse(mut tokens: &[Token<'_>]) -> Result<Self, String> {
        let is = |token: &Token<'_>, keyword| matches!(token, Token::Word(it) if it.eq_ignore_ascii_case(keyword));
        let mut is_negated = false;
        while let [first, rest @ ..] = tokens
            && is(first, NOT)
        {
            (is_negated, tokens) = (!is_negated, rest);
        }
        let end = tokens.iter().position(|it| matches!(it, Token::Sign(_)) || is(it, HAS));
        let (name, rest) = tokens.split_at(end.unwrap_or(tokens.len()));
        let name = name.iter().filter_map(Token::text).collect::<Vec<_>>().join(" ");
        if name.is_empty() {
            return Err(format!("a condition names no field; {FORMS}"));
        }
        let (sign, value) = match rest {
            [] => return Ok(Self { name, test: Test::HasRole, is_negated }),
            [sign, value] if let Some(value) = value.text() => (sign, value.to_owned()),
            // As in `node-1 has k0=v1`.
            [sign, Token::Word(key), Token::Sign("="), Token::Word(value)] if is(sign, HAS) => {
                (sign, format!("{key}={value}"))
            }
            _ => return Err(format!("`{name}` must be compared with one value; {FORMS}")),
        };
        let compares = |orderings| match number(&value) {
            Some(number) => Ok(Test::Compares(orderings, number)),
            None => Err(format!("`{name}` is compared with {value:?}, which is not a number")),
        };
        let test = match sign {
            Token::Sign("=" | "==" | "!=") => Test::Equals(value),
            Token::Sign("<") => compares(&[Less])?,
            Token::Sign("<=") => compares(&[Less, Equal])?,
            Token::Sign(">") => compares(&[Greater])?,
            Token::Sign(">=") => compares(&[Greater, Equal])?,
            Token::Sign(other) => {
                return Err(format!("unknown sign `{other}`; expected one of =, !=, <, <=, >, >="));
            }
            _ => Test::HasEntry(value),
        };
        Ok(Self { name, test, is_negated: is_negated != (*sign == Token::Sign("!=")) })
    }

    /// The contents of its field. Case matters only if it tells fields apart.
    fn contents<'f>(&'f self, fields: &'f [Field]) -> impl Iterator<Item = &'f Content> {
        let is_exact = fields.iter().any(|it| it.name == self.name);
        let is_named = move |it: &&Field| {
            if is_exact { it.name == self.name } else { it.name.eq_ignore_ascii_case(&self.name) }
        };
        fields.iter().filter(is_named).map(|it| &it.content)
    }

    /// `None` if no field has its name and fits its test. Of several that do, one must pass.
    fn holds(&self, fields: &[Field]) -> Option<bool> {
        let results = self.contents(fields).filter_map(|content| match (content, &self.test) {
            (Content::Role(has_role), Test::HasRole) => Some(*has_role),
            (Content::Value(value), Test::Equals(wanted)) => {
                Some(value == wanted || number(value).is_some_and(|it| Some(it) == number(wanted)))
            }
            (Content::Value(value), Test::Compares(orderings, wanted)) => {
                Some(orderings.contains(&number(value)?.cmp(wanted)))
            }
            (Content::Log(entries), Test::HasEntry(wanted)) => Some(entries.contains(wanted)),
            _ => None,
        });
        results.reduce(|one, other| one || other).map(|passes| passes != self.is_negated)
    }

    /// As long as a field is a number, to equate it with a word is a mistake.
    fn is_understood(&self, fields: &[Field]) -> bool {
        let is_number = |it: &Content| matches!(it, Content::Value(it) if number(it).is_some());
        let is_word = matches!(&self.test, Test::Equals(it) if number(it).is_none());
        self.holds(fields).is_some() && !(is_word && self.contents(fields).all(is_number))
    }
}

impl Token<'_> {
    fn text(&self) -> Option<&str> {
        match self {
            Self::Word(word) => Some(word),
            Self::Quoted(text) => Some(text),
            Self::Sign(_) | Self::Comma => None,
        }
    }
}

fn tokens(mut text: &str) -> Result<Vec<Token<'_>>, String> {
    let mut tokens = Vec::new();
    loop {
        text = text.trim_start();
        let length = |is_end: fn(char) -> bool| text.find(is_end).unwrap_or(text.len());
        let (token, end) = match text.chars().next() {
            None => return Ok(tokens),
            Some(',') => (Token::Comma, 1),
            Some('"') => {
                let mut strings = serde_json::Deserializer::from_str(text).into_iter();
                let Some(Ok(string)) = strings.next() else {
                    return Err(format!("`{text}` is no whole quotation; write it as in JSON"));
                };
                (Token::Quoted(string), strings.byte_offset())
            }
            Some(first) if SIGNS.contains(&first) => {
                let end = length(|it| !SIGNS.contains(&it));
                (Token::Sign(&text[..end]), end)
            }
            Some(_) => {
                let end = length(ends_word);
                (Token::Word(&text[..end]), end)
            }
        };
        tokens.push(token);
        text = &text[end..];
    }
}

fn ends_word(letter: char) -> bool {
    letter.is_whitespace() || [',', '"'].contains(&letter) || SIGNS.contains(&letter)
}

fn number(text: &str) -> Option<i128> {
    text.parse().ok()
}

fn is_plain(text: &str) -> bool {
    let is_keyword = [NOT, HAS].iter().any(|it| it.eq_ignore_ascii_case(text));
    !text.is_empty() && !is_keyword && text.chars().all(|it| !ends_word(it) && !is_hidden(it))
}

/// A text as one token. Pages replace hidden characters, so it escapes them.
fn word(text: &str) -> String {
    if is_plain(text) {
        return text.into();
    }
    let quoted = serde_json::Value::from(text).to_string();
    quoted
        .chars()
        .map(|it| if is_hidden(it) { format!("\\u{:04x}", u32::from(it)) } else { it.into() })
        .collect()
}

/// The name of a field, as a goal must spell it.
fn spelt(name: &str) -> String {
    if name.split(' ').all(is_plain) { name.into() } else { word(name) }
}

/// A condition for each field, which holds in their state.
pub fn conditions(fields: &[Field]) -> Vec<String> {
    let mut all = Vec::new();
    for Field { name, content } in fields {
        let name = spelt(name);
        match content {
            Content::Role(true) => all.push(name),
            Content::Role(false) => all.push(format!("{NOT} {name}")),
            Content::Value(value) => all.push(format!("{name} = {}", word(value))),
            Content::Log(entries) => {
                all.extend(entries.last().map(|it| format!("{name} {HAS} {}", word(it))));
            }
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_base::dice::Dice;

    #[test]
    fn any_field_meets_its_own_condition() {
        let pieces = [
            "a", "A", "1", " ", ",", "\"", "\\", "=", "<", "!", "not", "has", "\n", "\u{202e}", "é",
        ];
        let mut dice = Dice::new(0, 0);
        for _ in 0..2000 {
            let mut text = || (0..=dice.below(4)).map(|_| dice.pick(&pieces)).collect::<String>();
            let contents =
                [Content::Role(false), Content::Value(text()), Content::Log(vec![text()])];
            let fields = contents.map(|content| Field { name: text(), content });
            let all = conditions(&fields).join(", ");
            assert!(Goal::parse(&all).is_ok_and(|it| it.is_met(&fields)), "{all}");
            for condition in conditions(&fields) {
                assert!(
                    !Goal::parse(&format!("not {condition}")).unwrap().is_met(&fields),
                    "{condition}"
                );
            }
        }
    }
}
