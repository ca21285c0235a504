//! Reads golden runs.

use highwater_engine::scenario::{Location, ScenarioError, text_in};
use serde::Deserialize;
use serde_json::Value;
use std::path::Path;

/// One golden run of a reference, from one line of a file.
#[derive(Deserialize, Debug)]
#[serde(deny_unknown_fields)]
pub struct Golden {
    /// The format, which names the protocol.
    pub format: String,
    /// Unique name of the run.
    pub name: String,
    /// The configuration of the reference.
    pub config: Value,
    /// The error with which the reference refused the configuration, if it did.
    #[serde(default)]
    pub config_error: Option<Value>,
    /// The state before the first operation.
    #[serde(default)]
    pub initial_state: Option<Value>,
    /// The operations, in order.
    pub ops: Vec<Value>,
    /// The answer of each operation, and the state after it.
    pub steps: Vec<Step>,
    /// All events.
    pub trace: Vec<Value>,
    /// The random timeouts of the reference, if it draws any.
    #[serde(default)]
    pub timeouts: Option<Value>,
}

/// The answer of an operation, and the state after it.
#[derive(Deserialize, Debug)]
#[serde(deny_unknown_fields)]
pub struct Step {
    /// The answer of the operation.
    pub outcome: Value,
    /// The state after the operation.
    pub state: Value,
}

impl Golden {
    /// Parses line `number` of `file`, which must be in `format`.
    pub(super) fn parse(
        file: &Path,
        number: usize,
        line: &str,
        format: &str,
    ) -> Result<Self, ScenarioError> {
        let mut json = serde_json::Deserializer::from_str(line);
        let golden: Self = serde_path_to_error::deserialize(&mut json).map_err(|error| {
            let mut error = ScenarioError::json(file, error);
            error.place.line_and_column.0 = number;
            error
        })?;
        json.end().map_err(|error| {
            let place = Location { line_and_column: (number, error.column()), path: String::new() };
            ScenarioError::new(
                file,
                place,
                "unexpected text follows the end of the run; expected one run a line",
            )
        })?;
        let error = |path: &str, reason: String| Err(golden.error(file, number, path, &reason));
        if golden.format != format {
            return error(
                "format",
                format!("unknown format {:?}; expected {format:?}", golden.format),
            );
        }
        if golden.config_error.is_none() && golden.steps.len() != golden.ops.len() {
            let (steps, ops) = (golden.steps.len(), golden.ops.len());
            return error("steps", format!("{steps} steps for {ops} operations"));
        }
        if golden.config_error.is_none() && golden.initial_state.is_none() {
            return error("initial_state", "missing".into());
        }
        Ok(golden)
    }

    pub(super) fn error(
        &self,
        file: &Path,
        number: usize,
        path: &str,
        reason: &str,
    ) -> ScenarioError {
        let place = Location { line_and_column: (number, 1), path: path.into() };
        ScenarioError::new(file, place, format!("run {:?}: {reason}", self.name))
    }
}

/// The text of a file of golden runs.
#[derive(Debug)]
pub struct GoldenFile(String);

impl GoldenFile {
    /// Reads a file, plain or gzip (told by its first bytes).
    ///
    /// # Errors
    /// A file that cannot be read, is corrupt gzip, is not text, or holds no line.
    pub fn read(file: &Path) -> Result<Self, ScenarioError> {
        let text = text_in(file)?;
        if text.trim().is_empty() {
            return Err(ScenarioError::new(file, Location::default(), "the file is empty"));
        }
        Ok(Self(text))
    }

    /// The lines that are not blank, numbered from 1.
    pub fn lines(&self) -> impl Iterator<Item = (usize, &str)> {
        (1..).zip(self.0.lines()).filter(|(_, line)| !line.trim().is_empty())
    }

    /// The format named by the first run, if it names one.
    pub fn format(&self) -> Option<String> {
        #[derive(Deserialize)]
        struct OnlyFormat {
            format: String,
        }
        let (_, line) = self.lines().next()?;
        serde_json::from_str(line).ok().map(|OnlyFormat { format }| format)
    }
}
