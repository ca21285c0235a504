//! A program is clean only by evidence, and each remedy closes its gap.

use super::with_library;
use crate::support::command::{Folder, Printed};
use crate::support::files::files;
use assert_cmd::assert::Assert;

const SEARCH: &str = "search --sequences 40 --shrink-for 1s";
const NIGHT: &str = "nightly --out out --seed 0 --for 1h --sequences 60 --shrink-for 1s";

/// Runs a command on `gapped.py` with these arguments.
fn run(folder: &Folder, line: &str, arguments: &str, code: i32) -> Assert {
    folder.command(line).args(with_library("gapped.py", arguments)).assert().code(code)
}

#[test]
fn a_limit_in_some_runs_is_undecided_and_saves_the_first() {
    for (line, out) in [(SEARCH, "findings"), (NIGHT, "out")] {
        let folder = Folder::new();
        let text = run(&folder, line, "flood", 3).words();
        assert!(text.contains("a limit of the model ended the run early"), "{text}");
        let mut saved = files(folder.path(out));
        saved.retain(|it| it.file_name().unwrap().to_string_lossy().starts_with("undecided-"));
        assert_eq!(saved.len(), 1, "{text}");
        let name = format!("{out}/{}", saved[0].file_name().unwrap().display());
        assert!(text.contains(&name), "{text}");
        run(&folder, &format!("replay {name}"), "flood", 3);
    }
}

#[test]
fn a_long_timer_is_undecided_until_one_of_three_remedies() {
    let folder = Folder::new();
    let text = run(&folder, SEARCH, "idle-timer", 3).words();
    for part in [
        "no load with writes",
        "timer \"tidy\"",
        "shorten it",
        "longest_timeout",
        "\"loads\": reason",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
    for remedy in ["", "idle-timer stated", "idle-timer no-loads"] {
        let text = run(&folder, SEARCH, remedy, 0).words();
        assert_eq!(text.contains("loads"), remedy.contains("no-loads"), "{text}");
    }
    let errors = run(&folder, "search --stress steady-writes", "no-loads", 2).errors();
    assert!(errors.contains("does not except loads"), "{errors}");
}

#[test]
fn a_load_that_is_cut_short_names_the_idle_timer() {
    let folder = Folder::new();
    for (timer, remedy) in
        [("", "5000 ticks, but a load allows"), ("shorter", "300 ticks, and seems idle")]
    {
        let arguments = format!("only-load idle-timer {timer}");
        let text = run(&folder, SEARCH, &arguments, 3).words();
        assert!(
            text.contains(&format!("could be judged the timer \"tidy\" has {remedy}")),
            "{text}"
        );
        run(&folder, SEARCH, &format!("{arguments} stated"), 0);
    }
    run(&folder, "search --sequences 2 --stress load", "only-load idle-timer shorter", 0);
}

#[test]
fn a_regression_test_whose_check_is_not_judged_is_undecided() {
    let folder = Folder::new();
    run(&folder, &format!("{SEARCH} --invariant recovery"), "deaf", 1);
    // The shrunk run needs no load, so it gets one here.
    let file = files(folder.path("findings")).remove(0);
    let mut json: serde_json::Value = std::fs::read_to_string(file).unwrap().parse().unwrap();
    json["parameters"]["stress"] = "recover,steady-writes".into();
    folder.write("load.json", json.to_string());
    let test = "replay --regression load.json --similar 4";
    run(&folder, test, "deaf", 1);
    run(&folder, test, "", 0);
    let text = run(&folder, test, "idle-timer", 3).words();
    assert!(text.contains("NOT JUDGED") && text.contains("timer \"tidy\""), "{text}");
    run(&folder, test, "idle-timer stated", 0);
    run(&folder, "replay load.json", "idle-timer", 3);
}

#[test]
fn the_controller_fails_unless_the_model_declares_it_reliable() {
    let proof = "explore --any-network --operations write=1,read=1,crash=1,decision=1";
    for line in [SEARCH, NIGHT, proof] {
        let folder = Folder::new();
        let text = run(&folder, line, "forgetful", 1).words();
        let report = if line == NIGHT { folder.read("out/summary.md") } else { text };
        assert!(report.contains("declare `faults=\"-controller\"`"), "{report}");
        let text = run(&Folder::new(), line, "forgetful reliable", 0).words();
        assert!(text.contains("failures of the controller --faults +controller"), "{text}");
    }
    let text =
        run(&Folder::new(), &format!("{SEARCH} --faults +controller"), "forgetful reliable", 1)
            .words();
    assert!(!text.contains("reliable service"), "{text}");
}

#[test]
fn only_a_declared_workaround_hides_a_bug_from_a_night() {
    run(&Folder::new(), NIGHT, "forgetful", 1);
    let text = run(&Folder::new(), NIGHT, "forgetful workaround", 0).words();
    assert!(text.contains("gapped with remember"), "{text}");
}

#[test]
fn only_a_command_that_never_had_an_effect_is_named() {
    let text = run(&Folder::new(), SEARCH, "", 0).words();
    assert!(
        text.contains("effect of the command rest") && !text.contains("command count"),
        "{text}"
    );
}
