//! Makes `Debug` texts readable: shortens messages, and finds the fields in which two texts differ.
//!
//! Any text is accepted, since a `Debug` can be handwritten. One without the usual structure is only cut.

use crate::text::cut;
use std::fmt::{self, Debug, Write};

/// Length of a message that fits a line beside its sender and receiver.
const LINE: usize = 76;
/// Length of a message that fits two lines.
const TWO_LINES: usize = 160;
/// Number of elements that a list may have before its middle is omitted.
const LISTED_MAX: usize = 3;
/// The same for the entries of a map, in an outline.
const FIELDS_MAX: usize = 32;
const OUTLINE_MAX: usize = 900;
/// Number of changed fields that one step shows.
const CHANGES_MAX: usize = 8;
/// Brackets that are nested deeper are not looked into.
const DEPTH_MAX: usize = 6;

/// Fields that repeat what the arrow of a message shows.
const ADDRESSES: [&str; 8] = ["from", "to", "src", "dst", "dest", "source", "sender", "receiver"];
/// Parts of the names of structs that only wrap a message.
const ENVELOPES: [&str; 5] = ["Message", "Msg", "Envelope", "Packet", "Frame"];
/// Fields of an envelope that hold the message, or its name.
const CONTENTS: [&str; 10] = [
    "msg",
    "message",
    "payload",
    "body",
    "content",
    "inner",
    "kind",
    "type",
    "msg_type",
    "message_type",
];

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

/// A message without its envelopes. A long one also loses its empty fields and the middle of its lists.
pub fn brief(text: &str) -> String {
    let Some(message) = Message::open(text, 0) else { return cut(text, TWO_LINES) };
    if !message.was_wrapped && text.len() <= LINE {
        return text.to_owned();
    }
    let with_types = message.text(true);
    if with_types.len() <= LINE { with_types } else { cut(&message.text(false), TWO_LINES) }
}

/// The name of a message: its `Debug` text up to the fields. Any other text, such as a summary, stays whole.
pub fn name(text: &str) -> &str {
    let name = text.split(['(', '{', '[']).next().unwrap_or(text).trim_end();
    let is_prose =
        name.contains(' ') || [" [", " ("].iter().any(|it| text[name.len()..].starts_with(it));
    if name.is_empty() || is_prose { text } else { name }
}

/// The fields of `after` that differ from those of `before`, as in `saved.term: 2`. `None` unless both are lists of the
/// same named fields.
pub fn changes(before: &str, after: &str) -> Option<Vec<String>> {
    changes_within(before, after, 0)
}

fn changes_within(before: &str, after: &str, depth: usize) -> Option<Vec<String>> {
    let (before, after) = (parts(before), parts(after));
    let mut all = Vec::new();
    if before.len() != after.len() || depth > DEPTH_MAX {
        return None;
    }
    for (before, after) in before.into_iter().zip(after) {
        let ((old_name, old), (name, new)) = (field(before)?, field(after)?);
        if old_name != name {
            return None;
        }
        let inner = Group::of(old).zip(Group::of(new)).and_then(|(old, new)| {
            let is_alike = old.head == new.head && !new.head.is_empty() && new.open == '{';
            changes_within(old.inside, new.inside, depth + 1).filter(|_| is_alike)
        });
        match inner {
            _ if old == new => {}
            Some(inner) => all.extend(inner.iter().map(|change| format!("{name}.{change}"))),
            None => all.push(format!("{name}: {}", shortened(new, true, 0))),
        }
    }
    Some(all)
}

/// The innermost fields in which two texts of a struct differ: the path, as in `saved.term`, and both values in short.
pub fn differences(one: &str, other: &str) -> Vec<[String; 3]> {
    let mut all = Vec::new();
    add_differences("", [one, other], 0, &mut all);
    all
}

/// The text of one field of a struct.
#[doc(hidden)]
pub fn member<'t>(text: &'t str, name: &str) -> Option<&'t str> {
    Group::of(text)?.members()?.into_iter().find(|it| it.0 == name).map(|it| it.1)
}

/// The changes inside one field of a struct, as in `term: 1 → 2, vote: None → node-1`; `None` if there are none.
#[doc(hidden)]
pub fn changes_of(name: &str, before: &str, after: &str) -> Option<String> {
    let mut all = differences(member(before, name)?, member(after, name)?);
    all.retain(|[path, ..]| !path.is_empty());
    let mut parent = "";
    let each = all.iter().take(CHANGES_MAX).map(|[path, old, new]| {
        // Fields of one struct name it once.
        let (own, last) = path.split_at(path.rfind('.').unwrap_or(0));
        let path = if std::mem::replace(&mut parent, own) == own { last } else { path };
        format!("{path}: {old} → {new}")
    });
    let each: Vec<_> = each.chain((all.len() > CHANGES_MAX).then(|| "…".into())).collect();
    (!each.is_empty()).then(|| each.join(", "))
}

/// A value without the names of its structs and the middle of its long lists. Unlike [`brief`], it keeps empty fields.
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

fn add_differences(path: &str, texts: [&str; 2], depth: usize, all: &mut Vec<[String; 3]>) {
    if texts[0] == texts[1] {
        return;
    }
    if let [Some(one), Some(other)] = texts.map(Group::of)
        && (one.head, one.open, one.tail) == (other.head, other.open, other.tail)
        && let [Some(ones), Some(others)] = [one, other].map(Group::members)
        && let Some(pairs) = paired(&ones, &others)
        && depth <= 2 * DEPTH_MAX
    {
        for (name, [one, other]) in pairs {
            add_differences(
                format!("{path}.{name}").trim_matches('.'),
                [one, other],
                depth + 1,
                all,
            );
        }
        return;
    }
    // A list that keeps its length is usually a table, as of peers.
    if let [Some(one), Some(other)] = texts.map(Group::of)
        && [&one, &other].iter().all(|it| (it.head, it.open, it.tail) == ("", '[', ""))
        && let [ones, others] = [one.inside, other.inside].map(parts)
        && (ones.len() > 1 && ones.len() == others.len() && depth <= 2 * DEPTH_MAX)
        && let [index] =
            (0..ones.len()).filter(|&it| ones[it] != others[it]).collect::<Vec<_>>()[..]
    {
        return add_differences(
            &format!("{path}[{index}]"),
            [ones[index], others[index]],
            depth + 1,
            all,
        );
    }
    let mut values = texts.map(|it| cut(&shortened(it, false, 0), TWO_LINES));
    if values[0] == values[1] {
        values = texts.map(|it| cut(it, TWO_LINES));
    }
    let [one, other] = values;
    all.push([path.to_owned(), one, other]);
}

/// The values of each name. One side may have further names, as a map or a Python object that has grown.
fn paired<'t>(
    ones: &[(&'t str, &'t str)],
    others: &[(&'t str, &'t str)],
) -> Option<Vec<(&'t str, [&'t str; 2])>> {
    let longer = if ones.len() < others.len() { others } else { ones };
    let mut sides = [ones, others].map(|it| it.iter().peekable());
    let pairs = longer.iter().map(|&(name, _)| {
        (
            name,
            sides
                .each_mut()
                .map(|side| side.next_if(|it| it.0 == name).map_or("absent", |it| it.1)),
        )
    });
    let pairs = pairs.collect();
    (!ones.is_empty() && !others.is_empty() && sides.iter_mut().all(|it| it.peek().is_none()))
        .then_some(pairs)
}

/// The first brackets of a text, and what surrounds them.
struct Group<'t> {
    head: &'t str,
    open: char,
    inside: &'t str,
    tail: &'t str,
}

impl<'t> Group<'t> {
    /// The fields of a struct or the entries of a map, each after its name; or the only field of a wrapper.
    fn members(self) -> Option<Vec<(&'t str, &'t str)>> {
        let entry = |part: &&'t str| {
            let (colon, _) = outermost(part).find(|&(_, letter)| letter == ':')?;
            Some((&part[..colon], part[colon + 1..].trim()))
        };
        match (self.open, &parts(self.inside)[..]) {
            ('(', [only]) => Some(vec![("", only)]),
            ('{', all) => all.iter().map(entry).collect(),
            _ => None,
        }
    }

    fn of(text: &'t str) -> Option<Self> {
        let mut outside = outermost(text);
        let (start, open) = outside.find(|(_, letter)| "({[".contains(*letter))?;
        let end = outside.next().map_or(text.len(), |(end, _)| end);
        let tail = text.get(end + 1..).unwrap_or("");
        Some(Self { head: text[..start].trim(), open, inside: text[start + 1..end].trim(), tail })
    }
}

/// The characters that are not inside brackets or quotes, with their positions. They include the outermost brackets.
fn outermost(text: &str) -> impl Iterator<Item = (usize, char)> {
    let (mut depth, mut is_quoted, mut is_escaped) = (0_usize, false, false);
    text.char_indices().filter(move |&(_, letter)| {
        match letter {
            _ if std::mem::take(&mut is_escaped) => return false,
            '\\' if is_quoted => is_escaped = true,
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

/// The fields or elements of a list. Commas separate them, or blanks, as in the text format of Protocol Buffers.
fn parts(text: &str) -> Vec<&str> {
    let ends_field = |at: usize| !text[..at].ends_with(':') && field(&text[at + 1..]).is_some();
    let by_commas = field(text).is_none() || outermost(text).any(|(_, letter)| letter == ',');
    let ends = outermost(text).filter(|&(at, letter)| {
        if by_commas { letter == ',' } else { letter == ' ' && ends_field(at) }
    });
    let mut start = 0;
    let parts = ends.map(|(at, _)| at).chain([text.len()]).map(|end| {
        let part = text[start..end].trim();
        start = end + 1;
        part
    });
    parts.filter(|part| !part.is_empty()).collect()
}

/// The name and the value of a field.
fn field(text: &str) -> Option<(&str, &str)> {
    let end = text.find(|letter: char| !letter.is_alphanumeric() && letter != '_')?;
    let (name, rest) = text.split_at(end);
    let value = rest.strip_prefix(": ").or_else(|| rest.starts_with(" {").then(|| &rest[1..]))?;
    name.starts_with(char::is_lowercase).then_some((name, value))
}

fn is_variant(text: &str) -> bool {
    text.starts_with(char::is_uppercase) && !["Some", "None", "Ok", "Err"].contains(&name(text))
}

/// The innermost message of a text.
struct Message<'t> {
    name: String,
    open: char,
    parts: Vec<&'t str>,
    tail: &'t str,
    was_wrapped: bool,
    had_envelope: bool,
}

impl<'t> Message<'t> {
    fn open(text: &'t str, depth: usize) -> Option<Self> {
        let Group { head, open, inside, tail } = match field(text) {
            _ if depth > DEPTH_MAX => return None,
            Some(_) => Group { head: "", open: '{', inside: text, tail: "" },
            None => Group::of(text)?,
        };
        let (name, parts) = (head.to_owned(), parts(inside));
        let outer = Self { name, open, parts, tail, was_wrapped: false, had_envelope: false };
        let inner = if open == '{' { outer.content(depth) } else { outer.only_field(depth) };
        Some(inner.map_or(outer, |inner| Self { tail, was_wrapped: true, ..inner }))
    }

    /// The struct in a variant such as `Prepare(Prepare { … })`.
    fn only_field(&self, depth: usize) -> Option<Self> {
        let [only] = self.parts[..] else { return None };
        let mut inner = Self::open(only, depth + 1).filter(|_| is_variant(only))?;
        if !inner.had_envelope && !inner.name.contains(&self.name) {
            inner.name = format!("{} {}", self.name, inner.name);
        }
        (self.open == '(' && (inner.open == '{' || inner.had_envelope)).then_some(inner)
    }

    /// The message in an envelope, with the envelope's other fields.
    fn content(&self, depth: usize) -> Option<Self> {
        let is_named =
            |part: &str, names: &[&str]| field(part).is_some_and(|it| names.contains(&it.0));
        let (addresses, mut others): (Vec<&str>, Vec<&str>) =
            self.parts.iter().partition(|part| is_named(part, &ADDRESSES));
        let is_envelope = self.name.is_empty()
            || addresses.len() > 1
            || ENVELOPES.iter().any(|it| self.name.contains(it));
        let holds_message = |part: &&str| {
            is_named(part, &CONTENTS) && field(part).is_some_and(|it| is_variant(it.1))
        };
        let place = others.iter().position(holds_message).filter(|_| is_envelope)?;
        let (_, content) = field(others.remove(place))?;
        let (name, open, parts) = match Self::open(content, depth + 1) {
            Some(inner) => (inner.name, inner.open, inner.parts),
            None => (content.to_owned(), '{', Vec::new()),
        };
        let open = if others.is_empty() { open } else { '{' };
        others.extend(parts);
        Some(Self { name, open, parts: others, tail: "", was_wrapped: true, had_envelope: true })
    }

    fn text(&self, with_types: bool) -> String {
        // A zero is worth showing here, as in `commit: 0`.
        let parts = listed(&self.parts, self.open, with_types, 0);
        let Self { name, tail, .. } = self;
        match self.open {
            '{' if parts.is_empty() => format!("{name}{tail}"),
            '{' => format!("{name} {{ {parts} }}{tail}"),
            '(' => format!("{name}({parts}){tail}"),
            _ => format!("{name} [{parts}]{tail}").trim_start().to_owned(),
        }
    }
}

/// The parts inside a pair of brackets, without empty fields. Nested structs also lose their zeros.
fn listed(parts: &[&str], open: char, with_types: bool, depth: usize) -> String {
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

fn shortened(value: &str, with_types: bool, depth: usize) -> String {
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dice::Dice;

    #[test]
    fn messages_lose_their_envelopes_and_empty_fields() {
        let ballot = |n| format!("Ballot {{ config: 1, n: {n}, priority: 0, pid: 3 }}");
        let prepare = format!("Prepare(Prepare {{ n: {}, decided: 0, sync: None }})", ballot(2));
        let cases = [
            (
                &*format!("Paxos(PaxosMessage {{ from: 3, to: 2, msg: {prepare} }})"),
                "Prepare { n: Ballot {config: 1, n: 2, pid: 3}, decided: 0 }",
            ),
            (
                &format!(
                    "Reply {{ round: 1, ballot: {}, leader: Some({}) }}",
                    ballot(1),
                    ballot(2)
                ),
                "Reply { round: 1, ballot: {config: 1, n: 1, pid: 3}, leader: {config: 1, n: 2, pid: 3} }",
            ),
            (
                "Ble(BleMessage { from: 2, to: 3, msg: Request(HeartbeatRequest { round: 1 }) })",
                "HeartbeatRequest { round: 1 }",
            ),
            (
                r#"msg_type: MsgAppend to: 1 from: 2 term: 2 entries {term: 2 data: "}, \""} commit: 1"#,
                r#"MsgAppend { term: 2, entries: {term: 2, data: "}, \""}, commit: 1 }"#,
            ),
            ("Envelope { term: 4, body: Ping }", "Ping { term: 4 }"),
            ("Ack(Ballot { n: 1 })", "Ack Ballot { n: 1 }"),
            (&format!("Append({:?})", (1..40).collect::<Vec<_>>()), "Append([1, …, 39])"),
        ];
        for (text, expected) in cases {
            assert_eq!(brief(text), expected);
        }
    }

    #[test]
    fn short_messages_stay_as_they_are() {
        let texts = [
            "Append { term: 3, entries: [], commit: 0 }",
            "Forward { from: 1, message: Put(1) }",
            "Write(Some(v1))",
            "reply Granted(T1-N1) #5",
            "()",
        ];
        for text in texts {
            assert_eq!(brief(text), text);
        }
    }

    #[test]
    fn only_changed_fields_are_listed() {
        let node = |term, role| format!("saved: Saved {{ term: {term}, log: [] }}, role: {role}");
        let changed = changes(&node(1, "Follower"), &node(2, "Leader { next: 1 }")).unwrap();
        assert_eq!(changed, ["saved.term: 2", "role: Leader {next: 1}"]);
        assert_eq!(changes("idle", "busy"), None);
        assert_eq!(changes("a: 1", "b: 1"), None);
    }

    #[test]
    fn differences_name_the_innermost_fields() {
        let node = |end, vote| {
            format!(
                "N {{ role: Leader(L {{ peers: {{node-2: P {{ end: {end} }}}} }}), vote: {vote} }}"
            )
        };
        let all = differences(&node(1, "Some(V { to: {1, 2} })"), &node(2, "None"));
        assert_eq!(all, [["role.peers.node-2.end", "1", "2"], ["vote", "{to: {1, 2}}", "None"]]);
    }

    #[test]
    fn any_text_is_accepted_and_gets_short() {
        let pieces =
            ["(", ")", "{", "}", "[", "]", "\"", "\\", ", ", " ", "msg: ", "Msg", "é", "a {"];
        let mut dice = Dice::new(0, 0);
        for _ in 0..5_000 {
            let mut text = || (0..dice.below(90)).map(|_| dice.pick(&pieces)).collect::<String>();
            let (one, other) = (text(), text());
            assert!(brief(&one).chars().count() <= TWO_LINES, "{one}");
            assert!(changes(&one, &one).is_none_or(|all| all.is_empty()), "{one}");
            let _ = (changes(&one, &other), differences(&one, &other));
        }
        assert_eq!(beginning_of(&[1; 1000], 5), "[1, 1, …");
    }
}
