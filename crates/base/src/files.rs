//! Lists files in a fixed order, and saves files safely: each is written under a temporary name, then renamed, and
//! never replaces other content by accident.

use crate::sort;
use std::fs::File;
use std::io::{BufReader, ErrorKind, Result, Write};
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use tempfile::NamedTempFile;
use xxhash_rust::xxh3::Xxh3;

/// The files of a folder, sorted by name.
///
/// # Errors
/// The folder cannot be read.
pub fn files_in(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut files = entries_in(folder)?;
    files.retain(|file| file.is_file());
    Ok(files)
}

/// The files and subfolders of a folder, sorted by name.
///
/// # Errors
/// The folder cannot be read.
pub fn entries_in(folder: &Path) -> Result<Vec<PathBuf>> {
    let paths = std::fs::read_dir(folder)?.map(|entry| entry.map(|entry| entry.path()));
    let mut paths = paths.collect::<Result<Vec<_>>>()?;
    sort::ascending(&mut paths);
    Ok(paths)
}

/// The name of a file, without its folder.
pub fn name_of(file: &Path) -> std::borrow::Cow<'_, str> {
    file.file_name().unwrap_or_default().to_string_lossy()
}

/// Writes `content` to the file `stem` + `extension` in `folder`, or to `stem-2`, `stem-3` and so on if the name is
/// taken by other content. `extension` includes its dot, or is empty.
///
/// # Errors
/// If the folder cannot be created or written.
pub fn save_beside(folder: &Path, stem: &str, extension: &str, content: &[u8]) -> Result<PathBuf> {
    std::fs::create_dir_all(folder)?;
    let mut number = 1_u32;
    loop {
        let suffix = if number == 1 { String::new() } else { format!("-{number}") };
        let file = folder.join(format!("{stem}{suffix}{extension}"));
        // Skip names of folders and dangling links.
        if file.symlink_metadata().is_ok() && !file.is_file() {
            number += 1;
            continue;
        }
        match std::fs::read(&file) {
            Ok(there) if there == content => return Ok(file),
            Ok(_) => number += 1,
            Err(error) if error.kind() == ErrorKind::NotFound => {
                match beside(folder, content)?.persist_noclobber(&file) {
                    Ok(_) => return Ok(file),
                    // Another process created the file first: compare its content.
                    Err(error) if error.error.kind() == ErrorKind::AlreadyExists => {}
                    Err(error) => return Err(error.error),
                }
            }
            Err(error) => return Err(error),
        }
    }
}

/// Replaces `file` atomically: readers see either the old or the new content. For a path that may hold a file of the
/// user's, see [`own_files`](crate::own_files).
///
/// # Errors
/// If the folder cannot be created or written.
pub fn replace(file: &Path, content: &[u8]) -> Result<()> {
    let folder = file.parent().unwrap_or(Path::new("."));
    std::fs::create_dir_all(folder)?;
    beside(folder, content)?.persist(file).map_err(|error| error.error)?;
    Ok(())
}

/// Like [`replace`], and waits until the file survives a power failure under its name. It is written as
/// `FILE.highwater.tmp` first, so a killed process leaves at most one such file.
///
/// # Errors
/// If the file cannot be written, or its folder is missing.
pub fn replace_durably(file: &Path, content: &[u8]) -> Result<()> {
    let temporary = file.with_file_name(format!("{}.highwater.tmp", name_of(file)));
    let mut written = File::create(&temporary)?;
    written.write_all(content)?;
    written.sync_data()?;
    std::fs::rename(temporary, file)?;
    sync_name(file)
}

/// Waits until the creation, renaming or removal of `file` survives a power failure.
///
/// # Errors
/// If its folder cannot be synced.
pub fn sync_name(file: &Path) -> Result<()> {
    // Windows cannot open a folder as a file.
    if cfg!(windows) {
        return Ok(());
    }
    let folder = file.parent().filter(|folder| !folder.as_os_str().is_empty());
    match File::open(folder.unwrap_or(Path::new(".")))?.sync_all() {
        // Some file systems cannot sync folders.
        Err(error) if [ErrorKind::InvalidInput, ErrorKind::Unsupported].contains(&error.kind()) => {
            Ok(())
        }
        synced => synced,
    }
}

/// Creates a folder if it is missing, and waits until its path survives a power failure.
///
/// # Errors
/// If it cannot be created or synced.
pub fn create_folder_durably(folder: &Path) -> Result<()> {
    std::fs::create_dir_all(folder)?;
    // Any ancestor may have been created a moment ago, except those that this process may not write.
    let foreign = [ErrorKind::PermissionDenied, ErrorKind::ReadOnlyFilesystem];
    for ancestor in folder.ancestors().filter(|ancestor| ancestor.file_name().is_some()) {
        match sync_name(ancestor) {
            Err(error) if !foreign.contains(&error.kind()) => return Err(error),
            _ => {}
        }
    }
    Ok(())
}

/// Files that get their final names only after all of them were written.
#[derive(Debug, Default)]
pub struct Together(Vec<(NamedTempFile, PathBuf)>);

impl Together {
    /// Writes `content` to a temporary file beside `file`.
    ///
    /// # Errors
    /// If the folder cannot be created or written.
    pub fn add(&mut self, file: PathBuf, content: &[u8]) -> Result<()> {
        let folder = file.parent().unwrap_or(Path::new("."));
        std::fs::create_dir_all(folder)?;
        let beside = beside(folder, content)?;
        self.0.push((beside, file));
        Ok(())
    }

    /// Renames all temporary files to their final names. Returns the files, in order.
    ///
    /// # Errors
    /// The file that cannot be renamed, with the reason.
    pub fn put(self) -> std::result::Result<Vec<PathBuf>, (PathBuf, std::io::Error)> {
        let put = |(beside, file): (NamedTempFile, PathBuf)| match beside.persist(&file) {
            Ok(_) => Ok(file),
            Err(error) => Err((file, error.error)),
        };
        self.0.into_iter().map(put).collect()
    }
}

/// Writes `content` to a temporary file in `folder`.
fn beside(folder: &Path, content: &[u8]) -> Result<NamedTempFile> {
    let mut builder = tempfile::Builder::new();
    builder.prefix(".highwater-").suffix(".tmp");
    // Errors of `tempfile` would name the temporary file, which is different each time.
    let mut file = builder.make_in(folder, |path| File::create_new(path))?;
    file.as_file_mut().write_all(content)?;
    Ok(file)
}

/// A digest of the running program's file; empty if it cannot be read.
pub fn program_digest() -> String {
    static DIGEST: LazyLock<String> = LazyLock::new(|| {
        let read = || {
            let mut program = BufReader::new(File::open(std::env::current_exe()?)?);
            let mut digest = Xxh3::new();
            std::io::copy(&mut program, &mut digest)?;
            Ok::<_, std::io::Error>(format!("{:016x}", digest.digest()))
        };
        read().unwrap_or_default()
    });
    DIGEST.clone()
}
