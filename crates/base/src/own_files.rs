//! The rule for paths that users choose: Highwater replaces or removes only files that it has written.
//!
//! A command calls [`FileKind::require_place`] before its work begins. Files whose names we choose need no rule, because
//! [`save_beside`](crate::files::save_beside) takes a free name.

use crate::files::replace;
use std::fs::File;
use std::io::{ErrorKind, Read};
use std::path::Path;

/// Number of bytes by which a file is recognized. A foreign file may be very large.
const BEGINNING_BYTES: u64 = 1 << 16;

/// A kind of file that Highwater writes. One kind never replaces another.
#[derive(Clone, Copy, Debug)]
pub struct FileKind {
    /// Its name in errors, as in `a page`.
    pub name: &'static str,
    /// Whether Highwater has written a file with this beginning.
    pub is_own: fn(&str) -> bool,
}

/// What is at a path.
#[derive(PartialEq, Eq)]
enum Occupant {
    /// Nothing, or an empty file, as `mktemp` makes it.
    Nothing,
    Own,
    Foreign,
}

impl FileKind {
    fn occupant(self, file: &Path) -> std::io::Result<Occupant> {
        match file.symlink_metadata() {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Occupant::Nothing),
            Err(error) => return Err(error),
            // Highwater makes no links, and reading a pipe could block.
            Ok(metadata) if !metadata.is_file() => return Ok(Occupant::Foreign),
            Ok(_) => {}
        }
        let mut beginning = Vec::new();
        File::open(file)?.take(BEGINNING_BYTES).read_to_end(&mut beginning)?;
        Ok(match &*String::from_utf8_lossy(&beginning) {
            "" => Occupant::Nothing,
            beginning if (self.is_own)(beginning) => Occupant::Own,
            _ => Occupant::Foreign,
        })
    }

    /// Makes sure that writing to `file` destroys nothing of the user's.
    ///
    /// # Errors
    /// Names the file, the reason and the remedy.
    pub fn require_place(self, file: &Path) -> Result<(), String> {
        match self.occupant(file).map_err(|error| cannot_write(file, &error))? {
            Occupant::Nothing | Occupant::Own => Ok(()),
            Occupant::Foreign => Err(format!(
                "{}: exists and is not {} that Highwater may replace; move it, or choose another place",
                file.display(),
                self.name
            )),
        }
    }

    /// Writes `file` atomically.
    ///
    /// # Errors
    /// As [`FileKind::require_place`], or if it cannot be written.
    pub fn write(self, file: &Path, content: &str) -> Result<(), String> {
        self.require_place(file)?;
        replace(file, content.as_bytes()).map_err(|error| cannot_write(file, &error))
    }

    /// Removes `file` if Highwater has written it.
    ///
    /// # Errors
    /// Names the file and the reason.
    pub fn remove(self, file: &Path) -> Result<(), String> {
        let removed = self.occupant(file).and_then(|occupant| match occupant {
            Occupant::Own => std::fs::remove_file(file),
            Occupant::Nothing | Occupant::Foreign => Ok(()),
        });
        removed.map_err(|error| format!("{}: cannot be removed: {error}", file.display()))
    }
}

/// Whether JSON begins with a `format` of this family, such as `highwater-nightly`, however it is indented.
pub fn has_format(beginning: &str, family: &str) -> bool {
    let compact: String = beginning.split_whitespace().collect();
    compact.starts_with(&format!("{{\"format\":\"{family}/"))
}

/// The error for a file or folder that cannot be written.
pub fn cannot_write(path: &Path, error: &dyn std::fmt::Display) -> String {
    format!("{}: cannot be written: {error}", path.display())
}

#[cfg(all(test, unix))]
mod tests {
    use super::FileKind;
    use std::fs;

    const NOTE: FileKind = FileKind { name: "a note", is_own: |it| it.starts_with("ours") };

    #[test]
    fn only_own_files_are_replaced_and_removed() {
        let folder = tempfile::tempdir().unwrap();
        let [new, empty, foreign, link, dangling] =
            ["new", "empty", "foreign", "link", "dangling"].map(|it| folder.path().join(it));
        fs::write(&empty, "").unwrap();
        fs::write(&foreign, "not ours").unwrap();
        std::os::unix::fs::symlink(&new, &link).unwrap();
        std::os::unix::fs::symlink("nowhere", &dangling).unwrap();
        NOTE.remove(&empty).unwrap();
        assert!(empty.exists());
        for (file, content) in [(&new, "ours"), (&new, "ours again"), (&empty, "ours")] {
            NOTE.write(file, content).unwrap();
            assert_eq!(fs::read_to_string(file).unwrap(), content);
        }
        for path in [&*foreign, &link, &dangling, folder.path()] {
            assert!(NOTE.write(path, "ours").unwrap_err().contains("exists and is not a note"));
            NOTE.remove(path).unwrap();
        }
        assert!(link.is_symlink() && dangling.is_symlink());
        assert_eq!(fs::read_to_string(foreign).unwrap(), "not ours");
        NOTE.remove(&new).unwrap();
        assert!(!new.exists());
    }
}
