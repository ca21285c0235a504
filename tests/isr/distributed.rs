//! The model `isr:distributed`: the chapter's experiments, the losses that its rules stand for, and its limits.

use crate::support::command::{Folder, Printed, run};
use crate::support::files::project;
use highwater_base::test_size::sized;

/// The picture of a scenario in the model's folder, on lines that are wide enough for each event.
fn replay(name: &str, options: &str) -> String {
    let file = project("models/isr-distributed/scenarios").join(format!("{name}.json"));
    let folder = Folder::new();
    let mut command = folder.command(&format!("replay {options}"));
    command.arg(file).env("COLUMNS", "400").assert().code(0).text()
}

#[track_caller]
fn require_in_order(printed: &str, events: &[&str]) {
    events.iter().fold(printed, |rest, event| {
        rest.split_once(event).unwrap_or_else(|| panic!("{event:?} is missing:\n{printed}")).1
    });
    assert!(!printed.contains("REFUSED"), "a step is not possible:\n{printed}");
}

#[test]
fn the_chapters_experiments_have_their_outcomes() {
    let experiments: [(_, &[_]); 5] = [
        (
            "shrink-and-rejoin",
            &["epoch 1, ISR 1,2\n", "v1 is done", "#3: node-1 leads epoch 1, ISR 1,2,3"],
        ),
        ("refusal-before-append", &["v1 fails", "v2 is refused", "v3 is done", "[v1@1 v3@1] HW 0"]),
        (
            "blocked-read",
            &["r1 is refused", "r2 returns v1", "r3 returns nothing", "r4 is refused"],
        ),
        (
            "snapshot",
            &["node-3: Snapshot up to 2", "node-3: Records [v3] after 2", "r1 returns v3"],
        ),
        // Only node 3 can end with an empty log in epoch 2: it has not taken the late records.
        (
            "fenced-leader",
            &["node-3: Records [v1]", "r1 is refused", "v1 fails", "[] HW 0, epoch 2"],
        ),
    ];
    for (name, events) in experiments {
        require_in_order(&replay(name, ""), &[events, &["no invariant is violated"]].concat());
    }
}

#[test]
fn one_rule_prevents_each_loss() {
    for (name, rule) in [
        ("late-metadata", "keep-proposal"),
        ("late-request", "end-epoch-on-refusal"),
        ("unregistered-fetch", "register-first"),
        ("old-process", "fence-old-processes"),
    ] {
        let events = ["VIOLATED acked-durability", "v1 is done", &format!("PREVENTED BY {rule}")];
        require_in_order(&replay(name, ""), &events);
        assert!(!replay(name, &format!("--with {rule}")).contains("VIOLATED"));
    }
}

#[test]
fn only_fewer_losses_than_the_minimum_are_survived() {
    let search = format!("search --model isr:distributed --sequences {}", sized(2000, 100_000));
    run(&format!("{search} --require-coverage"), 0);
    let printed =
        run(&format!("{search} --excess-losses 1 --invariant acked-durability"), 1).text();
    assert!(printed.contains("loses"), "{printed}");
}

#[test]
fn an_exploration_confirms_reads_without_clocks() {
    let explore = "explore --model isr:distributed --operations deliver=5,write=1,read=1,timeout=1";
    let printed = run(&format!("{explore} --nodes 2 --min-insync 1"), 0).text();
    assert!(printed.contains("leases 0"), "{printed}");
    run(&format!("{explore} --nodes 2 --min-insync 1 --without confirm-reads"), 1);
    assert!(run(&format!("{explore} --leases 1"), 2).errors().contains("clocks"));
}
