//! Checks logs with producers and consumers: every acknowledged value must be in the log once, at its offset, and every
//! consumer must receive all values in order.
//!
//! A `send` is called with a value and returns `[offset, value]`; a `poll` returns a list of `[offset, value]` for each
//! log name. A line has one such operation, or a list of them as in Jepsen's Kafka workload: `[[:send :x 3] [:poll {:x
//! [[0 1] [1 2]]}]]`.

use crate::history::consumers::Consumer;
use crate::history::error::HistoryError;
use crate::history::log::Log;
use crate::history::operation::Operation;
use crate::history::read::{Problem, each_operation};
use highwater_base::order::Order as _;
use serde_json::{Value, json};
use std::collections::HashMap;
use std::path::Path;

/// The kinds of errors in a log.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Wrong {
    /// An acknowledged value was never polled, although later ones were.
    Lost,
    /// One value is at two offsets.
    Duplicated,
    /// Two values are at one offset.
    Replaced,
    /// A poll returned offsets that do not ascend.
    Reordered,
    /// A polled value was never sent.
    Phantom,
    /// A value was polled although its send was refused.
    Refused,
    /// A consumer skipped a value that another one polled.
    Skipped,
    /// A consumer polled a value again, or went back to an earlier one.
    WentBack,
}

impl Wrong {
    /// The name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Lost => "lost",
            Self::Duplicated => "duplicated",
            Self::Replaced => "replaced",
            Self::Reordered => "reordered",
            Self::Phantom => "phantom",
            Self::Refused => "refused-but-read",
            Self::Skipped => "skipped",
            Self::WentBack => "went-back",
        }
    }
}

/// An error in a log. Errors of the same kind are reported together.
#[derive(Clone, PartialEq, Debug)]
pub struct WrongLog {
    /// The kind of error.
    pub what: Wrong,
    /// The log.
    pub log: String,
    /// The first affected offset.
    pub offset: i64,
    /// The last affected offset.
    pub last_offset: i64,
    /// Number of occurrences.
    pub times: usize,
    /// The error as text, with an example.
    pub words: String,
}

/// The result for all logs.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Logs {
    /// The errors, by log and offset.
    pub wrong: Vec<WrongLog>,
    /// Number of acknowledged sends.
    pub acknowledged: usize,
    /// Number of polled values.
    pub polled: usize,
}

/// Reads a history, from standard input if `file` is `-`, and checks every log. `None` if memory does not suffice.
///
/// # Errors
/// If the file is not a history, or an operation is neither a send nor a poll.
pub fn ask_logs(file: &Path) -> Result<Option<Logs>, HistoryError> {
    let mut clients = Clients::default();
    let has_memory = each_operation(file, &mut |operation| Ok(clients.take(&operation)?))?;
    Ok(has_memory.then(|| clients.judge()))
}

/// Checks every log.
///
/// # Errors
/// If an operation is neither a send nor a poll: its line, and the reason.
pub fn check_logs(operations: &[Operation]) -> Result<Logs, (usize, String)> {
    let mut clients = Clients::default();
    operations.iter().try_for_each(|operation| clients.take(operation))?;
    Ok(clients.judge())
}

/// The logs and consumers at the current position in the history.
#[derive(Default)]
struct Clients {
    logs: HashMap<String, Log>,
    consumers: HashMap<String, Consumer>,
}

impl Clients {
    fn take(&mut self, operation: &Operation) -> Result<(), Problem> {
        let Operation { f, key, input, output, lines: (called, returned), .. } = operation;
        let problem = |line: usize| move |reason: String| (line, reason);
        match f.as_str() {
            "assign" | "subscribe" if !operation.is_refused => {
                let consumer = self.consumers.entry(operation.process.clone()).or_default();
                consumer.listen(f == "subscribe", input);
                return Ok(());
            }
            "assign" | "subscribe" | "crash" | "debug-topic-partitions" => return Ok(()),
            "send" if !key.is_null() => {
                let log = self.logs.entry(name(key)).or_default();
                log.send(input, *called, operation.is_refused);
                if let Some((offset, value)) = output.as_ref().and_then(offset_and_value) {
                    log.acknowledge(offset, value, *returned);
                }
                return Ok(());
            }
            "poll" if output.as_ref().is_some_and(|polled| !polled.is_array()) => {
                let polled = output.as_ref().unwrap_or(&Value::Null);
                return self.poll(operation, polled).map_err(problem(*returned));
            }
            "send" | "poll" | "txn" => {}
            other => return Err((*called, format!("a log has no operation {other:?}"))),
        }
        for step in input.as_array().into_iter().flatten() {
            if let Some([kind, log, value]) = step.as_array().map(Vec::as_slice)
                && kind == "send"
            {
                let log = self.logs.entry(name(log)).or_default();
                log.send(value, *called, operation.is_refused);
            }
        }
        for step in output.iter().filter_map(Value::as_array).flatten() {
            match step.as_array().map(Vec::as_slice).unwrap_or_default() {
                [kind, log, at] if kind == "send" => {
                    // Without a known offset, only the value is returned.
                    if let Some((offset, value)) = offset_and_value(at) {
                        let log = self.logs.entry(name(log)).or_default();
                        log.acknowledge(offset, value, *returned);
                    }
                }
                [kind, polled] if kind == "poll" => {
                    self.poll(operation, polled).map_err(problem(*returned))?;
                }
                [kind] if kind == "poll" => {}
                _ => return Err((*returned, format!("{step} is neither a send nor a poll"))),
            }
        }
        Ok(())
    }

    /// Handles the values that one poll returned, by log.
    fn poll(&mut self, operation: &Operation, polled: &Value) -> Result<(), String> {
        if polled.is_null() {
            return Ok(());
        }
        let line = operation.lines.1;
        let polled = polled.as_object().ok_or("a poll must return values by log")?;
        for (log, values) in polled {
            let values =
                values.as_array().ok_or("a poll must return a list of values for each log")?;
            if !self.logs.contains_key(log) {
                self.logs.insert(log.clone(), Log::default());
            }
            let Some(known) = self.logs.get_mut(log) else { continue };
            if !self.consumers.contains_key(&operation.process) {
                self.consumers.insert(operation.process.clone(), Consumer::default());
            }
            let mut before = self.consumers.get(&operation.process).and_then(|it| it.position(log));
            let mut is_first = true;
            for value in values {
                let (offset, value) = offset_and_value(value)
                    .ok_or_else(|| format!("{value} is not an [offset, value] pair"))?;
                if let Some(before) = before {
                    known.go_on(before, (offset, line), !is_first);
                }
                known.poll(offset, value, line);
                (before, is_first) = (Some((offset, line)), false);
            }
            if let (Some(position), Some(consumer)) =
                (before, self.consumers.get_mut(&operation.process))
            {
                consumer.come_to(log, position);
            }
        }
        Ok(())
    }

    fn judge(self) -> Logs {
        let mut report = Logs::default();
        for (name, log) in &self.logs {
            report.acknowledged += log.acknowledged();
            report.polled += log.polled();
            report.wrong.extend(log.judge(name));
        }
        report.wrong.order_by(|one, other| {
            (&one.log, one.offset, one.what).cmp(&(&other.log, other.offset, other.what))
        });
        report
    }
}

pub(super) fn name(log: &Value) -> String {
    log.as_str().map_or_else(|| log.to_string(), str::to_owned)
}

fn offset_and_value(at: &Value) -> Option<(i64, &Value)> {
    let [offset, value] = at.as_array()?.as_slice() else { return None };
    Some((offset.as_i64()?, value))
}

impl Logs {
    /// `violated`, `clean`, or `nothing tested` if nothing was polled.
    pub fn verdict(&self) -> &'static str {
        match () {
            () if !self.wrong.is_empty() => "violated",
            () if self.polled == 0 => "nothing tested",
            () => "clean",
        }
    }

    /// The result as text.
    pub fn to_text(&self) -> String {
        let wrong = self.wrong.iter();
        let wrong =
            wrong.map(|it| format!("VIOLATED {} in {}: {}\n", it.what.name(), it.log, it.words));
        let (acknowledged, polled) = (self.acknowledged, self.polled);
        let verdict = self.verdict();
        wrong.collect::<String>()
            + &format!("{verdict}: {acknowledged} acknowledged sends, {polled} values polled\n")
    }

    /// The result as JSON.
    pub fn to_json(&self) -> Value {
        let wrong = self.wrong.iter().map(|it| {
            json!({
                "what": it.what.name(),
                "log": it.log,
                "offset": it.offset,
                "last_offset": it.last_offset,
                "times": it.times,
                "words": it.words,
            })
        });
        json!({
            "format": "highwater-validate-logs/1",
            "verdict": self.verdict(),
            "acknowledged": self.acknowledged,
            "polled": self.polled,
            "wrong": wrong.collect::<Vec<_>>(),
        })
    }
}
