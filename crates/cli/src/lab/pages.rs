//! Pages that commands write in addition to their output.

use crate::lab::Failed;
use crate::lab::output::print;
use crate::report::survey::FindingPage;
use highwater_base::files::Together;
use highwater_render::Picture;
use std::collections::BTreeSet;
use std::io::{ErrorKind, Read};
use std::path::{Path, PathBuf};

/// The first bytes of every page.
const PAGE: &[u8] = b"<!doctype html>";

/// Pages that are written together: all of them, or none.
#[derive(Debug, Default)]
pub struct Pages(Together);

impl Pages {
    /// Adds a page. It may replace another page or an empty file, but nothing else.
    ///
    /// # Errors
    /// If another kind of file is there, or the page cannot be written.
    pub fn add(&mut self, file: PathBuf, html: &str) -> Result<(), Failed> {
        require_place(&file)?;
        let shown = file.display().to_string();
        let added = self.0.add(file, html.as_bytes());
        added.map_err(|error| Failed::from(format!("{shown}: cannot be written: {error}")))
    }

    /// Writes a single page, as [`Pages::add`] and [`Pages::write`] do.
    pub(crate) fn write_one(file: &Path, html: &str) -> Result<(), Failed> {
        let mut pages = Self::default();
        pages.add(file.to_owned(), html)?;
        pages.write().map(drop)
    }

    /// Adds a page for a scenario, in `folder`, named after the scenario's `file`.
    pub(crate) fn add_of(
        &mut self,
        folder: &Path,
        file: &Path,
        picture: Picture,
    ) -> Result<FindingPage, Failed> {
        let picture = Picture { file: file.display().to_string(), ..picture };
        let name = file.file_stem().unwrap_or_default().to_string_lossy().into_owned();
        let page = format!("{name}.html");
        self.add(folder.join(&page), &picture.html())?;
        let violated = picture.violations.into_iter().next();
        Ok(FindingPage { name, page, invariant: violated.map_or(String::new(), |it| it.invariant) })
    }

    /// Writes all pages, and prints their paths if `is_told`.
    ///
    /// # Errors
    /// As [`Pages::write`], or if stdout cannot be written.
    pub(crate) fn publish(self, is_told: bool) -> Result<(), Failed> {
        let pages = self.write()?;
        let told = if is_told { pages } else { Vec::new() };
        print(&told.iter().map(|page| format!("page: {}\n", page.display())).collect::<String>())
    }

    /// Writes all pages, and returns their paths.
    ///
    /// # Errors
    /// Names the page that cannot be written. Then none is written.
    pub fn write(self) -> Result<Vec<PathBuf>, Failed> {
        self.0.put().map_err(|(file, error)| {
            Failed::from(format!("{}: cannot be written: {error}", file.display()))
        })
    }
}

/// Makes sure that a page may be written to `file`.
pub(crate) fn require_place(file: &Path) -> Result<(), Failed> {
    let failed = |why: String| Err(Failed::from(format!("{}: {why}", file.display())));
    match is_free_for_a_page(file) {
        Ok(true) => Ok(()),
        Ok(false) => failed("exists and is not a page; choose another name".into()),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        Err(error) => failed(format!("cannot be written: {error}")),
    }
}

/// Whether the path is free, or has a page or an empty file (as made by `mktemp`). Reads only the beginning, because an
/// existing file may be large or endless.
fn is_free_for_a_page(file: &Path) -> std::io::Result<bool> {
    if !std::fs::metadata(file)?.is_file() {
        return Ok(false);
    }
    let mut beginning = Vec::new();
    std::fs::File::open(file)?.take(PAGE.len() as u64).read_to_end(&mut beginning)?;
    Ok(beginning.is_empty() || beginning == PAGE)
}

/// Returns a page name for `file` that is not in `names`, and adds it to `names`.
pub(crate) fn free_name(names: &mut BTreeSet<String>, file: &Path) -> String {
    let stem = file.file_stem().unwrap_or_default().to_string_lossy();
    let numbered = (2..).map(|number| format!("{stem}-{number}.html"));
    let mut candidates = std::iter::once(format!("{stem}.html")).chain(numbered);
    let free = candidates.find(|name| !names.contains(name));
    let free = free.unwrap_or_else(|| unreachable!("the range of numbers is unbounded"));
    names.insert(free.clone());
    free
}
