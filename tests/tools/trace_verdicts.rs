//! Verdicts of traces that the generated runs of `same_verdict` do not have.

use crate::support::command::{Folder, Printed};
use serde_json::{Value, json};

pub(super) fn trace(header: Value, lines: &[Value]) -> String {
    let mut whole = json!({"format": "highwater-trace/1", "nodes": [1, 2, 3], "min_insync_replicas": 2, "leader": 1, "epoch": 1});
    if let (Value::Object(whole), Value::Object(own)) = (&mut whole, header) {
        whole.extend(own);
    }
    [&whole].into_iter().chain(lines).map(|line| format!("{line}\n")).collect()
}

/// A write at this offset, from its request to its answer, which so many nodes append.
fn write(offset: u32, copies: u32) -> Vec<Value> {
    let appends = (1..=copies).map(|node| json!({"event": "append", "node": node, "offset": offset, "epoch": 1, "value": offset, "write": offset}));
    let commits = (1..=copies).map(|node| json!({"event": "hw", "node": node, "end": offset + 1}));
    let request = json!({"event": "write", "write": offset, "value": offset, "ack": "ALL_ISR"});
    [request]
        .into_iter()
        .chain(appends)
        .chain(commits)
        .chain([json!({"event": "ack", "write": offset, "accepted": true})])
        .collect()
}

/// Lines in short, each with its event and its fields, as in `append 1 0 1 v7; hw 1 1`. The value `v7` is of write 7.
/// `unnamed` is an `append` without its `write`.
pub(super) fn lines(text: &str) -> Vec<Value> {
    let line = |line: &str| {
        let (event, fields) = line.trim().split_once(' ').unwrap();
        let all: Vec<u32> =
            fields.split(' ').map(|it| it.trim_matches('v').parse().unwrap()).collect();
        let mut line = match (event, &all[..]) {
            ("append", &[node, offset, epoch, value]) => {
                json!({"node": node, "offset": offset, "epoch": epoch, "value": value, "write": value})
            }
            ("unnamed", &[node, offset, epoch, value]) => {
                return json!({"event": "append", "node": node, "offset": offset, "epoch": epoch, "value": value});
            }
            ("local_read" | "leader_read", &[node, end, value]) => {
                let level = event.trim_end_matches("_read").to_uppercase();
                return json!({"event": "read", "level": level, "node": node, "end": end, "value": value});
            }
            ("timeout", &[value]) => {
                return json!({"event": "ack", "write": value, "accepted": false});
            }
            ("refuse", &[value]) => json!({"write": value}),
            ("hw" | "truncate", &[node, end]) => json!({"node": node, "end": end}),
            ("down" | "crash" | "restart", &[node]) => json!({"node": node}),
            ("commit", &[end]) => json!({"end": end}),
            ("elect", &[node, epoch]) => json!({"node": node, "epoch": epoch}),
            ("isr", isr) => json!({"isr": isr}),
            ("write", &[value]) => json!({"write": value, "value": value, "ack": "ALL_ISR"}),
            ("ack", &[value]) => json!({"write": value, "accepted": true}),
            ("read", &[node, end, value]) => {
                json!({"level": "LINEARIZABLE", "node": node, "end": end, "value": value})
            }
            ("fetch" | "handled", &[node, from, epoch]) => {
                json!({"node": node, "from": from, "leader": from, "epoch": epoch, "handled": event == "handled"})
            }
            _ => panic!("{line}"),
        };
        line["event"] = event.replace("handled", "fetch").into();
        line
    };
    text.split(';').filter(|it| !it.trim().is_empty()).map(line).collect()
}

#[track_caller]
fn require(files: &[String], code: i32, words: &str) {
    require_with("", files, code, words);
}

#[track_caller]
pub(super) fn require_with(options: &str, files: &[String], code: i32, words: &str) {
    let folder = Folder::new();
    let files = (0..).zip(files).map(|(number, it)| folder.write(&format!("{number}"), it));
    let mut command = folder.command(&format!("validate trace {options}"));
    let printed = command.args(files).assert().code(code).text();
    assert!(printed.contains(words) && printed.contains("VIOLATED") == (code == 1), "{printed}");
    let untested = printed.lines().filter_map(|it| it.strip_prefix("NOT TESTED: "));
    let mut untested = untested.flat_map(|it| it.split(", "));
    assert!(!untested.any(|it| printed.contains(&format!("VIOLATED {it}"))), "{printed}");
}

#[test]
fn without_an_isr_a_write_needs_a_majority() {
    let raft = |copies| [trace(json!({"isr": [], "min_insync_replicas": 0}), &write(0, copies))];
    require(&raft(1), 1, "fewer than the quorum of 2");
    require(&raft(2), 0, "clean");
}

#[test]
fn a_refused_write_is_never_committed() {
    for place in [1, 7] {
        let mut lines = write(0, 3)[..7].to_vec();
        lines.insert(place, json!({"event": "refuse", "write": 0}));
        require(&[trace(json!({}), &lines)], 1, "was refused, but it is committed");
        require(
            &[trace(json!({}), &lines), trace(json!({}), &[])],
            1,
            "was refused, but it is committed",
        );
    }
}

#[test]
fn a_followers_hw_commits_too() {
    let lines = [&write(0, 2)[..3], &[json!({"event": "hw", "node": 2, "end": 1})]].concat();
    require(&[trace(json!({}), &lines)], 1, "hw-within-isr");
}

/// Node 1 commits its record of epoch 1 in epoch 3. Node 3 has a longer log of epoch 2, and leads again.
#[test]
fn a_long_log_does_not_hide_a_missing_commit() {
    let append = |node, offset, epoch| json!({"event": "append", "node": node, "offset": offset, "epoch": epoch, "value": epoch});
    let elect = |node, epoch| json!({"event": "elect", "node": node, "epoch": epoch});
    let files = |repair: &[Value]| {
        let first = vec![append(1, 0, 1), elect(1, 3), json!({"event": "hw", "node": 1, "end": 1})];
        let third = [&[elect(3, 2), append(3, 0, 2), append(3, 1, 2)], repair, &[elect(3, 4)]];
        [first, vec![append(2, 0, 1)], third.concat()].map(|it| trace(json!({}), &it))
    };
    require(&files(&[]), 1, "the leader of epoch 4 lacks");
    let repair = [json!({"event": "truncate", "node": 3, "end": 0}), append(3, 0, 1)];
    require(&files(&repair), 0, "clean");
}

#[test]
fn incomplete_traces_prove_no_violation() {
    require(&[trace(json!({"tells_steps": true}), &write(0, 1)[..3])], 3, "ends within this step");
    require(&[trace(json!({}), &write(1, 3))], 3, "DOES NOT FIT");
    let lost = [write(0, 1), lines("crash 1; truncate 1 0")].concat();
    for (lines, words) in [(lost, "in no log at the end"), (write(0, 1), "only 1 of the 2")] {
        require(&[&lines[..], &[], &[]].map(|it| trace(json!({}), it)), 3, words);
    }
}

fn healthy(writes: u32) -> Folder {
    let (folder, lines) =
        (Folder::new(), (0..writes).flat_map(|it| write(it, 3)).collect::<Vec<_>>());
    folder.write("trace", trace(json!({}), &lines));
    folder
}

#[test]
fn a_healthy_trace_needs_one_state_a_write() {
    healthy(500).run("validate trace trace --against isr --max-states 500", 0);
}

#[test]
#[cfg(target_os = "linux")]
fn without_enough_memory_the_result_is_undecided() {
    use crate::support::command::{executable, limited};
    let (folder, mut shell) = (healthy(40_000), limited("sh"));
    shell.args(["-c", r#"ulimit -v 80000; exec "$0" validate trace "$1""#]);
    let said = shell.arg(executable()).arg(folder.path("trace")).assert().code(3).errors();
    assert!(said.contains("out of memory"), "{said}");
}
