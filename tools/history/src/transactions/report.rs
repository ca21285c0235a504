//! The result of checking transactions, as text and JSON.

use super::anomaly::{Anomaly, Isolation};
use super::order::reads;
use super::transaction::{Step, Transaction, Transactions};
use crate::report::shortened;
use crate::values::shown;
use highwater_base::text::printable;
use highwater_base::verdict::Evidence;
use serde_json::{Value, json};

/// A kind of anomaly, with an example.
#[derive(Clone, PartialEq, Debug)]
pub struct Found {
    /// The kind.
    pub anomaly: Anomaly,
    /// Number of occurrences.
    pub times: usize,
    /// The example as text. It calls its transactions T1, T2 and so on.
    pub words: String,
    /// The transactions of the example: the text of each, and the lines of its call and return.
    pub transactions: Vec<(String, (usize, usize))>,
}

/// The result for a history of transactions.
#[derive(Clone, PartialEq, Debug)]
pub struct Isolated {
    /// The requested isolation level.
    pub level: Isolation,
    /// The anomalies that this level forbids, the worst first.
    pub found: Vec<Found>,
    /// The reason why the check was incomplete, if it was.
    pub undecided: Option<&'static str>,
    /// The number of transactions.
    pub transactions: usize,
    /// The number of lists that they use.
    pub lists: usize,
    /// The number of answered reads.
    pub reads: usize,
}

impl Isolated {
    pub(super) fn new(level: Isolation, transactions: &Transactions) -> Self {
        Self {
            level,
            found: Vec::new(),
            undecided: None,
            transactions: transactions.all.len(),
            lists: transactions.lists.len(),
            reads: reads(transactions).count(),
        }
    }

    /// `violated`, `undecided`, `nothing tested` if no read was answered, or `clean`.
    pub const fn verdict(&self) -> &'static str {
        Evidence {
            is_violated: !self.found.is_empty(),
            is_incomplete: self.undecided.is_some(),
            seen: self.reads,
        }
        .verdict()
    }

    /// The strongest isolation level that the history does not contradict; `None` if it contradicts all, or the check
    /// was incomplete.
    pub fn kept(&self) -> Option<Isolation> {
        match self.found.iter().map(|found| found.anomaly.breaks()).min() {
            Some(broken) => Isolation::ALL.into_iter().rev().find(|level| *level < broken),
            None => (self.verdict() == "clean").then_some(self.level),
        }
    }

    /// The result as text.
    pub fn to_text(&self) -> String {
        let mut text = String::new();
        for Found { anomaly, times, words, transactions } in &self.found {
            let (name, forbids) = (anomaly.name(), anomaly.breaks().name());
            let times = if *times == 1 { String::new() } else { format!(" ({times} times)") };
            let words = printable(words);
            text.push_str(&format!("VIOLATED {forbids}: {name}{times}: {words}\n"));
            for ((words, (called, returned)), number) in transactions.iter().zip(1..) {
                let words = printable(words);
                text.push_str(&format!("    T{number}: {words}, lines {called} and {returned}\n"));
            }
        }
        if let Some(why) = self.undecided {
            text.push_str(&format!("undecided: {why}\n"));
        }
        let kept = match self.kept() {
            Some(kept) if self.found.is_empty() => format!("; {} is kept", kept.name()),
            Some(kept) => {
                let name = kept.name();
                format!("; {name} is kept (to require only this level, use --isolation {name})")
            }
            None => String::new(),
        };
        let Self { transactions, lists, .. } = self;
        text + &format!("{}: {transactions} transactions on {lists} lists{kept}\n", self.verdict())
    }

    /// The result as JSON.
    pub fn to_json(&self) -> Value {
        let found = self.found.iter().map(|found| {
            let transactions = found.transactions.iter().map(|(words, (called, returned))| {
                json!({"words": words, "called_in_line": called, "returned_in_line": returned})
            });
            json!({
                "anomaly": found.anomaly.name(),
                "forbidden_by": found.anomaly.breaks().name(),
                "times": found.times,
                "words": found.words,
                "transactions": transactions.collect::<Vec<_>>(),
            })
        });
        json!({
            "format": "highwater-validate-transactions/1",
            "verdict": self.verdict(),
            "isolation": self.level.name(),
            "kept": self.kept().map(Isolation::name),
            "why": self.undecided,
            "transactions": self.transactions,
            "lists": self.lists,
            "found": found.collect::<Vec<_>>(),
        })
    }
}

/// Collects anomalies. The first of each kind is its example.
pub(super) struct Examples<'t> {
    transactions: &'t Transactions,
    found: Vec<Found>,
}

impl<'t> Examples<'t> {
    pub(super) const fn new(transactions: &'t Transactions) -> Self {
        Self { transactions, found: Vec::new() }
    }

    pub(super) fn add(
        &mut self,
        anomaly: Anomaly,
        members: &[u32],
        words: impl FnOnce() -> String,
    ) {
        if let Some(known) = self.found.iter_mut().find(|known| known.anomaly == anomaly) {
            known.times += 1;
            return;
        }
        let members = members.iter().map(|&member| {
            let transaction = &self.transactions.all[member as usize];
            (in_words(transaction, self.transactions), transaction.lines)
        });
        let transactions = members.collect();
        self.found.push(Found { anomaly, times: 1, words: words(), transactions });
    }

    pub(super) fn into_found(self) -> Vec<Found> {
        self.found
    }
}

/// Formats a transaction, such as `append 3 to x, read y [1,2], of process 7`.
fn in_words(transaction: &Transaction, transactions: &Transactions) -> String {
    let steps = transaction.steps.iter().map(|step| match step {
        Step::Append { list, value } => {
            let list = &transactions.lists[*list as usize];
            format!("append {} to {}", shown(&list.values[*value as usize]), list.name)
        }
        Step::Read { list, values } => {
            let list = &transactions.lists[*list as usize];
            let values = values.iter().map(|value| shown(&list.values[*value as usize]));
            format!("read {} [{}]", list.name, values.collect::<Vec<_>>().join(","))
        }
    });
    let steps = shortened(&steps.collect::<Vec<_>>().join(", "));
    format!("{steps}, of process {}", transaction.process)
}
