//! `isr:distributed` beside broken links.

use crate::support::command::{Folder, Printed, run};
use highwater::model::Model;
use highwater_base::test_size::sized;
use highwater_engine::search::{SequenceOptions, Sequences};
use serde_json::{Value, json};
use std::collections::BTreeSet;

const DEAF_LEADERS: [&str; 3] =
    ["leader-sends-only", "leader-reaches-only-controller", "cut-controller-to-leader"];

/// What `replay --trace` prints of a clean run that consists of its case.
fn replayed(parameters: &Value) -> String {
    let folder = Folder::new();
    let scenario = json!({
        "format": "highwater-scenario/2",
        "model": "isr:distributed",
        "parameters": parameters,
        "operations": [],
    });
    folder.write("run.json", scenario.to_string());
    folder.run("replay run.json --trace", 0).text()
}

/// The number of elections in a clean run.
fn elections(parameters: &Value) -> u32 {
    elections_in(&replayed(parameters))
}

fn elections_in(text: &str) -> u32 {
    let epochs = text.split(" leader_epoch: ").skip(1);
    let epochs = epochs.filter_map(|rest| rest.split(',').next()?.parse::<u32>().ok());
    epochs.max().unwrap() - 1
}

#[test]
fn each_rule_of_revision_4_ends_its_stalls() {
    for (rule, min_insync, case) in [
        ("stop-when-deaf", 2, "cut-controller-to-leader,lone-read"),
        ("stop-when-deaf", 2, "cut-controller-to-follower,leader-restarts,lone-write"),
        ("stop-when-deaf", 1, "leader-sends-only,lone-write"),
        ("hand-over", 2, "leader-reaches-only-controller,lone-write"),
        ("join-in-turn", 1, "latency-3,cut-leader-to-controller,election,follower-restarts,busy"),
    ] {
        let options = format!("--nodes 3 --min-insync {min_insync} --stress recover,{case}");
        let search = format!("search --model isr:distributed --sequences 200 {options}");
        let text = run(&format!("{search} --without {rule} --shrink-for 1ms"), 1).text();
        assert!(text.contains("VIOLATED recovery"), "{case}");
        assert!(run(&search, 0).words().contains("progress: responsive in"), "{case}");
    }
}

#[test]
fn revision_3_stalls_under_each_deaf_leader() {
    let search = "search --model isr:distributed --without stop-when-deaf,hand-over,join-in-turn";
    for fault in DEAF_LEADERS {
        let text =
            run(&format!("{search} --sequences 8 --stress recover,{fault},steady"), 1).text();
        assert!(text.contains("the controller, which still names node-1 as the leader"), "{text}");
    }
}

#[test]
fn one_election_replaces_a_deaf_leader() {
    for fault in DEAF_LEADERS {
        for latency in 1..=3 {
            let case = format!("latency-{latency},{fault},wait-255,wait-255,lone-write");
            assert_eq!(elections(&json!({"stress": case})), 1, "{case}");
        }
    }
}

#[test]
fn too_few_brokers_do_not_depose_each_other() {
    for (nodes, min_insync, down) in [(2, 2, ""), (3, 3, ""), (3, 2, "follower-down,")] {
        let case = format!("below-minimum,{down}cut-leader-and-follower,wait-255,no-clients");
        let parameters = json!({"nodes": nodes, "min_insync": min_insync, "stress": case});
        assert_eq!(elections(&parameters), 0, "{nodes} brokers, {min_insync} in sync");
    }
}

#[test]
fn a_short_shrink_causes_no_election() {
    let is_calm = |parameters| {
        let text = replayed(&parameters);
        text.contains("isr: {node-1} }") && elections_in(&text) == 0
    };
    let away = "below-minimum,follower-cut-off,other-follower-cut-off,change";
    for ticks in (0..12).step_by(sized(5, 1)) {
        for latency in ["latency-1", "latency-3", "jitter-3"] {
            for leases in [0, 1] {
                let case = format!("{latency},{away},wait-{ticks},heal,wait-60,lone-write");
                assert!(is_calm(json!({"leases": leases, "stress": case})), "{case}");
            }
        }
        // Here the followers keep reporting, so the handover has begun.
        let case = format!("leader-reaches-only-controller,change,wait-{ticks},heal,wait-60,idle");
        assert!(is_calm(json!({"stress": case})), "{case}");
    }
}

#[test]
fn a_replay_says_what_its_case_does_and_leaves_open() {
    let text = replayed(&json!({"stress": "below-minimum,leader-down,follower-down,busy"}));
    assert!(text.contains("a node at a cut link is cut off"), "{text}");
    assert!(text.contains("\nNOT JUDGED: the success of requests, because"), "{text}");
}

#[test]
fn a_gray_failure_without_effect_is_refused() {
    for (options, reason) in [
        ("--stress leader-disk-hangs,busy", "does not except hung-disks"),
        ("--stress cut-leader-to-follower,busy --faults crash", "add cut"),
        ("--stress cut-leader-to-folower,busy", "cut-leader-to-follower"),
    ] {
        let errors = run(&format!("search --model isr:distributed {options}"), 2).errors();
        assert!(errors.contains(reason), "{errors}");
    }
}

#[test]
fn a_long_search_keeps_drawing_each_broken_link() {
    let model = highwater::isr_distributed::model();
    let options = SequenceOptions { operations: 1..=1, ..SequenceOptions::default() };
    let source = Sequences::usual(&model).source(&model, &options);
    let stress = model.parameters().into_iter().find(|it| it.name() == "stress").unwrap();
    let mut faults = BTreeSet::new();
    for sequence in 256..2048 {
        let case = stress.as_typed(&source.draw(0, sequence, Vec::new()).model);
        let is_gray =
            |it: &&str| it.starts_with("cut-") || it.starts_with("leader-") && it.contains("only");
        faults.extend(case.split(',').filter(is_gray).map(str::to_owned));
    }
    assert_eq!(faults.len(), 13, "{faults:?}");
}
