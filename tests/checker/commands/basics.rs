//! The commands, as a user types them.

use crate::support::command::{Folder, Printed, command, highwater, run};
use crate::support::files::{files, operations};
use predicates::str::contains;
use std::path::PathBuf;

/// Runs a search that writes into a new folder. Returns the folder and the only file in it.
fn search(options: &str) -> (Folder, PathBuf) {
    let folder = Folder::new();
    folder.run(&format!("search {options} --out found"), 1);
    let [file] = files(folder.path("found")).try_into().unwrap();
    (folder, file)
}

#[test]
fn a_default_search_finds_a_short_confirmed_violation() {
    let (_folder, file) = search("");
    assert!(operations(&file) <= 6);
    command().arg("replay").arg(&file).assert().code(0).stdout(contains("as expected"));
}

#[test]
fn the_violation_comes_first_and_the_file_last() {
    let text = run("search", 1).text();
    // A default search shows a lost or differing record.
    let is_shown = |invariant| text.starts_with(&format!("VIOLATED {invariant} "));
    assert!(is_shown("acked-durability") || is_shown("committed-prefix-agreement"), "{text}");
    let [violated, evidence, ..] = &text.lines().collect::<Vec<_>>()[..] else { panic!("{text}") };
    assert!(violated.starts_with("VIOLATED ") && violated.contains(" at operation "), "{text}");
    assert!(evidence.starts_with("  ") && evidence.len() > 20, "{text}");
    let place = |part: &str| text.find(part).unwrap_or_else(|| panic!("{part:?}: {text}"));
    let parts = ["VIOLATED ", "\nisr published: nodes ", "@0 ", "\nfound ", " replay findings"];
    assert!(parts.map(place).is_sorted(), "{text}");
}

#[test]
fn a_misspelt_name_gets_a_suggestion() {
    let refused = |arguments: &str, near: &str| {
        run(arguments, 2).stderr(contains(format!("; did you mean {near}? expected one of ")));
    };
    refused("search --model kraft", "kraft:3.5");
    refused("search --invariant acked-durabilty", "acked-durability");
    refused("explore --without epoch_check", "epoch-check");
    refused("ablate --rule epochcheck", "epoch-check");
    refused("explore --operations wrte=2", "write");
    refused("list rules --model ist", "isr");
}

#[test]
fn a_list_may_have_blanks_after_its_commas() {
    let accepted = |arguments: &[&str]| {
        let fixed = ["explore", "--operations", "write=1, tick=1", "--json", "--for", "60s"];
        highwater(&[&fixed, arguments].concat(), 0).text()
    };
    for names in [&["hw-monotonicity, epoch-order"][..], &["hw-monotonicity,", "epoch-order"]] {
        let json = accepted(&[&["--invariant"], names].concat());
        assert!(json.contains("\"hw-monotonicity\"") && json.contains("\"epoch-order\""), "{json}");
    }
    let json = accepted(&["--variant", "hardened", "--nodes", "a,", "b,", "c"]);
    assert!(json.contains("nodes 3"), "{json}");
}

#[test]
fn the_same_seed_writes_the_same_file_on_any_threads() {
    for seed in ["0", "1", "2", "18446744073709551615"] {
        let content = |threads| {
            let (_folder, file) = search(&format!("--seed {seed} --threads {threads}"));
            (file.file_name().unwrap().to_owned(), std::fs::read(file).unwrap())
        };
        let one = content("1");
        assert_eq!(one, content("2"));
        assert_eq!(one, content("2"));
    }
}

#[test]
fn the_json_of_a_search_does_not_depend_on_threads_or_time() {
    let json = |threads: &str| {
        let line =
            format!("search --seed 5 --invariant acked-durability --json --threads {threads}");
        let mut json = run(&line, 1).json();
        assert!(json["timing"]["seconds"].is_number());
        json.as_object_mut().unwrap().remove("timing");
        json
    };
    let one = json("1");
    assert_eq!(one, json("2"));
    for field in ["verdict", "seed", "sequences", "operations", "findings", "coverage"] {
        assert!(!one[field].is_null(), "{field}");
    }
    let finding = &one["findings"][0];
    for field in ["signature", "invariant", "operation", "count", "file", "scenario"] {
        assert!(!finding[field].is_null(), "{field}");
    }
    assert_eq!(finding["invariant"], "acked-durability");
}

#[test]
fn a_clean_search_exits_with_0() {
    run("search --variant hardened --sequences 2000 --invariant stale-epoch-rejection", 0)
        .stdout(contains("clean: hardened, seed 0, 2000 sequences"));
}

/// `published` never becomes idle in some runs, which hides their further steps from the other invariants.
#[test]
fn a_run_that_an_unchecked_bug_ends_is_undecided() {
    let (folder, search) =
        (Folder::new(), "search --sequences 2000 --invariant stale-epoch-rejection");
    folder.run(search, 3).stdout(contains("undecided (a limit of the model ended 7 sequences)"));
    folder.run("replay findings --invariant quiescence", 1);
}

#[test]
fn an_invariant_without_its_premise_is_not_tested() {
    run("search --sequences 1 --ops 1..1 --invariant stale-epoch-rejection --show-coverage", 3)
        .stdout(contains("stale-epoch-rejection        NOT TESTED"));
}

#[test]
fn an_unmet_expectation_exits_with_1() {
    let (_folder, file) = search("--invariant committed-prefix-agreement");
    let text = std::fs::read_to_string(&file).unwrap();
    let replay = |content: &str, code: i32| {
        std::fs::write(&file, content).unwrap();
        command().arg("replay").arg(&file).assert().code(code)
    };
    replay(&text, 0);
    let other = text.replace(
        "\"invariant\":\"committed-prefix-agreement\"",
        "\"invariant\":\"stale-epoch-rejection\"",
    );
    assert_ne!(other, text);
    replay(&other, 1).stdout(contains("NOT AS EXPECTED"));
    let line = text.lines().find(|line| line.contains("\"expect\"")).unwrap();
    replay(&text.replace(line, "\"expect\": {\"verdict\": \"clean\"},"), 1);
    // Without an expectation, any violation gives exit code 1.
    replay(&text.replace(line, ""), 1);
}

#[test]
fn list_prints_every_general_invariant_with_its_statement() {
    use highwater::invariants::InvariantId;
    let text = run("list invariants", 0).text();
    let name = |line: &str| line.split_whitespace().next().unwrap().to_owned();

    for invariant in InvariantId::known() {
        // The first line with this name: a model's own invariant may have the same name, and comes later.
        let line = text.lines().find(|line| name(line) == invariant.name()).unwrap();
        let said = line.strip_prefix(invariant.name()).unwrap().trim_start();
        // The models that have this invariant may follow.
        assert!(said.starts_with(invariant.statement()), "{line}");
    }
    for what in ["models", "variants", "rules", "operations", "profiles"] {
        highwater(&["list", what, "--json"], 0).stdout(contains("statement"));
    }
}

#[test]
fn help_names_the_default_variant() {
    let defaults = [
        ("search", "published"),
        ("explore", "published"),
        ("ablate", "hardened"),
        ("nightly", "hardened"),
        ("corpus generate", "hardened"),
    ];
    for (command, variant) in defaults {
        let text = run(&format!("{command} --help"), 0).text();
        let said = text.split("--variant <NAME>").nth(1).unwrap().split(']').next().unwrap();
        assert!(said.ends_with(&format!("[default: {variant}")), "{command}: {said}");
    }
}

#[test]
fn a_trace_shows_every_event_under_its_operation() {
    let (_folder, file) = search("--invariant committed-prefix-agreement");
    let text = command().args(["replay", "--trace"]).arg(&file).assert().code(0).text();
    for part in [
        "-- creation",
        "isr_group_created",
        "-- operation 1:",
        "message_sent",
        "-- after the last operation",
    ] {
        assert!(text.contains(part), "{part}");
    }
}

#[test]
fn shrink_makes_a_long_scenario_short_and_keeps_its_names() {
    let folder = Folder::new();
    let noise = r#"{"op": "tick"}, {"op": "read", "key": "other", "level": "LOCAL"}, "#.repeat(20);
    let text = format!(
        r#"{{"format": "highwater-scenario/2", "model": "isr", "parameters": {{"nodes": ["x", "y", "z"]}},
        "operations": [{noise}
        {{"op": "write", "key": "key", "value": "one", "ack": "LEADER"}}, {noise}
        {{"op": "crash", "node": "z"}}, {{"op": "crash", "node": "y"}}, {noise}
        {{"op": "write", "key": "key", "value": "two", "ack": "LEADER"}}, {{"op": "tick"}}]}}"#
    );
    folder.write("long.json", text);
    let json = folder.run("shrink long.json --invariant committed-on-min-insync --json", 0).json();
    let short = folder.path(json["file"].as_str().unwrap());
    assert!(operations(&short) <= 3, "{json}");
    let content = std::fs::read_to_string(&short).unwrap();
    assert!(content.contains("\"nodes\":[\"x\",\"y\"]"), "two of its nodes are enough: {content}");
    assert!(content.contains("\"key\":\"key\""), "{content}");
    command().arg("replay").arg(&short).assert().code(0);
}

#[test]
fn unreached_coverage_exits_with_3() {
    let search = "search --variant hardened --invariant stale-epoch-rejection,hw-monotonicity --require-coverage";
    run(&format!("{search} --sequences 5000"), 0);
    let calm = run(&format!("{search} --sequences 200 --profile calm"), 3);
    calm.stdout(contains("undecided (not tested: stale-epoch-rejection)"))
        .stdout(contains("NOT TESTED"));
}

#[test]
fn max_findings_limits_the_number_of_findings() {
    let json = run("search --max-findings 3 --json", 1).json();
    assert!(json["groups"].as_array().unwrap().len() >= 3);
    assert_eq!(json["stopped"], true);
}

#[test]
fn weights_replace_those_of_the_profile() {
    let json =
        run("search --invariant none --sequences 500 --weights crash=0,tick=0 --json", 3).json();
    let generated =
        |kind: &str| json["coverage"]["operations"][kind]["generated"].as_u64().unwrap();
    assert_eq!((generated("crash"), generated("tick")), (0, 0));
    assert!(generated("isolate") > 0);
}

#[test]
fn checking_determinism_finds_none_in_the_model() {
    run("search --variant hardened --sequences 2000 --check-determinism", 0);
}

#[test]
fn a_hardened_search_finds_nothing_and_leaves_no_invariant_untested() {
    run("search --variant hardened --sequences 20000 --require-coverage", 0)
        .stdout(contains("clean: hardened"));
}
