//! The files that describe a nightly run: its summaries, and a page for each finding.

use crate::lab::Failed;
use crate::lab::pages::Pages;
use crate::nightly::Journal;
use crate::report::NightlyResult;
use highwater_base::files::replace;
use highwater_engine::model::Checked;
use highwater_render::Picture;
use serde_json::json;
use std::path::Path;

/// Writes the summaries into `out`. Returns the errors of those that cannot be written.
pub(super) fn write(result: &NightlyResult, out: &Path) -> Vec<Failed> {
    let write = |name: &str, content: String| {
        let file = out.join(name);
        replace(&file, content.as_bytes()).map_err(|error| {
            // On a full disk, an earlier verdict must not stay.
            let _ = std::fs::remove_file(&file);
            Failed::from(format!("{}: cannot be written: {error}", file.display()))
        })
    };
    let written = [
        write("summary.json", format!("{:#}\n", json!(result))),
        write("summary.md", result.markdown()),
        Pages::write_one(&out.join("index.html"), &result.html()),
    ];
    written.into_iter().filter_map(Result::err).collect()
}

/// Writes a page for each shrunk finding, and links it. Returns the errors of those that cannot be written.
pub(super) fn write_pages<M: Checked>(
    result: &mut NightlyResult,
    journal: &Journal<'_, M>,
    out: &Path,
) -> Vec<Failed> {
    let mut errors = Vec::new();
    for finding in &mut result.findings {
        let Some(file) = &finding.file else { continue };
        let Some(example) = journal.example_in(file) else { continue };
        let picture = Picture { file: file.clone(), ..example.picture.clone() };
        let page =
            format!("findings/{}.html", Path::new(file).file_stem().unwrap_or_default().display());
        match Pages::write_one(&out.join(&page), &picture.html()) {
            Ok(()) => finding.page = Some(page),
            Err(failed) => errors.push(failed),
        }
    }
    errors
}
