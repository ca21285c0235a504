//! The files that describe a nightly run: its summaries, and a page for each finding.

use crate::lab::Failed;
use crate::lab::options::require_writable;
use crate::lab::output::width;
use crate::nightly::Journal;
use crate::report::{NightlyFinding, NightlyResult, NightlyVerdict, SUMMARY_FILES, SummaryFile};
use highwater_base::page::PAGE;
use highwater_base::parallel::lock;
use highwater_engine::model::Checked;
use highwater_render::story_after;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

/// The summaries in the folder of a nightly run.
pub(super) struct Summaries<'o> {
    out: &'o Path,
    /// Those that this run has written.
    written: Mutex<BTreeMap<&'static str, Written>>,
}

/// What a summary on the disk says.
struct Written {
    is_clean: bool,
    has_findings: bool,
    /// Whether no later result has failed to replace it.
    is_latest: bool,
}

impl Written {
    /// Whether it may stay if `result` cannot replace it. It must not tell a reader that nothing is wrong.
    fn may_stand_for(&self, result: &NightlyResult) -> bool {
        !self.is_clean && (self.has_findings || result.findings.is_empty())
    }
}

impl<'o> Summaries<'o> {
    pub(super) fn new(out: &'o Path) -> Self {
        Self { out, written: Mutex::default() }
    }

    /// Makes sure that they replace no file of the user's.
    pub(super) fn require_places(&self) -> Result<(), Failed> {
        require_writable(self.out)?;
        let require = |it: &SummaryFile| it.kind.require_place(&self.out.join(it.name));
        Ok(SUMMARY_FILES.iter().try_for_each(require)?)
    }

    /// The path of a summary, if it has the latest result.
    pub(super) fn path(&self, name: &str) -> Option<PathBuf> {
        lock(&self.written).get(name).filter(|it| it.is_latest).map(|_| self.out.join(name))
    }

    /// Writes them all. Returns the errors of those that cannot be written.
    pub(super) fn write(&self, result: &NightlyResult) -> Vec<Failed> {
        SUMMARY_FILES.iter().filter_map(|summary| self.write_one(summary, result).err()).collect()
    }

    fn write_one(&self, summary: &SummaryFile, result: &NightlyResult) -> Result<(), Failed> {
        let (file, content) = (self.out.join(summary.name), (summary.content)(result));
        let mut written = lock(&self.written);
        if let Err(why) = summary.kind.write(&file, &content) {
            let earlier = written.remove(summary.name).filter(|it| it.may_stand_for(result));
            if let Some(earlier) = earlier {
                written.insert(summary.name, Written { is_latest: false, ..earlier });
                return Err(why.into());
            }
            // On a full disk, this may also make room.
            let _ = summary.kind.remove(&file);
            summary.kind.write(&file, &content)?;
        }
        let is_clean = result.verdict == NightlyVerdict::Clean;
        let has_findings = !result.findings.is_empty();
        written.insert(summary.name, Written { is_clean, has_findings, is_latest: true });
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
        let picture = example.picture.clone().in_file(file.as_ref());
        let page =
            format!("findings/{}.html", Path::new(file).file_stem().unwrap_or_default().display());
        match PAGE.write(&out.join(&page), &picture.html_of_command(Some("../index.html"))) {
            Ok(()) => finding.page = Some(page),
            Err(why) => errors.push(why.into()),
        }
    }
    errors
}
