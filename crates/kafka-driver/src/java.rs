//! Finds the JDK of this machine.

use crate::Error;
use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};

/// The paths of `java` and `javac`.
#[derive(Debug)]
pub(crate) struct Jdk {
    pub java: PathBuf,
    pub javac: PathBuf,
}

/// Searches `JAVA_HOME`, then `PATH`.
pub(crate) fn find() -> Result<Jdk, Error> {
    find_in(std::env::var_os("JAVA_HOME").as_deref(), std::env::var_os("PATH").as_deref())
}

fn find_in(home: Option<&OsStr>, path: Option<&OsStr>) -> Result<Jdk, Error> {
    let home = home.filter(|home| !home.is_empty()).map(|home| Path::new(home).join("bin"));
    let folders = home.into_iter().chain(path.into_iter().flat_map(std::env::split_paths));
    let program = |folder: &Path, name: &str| {
        Some(folder.join(name).with_extension(std::env::consts::EXE_EXTENSION))
            .filter(|file| file.is_file())
    };
    let mut runtime = None;
    for folder in folders {
        let Some(java) = program(&folder, "java") else { continue };
        if let Some(javac) = program(&folder, "javac") {
            return Ok(Jdk { java, javac });
        }
        runtime.get_or_insert(java);
    }
    Err(runtime.map_or(Error::NoJava, |java| Error::OnlyRuntime { java }))
}

/// Formats a class path for `-cp`.
pub(crate) fn class_path<'p>(entries: impl Iterator<Item = &'p OsStr>) -> OsString {
    let separator = if cfg!(windows) { ";" } else { ":" };
    entries.collect::<Vec<_>>().join(OsStr::new(separator))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A folder with these files in `bin`.
    fn home(programs: &[&str]) -> tempfile::TempDir {
        let home = tempfile::tempdir().unwrap();
        std::fs::create_dir(home.path().join("bin")).unwrap();
        for program in programs {
            let program = Path::new(program).with_extension(std::env::consts::EXE_EXTENSION);
            std::fs::write(home.path().join("bin").join(program), "").unwrap();
        }
        home
    }

    #[test]
    fn java_home_comes_before_path() {
        let (one, other) = (home(&["java", "javac"]), home(&["java", "javac"]));
        let path = other.path().join("bin");
        let found = find_in(Some(one.path().as_os_str()), Some(path.as_os_str())).unwrap();
        assert!(found.java.starts_with(one.path()) && found.javac.starts_with(one.path()));
        assert!(find_in(None, Some(path.as_os_str())).unwrap().javac.starts_with(other.path()));
    }

    #[test]
    fn a_runtime_alone_is_not_enough() {
        let runtime = home(&["java"]);
        let error = find_in(Some(runtime.path().as_os_str()), None).unwrap_err();
        assert!(
            matches!(&error, Error::OnlyRuntime { java } if java.starts_with(runtime.path())),
            "{error}"
        );
        let whole = home(&["java", "javac"]);
        let path = whole.path().join("bin");
        assert!(find_in(Some(runtime.path().as_os_str()), Some(path.as_os_str())).is_ok());
    }

    #[test]
    fn no_java_is_an_error() {
        let empty = home(&[]);
        let error = find_in(None, Some(empty.path().as_os_str())).unwrap_err();
        assert!(matches!(error, Error::NoJava), "{error}");
    }
}
