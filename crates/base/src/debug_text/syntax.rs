//! The parser of `Debug` texts. It splits one level at a time, so a caller reads only as deep as it needs.

/// How a value was printed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Layout {
    /// By `{:?}`.
    Compact,
    /// By `{:#?}`. Each part begins a line, and only brackets at line breaks count. Any other text is opaque, such as
    /// a handwritten `[0, 5)`.
    Pretty,
}

/// The first brackets of a text, and what surrounds them.
#[derive(Debug)]
pub struct Group<'t> {
    /// The text before the brackets, such as the name of a struct.
    pub head: &'t str,
    /// The opening bracket.
    pub open: char,
    /// The text between the brackets.
    pub inside: &'t str,
    /// The text after them.
    pub tail: &'t str,
}

impl Layout {
    /// The first brackets of a text. If they are not closed, they end with the text.
    pub fn group(self, text: &str) -> Option<Group<'_>> {
        let mut outside = self.outermost(text);
        let (start, open) = outside.find(|(_, letter)| "({[".contains(*letter))?;
        let end = outside.next().map_or(text.len(), |(end, _)| end);
        let tail = text.get(end + 1..).unwrap_or("");
        Some(Group { head: text[..start].trim(), open, inside: text[start + 1..end].trim(), tail })
    }

    /// The fields or elements of a list. In a compact text, commas separate them, or blanks, as in the text format of
    /// Protocol Buffers.
    pub fn parts(self, text: &str) -> Vec<&str> {
        let ends_field = |at: usize| !text[..at].ends_with(':') && field(&text[at + 1..]).is_some();
        let separator = match self {
            Self::Pretty => '\n',
            Self::Compact
                if field(text).is_none() || self.outermost(text).any(|it| it.1 == ',') =>
            {
                ','
            }
            Self::Compact => ' ',
        };
        let ends = self
            .outermost(text)
            .filter(|&(at, letter)| letter == separator && (letter != ' ' || ends_field(at)));
        let mut start = 0;
        let parts = ends.map(|(at, _)| at).chain([text.len()]).map(|end| {
            let part = text[start..end].trim();
            start = end + 1;
            part
        });
        parts.filter(|part| !part.is_empty()).map(|part| part.trim_end_matches(',')).collect()
    }

    /// The characters that are not inside brackets or quotes, with their positions. They include the outermost brackets.
    pub fn outermost(self, text: &str) -> impl Iterator<Item = (usize, char)> {
        let (mut depth, mut is_quoted, mut is_escaped) = (0_usize, false, false);
        text.char_indices().filter(move |&(at, letter)| {
            match letter {
                _ if std::mem::take(&mut is_escaped) => return false,
                '\\' if is_quoted => is_escaped = true,
                '"' | '(' | '{' | '[' | ')' | '}' | ']' | ','
                    if !is_quoted && self.is_opaque(&text[..at], letter, &text[at + 1..]) =>
                {
                    return false;
                }
                '"' => is_quoted = !is_quoted,
                '(' | '{' | '[' if !is_quoted => {
                    depth += 1;
                    return depth == 1;
                }
                ')' | '}' | ']' if !is_quoted => depth = depth.saturating_sub(1),
                _ => {}
            }
            depth == 0 && !is_quoted
        })
    }

    /// Whether a bracket, a quote or a comma between these texts is a part of a value.
    fn is_opaque(self, before: &str, letter: char, after: &str) -> bool {
        match (self, letter) {
            // A `char`. In `['a','b']`, the comma is none.
            (Self::Compact, _) => {
                after.starts_with('\'')
                    && before
                        .strip_suffix('\'')
                        .is_some_and(|it| it.is_empty() || it.ends_with([' ', '(', '[', '{']))
            }
            (Self::Pretty, '(' | '{' | '[') => !after.starts_with('\n'),
            (Self::Pretty, ')' | '}' | ']') => {
                !before.trim_end_matches([' ', '\t']).ends_with('\n')
            }
            (Self::Pretty, _) => true,
        }
    }
}

impl<'t> Group<'t> {
    pub(super) fn of(text: &'t str) -> Option<Self> {
        Layout::Compact.group(text)
    }

    /// The fields of a struct or the entries of a map, each after its name; or the only field of a wrapper.
    pub(super) fn members(self) -> Option<Vec<(&'t str, &'t str)>> {
        let entry = |part: &&'t str| {
            let colons = Layout::Compact.outermost(part).filter(|&(_, letter)| letter == ':');
            // A key may have colons too, as an address does.
            let (colon, _) = colons.min_by_key(|&(at, _)| !part[at..].starts_with(": "))?;
            Some((&part[..colon], part[colon + 1..].trim()))
        };
        match (self.open, &parts(self.inside)[..]) {
            ('(', [only]) => Some(vec![("", only)]),
            ('{', all) => all.iter().map(entry).collect(),
            _ => None,
        }
    }
}

pub(super) fn parts(text: &str) -> Vec<&str> {
    Layout::Compact.parts(text)
}

/// The key and the value of a field or of a map's entry, if the key is a word or a quoted text.
pub fn entry(text: &str) -> Option<(&str, &str)> {
    let (end, _) = Layout::Compact.outermost(text).find(|it| ": ([{".contains(it.1))?;
    (end > 0).then_some((&text[..end], text[end..].strip_prefix(": ")?))
}

/// The name and the value of a field.
pub(super) fn field(text: &str) -> Option<(&str, &str)> {
    let end = text.find(|letter: char| !letter.is_alphanumeric() && letter != '_')?;
    let (name, rest) = text.split_at(end);
    let value = rest.strip_prefix(": ").or_else(|| rest.starts_with(" {").then(|| &rest[1..]))?;
    name.starts_with(char::is_lowercase).then_some((name, value))
}

pub(super) fn is_variant(text: &str) -> bool {
    text.starts_with(char::is_uppercase) && !["Some", "None", "Ok", "Err"].contains(&name(text))
}

/// The text of one field of a struct.
#[doc(hidden)]
pub fn member<'t>(text: &'t str, name: &str) -> Option<&'t str> {
    Group::of(text)?.members()?.into_iter().find(|it| it.0 == name).map(|it| it.1)
}

/// The name of a message: its `Debug` text up to the fields. Any other text, such as a summary, stays whole.
pub fn name(text: &str) -> &str {
    let name = text.split(['(', '{', '[']).next().unwrap_or(text).trim_end();
    let is_prose =
        name.contains(' ') || [" [", " ("].iter().any(|it| text[name.len()..].starts_with(it));
    if name.is_empty() || is_prose { text } else { name }
}
