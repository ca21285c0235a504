//! The commands with the models of Kafka's history: lists, refusals and messages.

use crate::support::command::{Folder, Printed, highwater, run};
use highwater::isr::IsrModel;
use highwater::model::Model;
use predicates::prelude::PredicateBooleanExt;
use predicates::str::contains;

/// The names that a list gives.
fn listed(what: &str, model: &str) -> Vec<String> {
    let rows = highwater(&["list", what, "--model", model, "--json"], 0).json();
    let rows = rows.as_array().unwrap();
    rows.iter().map(|row| row["name"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn lists_have_the_operations_of_the_specification() {
    // The actions of KafkaReplication.tla and of Kip101.tla, and of AsyncIsr.tla.
    let steps = [
        "controller_shrink_isr",
        "controller_elect_leader",
        "become_leader",
        "leader_expand_isr",
        "leader_shrink_isr",
        "leader_write",
        "leader_advance_hw",
        "become_follower",
        "follower_fetch",
        "follower_truncate",
    ];
    assert_eq!(listed("operations", "kip:101"), steps);
    let steps = [
        "controller_shrink_isr",
        "controller_handle_request",
        "leader_request_shrink",
        "leader_request_expand",
        "leader_write",
        "leader_handle_update",
        "follower_replicate",
    ];
    assert_eq!(listed("operations", "kip:async-isr"), steps);
    let isr = listed("operations", "isr");
    assert_eq!((isr.len(), isr[0].as_str(), isr[19].as_str()), (20, "write", "crash_losing"));
}

#[test]
fn lists_have_only_the_models_own_rules() {
    assert_eq!(listed("rules", "kip:truncate-to-hw"), [""; 0]);
    assert_eq!(listed("rules", "kip:101"), ["truncation"]);
    assert_eq!(
        listed("rules", "kip:320-first-try"),
        [
            "truncation",
            "fence-fetch",
            "fence-high-watermark",
            "fence-isr",
            "expand-in-current-epoch"
        ]
    );
    assert_eq!(listed("rules", "kip:320").len(), 6);
    assert_eq!(listed("rules", "isr").len(), IsrModel::default().rules().len());
    assert_eq!(listed("invariants", "kip:async-isr"), ["valid-high-watermark"]);
    let of_kip = [
        "epoch-order",
        "weak-isr",
        "strong-isr",
        "leader-in-isr",
        "own-hw-monotonicity",
        "repeatable-reads",
        "truncation-above-own-hw",
    ];
    assert_eq!(listed("invariants", "kip:279"), of_kip);
    // Fourteen that are always checked, and one that is checked only if it is named.
    assert_eq!(listed("invariants", "isr").len(), 14 + 5 + 1);
    for what in ["variants", "profiles"] {
        let none = format!("--model: the model kip:101 has no {what}\n");
        highwater(&["list", what, "--model", "kip:101"], 2).stderr(contains(none));
    }
}

#[test]
fn unknown_rules_cannot_be_disabled() {
    for command in ["search", "explore --replicas 2"] {
        let without = |model: &str, rule: &str, code: i32| {
            let size = "--max-records 1 --log-size 1";
            run(&format!("{command} --model {model} --without {rule} {size}"), code)
        };
        without("kip:101", "fence-isr", 2).stderr(contains(
            "--without: kip:101 has no rule \"fence-isr\"; expected truncation\n",
        ));
        without("kip:truncate-to-hw", "truncation", 2)
            .stderr(contains("kip:truncate-to-hw has no rule \"truncation\"; there are none"));
        without("kip:101", "courage", 2)
            .stderr(contains("--without: kip:101 has no rule \"courage\"; expected truncation\n"));
        without("kip:101", "truncation", 1);
    }
    let folder = Folder::new();
    let scenario = include_str!("../../../corpus/regressions/kip-101-weak-isr.json");
    let without = "\"without\": [\"fence-isr\"], \"parameters\"";
    folder.write("scenario.json", scenario.replace("\"parameters\"", without));
    folder.run("replay scenario.json", 2).stderr(contains(
        "at without[0]: kip:101 has no rule \"fence-isr\"; expected truncation\n",
    ));
}

#[test]
fn a_search_reports_its_sizes() {
    let sizes = ["--replicas", "2", "--log-size", "1", "--max-records", "1", "--show-coverage"];
    let search = ["search", "--model", "kip:320", "--sequences", "1", "--max-leader-epoch", "0"];
    highwater(&[&search[..], &sizes].concat(), 0).stdout(
        contains(
            "Tested       4 invariants\nWith         replicas 2, log size 1, max records 1, max leader epoch 0,",
        )
        .and(contains("seed 0, 1 sequence, "))
        // The longest name does not push its numbers out of their columns.
        .and(contains("\noperations                 generated    applied "))
        .and(contains("\n  controller_elect_leader          1          1 ")),
    );
    highwater(&["search", "--model", "kip:async-isr", "--sequences", "1"], 0).stdout(contains(
        "Tested       1 invariant\nWith         replicas 3, max offset 2, max version 2, hw over both,",
    ));
    highwater(&["search", "--invariant", "committed-prefix-agreement"], 1)
        .stdout(contains("\n1 invariant tested, "));
}
