//! A night in the folder of an earlier one. A script replaces `cargo fuzz`.

#![cfg(unix)]

use crate::support::command::{Folder, Printed};
use std::fs;
use std::os::unix::fs::PermissionsExt;

/// One target always crashes on the same input, so its artifact always has the same name.
const CARGO: &str = r#"#!/bin/sh
echo 'stat::number_of_executed_units: 5' >&2
for argument in "$@"; do case "$argument" in -artifact_prefix=*differential/)
  folder=${argument#*=}; echo bytes > "${folder}crash-1"
  echo "thread panicked at x.rs: they differ" >&2
  echo "artifact_prefix='$folder'; Test unit written to ${folder}crash-1" >&2; exit 77;;
esac; done
"#;

#[test]
fn an_input_that_crashes_again_is_a_finding_again() {
    let folder = Folder::new();
    for name in ["bin", "fuzz", "corpus/regressions", "corpus/isr_ops"] {
        fs::create_dir_all(folder.path(name)).unwrap();
    }
    folder.write("fuzz/Cargo.toml", "");
    let cargo = folder.write("bin/cargo", CARGO);
    fs::set_permissions(cargo, fs::Permissions::from_mode(0o755)).unwrap();
    let path = format!("{}:/usr/bin:/bin", folder.path("bin").display());
    for night in 1..=2 {
        let mut nightly = folder.command("nightly --out out --for 1ms --seed 1 --shard 2/2");
        let text = nightly.env("PATH", &path).assert().code(1).text();
        assert!(text.contains("fuzz-differential-x.rs"), "night {night}: {text}");
    }
}
