//! Regression tests after harmless changes of the code. Each change is made in reverse, in the finding: a file that lacks
//! a round trip looks as if the code had gained one.

use crate::support::command::{Folder, Printed, limited};
use crate::support::example;
use crate::support::files::files;
use assert_cmd::assert::Assert;
use serde_json::{Value, json};

fn run(folder: &Folder, program: &str, line: &str) -> Assert {
    limited(example::program(program)).args(line.split(' ')).current_dir(folder.path("")).assert()
}

fn find(folder: &Folder, program: &str, rule: &str) -> Value {
    run(folder, program, &format!("search --without {rule}")).code(1);
    serde_json::from_slice(&std::fs::read(&files(folder.path("findings"))[0]).unwrap()).unwrap()
}

fn rename(steps: &mut [Value], field: &str) {
    for name in steps.iter_mut().filter_map(|step| step.get_mut(field)) {
        *name = format!("Old{}", name.as_str().unwrap()).into();
    }
}

/// Removes all deliveries of the first two kinds of messages.
fn remove_round_trip(steps: &mut Vec<Value>) {
    let kind = |step: &Value| Some(step["message"].as_str()?.split([' ', '(']).next()?.to_owned());
    for _ in 0..2 {
        let first = steps.iter().find_map(kind).unwrap();
        steps.retain(|step| kind(step).as_ref() != Some(&first));
    }
}

fn assert_fails_until_fixed(program: &str, rule: &str) {
    let folder = Folder::new();
    let finding = find(&folder, program, rule);
    let changes: [fn(&mut Vec<Value>); 3] =
        [|it| rename(it, "timer"), |it| rename(it, "message"), remove_round_trip];
    for change in changes {
        let mut finding = finding.clone();
        change(finding["operations"].as_array_mut().unwrap());
        finding["expect"]["operation"] = finding["operations"].as_array().unwrap().len().into();
        folder.write("old.json", finding.to_string());
        let failed =
            run(&folder, program, &format!("replay --regression old.json --without {rule}"))
                .code(1)
                .text();
        assert!(failed.contains("is clean in this run, but"), "the change has no effect: {failed}");
        run(&folder, program, "replay --regression old.json").code(0);
    }
}

#[test]
fn a_finding_of_raft_fails_until_its_fix() {
    assert_fails_until_fixed("raft", "commit-own-term");
}

#[test]
fn a_finding_of_isr_fails_until_its_fix() {
    assert_fails_until_fixed("isr", "wait-for-joiner");
}

#[test]
fn a_finding_of_paxos_fails_until_its_fix() {
    assert_fails_until_fixed("multi_paxos", "pick-highest");
}

#[test]
fn a_run_that_cannot_be_followed_needs_its_search() {
    let folder = Folder::new();
    let mut finding = find(&folder, "fixed_leader", "sync-before-send");
    // Followers send each other nothing.
    finding["operations"] =
        vec![json!({"op": "deliver", "from": "node-2", "to": "node-3", "message": "Gossip"}); 20]
            .into();
    let test = |finding: &Value, code| {
        folder.write("old.json", finding.to_string());
        run(&folder, "fixed_leader", "replay --regression old.json").code(code).text()
    };
    assert!(test(&finding, 0).contains("a new search of 4096 sequences is clean too"));
    finding.as_object_mut().unwrap().remove("found");
    let text = test(&finding, 3);
    let renewal =
        text.lines().find_map(|line| Some(&line[line.find("search --model")?..])).unwrap();
    run(&folder, "fixed_leader", &renewal.replace('\'', "")).code(1);
}

#[test]
fn a_claimed_fault_must_be_possible_and_happen() {
    let folder = Folder::new();
    let search =
        |options: &str| run(&folder, "fixed_leader", &format!("search --sequences 200 {options}"));
    assert!(search("--faults crash,controller").code(2).errors().contains("no controller"));
    search("--faults io_error --require-coverage").code(0);
    let untested = search("--faults io_error --require-coverage --weights io_error=0").code(3);
    assert!(untested.text().contains("NOT TESTED: the fault io_error"));
}
