//! The files that describe a nightly run: its summaries, and a page for each finding.

use crate::lab::Failed;
use crate::lab::output::width;
use crate::lab::pages::{Pages, require_place};
use crate::nightly::Journal;
use crate::report::{NightlyFinding, NightlyResult, NightlyVerdict};
use highwater_base::files::replace;
use highwater_base::parallel::lock;
use highwater_engine::model::Checked;
use highwater_render::Picture;
use highwater_render::unstable::story_after;
use serde_json::json;
use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Mutex;

/// The summaries in the folder of a nightly run.
pub(super) struct Summaries<'o> {
    out: &'o Path,
    /// Those that may stay if they cannot be replaced: this run has written them, and they do not say `clean`.
    harmless: Mutex<BTreeSet<&'static str>>,
}

impl<'o> Summaries<'o> {
    pub(super) fn new(out: &'o Path) -> Self {
        Self { out, harmless: Mutex::default() }
    }

    /// Writes them all. Returns the errors of those that cannot be written.
    pub(super) fn write(&self, result: &NightlyResult) -> Vec<Failed> {
        let write = |name, content: String| self.write_one(name, &content, result.verdict);
        let written = [
            write("summary.json", format!("{:#}\n", json!(result))),
            write("summary.md", result.markdown()),
            require_place(&self.out.join("index.html"))
                .and_then(|()| write("index.html", result.html())),
        ];
        written.into_iter().filter_map(Result::err).collect()
    }

    fn write_one(
        &self,
        name: &'static str,
        content: &str,
        verdict: NightlyVerdict,
    ) -> Result<(), Failed> {
        let file = self.out.join(name);
        let mut harmless = lock(&self.harmless);
        let mut written = replace(&file, content.as_bytes());
        if written.is_err() && !harmless.contains(name) {
            // A wrong verdict must not stay. On a full disk, this may also make room.
            let _ = std::fs::remove_file(&file);
            written = replace(&file, content.as_bytes());
        }
        written.map_err(|error| format!("{}: cannot be written: {error}", file.display()))?;
        if verdict == NightlyVerdict::Clean {
            harmless.remove(name);
        } else {
            harmless.insert(name);
        }
        Ok(())
    }
}

/// The story of the gravest finding, if that is a shrunk run; may be empty.
pub(super) fn story<M: Checked>(result: &NightlyResult, journal: &Journal<'_, M>) -> String {
    let story = |finding: &NightlyFinding| {
        let example = journal.example_in(finding.file.as_ref()?)?;
        Some(story_after(&finding.explanation, &example.picture, width()))
    };
    result.findings.first().and_then(story).unwrap_or_default()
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
