//! A finding whose file could not be written, as on a full disk. The terminal then gets its scenario.

use serde_json::Value;

/// Stands in place of the command that would replay the file.
pub(crate) fn unsaved(scenario: &Value) -> String {
    format!("  NOT SAVED: to replay it, put this line into a file\n  {scenario}\n")
}
