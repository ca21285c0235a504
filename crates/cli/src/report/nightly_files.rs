//! The summaries of a nightly run, as files in its folder.

use crate::report::NightlyResult;
use highwater_base::own_files::{FileKind, has_format};
use highwater_base::page::PAGE;
use serde_json::json;
use std::path::Path;

/// A file with the result of a nightly run.
pub(crate) struct SummaryFile {
    pub(crate) name: &'static str,
    pub(crate) kind: FileKind,
    pub(crate) content: fn(&NightlyResult) -> String,
}

pub(crate) const SUMMARY_FILES: [SummaryFile; 3] = [
    SummaryFile {
        name: "summary.json",
        kind: FileKind { name: "a summary", is_own: |it| has_format(it, "highwater-nightly") },
        content: |result| format!("{:#}\n", json!(result)),
    },
    SummaryFile {
        name: "summary.md",
        kind: FileKind {
            name: "a summary",
            is_own: |it| {
                it.starts_with("# Highwater nightly: ")
                    && it.lines().nth(2).is_some_and(|origin| origin.starts_with("Variant `"))
            },
        },
        content: NightlyResult::markdown,
    },
    SummaryFile { name: "index.html", kind: PAGE, content: NightlyResult::html },
];

/// Removes the summaries that a nightly run has written into `out`, as far as that is possible.
#[doc(hidden)]
pub fn remove_summaries(out: &Path) {
    for SummaryFile { name, kind, .. } in SUMMARY_FILES {
        let _ = kind.remove(&out.join(name));
    }
}
