//! Pages that commands write in addition to their output.

use crate::lab::Failed;
use crate::lab::options::require_writable;
use crate::lab::output::print;
use crate::report::FindingRow;
use highwater_base::files::{Together, name_of};
use highwater_base::own_files::cannot_write;
use highwater_base::page::PAGE;
use highwater_render::Picture;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// Pages that are written together: all of them, or none.
#[derive(Debug, Default)]
pub struct Pages(Together);

impl Pages {
    /// Makes sure that the page of an option may be written. Call it before the work begins.
    ///
    /// # Errors
    /// If a file of the user's is there.
    pub fn require_place(file: Option<&Path>) -> Result<(), Failed> {
        Ok(file.map_or(Ok(()), |file| PAGE.require_place(file))?)
    }

    /// The same for a folder of pages, and the name of its main page.
    ///
    /// # Errors
    /// If a file of the user's has that name, or the folder cannot be written.
    pub fn require_folder(folder: Option<&Path>, main_page: &str) -> Result<(), Failed> {
        let Some(folder) = folder else { return Ok(()) };
        require_writable(folder)?;
        Ok(PAGE.require_place(&folder.join(main_page))?)
    }

    /// Adds a page. It may replace a page of Highwater or an empty file, but nothing else.
    ///
    /// # Errors
    /// If another file is there, or the page cannot be written.
    pub fn add(&mut self, file: PathBuf, html: &str) -> Result<(), Failed> {
        PAGE.require_place(&file)?;
        let path = file.clone();
        Ok(self.0.add(file, html.as_bytes()).map_err(|error| cannot_write(&path, &error))?)
    }

    /// Adds a page for a scenario, named after the scenario's `file`. It links to the page `list`, in whose folder it is.
    pub(crate) fn add_of(
        &mut self,
        list: &Path,
        file: &Path,
        picture: Picture,
    ) -> Result<FindingRow, Failed> {
        let picture = picture.in_file(file);
        let page = format!("{}.html", file.file_stem().unwrap_or_default().display());
        self.add(list.with_file_name(&page), &picture.html_of_command(Some(&name_of(list))))?;
        Ok(FindingRow::of(&picture, page))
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
        Ok(self.0.put().map_err(|(file, error)| cannot_write(&file, &error))?)
    }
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
