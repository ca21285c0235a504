//! Fuzzes the parser of scenario files.

use crate::{Bug, Fuzzed};
use highwater_engine::model::Checked;
use highwater_engine::scenario::{Location, ScenarioFile};
use std::path::Path;

/// Parses `bytes` as a scenario file of a model. A valid file must stay the same when written and parsed again. The
/// error for an invalid file must have a place and a reason.
///
/// # Errors
/// If one of these requirements is violated.
pub fn fuzz<M: Checked>(model: &M, bytes: &[u8]) -> Result<Fuzzed, Bug> {
    let file = Path::new("FILE");
    match ScenarioFile::parse(model, file, bytes) {
        Ok(scenario) => {
            let json = scenario.to_json();
            let again = ScenarioFile::parse(model, file, json.as_bytes())
                .map_err(|error| format!("what was written is refused: {error}\n{json}"))?;
            if again.to_json() != json {
                return Err(format!("writing and reading changes a scenario:\n{json}"));
            }
            if again.scenario.operations != scenario.scenario.operations {
                return Err(format!("writing and reading changes what a scenario does:\n{json}"));
            }
        }
        Err(error) => {
            if error.place == Location::default() {
                return Err(format!("an error without a place: {error}"));
            }
            if error.reason.trim().is_empty() {
                return Err(format!("an error without a reason: {error}"));
            }
        }
    }
    Ok(Fuzzed::Ran)
}
