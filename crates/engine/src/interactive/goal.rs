//! A goal of the user: conditions on a state, in the terms in which states are displayed.

use crate::model::Model;
use crate::panel::{Look, Panel};
use std::cmp::Ordering;
use std::collections::HashSet;

/// Conditions that must all hold.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Goal(Vec<Condition>);

#[derive(Clone, PartialEq, Eq, Debug)]
enum Condition {
    /// The text occurs in the description of the state, or does not.
    Contains { words: String, is_expected: bool },
    /// Comparing the value displayed after this name with the number gives one of these orderings.
    Compared { name: String, orderings: &'static [Ordering], number: i64 },
}

const COMPARISONS: [(&str, &[Ordering]); 5] = [
    (">=", &[Ordering::Greater, Ordering::Equal]),
    ("<=", &[Ordering::Less, Ordering::Equal]),
    (">", &[Ordering::Greater]),
    ("<", &[Ordering::Less]),
    ("=", &[Ordering::Equal]),
];

impl Goal {
    /// Parses conditions separated by commas. A condition is a part of one of the [`statements`], as in `node-2 leads`,
    /// or its negation, as in `not node-2 leads`. It can also compare a number in a statement, as in `HW >= 2`.
    ///
    /// # Errors
    /// The invalid condition, and why.
    pub fn parse(text: &str) -> Result<Self, String> {
        let parts = text.split(',').map(str::trim).filter(|part| !part.is_empty());
        let conditions = parts.map(|part| {
            let comparison =
                COMPARISONS.iter().find_map(|(sign, all)| Some((part.split_once(sign)?, *all)));
            let Some(((name, number), orderings)) = comparison else {
                let words = part.strip_prefix("not ");
                let is_expected = words.is_none();
                let words = words.unwrap_or(part);
                return Ok(Condition::Contains { words: spaced(words), is_expected });
            };
            match number.trim().parse() {
                Ok(number) => Ok(Condition::Compared { name: spaced(name), orderings, number }),
                // It may be a part of a statement, as in `k0=v1`.
                Err(_) if part.contains('=') && !part.contains(['<', '>']) => {
                    Ok(Condition::Contains { words: spaced(part), is_expected: true })
                }
                Err(_) => Err(format!(
                    "{part:?} compares with {:?}, which is not a number",
                    number.trim()
                )),
            }
        });
        let conditions: Vec<_> = conditions.collect::<Result<_, _>>()?;
        if conditions.is_empty() {
            return Err("there is no condition".into());
        }
        Ok(Self(conditions))
    }

    /// Whether all conditions hold in a state with these statements.
    pub fn is_met(&self, statements: &[String]) -> bool {
        let texts: Vec<_> = statements.iter().map(|statement| spaced(statement)).collect();
        self.0.iter().all(|condition| match condition {
            Condition::Contains { words, is_expected } => {
                texts.iter().any(|statement| statement.contains(words)) == *is_expected
            }
            Condition::Compared { name, orderings, number } => texts.iter().any(|statement| {
                let value = statement.split_once(name.as_str()).map(|(_, value)| value);
                let value = value.and_then(|value| value.split(' ').next()?.parse::<i64>().ok());
                value.is_some_and(|value| orderings.contains(&value.cmp(number)))
            }),
        })
    }

    /// The words of the goal that are not in `vocabulary`, the words of all statements so far. They may be misspelt.
    pub fn unheard(&self, vocabulary: &HashSet<String>) -> Vec<String> {
        let words = self.0.iter().map(|condition| match condition {
            Condition::Contains { words, .. } => words,
            Condition::Compared { name, .. } => name,
        });
        let words = words.flat_map(|words| words.split_whitespace());
        words.filter(|&word| !vocabulary.contains(word)).map(str::to_owned).collect()
    }
}

/// Adds the words of these statements to `vocabulary`.
pub(super) fn collect_words(statements: &[String], vocabulary: &mut HashSet<String>) {
    for word in statements.iter().flat_map(|statement| statement.split_whitespace()) {
        let word = word.to_lowercase();
        if !vocabulary.contains(&word) {
            vocabulary.insert(word);
        }
    }
}

/// In lower case, with a space before and after each word, so that only whole words are found.
fn spaced(text: &str) -> String {
    let words = text.to_lowercase();
    let words = words.split_whitespace().map(|word| format!("{word} "));
    std::iter::once(" ".to_owned()).chain(words).collect()
}

/// All facts in the picture of a state, one in each statement. `panel` still shows the previous state.
pub fn statements<M: Model>(model: &M, state: &M::State, panel: &mut Panel) -> Vec<String> {
    model.draw(state, panel);
    let legend = model.facts().legend;
    let mut all = Vec::new();
    let mut say = |words: String| all.push(words.trim().to_owned());
    if let Some(committed) = panel.committed {
        say(format!("{} {committed}", legend.committed));
    }
    for (name, value) in &panel.facts {
        say(format!("{name} {value}"));
    }
    for (place, value) in &panel.table {
        say(format!("{place} {value}"));
    }
    for actor in &panel.actors {
        let name = &actor.name;
        for look in actor.looks.iter() {
            say(match look {
                Look::Leads => format!("{name} leads"),
                Look::Member => format!("{name} in {}", legend.group),
                Look::Down => format!("{name} down"),
                Look::CutOff => format!("{name} cut off"),
                Look::Slow => format!("{name} slow"),
            });
        }
        if let Some(epoch) = actor.epoch {
            say(format!("{name} epoch {epoch}"));
        }
        for (mark, at) in legend.marks.iter().zip(&actor.marks) {
            if let Some(at) = at {
                say(format!("{name} {} {at}", mark.name));
            }
        }
        for (what, value) in &actor.cells {
            say(format!("{name} {what} {value}"));
        }
        for (entry, offset) in actor.log.entries().iter().zip(1..) {
            say(format!("{name} has {} at {offset} of epoch {}", entry.text, entry.epoch));
        }
    }
    all
}
