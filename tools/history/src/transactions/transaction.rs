//! The transactions of a history, with numbers for names and values.

use crate::error::Problem;
use crate::evidence::unsupported;
use crate::object::Table;
use crate::operation::Operation;
use crate::values::{self, plain, shown};
use serde_json::Value;

/// The outcome of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Fate {
    Committed,
    Aborted,
    /// The client received no answer.
    Unknown,
}

/// A step of a transaction. Lists, and the values of each list, are numbered.
#[derive(Debug)]
pub(super) enum Step {
    Append { list: u32, value: u32 },
    Read { list: u32, values: Box<[u32]> },
}

#[derive(Debug)]
pub(super) struct Transaction {
    pub(super) process: Box<str>,
    /// The lines of call and return.
    pub(super) lines: (usize, usize),
    /// The event number of the call, and of the return if there is one.
    pub(super) called: usize,
    pub(super) returned: Option<usize>,
    pub(super) fate: Fate,
    pub(super) steps: Box<[Step]>,
}

/// The origin of an appended value.
#[derive(Clone, Copy, Debug)]
pub(super) struct Append {
    pub(super) transaction: u32,
    /// Whether this is the transaction's last append to that list.
    pub(super) is_last: bool,
    /// The transaction's previous value in that list; for its first one, that value itself.
    pub(super) previous: u32,
}

#[derive(Default, Debug)]
pub(super) struct List {
    pub(super) name: Value,
    numbers: Table<Value, u32>,
    pub(super) values: Vec<Value>,
    /// The append of each value; `None` if it was never appended.
    pub(super) appends: Vec<Option<Append>>,
}

impl List {
    fn number(&mut self, value: &Value) -> u32 {
        if let Some(number) = self.numbers.get(value) {
            return *number;
        }
        let number = self.values.len() as u32;
        self.numbers.insert(value.clone(), number);
        self.values.push(value.clone());
        self.appends.push(None);
        number
    }
}

/// All transactions of a history, and the lists that they use.
#[derive(Default, Debug)]
pub(super) struct Transactions {
    pub(super) all: Vec<Transaction>,
    pub(super) lists: Vec<List>,
    numbers: Table<Value, u32>,
}

impl Transactions {
    pub(super) fn take(&mut self, operation: &Operation) -> Result<(), Problem> {
        let Operation { process, f, input, output, is_refused, called, returned, lines, .. } =
            operation;
        let (fate, steps, line) = match output {
            _ if *is_refused => (Fate::Aborted, input, lines.0),
            Some(output) => (Fate::Committed, output, lines.1),
            None => (Fate::Unknown, input, lines.0),
        };
        let steps = steps.as_array().ok_or_else(|| {
            let expected = "expected a transaction such as [[:append x 1] [:r y nil]]";
            (line, format!("{f} has the value {}: {expected}", shown(steps)))
        })?;
        // An empty call leaves the steps to its return.
        if let Some(asked) = input.as_array().filter(|asked| !asked.is_empty())
            && !appends(asked).eq(appends(steps))
        {
            let call = lines.0;
            let reason = format!(
                "{f} returns other appends than its call in line {call}; expected the same"
            );
            return Err((line, reason));
        }
        let number = self.all.len() as u32;
        let steps: Result<Vec<_>, String> =
            steps.iter().filter_map(|step| self.step(step, fate, number).transpose()).collect();
        self.all.push(Transaction {
            process: process.as_str().into(),
            lines: *lines,
            called: *called,
            returned: returned.filter(|_| fate == Fate::Committed),
            fate,
            steps: steps.map_err(|reason| (line, reason))?.into(),
        });
        Ok(())
    }

    /// Reads a step. `None` for a read with an unknown result.
    fn step(&mut self, step: &Value, fate: Fate, number: u32) -> Result<Option<Step>, String> {
        let (kind, name, value) = match step.as_array().map(Vec::as_slice) {
            Some([kind, name, value]) => (kind, name, value),
            // A read that has no result needs no nil.
            Some([kind, name]) if values::name(kind) == Some("r") && fate != Fate::Committed => {
                (kind, name, &Value::Null)
            }
            _ => {
                let step = shown(step);
                return Err(format!("{step} is neither [:append list value] nor [:r list values]"));
            }
        };
        let next = self.lists.len() as u32;
        let list = *self.numbers.entry(name.clone()).or_insert(next);
        if list == next {
            self.lists.push(List { name: plain(name), ..List::default() });
        }
        let known = &mut self.lists[list as usize];
        match values::name(kind) {
            Some("append") => {
                let value = known.number(value);
                let append = &mut known.appends[value as usize];
                if let Some(Append { transaction, .. }) = append {
                    let before = self.all.get(*transaction as usize);
                    let before = before.map_or("this transaction".to_owned(), |it| {
                        format!("the transaction of line {}", it.lines.0)
                    });
                    let (value, name) = (shown(&known.values[value as usize]), &known.name);
                    return Err(format!(
                        "{value} is appended to list {name}, as {before} did: values must be unique to determine the \
                         order of appends"
                    ));
                }
                *append = Some(Append { transaction: number, is_last: true, previous: value });
                Ok(Some(Step::Append { list, value }))
            }
            Some("r") if fate != Fate::Committed => Ok(None),
            Some("r") => {
                let values = match value {
                    Value::Null => &[][..],
                    Value::Array(values) => values,
                    _ => {
                        let (value, name) = (shown(value), &known.name);
                        return Err(format!(
                            "a read of list {name} returned {value}, which is not a list"
                        ));
                    }
                };
                let values = values.iter().map(|value| known.number(value)).collect();
                Ok(Some(Step::Read { list, values }))
            }
            Some("w") => Err(unsupported("rw-register")),
            _ => Err(format!(
                "{}: a transaction appends to lists and reads them ([:append list value], [:r list values])",
                shown(step)
            )),
        }
    }

    /// Links the appends of each transaction to each list. Call this after the last transaction.
    pub(super) fn finish(&mut self) {
        for transaction in &self.all {
            let mut last: Table<u32, u32> = Table::default();
            for step in &transaction.steps {
                if let Step::Append { list, value } = *step
                    && let Some(before) = last.insert(list, value)
                {
                    let appends = &mut self.lists[list as usize].appends;
                    if let Some(append) = &mut appends[before as usize] {
                        append.is_last = false;
                    }
                    if let Some(append) = &mut appends[value as usize] {
                        append.previous = before;
                    }
                }
            }
        }
    }

    /// The transaction that appended a value; `None` if it was aborted.
    pub(super) fn writer(&self, list: u32, value: u32) -> Option<u32> {
        let append = self.lists[list as usize].appends[value as usize]?;
        let is_there = self.all[append.transaction as usize].fate != Fate::Aborted;
        is_there.then_some(append.transaction)
    }
}

fn appends(steps: &[Value]) -> impl Iterator<Item = &Value> {
    steps.iter().filter(|step| values::name(&step[0]) == Some("append"))
}
