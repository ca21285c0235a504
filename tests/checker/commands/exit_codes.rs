//! Exit codes: undecided is neither clean nor a violation, and the help of each command says its
//! codes.

use crate::support::command::{Folder, Printed, run};
use predicates::str::{contains, ends_with};
use serde_json::Value;

/// A run with a storm of messages, which a limit of the model ends: `quiescence` is violated, and whether the other
/// properties hold to the end is undecided.
const STORM: &str =
    include_str!("../../../corpus/regressions/published-quiescence-message-storm.json");
/// A run that is clean.
const CLEAN: &str = r#"{"format": "highwater-scenario/2", "model": "isr", "operations": []}"#;

/// A scenario with another expectation: a line of JSON, or nothing.
fn expecting(scenario: &str, expect: &str) -> String {
    scenario.replace(scenario.lines().find(|line| line.contains("\"expect\"")).unwrap(), expect)
}

/// A folder with `clean.json`, and `storm.json` without its expectation.
fn scenarios() -> Folder {
    let folder = Folder::new();
    folder.write("clean.json", CLEAN);
    folder.write("storm.json", expecting(STORM, ""));
    folder
}

#[test]
fn a_run_ended_by_a_limit_is_undecided() {
    let folder = scenarios();
    let replay = |options: &str, code| folder.run(&format!("replay storm.json {options}"), code);
    replay("--invariant epoch-order", 3)
        .stdout(contains("undecided: no violation was found, and checking was incomplete"));
    let picture = replay("--invariant epoch-order --json", 3).json();
    assert_eq!(picture["verdict"], "undecided");
    assert_eq!(picture["halted"], "message budget exceeded");
    replay("--invariant quiescence", 1).stdout(contains("VIOLATED quiescence"));
    replay("", 1);
}

#[test]
fn unchecked_properties_are_undecided() {
    let replay = |scenario: &str, options: &str, code| {
        let folder = Folder::new();
        folder.write("run.json", scenario);
        folder.run(&format!("replay {options} run.json"), code)
    };
    replay(CLEAN, "", 0);
    replay(CLEAN, "--invariant none", 3).stdout(contains("NOT CHECKED"));
    replay(STORM, "", 0).stdout(contains("as expected: quiescence is violated"));
    for options in ["--invariant none", "--invariant epoch-order"] {
        replay(STORM, options, 3)
            .stdout(contains("undecided whether as expected, which was: quiescence is violated"));
    }
    let picture = replay(STORM, "--invariant none --json", 3).json();
    assert_eq!(picture["expectation_met"], Value::Null);
    let expects_clean = expecting(STORM, r#"  "expect": {"verdict": "clean"},"#);
    replay(&expects_clean, "--invariant epoch-order", 3);
    replay(&expects_clean, "", 1).stdout(contains("NOT AS EXPECTED"));
    // `epoch-order` is checked and not violated, so it is certain that the expectation is not met.
    let other =
        r#"  "expect": {"verdict": "violated", "invariant": "epoch-order", "operation": 4},"#;
    replay(&expecting(STORM, other), "", 1).stdout(contains("NOT AS EXPECTED"));
}

#[test]
fn the_worst_verdict_sets_the_exit_code() {
    let folder = scenarios();
    let violated = include_str!(
        "../../../corpus/regressions/published-epoch-order-epoch-and-offset-name-two-entries.json"
    );
    folder.write("violated.json", expecting(violated, ""));
    folder.run("replay --invariant epoch-order storm.json clean.json", 3);
    folder.run("replay --invariant epoch-order clean.json storm.json", 3);
    folder.run("replay --invariant epoch-order violated.json storm.json", 1);
    folder.run("replay --invariant epoch-order storm.json violated.json", 1);
}

#[test]
fn a_search_without_checks_is_undecided() {
    let folder = Folder::new();
    let search = "search --variant hardened --invariant none --keep-going --sequences 400";
    let undecided = || predicates::str::starts_with("undecided (nothing was checked): hardened");
    folder.run(search, 3).stdout(undecided());
    for number in [1, 2] {
        let shard = folder.run(&format!("{search} --json --shard {number}/2"), 3);
        assert_eq!(shard.json()["verdict"], "undecided");
        folder.write(&format!("{number}.json"), shard.text());
    }
    folder.run("report merge 1.json 2.json", 3).stdout(undecided());
    assert_eq!(folder.run("report merge 1.json 2.json --json", 3).json()["verdict"], "undecided");
    // An exploration gives the same verdict.
    run("explore --invariant none --operations tick", 3)
        .stdout(contains("undecided: every state was visited, and nothing was checked"));
}

#[test]
fn only_refused_operations_are_no_evidence() {
    run("explore --variant hardened --operations restart=1", 3)
        .stdout(contains("every operation was refused"));
    let folder = Folder::new();
    folder.write("refused.json", CLEAN.replace("[]", r#"[{"op": "restart", "node": "node-1"}]"#));
    folder.run("replay refused.json", 3).stdout(contains("which therefore tested nothing"));
}

#[test]
fn a_replay_of_several_files_ends_with_those_that_explain_its_exit_code() {
    let folder = Folder::new();
    folder.write("a.json", CLEAN.replace("[]", r#"[{"op": "tick"}]"#));
    folder.write("b.json", CLEAN.replace("[]", r#"[{"op": "tick"}]"#));
    folder.run("replay a.json b.json", 0).stdout(ends_with("\n\n2 scenarios: 2 as expected\n"));
    folder.write("b.json", CLEAN.replace("[]", r#"[{"op": "restart", "node": "node-1"}]"#));
    let unmet = r#"[{"op": "tick"}], "expect": {"verdict": "violated", "invariant": "acked-durability", "operation": 1}"#;
    folder.write("c.json", CLEAN.replace("[]", unmet));
    folder.run("replay a.json b.json c.json", 1).stdout(ends_with(
        "\n\nnot as expected: c.json\nundecided: b.json\n\
         3 scenarios: 1 as expected, 1 not as expected, 1 undecided\n",
    ));
    assert_eq!(folder.run("replay a.json b.json c.json --json", 1).text().lines().count(), 3);
}

#[test]
fn shards_can_be_merged_in_two_steps() {
    let folder = Folder::new();
    let search = "search --variant hardened --keep-going --sequences 900 --json";
    for number in 1..=3 {
        let shard = folder.run(&format!("{search} --shard {number}/3"), 0);
        folder.write(&format!("{number}.json"), shard.text());
    }
    folder.write("both.json", folder.run("report merge 1.json 2.json --json", 3).text());
    folder.run("report merge both.json 3.json", 0);

    // A shard of a search by time has no number of sequences.
    let mut timed: Value = serde_json::from_str(&folder.read("2.json")).unwrap();
    timed["options"]["sequences"] = Value::Null;
    folder.write("timed.json", timed.to_string());
    folder.run("report merge timed.json", 3).stdout(contains("sequences before 300 were not run"));
}

#[test]
fn a_corpus_of_violations_is_no_bad_input() {
    let folder = Folder::new();
    folder.write("storm.json", STORM);
    folder.run("corpus from-scenario storm.json --out inputs", 0);
    folder.run("corpus minimize inputs --variant published", 1).stderr(contains("no clean inputs"));
}

#[test]
fn shards_with_an_impossible_verdict_are_refused() {
    let folder = Folder::new();
    let text =
        folder.command("search --keep-going --sequences 10 --ops 1..2 --json").assert().text();
    let verdict = text.lines().find(|line| line.starts_with("  \"verdict\"")).unwrap();
    folder.write("shard.json", text.replace(verdict, "  \"verdict\": \"fine\""));
    let merge = folder.run("report merge shard.json", 2);
    merge.stderr(contains("shard.json")).stderr(contains("verdict")).stderr(contains("fine"));
}

#[test]
fn shrink_distinguishes_bad_input_from_undecided_runs() {
    let folder = scenarios();
    folder.run("shrink clean.json", 2).stderr(contains("no invariant is violated"));
    folder.run("shrink storm.json --invariant epoch-order", 3).stderr(contains("undecided"));
    folder.run("shrink storm.json", 0);
    let gave_up = folder.run("shrink storm.json --certify --certify-states 1", 3);
    gave_up.stdout(contains("NOT CERTIFIED"));
}

#[test]
fn every_help_text_has_exit_codes_and_an_example() {
    let commands = [
        "search",
        "replay",
        "shrink",
        "conform",
        "explore",
        "ablate",
        "corpus",
        "corpus to-scenario",
        "corpus from-scenario",
        "corpus minimize",
        "corpus generate",
        "corpus convert",
        "nightly",
        "ladder",
        "list",
        "report",
        "report merge",
        "report nightly",
    ];
    for command in commands {
        let text = run(&format!("{command} --help"), 0).text();
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(text.to_lowercase().contains("exit code 0"), "{command}: {text}");
        assert!(text.contains("Example"), "{command}");
    }
}
