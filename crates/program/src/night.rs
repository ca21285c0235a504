//! Deletes the summaries of a nightly run whose verdict does not hold.

use crate::arguments::out_of_night;
use highwater_cli::report::remove_summaries;
use std::ffi::OsString;
use std::path::PathBuf;
use std::sync::OnceLock;

/// The folder of the summaries, if the command is `nightly`.
static OUT: OnceLock<PathBuf> = OnceLock::new();

/// A nightly run replaces the summaries in its folder only once its program has started. That may fail, or take long,
/// and an earlier verdict `clean` must not then be taken for its own.
pub(crate) fn begin(arguments: &[OsString]) {
    if let Some(out) = out_of_night(arguments) {
        OUT.get_or_init(|| out);
        forget_if_clean();
    }
}

pub(crate) fn forget_if_clean() {
    let Some(out) = OUT.get() else { return };
    let summary = std::fs::read_to_string(out.join("summary.json")).unwrap_or_default();
    if summary.parse::<serde_json::Value>().is_ok_and(|it| it["verdict"] == "clean") {
        forget();
    }
}

pub(crate) fn forget() {
    OUT.get().inspect(|out| remove_summaries(out));
}
