//! The model `isr:distributed`: the chapter's experiments, the losses that its rules stand for, and its limits.

use crate::support::command::{Folder, Printed, run};
use crate::support::files::{project, regression};
use highwater::scenario::ScenarioFile;
use highwater_base::test_size::sized;

#[track_caller]
fn require_in_order(printed: &str, events: &[&str]) {
    events.iter().fold(printed, |rest, event| {
        rest.split_once(event).unwrap_or_else(|| panic!("{event:?} is missing:\n{printed}")).1
    });
    assert!(!printed.contains("REFUSED"), "a step is not possible:\n{printed}");
}

#[test]
fn one_rule_prevents_each_loss() {
    for (name, rule) in [
        ("late-metadata", "keep-proposal"),
        ("late-request", "end-epoch-on-refusal"),
        ("unregistered-fetch", "register-first"),
        ("old-process", "fence-old-processes"),
    ] {
        let file = project(format!("models/isr-distributed/scenarios/{name}.json"));
        let text = Folder::new()
            .command(&format!("replay --with {rule}"))
            .arg(file)
            .assert()
            .code(0)
            .text();
        assert!(!text.contains("VIOLATED"), "{text}");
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

#[test]
fn a_clean_search_says_what_service_it_has_tested() {
    let search = |options: &str, code| {
        let search = "search --model isr:distributed --sequences 200";
        run(&format!("{search} {options}"), code).words()
    };
    require_in_order(&search("", 0), &["load in 3 sequences, failover in 6", "at a time"]);
    let once = search("--faults crash,lose_disk --min-insync 3 --show-coverage", 0);
    require_in_order(&once, &["in a whole run", "losses in turn", "clock resets"]);
    assert!(once.contains("too few nodes"), "{once}");
    require_in_order(
        &search("--stress none --without keep-busy-followers", 0),
        &["LEFT OUT: load, failover"],
    );
    // Drawn cases show this bug too, and only `--keep-going` reports each kind.
    let kinds = search("--without keep-busy-followers --keep-going --json", 1);
    require_in_order(&kinds, &["\"groups\"", "\"isr-shrinks-under-load\""]);
    let busy = search("--without keep-busy-followers --stress load", 1);
    require_in_order(&busy, &["leaves the ISR", "stress load", "PREVENTED BY keep-busy-followers"]);
    run(
        "explore --model isr:distributed --operations write=1 --without keep-busy-followers --stress load",
        1,
    );
}

#[test]
fn a_search_without_snapshots_says_so() {
    let text = run("search --model isr:distributed --sequences 300 --retention 1000", 0).text();
    assert!(text.contains("a node catches up by a snapshot"), "{text}");
    // A fault that the model does not claim is no missed situation.
    let naming: Vec<_> = text.lines().filter(|line| line.contains("torn")).collect();
    assert!(matches!(naming[..], [line] if line.starts_with("NOT CHECKED: ")), "{text}");
}

#[test]
fn a_follower_that_dies_while_catching_up_blocks_no_write() {
    for ticks in 1..20 {
        // Without a later write, only the leader's timer can end the wait.
        for end in ["lone-write", "write,no-clients"] {
            let case = format!("follower-down,writes-30,heal,writes-{ticks},follower-down,{end}");
            run(
                &format!(
                    "search --model isr:distributed --nodes 2 --min-insync 1 --sequences 4 --stress {case}"
                ),
                0,
            );
        }
    }
}

#[test]
fn a_saved_run_keeps_its_checks_of_epochs() {
    let (folder, file) =
        (Folder::new(), project("tests/compatibility/stored/shrunk/ef290e4c/sync-decisions.json"));
    let mut json: serde_json::Value = std::fs::read_to_string(file).unwrap().parse().unwrap();
    let replay = |json: &serde_json::Value, code| {
        folder.write("run.json", json.to_string());
        folder.run("replay run.json", code).text()
    };
    assert!(replay(&json, 0).contains("at operation 7\n  node-1 knew of a later epoch"));
    json["parameters"]["further_epochs"] = true.into();
    assert!(replay(&json, 1).contains("at operation 3\n  controller had controller epoch 2"));
    json["parameters"] = serde_json::json!({});
    assert!(replay(&json, 1).contains("at operation 3"), "a handwritten file gets the defaults");
}

#[test]
fn a_joiner_that_is_always_refused_blocks_nothing() {
    for name in ["refused-joiner", "blocked-shrink"] {
        let text = Folder::new()
            .command("replay")
            .arg(project(format!("tests/isr/{name}.json")))
            .assert()
            .code(0)
            .text();
        require_in_order(&text, &["VIOLATED recovery", "PREVENTED BY drop-deaf-followers"]);
    }
}

#[test]
fn an_exploration_names_the_service_that_it_leaves_open() {
    for (options, expected) in [
        ("isr:distributed", [true, true]),
        ("isr:distributed --stress load", [false, true]),
        ("isr:distributed --stress leader-dies --nodes 2", [true, true]),
        ("isr:fetch", [false, true]),
    ] {
        let text = run(&format!("explore --model {options} --operations deliver=2"), 0).words();
        let gaps = text.split("NOT CHECKED: ").filter_map(|it| it.split_once(" ("));
        let names: Vec<_> = gaps.flat_map(|(names, _)| names.split("; ")).collect();
        assert_eq!(["load", "failover"].map(|it| names.contains(&it)), expected, "{text}");
    }
}

#[test]
fn coverage_is_required_only_of_the_given_stress() {
    let search = "search --model isr:fetch --invariant recovery --require-coverage --sequences 2";
    assert!(run(search, 3).text().starts_with("undecided (not tested: failover)"));
    run("search --model isr:fetch --require-coverage --sequences 100 --stress none", 0);
}

#[test]
fn a_stress_or_a_fault_without_effect_is_refused() {
    for (line, reason) in [
        ("search --model isr:fetch --stress load", "serving_under_load"),
        ("explore --model isr:fetch --stress leader-dies --faults drop", "add crash"),
        ("search --model isr:fetch --stress responsive", ".responsive()"),
        ("search --model isr:distributed --stress leader-down", "ends with its clients"),
        ("search --model isr:distributed --stress leader-dwon,busy", "leader-down"),
        ("search --model isr:distributed --stress wait-300,busy", "0 to 255"),
        ("search --model isr:distributed --stress jitter-0,busy", "1 to 65535"),
        ("search --model isr:distributed --stress latency-4,busy", "at least 4 ticks"),
        ("search --model isr:distributed --stress follower-slow,busy --faults crash", "add cut"),
        (
            "search --model isr:distributed --stress follower-paused,busy --faults crash",
            "add pause",
        ),
        ("explore --model isr:distributed --faults clock_reset", "no clocks"),
        ("search --model isr:distributed --faults crash,clock_reset --leases 0", "no clocks"),
        ("explore --model isr:distributed --stress load --no-second-phase", "after recovery"),
    ] {
        assert!(run(line, 2).errors().contains(reason), "{line}");
    }
}

#[test]
fn a_clean_search_states_the_limits_of_losses() {
    for (options, limits) in [
        ("", Some("1 of 3 nodes may lose power or a disk at a time")),
        ("--min-insync 1", Some("0 of 3 nodes may lose power or a disk at a time")),
        ("--faults crash", None),
        ("--faults power_loss", Some("1 of 3 nodes may lose power in a whole run")),
        (
            "--faults power_loss,lose_disk=1 --min-insync 3",
            Some(
                "1 of 3 nodes may lose a disk, and 2 of 3 nodes may lose power or a disk in a whole run",
            ),
        ),
    ] {
        let search = "search --model isr:distributed --sequences 200 --show-coverage";
        let text = run(&format!("{search} {options}"), 0).words();
        let said = text.split_once("NOT CHECKED: further losses (").map(|it| it.1);
        assert_eq!(said.and_then(|it| it.split(')').next()), limits, "{options}");
    }
}

#[test]
fn an_entry_in_a_snapshot_is_no_difference_between_logs() {
    let file = regression("isr-distributed-without-keep-busy-followers.json");
    let text = run(&format!("replay {}", file.display()), 0).text();
    assert!(
        text.contains("snapshot 8") && text.contains("differ at offset 17: node-1 has v18@1"),
        "{text}"
    );
}

#[test]
fn the_lease_of_an_earlier_process_needs_a_reset_clock() {
    let (folder, file) =
        (Folder::new(), regression("isr-distributed-without-fence-old-heartbeats.json"));
    folder.write("run.json", std::fs::read_to_string(file).unwrap().replace(",clock_reset", ""));
    assert!(!folder.run("replay run.json", 1).text().contains("VIOLATED"));
}

#[test]
fn only_the_keys_of_an_earlier_release_select_its_revision() {
    let old = r#""nodes":3,"faults":"crash","copies":2,"min_insync":2,"retention":2,"leases":1,"drift":25,"excess_losses":0"#;
    for (parameters, revision) in [
        (old.to_owned(), 0),
        (old.replace(r#""drift":25,"#, ""), 1),
        (format!(r#"{old},"stress":"load""#), 1),
        (format!(r#"{old},"stress":"none""#), 1),
        (format!(r#"{old},"stress":"leader-dies","revision":0"#), 0),
    ] {
        let json = format!(
            r#"{{"format":"highwater-scenario/2","model":"isr:distributed","parameters":{{{parameters}}},"operations":[]}}"#
        );
        let parse = |json: &str| {
            ScenarioFile::parse(
                &highwater::isr_distributed::model(),
                "it".as_ref(),
                json.as_bytes(),
            )
            .unwrap()
        };
        let file = parse(&parse(&json).to_json());
        let later = "judge-by-targets keep-busy-followers drop-deaf-followers wait-for-catch-up join-in-turn \
                     stop-when-deaf hand-over fence-old-heartbeats";
        let off = highwater_engine::model::rules_off(&file.scenario.model).join(" ");
        assert_eq!(off, if revision == 0 { later } else { "" }, "{parameters}");
    }
}

#[test]
fn a_saved_run_keeps_its_revision_of_the_protocol() {
    let (folder, file) = (
        Folder::new(),
        project("tests/compatibility/stored/shrunk/ef8a4939/keep-busy-followers.json"),
    );
    let mut json: serde_json::Value = std::fs::read_to_string(file).unwrap().parse().unwrap();
    json.as_object_mut().unwrap().remove("without").unwrap();
    // The file expects a violation, so a plain replay without one ends with 1.
    let is_violated = |json: &serde_json::Value, options: &str, code: i32| {
        folder.write("run.json", json.to_string());
        let replay = folder.command(&format!("replay run.json {options}")).assert();
        replay.code(code).text().contains("VIOLATED")
    };
    assert!(!is_violated(&json, "", 1));
    json["parameters"].as_object_mut().unwrap().remove("revision").unwrap();
    assert!(is_violated(&json, "", 0));
    assert!(!is_violated(&json, "--with keep-busy-followers", 0));
    assert!(!is_violated(&json, "--regression", 0));
    json["parameters"] = serde_json::json!({"stress": "load"});
    assert!(!is_violated(&json, "", 1), "a handwritten file gets the defaults");
}
