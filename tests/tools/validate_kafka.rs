//! The command `validate kafka`: exit codes and refusals. Its findings are tested in
//! `tools/data-folders/tests/folders`.

use crate::support::files::project;
use assert_cmd::Command;
use predicates::str::contains;
use std::fs;
use std::path::PathBuf;
use tempfile::TempDir;

fn corpus(broker: u32) -> PathBuf {
    project(format!("corpus/brokers/{broker}"))
}

fn command(folders: &[PathBuf]) -> Command {
    let mut command = crate::support::command::command();
    command.args(["validate", "kafka"]).args(folders);
    command
}

/// A broker with the same log as broker 2 of the corpus.
fn twin(meta: &str) -> (TempDir, PathBuf) {
    let place = TempDir::new().unwrap();
    let twin = place.path().join("twin");
    fs::create_dir_all(twin.join("orders-0")).unwrap();
    for file in ["orders-0/00000000000000000000.log", "replication-offset-checkpoint"] {
        fs::copy(corpus(2).join(file), twin.join(file)).unwrap();
    }
    fs::write(twin.join("meta.properties"), meta).unwrap();
    (place, twin)
}

#[test]
fn exit_codes_distinguish_the_verdicts() {
    let (_place, twin) = twin("node.id=4\ncluster.id=sample\n");
    command(&[corpus(2), twin]).assert().code(0);
    command(&[corpus(2)]).assert().code(3);
    let violated = command(&[corpus(2), corpus(3)]).assert().code(1);
    violated.stdout(contains("VIOLATED committed-batch-agreement: "));
}

fn says(command: &mut Command, words: &str) {
    command.assert().code(2).stderr(contains(words));
}

#[test]
fn folders_of_different_clusters_are_refused() {
    let (_place, same) = twin("node.id=2\ncluster.id=sample\n");
    says(&mut command(&[corpus(2), same]), "twin: belongs to node 2, as does ");
    let (_place, foreign) = twin("node.id=4\ncluster.id=another\n");
    says(&mut command(&[corpus(2), foreign]), "twin: belongs to cluster another, but ");
}

#[test]
fn other_folders_are_refused_with_a_reason() {
    let (place, twin) = twin("node.id=4\ncluster.id=sample\n");
    let empty = place.path().join("empty");
    fs::create_dir(&empty).unwrap();
    says(&mut command(&[empty]), "empty: not a broker's data folder");
    says(&mut command(&["/nowhere".into()]), "/nowhere: ");
    says(command(&[corpus(2)]).args(["--topic", "payments"]), "no such partition");
    for (text, words) in [
        ("1\n0\n", "line 1: unknown version"),
        ("0\n2\norders 0 6\n", "line 2: 2 lines are declared"),
        ("0\n1\norders 6\n", "line 3: \"orders 6\" is not a valid topic, partition and offset"),
    ] {
        fs::write(twin.join("replication-offset-checkpoint"), text).unwrap();
        says(&mut command(std::slice::from_ref(&twin)), words);
    }
}
