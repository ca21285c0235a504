//! An operation: a call with its outcome.

use crate::history::read::Problem;
use highwater_base::order::Order as _;
use serde_json::Value;
use std::collections::HashMap;

/// A line of a history.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Event {
    pub(super) line: usize,
    pub(super) process: String,
    pub(super) phase: Phase,
    pub(super) f: String,
    pub(super) key: Value,
    pub(super) value: Value,
}

/// The stage of an operation that an event reports.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Phase {
    Called,
    Returned,
    /// The operation had no effect.
    Failed,
    /// The outcome is unknown; it may still take effect.
    Unknown,
}

/// An operation of a client.
#[derive(Clone, PartialEq, Debug)]
pub struct Operation {
    /// The client process.
    pub process: String,
    /// The function, such as `write`.
    pub f: String,
    /// The key of the object; null if there is only one.
    pub key: Value,
    /// The argument.
    pub input: Value,
    /// The result; `None` if it is unknown whether the operation took effect.
    pub output: Option<Value>,
    /// Whether it failed without effect, such as a CAS that found another value.
    pub is_refused: bool,
    /// The call: its event number, from 0.
    pub called: usize,
    /// The event number of the return; `None` if there is none.
    pub returned: Option<usize>,
    /// The lines of the call and of its outcome; both are the same if no outcome is reported.
    pub lines: (usize, usize),
}

/// Matches calls with their returns.
#[derive(Default)]
pub(super) struct Pairs {
    open: HashMap<String, Operation>,
    /// Number of events so far.
    events: usize,
}

impl Pairs {
    pub(super) const fn is_empty(&self) -> bool {
        self.events == 0
    }

    /// Adds an event. Returns the operation that it ends, if any.
    pub(super) fn add(&mut self, event: Event) -> Result<Option<Operation>, Problem> {
        let Event { line, process, phase, f, key, value } = event;
        let number = self.events;
        self.events += 1;
        if phase == Phase::Called {
            if let Some(before) = self.open.get(&process) {
                let before = before.lines.0;
                let reason = format!(
                    "process {process} calls {f}, but its call in line {before} has not returned"
                );
                return Err((line, reason));
            }
            let operation = Operation {
                process: process.clone(),
                f,
                key,
                input: value,
                output: None,
                is_refused: false,
                called: number,
                returned: None,
                lines: (line, line),
            };
            self.open.insert(process, operation);
            return Ok(None);
        }
        let Some(mut operation) = self.open.remove(&process) else {
            return Err((line, format!("{f} of process {process} returns, but was never called")));
        };
        if operation.f != f {
            let called = &operation.f;
            return Err((line, format!("process {process} called {called}, but {f} returns")));
        }
        operation.lines.1 = line;
        match phase {
            Phase::Returned => (operation.output, operation.returned) = (Some(value), Some(number)),
            Phase::Failed => (operation.is_refused, operation.returned) = (true, Some(number)),
            Phase::Called | Phase::Unknown => {}
        }
        Ok(Some(operation))
    }

    /// Operations that never returned, by process.
    pub(super) fn never_returned(self) -> impl Iterator<Item = Operation> {
        let mut left: Vec<_> = self.open.into_values().collect();
        left.order_by(|one, other| one.process.cmp(&other.process));
        left.into_iter()
    }
}
