//! Stores all logs of a run as one tree. Logs share their common prefix, so a log costs only its new entries, and
//! returning to an earlier log costs nothing.

use highwater_engine::vocabulary::COMPACTED;
use serde::Serialize;

/// A log, identified by its last entry: 0 is the empty log, and *n* the log that ends with the *n*-th entry of a
/// picture's `entries`, from 1.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize)]
#[serde(transparent)]
pub struct LogId(u32);

impl LogId {
    /// The index in `entries` of the log's last entry; `None` if the log is empty.
    pub(super) fn index(self) -> Option<usize> {
        self.0.checked_sub(1).map(|index| index as usize)
    }
}

/// An entry of a log.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct LogEntry {
    /// The log to which this entry was appended.
    pub after: LogId,
    /// The offset of the entry, from 1.
    pub offset: u64,
    /// The epoch (or term, or ballot) in which it was written.
    pub epoch: i64,
    /// The content of the entry, as in `k0=v1`. An entry that a snapshot has replaced is `░`.
    pub text: String,
}

impl LogEntry {
    pub(super) fn is_compacted(&self) -> bool {
        self.text == COMPACTED
    }
}

/// The tree under construction.
#[derive(Debug, Default)]
pub(super) struct Logs {
    entries: Vec<LogEntry>,
    /// For each log, the latest entry that extends it.
    youngest: Vec<LogId>,
    /// For each entry, the previous entry that extends the same log.
    older: Vec<LogId>,
}

impl Logs {
    /// The log `after` with one more entry.
    pub(super) fn with(&mut self, after: LogId, epoch: i64, text: &str) -> LogId {
        self.youngest.resize(self.entries.len() + 1, LogId::default());
        let mut sibling = self.youngest[after.0 as usize];
        while let Some(index) = sibling.index() {
            let entry = &self.entries[index];
            if entry.epoch == epoch && entry.text == text {
                return sibling;
            }
            sibling = self.older[index];
        }
        let offset = after.index().map_or(0, |index| self.entries[index].offset) + 1;
        self.entries.push(LogEntry { after, offset, epoch, text: text.to_owned() });
        let log = LogId(self.entries.len() as u32);
        self.older.push(std::mem::replace(&mut self.youngest[after.0 as usize], log));
        log
    }

    /// The entries.
    pub(super) fn into_entries(self) -> Vec<LogEntry> {
        self.entries
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn logs_share_common_prefixes() {
        let mut logs = Logs::default();
        let mut log = |entries: &[(i64, &str)]| {
            let start = LogId::default();
            entries.iter().fold(start, |log, &(epoch, text)| logs.with(log, epoch, text)).0
        };
        assert_eq!(log(&[]), 0);
        assert_eq!(log(&[(1, "a"), (1, "b"), (1, "c")]), 3);
        assert_eq!(log(&[(1, "a")]), 1);
        assert_eq!(log(&[(1, "a"), (2, "b")]), 4);
        assert_eq!(log(&[(1, "a"), (1, "b")]), 2);
        assert_eq!(log(&[(1, "a"), (1, "b"), (1, "c")]), 3);
        let entries = logs.into_entries();
        let told: Vec<_> =
            entries.iter().map(|one| (one.after.0, one.offset, one.epoch, &*one.text)).collect();
        assert_eq!(told, [(0, 1, 1, "a"), (1, 2, 1, "b"), (2, 3, 1, "c"), (1, 2, 2, "b")]);
    }
}
