//! With a trace for each node, one file can prove a violation; what needs an order between files cannot.

use super::trace_verdicts::{lines, require_with, trace};
use serde_json::json;

/// The first write in the leader's file, and two records in those of its followers.
const LEADER: &str = "write v1; append 1 0 1 v1; hw 1 1; ack v1; write v2;";
const SECOND: &str = "append 2 0 1 v1; hw 2 1; append 2 1 1 v2;";
const THIRD: &str = "append 3 0 1 v1; hw 3 1; append 3 1 1 v2;";

/// `more` continues the files of the three nodes, and may begin further ones.
#[track_caller]
fn require(options: &str, more: &[&str], code: i32, words: &str) {
    let starts = [LEADER, SECOND, THIRD];
    let file = |index: usize| {
        let text = [starts.get(index), more.get(index)].map(|it| it.copied().unwrap_or_default());
        trace(json!({}), &lines(&text.concat()))
    };
    require_with(options, &(0..more.len().max(3)).map(file).collect::<Vec<_>>(), code, words);
}

#[test]
fn a_leaders_file_shows_its_admissions() {
    for (leader, code, words) in [
        ("append 1 1 1 v2; hw 1 2; isr 1; ack v2", 0, "clean"),
        ("append 1 1 1 v2; isr 1; hw 1 2; isr 1 2; ack v2", 0, "clean"),
        ("append 1 1 1 v2; isr 1; hw 1 2; ack v2; isr 1 2", 1, "committed it with the ISR {1}"),
        ("isr 1; append 1 1 1 v2", 1, "appended 2 of epoch 1 at offset 1 with the ISR {1}"),
        ("append 1 1 1 v2; ack v2; write v3; hw 1 2", 1, "was accepted, but HW is 1"),
    ] {
        require("", &[leader], code, words);
    }
}

#[test]
fn a_later_leader_does_not_hide_a_weak_commit() {
    let weak = "append 1 1 1 v2; isr 1; hw 1 2; ack v2;";
    let successor = "elect 2 2; isr 2 3; hw 2 2";
    require("", &[&format!("{weak} fetch 1 2 2"), successor], 1, "min-insync-admission");
    // Without `fetch` lines, node 1 may have had this HW from its successor.
    require("", &[weak, successor], 3, "UNDECIDED min-insync-admission");
}

#[test]
fn a_node_may_relay_what_the_files_do_not_show() {
    let early = "append 1 1 1 v2; ack v2; write v3; hw 1 2";
    require("", &[early, "elect 2 2"], 3, "UNDECIDED min-insync-admission");
    require("", &[early, "hw 2 2; elect 2 2"], 1, "was accepted, but HW is 1");
    // A retry may follow where the file of the second leader ends.
    let replaced = "truncate 2 1; elect 2 2; append 2 1 2 v3; hw 2 2";
    require("", &["append 1 1 1 v2", replaced, "ack v2"], 3, "UNDECIDED acked-durability");
    require("", &["append 1 1 1 v2; ack v2", replaced], 1, "VIOLATED acked-durability");
    require("", &["append 1 1 1 v2", replaced, "", "ack v2"], 1, "VIOLATED acked-durability");
}

#[test]
fn an_isr_in_another_file_proves_nothing() {
    let (leader, controller) = ("append 1 1 1 v2; isr 1; hw 1 2; ack v2", "isr 1; isr 1 2");
    require("", &[leader, "", "", controller], 3, "if the leader logs each change");
    let untested = "NOT TESTED: linearizable-read-below-hw, min-insync-admission";
    require("", &["append 1 1 1 v2; hw 1 2; ack v2", "", "", controller], 0, untested);
}

#[test]
fn a_nodes_file_shows_its_reads() {
    for (files, code, words) in [
        (["append 1 1 1 v2; hw 1 2; read 1 2 v2", "read 2 1 v1"], 0, "clean"),
        (["append 1 1 1 v2; read 1 2 v2; hw 1 2", ""], 1, "above HW 1"),
        (["append 1 1 1 v2; read 1 1 v2; hw 1 2", ""], 1, "above HW 1"),
        (["append 1 1 1 v2; hw 1 2; read 1 2 v1", ""], 1, "as the last value up to 2"),
        (["append 1 1 1 v2", "read 2 2 v2"], 1, "above HW 1"),
        (["append 1 1 1 v2; hw 1 2", "read 2 2 v2"], 3, "unless another node had committed it"),
    ] {
        require("", &files, code, words);
    }
}

#[test]
fn a_nodes_file_shows_whom_it_obeys() {
    let (leader, successor) = ("append 1 1 1 v2; append 1 2 1 v3", "elect 2 2");
    let obeys = "fetch 3 1 1; append 3 2 1 v3; handled 3 1 1";
    for (third, code, words) in [
        (format!("{obeys}; fetch 3 2 2; handled 3 2 2"), 0, "clean"),
        (format!("fetch 3 2 2; handled 3 2 2; {obeys}"), 1, "stale-epoch-rejection"),
        (format!("elect 2 2; {obeys}"), 3, "whether it knew of the new leader"),
    ] {
        require("", &[leader, successor, &third], code, words);
    }
}

#[test]
fn a_leader_cuts_no_committed_record() {
    let (leader, cut) = ("append 1 1 1 v2; hw 1 2; ack v2", "elect 2 2; truncate 2 1");
    require("", &[leader, cut], 1, "the leader of epoch 2, cuts 2 of epoch 1");
    require("", &[leader, cut, "elect 3 3"], 3, "unless the node had heard of a later leader");
    require("", &[leader, "elect 2 2; crash 2; truncate 2 1"], 0, "clean");
    require("", &["append 1 1 1 v2", cut], 0, "clean");
}

#[test]
fn a_followers_hw_may_come_from_a_later_leader() {
    let lacking = "truncate 2 1; elect 2 2";
    require("", &["append 1 1 1 v2; elect 1 3", lacking, "hw 3 2"], 0, "clean");
    require("", &["append 1 1 1 v2; hw 1 2", lacking, "elect 3 3"], 1, "epoch 2 lacks");
}

#[test]
fn only_a_follower_that_keeps_its_commits_may_lower_its_hw() {
    let (options, leader) = ("--except follower-hw", "append 1 1 1 v2");
    require(options, &[leader, "elect 2 2; hw 2 0"], 1, "HW of 2 went back");
    let cuts = "fetch 3 2 2; truncate 3 0; hw 3 0; handled 3 2 2";
    require(options, &[leader, "elect 2 2", cuts], 1, "HW of 3 went back");
}

#[test]
fn the_options_apply_to_several_files() {
    let files = ["append 1 1 1 v2", "elect 2 2", "fetch 3 2 2; hw 3 0; handled 3 2 2"];
    require("", &files, 1, "--except follower-hw");
    require("--except follower-hw", &files, 0, "NOT APPLICABLE: follower-hw");
    require("--except hw-monotonicity", &files, 0, "clean");
    require("--invariant hw-within-isr", &files, 3, "NOT TESTED: hw-within-isr\n");
    let paxos = ["append 1 1 1 v2", "elect 2 2; truncate 2 0; append 2 0 2 v1; hw 2 1"];
    require("", &paxos, 1, "--except epoch-order");
    require("--except epoch-order", &paxos, 0, "clean");
}

#[test]
fn a_record_that_only_its_leader_had_is_forgotten() {
    let again =
        "append 1 1 1 v2; append 1 2 1 v3; crash 1; truncate 1 2; restart 1; append 1 2 1 v4";
    require("", &[again], 0, "clean");
    require("", &[again, "append 2 2 1 v3"], 1, "epoch-order");
}

#[test]
fn a_clients_file_hides_no_wrong_read() {
    let read = |value| format!("append 1 1 1 v2; read 1 1 {value}");
    require("", &[&read("v1"), "", "", "write v3"], 0, "clean");
    require("", &[&read("v2"), "", "", "write v3"], 1, "no file shows to be committed");
    let rival = "truncate 2 1; elect 2 2; append 2 1 2 v3; hw 2 2; read 2 2 v3";
    let files = ["append 1 1 1 v2; hw 1 2", rival, "", "write v3"];
    require("--invariant linearizable-read-below-hw", &files, 0, "clean");
}

#[test]
fn a_missing_file_may_have_the_commit_of_a_read() {
    let files = [format!("{SECOND} read 2 2 v2"), THIRD.to_owned()];
    let files = files.map(|it| trace(json!({}), &lines(&it)));
    require_with("", &files, 3, "if the files are complete");
}

#[test]
fn commit_and_down_lines_prove_no_violation() {
    require("", &["append 1 1 1 v2; commit 2; ack v2; read 1 2 v2"], 0, "clean");
    require("", &["down 1; truncate 1 0; hw 1 0; crash 1"], 0, "clean");
}

#[test]
fn a_write_is_kept_under_a_later_epoch() {
    let file = |node: u32, start: &str| {
        let mut all = lines(&format!("{start} truncate {node} 0"));
        all.push(json!({"event": "append", "node": node, "offset": 0, "epoch": 2, "value": 1}));
        trace(json!({}), &all)
    };
    let second = format!("{SECOND} elect 2 2;");
    let files = [file(1, LEADER), file(2, &second), file(3, THIRD)];
    require_with("--except epoch-order", &files, 0, "clean");
}

#[test]
fn an_acknowledged_write_needs_an_append() {
    let unwritten = "write v3; ack v3";
    require("", &[unwritten], 3, "write 3 was acknowledged, but no `append` names it");
    require("", &["", "", "", unwritten], 3, "if the files are complete");

    let leader = format!("{LEADER} {unwritten}");
    let file = |text: &str| trace(json!({}), &lines(text));
    // The append may be in a missing file, or before the beginning of one.
    require_with("", &[file(&leader), file(SECOND)], 0, "clean");
    require_with("", &[file(&leader), file(SECOND), file("append 3 1 1 v2")], 0, "clean");
    let unnamed = [leader.as_str(), SECOND, THIRD].map(|text| {
        let mut all = lines(text);
        for line in all.iter_mut().filter(|it| it["event"] == "append") {
            line.as_object_mut().unwrap().shift_remove("write");
        }
        trace(json!({}), &all)
    });
    require_with("", &unnamed, 3, "write 3 was acknowledged");
}

#[test]
fn a_hw_is_judged_at_the_end_of_a_step() {
    let file = |steps: &str| {
        let end = json!({"event": "step"});
        let steps: Vec<_> = steps.split('|').map(lines).collect();
        trace(json!({"tells_steps": true}), &steps.join(&end))
    };
    let [first, second, third] = [1, 2, 3].map(|node| format!("append {node} 0 1 v1 |"));
    for (rest, code, words) in [
        ("hw 1 0; hw 1 1 |", 0, "clean"),
        ("crash 1; hw 1 0; restart 1 |", 0, "clean"),
        ("hw 1 0 | hw 1 1 |", 1, "went back from 1 to 0"),
        ("hw 1 0; hw 1 0 |", 1, "went back from 1 to 0"),
        ("hw 1 0", 3, "UNDECIDED hw-monotonicity"),
    ] {
        let one = file(&format!("{first} {second} {third} hw 1 1 | {rest}"));
        require_with("", &[one], code, words);
        let leader = file(&format!("{first} hw 1 1 | {rest}"));
        require_with("", &[leader, file(&second), file(&third)], code, words);
    }
}
