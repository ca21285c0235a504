//! Each command does its usual job once. `commands/` tests them in detail.

use crate::support::command::{Folder, Printed, run};
use crate::support::files::project;

/// A command line, its exit code, and a part of its output. `FINDING` stands for a saved counterexample.
const COMMANDS: &[(&str, i32, &str)] = &[
    ("search", 1, "VIOLATED committed-prefix-agreement at operation 3"),
    ("search --model isr:fetch --sequences 500 --require-coverage", 0, "clean: isr:fetch"),
    ("search --model isr:fetch --without keep-hw", 1, "VIOLATED hw-monotonicity"),
    ("explore --invariant committed-prefix-agreement", 1, "VIOLATED committed-prefix-agreement"),
    ("live --operations write+submit=1,isolate=1,heal=1,tick", 1, "replicas-come-back"),
    ("ablate --rule admit-on-min-insync", 0, "min-insync-admission"),
    ("replay FINDING", 0, "VIOLATED stale-epoch-rejection"),
    ("shrink FINDING", 0, "stale-epoch-rejection"),
    ("report FINDING --out report", 0, "report"),
    ("corpus generate inputs --sequences 20", 0, "inputs"),
    ("list invariants", 0, "isr-membership"),
    ("lab 7 --protocol isr", 0, "lease fenced"),
    ("conform corpus/reference/minidist-async.jsonl.gz", 0, "150 passed, 0 failed"),
    ("validate history corpus/histories/stale-read.edn --model register", 1, "read"),
    ("risk corpus/described/topics.txt", 0, "Partitions that can lose records"),
    // These need a browser, a real system or seconds.
    ("ui --help", 0, "Usage"),
    ("play --help", 0, "Usage"),
    ("ladder --help", 0, "Usage"),
    ("nightly --help", 0, "Usage"),
];

#[test]
fn each_command_runs() {
    let folder = Folder::new();
    for &(line, code, part) in COMMANDS {
        let line = line.replace("FINDING", "corpus/regressions/hardened-without-epoch-check.json");
        let in_project =
            |word: &str| if word.starts_with("corpus/") { project(word) } else { word.into() };
        let text =
            folder.command("").args(line.split(' ').map(in_project)).assert().code(code).text();
        assert!(text.contains(part), "{line}: {text}");
    }
}

#[test]
fn a_clean_search_begins_with_its_verdict_and_is_short() {
    let search = "search --variant hardened --sequences 5000 --weights controller_elect=0,read=0,lease_read=0";
    let text = run(search, 0).text();
    assert!(text.starts_with("clean: hardened") && text.lines().count() <= 18, "{text}");
    for part in [
        "\nNOT TESTED: linearizable-read-below-hw, client-linearizability, read-levels\n",
        "\nNEVER APPLIED: read, lease_read, controller_elect\n",
        "accepted ALL_ISR writes lost every copy",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
    assert!(run(&format!("{search} --show-coverage"), 0).text().contains("generated    applied"));
}

#[test]
fn help_begins_with_the_main_job_and_lists_the_sources_of_nodes() {
    let folder = Folder::new();
    assert!(folder.run("--help", 0).text().contains("<COMMAND>\n\nFind bugs:\n  search "));
    for command in ["search", "replay", "nightly"] {
        let help = folder.run(&format!("{command} --help"), 0).text();
        assert!(help.contains("--program <COMMAND>") && help.contains("--kafka <DIR>"), "{help}");
    }
}
