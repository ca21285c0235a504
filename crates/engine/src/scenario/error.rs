//! Errors in files: the file, the place and the reason.

use crate::scenario::json_error::{json_reason, path_in_words};
use crate::scenario::location::Location;
use highwater_base::input;
use highwater_base::input::NotUtf8;
use highwater_base::text::printable;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

/// An error in a file.
#[derive(Debug, thiserror::Error)]
#[error("{}: {place}{reason}", printable(&.file.to_string_lossy()))]
#[non_exhaustive]
pub struct ScenarioError {
    /// The file, or `standard input`.
    pub file: PathBuf,
    /// The place of the error in the file.
    pub place: Location,
    /// The reason.
    pub reason: String,
}

impl ScenarioError {
    /// An error in `file`.
    pub fn new(file: &Path, place: Location, reason: impl Into<String>) -> Self {
        Self { file: input::name(file).to_owned(), place, reason: reason.into() }
    }

    /// An error for a file that cannot be read.
    pub fn unreadable(file: &Path, error: &std::io::Error) -> Self {
        if let Some(&NotUtf8 { line, column }) = error.get_ref().and_then(|it| it.downcast_ref()) {
            let place = Location { line_and_column: (line, column), path: String::new() };
            return Self::new(file, place, NotUtf8::REASON);
        }
        // These errors are about the content: the file itself was readable.
        let is_read = matches!(error.kind(), ErrorKind::InvalidData | ErrorKind::FileTooLarge);
        let reason = if is_read { error.to_string() } else { format!("cannot be read: {error}") };
        Self::new(file, Location::default(), reason)
    }

    /// Wraps an error of the JSON parser, with its place.
    pub fn json(file: &Path, error: serde_path_to_error::Error<serde_json::Error>) -> Self {
        let path = path_in_words(error.path());
        let inner = error.into_inner();
        // For the first character of a line, the parser reports column 0.
        let place = Location { line_and_column: (inner.line(), inner.column().max(1)), path };
        Self::new(file, place, json_reason(&inner))
    }
}
