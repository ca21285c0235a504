//! Finds the scenario files in a folder and its subfolders.

use crate::lab::output::error;
use crate::lab::{Failed, Lab};
use highwater_base::files::{entries_in, name_of};
use highwater_engine::scenario::{Heading, text_in};
use std::collections::{BTreeSet, VecDeque};
use std::path::{Path, PathBuf};

/// As [`scenarios_below`], for the models of `lab`. Refuses a folder without any.
pub(crate) fn scenarios_in(lab: &Lab, folder: &Path) -> Result<Vec<PathBuf>, Failed> {
    let failed = |why: String| Failed::from(format!("{}: {why}", folder.display()));
    let files = scenarios_below(folder, &|it| lab.has_written(it))
        .map_err(|error| failed(error.to_string()))?;
    if files.is_empty() { Err(failed("there is no scenario file".into())) } else { Ok(files) }
}

/// The files with the names of scenarios, those of subfolders last. A subfolder may have the files of other commands and
/// programs: one whose heading is not known is left out, and named on stderr. Hidden subfolders are skipped.
pub(crate) fn scenarios_below(
    folder: &Path,
    is_known: &dyn Fn(&Heading) -> bool,
) -> std::io::Result<Vec<PathBuf>> {
    let (mut files, mut folders) = (Vec::new(), VecDeque::from([folder.to_owned()]));
    // Links can form a cycle.
    let mut visited = BTreeSet::from([folder.canonicalize()?]);
    let left_out = |path: &Path, why: &str| error(&format!("{}: left out: {why}", path.display()));
    while let Some(next) = folders.pop_front() {
        let paths = match entries_in(&next) {
            Err(why) if next != folder => {
                left_out(&next, &format!("it cannot be read: {why}"));
                continue;
            }
            paths => paths?,
        };
        for path in paths {
            if path.is_dir() {
                let is_new =
                    !name_of(&path).starts_with('.') && visited.insert(path.canonicalize()?);
                folders.extend(is_new.then_some(path));
            } else if path.is_file() && is_scenario(&path) {
                if next == folder || text_in(&path).is_ok_and(|it| is_known(&Heading::of(&it))) {
                    files.push(path);
                } else {
                    left_out(&path, "it is not a scenario of this program's models");
                }
            }
        }
    }
    Ok(files)
}

/// Whether a file has the name of a scenario file.
fn is_scenario(file: &Path) -> bool {
    let name = file.to_string_lossy().to_lowercase();
    [".json", ".json.gz"].iter().any(|end| name.ends_with(end))
}
