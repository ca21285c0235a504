//! Results of experiments, as text, JSON and pages.

use highwater_cli::lab::{Failed, Pages};
use highwater_render::Picture;
use serde_json::Value;
use std::path::Path;

/// The output of a command.
#[derive(Debug, Default)]
pub(super) struct Report {
    pub(super) text: String,
    pub(super) json: Value,
    /// A disagreement between protocols that must agree.
    pub(super) disagreement: Option<String>,
    /// The title of the index.
    pub(super) title: String,
    /// The body of the index, as HTML.
    pub(super) body: String,
    /// The other pages, by their names in the index.
    pub(super) pictures: Vec<(String, Picture)>,
}

impl Report {
    /// All pages, the index last.
    pub(super) fn pages(&self, folder: &Path) -> Result<Pages, Failed> {
        let mut pages = Pages::default();
        for (name, picture) in &self.pictures {
            pages.add(folder.join(name), &picture.html_of_command(Some("index.html")))?;
        }
        let index = highwater_render::document(&self.title, &self.body);
        pages.add(folder.join("index.html"), &index)?;
        Ok(pages)
    }
}
