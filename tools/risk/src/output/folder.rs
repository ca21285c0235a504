//! The folder of a run's files. It lists them, so that the next run removes these, and nothing that a user has added
//! or changed. The files of commands stay: a reassignment needs its plan until it is verified or cancelled.

use highwater_base::files::{files_in, name_of, save_beside};
use highwater_base::own_files::FileKind;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fs, io};
use xxhash_rust::xxh3::xxh3_64;

const LIST: &str = ".written";

/// Its lines begin with a digest.
const LIST_FILE: FileKind = FileKind {
    name: "a list of files",
    is_own: |it| {
        it.split_once(' ').is_some_and(|(digest, _)| {
            digest.len() == 16 && u64::from_str_radix(digest, 16).is_ok()
        })
    },
};

/// Its name is a digest of its content, so other content is an edit of the user's.
const COMMAND_FILE: FileKind = FileKind { name: "a file", is_own: |_| false };

pub(super) struct Folder<'p> {
    path: &'p Path,
    list: String,
}

fn line(file: &Path, content: &[u8]) -> String {
    format!("{:016x} {}\n", xxh3_64(content), name_of(file))
}

impl<'p> Folder<'p> {
    pub(super) fn emptied(path: &'p Path) -> io::Result<Self> {
        LIST_FILE.require_place(&path.join(LIST)).map_err(io::Error::other)?;
        if let Ok(list) = fs::read_to_string(path.join(LIST)) {
            // Earlier releases list the files of commands too.
            let is_scenario =
                |name: &&str| Path::new(name).extension().is_some_and(|it| it == "json");
            let lines: BTreeSet<_> = list.split_inclusive('\n').collect();
            let names: BTreeSet<_> = list
                .lines()
                .filter_map(|it| Some(it.split_once(' ')?.1))
                .filter(is_scenario)
                .collect();
            for file in files_in(path)?.iter().filter(|file| names.contains(&*name_of(file))) {
                if lines.contains(&*line(file, &fs::read(file)?)) {
                    fs::remove_file(file)?;
                }
            }
            LIST_FILE.remove(&path.join(LIST)).map_err(io::Error::other)?;
        }
        Ok(Self { path, list: String::new() })
    }

    pub(super) fn add_scenario(&mut self, stem: &str, content: &str) -> io::Result<PathBuf> {
        let file = save_beside(self.path, stem, ".json", content.as_bytes())?;
        self.list += &line(&file, content.as_bytes());
        Ok(file)
    }

    pub(super) fn keep(file: &Path, content: &str) -> io::Result<()> {
        if fs::read(file).is_ok_and(|there| there == content.as_bytes()) {
            return Ok(());
        }
        COMMAND_FILE.write(file, content).map_err(io::Error::other)
    }

    pub(super) fn close(self) -> io::Result<()> {
        if self.list.is_empty() {
            Ok(())
        } else {
            LIST_FILE.write(&self.path.join(LIST), &self.list).map_err(io::Error::other)
        }
    }
}
