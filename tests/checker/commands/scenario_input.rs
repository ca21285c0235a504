//! Scenario files are read as people and programs save them: plain or packed, marked or not, from a file or a pipe.

use crate::support::command::{Folder, command as highwater};
use crate::support::files::regression;
use predicates::prelude::*;
use predicates::str::{contains, starts_with};

const PLAIN: &str = r#"{"format": "highwater-scenario/2", "model": "isr",
"parameters": {"nodes": ["a", "b", "c"]}, "operations": [{"op": "tick"}]}"#;

/// [`PLAIN`], compressed by `gzip`.
const PACKED: &[u8] = b"\x1f\x8b\x08\x00\x00\x00\x00\x00\x02\x03\x1d\x8c\x31\x0e\xc2\x30\x0c\x45\x77\x4e\x51\xfd\xb9\
\x15\x12\x23\x57\x41\x1d\x4c\x70\xa9\x45\x13\x57\x4e\x24\x86\x28\x77\xc7\x66\xb1\xfd\xff\x7b\x72\xc7\xa6\x96\xa9\xe1\
\x3e\x61\x97\xf7\xfe\xa5\xc6\xb6\xd4\xc4\x85\x4c\xf4\x7a\xc3\x3c\x21\xeb\x8b\x8f\x10\xa4\x1a\xe6\x0b\x4e\x32\xca\xec\
\x5e\xf5\xb2\xa3\x38\x8e\xeb\x01\x0a\xfb\x19\x23\x61\x1d\xbe\xf4\x64\xa3\x26\x5a\xfe\xbc\x7b\x8e\x37\x4d\xd2\x07\x63\
\x1d\x3f\x64\x73\x46\xfc\x7c\x00\x00\x00";

/// [`PLAIN`] in each of its wrappings.
fn wrappings() -> [Vec<u8>; 4] {
    let marked = format!("\u{feff}{PLAIN}");
    let from_windows = PLAIN.replace('\n', "\r\n");
    [PLAIN.into(), marked.into(), from_windows.into(), PACKED.into()]
}

#[test]
fn replay_reads_every_encoding_of_a_scenario() {
    let folder = Folder::new();
    for bytes in wrappings() {
        let file = folder.write("saved", &bytes);
        let is_shown =
            || contains("\n     1 tick\n").and(contains("clean: no invariant is violated"));
        highwater().arg("replay").arg(&file).assert().code(0).stdout(is_shown());
        let shown = highwater().args(["replay", "-"]).write_stdin(bytes).assert().code(0);
        shown.stdout(starts_with("standard input\n").and(is_shown()));
    }
}

#[test]
fn a_trace_is_written_of_standard_input_too() {
    let folder = Folder::new();
    folder.command("replay - --trace-out run.jsonl").write_stdin(PACKED).assert().code(0);
    assert!(folder.read("run.jsonl").contains(r#"{"event":"step""#));
}

#[test]
fn shrink_reads_standard_input() {
    let folder = Folder::new();
    let file = regression("published-acked-durability-acked-not-in-history.json");
    let shrunk = folder.command("shrink -").write_stdin(std::fs::read(file).unwrap()).assert();
    shrunk.code(0).stdout(contains("VIOLATED acked-durability"));
    let clean = highwater().args(["shrink", "-"]).write_stdin(PLAIN).assert().code(2);
    clean.stderr(contains("standard input: nothing to shrink"));
}

#[test]
fn a_converted_file_stays_compressed() {
    let folder = Folder::new();
    let file = folder.write("old.json.gz", PACKED);
    highwater().args(["corpus", "convert"]).arg(&file).assert().code(0);
    let converted = std::fs::read(&file).unwrap();
    assert!(converted.starts_with(&PACKED[..3]) && converted != PACKED);
    highwater().arg("replay").arg(&file).assert().code(0);
    let printed = highwater().args(["corpus", "convert", "-"]).write_stdin(PACKED).assert().code(0);
    printed.stdout(starts_with("{\n  \"format\": \"highwater-scenario/2\",\n"));
    let several = highwater().args(["corpus", "convert", "-"]).arg(&file).assert().code(2);
    several.stderr(contains("standard input is converted alone"));
}
