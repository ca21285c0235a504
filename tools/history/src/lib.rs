//! Checks whether the answers of a real system could come from a single copy of its data.
//!
//! A history has the call and the return of each operation. It is *linearizable* if each operation can be assigned a
//! moment between the two, so that in this order a single object would give the same answers (Herlihy and Wing,
//! "Linearizability: a correctness condition for concurrent objects", 1990). Objects with different keys are checked
//! separately, because a history is linearizable if and only if the history of each object is.

mod arguments;
mod bits;
mod candidates;
mod canonical;
mod check;
mod clients;
mod configuration;
mod consumers;
mod counter;
mod decide;
mod edn;
mod elements;
mod error;
mod event;
mod evidence;
mod findings;
mod keys;
mod linearizable;
mod lines;
mod log;
mod log_report;
mod lookahead;
mod object;
mod operation;
mod order;
mod page;
mod producers;
mod read;
mod report;
mod sends;
mod set;
#[cfg(test)]
mod tests;
mod transactions;
mod values;
mod verdict;
mod versions;
mod zones;

pub use check::{Answer, Question, account_objects, ask, check, read, value};
pub use error::HistoryError;
pub use highwater_base::account::Account;
pub use keys::Keys;
pub use log_report::{AccountedLogs, Logs, Wrong};
pub use object::Model;
pub use operation::Operation;
pub use report::Report;
pub use sends::{account_logs, ask_logs, check_logs};
pub use transactions::{
    Anomaly, Found, Isolated, Isolation, account_transactions, ask_transactions,
};
pub use verdict::{Limits, Verdict};
