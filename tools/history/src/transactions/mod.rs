//! Checks the isolation level of transactions that append to lists and read them.
//!
//! A read returns a whole list in order, which reveals the preceding transactions. This implies dependencies, and each
//! isolation level forbids certain cycles of them. After Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies
//! from Experimental Observations", 2020; the names of anomalies are theirs and Adya's.

mod account;
mod anomaly;
mod conflicts;
mod cycles;
mod graph;
mod order;
mod reads;
mod report;
mod transaction;

pub use anomaly::{Anomaly, Isolation};
pub use report::{Found, Isolated};

use crate::error::HistoryError;
use crate::operation::Workload;
use crate::read::each_operation;
use crate::verdict::NO_MEMORY;
use highwater_base::account::Account;
use highwater_base::sort;
use order::Orders;
use std::path::Path;
use transaction::Transactions;

const NO_CALLS: &str = "the history has no calls, so the order in real time is unknown; record them, or give \
                        --isolation serializable";

const NOT_READ: &str =
    "no list was read again after an acknowledged append; to decide, end with a read of every list";

const NO_APPEND: &str = "no append succeeded, so nothing was tested";

/// Reads a history of transactions, from standard input if `file` is `-`, and checks its isolation level.
///
/// # Errors
/// If the file is not a history, an operation has steps other than appends and reads, or a value is appended twice.
pub fn ask_transactions(
    file: &Path,
    level: Isolation,
    go_on: &(dyn Fn() -> bool + Sync),
) -> Result<Isolated, HistoryError> {
    Ok(account_transactions(file, level, go_on)?.0)
}

/// Like [`ask_transactions`], with an account of the appends if memory suffices.
#[doc(hidden)]
pub fn account_transactions(
    file: &Path,
    level: Isolation,
    go_on: &(dyn Fn() -> bool + Sync),
) -> Result<(Isolated, Option<Account>), HistoryError> {
    let mut transactions = Transactions::default();
    let mut has_calls = true;
    let has_memory = each_operation(file, Workload::Transactions, &mut |ended| {
        has_calls = ended.has_call;
        Ok(transactions.take(&ended.operation)?)
    })?;
    let mut report = Isolated::new(level, &transactions);
    if !has_memory {
        report.undecided = Some(NO_MEMORY);
        return Ok((report, None));
    }
    transactions.finish();
    let orders = Orders::of(&transactions);
    report.found.extend(reads::wrong(&transactions, &orders));
    let checked = if has_calls { level } else { level.min(Isolation::Serializable) };
    match cycles::first(&transactions, &orders, checked, go_on) {
        Ok(cycle) => report.found.extend(cycle),
        Err(why) => report.undecided = Some(why),
    }
    report.found.retain(|found| found.anomaly.breaks() <= level);
    if checked < level && report.found.is_empty() {
        report.undecided.get_or_insert(NO_CALLS);
    }
    let account = account::of(&transactions, checked == Isolation::StrictSerializable);
    if report.verdict() == "clean" {
        report.undecided = if account.acknowledged() > 0 {
            (!account::is_read_again(&transactions)).then_some(NOT_READ)
        } else {
            order::reads(&transactions).all(|(.., values)| values.is_empty()).then_some(NO_APPEND)
        };
    }
    sort::by_key(&mut report.found, |found| found.anomaly);
    Ok((report, Some(account)))
}
