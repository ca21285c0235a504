//! The text of operations defined by rows.

use crate::model::operation::rows::{Plain, Visits};
use std::fmt::{Debug, Display};

/// Writes an operation as text. `names` spells the fields that contain names.
#[derive(Debug)]
pub struct ToWords<N> {
    kind: &'static str,
    template: &'static str,
    fields: Vec<(&'static str, String)>,
    /// Spells the names of nodes.
    pub names: N,
}

impl<N> ToWords<N> {
    /// An operation of this kind, with the template of its text. If that is empty, the text is the name and the fields.
    pub fn new(kind: &'static str, template: &'static str, names: N) -> Self {
        Self { kind, template, fields: Vec::new(), names }
    }

    /// Adds a field.
    pub fn put(&mut self, field: &'static str, value: impl Display) {
        self.fields.push((field, value.to_string()));
    }

    /// The complete text, with fields in place of `{field}` and `{field:?}`. Other braces stay.
    pub fn finish(self) -> String {
        filled(self.kind, self.template, &self.fields)
    }
}

fn filled(kind: &str, template: &str, fields: &[(&str, String)]) -> String {
    if template.is_empty() {
        let fields = fields.iter().map(|(field, value)| format!(", {field} {value}"));
        return format!("{kind}{}", fields.collect::<String>()).replace('_', " ");
    }
    let mut words = String::new();
    let mut rest = template;
    while let Some(place) = rest.find(['{', '}']) {
        words.push_str(&rest[..place]);
        let brace = &rest[place..=place];
        rest = &rest[place + 1..];
        // As in `format!`, a double brace is a brace.
        if let Some(after) = rest.strip_prefix(brace) {
            words.push_str(brace);
            rest = after;
            continue;
        }
        let (inside, after) = rest.split_once('}').unwrap_or((rest, ""));
        let name = inside.split_once(':').map_or(inside, |(name, _)| name).trim();
        match fields.iter().find(|(field, _)| brace == "{" && *field == name) {
            Some((_, value)) => {
                words.push_str(value);
                rest = after;
            }
            // An unknown name stays as typed.
            None => words.push_str(brace),
        }
    }
    words + rest
}

impl<T: Debug, N> Visits<T, Plain> for ToWords<N> {
    fn visit(&mut self, field: &'static str, value: &T) {
        self.put(field, format!("{value:?}"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn said(template: &'static str) -> String {
        let mut words = ToWords::new("tick", template, ());
        Visits::<u8>::visit(&mut words, "node", &7);
        Visits::<Vec<u8>>::visit(&mut words, "slow", &vec![1, 2]);
        words.finish()
    }

    #[test]
    fn format_options_are_ignored() {
        assert_eq!(said("{node} ticks, but not {slow:?}"), "7 ticks, but not [1, 2]");
        assert_eq!(said("{node:>3} ticks, but not {slow:#?}!"), "7 ticks, but not [1, 2]!");
    }

    #[test]
    fn unknown_placeholders_stay_visible() {
        assert_eq!(said("{node} ticks, but not {slwo}"), "7 ticks, but not {slwo}");
        assert_eq!(said("{} ticks, but not {slwo:?}: {node}"), "{} ticks, but not {slwo:?}: 7");
        assert_eq!(said("{ {node} }, {"), "{ 7 }, {");
    }

    #[test]
    fn double_braces_are_braces() {
        assert_eq!(said("{{node}} is {{{node}}}"), "{node} is {7}");
    }
}
