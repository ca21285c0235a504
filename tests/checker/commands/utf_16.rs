//! Windows PowerShell saves the output of a command as UTF-16. Each kind of input gives the same result in it.

use crate::support::command::{Folder, Printed, command};
use crate::support::files::{project, regression};
use highwater_base::input;

/// Runs `line` on the file `input`, with this text in UTF-8 and in both byte orders of UTF-16.
fn assert_same(line: &str, code: i32, text: &str) {
    let run = |bytes: &[u8]| {
        let folder = Folder::new();
        folder.write("input", bytes);
        folder.run(line, code).text()
    };
    let expected = run(text.as_bytes());
    let from_windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    for order in [u16::to_le_bytes, u16::to_be_bytes] {
        let bytes: Vec<_> = from_windows.encode_utf16().flat_map(order).collect();
        assert_eq!(run(&bytes), expected, "{line}");
    }
}

#[test]
fn files_of_every_kind_have_the_same_result() {
    for (line, code, file) in [
        ("replay input", 0, "regressions/hardened-without-epoch-check.json"),
        ("validate history input --model register", 1, "histories/stale-read.edn"),
        ("risk input --failures 1", 0, "described/topics.txt"),
    ] {
        assert_same(line, code, &input::read(&project("corpus").join(file)).unwrap());
    }
    let golden = input::read(&project("corpus/reference/minidist-isr.jsonl.gz")).unwrap();
    assert_same("conform input", 0, golden.lines().next().unwrap());
}

#[test]
fn saved_output_of_commands_has_the_same_result() {
    let folder = Folder::new();
    let mut replay = command();
    replay.arg("replay").arg(regression("hardened-without-epoch-check.json"));
    replay.arg("--trace-out").arg(folder.path("trace")).assert().code(0);
    assert_same("validate trace input", 1, &folder.read("trace"));
    assert_same("report merge input", 1, &folder.run("search --sequences 500 --json", 1).text());
}
