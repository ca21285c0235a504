//! A program's own features, situations, invariants and optional rules.

use crate::support::command::{Folder, Printed};
use highwater_base::text::shell_quoted;
use predicates::str::contains;
use serde_json::json;

fn program(mode: &str) -> String {
    super::raw(mode).replace("raw.py", "declared.py")
}

fn run(folder: &Folder, line: &str, mode: &str, code: i32) -> String {
    folder.command(line).args(["--program", &program(mode)]).assert().code(code).text()
}

/// A folder with the run that opens the lock.
fn opened(without: &[&str]) -> Folder {
    let act = |name| json!({"op": "act", "node": "node-1", "action": name});
    let (folder, operations): (_, Vec<_>) = (Folder::new(), "cadbbdac".chars().map(act).collect());
    let file = json!({"format": "highwater-scenario/2", "model": "lock", "without": without, "operations": operations});
    folder.write("run.json", file.to_string());
    folder
}

#[test]
fn features_guide_a_search() {
    for seed in 0..3 {
        let line = format!("search --sequences 1500 --seed {seed}");
        assert!(
            run(&Folder::new(), &line, "", 1)
                .contains("VIOLATED closed at operation 8\n  it opens")
        );
        run(&Folder::new(), &line, "blind", 0);
    }
}

#[test]
fn a_clean_result_names_the_rules_and_what_never_happened() {
    let text = run(&Folder::new(), "search --sequences 100 --with known-bugs", "", 0);
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(text.starts_with("clean: lock with known-bugs,"), "{text}");
    assert!(text.contains("depth 9") && !text.contains("depth 1"), "{text}");
    assert!(run(&Folder::new(), "search --sequences 1", "", 0).starts_with("clean: lock,"));
    run(&Folder::new(), "search --faults io_error", "", 2);
}

#[test]
fn an_untested_fault_is_accepted_and_named() {
    let search = "search --sequences 100 --with known-bugs --faults crash,lose_disk";
    for (mode, is_named) in [("", false), ("untested", true)] {
        assert_eq!(run(&Folder::new(), search, mode, 0).contains("the fault lose_disk"), is_named);
    }
    run(&Folder::new(), &format!("{search} --require-coverage"), "untested", 3);
}

#[test]
fn only_explicit_empty_claims_ask_for_assertions() {
    let text = run(&Folder::new(), "search --sequences 20", "asserting", 0);
    assert!(text.starts_with("clean (only the program's own assertions"), "{text}");
    run(&Folder::new(), "search --sequences 20", "forgetful", 3);
}

#[test]
fn a_report_blames_the_right_step_or_none() {
    for (mode, when) in [("rereads", "before operation 3"), ("", "from the start")] {
        let text = run(&opened(&["jam"]), "replay run.json", mode, 1);
        assert!(text.contains(&format!("PREVENTED BY jam, if enabled {when}\n")), "{text}");
    }
}

#[test]
fn a_file_keeps_a_rule_that_is_no_longer_a_default() {
    for line in ["replay run.json", "replay --regression run.json"] {
        run(&opened(&[]), line, "", 0);
        run(&opened(&["jam"]), line, "", 1);
    }
    run(&opened(&["jam"]), "replay run.json --with known-bugs", "", 0);
    run(&opened(&["jam"]), "replay run.json --invariant no-panic", "", 0);
}

#[test]
fn a_search_draws_the_parameters_that_are_not_given() {
    let mode = r#"blind 'draws=[{}, {"pins": 2, "nodes": 2}]'"#;
    let found = run(&Folder::new(), "search --sequences 500 --json", mode, 1);
    let found: serde_json::Value =
        serde_json::Deserializer::from_str(&found).into_iter().next().unwrap().unwrap();
    let parameters = &found["findings"][0]["scenario"]["parameters"];
    assert_eq!([&parameters["pins"], &parameters["nodes"]], [2, 2]);
    for given in ["--pins 8", "--nodes 1"] {
        run(&Folder::new(), &format!("search --sequences 500 {given}"), mode, 0);
    }
    for (draw, why) in [("jam", "draws: name only options"), ("pins", "draws: pins: 9 ")] {
        let program = program(&format!(r#"'draws=[{{"{draw}": 9}}]'"#));
        let ended = Folder::new().command("search").args(["--program", &program]).assert();
        ended.code(2).stderr(contains(why));
    }
}

#[test]
fn a_finding_of_an_assertion_is_met_by_a_declared_invariant_at_the_same_step() {
    for (operation, code) in [(8, 0), (7, 1)] {
        let folder = opened(&["jam"]);
        let mut file: serde_json::Value = folder.read("run.json").parse().unwrap();
        file["expect"] =
            json!({"verdict": "violated", "invariant": "no-panic", "operation": operation});
        folder.write("run.json", file.to_string());
        run(&folder, "replay run.json", "", code);
        let shrunk = run(&folder, "shrink run.json", "", 2 * code);
        assert_eq!(shrunk.contains("VIOLATED closed"), code == 0, "{shrunk}");
    }
}

#[test]
fn further_epochs_go_with_their_claim() {
    let fencing = json!({"controller": {}, "claims": ["assignment", "fencing"]});
    let assignment = json!({"epoch": 1, "isr": []});
    let showing = |epochs| json!({"view": {"assignment": assignment, "epochs": epochs}});
    let sending = json!({"view": {}, "effects": [{"send": {"to": 1, "kind": "a", "epochs": {}}}]});
    for (hello, start, reason) in [
        (&json!({"claims": ["fencing"]}), json!({}), "needs a controller with the claim"),
        (&json!({"controller_epoch": "version"}), json!({}), "controller_epoch: it needs"),
        (&json!({}), json!({"view": {"epochs": {}}}), "view.epochs: give it if"),
        (&json!({}), sending, "send.epochs: it needs the claim"),
        (&fencing, showing(json!(null)), "view.epochs: give it if"),
        (&fencing, showing(json!({"brokers": [[0, 1]]})), "replicas count from 1"),
        (&fencing, showing(json!({"brokers": [[1, 1], [1, 2]]})), "at most one epoch"),
    ] {
        let program = program(&format!("'hello={hello}' 'start={start}'"));
        let ended = Folder::new().command("search --sequences 1 --program").arg(program).assert();
        ended.code(2).stderr(contains(reason));
    }
}

#[test]
fn the_default_of_an_option_stays_text() {
    let option = json!({"name": "label", "help": "A text", "default": "a\u{9b}31m"});
    let hello = shell_quoted(&format!("hello={}", json!({"options": [option]})));
    let help = run(&Folder::new(), "search --help", &hello, 0);
    assert!(help.contains("[default: a\\u{9b}31m]"), "{help}");
}
