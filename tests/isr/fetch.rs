//! The model `isr:fetch`: who stays in the ISR, and what its default exploration covers.

use crate::support::command::{Folder, Printed, run};
use highwater_base::test_size::sized;
use serde_json::{Value, json};

fn deliver(from: &str, to: &str, message: &str) -> Value {
    json!({"op": "deliver", "from": from, "to": to, "message": message})
}

fn timeout(node: &str, timer: &str) -> Value {
    json!({"op": "timeout", "node": node, "timer": timer})
}

/// Replays these steps after all nodes have learned their roles.
fn replay(steps: &[Value]) -> String {
    let assigned = ["node-1", "node-2", "node-3"].map(|to| deliver("controller", to, "Assign"));
    let (folder, steps) = (Folder::new(), [&assigned[..], steps].concat());
    folder.write(
        "run.json",
        json!({"format": "highwater-scenario/2", "model": "isr:fetch", "operations": steps})
            .to_string(),
    );
    folder.run("replay run.json", 0).text()
}

#[test]
fn a_follower_that_fetches_without_advancing_leaves_the_isr() {
    let printed = replay(&[
        json!({"op": "write", "node": "node-1", "value": "v1"}),
        deliver("node-2", "node-1", "Fetch"),
        deliver("node-1", "node-2", "Records"),
        deliver("node-2", "node-1", "Fetch"),
        deliver("node-3", "node-1", "Fetch"),
        timeout("node-1", "lag"),
        deliver("node-1", "controller", "AlterIsr { epoch: 1, isr: {node-1, node-2} }"),
    ]);
    assert!(!printed.contains("REFUSED"), "{printed}");
}

#[test]
fn a_misspelt_timer_names_the_valid_ones() {
    let printed = replay(&[timeout("node-1", "Lag")]);
    assert!(printed.contains("did you mean lag?"), "{printed}");
}

#[test]
fn a_minimum_above_the_number_of_nodes_is_refused() {
    let said = run("search --model isr:fetch --min-insync 4", 2).errors();
    assert!(said.contains("--min-insync: a minimum of 4 exceeds the number of nodes"), "{said}");
}

#[test]
fn the_default_exploration_needs_the_rules() {
    let rules = [
        "fence-old-leaders",
        "require-min-insync",
        "wait-for-joiner",
        "read-below-hw",
        "truncate-by-epoch",
        "confirm-reads",
        "sync-log",
        "keep-hw",
    ];
    for rule in &rules[..sized(1, rules.len())] {
        run(&format!("explore --model isr:fetch --without {rule}"), 1);
    }
}

#[test]
fn a_proof_names_what_its_bounds_leave_out() {
    let printed = run("explore --model isr:fetch --operations deliver=2,crash=1", 0).words();
    let (_, line) = printed.split_once("LEFT OUT: ").unwrap();
    let (line, _) = line.split_once("add them to `--operations`").unwrap();
    for (name, is_named) in
        [("timeout", true), ("power_loss", true), ("crash", false), ("lose_disk", false)]
    {
        assert_eq!(line.contains(name), is_named, "{name}: {line}");
    }
}
