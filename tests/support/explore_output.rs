//! The output and files of an exploration, for comparison with those of another.

use crate::command::{executable, limited};
use crate::example;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Output;

/// Explorations of every protocol and of some examples, some with violations.
pub fn all_protocols() -> Vec<(PathBuf, &'static str)> {
    let highwater = || executable();
    let example = example::program;
    vec![
        (highwater(), "--model wal --max-states 4000"),
        (highwater(), "--model raft --max-states 4000"),
        (highwater(), "--model async --max-states 4000"),
        (highwater(), "--model async --variant hardened --max-states 4000"),
        (highwater(), "--model kraft:3.5 --max-states 8000"),
        (highwater(), "--model kraft:kip-966 --fencings 1 --max-states 8000"),
        (highwater(), "--model kip:320 --symmetry --max-states 8000"),
        (highwater(), "--no-second-phase --keep-going --max-states 4000"),
        (highwater(), "--model kip:101 --max-leader-epoch 2"),
        (example("lamport_mutex"), "--max-depth 15"),
        (example("paxos_commit"), "--max-states 8000"),
        (example("kv_store"), "--max-states 60000"),
    ]
}

/// The output of `explore` without time and memory, and the files that it writes.
pub fn printed(program: &Path, arguments: &str) -> (Value, BTreeMap<PathBuf, Vec<u8>>) {
    let folder = tempfile::tempdir().unwrap();
    let mut command = limited(program);
    command.current_dir(folder.path()).arg("explore").args(arguments.split(' ')).arg("--json");
    said(&command.output().unwrap(), folder.path(), arguments)
}

/// The same for a command that has ended, and ran in this folder.
pub fn said(
    output: &Output,
    folder: &Path,
    arguments: &str,
) -> (Value, BTreeMap<PathBuf, Vec<u8>>) {
    let mut json: Value = serde_json::from_slice(&output.stdout)
        .unwrap_or_else(|_| panic!("{arguments}: {}", String::from_utf8_lossy(&output.stderr)));
    json["timing"].take();
    let files = std::fs::read_dir(folder.join("findings")).into_iter().flatten();
    let files = files.map(|file| file.unwrap().path());
    let read = |file: PathBuf| (file.file_name().unwrap().into(), std::fs::read(file).unwrap());
    (json, files.map(read).collect())
}
