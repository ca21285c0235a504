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

/// A path in the repository.
pub fn project(path: impl AsRef<Path>) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).unwrap().join(path)
}

/// The entries of a folder, sorted.
pub fn files(folder: impl AsRef<Path>) -> Vec<PathBuf> {
    let mut files: Vec<_> =
        std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
    files.sort();
    files
}

/// A file of `corpus/regressions`.
pub fn regression(name: &str) -> PathBuf {
    project("corpus/regressions").join(name)
}

/// The scenario files of `corpus/regressions`, sorted.
pub fn regressions() -> Vec<PathBuf> {
    let mut files = files(project("corpus/regressions"));
    files.retain(|file| file.extension().is_some_and(|extension| extension == "json"));
    files
}

/// Those of the model `isr`. Fuzz inputs can only express these.
pub fn isr_regressions() -> Vec<PathBuf> {
    let is_of_isr = |file: &PathBuf| {
        let name = file.file_name().unwrap().to_string_lossy();
        ["hardened-", "published-"].iter().any(|isr| name.starts_with(isr))
    };
    regressions().into_iter().filter(is_of_isr).collect()
}

/// The number of operations in a scenario file.
pub fn operations(file: &Path) -> usize {
    let json: serde_json::Value = serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
    json["operations"].as_array().unwrap().len()
}

/// Compares with a committed file, or writes it if `HIGHWATER_UPDATE` says so.
pub fn same_as_file(path: &str, content: &str) {
    if std::env::var_os("HIGHWATER_UPDATE").is_some() {
        std::fs::write(project(path), content).unwrap();
    }
    let there = std::fs::read_to_string(project(path)).unwrap_or_default();
    assert!(
        there == content,
        "{path} is out of date: run this test with HIGHWATER_UPDATE=1, to write:\n{content}"
    );
}
