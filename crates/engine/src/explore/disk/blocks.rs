//! An append-only file of blocks. The caller keeps the position and checksum of each block, so damaged, exchanged or
//! foreign data are always detected.

use crate::explore::checkpoint::{CheckpointError, Result};
use highwater_base::files::sync_name;
use serde::{Deserialize, Serialize};
use std::fs::{File, OpenOptions, TryLockError};
use std::io::{Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// Position, length and checksum of a block.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(in crate::explore) struct Block {
    start: u64,
    length: u64,
    checksum: u64,
}

impl Block {
    /// The position of the next block.
    pub(in crate::explore) const fn end(self) -> u64 {
        self.start.saturating_add(self.length)
    }
}

/// An open file of blocks.
#[derive(Debug)]
pub(super) struct BlockFile {
    path: PathBuf,
    file: File,
    /// The position of the next block.
    end: u64,
    /// Start value of checksums, derived from the exploration and the name of the file.
    seed: u64,
}

impl BlockFile {
    /// Creates an empty file whose name survives a power failure. An existing one is emptied.
    pub(super) fn create(path: PathBuf, digest: u64) -> Result<Self> {
        let mut options = OpenOptions::new();
        let file = options.read(true).write(true).create(true).truncate(false).open(&path);
        let file = file.and_then(|file| sync_name(&path).map(|()| file));
        let file = file.map_err(|error| CheckpointError::write_failed(&path, &error))?;
        let file = Self { seed: seed(&path, digest), path, file, end: 0 };
        file.claim()?;
        file.cut()?;
        Ok(file)
    }

    /// Opens a file whose last valid block is `last`; incomplete data after it are cut off.
    pub(super) fn open(path: PathBuf, digest: u64, last: Block) -> Result<Self> {
        let file = OpenOptions::new().read(true).write(true).open(&path);
        let file = file.map_err(|error| CheckpointError::read_failed(&path, &error))?;
        let end = last.end();
        let file = Self { seed: seed(&path, digest), path, file, end };
        file.claim()?;
        let length = file.file.metadata().map_err(|error| file.read_failed(&error))?.len();
        if length < end {
            return Err(file.damaged());
        }
        file.cut()?;
        Ok(file)
    }

    /// Locks the file against other explorations.
    fn claim(&self) -> Result<()> {
        match self.file.try_lock() {
            Err(TryLockError::WouldBlock) => Err(CheckpointError::new(
                &self.path,
                "in use by a running exploration; wait until it ends, or give another folder",
            )),
            // Some file systems have no locks.
            Ok(()) | Err(TryLockError::Error(_)) => Ok(()),
        }
    }

    fn cut(&self) -> Result<()> {
        let cut = self.file.set_len(self.end);
        cut.map_err(|error| CheckpointError::write_failed(&self.path, &error))
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// Bytes of all blocks.
    pub(super) const fn bytes(&self) -> u64 {
        self.end
    }

    pub(super) fn append(&mut self, content: &[u8]) -> Result<Block> {
        let written = (&self.file)
            .seek(SeekFrom::Start(self.end))
            .and_then(|_| (&self.file).write_all(content));
        written.map_err(|error| CheckpointError::write_failed(&self.path, &error))?;
        let (start, length) = (self.end, content.len() as u64);
        self.end += length;
        Ok(Block { start, length, checksum: xxh3_64_with_seed(content, self.seed) })
    }

    /// Reads a block into `content`.
    pub(super) fn read(&self, block: Block, content: &mut Vec<u8>) -> Result<()> {
        if block.start.checked_add(block.length).is_none_or(|end| end > self.end) {
            return Err(self.damaged());
        }
        content.resize(block.length as usize, 0);
        read_exact_at(&self.file, content, block.start)
            .map_err(|error| self.read_failed(&error))?;
        if xxh3_64_with_seed(content, self.seed) == block.checksum {
            Ok(())
        } else {
            Err(self.damaged())
        }
    }

    /// Waits until the data survive a power failure.
    pub(super) fn sync(&self) -> Result<()> {
        self.file.sync_data().map_err(|error| CheckpointError::write_failed(&self.path, &error))
    }

    pub(super) fn damaged(&self) -> CheckpointError {
        CheckpointError::damaged(&self.path)
    }

    fn read_failed(&self, error: &std::io::Error) -> CheckpointError {
        CheckpointError::read_failed(&self.path, error)
    }
}

impl Drop for BlockFile {
    /// Closing the file is not enough: a child process that another thread is starting has a copy of the descriptor,
    /// which would keep the lock.
    fn drop(&mut self) {
        let _ = self.file.unlock();
    }
}

fn seed(path: &Path, digest: u64) -> u64 {
    xxh3_64_with_seed(highwater_base::files::name_of(path).as_bytes(), digest)
}

/// Reads without the shared position of the file, so that threads do not interfere.
#[cfg(unix)]
fn read_exact_at(file: &File, content: &mut [u8], start: u64) -> std::io::Result<()> {
    std::os::unix::fs::FileExt::read_exact_at(file, content, start)
}

#[cfg(windows)]
fn read_exact_at(file: &File, mut content: &mut [u8], mut start: u64) -> std::io::Result<()> {
    while !content.is_empty() {
        let read = std::os::windows::fs::FileExt::seek_read(file, content, start)?;
        if read == 0 {
            return Err(std::io::ErrorKind::UnexpectedEof.into());
        }
        content = &mut content[read..];
        start += read as u64;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lock_ends_with_its_owner_despite_inherited_descriptors() {
        let folder = tempfile::tempdir().unwrap();
        let create = || BlockFile::create(folder.path().join("one"), 5);
        let owner = create().unwrap();
        let _inherited = owner.file.try_clone().unwrap();
        // Twice, because a refused attempt must not release the lock.
        for _ in 0..2 {
            assert!(create().unwrap_err().to_string().contains("in use"));
        }
        drop(owner);
        create().unwrap();
    }

    #[test]
    fn damaged_blocks_are_detected() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("one");
        let mut file = BlockFile::create(path.clone(), 5).unwrap();
        let blocks = [&b"some"[..], b"", b"more"].map(|content| file.append(content).unwrap());
        let read = |file: &BlockFile, block| {
            let mut content = Vec::new();
            file.read(block, &mut content).map(|()| content).map_err(|error| error.to_string())
        };
        assert_eq!(read(&file, blocks[2]), Ok(b"more".to_vec()));
        drop(file);
        // Data after the last valid block are cut off.
        let mut file = BlockFile::open(path.clone(), 5, blocks[0]).unwrap();
        assert_eq!((file.bytes(), std::fs::metadata(&path).unwrap().len()), (4, 4));
        assert!(read(&file, blocks[2]).unwrap_err().contains("damaged"));
        file.append(b"MORE").unwrap();
        assert!(read(&file, blocks[2]).unwrap_err().contains("damaged"));
        assert_eq!(read(&file, blocks[0]), Ok(b"some".to_vec()));
        drop(file);
        // A file of another exploration, one of another name, and one that is too short.
        let other = BlockFile::open(path.clone(), 6, blocks[0]).unwrap();
        assert!(read(&other, blocks[0]).unwrap_err().contains("damaged"));
        drop(other);
        let renamed = folder.path().join("two");
        std::fs::rename(path, &renamed).unwrap();
        let other = BlockFile::open(renamed.clone(), 5, blocks[0]).unwrap();
        assert!(read(&other, blocks[0]).unwrap_err().contains("two: damaged"));
        drop(other);
        assert!(BlockFile::open(renamed, 5, blocks[2]).is_err());
    }
}
