//! Shows a state as a table with a row for each part, derived from its `{:#?}` output.

use highwater_base::debug_text::syntax::{Group, Layout, entry};

/// Maximum length of a part that is shown in one row, in characters.
const ROW: usize = 48;

/// The parts of a `{:#?}` output. Usually there is one; a handwritten `Debug` can print several.
pub(super) fn parts(printed: &str) -> Vec<Part> {
    Layout::Pretty.parts(printed).into_iter().map(|it| Part::read(None, it)).collect()
}

/// The rows for these parts: the path of each, such as `managers[1]`, and its value.
pub(super) fn rows(parts: &[Part]) -> Vec<(String, String)> {
    let mut rows = Vec::new();
    for part in parts {
        part.add_rows(None, &mut rows);
    }
    rows
}

/// A part of a value.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Part {
    /// The field name or key, which can itself consist of parts.
    pub(super) name: Option<String>,
    /// The opening, such as `Prepared(`, or the whole text if nothing is nested.
    pub(super) head: String,
    /// The nested parts, and the closing bracket.
    pub(super) inside: Option<(Vec<Self>, char)>,
}

impl Part {
    /// Reads the text of a part, without its name.
    fn read(name: Option<String>, text: &str) -> Self {
        let Some(Group { open, inside, tail, .. }) = Layout::Pretty.group(text) else {
            return Self { name, head: text.to_owned(), inside: None };
        };
        let end = match open {
            '{' => '}',
            '[' => ']',
            _ => ')',
        };
        let inside = Layout::Pretty.parts(inside).into_iter().map(|it| match entry(it) {
            Some((name, value)) if open == '{' => Self::read(Some(name.to_owned()), value),
            _ => Self::read(None, it),
        });
        let head = text.lines().next().unwrap_or_default().to_owned();
        let part = Self { name, head, inside: Some((inside.collect(), end)) };
        // If the part was a key, its value follows.
        match tail.strip_prefix(": ") {
            Some(value) => Self::read(Some(part.in_short()), value),
            None => part,
        }
    }

    /// The value on one line, without its name.
    pub(super) fn in_short(&self) -> String {
        self.on_one_line(true)
    }

    /// The value on one line; if it is long, without empty fields of structs.
    pub(super) fn in_brief(&self) -> String {
        if self.is_short() { self.in_short() } else { self.on_one_line(false) }
    }

    fn on_one_line(&self, has_all: bool) -> String {
        let Some((inside, end)) = &self.inside else { return self.head.clone() };
        let is_struct = *end == '}' && self.head != "{";
        let is_shown = |part: &&Self| has_all || !is_struct || !part.is_empty();
        let mut shown: Vec<_> =
            inside.iter().filter(is_shown).map(|part| part.with_name(has_all)).collect();
        if shown.len() < inside.len() {
            shown.push("..".to_owned());
        }
        let padding = if *end == '}' && !inside.is_empty() { " " } else { "" };
        format!("{}{padding}{}{padding}{end}", self.head, shown.join(", "))
    }

    fn with_name(&self, has_all: bool) -> String {
        let name = self.name.as_ref().map(|name| format!("{name}: "));
        name.unwrap_or_default() + &self.on_one_line(has_all)
    }

    /// Whether it is a common default value.
    fn is_empty(&self) -> bool {
        self.inside.is_none()
            && ["0", "None", "false", "\"\"", "[]", "{}"].contains(&self.head.as_str())
    }

    /// The text before the nested parts, such as `Prepared(`.
    pub(super) fn opening(&self) -> &str {
        match self.head.as_str() {
            "[]" => "[",
            "{}" => "{",
            head => head,
        }
    }

    /// The nested parts; `None` if it cannot have any.
    pub(super) fn elements(&self) -> Option<&[Self]> {
        match &self.inside {
            Some((inside, _)) => Some(inside),
            None => ["[]", "{}"].contains(&self.head.as_str()).then_some(&[]),
        }
    }

    /// Whether it fits in one row.
    pub(super) fn is_short(&self) -> bool {
        self.in_short().chars().count() <= ROW
    }

    /// The path of the nested part with this index, in a part that is at `path`.
    pub(super) fn path_inside(&self, path: &str, number: usize) -> String {
        let Some((inside, end)) = &self.inside else { return path.to_owned() };
        match &inside[number].name {
            Some(name) if path.is_empty() => name.clone(),
            Some(name) => format!("{path}.{name}"),
            // Elements of a set have no index, and `Some` has only one element.
            None if *end == '}' || self.head == "Some(" => path.to_owned(),
            None => format!("{path}[{number}]"),
        }
    }

    /// Adds one row for a short part. For a long part or the whole state, adds the rows of each nested part. `path` is
    /// `None` for the whole state.
    fn add_rows(&self, path: Option<&str>, rows: &mut Vec<(String, String)>) {
        let is_short = path.is_some() && self.is_short();
        let path = path.unwrap_or_default();
        match &self.inside {
            Some((inside, end)) if !inside.is_empty() && !is_short => {
                for (number, part) in inside.iter().enumerate() {
                    let path = self.path_inside(path, number);
                    if part.name.is_none() && *end == '}' {
                        rows.push((path, part.in_short()));
                    } else {
                        part.add_rows(Some(&path), rows);
                    }
                }
            }
            _ => rows.push((path.to_owned(), self.in_short())),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::{BTreeMap, BTreeSet};

    #[derive(Debug)]
    #[expect(dead_code, reason = "the fields are read by Debug")]
    enum Message {
        Prepared(u8),
        Commit,
    }

    #[derive(Debug)]
    #[expect(dead_code, reason = "the fields are read by Debug")]
    struct State {
        clock: u8,
        managers: Vec<&'static str>,
        messages: BTreeMap<u8, Message>,
        seen: BTreeSet<String>,
    }

    fn table_of(state: &impl std::fmt::Debug) -> String {
        let rows = rows(&parts(&format!("{state:#?}")));
        rows.iter().map(|(path, value)| format!("{path} = {value}\n")).collect()
    }

    #[test]
    fn long_values_have_a_row_for_each_part() {
        let state = State {
            clock: 3,
            managers: vec!["working"; 2],
            messages: [(1, Message::Prepared(1)), (2, Message::Commit)].into(),
            seen: ["a \"quoted\" {", "and one that is long enough to need a row of its own"]
                .map(String::from)
                .into(),
        };
        assert_eq!(
            table_of(&state),
            "clock = 3\n\
             managers = [\"working\", \"working\"]\n\
             messages = { 1: Prepared(1), 2: Commit }\n\
             seen = \"a \\\"quoted\\\" {\"\n\
             seen = \"and one that is long enough to need a row of its own\"\n"
        );
    }

    #[test]
    fn keys_of_any_type_stand_before_their_values() {
        let edges = BTreeMap::from([((0, 1), BTreeSet::from([0, 1])), ((1, 2), BTreeSet::new())]);
        assert_eq!(table_of(&edges), "(0, 1) = { 0, 1 }\n(1, 2) = {}\n");
        let long = BTreeMap::from([(Some((0, "a: {")), [1_000_000_000_u64; 5])]);
        assert_eq!(
            table_of(&[&long]),
            "[0].Some((0, \"a: {\"))[0] = 1000000000\n".to_owned()
                + "[0].Some((0, \"a: {\"))[1] = 1000000000\n[0].Some((0, \"a: {\"))[2] = 1000000000\n"
                + "[0].Some((0, \"a: {\"))[3] = 1000000000\n[0].Some((0, \"a: {\"))[4] = 1000000000\n"
        );
        let texts = BTreeMap::from([("a: \"b\"", "c: d")]);
        assert_eq!(table_of(&texts), "\"a: \\\"b\\\"\" = \"c: d\"\n");
        assert_eq!(table_of(&BTreeSet::from(["a: b"])), " = \"a: b\"\n");
    }

    #[test]
    fn handwritten_values_need_no_balanced_brackets() {
        let rows = table_of(&(format_args!("(0, 5"), format_args!("3\" :-]"), '{'));
        assert_eq!(rows, "[0] = (0, 5\n[1] = 3\" :-]\n[2] = '{'\n");
    }

    #[test]
    fn a_value_without_parts_is_a_row_without_a_place() {
        assert_eq!(table_of(&7), " = 7\n");
        assert_eq!(table_of(&Message::Commit), " = Commit\n");
        assert_eq!(table_of(&vec![vec![1, 2], vec![]]), "[0] = [1, 2]\n[1] = []\n");
    }
}
