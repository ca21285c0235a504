//! The result for a history, as text and as JSON.

use crate::object::Model;
use crate::operation::Operation;
use crate::values::{plain, shown};
use crate::verdict::Verdict;
use highwater_base::account::by_cause;
use highwater_base::text::{counted, printable};
use highwater_base::verdict::Evidence;
use serde_json::{Value, json};

/// The result for one object.
#[derive(Clone, PartialEq, Debug)]
pub struct KeyReport {
    /// The object's key; null if there is only one object.
    pub key: Value,
    /// Number of operations.
    pub operations: usize,
    /// Whether they are linearizable.
    pub verdict: Verdict,
    /// The operations around the one that cannot be placed, in the order of their calls.
    pub around: Vec<Operation>,
}

/// The result for a history.
#[derive(Clone, PartialEq, Debug)]
pub struct Report {
    /// The kind of objects.
    pub model: Model,
    /// The result for each object, by key.
    pub keys: Vec<KeyReport>,
}

impl Report {
    /// `violated`, `undecided` or `clean`.
    pub fn verdict(&self) -> &'static str {
        let is = |is: fn(&Verdict) -> bool| self.keys.iter().any(|key| is(&key.verdict));
        Evidence {
            is_violated: is(|verdict| matches!(verdict, Verdict::Violated { .. })),
            is_incomplete: self.keys.is_empty()
                || is(|verdict| matches!(verdict, Verdict::Undecided(_))),
            // No object is called linearizable unless a write of the history was read again.
            seen: self.keys.iter().filter(|key| key.verdict == Verdict::Linearizable).count(),
        }
        .verdict()
    }

    /// The report as text.
    pub fn to_text(&self) -> String {
        let mut sections = Vec::new();
        for KeyReport { key, verdict, .. } in &self.keys {
            let name =
                if key.is_null() { String::new() } else { printable(&format!("key {key}: ")) };
            match verdict {
                Verdict::Linearizable => {}
                Verdict::Violated { operation, could_be, .. } => {
                    let could_be = shortened(&could_be.join(" or "));
                    let could_be =
                        if could_be.is_empty() { could_be } else { printable(&could_be) };
                    let text = format!(
                        "VIOLATED {name}{} fits into no order\n    all operations that returned earlier fit; \
                         the state after them: {could_be}\n",
                        operation.in_words()
                    );
                    sections.push(("no order fits".to_owned(), format!("key {key}"), text));
                }
                Verdict::Undecided(why) => {
                    let text = format!("undecided {name}{why}\n");
                    sections.push((format!("undecided ({why})"), format!("key {key}"), text));
                }
            }
        }
        let operations: usize = self.keys.iter().map(|key| key.operations).sum();
        let operations = counted(operations as u64, "operation");
        let keys = counted(self.keys.len() as u64, "object");
        by_cause(sections) + &format!("{}: {operations} on {keys}\n", self.verdict())
    }

    /// The report as JSON.
    pub fn to_json(&self) -> Value {
        let keys = self.keys.iter().map(|KeyReport { key, operations, verdict, .. }| {
            let (word, evidence) = match verdict {
                Verdict::Linearizable => ("clean", Value::Null),
                Verdict::Undecided(why) => ("undecided", (*why).into()),
                Verdict::Violated { operation, could_be, order } => {
                    let operation = json!({
                        "process": operation.process,
                        "f": operation.f,
                        "input": plain(&operation.input),
                        "output": operation.output.as_ref().map(plain),
                        "called_in_line": operation.lines.0,
                        "returned_in_line": operation.lines.1,
                    });
                    let order: Vec<_> = order.iter().map(|(called, _)| called).collect();
                    let evidence = json!({
                        "operation": operation,
                        "object_could_be": could_be,
                        "order_of_others_by_line": order,
                    });
                    ("violated", evidence)
                }
            };
            json!({"key": key, "operations": operations, "verdict": word, "evidence": evidence})
        });
        json!({
            "format": "highwater-validate-history/1",
            "verdict": self.verdict(),
            "objects": keys.collect::<Vec<_>>(),
        })
    }
}

/// Shortens a long text in the middle.
pub(super) fn shortened(text: &str) -> String {
    const LENGTH: usize = 150;
    let letters = text.chars().count();
    if letters <= 3 * LENGTH {
        return text.to_owned();
    }
    let first: String = text.chars().take(LENGTH).collect();
    let last: String = text.chars().skip(letters - LENGTH).collect();
    format!("{first} […] {last}")
}

impl Operation {
    pub(super) fn in_words(&self) -> String {
        let Self { process, f, input, output, lines: (called, returned), is_refused, .. } = self;
        let input = if input.is_null() { String::new() } else { shortened(&shown(input)) };
        let became = match (output, is_refused) {
            (_, true) => "failed".to_owned(),
            (Some(output), _) => format!("returned {}", shortened(&shown(output))),
            (None, _) => "never returned".to_owned(),
        };
        printable(&format!(
            "{f}({input}) of process {process}, which {became} (lines {called} to {returned}),"
        ))
    }
}
