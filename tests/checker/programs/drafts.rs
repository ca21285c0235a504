//! The habits of a first draft cost it neither its finding nor its clean verdict. See `drafts.py`.

use super::{hosted, raw, with_library};
use crate::support::command::{Folder, NO_VIOLATION, Printed, night_of};
use assert_cmd::assert::Assert;
use predicates::str::contains;

fn run(folder: &Folder, line: &str, draft: &str) -> Assert {
    folder.command(line).args(with_library("drafts.py", draft)).assert()
}

#[test]
fn a_random_field_that_is_only_shown_changes_no_verdict() {
    let folder = Folder::new();
    let night = format!("nightly --out out --seed 0 {}", night_of(4));
    run(&folder, "search", "TracedAndStale").code(1);
    run(&folder, "replay findings", "TracedAndStale").code(0).stdout(contains("VIOLATED"));
    run(&folder, &night, "Traced").code(NO_VIOLATION);
    run(&folder, &night, "TracedOnDisk").code(4);
}

#[test]
fn a_violation_is_reported_without_its_long_recovery() {
    // Without writes among the operations, the violation is in the recovery.
    for options in ["", "--weights write=0"] {
        let folder = Folder::new();
        let search = run(&folder, &format!("search --threads 1 --html pages {options}"), "Endless");
        search.code(1).stdout(contains("VIOLATED committed-values"));
        let timeouts = folder.read("timeouts").len();
        assert!(timeouts < 100_000, "{options}: {timeouts} timeouts");
    }
}

#[test]
fn a_program_may_finish_after_its_input_has_ended() {
    let folder = Folder::new();
    run(&folder, "search --sequences 2", "Correct").code(0);
    assert!(folder.path("ended").exists());
}

#[test]
fn a_program_that_outstays_its_input_is_killed() {
    let program = format!("{}; sleep 900", raw("states"));
    Folder::new().command("search --sequences 2 --program").arg(program).assert().code(0);
}

#[test]
fn an_ablation_without_time_only_names_its_rule() {
    let night = "nightly --out out --seed 0 --for 1s --threads 1 --json";
    let result = run(&Folder::new(), night, "Correct").code(NO_VIOLATION).json();
    let stage =
        result["stages"].as_array().unwrap().iter().find(|it| it["name"] == "ablation").unwrap();
    assert_eq!(stage["ending"], "ran");
    assert!(stage["did"].as_str().unwrap().contains("NOT CHECKED: time ran out for harmless"));
}

#[test]
fn a_failure_without_a_violation_leaves_a_night_incomplete() {
    let folder = Folder::new();
    let night = hosted(&folder, "nightly --out out --for 9h", "states", "wrong-field").assert();
    night.code(2).stdout("").stderr(contains("0 to 65535 ticks"));
    assert!(folder.read("out/summary.json").contains(r#""verdict": "incomplete""#));
}
