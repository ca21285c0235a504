//! Files and folders for tests.

use std::path::{Path, PathBuf};
use tempfile::TempDir;

/// A temporary copy of a folder without subfolders.
pub fn copy_of(folder: &Path) -> TempDir {
    let copy = tempfile::tempdir().unwrap();
    copy_into(folder, copy.path());
    copy
}

fn copy_into(folder: &Path, copy: &Path) {
    std::fs::create_dir_all(copy).unwrap();
    for file in std::fs::read_dir(folder).unwrap().map(|file| file.unwrap()) {
        let (from, to) = (file.path(), copy.join(file.file_name()));
        if from.is_dir() {
            copy_into(&from, &to);
        } else {
            std::fs::copy(from, to).unwrap();
        }
    }
}

/// The scenario files of `corpus/regressions`, sorted.
pub fn regressions() -> Vec<PathBuf> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("corpus/regressions");
    let mut files: Vec<_> =
        std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
    files.retain(|file| file.extension().is_some_and(|extension| extension == "json"));
    files.sort();
    files
}
