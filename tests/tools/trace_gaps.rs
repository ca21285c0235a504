//! Logs as real systems write them: each omission that is accepted, beside a bug that it must not hide.

use super::trace_verdicts::{lines, require_with, trace};
use crate::support::command::{Folder, Printed};
use crate::support::files::project;
use highwater_cli::validate::trace::TraceReport;
use highwater_trace::Trace;
use predicates::str::contains;
use serde_json::{Value, json};

/// The first write, as each node logs it, and in one file.
const FIRST: [&str; 3] = [
    "write v1; append 1 0 1 v1; hw 1 1; ack v1;",
    "append 2 0 1 v1; hw 2 1;",
    "append 3 0 1 v1; hw 3 1;",
];
const IN_ONE: &str =
    "write v1; append 1 0 1 v1; append 2 0 1 v1; append 3 0 1 v1; hw 1 1; ack v1; hw 2 1; hw 3 1;";

fn file(text: &str) -> String {
    trace(json!({}), &lines(text))
}

/// Checks these files in two orders.
#[track_caller]
fn require(texts: &[&str], code: i32, words: &str) {
    let mut files: Vec<_> = texts.iter().map(|it| file(it)).collect();
    require_with("", &files, code, words);
    files.reverse();
    require_with("", &files, code, words);
}

/// `more` continues the files of the three nodes after the first write, and may begin further ones.
#[track_caller]
fn by_node(more: &[&str], code: i32, words: &str) {
    let text = |index: usize| {
        [FIRST.get(index), more.get(index)].map(|it| it.copied().unwrap_or_default()).concat()
    };
    let texts: Vec<_> = (0..more.len().max(3)).map(text).collect();
    require(&texts.iter().map(String::as_str).collect::<Vec<_>>(), code, words);
}

/// Checks that, and one file with the same lines.
#[track_caller]
fn in_both_forms(more: &[&str], code: i32, words: &str) {
    by_node(more, code, words);
    require(&[&format!("{IN_ONE} {}", more.join(";"))], code, words);
}

#[test]
fn a_file_belongs_to_the_node_whose_state_it_shows() {
    let (leader, client) = ("isr 1 2; append 1 0 1 v1; hw 1 1", "write v1; ack v1");
    require(&[leader, FIRST[1], "hw 3 0; elect 3 2", client], 1, "epoch 2 lacks");
    require(&[leader, "elect 3 2; hw 3 0"], 1, "epoch 2 lacks");
    require(&[leader, FIRST[1], "elect 2 2; elect 3 3"], 0, "clean");
    // These may be the files of a controller and of a harness, and a rotated one.
    for other in [
        "elect 3 2",
        "hw 3 1; elect 3 2",
        "crash 3; hw 3 0; restart 3; elect 3 2",
        "restart 3; hw 3 0; elect 3 2",
    ] {
        require(&[leader, FIRST[1], other], 3, "if this is the whole file of that node");
    }
}

#[test]
fn a_controller_alone_may_log_the_elections() {
    require(
        &["isr 1 2; append 1 0 1 v1; hw 1 1", FIRST[1], "hw 3 0", "elect 3 2"],
        3,
        "epoch 2 lacks",
    );
    // Node 1 commits its record of epoch 1 when it leads again.
    let again = "append 1 1 1 v2; hw 1 2; fetch 1 2 4";
    by_node(
        &[again, "append 2 1 1 v2", "append 3 1 2 v3", "elect 3 2; elect 1 3; elect 2 4"],
        0,
        "clean",
    );
}

#[test]
fn a_missing_file_may_have_a_successor() {
    let early = "write v1; append 1 0 1 v1; ack v1; write v2; hw 1 1";
    require(&[early, &format!("{} elect 2 2", FIRST[1])], 1, "but HW is 0");
    require(&[early, &format!("{} elect 2 3", FIRST[1])], 3, "heard of a later leader");
}

#[test]
fn a_restart_implies_a_crash() {
    for lost in
        ["restart 2; hw 2 0", "truncate 2 0; hw 2 0; restart 2", "restart 2; truncate 2 0; hw 2 0"]
    {
        in_both_forms(&["", lost], 0, "clean");
    }
    in_both_forms(&["", "restart 2; hw 2 1; hw 2 0"], 1, "hw-monotonicity");
    in_both_forms(&["", "hw 2 0; hw 2 1; restart 2"], 1, "hw-monotonicity");
    in_both_forms(&["", "restart 2; truncate 2 0; hw 2 0; elect 2 2"], 1, "prefix-agreement");
}

#[test]
fn a_crash_in_another_file_may_explain_one_fall() {
    by_node(&["", "hw 2 0", "", "crash 2; restart 2"], 3, "log its own `restart`");
    by_node(&["", "hw 2 0; hw 2 1; hw 2 0", "", "crash 2; restart 2"], 1, "hw-monotonicity");
    by_node(&["", "hw 2 0", "", "crash 3"], 1, "hw-monotonicity");
    by_node(&["", "restart 2; hw 2 1; hw 2 0", "", "crash 2"], 1, "hw-monotonicity");
    by_node(&["truncate 1 0", "", "", "crash 1"], 3, "log its own `restart`");
    let again = "append 1 1 1 v2; append 1 1 1 v3";
    by_node(&[again], 1, "epoch-order");
    by_node(&[again, "", "", "crash 1"], 3, "UNDECIDED epoch-order");
}

#[test]
fn a_line_may_be_cut_at_any_byte() {
    let (folder, whole) = (Folder::new(), file(IN_ONE));
    let line = r#"{"event":"write","value":"{größe\u00df","write":12}"#.as_bytes();
    let restarted = file("restart 2; hw 2 0");
    let ends = ["", "\r\n", "\0\0", &restarted, restarted.split_once('\n').unwrap().1];
    for length in 1..line.len() {
        for end in ends {
            folder.write("trace", [whole.as_bytes(), &line[..length], end.as_bytes()].concat());
            folder
                .run("validate trace trace", 0)
                .stdout(contains("trace:10: NOTE: the line is cut off"));
        }
    }
    // Without a restart, no crash explains the damage.
    folder.write("trace", format!("{whole}{{\"event\":\n{}\n", lines("hw 2 0")[0]));
    folder.run("validate trace trace", 2).stderr(contains("not a JSON object"));
    require_with("", &[file(&format!("{IN_ONE} hw 2 0")) + "{\"eve"], 1, "hw-monotonicity");
}

#[test]
fn rotated_files_are_checked_from_their_first_lines() {
    let [second, third] = [2, 3].map(|node| format!("append {node} 5 1 v6; hw {node} 6"));
    for (leader, code, words) in [
        ("read 1 5 v5; append 1 5 1 v6; hw 1 6; read 1 6 v6", 0, "clean"),
        ("local_read 1 5 v5; append 1 5 1 v6", 0, "NOT TESTED"),
        ("append 1 5 1 v6; read 1 6 v6; hw 1 6", 1, "above HW 5"),
        ("append 1 5 1 v6; hw 1 6; read 1 6 v5", 1, "as the last value up to 6"),
        ("fetch 1 2 2; fetch 1 3 1; hw 1 5; handled 1 3 1", 3, "had that state before"),
        ("hw 1 4; fetch 1 2 2; fetch 1 3 1; hw 1 5; handled 1 3 1", 1, "change its HW"),
        ("append 1 5 1 v6; local_read 1 6 v5", 1, "weak-reads"),
    ] {
        require(&[leader, &second, &third], code, words);
    }
    require(
        &["append 1 5 1 v6; hw 1 6", &second, "elect 3 2; append 3 5 2 v7"],
        1,
        "prefix-agreement",
    );
    require(&["read 1 5 v5; append 1 5 1 v6"], 3, "lacks the first records");
    require_with("", &[file(IN_ONE) + &file("hw 2 0")], 1, "hw-monotonicity");
}

#[test]
fn an_answer_may_directly_precede_its_commit() {
    let appended = "write v2; append 1 1 1 v2;";
    let [second, third] = ["append 2 1 1 v2;", "append 3 1 1 v2;"];
    by_node(&[&format!("{appended} ack v2; hw 1 2"), second, third], 0, "an early answer can hide");
    require(&[&format!("{IN_ONE} {appended} {second} {third} ack v2; hw 1 2")], 0, "clean");
    require(&[&format!("{IN_ONE} {appended} {second} ack v2; hw 1 2; {third}")], 1, "admission");
    require(
        &[&format!("truncate 1 0; {} {appended} ack v2", FIRST[0]), FIRST[1], FIRST[2]],
        1,
        "but HW is 1",
    );
    require(
        &[&format!(
            "{IN_ONE} {appended} {second} {third} ack v2; hw 1 2; write v3; append 1 2 1 v3; ack v3"
        )],
        3,
        "ends within this step",
    );
    // The first answer shows whether this leader logs its commits first.
    by_node(&[&format!("{appended} ack v2"), second, third], 1, "but HW is 1");
    require(
        &["hw 1 0; write v1; append 1 0 1 v1; ack v1", FIRST[1], FIRST[2]],
        3,
        "before it could log",
    );
}

#[test]
fn a_read_passes_over_blank_records_only() {
    let blanks = ["unnamed 1 1 1 v9; hw 1 2; read 1 2 v1", "unnamed 2 1 1 v9", "unnamed 3 1 1 v9"];
    by_node(&blanks, 0, "clean");
    by_node(&[&blanks[..], &["write v9"]].concat(), 1, "read-below-hw");
    let copied = "unnamed 1 1 1 v9; unnamed 2 1 1 v9; unnamed 3 1 1 v9; hw 1 2; read 1 2 v1";
    require(&[&format!("{IN_ONE} {copied}")], 0, "clean");
    require(&[&format!("{IN_ONE} write v9; {copied}")], 1, "read-below-hw");
}

#[test]
fn an_omitted_value_is_not_a_null() {
    let read = |end: u32| json!({"event": "read", "level": "LINEARIZABLE", "node": 1, "end": end});
    let mut null = read(1);
    null["value"] = Value::Null;
    for (line, code, words) in
        [(read(1), 0, "only by its `end`"), (read(2), 1, "above HW"), (null, 1, "returned nothing")]
    {
        require_with("", &[format!("{}{line}", file(IN_ONE))], code, words);
        require_with(
            "",
            &[format!("{}{line}", file(FIRST[0])), file(FIRST[1]), file(FIRST[2])],
            code,
            words,
        );
    }
    require_with("", &[format!("{}{}", file(IN_ONE), read(0))], 1, "client-linearizability");
    let mixed = format!("{}{}", file(&format!("{IN_ONE} read 1 1 v1")), read(1));
    require_with("", &[mixed], 3, "if the read returned nothing");
}

#[test]
fn an_append_gets_its_write_by_its_value() {
    let copied = "unnamed 2 0 1 v1; append 3 0 1 v1; hw 1 1; ack v1";
    require(&[&format!("write v1; write v2; unnamed 1 0 1 v1; refuse v2; {copied}")], 0, "clean");
    require(&["write v1; unnamed 1 0 1 v1; refuse v1"], 1, "was refused");
    in_both_forms(&["isr 1; write v2; unnamed 1 1 1 v2"], 1, "min-insync-admission");
}

#[test]
fn a_weak_read_comes_from_the_log_of_its_node() {
    let tail = "append 1 1 1 v2;";
    in_both_forms(
        &[&format!("{tail} leader_read 1 2 v2; local_read 1 1 v1"), "local_read 2 1 v1"],
        0,
        "clean",
    );
    in_both_forms(&[tail, "local_read 2 1 v2"], 1, "which is not in its log");
    in_both_forms(&[&format!("{tail} local_read 1 2 v1")], 1, "up to 2 is 2");
    in_both_forms(&[tail, "append 2 1 1 v2; truncate 2 1; local_read 2 2 v2"], 1, "not in its log");
    in_both_forms(&["", "leader_read 2 1 v1; elect 2 2"], 1, "does not lead");
    in_both_forms(&["fetch 1 2 2; leader_read 1 1 v1", "elect 2 2"], 1, "does not lead");
    // Node 2 passes on the answer of a leader that has not heard of its successor.
    in_both_forms(&["", "elect 2 2; leader_read 2 1 v1; leader_read 1 1 v1"], 0, "clean");
    by_node(&["", "", "", "local_read 2 1 v7"], 3, "UNDECIDED weak-reads");
    let wrong = [file(&format!("{IN_ONE} local_read 2 1 v7"))];
    require_with("--except weak-reads", &wrong, 0, "NOT APPLICABLE: weak-reads");
    require_with("--invariant weak-reads", &wrong, 1, "1 invariant tested");
}

#[test]
fn files_that_lack_committed_records_are_not_clean() {
    for third in ["", "hw 3 0", "hw 3 1", "crash 3", "fetch 3 1 1", "truncate 3 0"] {
        require(&[FIRST[0], FIRST[1], third], 3, "the file of 3, a member of the ISR");
    }
    require(&[&format!("isr 1 2; {}", FIRST[0]), FIRST[1], "hw 3 0"], 0, "clean");
    require(&[FIRST[0], FIRST[1], "hw 3 0", "isr 1 2"], 0, "clean");
    by_node(
        &["append 1 1 1 v2", "append 2 1 1 v2", "append 3 1 1 v2", "write v2; ack v2"],
        3,
        "but HW is 1",
    );
    by_node(&["", "truncate 2 0"], 3, "2 cut its log back to 0, below its HW 1");
    by_node(&["", "hw 2 4"], 3, "the HW of 2 is 4, but the log ends at 1");
    by_node(&["hw 1 2; write v2; append 1 1 1 v2"], 1, "the HW of 1 is 2");
}

#[test]
fn a_falling_commit_is_a_violation() {
    in_both_forms(&["", "", "", "commit 1; commit 0"], 1, "partition's HW went back");
    by_node(&["append 1 1 1 v2; read 1 2 v2", "", "", "commit 1"], 3, "above HW 1");
}

#[test]
fn the_picture_has_the_verdict_of_the_report() {
    let folder = Folder::new();
    for (more, verdict, violations, notices) in [
        ("", "clean", &[][..], 0),
        ("hw 2 0", "violated", &["2 hw end 0"], 0),
        ("truncate 2 0", "undecided", &[], 1),
    ] {
        let texts = [FIRST[0], &format!("{} {more}", FIRST[1]), FIRST[2]];
        let traces = texts
            .iter()
            .zip(["a", "b", "c"])
            .map(|(text, name)| Trace::read(&folder.write(name, file(text))).unwrap());
        let picture = TraceReport::new(traces.collect()).unwrap().picture();
        let steps: Vec<_> =
            picture.violations.iter().map(|it| &*picture.steps[it.step].words).collect();
        assert_eq!(
            (&*picture.verdict, &steps[..], picture.notices.len()),
            (verdict, violations, notices)
        );
    }
}

#[test]
fn a_quorum_may_have_any_size() {
    let all = |quorum: u32, text| {
        [trace(json!({"isr": [], "min_insync_replicas": quorum}), &lines(text))]
    };
    let two = "write v1; append 1 0 1 v1; append 2 0 1 v1; hw 1 1; ack v1";
    require_with("", &all(2, two), 0, "clean");
    require_with("", &all(3, two), 1, "fewer than the quorum of 3");
}

#[test]
fn the_manuals_sample_tests_all_five_invariants() {
    let read = |path: &str| std::fs::read_to_string(project(path)).unwrap();
    let files = ["a", "b", "client"].map(|it| format!("examples/trace/{it}.jsonl"));
    assert!(files.iter().all(|it| read("docs/reference/traces.md").contains(&read(it))));
    let printed = Folder::new()
        .command("validate trace")
        .args(files.map(|it| project(&it)))
        .assert()
        .code(0)
        .text();
    assert!(!printed.contains("NOT"), "{printed}");
}

#[test]
fn a_late_isr_is_not_charged_to_the_successor() {
    let check = |before: &str, mut late: Value, copy: &str, code, words| {
        (late["event"], late["isr"]) = ("isr".into(), json!([1, 2]));
        let before = lines(&format!("{IN_ONE} elect 2 2; {before}"));
        let after = lines(&format!("write v2; append 2 1 2 v2; {copy}; hw 2 2; ack v2"));
        require_with("", &[trace(json!({}), &[before, vec![late], after].concat())], code, words);
    };
    let copy = "append 3 1 2 v2";
    for origin in [json!({"node": 1}), json!({"epoch": 1}), json!({"node": 1, "epoch": 1})] {
        check("isr 2 3", origin.clone(), copy, 0, "clean");
        check("isr 2 3", origin, "append 1 1 2 v2", 1, "hw-within-isr");
    }
    check("isr 2 3", json!({}), copy, 3, "give those lines `node` and `epoch`");
    check("isr 2 3", json!({"node": 2}), copy, 1, "hw-within-isr");
    check("isr 2 3", json!({"epoch": 2}), copy, 1, "hw-within-isr");
    // Neither ISR has the record.
    check("isr 2 3", json!({}), "", 1, "hw-within-isr");
    // Node 1 cannot have logged these.
    for before in ["", "isr 2 3; fetch 1 2 2", "isr 2 3; restart 1"] {
        check(before, json!({}), copy, 1, "hw-within-isr");
    }
}

#[test]
fn an_epoch_has_one_winner() {
    in_both_forms(&["", "elect 2 2", "elect 3 2"], 1, "is elected in epoch 2");
    in_both_forms(&["", "elect 2 2; elect 2 3", "elect 3 2"], 1, "is elected in epoch 2");
    in_both_forms(&["", "elect 2 1"], 1, "whose leader is 1");
    in_both_forms(&["elect 1 1", "elect 2 2", "", "elect 2 2"], 0, "clean");
    require_with("--except epoch-order", &[file(&format!("{IN_ONE} elect 2 1"))], 0, "clean");
}

#[test]
fn a_record_has_its_writes_value_or_a_digest() {
    for (field, requested, stored, code) in [
        ("value", ["x", "y"], ["x", "q"], 1),
        ("value", ["x", "y"], ["y", "x"], 1),
        ("value", ["9dd4e461", "41529076"], ["9dd4e461", "7694f4a6"], 1),
        ("key", ["k", "l"], ["k", "k"], 1),
        ("value", ["x", "y"], ["9dd4", "4152"], 0),
        ("value", ["0", "1"], ["0", "31"], 0),
        ("value", ["x", "y"], ["x", "md5:41529076"], 0),
        ("value", ["x", "a value that is too long"], ["x", "a val..."], 0),
        ("value", ["x", "a short text"], ["x", "a sho..."], 0),
        ("value", ["x", "a sho…"], ["x", "a short text"], 0),
        ("value", ["x", "a short text"], ["x", "other..."], 1),
        ("value", ["x", "a short text"], ["x", "a sho"], 1),
    ] {
        let with = |text: &str, texts: [&str; 2]| {
            let mut all = lines(text);
            all.iter_mut().zip(texts).for_each(|(line, text)| line[field] = text.into());
            trace(json!({"nodes": [1], "min_insync_replicas": 1}), &all)
        };
        let client = with("write v1; write v2", requested);
        let files =
            [client, with("append 1 0 1 v1; append 1 1 1 v2; hw 1 2; ack v1; ack v2", stored)];
        let words = if code == 0 { "taken for a digest" } else { "but its write has" };
        require_with("", &files, code, words);
        require_with("", &[files.concat()], code, words);
    }
}

#[test]
fn a_digest_may_equal_its_number_by_chance() {
    for (requested, stored, code) in [
        ([1, 2, 3, 4], [1, 1, 1, 1], 0),
        ([1, 2, 3, 4], [7, 4, 3, 9], 0),
        ([1, 2, 3, 4], [1, 2, 4, 3], 1),
        ([1, 2, 3, 1], [1, 7, 8, 9], 1),
    ] {
        let mut all = lines(
            "write v1; write v2; write v3; write v4; append 1 0 1 v1; append 1 1 1 v2; append 1 2 1 v3; append 1 3 1 v4; hw 1 4",
        );
        for (line, value) in all.iter_mut().zip(requested.into_iter().chain(stored)) {
            line["value"] = value.into();
        }
        let words = if code == 0 { "taken for a digest" } else { "but its write has" };
        require_with(
            "",
            &[trace(json!({"nodes": [1], "min_insync_replicas": 1}), &all)],
            code,
            words,
        );
    }
}

#[test]
fn each_member_has_had_each_committed_record() {
    let (second, lacks) = ("append 2 1 1 v2", "the file of 3, a member of the ISR");
    let joins = "isr 1 2; append 1 1 1 v2; hw 1 2; isr 1 2 3";
    by_node(&[joins, second], 3, lacks);
    by_node(&[&format!("{joins}; isr 1 2"), second, "restart 3"], 3, lacks);
    by_node(&[joins, &format!("{second}; elect 2 2; isr 1 2; hw 2 2")], 3, lacks);
    by_node(&["append 1 1 1 v2; hw 1 2", second], 3, lacks);
    by_node(&["append 1 1 1 v2; hw 1 2; isr 1 2", second], 0, "clean");
    by_node(&[joins, second, "append 3 1 1 v2; restart 3; truncate 3 1"], 0, "clean");
    // It has got a snapshot.
    by_node(&[&format!("{joins}; append 1 2 1 v3"), second, "append 3 2 1 v3"], 0, "clean");
}

#[test]
fn a_read_sees_the_answers_in_its_own_file() {
    let check = |rest: &str, client, code, words| {
        let leader = format!("write v2; append 1 1 1 v2; hw 1 2; {rest}");
        by_node(&[&leader, "append 2 1 1 v2", "append 3 1 1 v2", client], code, words);
    };
    check("ack v2; read 1 1 v1", "", 1, "--except fresh-reads");
    check("ack v2; restart 1; hw 1 1; elect 1 2; read 1 1 v1", "", 1, "acknowledged before");
    check("read 1 1 v1; ack v2; read 1 2 v2; local_read 1 1 v1", "", 0, "clean");
    check("", "ack v2; read 1 1 v1", 0, "clean");
}
