//! What a trace in one file is excused for, beside what it is not; and the options that give up an invariant.

use super::trace_verdicts::{lines, require_with, trace};
use crate::support::command::{Folder, Printed};
use serde_json::json;

/// The first write, which all nodes have, and know to be committed.
const FIRST: &str =
    "write v1; append 1 0 1 v1; append 2 0 1 v1; append 3 0 1 v1; hw 1 1; ack v1; hw 2 1; hw 3 1;";

#[track_caller]
fn require(options: &str, text: &str, code: i32, words: &str) {
    require_with(options, &[trace(json!({}), &lines(text))], code, words);
}

#[test]
fn without_a_hw_answers_show_the_commits() {
    let copied = "write v1; append 1 0 1 v1; append 2 0 1 v1;";
    let all = format!("{copied} append 3 0 1 v1;");
    require("", &format!("{all} ack v1"), 0, "NOT TESTED: hw-monotonicity");
    require("", &format!("{all} read 2 1 v1; ack v1"), 0, "no `hw` line");
    let of_model = trace(json!({"model": "raft"}), &lines(&format!("{all} ack v1")));
    require_with("", &[of_model], 0, "no `hw` line");
    require("", &format!("{copied} isr 1 2; crash 2; isr 1; ack v1"), 0, "clean");
    require("", &format!("{copied} ack v1"), 1, "min-insync-admission");
    require("", &format!("{copied} read 2 1 v1; append 3 0 1 v1; ack v1"), 1, "read-below-hw");
    require("", &format!("{all} ack v1; elect 2 2; truncate 2 0"), 1, "prefix-agreement");
}

#[test]
fn a_commit_may_overtake_a_read() {
    let second = format!("{FIRST} write v2; append 1 1 1 v2; append 2 1 1 v2; append 3 1 1 v2;");
    require("", &format!("{second} hw 1 2; read 2 1 v1; ack v2"), 0, "clean");
    require("", &format!("{second} hw 1 2; read 1 2 v1"), 1, "read-below-hw");
    require("", &format!("{second} read 1 2 v2"), 1, "read-below-hw");
    let stale = format!("{second} hw 1 2; ack v2; read 2 1 v1");
    require("", &stale, 1, "--except fresh-reads");
    require("--except fresh-reads", &stale, 0, "NOT APPLICABLE: fresh-reads");
    require("--except fresh-reads", &format!("{second} read 1 2 v2"), 1, "read-below-hw");
}

#[test]
fn reads_need_no_lines_of_writes() {
    let text = "append 1 0 1 v1; append 2 0 1 v1; append 3 0 1 v1; hw 1 1; read 1 1 v1";
    require("", text, 0, "client-linearizability");
}

#[test]
fn only_a_leader_must_have_what_it_has_lost() {
    let lost = format!("{FIRST} crash 2; truncate 2 0; hw 2 0; restart 2;");
    require("", &lost, 0, "clean");
    require("", &format!("{lost} elect 2 2"), 1, "committed-prefix-agreement");
    require("", &format!("{FIRST} truncate 2 0"), 1, "hw-within-isr");
}

#[test]
fn a_record_that_nobody_has_gives_up_its_offset() {
    let again = "crash 1; truncate 1 1; restart 1; append 1 1 1 v3";
    require("", &format!("{FIRST} append 1 1 1 v2; {again}"), 0, "clean");
    require("", &format!("{FIRST} append 1 1 1 v2; append 2 1 1 v2; {again}"), 1, "epoch-order");
}

#[test]
fn a_deposed_first_leader_may_take_a_leader_write() {
    let deposed = "isr 2 3; elect 2 2; write v1; append 1 0 1 v1; ack v1;";
    let mut all =
        lines(&format!("{deposed} write v2; append 2 0 2 v2; append 3 0 2 v2; hw 2 1; ack v2"));
    all[2]["ack"] = "LEADER".into();
    require_with("", &[trace(json!({}), &all)], 0, "clean");
}

#[test]
fn another_nodes_fetch_hides_no_stale_one() {
    let start = format!("{FIRST} append 1 1 1 v2; elect 2 2; fetch 3 2 2; handled 3 2 2;");
    let between =
        |line| format!("{start} fetch 3 1 1; fetch 1 2 2; handled 1 2 2; {line}; handled 3 1 1");
    require("", &between("append 3 1 1 v2"), 1, "change its log");
    require("", &between("isr 2 3"), 0, "clean");
}

#[test]
fn a_small_isr_may_commit_if_that_is_waived() {
    let text = format!("{FIRST} isr 1; append 1 1 1 v2; hw 1 2");
    require(
        "",
        &text,
        1,
        "only since KIP-966. If yours need not, add `--except committed-on-min-insync`",
    );
    require("--except committed-on-min-insync", &text, 0, "NOT APPLICABLE: committed-on");
    require("--invariant hw-monotonicity,acked-durability", &text, 0, "2 invariants tested");
    require("--invariant stale-epoch-rejection", &text, 3, "NOT TESTED: stale-epoch-rejection\n");
    let header = json!({"invariants": ["hw-monotonicity"]});
    require_with("--invariant committed-on-min-insync", &[trace(header, &lines(&text))], 1, "KIP");
}

#[test]
fn follower_hw_excuses_one_fall_under_a_new_leader() {
    let start = "append 1 0 1 v1; append 2 0 1 v1; append 3 0 1 v1; hw 1 1; hw 3 1;";
    let fetched = format!("{start} elect 2 2; fetch 3 2 2; hw 3 0; handled 3 2 2;");
    require("", &fetched, 1, "--except follower-hw");
    for (text, code) in [
        (fetched.clone(), 0),
        (format!("{start} elect 2 2; hw 3 0"), 0),
        (format!("{fetched} hw 3 1; hw 3 0"), 1),
        (format!("{start} hw 3 0"), 1),
        (format!("{start} elect 3 2; hw 3 0"), 1),
        (format!("{start} elect 2 2; isr 1 2; truncate 3 0; hw 3 0"), 1),
    ] {
        require("--except follower-hw", &text, code, if code == 0 { "clean" } else { "hw-mono" });
    }
}

#[test]
fn without_epoch_order_only_values_are_compared() {
    let rewritten = |value| {
        format!(
            "{FIRST} elect 2 2; isr 1 2; crash 3; truncate 3 0; append 3 0 2 {value}; restart 3"
        )
    };
    require("", &rewritten("v1"), 1, "--except epoch-order");
    require("--except epoch-order", &rewritten("v1"), 0, "clean");
    require("--except epoch-order", &rewritten("v2"), 1, "committed-prefix-agreement");
}

#[test]
fn catch_up_excuses_a_replica_that_stays_out() {
    let mut all = lines(&format!("{FIRST} isr 1 2"));
    all.push(json!({"event": "recovered", "write_accepted": true, "ticks": 9}));
    require_with("", &[trace(json!({}), &all)], 1, "outside the ISR");
    require_with("--except catch-up", &[trace(json!({}), &all)], 0, "clean");
}

#[test]
fn unknown_and_contradictory_names_are_refused() {
    let folder = Folder::new();
    folder.write("trace", trace(json!({}), &lines(FIRST)));
    for (options, words) in [
        ("--except folower-hw", "follower-hw"),
        ("--invariant hw-monotonic", "hw-monotonicity"),
        ("--invariant epoch-order --except epoch-order", "both name epoch-order"),
    ] {
        let said = folder.run(&format!("validate trace trace {options}"), 2).errors();
        assert!(said.contains(words), "{said}");
    }
}

#[test]
fn a_report_names_no_key_if_the_trace_has_none() {
    let second = format!("{FIRST} write v2; append 1 1 1 v2; append 2 1 1 v2; append 3 1 1 v2;");
    let early = format!("{second} read 1 2 v2");
    require("", &early, 1, "a linearizable read of the log at 1 returned 2,");
    require(
        "",
        &format!("{second} hw 1 2; ack v2; read 2 1 v1"),
        1,
        "all that clients saw of the log;",
    );
    let mut keyed = lines(&early);
    for line in keyed.iter_mut().filter(|it| it.get("value").is_some()) {
        line["key"] = "k".into();
    }
    require_with("", &[trace(json!({}), &keyed)], 1, "a linearizable read of k at 1");
}
