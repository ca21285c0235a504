//! Separates the fields of the format from those that a logger adds, and from misspellings.

use crate::text::Fields;
use serde_json::Value;
use std::collections::BTreeMap;

const OF_HEADER: &[&str] = &[
    "format",
    "nodes",
    "min_insync_replicas",
    "leader",
    "epoch",
    "isr",
    "tells_syncs",
    "tells_commits",
    "tells_steps",
    "invariants",
    "model",
    "without",
    "parameters",
];

/// The fields of an event, other than `event`.
fn of_event(event: &str) -> Option<&'static [&'static str]> {
    Some(match event {
        "append" => &["node", "offset", "epoch", "key", "value", "write"],
        "truncate" | "sync" | "hw" => &["node", "end"],
        "commit" => &["end"],
        "isr" => &["isr", "node", "epoch"],
        "elect" | "leader" => &["node", "epoch"],
        "down" | "restart" => &["node"],
        "crash" => &["node", "lost_unsynced"],
        "belief" => &["node", "leads", "isr", "end"],
        "write" => &["write", "key", "value", "ack"],
        "refuse" => &["write"],
        "ack" => &["write", "accepted"],
        "read" => &["level", "node", "key", "value", "end"],
        "fetch" => &["node", "from", "leader", "epoch", "handled"],
        "tick" | "faults_stop" => &[],
        "step" => &["operation"],
        "rest" => &["ticks", "in_flight", "outcome", "budget"],
        "recovered" => &["write_accepted", "ticks"],
        _ => return None,
    })
}

/// The unknown fields of a file.
#[derive(Default)]
pub(super) struct UnknownFields {
    /// The logger's fields, each with its first line.
    pub ignored: BTreeMap<String, usize>,
    /// Those that resemble a field which their line lacks: the first such line, and that field.
    suspects: BTreeMap<String, (usize, &'static str)>,
}

impl UnknownFields {
    /// Returns the object in `fields`, if the logger nests the caller's fields there, as `tracing` does.
    pub(crate) fn unnest(&mut self, mut outer: Fields, number: usize) -> Fields {
        if !outer.contains_key("event")
            && !outer.contains_key("format")
            && let Some(Value::Object(inner)) = outer.shift_remove("fields")
        {
            outer.keys().for_each(|name| self.ignore(name, number));
            return inner;
        }
        outer
    }

    pub(crate) fn strip_header(&mut self, fields: &mut Fields, number: usize) {
        // A default in place of `min_isr` or `first_leader` would change the verdict.
        let shares_word = |name: &str, known: &str| {
            let name = name.to_lowercase();
            known.split('_').any(|word| name.starts_with(word) || name.ends_with(word))
        };
        self.strip(fields, number, OF_HEADER, |name, known| {
            resembles(name, known) || shares_word(name, known)
        });
        if fields.shift_remove("event").is_some() {
            self.ignore("event", number);
        }
    }

    pub(crate) fn strip_event(&mut self, fields: &mut Fields, number: usize) {
        let Some(known) = fields.get("event").and_then(Value::as_str).and_then(of_event) else {
            return;
        };
        if known.contains(&"level")
            && let Some(level) = fields.shift_remove("read_level")
            && fields.insert("level".into(), level).is_some()
        {
            self.ignore("level", number);
        }
        self.strip(fields, number, known, resembles);
    }

    fn strip(
        &mut self,
        fields: &mut Fields,
        number: usize,
        known: &[&'static str],
        is_near: impl Fn(&str, &str) -> bool,
    ) {
        let is_known = |name: &str| name == "event" || known.contains(&name);
        for name in fields.keys().filter(|it| !is_known(it)) {
            if self.ignored.contains_key(name) {
                continue;
            }
            let meant = known.iter().filter(|it| !fields.contains_key(**it) && is_near(name, it));
            match meant.min_by_key(|it| !resembles(name, it)) {
                Some(meant) => _ = self.suspects.entry(name.clone()).or_insert((number, meant)),
                None => self.ignore(name, number),
            }
        }
        fields.retain(|name, _| is_known(name));
    }

    fn ignore(&mut self, name: &str, number: usize) {
        // The format allows `time` everywhere.
        if name != "time" && !self.ignored.contains_key(name) {
            self.suspects.remove(name);
            self.ignored.insert(name.into(), number);
        }
    }

    /// The first misspelling from this line on, and its line. A name that any line shows to be the logger's is none.
    pub(crate) fn misspelling(&self, from: usize) -> Option<(usize, String)> {
        let suspects = self.suspects.iter().filter(|(_, it)| it.0 >= from);
        let (name, &(number, meant)) = suspects.min_by_key(|it| it.1)?;
        let name = name.escape_debug();
        Some((
            number,
            format!("unknown field `{name}`; did you mean `{meant}`? If not, rename or remove it"),
        ))
    }
}

/// Whether a name is a known one in another style, abbreviated, or with a typo.
fn resembles(name: &str, known: &str) -> bool {
    let [name, known] = [name, known].map(|it| it.to_lowercase().replace(['_', '-', '.', ' '], ""));
    name.len() >= 3 && known.starts_with(&name)
        || name.strip_suffix("id") == Some(&known)
        || strsim::osa_distance(&name, &known) <= 1 + known.len() / 10
}
