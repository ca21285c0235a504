//! Every remedy and every next command works when it is pasted.

use crate::support::command::{Folder, Printed, run};
use serde_json::Value;

const MODELS: [&str; 4] = [
    "--model isr:fetch",
    "--model isr:fetch --faults none",
    "--model isr:distributed",
    "--model isr:distributed --faults drop --min-insync 1",
];

/// The subject and the remedy of each gap of a command.
fn gaps_of(command: &str) -> Vec<(String, Option<String>)> {
    let json = Folder::new()
        .command(&format!("{command} --json"))
        .assert()
        .code(predicates::iter::in_iter([0, 1, 3]))
        .json();
    let scope = json.get("test_scope").unwrap_or(&json["coverage"]["test_scope"]);
    let text = |it: &Value| it.as_str().map(str::to_owned);
    scope["gaps"]
        .as_array()
        .unwrap()
        .iter()
        .map(|it| (text(&it["subject"]).unwrap(), text(&it["remedy"])))
        .collect()
}

#[test]
fn each_remedy_of_a_built_in_model_is_an_option_that_closes_its_gap() {
    let mut pasted = 0;
    for command in
        ["search --sequences 1 --ops 1..1", "explore --max-states 1 --operations write=1"]
    {
        for model in MODELS {
            let command = format!("{command} {model}");
            let gaps = gaps_of(&command);
            let remedied: Vec<_> =
                gaps.iter().filter_map(|(subject, it)| Some((subject, it.as_deref()?))).collect();
            for (subject, remedy) in &remedied {
                assert!(remedy.starts_with("--"), "{command}: {remedy}");
                let after = gaps_of(&format!("{command} {remedy}"));
                assert!(
                    after.iter().all(|(it, _)| it != *subject),
                    "{command} {remedy}: {after:?}"
                );
                pasted += 1;
            }
            let all: Vec<_> = remedied.iter().map(|it| it.1).collect();
            let after = gaps_of(&format!("{command} {}", all.join(" ")));
            assert!(
                remedied.iter().all(|(subject, _)| after.iter().all(|(it, _)| it != *subject)),
                "{after:?}"
            );
        }
    }
    assert!(pasted >= 30, "{pasted}");
}

/// The commands after `Next`, without the program's name.
fn next_commands(text: &str) -> Vec<&str> {
    let (_, next) = text.split_once("\nNext ").expect(text);
    next.lines().filter_map(|it| it.strip_prefix("  highwater ")).collect()
}

#[test]
fn the_next_command_is_whole_and_keeps_the_model() {
    for (command, code, next) in [
        (
            "search --model isr:fetch --nodes 2 --sequences 30 --for 1h --profile calm",
            0,
            &[
                "search --profile calm --model isr:fetch --nodes 2 --for 1m",
                "explore --any-network --model isr:fetch --nodes 2",
            ][..],
        ),
        (
            "search --variant hardened --sequences 10000",
            0,
            &["nightly --variant hardened --for 30m --out night"],
        ),
        (
            "explore --variant hardened --operations write=1,tick",
            0,
            &["search --variant hardened --for 1m"],
        ),
        (
            "explore --variant hardened --operations write=1,tick --max-states 2",
            3,
            &["explore --operations write=1,tick --variant hardened"],
        ),
        (
            "explore --any-network --model isr:fetch --operations write=1 --max-states 2",
            3,
            &["explore --operations write=1 --any-network --model isr:fetch"],
        ),
    ] {
        let text = run(command, code).text().replace('\'', "");
        assert_eq!(next_commands(&text), next, "{text}");
        for next in next {
            // Only the time is cut, for the test.
            let short = next
                .replace("--for 1m", "--sequences 99")
                .replace("--for 30m", "--for 1h --sequences 3000 --shard 2/2 --seed 0");
            let bounds = if short.contains("--any-network") && !short.contains("--operations") {
                "--operations write=1"
            } else {
                ""
            };
            run(&format!("{short} {bounds}"), 0);
        }
    }
}

#[test]
fn only_faults_that_have_happened_are_listed() {
    let under = |options: &str| {
        let text = run(&format!("search --model isr:fetch --sequences 300 {options}"), 0).words();
        text.split_once(" Under ").expect(&text).1.split_once(" With ").unwrap().0.to_owned()
    };
    assert!(under("").contains(
        "reordered messages, partitions, pauses, crashes, power losses, failures of the"
    ));
    assert!(!under("--profile calm").contains("power losses"));
    assert_eq!(under("--faults crash,lose_disk=minority --nodes 2"), "crashes");
}

#[test]
fn a_proof_leaves_to_a_search_only_what_the_model_has() {
    let left_out = |model: &str| {
        let proof =
            format!("explore --any-network --nodes 2 --operations write=1 --json --model {model}");
        run(&proof, 0).json()["left_out"].to_string()
    };
    assert!(left_out("isr:fetch").starts_with(r#"["progress (recovery, failover)","any "#));
    assert!(
        left_out("isr:distributed")
            .starts_with(r#"["progress (recovery, load, failover)","clocks","#)
    );
}

#[test]
fn an_operation_with_two_bounds_is_refused() {
    for command in ["explore", "live", "explore --any-network --model isr:fetch"] {
        let errors = run(&format!("{command} --operations write=0,write=1"), 2).errors();
        assert!(errors.contains("write is given twice"), "{errors}");
    }
}

#[test]
fn a_trace_shows_a_clean_recovery() {
    let folder = Folder::new();
    folder.write(
        "run.json",
        r#"{"format": "highwater-scenario/2", "model": "isr:fetch", "operations": []}"#,
    );
    let hint = "--trace shows all events";
    assert!(folder.run("replay run.json", 0).words().contains(hint));
    let text = folder.run("replay run.json --trace", 0).words();
    assert!(!text.contains(hint) && text.contains("step_of_recovery"), "{text}");
}
