//! `validate trace --against`: whether a model allows a trace.

use crate::support::command::{Folder, Printed, highwater};
use crate::support::files::{project, regression, regressions};
use assert_cmd::assert::Assert;
use highwater_base::test_size::sized;
use predicates::prelude::*;
use predicates::str::contains;
use rayon::prelude::*;
use serde_json::Value;
use std::path::Path;

/// A folder with the trace of a scenario file, `trace.jsonl`.
fn traced(file: &Path) -> Folder {
    let folder = Folder::new();
    folder.command("replay --trace-out trace.jsonl").arg(file).assert().code(0);
    folder
}

/// Validates `trace.jsonl` against a model. Options may follow its name.
fn against(folder: &Folder, model: &str, code: i32) -> Assert {
    folder.run(&format!("validate trace trace.jsonl --against {model}"), code)
}

#[test]
fn a_trace_fits_only_its_own_model() {
    let folder = traced(&regression("kip-279-strong-isr.json"));
    against(&folder, "kip:279", 1).stdout(contains("kip:279 allows this trace"));
    // With KIP-320, a replica follows a leader only once the leader knows of its own election.
    let stops = "kip:320 does not allow line 20 ";
    against(&folder, "kip:320", 1)
        .stdout(contains(stops).and(contains("the leader of epoch 1 learns")));
    against(&folder, "kip:320 --max-states 2 --json", 1).stdout(contains("\"fits\": null"));
}

/// For every regression, a model that follows the trace violates the same property as the original.
#[test]
fn models_reproduce_violations_from_traces() {
    let files = regressions();
    files.par_iter().step_by(sized(7, 1)).for_each(|file| {
        let json: Value = serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
        let model = json["model"].as_str().unwrap();
        let found = against(&traced(file), &format!("{model} --json"), 1).json();
        let violations = found["against"]["violations"].as_array().unwrap();
        let names: Vec<_> = violations.iter().map(|one| &one["property"]).collect();
        let expected = &json["expect"]["invariant"];
        assert!(expected.is_string() && names.contains(&expected), "{}: {names:?}", file.display());
    });
    assert!(files.len() > 120);
}

/// A trace as another program would write it: other names for nodes and values, and no names of steps.
fn written_by_others(text: &str) -> String {
    let lines = text.lines().filter(|line| !line.contains("\"event\":\"step\""));
    let text = lines.collect::<Vec<_>>().join("\n");
    text.replace("node ", "host-").replace("v1", "cafe").replace("no-op", "")
}

#[test]
fn foreign_traces_fit_their_model() {
    for (file, model, violated) in [
        ("raft-without-match-before-append.json", "raft", "log-matching"),
        ("wal-published-accepted-on-standbys.json", "wal", "one-history-per-timeline"),
        ("async-published-one-history.json", "async", "one-history"),
        (
            "kraft-kip-966-without-epoch-start.json",
            "kraft:kip-966",
            "leader-candidate-completeness",
        ),
    ] {
        let folder = traced(&regression(file));
        folder.write("trace.jsonl", written_by_others(&folder.read("trace.jsonl")));
        let model = format!("{model} --scenario-out found.json");
        against(&folder, &model, 1).stdout(contains("VIOLATED ".to_owned() + violated));
        folder.run("replay found.json", 0);
        // An existing file is not replaced.
        against(&folder, &model, 2)
            .stderr(contains("exists and is not a file that Highwater may replace"));
    }
}

/// A trace may have any number of keys and values, and may write a value repeatedly.
#[test]
fn models_offer_the_values_of_a_trace() {
    let write = |key: &str, value: &str| {
        format!("{{\"op\":\"write\",\"key\":\"{key}\",\"value\":\"{value}\",\"ack\":\"ALL_ISR\"}}")
    };
    let writes = [("a", "1"), ("b", "2"), ("a", "3"), ("c", "1"), ("a", "1")];
    let writes = writes.map(|(key, value)| write(key, value)).join(",");
    let read = "{\"op\":\"read\",\"key\":\"b\",\"level\":\"LINEARIZABLE\"}";
    let scenario = format!(
        "{{\"format\":\"highwater-scenario/2\",\"model\":\"isr\",\"parameters\":{{\"variant\":\"hardened\"}},\
         \"operations\":[{writes},{read}]}}"
    );
    let folder = traced(&Folder::new().write("run.json", scenario));
    let text = folder.read("trace.jsonl");
    // The model has no steps for the lines after the last operation.
    let end = text.rfind("{\"event\":\"step\"").unwrap();
    let lines = text[..end].lines().filter(|line| !line.contains("\"event\":\"step\""));
    folder.write("trace.jsonl", lines.collect::<Vec<_>>().join("\n"));
    against(&folder, "isr", 0).stdout(contains("allows this trace"));
}

#[test]
fn the_printed_verdict_is_that_of_the_exit_code() {
    let folder = traced(&regression("kip-279-strong-isr.json"));
    let verdict = |options: &str, code| {
        against(&folder, &format!("kip:320 --except strong-isr --json {options}"), code).json()
            ["verdict"]
            .clone()
    };
    assert_eq!(verdict("--html page.html", 1), "violated");
    assert!(folder.read("page.html").contains("kip:320 does not allow line 20"));
    assert_eq!(verdict("--max-states 2", 3), "undecided");
    // Every model allows a trace without events.
    folder.write("trace.jsonl", folder.read("trace.jsonl").lines().next().unwrap());
    assert_eq!(verdict("", 3), "undecided");
}

/// The first line names the disabled rules. With all rules enabled, the model stops at the first forbidden line.
#[test]
fn disabled_rules_of_a_trace_matter() {
    for (file, model, rule) in [
        ("hardened-without-epoch-check.json", "isr", "epoch-check"),
        ("raft-without-vote-once.json", "raft", "vote-once"),
    ] {
        let folder = traced(&regression(file));
        against(&folder, model, 1).stdout(contains("allows this trace"));
        let text = folder.read("trace.jsonl");
        let all = text.replace(&format!("\"without\":[\"{rule}\"],"), "");
        assert!(all.len() < text.len(), "{text}");
        folder.write("trace.jsonl", all);
        against(&folder, model, 1).stdout(contains("does not allow line"));
    }
}

/// Lines of a Raft group of nodes `a`, `b` and so on, one word each: `b!2` is elected in epoch 2, `b0@2` appends a
/// record of that epoch at offset 0, `b=1` learns that one record is committed, `b-` goes down, `b+` comes up again.
fn raft_says(nodes: &str, words: &str) -> String {
    let name = |word: &str| word[..1].to_owned();
    let nodes: Vec<_> = nodes.chars().map(String::from).collect();
    let header = format!(
        "{{\"format\":\"highwater-trace/1\",\"nodes\":{nodes:?},\"min_insync_replicas\":0,\"isr\":[]}}\n"
    );
    let lines = words.split_whitespace().map(|word| {
        let (node, rest) = (name(word), &word[1..]);
        let line = if let Some(epoch) = rest.strip_prefix('!') {
            format!("\"event\":\"elect\",\"epoch\":{epoch}")
        } else if let Some(end) = rest.strip_prefix('=') {
            format!("\"event\":\"hw\",\"end\":{end}")
        } else if let Some((offset, epoch)) = rest.split_once('@') {
            format!("\"event\":\"append\",\"offset\":{offset},\"epoch\":{epoch},\"value\":\"v\"")
        } else {
            let event = if rest == "-" { "crash" } else { "restart" };
            format!("\"event\":\"{event}\"")
        };
        format!("{{\"node\":\"{node}\",{line}}}\n")
    });
    header + &lines.collect::<String>()
}

/// Nodes run concurrently, so their lines may be interleaved in any order. But no leader is elected while a majority is
/// down, and a leader commits a record of an earlier term only together with one of its own.
#[test]
fn concurrent_lines_fit_raft() {
    let folder = Folder::new();
    let against = |nodes: &str, words: &str, states: &str, code: i32| {
        folder.write("trace.jsonl", raft_says(nodes, words));
        against(&folder, &format!("raft --max-states {states} --max-memory 1GiB"), code)
    };
    let can = || contains("raft allows this trace");
    // The election may be written before the first append, as etcd does, or after it.
    against("abc", "b!1 b0@1", "1000", 0).stdout(can());
    against("abc", "b0@1 b!1", "1000", 0).stdout(can());
    let mixed = "a!1 a0@1 c0@1 a1@1 b0@1 a=1 c1@1 d0@1 a=2 b1@1 c=1 e0@1 a2@1 b=2 d1@1 c=2 c2@1 e1@1 b2@1 a=3 d=2";
    against("abcde", mixed, "10000", 0).stdout(can());
    // A node that goes down in between does not get the later records.
    against("abcde", "a!1 a0@1 b0@1 a1@1 e- c0@1 d0@1 b1@1 a=1 c1@1 a=2 d1@1", "10000", 0)
        .stdout(can());
    against("abc", "b- c- a!1 a0@1 b+", "1000", 3).stdout(can().not());
    let elected = "a!1 a0@1 b0@1 c0@1 a1@1 b1@1 a- b!2 b2@2 c1@1 c2@2";
    against("abc", &format!("{elected} b=3"), "10000", 0).stdout(can());
    against("abc", &format!("{elected} b=2 b=3"), "1000", 3).stdout(can().not());
}

/// Ten nodes with 300 lines in the order of real implementations: an election before the leader's first append, appends
/// sent before earlier ones were answered, and an end in the middle of a step.
#[test]
fn traces_of_ten_nodes_fit_raft() {
    let folder = project("corpus/traces");
    let names = ["raft-ten-nodes-that-crash.jsonl.gz", "raft-ten-nodes.jsonl.gz"];
    for name in &names[..sized(1, 2)] {
        let file = folder.join(name).to_str().unwrap().to_owned();
        let against = ["validate", "trace", &file, "--against", "raft", "--max-states"];
        let compared = "Compared: the lines of each node in their order";
        highwater(&[&against[..], &["10000"]].concat(), 0)
            .stdout(contains("raft allows this trace").and(contains(compared)));
        highwater(&[&against[..], &["100"]].concat(), 3)
            .stdout(contains("undecided: --max-states is reached after 100 states"));
        if cfg!(target_os = "linux") {
            highwater(&[&against[..], &["10000", "--max-memory", "1MiB"]].concat(), 3)
                .stdout(contains("undecided: the memory limit is reached"));
        }
    }
}

/// Checks these lines after a header, against the model `isr`.
fn against_isr(lines: &[String], code: i32) -> Assert {
    let folder = Folder::new();
    let header = r#"{"format": "highwater-trace/1", "nodes": ["a", "b", "c"], "min_insync_replicas": 2, "leader": "a", "epoch": 1}"#;
    folder.write("trace.jsonl", format!("{header}\n{}\n", lines.join("\n")));
    against(&folder, "isr", code)
}

#[test]
fn writes_may_have_any_numbers() {
    for numbers in [[0, 1], [1, 2], [9, 4]] {
        let write = |(write, offset): (u32, u32)| {
            let record = format!(r#""key": "k", "value": "v{offset}", "write": {write}"#);
            let append = |node| {
                format!(
                    r#"{{"event": "append", "node": "{node}", "offset": {offset}, "epoch": 1, {record}}}"#
                )
            };
            [
                format!(r#"{{"event": "write", "ack": "ALL_ISR", {record}}}"#),
                append("a"),
                append("b"),
                append("c"),
                format!(r#"{{"event": "hw", "node": "a", "end": {}}}"#, offset + 1),
                format!(r#"{{"event": "ack", "write": {write}, "accepted": true}}"#),
            ]
        };
        let lines: Vec<_> = numbers.into_iter().zip(0..).flat_map(write).collect();
        against_isr(&lines, 0).stdout(contains("allows this trace"));
    }
}

#[test]
fn an_offset_that_no_run_can_reach_is_refused() {
    let line =
        r#"{"event": "append", "node": "a", "offset": 4294967295, "epoch": 1, "value": "x"}"#;
    against_isr(&[line.into()], 2).stderr(contains("trace.jsonl:2: `offset` is 4294967295"));
}
