//! Checks logs with producers and consumers: every acknowledged value must be in the log once, at its offset, and every
//! consumer must receive all values in order.
//!
//! A `send` is called with a value and returns `[offset, value]`; a `poll` returns a list of `[offset, value]` for each
//! log name. A line has one such operation, or a list of them as in Jepsen's Kafka workload: `[[:send :x 3] [:poll {:x
//! [[0 1] [1 2]]}]]`.

use crate::clients::Clients;
use crate::error::HistoryError;
use crate::log_report::{AccountedLogs, Logs};
use crate::operation::Workload;
use crate::operation::{Ended, Operation};
use crate::read::each_operation;
use std::path::Path;

/// Like [`account_logs`], without the account.
///
/// # Errors
/// If the file is not a history, or an operation is neither a send nor a poll.
pub fn ask_logs(file: &Path) -> Result<Option<Logs>, HistoryError> {
    Ok(account_logs(file)?.map(|all| all.logs))
}

/// Reads a history, from standard input if `file` is `-`, and checks every log. `None` if memory does not suffice.
///
/// # Errors
/// If the file is not a history, or an operation is neither a send nor a poll.
pub fn account_logs(file: &Path) -> Result<Option<AccountedLogs>, HistoryError> {
    let mut clients = Clients::default();
    let has_memory = each_operation(file, Workload::Logs, &mut |ended| Ok(clients.take(&ended)?))?;
    Ok(has_memory.then(|| clients.judge()))
}

/// Checks every log.
///
/// # Errors
/// If an operation is neither a send nor a poll: its line, and the reason.
pub fn check_logs(operations: &[Operation]) -> Result<Logs, (usize, String)> {
    let mut clients = Clients::default();
    operations.iter().try_for_each(|operation| clients.take(&Ended::of(operation.clone())))?;
    Ok(clients.judge().logs)
}
