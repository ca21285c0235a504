//! `validate trace --against`: whether a model allows a trace.

use crate::support::command::highwater;
use crate::support::files::regressions;
use assert_cmd::assert::Assert;
use highwater_base::test_size::sized;
use predicates::prelude::*;
use predicates::str::contains;
use rayon::prelude::*;
use serde_json::Value;
use std::path::Path;

/// Writes the trace of a regression. Returns its folder, which is deleted when dropped, and its path.
fn traced(regression: &str) -> (tempfile::TempDir, String) {
    let folder = tempfile::tempdir().unwrap();
    let trace = folder.path().join("run.jsonl").to_str().unwrap().to_owned();
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("corpus/regressions").join(regression);
    highwater(&["replay", file.to_str().unwrap(), "--trace-out", &trace], 0);
    (folder, trace)
}

#[test]
fn a_trace_fits_only_its_own_model() {
    let (_folder, trace) = traced("kip-279-strong-isr.json");
    let against = |model| highwater(&["validate", "trace", &trace, "--against", model], 1);
    against("kip:279").stdout(contains("kip:279 allows this trace"));
    // With KIP-320, a replica follows a leader only once the leader knows of its own election.
    let stops = "kip:320 does not allow line 20 ";
    against("kip:320").stdout(contains(stops).and(contains("the leader of epoch 1 learns")));
    let few = ["validate", "trace", &trace, "--against", "kip:320", "--max-states", "2", "--json"];
    highwater(&few, 1).stdout(contains("\"fits\": null"));
}

/// For every regression, a model that follows the trace violates the same property as the original.
#[test]
fn models_reproduce_violations_from_traces() {
    let folder = tempfile::tempdir().unwrap();
    let files = regressions();
    files.par_iter().step_by(sized(7, 1)).for_each(|file| {
        let json: Value = serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
        let trace = folder.path().join(file.file_stem().unwrap()).to_str().unwrap().to_owned();
        let file = file.to_str().unwrap();
        highwater(&["replay", file, "--trace-out", &trace], 0);
        let against = ["--against", json["model"].as_str().unwrap(), "--json"];
        let validated = highwater(&[&["validate", "trace", &trace], &against[..]].concat(), 1);
        let found: Value = serde_json::from_slice(&validated.get_output().stdout).unwrap();
        let violations = found["against"]["violations"].as_array().unwrap();
        let names: Vec<_> = violations.iter().map(|one| &one["property"]).collect();
        let expected = &json["expect"]["invariant"];
        assert!(expected.is_string() && names.contains(&expected), "{file}: {names:?}");
    });
    assert!(files.len() > 120);
}

/// A trace as another program would write it: other names for nodes and values, and no names of steps.
fn written_by_others(trace: &str) -> String {
    let text = std::fs::read_to_string(trace).unwrap();
    let lines = text.lines().filter(|line| !line.contains("\"event\":\"step\""));
    let text = lines.collect::<Vec<_>>().join("\n");
    text.replace("node ", "host-").replace("v1", "cafe").replace("no-op", "")
}

#[test]
fn foreign_traces_fit_their_model() {
    for (regression, model, violated) in [
        ("raft-without-match-before-append.json", "raft", "log-matching"),
        ("wal-published-accepted-on-standbys.json", "wal", "one-history-per-timeline"),
        ("async-published-one-history.json", "async", "one-history"),
        (
            "kraft-kip-966-without-epoch-start.json",
            "kraft:kip-966",
            "leader-candidate-completeness",
        ),
    ] {
        let (folder, trace) = traced(regression);
        std::fs::write(&trace, written_by_others(&trace)).unwrap();
        let out = folder.path().join("found.json").to_str().unwrap().to_owned();
        let against = ["validate", "trace", &trace, "--against", model, "--scenario-out", &out];
        highwater(&against, 1).stdout(contains("VIOLATED ".to_owned() + violated));
        highwater(&["replay", &out], 0);
        // An existing file is not replaced.
        highwater(&against, 2).stderr(contains("already exists"));
    }
}

/// A trace may have any number of keys and values, and may write a value repeatedly.
#[test]
fn models_offer_the_values_of_a_trace() {
    let folder = tempfile::tempdir().unwrap();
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
    let file = folder.path().join("run.json").to_str().unwrap().to_owned();
    std::fs::write(&file, scenario).unwrap();
    let trace = folder.path().join("run.jsonl").to_str().unwrap().to_owned();
    highwater(&["replay", &file, "--trace-out", &trace], 0);
    let text = std::fs::read_to_string(&trace).unwrap();
    // The model has no steps for the lines after the last operation.
    let end = text.rfind("{\"event\":\"step\"").unwrap();
    let lines = text[..end].lines().filter(|line| !line.contains("\"event\":\"step\""));
    std::fs::write(&trace, lines.collect::<Vec<_>>().join("\n")).unwrap();
    highwater(&["validate", "trace", &trace, "--against", "isr"], 0)
        .stdout(contains("allows this trace"));
}

/// The first line names the disabled rules. With all rules enabled, the model stops at the first forbidden line.
#[test]
fn disabled_rules_of_a_trace_matter() {
    for (regression, model, rule) in [
        ("hardened-without-epoch-check.json", "isr", "epoch-check"),
        ("raft-without-vote-once.json", "raft", "vote-once"),
    ] {
        let (_folder, trace) = traced(regression);
        let against = ["validate", "trace", &trace, "--against", model];
        highwater(&against, 1).stdout(contains("allows this trace"));
        let text = std::fs::read_to_string(&trace).unwrap();
        let all = text.replace(&format!("\"without\":[\"{rule}\"],"), "");
        assert!(all.len() < text.len(), "{text}");
        std::fs::write(&trace, all).unwrap();
        highwater(&against, 1).stdout(contains("does not allow line"));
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
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("trace.jsonl").to_str().unwrap().to_owned();
    let against = |nodes: &str, words: &str, states: &str, code: i32| {
        std::fs::write(&file, raft_says(nodes, words)).unwrap();
        let against = ["--against", "raft", "--max-states", states, "--max-memory", "1GiB"];
        highwater(&[&["validate", "trace", &file], &against[..]].concat(), code)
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
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("corpus/traces");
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
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("trace.jsonl");
    let header = r#"{"format": "highwater-trace/1", "nodes": ["a", "b", "c"], "min_insync_replicas": 2, "leader": "a", "epoch": 1}"#;
    std::fs::write(&file, format!("{header}\n{}\n", lines.join("\n"))).unwrap();
    highwater(&["validate", "trace", file.to_str().unwrap(), "--against", "isr"], code)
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
