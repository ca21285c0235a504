//! The programs of `examples/`.

use crate::command::built;
use std::fs;
use std::path::PathBuf;
use std::sync::{LazyLock, Mutex};

/// The program of an example, built from the current source: a link to the program of `tests/checker/own_models`.
pub fn program(name: &str) -> PathBuf {
    static LINKED: Mutex<Vec<PathBuf>> = Mutex::new(Vec::new());
    static PROGRAM: LazyLock<PathBuf> = LazyLock::new(|| built("user-program"));
    let profile = PROGRAM.parent().unwrap();
    let mut linked = LINKED.lock().unwrap();
    let link = profile.join("linked").join(name);
    if !linked.contains(&link) {
        // Renaming replaces an old link, even while another run of the tests uses it.
        let new = link.with_extension(std::process::id().to_string());
        fs::create_dir_all(profile.join("linked")).unwrap();
        fs::hard_link(&*PROGRAM, &new).unwrap();
        fs::rename(&new, &link).unwrap();
        // It stays if both are the same file.
        let _ = fs::remove_file(new);
        linked.push(link.clone());
    }
    link
}
