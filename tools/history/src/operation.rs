//! An operation: a call with its outcome.

use crate::error::Problem;
use crate::values::shown;
use highwater_base::sort;
use serde_json::Value;
use std::collections::HashMap;

/// The kind of operations in a history. It decides which fields and events may be left out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Workload {
    Objects,
    Logs,
    /// As in Elle, events need no `f`, and a history needs no calls.
    Transactions,
}

/// A line of a history.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Event {
    pub(super) line: usize,
    pub(super) process: String,
    pub(super) phase: Phase,
    pub(super) f: String,
    pub(super) key: Value,
    pub(super) value: Value,
    /// Whether it is a return that needs a value, and has none.
    pub(super) lacks_result: bool,
    /// Whether a consumer group may have reassigned logs during the operation.
    pub(super) may_rebalance: bool,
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
///
/// Its values are equal if they are equal in the history. So values that JSON lacks, such as the keywords and sets of
/// EDN, have a private encoding in strings and keys that begin with U+0000.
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

/// An operation, with what its public form leaves out.
pub(super) struct Ended {
    pub(super) operation: Operation,
    /// The value of a `fail` or `info` return; otherwise null.
    pub(super) partial: Value,
    /// Whether the history has the call.
    pub(super) has_call: bool,
    /// Whether a consumer group may have reassigned logs during the operation.
    pub(super) may_rebalance: bool,
}

impl Ended {
    pub(super) const fn of(operation: Operation) -> Self {
        Self { operation, partial: Value::Null, has_call: true, may_rebalance: true }
    }
}

/// Matches calls with their returns.
pub(super) struct Pairs {
    workload: Workload,
    open: HashMap<String, Operation>,
    /// Number of events so far.
    events: usize,
    /// The first line of a history that has only returns.
    first_return: Option<usize>,
}

impl Pairs {
    pub(super) fn new(workload: Workload) -> Self {
        Self { workload, open: HashMap::new(), events: 0, first_return: None }
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.events == 0
    }

    /// Adds an event. Returns the operation that it ends, if any.
    pub(super) fn add(&mut self, event: Event) -> Result<Option<Ended>, Problem> {
        let Event { line, process, phase, f, key, value, lacks_result, may_rebalance } = event;
        let number = self.events;
        self.events += 1;
        if number == 0 && phase != Phase::Called && self.workload == Workload::Transactions {
            self.first_return = Some(line);
        }
        let call = |process, f, key, input| Operation {
            process,
            f,
            key,
            input,
            output: None,
            is_refused: false,
            called: number,
            returned: None,
            lines: (line, line),
        };
        if let Some(first) = self.first_return {
            if phase == Phase::Called {
                let reason = format!(
                    "this returns, but was never called; line {line} has a call, so every operation needs one"
                );
                return Err((first, reason));
            }
            let ended = end(call(process, f, key, value.clone()), phase, number, value);
            return Ok(Some(Ended { has_call: false, ..ended }));
        }
        if phase == Phase::Called {
            if let Some(before) = self.open.get(&process) {
                let before = before.lines.0;
                let reason = format!(
                    "process {process} calls {f}, but its call in line {before} has not returned"
                );
                return Err((line, reason));
            }
            self.open.insert(process.clone(), call(process, f, key, value));
            return Ok(None);
        }
        let Some(mut operation) = self.open.remove(&process) else {
            return Err((line, format!("{f} of process {process} returns, but was never called")));
        };
        if operation.f != f {
            let called = &operation.f;
            return Err((line, format!("process {process} called {called}, but {f} returns")));
        }
        if lacks_result {
            return Err((line, format!("{f} returns without a `value` (null is allowed)")));
        }
        if !key.is_null() && key != operation.key && self.workload != Workload::Transactions {
            return Err((line, other_key(&operation, &operation.key, &key)));
        }
        operation.lines.1 = line;
        Ok(Some(Ended { may_rebalance, ..end(operation, phase, number, value) }))
    }

    /// Operations that never returned, by process.
    pub(super) fn never_returned(self) -> impl Iterator<Item = Ended> {
        let mut left: Vec<_> = self.open.into_values().collect();
        sort::by(&mut left, |one, other| one.process.cmp(&other.process));
        left.into_iter().map(Ended::of)
    }
}

/// Ends an operation with the event of this `number`.
fn end(mut operation: Operation, phase: Phase, number: usize, value: Value) -> Ended {
    operation.is_refused = phase == Phase::Failed;
    operation.returned = (phase != Phase::Unknown).then_some(number);
    if phase == Phase::Returned {
        operation.output = Some(value);
        return Ended::of(operation);
    }
    Ended { partial: value, ..Ended::of(operation) }
}

/// The error for a return whose key differs from that of its call.
pub(super) fn other_key(operation: &Operation, called: &Value, returned: &Value) -> String {
    let Operation { f, lines: (line, _), .. } = operation;
    let (called, returned) = (shown(called), shown(returned));
    format!(
        "{f} returns for key {returned}, but line {line} calls it for key {called}; a call and its return need the \
         same key"
    )
}
