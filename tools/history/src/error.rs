//! Errors in a history file.

use highwater_base::text::printable;
use std::path::{Path, PathBuf};

/// A line number, and the error there.
pub(super) type Problem = (usize, String);

/// The reason why a file is not a valid history.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{}:{line}: {reason}", file.display())]
pub struct HistoryError {
    /// The file.
    pub file: PathBuf,
    /// The line, from 1.
    pub line: usize,
    /// The reason.
    pub reason: String,
}

impl HistoryError {
    pub(super) fn new(file: &Path, line: usize, reason: impl AsRef<str>) -> Self {
        Self {
            file: highwater_base::input::name(file).to_owned(),
            line,
            reason: printable(reason.as_ref()),
        }
    }
}
