//! The folder of a run's files. It lists them, so that the next run removes these, and nothing that a user has added
//! or changed. The files of commands stay: a reassignment needs its plan until it is verified or cancelled.

use highwater_base::files::{files_in, name_of, replace, save_beside};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fs, io};
use xxhash_rust::xxh3::xxh3_64;

const LIST: &str = ".written";

pub(super) struct Folder<'p> {
    path: &'p Path,
    list: String,
}

fn line(file: &Path, content: &[u8]) -> String {
    format!("{:016x} {}\n", xxh3_64(content), name_of(file))
}

impl<'p> Folder<'p> {
    pub(super) fn emptied(path: &'p Path) -> io::Result<Self> {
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
            fs::remove_file(path.join(LIST))?;
        }
        Ok(Self { path, list: String::new() })
    }

    pub(super) fn add_scenario(&mut self, stem: &str, content: &str) -> io::Result<PathBuf> {
        let file = save_beside(self.path, stem, ".json", content.as_bytes())?;
        self.list += &line(&file, content.as_bytes());
        Ok(file)
    }

    pub(super) fn keep(&self, file: &Path, content: &str) -> io::Result<()> {
        fs::create_dir_all(self.path)?;
        replace(file, content.as_bytes())
    }

    pub(super) fn close(self) -> io::Result<()> {
        if self.list.is_empty() {
            Ok(())
        } else {
            replace(&self.path.join(LIST), self.list.as_bytes())
        }
    }
}
