//! Reads a history from a file, and checks it.

use crate::decide::decide;
use crate::error::HistoryError;
use crate::error::Problem;
use crate::evidence::{check_shape, why_untested};
use crate::keys::{Keys, take_apart};
use crate::object::Model;
use crate::operation::{Ended, Operation, Workload};
use crate::read::{Stop, each_operation};
use crate::report::{KeyReport, Report};
use crate::values::{self, plain};
use crate::verdict::NO_MEMORY;
use crate::verdict::{Limits, Verdict};
use crate::{arguments, canonical, edn, elements};
use highwater_base::account::Account;
use highwater_base::parallel;
use highwater_base::sort;
use serde_json::Value;
use std::path::Path;

/// Which objects a history uses, and how to check it.
#[derive(Clone, PartialEq, Debug)]
pub struct Question {
    /// The kind of objects that clients use.
    pub model: Model,
    /// Whether each value is a pair with a key.
    pub keys: Keys,
    /// The initial value of a register, in the form that [`value`] returns; null for none. Other objects start empty.
    pub initial: Value,
    /// The limits of the search.
    pub limits: Limits,
}

impl Question {
    /// A question about objects of this kind, which are initially empty.
    pub fn new(model: Model) -> Self {
        Self { model, keys: Keys::Seen, initial: Value::Null, limits: Limits::default() }
    }
}

/// The result for a history, and how its file was interpreted.
#[derive(Clone, PartialEq, Debug)]
pub struct Answer {
    /// The verdict.
    pub report: Report,
    /// Whether values were read as pairs of key and value because a read is called with `[key nil]`.
    pub has_pairs: bool,
}

impl Answer {
    /// The answer as text.
    pub fn to_text(&self) -> String {
        let pairs = "a read is called with [key nil], so values are read as [key value] (--no-keys disables this)\n";
        (if self.has_pairs { pairs } else { "" }).to_owned() + &self.report.to_text()
    }

    /// The answer as JSON.
    pub fn to_json(&self) -> Value {
        let mut json = self.report.to_json();
        json["pairs_taken_for_keys"] = self.has_pairs.into();
        json
    }
}

/// Reads a history, from standard input if `file` is `-`, and checks it on the current rayon pool.
///
/// If memory does not suffice, the answer is [`Verdict::Undecided`].
///
/// # Errors
/// If the file is not a history, or the model lacks an operation.
pub fn ask(
    file: &Path,
    question: &Question,
    go_on: &(dyn Fn() -> bool + Sync),
) -> Result<Answer, HistoryError> {
    Ok(account_objects(file, question, go_on)?.0)
}

/// Like [`ask`], with an account of the elements of sets, lists and queues if memory suffices.
#[doc(hidden)]
pub fn account_objects(
    file: &Path,
    question: &Question,
    go_on: &(dyn Fn() -> bool + Sync),
) -> Result<(Answer, Option<Account>), HistoryError> {
    let error = |(line, reason): Problem| HistoryError::new(file, line, reason);
    let History { mut operations, has_memory, unchecked } = history(file)?;
    if !has_memory {
        let report = without_memory(question.model, operations.len());
        return Ok((Answer { report, has_pairs: false }, None));
    }
    let has_pairs = take_apart(&mut operations, question.keys).map_err(error)?;
    let (report, account) = decide_all(operations, unchecked, question, go_on).map_err(error)?;
    Ok((Answer { report, has_pairs: has_pairs && question.keys == Keys::Seen }, account))
}

/// Reads a history in any supported format. Pairs of keys and values are not split.
///
/// # Errors
/// If a line is invalid, an operation returns without a call, or a process has two open calls.
pub fn read(file: &Path) -> Result<Vec<Operation>, HistoryError> {
    let History { operations, has_memory, .. } = history(file)?;
    if has_memory { Ok(operations) } else { Err(HistoryError::new(file, 1, NO_MEMORY)) }
}

/// Checks whether a history is linearizable, for each key separately, on the current rayon pool.
///
/// # Errors
/// If the model lacks an operation: its line, and the reason.
pub fn check(
    operations: Vec<Operation>,
    model: Model,
    limits: Limits,
    go_on: &(dyn Fn() -> bool + Sync),
) -> Result<Report, (usize, String)> {
    Ok(decide_all(operations, None, &Question { limits, ..Question::new(model) }, go_on)?.0)
}

/// Parses a value in the notation of histories: JSON or EDN. A bare word is a string, because shells remove quotes.
///
/// # Errors
/// If the text is neither.
pub fn value(text: &str) -> Result<Value, String> {
    if let Ok(Ok(value)) = serde_json::from_str(text).map(canonical::of_json) {
        return Ok(value);
    }
    match edn::read(text) {
        Ok(Some(edn::Read { value, rest, .. })) if rest.trim().is_empty() => {
            let is_word = text.trim_start().starts_with(char::is_alphabetic);
            Ok(if is_word { plain(&value) } else { value })
        }
        _ => Err(format!("{text:?} is not a JSON or EDN value")),
    }
}

/// The content of a file.
struct History {
    /// The operations in the order of their calls.
    operations: Vec<Operation>,
    /// Whether memory sufficed for all of them.
    has_memory: bool,
    /// The reason why the history cannot be clean, if it has results that the operations lack.
    unchecked: Option<&'static str>,
}

const PARTIAL_DRAIN: &str = "a drain of unknown outcome has a list, which is not checked; to decide, record each \
                             element that it received as a dequeue";

fn history(file: &Path) -> Result<History, HistoryError> {
    let (mut operations, mut unchecked) = (Vec::new(), None);
    let has_memory = each_operation(file, Workload::Objects, &mut |ended| {
        let Ended { operation, partial, .. } = ended;
        // The list may be an error, or elements, which could be duplicates or out of order.
        if operation.f == "drain"
            && !operation.is_refused
            && partial != operation.input
            && values::elements(&partial).is_some_and(|all| !all.is_empty())
        {
            unchecked = Some(PARTIAL_DRAIN);
        }
        operations.try_reserve(1).map_err(|_| Stop::NoMemory)?;
        operations.push(operation);
        Ok(())
    })?;
    sort::by_number(&mut operations, |operation| operation.called);
    Ok(History { operations, has_memory, unchecked })
}

/// The report for a history that does not fit into memory.
fn without_memory(model: Model, operations: usize) -> Report {
    let verdict = Verdict::Undecided(NO_MEMORY);
    let all = KeyReport { key: Value::Null, operations, verdict, around: Vec::new() };
    Report { model, keys: vec![all] }
}

fn decide_all(
    mut operations: Vec<Operation>,
    unchecked: Option<&'static str>,
    question: &Question,
    go_on: &(dyn Fn() -> bool + Sync),
) -> Result<(Report, Option<Account>), Problem> {
    let Question { model, initial, limits, .. } = question;
    operations.iter().try_for_each(|operation| check_shape(operation, *model))?;
    arguments::prepare(&mut operations, *model)?;
    if !operations.iter().all(|one| one.key == operations[0].key) {
        sort::by_key(&mut operations, |one| one.key.to_string());
    }
    let by_key: Vec<_> = operations.chunk_by(|one, next| one.key == next.key).collect();
    let untested = unchecked.or_else(|| why_untested(&by_key, *model));
    let keys = parallel::map(by_key.len(), |place| {
        let operations = by_key[place];
        let verdict = decide(operations, *model, initial, *limits, go_on)?;
        let account = elements::account(operations, *model);
        let verdict = match (verdict, untested.or_else(|| elements::why_undecided(&account))) {
            (Verdict::Linearizable, Some(why)) => Verdict::Undecided(why),
            (verdict, _) => verdict,
        };
        let around = match &verdict {
            Verdict::Violated { operation, .. } => around(operations, operation),
            _ => Vec::new(),
        };
        let (key, operations) = (plain(&operations[0].key), operations.len());
        Ok::<_, Problem>((KeyReport { key, operations, verdict, around }, account))
    });
    let (mut report, mut all) = (Report { model: *model, keys: Vec::new() }, Account::default());
    for key in keys {
        let (key, account) = key?;
        report.keys.push(key);
        all.add(&account);
    }
    if all.seen == 0 && all.acknowledged() > 0 {
        for key in report.keys.iter_mut().filter(|key| key.verdict == Verdict::Linearizable) {
            key.verdict = Verdict::Undecided("no acknowledged element was seen again");
        }
    }
    Ok((report, elements::has_elements(*model).then_some(all)))
}

/// Number of operations shown around the one that cannot be placed.
const AROUND_MAX: usize = 60;

/// The last operations called before this one returned, in the order of their calls.
fn around(operations: &[Operation], one: &Operation) -> Vec<Operation> {
    let end = one.returned.unwrap_or(usize::MAX);
    let mut before: Vec<_> = operations.iter().filter(|other| other.called < end).collect();
    sort::by_number(&mut before, |other| other.called);
    let mut around = before.split_off(before.len().saturating_sub(AROUND_MAX));
    // A slow operation may have been called before all of these.
    if !around.iter().any(|other| other.lines == one.lines) {
        around.insert(0, one);
    }
    around.into_iter().cloned().collect()
}
