//! Shortens values.

use super::syntax::{Group, field, is_variant, parts};
use super::{DEPTH_MAX, LINE};
use crate::text::cut;
use std::fmt::{self, Debug, Write};

/// Number of elements that a list may have before its middle is omitted.
const LISTED_MAX: usize = 3;
/// The same for the entries of a map, in an outline.
const FIELDS_MAX: usize = 32;
const OUTLINE_MAX: usize = 900;

/// The `Debug` text of a value, or at least its first `bytes`. The rest is never formatted.
pub fn beginning_of(value: &dyn Debug, bytes: usize) -> String {
    struct Limited(String, usize);

    impl Write for Limited {
        fn write_str(&mut self, text: &str) -> fmt::Result {
            self.0.push_str(text);
            if self.0.len() > self.1 { Err(fmt::Error) } else { Ok(()) }
        }
    }

    let mut text = Limited(String::new(), bytes);
    if write!(text, "{value:?}").is_err() {
        text.0.push('…');
    }
    text.0
}

/// A value without the names of its structs and the middle of its long lists. It keeps empty fields.
#[doc(hidden)]
pub fn outline(text: &str) -> String {
    cut(&outline_within(text, 0), OUTLINE_MAX)
}

fn outline_within(text: &str, depth: usize) -> String {
    let Some(Group { head, open, inside, tail }) =
        Group::of(text).filter(|_| depth <= 2 * DEPTH_MAX)
    else {
        return cut(text, LINE);
    };
    let mut parts = parts(inside);
    if parts.len() > if open == '[' { LISTED_MAX } else { FIELDS_MAX } {
        parts.splice(1..parts.len() - 1, ["…"]);
    }
    let inside =
        parts.iter().map(|it| outline_within(it, depth + 1)).collect::<Vec<_>>().join(", ");
    let (label, name) = head
        .rsplit_once(':')
        .map_or((String::new(), head), |(label, name)| (format!("{label}: "), name.trim()));
    match open {
        '(' if name == "Some" => format!("{label}{inside}{tail}"),
        '(' => format!("{label}{name}({inside}){tail}"),
        '[' => format!("{label}{name}[{inside}]{tail}"),
        // Directly in a node, the name may be a variant, such as a role.
        _ if depth == 2 && !name.is_empty() && !label.starts_with(&name.to_lowercase()) => {
            format!("{label}{name} {{{inside}}}{tail}")
        }
        _ => format!("{label}{{{inside}}}{tail}"),
    }
}

/// The parts inside a pair of brackets, without empty fields. Nested structs also lose their zeros.
pub(super) fn listed(parts: &[&str], open: char, with_types: bool, depth: usize) -> String {
    let part = |part: &&str| {
        let Some((name, value)) = field(part) else {
            return Some(shortened(part, with_types, depth + 1));
        };
        let value = shortened(value, with_types, depth + 1);
        let is_empty = ["None", "[]", "\"\""].contains(&&*value) || value.ends_with("{}");
        let is_zero = depth > 0 && ["0", "false"].contains(&&*value);
        (!is_empty && !is_zero).then(|| format!("{name}: {value}"))
    };
    match parts {
        [first, .., last] if open == '[' && parts.len() > LISTED_MAX => {
            let [first, last] = [first, last].map(|it| shortened(it, with_types, depth + 1));
            if last.ends_with('…') {
                format!("{first}, …")
            } else {
                format!("{first}, …, {last}")
            }
        }
        _ => parts.iter().filter_map(part).collect::<Vec<_>>().join(", "),
    }
}

pub(super) fn shortened(value: &str, with_types: bool, depth: usize) -> String {
    let Some(Group { head, open, inside, tail }) = Group::of(value).filter(|_| depth <= DEPTH_MAX)
    else {
        return cut(value, LINE / 2);
    };
    let inside = listed(&parts(inside), open, with_types, depth);
    let (head, tail) = (cut(head, LINE / 2), cut(tail, LINE / 2));
    match open {
        '(' if head == "Some" => inside + &tail,
        '(' => format!("{head}({inside}){tail}"),
        '[' => format!("{head}[{inside}]{tail}"),
        _ if head.is_empty() || !with_types && is_variant(&head) => format!("{{{inside}}}{tail}"),
        _ => format!("{head} {{{inside}}}{tail}"),
    }
}
