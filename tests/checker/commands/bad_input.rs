//! Bad input gets exit code 2 and one clear error, which names the file, the place and the reason. No file is
//! overwritten.

use crate::support::command::{Folder, Printed, command, run};
use crate::support::files::{files, project};
use assert_cmd::assert::Assert;
use predicates::prelude::*;
use predicates::str::contains;
use std::io::Write;

const GOOD: &str = r#"{"format": "highwater-scenario/2", "model": "isr",
"parameters": {"nodes": ["a", "b", "c"]}, "operations": [{"op": "tick"}]}"#;

/// Replays a file with this content.
fn replay(content: impl AsRef<[u8]>, code: i32) -> Assert {
    let folder = Folder::new();
    folder.write("input.json", content);
    folder.run("replay input.json", code)
}

/// Replays `content` and expects one error line that names the file and says all of `parts`.
fn refused(content: &[u8], parts: &[&str]) {
    let folder = Folder::new();
    let path = folder.write("bad.json", content);
    let output = command().arg("replay").arg(&path).assert().code(2).stdout("").errors();
    assert_eq!(output.lines().count(), 1, "one error: {output}");
    for part in parts.iter().copied().chain([path.to_str().unwrap()]) {
        assert!(output.contains(part), "{part:?} is missing in: {output}");
    }
    assert!(!output.contains("panicked"), "{output}");
}

fn refused_change(from: &str, to: &str, parts: &[&str]) {
    assert!(GOOD.contains(from));
    refused(GOOD.replacen(from, to, 1).as_bytes(), parts);
}

/// The same with other text after `"op":`.
fn refused_operation(operation: &str, parts: &[&str]) {
    refused_change("\"tick\"", operation, parts);
}

/// The same with one more parameter.
fn refused_parameter(name: &str, value: &str, parts: &[&str]) {
    refused_change("\"c\"]", &format!("\"c\"], \"{name}\": {value}"), parts);
}

#[test]
fn the_unchanged_scenario_is_accepted() {
    replay(GOOD, 0).stdout(contains("clean"));
}

#[test]
fn a_scenario_with_anything_unknown_is_refused_with_its_place() {
    refused_change(
        "scenario/2",
        "scenario/3",
        &["at format: ", "highwater-scenario/3", "reads \"highwater-scenario/2\" and earlier ones"],
    );
    refused_change("\"operations\"", "\"opps\"", &["line 2, ", "at opps: ", "known are format, "]);
    // The name of `operations` in a former format.
    refused_change("\"operations\"", "\"ops\"", &["at ops: unknown field `ops`; known are "]);
    refused_change(
        "\"isr\"",
        "\"paxos\"",
        &["at model: ", "paxos", "expected one of isr, isr:fetch, isr:distributed, kip:"],
    );
    refused_change("\"model\": \"isr\",", "", &["missing field \"model\""]);
    refused_change(
        "\"nodes\"",
        "\"nods\"",
        &["at parameters.nods: ", "known are variant, nodes, ", "delete it if the model no longer"],
    );
    let variant = "\"variant\": \"perfect\", \"nodes\"";
    refused_change("\"nodes\"", variant, &["at parameters.variant: ", "perfect", "published"]);
    let without = |rules: &str| format!("\"without\": [{rules}], \"parameters\"");
    let unknown = without("\"epoch-check\", \"courage\"");
    refused_change(
        "\"parameters\"",
        &unknown,
        &["at without[1]: ", "courage", "expected one of epoch-check, "],
    );
    let foreign = without("\"one-catch-up\"");
    refused_change(
        "\"parameters\"",
        &foreign,
        &[
            "at without[0]: published has no rule \"one-catch-up\"; it exists with variant hardened\n",
        ],
    );
}

#[test]
fn an_unknown_operation_is_refused_with_the_known_ones() {
    refused_operation("\"tock\"", &["operations[0].op", "tock", "run_until_idle"]);
    refused_operation("\"crash\", \"node\": \"d\"", &["operations[0].node", "\"d\"", "a, b, c"]);
    refused_operation("\"fsync\"", &["operations[0]: missing field \"node\""]);
    let write = r#""write", "key": "k", "value": "v", "ack": "SOME""#;
    refused_operation(write, &["operations[0].ack", "SOME", "ALL_ISR"]);
    let read = r#""read", "key": "k", "level": "GLOBAL""#;
    refused_operation(read, &["operations[0].level", "GLOBAL", "LOCAL"]);
}

#[test]
fn an_unknown_field_is_refused_with_the_known_ones() {
    refused_operation(
        "\"tick\", \"node\": \"a\"",
        &["at operations[0].node: \"tick\" takes no field \"node\"; it takes none\n"],
    );
    refused_change(
        "\"op\": \"tick\"",
        r#""colour": {"red": [1]}, "op": "write", "key": "k", "value": "v", "ack": "LEADER""#,
        &[
            "at operations[0].colour: \"write\" takes no field \"colour\"; it takes ack, key, value\n",
        ],
    );
    refused_operation(
        "\"lease_read\", \"key\": \"k\", \"node\": \"a\", \"level\": \"LOCAL\"",
        &["at operations[0].level: \"lease_read\" takes no field \"level\"; it takes node, key\n"],
    );
    let twice = "\"tick\", \"op\": \"tick\"";
    refused_operation(twice, &["at operations[0]: duplicate field `op`\n"]);
    refused_change("\"op\"", "\"node\"", &["at operations[0]: missing field \"op\"\n"]);
}

#[test]
fn an_invalid_expectation_is_refused_with_its_place() {
    let expect = |expected: &str, parts: &[&str]| {
        refused_change(
            "\"parameters\"",
            &format!("\"expect\": {{{expected}}}, \"parameters\""),
            parts,
        );
    };
    expect("\"verdict\": \"fine\"", &["at expect.verdict: ", "fine", "clean, violated"]);
    expect(
        r#""verdict": "violated", "invariant": "recovery""#,
        &["at expect: missing field \"operation\""],
    );
    expect(
        r#""verdict": "violated", "invariant": "x", "operation": 1"#,
        &["at expect.invariant: ", "\"x\""],
    );
    // There is only one operation, so the second cannot violate anything.
    expect(
        r#""verdict": "violated", "invariant": "recovery", "operation": 2"#,
        &[
            "at expect.operation: 2 is not a whole number from 0 to 1, the total number of operations",
        ],
    );
}

#[test]
fn errors_name_the_range_of_a_number() {
    for number in ["-1", "1.5", "4294967296", "\"one\"", "1e+99"] {
        refused_operation(
            &format!("\"drop_message\", \"message\": {number}"),
            &[&format!(
                "at operations[0].message: {number} is not a whole number from 0 to 4294967295\n"
            )],
        );
    }
    refused_operation(
        "\"delay_message\", \"message\": 0, \"ticks\": 100001",
        &["at operations[0].ticks: 100001 is not a whole number from 0 to 100000\n"],
    );
    for number in ["\"soon\"", "1.5", "null"] {
        let why =
            format!("at parameters.ack_timeout: {number} is not a whole number from 0 to 100000\n");
        refused_parameter("ack_timeout", number, &[&why]);
    }
    refused_parameter(
        "seed",
        "-1",
        &["at parameters.seed: -1 is out of range 0 to 18446744073709551615\n"],
    );
    refused_change("[{\"op\": \"tick\"}]", "{}", &["at operations: expected a list\n"]);
    let kip = include_str!("../../../corpus/regressions/kip-101-weak-isr.json");
    let too_many = kip.replacen("\"max_records\":2", "\"max_records\":300", 1);
    refused(too_many.as_bytes(), &["at parameters.max_records: 300 is out of range 1 to 7\n"]);
}

#[test]
fn a_node_without_a_name_is_refused() {
    refused_change("\"b\"", "\"\"", &["at parameters.nodes: the name of node 2 is empty\n"]);
    refused_change("\"b\"", "2", &["at parameters.nodes: the name of node 2 is not a string\n"]);
}

#[test]
fn a_byte_order_mark_is_ignored() {
    replay(format!("\u{feff}{GOOD}"), 0).stdout(contains("clean"));
    let kip = include_str!("../../../corpus/regressions/kip-101-weak-isr.json");
    replay(format!("\u{feff}{kip}"), 0);
    refused("\u{feff}".as_bytes(), &["empty"]);
}

#[test]
fn a_truncated_file_is_reported_as_such() {
    for end in ["{\"op\": \"tick\"}", "{\"op\": ", "\"operations\": [", "\"parameters\""] {
        let content = &GOOD[..GOOD.find(end).unwrap() + end.len()];
        let error = replay(content, 2).stdout("").errors();
        assert!(error.ends_with("the file ends too soon: it is not complete JSON\n"), "{error}");
        assert!(error.contains("column "), "{error}");
        assert!(!error.contains('?'), "{error}");
    }
}

#[test]
fn a_configuration_out_of_range_is_refused_with_its_place() {
    let nodes = "\"nodes\": [\"a\", \"b\", \"c\"]";
    refused_change(nodes, "\"nodes\": [\"a\"]", &["parameters.nodes", "at least two"]);
    refused_change(nodes, "\"nodes\": [\"a\", \"a\"]", &["parameters.nodes", "unique"]);
    let many: Vec<_> = (0..17).map(|n| format!("\"n{n}\"")).collect();
    refused_change(
        nodes,
        &format!("\"nodes\": [{}]", many.join(",")),
        &["parameters.nodes", "17", "8"],
    );
    refused_parameter("leader", "\"d\"", &["parameters.leader", "member"]);
    refused_parameter("min_insync_replicas", "4", &["parameters.min_insync_replicas", "fit"]);
    refused_parameter("replication_delay", "0", &["parameters.replication_delay", "positive"]);
    refused_parameter("ack_timeout", "-1", &["parameters.ack_timeout", "-1", "out of range"]);
    refused_parameter("ack_timeout", "1e99", &["parameters.ack_timeout"]);
    refused_parameter("seed", "-1", &["parameters.seed"]);
}

#[test]
fn invalid_json_is_refused_with_line_and_column() {
    refused(b"", &["empty"]);
    refused(b" \n", &["empty"]);
    refused(b"{\n  \"format\": \"highwater-scenario/2\",\n  oops\n}", &["line 3, column 3"]);
    refused(b"{\"format\": \"highwater-scenario/2\", \"operations\": [", &["line 1"]);
    refused(b"{\n\"format\": \"\xff\"}", &["line 2, column 12", "UTF-8"]);
    refused(b"[]", &["line 1"]);
    refused(format!("{GOOD} x").as_bytes(), &["line 2", "follows"]);
    refused(&GOOD.as_bytes()[..GOOD.len() - 1], &["line 2"]);
    let twice = "\"operations\": [], \"operations\"";
    refused_change("\"operations\"", twice, &["line 2", "duplicate field `operations`"]);
    refused("[".repeat(100_000).as_bytes(), &["line 1"]);
}

#[test]
fn a_scenario_is_refused_at_the_first_excess_operation() {
    let tick = r#"{"op": "tick"}"#;
    let operations = |number| GOOD.replacen(tick, &vec![tick; number].join(",\n"), 1);
    // The rest of the file is not read.
    let too_many = operations(100_001).strip_suffix("]}").unwrap().to_owned() + ", oops";
    let place = "line 100002, ";
    refused(too_many.as_bytes(), &[place, "at operations[100000]: ", "at most 100000 operations"]);
}

#[test]
fn a_missing_file_and_a_folder_are_refused() {
    for line in ["replay no/such/file.json", "shrink no/such/file.json"] {
        run(line, 2).stderr(contains("no/such/file.json: cannot be read"));
    }
    run("replay .", 2).stderr(contains("there is no scenario file"));
    run("shrink .", 2).stderr(contains("cannot be read"));
}

#[test]
fn a_bad_file_is_found_before_any_run() {
    let folder = Folder::new();
    folder.write("good.json", GOOD);
    folder.write("bad.json", "{");
    folder.run("replay good.json bad.json", 2).stdout("").stderr(contains("bad.json"));
}

#[test]
fn a_file_that_holds_no_golden_runs_is_refused() {
    let folder = Folder::new();
    let conform = |name: &str, content: &[u8], part: &str| {
        let path = folder.write(name, content);
        let assert = command().arg("conform").arg(&path).assert().code(2).stdout("");
        assert.stderr(contains(path.to_str().unwrap()).and(contains(part)));
    };
    let reference = std::fs::read(project("corpus/reference/minidist-isr.jsonl.gz")).unwrap();
    conform("empty.jsonl", b"", "empty");
    let all = "expected one of isr-scenario/1, async-scenario/1, wal-scenario/1, raft-scenario/1";
    conform("other.jsonl", b"{\"format\": \"raft-scenario/9\"}\n", all);
    conform("truncated.jsonl.gz", &reference[..reference.len() / 2], "gzip");
    let mut corrupt = reference.clone();
    corrupt[50_000] ^= 0xff;
    conform("corrupt.jsonl.gz", &corrupt, "gzip");
    conform("header.jsonl.gz", &reference[..5], "gzip");
    conform("binary.jsonl", b"{}\n\xff", "line 2");
    conform("scenario.jsonl", GOOD.as_bytes(), "line 1");
    conform("text.jsonl", b"hello", "line 1");
    let steps = br#"{"format":"isr-scenario/1","name":"x","config":{"nodes":["a","b"]},"initial_state":{},"ops":[{"op":"tick"}],"steps":[],"trace":[]}"#;
    let twice = [&steps[..], steps].concat();
    conform("steps.jsonl", steps, "0 steps for 1 operations");
    conform("twice.jsonl", &twice, "unexpected text follows the end of the run");
    run("conform no.jsonl", 2).stderr(contains("no.jsonl: cannot be read"));
}

#[test]
fn an_unwritable_output_folder_is_refused_first() {
    let folder = Folder::new();
    let in_the_way = folder.write("file", b"precious");
    for out in [in_the_way.clone(), in_the_way.join("below")] {
        let search = folder.command("search --out").arg(&out).assert().code(2);
        search.stdout("").stderr(contains(out.to_str().unwrap()));
    }
    assert_eq!(std::fs::read(in_the_way).unwrap(), b"precious");
}

#[test]
fn bad_options_are_refused_with_valid_ones() {
    for (line, part) in [
        ("search --variant perfect", "published"),
        ("search --model paxos", "isr"),
        ("search --invariant nonsense", "hw-monotonicity"),
        ("search --ops 9..3", "MIN at most MAX"),
        ("search --ops 5", "5..40"),
        ("search --sequences 0", "nothing to run"),
        ("search --threads 0", "1..=1024"),
        ("search --for soon", "soon"),
        ("search --seed -1", "or `random`"),
        ("list nonsense", "invariants"),
        ("list", "expected one of models, variants, rules, invariants, operations, profiles"),
    ] {
        run(line, 2).stderr(contains(part));
    }
}

#[test]
fn a_finding_never_overwrites_a_file() {
    let folder = Folder::new();
    let search = || {
        let json = folder.run("search --seed 1 --json --out found", 1).json();
        folder.path(json["findings"][0]["file"].as_str().unwrap())
    };
    let first = search();
    assert_eq!(search(), first, "the same finding is the same file");
    let found = std::fs::read(&first).unwrap();
    std::fs::OpenOptions::new().append(true).open(&first).unwrap().write_all(b"\n").unwrap();
    let edited = std::fs::read(&first).unwrap();
    let second = search();
    assert_ne!(second, first);
    assert_eq!(std::fs::read(&first).unwrap(), edited, "what was there is still there");
    assert_eq!(std::fs::read(&second).unwrap(), found);
    assert_eq!(files(folder.path("found")).len(), 2, "no half-written file is left");
}
