//! The examples that are written as nodes: each planted bug is found, and the correct protocols are clean.

use super::examples::run;
use crate::support::command::limited;
use crate::support::example;
use highwater_base::test_size::{is_full, sized};
use serde_json::Value;
use std::collections::BTreeSet;

#[test]
fn each_rule_is_needed_and_each_main_invariant_is_violated() {
    let folder = tempfile::tempdir().unwrap();
    let violated = |name, rules| {
        let sequences = sized(2000, 300_000);
        let (json, exit) =
            run(name, &format!("ablate --sequences {sequences} --out {}", folder.path().display()));
        let guards = json["guards"].as_array().unwrap();
        assert_eq!((exit, guards.len()), (0, rules), "{name}: {json}");
        for guard in guards {
            assert_eq!(
                run(name, &format!("replay {}", guard["file"].as_str().unwrap())).1,
                0,
                "{guard}"
            );
        }
        let violated =
            guards.iter().flat_map(|guard| guard["violates"].as_object().unwrap().keys());
        violated.cloned().collect::<BTreeSet<_>>()
    };
    assert_eq!(violated("abd", 2), BTreeSet::from(["client-linearizability".to_owned()]));
    if !is_full() {
        return;
    }
    assert!(violated("raft", 4).contains("acked-durability"));
    violated("multi_paxos", 3);
    assert!(violated("snapshots", 17).contains("applied-state"));
    let violated = violated("isr", 8);
    let five = [
        "hw-monotonicity",
        "committed-prefix-agreement",
        "stale-epoch-rejection",
        "min-insync-admission",
        "linearizable-read-below-hw",
    ];
    assert!(five.iter().all(|&invariant| violated.contains(invariant)), "{violated:?}");
}

#[test]
fn correct_protocols_are_clean_on_any_number_of_threads() {
    for (name, options) in [
        ("abd", "--nodes 4"),
        ("raft", "--nodes 5"),
        ("isr", "--nodes 4 --min-insync 1"),
        ("isr", "--faults drop,crash"),
        ("multi_paxos", "--nodes 3"),
        ("viewstamped", "--nodes 5"),
        ("snapshots", ""),
        ("snapshots", "--drift 100 --faults drop,reorder,crash,io_error"),
    ] {
        let coverage = [1, 2].map(|threads| {
            let (json, exit) = run(
                name,
                &format!(
                    "search --sequences {} --require-coverage --threads {threads} {options}",
                    sized(400, 2000)
                ),
            );
            assert_eq!(exit, 0, "{name}: {json}");
            json["coverage"].clone()
        });
        assert_eq!(coverage[0], coverage[1]);
        assert_eq!(
            run(
                name,
                &format!("search --sequences {} --check-determinism {options}", sized(50, 200))
            )
            .1,
            0
        );
    }
}

#[test]
fn small_explorations_are_exhausted() {
    let cases = [
        ("abd", "--symmetry --operations deliver,write=1,read=1"),
        ("fixed_leader", ""),
        (
            "raft",
            "--symmetry --nodes 2 --operations deliver,write=2,timeout=1,power_loss=1,restart",
        ),
        ("isr", "--nodes 2 --operations deliver,write=1,timeout=1"),
        ("multi_paxos", "--nodes 2 --operations deliver,write=1,timeout=1"),
        ("viewstamped", "--operations deliver,write=1,read=1"),
    ];
    for (name, options) in cases.into_iter().skip(sized(2, 0)) {
        let (json, exit) = run(name, &format!("explore {options}"));
        assert_eq!((exit, &json["verdict"]), (0, &"exhausted".into()), "{name}");
    }
}

/// Without a budget for timeouts, epochs would grow for ever.
#[test]
fn correct_protocols_answer_all_requests() {
    for (name, options) in [
        ("abd", "--nodes 2 --operations deliver,write=1,read=1"),
        ("raft", "--nodes 2 --operations deliver,write=1,read=1,timeout=1"),
        ("multi_paxos", "--nodes 2 --operations deliver,write=1,read=1,timeout=1"),
        ("viewstamped", "--operations deliver,write=1,read=1"),
        ("fixed_leader", ""),
    ] {
        let (json, exit) = run(name, &format!("live {options}"));
        assert_eq!((exit, &json["verdict"]), (0, &"clean".into()), "{name}: {json}");
    }
}

#[test]
fn live_refuses_a_stress() {
    for line in ["live --stress load", "live --stress load --sequences 1"] {
        let live = limited(example::program("abd")).args(line.split(' ')).assert();
        live.code(2).stderr(predicates::str::contains("--stress: it acts after recovery"));
    }
}

/// Its followers fetch only by timers, so a write needs a timeout. `recovery` checks its progress with all timers.
#[test]
fn isr_answers_without_timers_only_if_it_has_no_followers() {
    // A single node answers at once, so no request ever waits, and the property is not tested.
    for (nodes, expected) in [(1, 3), (2, 1)] {
        let (json, exit) = run(
            "isr",
            &format!("live --nodes {nodes} --min-insync 1 --operations deliver,write=1,read=1"),
        );
        assert_eq!(exit, expected, "{json}");
    }
}

#[test]
fn symmetry_keeps_the_shortest_counterexample() {
    let folder = tempfile::tempdir().unwrap();
    let cases = [
        ("abd", "write-back --operations deliver,write=1,read=2 --no-second-phase"),
        (
            "raft",
            "sync-before-reply --nodes 2 --operations deliver,write=2,timeout=2,power_loss=1,restart --no-second-phase",
        ),
    ];
    for (name, options) in cases.into_iter().take(sized(1, 2)) {
        let [plain, reduced] = ["", "--symmetry"].map(|symmetry| {
            let (json, exit) = run(
                name,
                &format!(
                    "explore --without {options} {symmetry} --out {}",
                    folder.path().display()
                ),
            );
            assert_eq!(exit, 1, "{name}: {json}");
            (
                json["counterexample"]["operations"].as_array().unwrap().len(),
                json["distinct"].as_u64(),
            )
        });
        assert!(plain.0 == reduced.0 && reduced.1 < plain.1, "{name}: {plain:?}, {reduced:?}");
    }
}

#[test]
fn raft_does_not_survive_a_lost_disk() {
    let folder = tempfile::tempdir().unwrap();
    let (json, exit) = run(
        "raft",
        &format!("search --faults drop,reorder,lose_disk=1 --out {}", folder.path().display()),
    );
    assert_eq!(exit, 1, "{json}");
}

#[test]
fn the_saved_figure_8_is_drawn_with_arrows() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../examples/raft-figure-8.json");
    let output = limited(example::program("raft")).args(["replay", file]).assert().success();
    let text = String::from_utf8_lossy(&output.get_output().stdout).into_owned();
    assert!(
        text.contains("\nVIOLATED committed-prefix-agreement") && !text.contains("refused:"),
        "{text}"
    );
    assert_eq!(text.matches(" → node-").count(), text.matches(['▶', '◀']).count(), "{text}");
    assert!(text.contains("PREVENTED BY commit-own-term"), "{text}");
}

#[test]
fn merged_shards_name_the_invariants_that_cannot_apply() {
    let folder = tempfile::tempdir().unwrap();
    let shards = [1, 2].map(|shard| {
        let (json, _) =
            run("fixed_leader", &format!("search --keep-going --sequences 400 --shard {shard}/2"));
        let file = folder.path().join(format!("{shard}.json"));
        std::fs::write(&file, json.to_string()).unwrap();
        file.display().to_string()
    });
    let (json, exit) = run("fixed_leader", &format!("report merge {}", shards.join(" ")));
    let reason = &json["coverage"]["not_applicable"]["stale-epoch-rejection"];
    assert_eq!((exit, reason), (0, &Value::from("there is only one epoch")));
    assert_eq!(json["coverage"]["invariants"].get("stale-epoch-rejection"), None);
}

#[test]
fn what_could_not_be_tested_is_said() {
    let output = |arguments: &[&str], input: &str, code| {
        let run = limited(example::program("raft"))
            .args(arguments)
            .write_stdin(input)
            .assert()
            .code(code);
        String::from_utf8_lossy(&[&run.get_output().stdout[..], &run.get_output().stderr].concat())
            .into_owned()
    };
    assert!(
        output(&["explore", "--operations", "deliver,lose_disk=1"], "", 2)
            .contains("add lose_disk to --faults")
    );
    assert!(
        output(&["search", "--faults", "drop,controller"], "", 2)
            .contains("add pause, crash or power_loss")
    );
    let mut file: Value =
        serde_json::from_str(include_str!("../../../examples/raft-figure-8.json")).unwrap();
    let trace = output(&["replay", "-", "--trace"], &file.to_string(), 0);
    assert!(
        trace.split("-- after the last operation").nth(1).unwrap().contains("message_delivered"),
        "{trace}"
    );
    file.as_object_mut().unwrap().remove("expect");
    file["operations"] = serde_json::json!([{"op": "timeout", "node": "node-1", "timer": "elektion"}, {"op": "crash", "node": "node-3"}]);
    assert!(output(&["replay", "-"], &file.to_string(), 0).contains("REFUSED: 1 of 2 operations"));
    file["operations"][1]["node"] = "node-5".into();
    assert!(output(&["replay", "-"], &file.to_string(), 2).contains("there is no node-5"));
}
