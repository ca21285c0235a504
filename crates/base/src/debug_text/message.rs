//! Takes a message out of its envelopes.

use super::shorten::listed;
use super::syntax::{Group, field, is_variant, parts};
use super::{DEPTH_MAX, LINE, TWO_LINES};
use crate::text::cut;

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

/// A message without its envelopes. A long one also loses its empty fields and the middle of its lists.
pub fn brief(text: &str) -> String {
    let Some(message) = Message::open(text, 0) else { return cut(text, TWO_LINES) };
    if !message.was_wrapped && text.len() <= LINE {
        return text.to_owned();
    }
    let with_types = message.text(true);
    if with_types.len() <= LINE { with_types } else { cut(&message.text(false), TWO_LINES) }
}

/// Whether a text is a name and its braces. A name in lower case, as in Python, would also pass for a field.
fn is_struct(text: &str) -> bool {
    Group::of(text).is_some_and(|it| {
        it.open == '{'
            && !it.head.contains(':')
            && field(it.tail.trim_start_matches([',', ' '])).is_none()
    })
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
            Some(_) if !is_struct(text) => Group { head: "", open: '{', inside: text, tail: "" },
            _ => Group::of(text)?,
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
        let index = others.iter().position(holds_message).filter(|_| is_envelope)?;
        let (_, content) = field(others.remove(index))?;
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

#[cfg(test)]
mod tests {
    use super::*;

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
            (
                &format!("batch {{ epoch: 1, records: {:?} }}", (1..40).collect::<Vec<_>>()),
                "batch { epoch: 1, records: [1, …, 39] }",
            ),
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
}
