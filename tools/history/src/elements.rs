//! Accounts for the acknowledged elements of a set, a list or a queue.

use crate::object::Model;
use crate::operation::Operation;
use crate::report::shortened;
use crate::values::{plain, shown};
use highwater_base::account::Account;
use highwater_base::sort;
use serde_json::Value;
use std::collections::HashMap;

const NOT_READ: &str = "no read began after them";
const NOT_DEQUEUED: &str = "no dequeue reached them";
const MAYBE_DEQUEUED: &str = "dequeues of unknown outcome may have removed them";
const MAYBE_DRAINED: &str = "a drain of unknown outcome may have removed them";

/// Whether the model keeps each written value until it is read.
pub(super) const fn has_elements(model: Model) -> bool {
    matches!(model, Model::Set | Model::Append | Model::Queue)
}

/// The account of one object; empty if the model has no elements.
pub(super) fn account(operations: &[Operation], model: Model) -> Account {
    match model {
        Model::Queue => of_queue(operations),
        Model::Set | Model::Append => of_collection(operations, model == Model::Set),
        _ => Account::default(),
    }
}

/// The reason for an undecided verdict, if more reads would check more elements.
pub(super) fn why_undecided(account: &Account) -> Option<&'static str> {
    account.reasons.iter().find_map(|(reason, _)| match *reason {
        NOT_READ => Some("acknowledged elements were never read; to decide, end with a read"),
        NOT_DEQUEUED => Some(
            "acknowledged elements were never dequeued; to decide, dequeue until the queue is empty",
        ),
        MAYBE_DRAINED => Some(
            "acknowledged elements are missing, but a drain of unknown outcome may have removed them; to decide, \
             repeat the test",
        ),
        _ => None,
    })
}

/// The element of a write, and where the history has it.
fn name(write: &Operation) -> String {
    let key =
        if write.key.is_null() { String::new() } else { format!(" of key {}", plain(&write.key)) };
    format!("{}{key} (line {})", shortened(&shown(&write.input)), write.lines.1)
}

/// The successful reads, or the successful writes.
fn answered(operations: &[Operation], are_reads: bool) -> impl Iterator<Item = &Operation> {
    let is_read = |one: &Operation| matches!(one.f.as_str(), "read" | "dequeue" | "drain");
    operations.iter().filter(move |one| one.output.is_some() && is_read(one) == are_reads)
}

/// The values that a successful dequeue or drain returned.
pub(super) fn removed(operation: &Operation) -> &[Value] {
    match (operation.f.as_str(), &operation.output) {
        ("dequeue", output) => output.as_slice(),
        ("drain", Some(Value::Array(all))) => all,
        _ => &[],
    }
}

/// The acknowledged writes, in the order of their returns. Of equal values, the earliest counts as seen first.
fn writes(operations: &[Operation]) -> Vec<&Operation> {
    let mut writes: Vec<_> = answered(operations, false).collect();
    sort::by_key(&mut writes, |one| one.returned);
    writes
}

/// Values that reads returned, each with its number of copies.
struct Copies<'h>(HashMap<&'h Value, usize>);

impl<'h> Copies<'h> {
    fn of(values: impl IntoIterator<Item = &'h Value>) -> Self {
        let values = values.into_iter();
        let mut copies = HashMap::with_capacity(values.size_hint().0);
        for value in values {
            *copies.entry(value).or_default() += 1;
        }
        Self(copies)
    }

    /// Whether a copy is left. In a set, one copy serves all writes of its value.
    fn take(&mut self, value: &Value, is_set: bool) -> bool {
        let copies = self.0.get_mut(value).filter(|copies| **copies > 0);
        copies.map(|copies| *copies -= usize::from(!is_set)).is_some()
    }
}

/// The last read must have all elements that were acknowledged before it. The longest read has the most of the others.
fn of_collection(operations: &[Operation], is_set: bool) -> Account {
    fn found(read: &Operation) -> &[Value] {
        read.output.as_ref().and_then(Value::as_array).map_or(&[], Vec::as_slice)
    }
    let last = answered(operations, true).max_by_key(|read| read.called);
    let of_last = last.map_or_default(found);
    let longest = answered(operations, true).map(found).max_by_key(|found| found.len());
    let longer = longest.filter(|found| found.len() > of_last.len()).unwrap_or_default();
    let (mut in_last, mut in_longest) = (Copies::of(of_last), Copies::of(longer));
    let mut account = Account::default();
    for write in writes(operations) {
        let is_due = write.returned < last.map(|read| read.called);
        match (in_last.take(&write.input, is_set), in_longest.take(&write.input, is_set)) {
            (false, _) if is_due => account.lost += 1,
            (false, false) => account.skip_one(NOT_READ, || name(write)),
            _ => account.seen += 1,
        }
    }
    account
}

/// An element must have left the queue if a later element has, or if a later read found the queue empty.
fn of_queue(operations: &[Operation]) -> Account {
    let mut enqueued: HashMap<&Value, usize> = HashMap::new();
    for one in operations.iter().filter(|one| one.f == "enqueue" && !one.is_refused) {
        let first = enqueued.entry(&one.input).or_insert(one.called);
        *first = one.called.min(*first);
    }
    let reads = || answered(operations, true);
    let is_empty = |one: &&Operation| {
        one.f == "drain" || one.output == Some(Value::Null) && !enqueued.contains_key(&Value::Null)
    };
    let passed = reads().flat_map(removed).filter_map(|value| enqueued.get(value).copied());
    let reached = passed.chain(reads().filter(is_empty).map(|one| one.called)).max();
    let mut dequeued = Copies::of(reads().flat_map(removed));
    let (mut account, mut missing) = (Account::default(), 0);
    for write in writes(operations) {
        match dequeued.take(&write.input, false) {
            true => account.seen += 1,
            false if write.returned < reached => missing += 1,
            false => account.skip_one(NOT_DEQUEUED, || name(write)),
        }
    }
    let unknown = |f| operations.iter().filter(|one| one.f == f && one.returned.is_none()).count();
    if unknown("drain") > 0 {
        // It could hide any loss.
        account.skip(MAYBE_DRAINED, missing);
        return account;
    }
    let excused = unknown("dequeue").min(missing);
    account.skip(MAYBE_DEQUEUED, excused);
    account.lost = missing - excused;
    account
}
