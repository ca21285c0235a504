//! `replay` under other rules than those of the file.

use crate::support::command::{Folder, Printed};
use highwater::isr::{IsrModel, Rules, Settings, Variant};
use highwater::lab::Lab;
use predicates::str::contains;

fn with_finding(search: &str) -> Folder {
    let folder = Folder::new();
    folder.run(search, 1);
    folder
}

#[test]
fn one_rule_of_a_later_variant_is_enabled_alone() {
    let folder = with_finding("search");
    let text = folder.run("replay findings --with match-before-join", 1).text();
    assert!(text.contains("isr published with match-before-join: "), "{text}");
    assert!(text.contains("VIOLATED recovery") && !text.contains("VIOLATED committed"), "{text}");
    folder.run(
        "replay findings --with match-before-join,match-before-replay,fence-waiting-writes",
        0,
    );
}

#[test]
fn a_variant_brings_all_its_rules() {
    let folder = with_finding("search --variant hardened --without fence-waiting-writes");
    folder.run("replay findings", 0).stdout(contains("as expected"));
    folder.run("replay findings --variant hardened", 0).stdout(contains("clean: no invariant"));
    folder.run("replay findings --variant hardened --without fence-waiting-writes", 1);
}

#[test]
fn the_registered_variant_decides_a_regression_test() {
    let folder = with_finding("search");
    let passes = |variant| {
        let model = IsrModel::of(Settings { rules: Rules::of(variant), ..Settings::DEFAULTS });
        let findings = folder.path("findings");
        std::panic::catch_unwind(move || Lab::new().model(model).check_regressions(findings))
            .is_ok()
    };
    assert!(!passes(Variant::Published) && passes(Variant::Hardened));
    let result = folder.run("replay --regression findings --json", 1).json();
    assert_eq!(
        (&result["result"], &result["violated"]),
        (&"failed".into(), &"committed-prefix-agreement".into())
    );
}

#[test]
fn an_endless_run_fails_while_its_liveness_property_is_violated() {
    let folder =
        with_finding("live --operations write+submit=1,isolate=1,heal=1,tick --out findings");
    let tested = folder.run("replay --regression findings --invariant hw-monotonicity", 1);
    tested.stdout(contains("violates replicas-come-back"));
    folder.run("replay --regression findings --variant hardened", 0);
    folder.run("replay findings --variant hardened", 2).stderr(contains("add --regression"));
}

#[test]
fn unknown_rules_and_variants_are_refused_with_the_known_ones() {
    let folder = with_finding("search --model kip:101");
    for (options, reason) in [
        ("--with nothing", "has no rule \"nothing\"; expected one of"),
        ("--variant hardened", "expected one of kip:101, kip:279"),
        ("--with a --without a", "both name a"),
        ("--regression --mermaid", "cannot be used with"),
    ] {
        folder.run(&format!("replay findings {options}"), 2).stderr(contains(reason));
    }
    Folder::new().run("replay --regression .", 2).stderr(contains("there is no scenario file"));
}

#[test]
fn a_search_obeys_with() {
    let (folder, search) =
        (Folder::new(), "search --sequences 2000 --invariant committed-on-min-insync --nodes 3");
    folder.run(search, 1);
    let result = folder.run(&format!("{search} --with commit-on-min-insync,match-before-append,match-before-join,count-matching,one-catch-up --json"), 0).json();
    assert!(result["options"]["fixed"].get("nodes").is_some(), "{}", result["options"]);
    folder.run("search --with no-such-rule", 2);
    folder.run("explore --with epoch-check --without epoch-check", 2);
}

#[test]
fn a_folder_includes_its_subfolders() {
    let folder = Folder::new();
    std::fs::create_dir_all(folder.path("saved/epochs")).unwrap();
    let finding = crate::support::files::regression("hardened-without-epoch-check.json");
    std::fs::copy(finding, folder.path("saved/epochs/stale.json")).unwrap();
    folder.write("saved/epochs/summary.json", r#"{"format": "highwater-nightly/1"}"#);
    let failed =
        folder.run("replay --regression saved --variant hardened --without epoch-check", 1);
    assert!(failed.text().contains("FAILED saved/epochs/stale.json"), "{}", failed.text());
    assert!(failed.errors().contains("summary.json: left out"), "{}", failed.errors());
    folder.run("replay --regression saved --variant hardened", 0);
}

#[test]
fn a_clean_run_of_refused_steps_is_undecided() {
    let folder = Folder::new();
    let refused = r#"{"op": "restart", "node": "node-1"}"#;
    let cases = [(refused.into(), 3), (format!(r#"{refused}, {{"op": "tick"}}"#), 0)];
    for expect in ["", r#""expect": {"verdict": "clean"},"#] {
        for (operations, code) in cases.clone() {
            let head = r#""format": "highwater-scenario/2", "model": "isr""#;
            let file = folder
                .write("it.json", format!(r#"{{{head}, {expect} "operations": [{operations}]}}"#));
            for options in ["", "--regression", "--variant hardened"] {
                folder.run(&format!("replay it.json {options}"), code);
            }
            let file = highwater::scenario::ScenarioFile::read(&IsrModel::default(), &file);
            assert_eq!(file.unwrap().judge(), (code == 0).then_some(true));
        }
    }
}
