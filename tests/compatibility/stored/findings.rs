//! Findings and fuzz inputs of `isr:distributed` that releases have saved keep their results.

use crate::support::command::{Folder, Printed};
use crate::support::files::{files, project};

/// Unlike a shrunk run, a long one passes through most of the protocol, and names hundreds of its messages.
#[test]
fn unshrunk_findings_keep_their_results() {
    assert_results_are_kept("tests/compatibility/stored/unshrunk/ef290e4c", 20);
    assert_results_are_kept("tests/compatibility/stored/shrunk/ef290e4c", 1);
}

#[test]
fn findings_of_revision_1_keep_their_results() {
    assert_results_are_kept("tests/compatibility/stored/shrunk/ef8a4939", 2);
}

/// These runs of revision 2 of `isr:distributed` end with various cases.
#[test]
fn findings_of_responsive_keep_their_results() {
    assert_results_are_kept("tests/compatibility/stored/unshrunk/4ea14d30", 12);
    assert_results_are_kept("tests/compatibility/stored/shrunk/4ea14d30", 4);
}

/// Replays the findings in the folder `path`, which must have at least `count`.
fn assert_results_are_kept(path: &str, count: usize) {
    let findings = files(project(path));
    assert!(findings.len() >= count);
    // A night only judges these files. `replay` would also explain each, which takes seconds.
    let folder = Folder::new();
    std::fs::create_dir_all(folder.path("corpus/regressions")).unwrap();
    for file in &findings {
        std::fs::copy(file, folder.path("corpus/regressions").join(file.file_name().unwrap()))
            .unwrap();
    }
    let night = folder.command("nightly --out out --for 1ms --seed 0 --shard 2/2").assert().text();
    let plural = if findings.len() == 1 { "" } else { "s" };
    let replayed = format!(" replayed {} scenario{plural}\n", findings.len());
    assert!(night.contains(&replayed), "{night}");
}

/// These runs of revision 3 of `isr:distributed` end with a latency or a slow follower.
#[test]
fn stalls_with_delayed_messages_keep_their_results() {
    assert_results_are_kept("tests/compatibility/stored/unshrunk/58de6b70", 9);
    assert_results_are_kept("tests/compatibility/stored/shrunk/58de6b70", 4);
}

/// These violations need a timer that is late in the recovery, although a node leads.
#[test]
fn findings_that_need_a_late_timer_keep_their_results() {
    assert_results_are_kept("tests/compatibility/stored/shrunk/58de6b70-late-timers", 2);
}

/// A scenario does not expect a kind of violation, so the name of each file ends with it.
#[test]
fn stalls_with_delayed_messages_keep_their_kinds() {
    let folder = Folder::new();
    for file in files(project("tests/compatibility/stored/shrunk/58de6b70")) {
        let replay = folder.command("replay --json").arg(&file).assert().code(0).json();
        let kind = replay["violations"][0]["kind"].as_str().unwrap();
        let name = file.file_stem().unwrap().to_str().unwrap();
        assert!(name.ends_with(kind), "{name}: {kind}");
    }
}

/// The scenario beside the input is its conversion by the release. An input does not store a revision.
#[test]
fn a_fuzz_input_keeps_its_parameters_and_result() {
    let input = project("tests/compatibility/stored/inputs/58de6b70");
    let folder = Folder::new();
    let convert = "corpus to-scenario --model isr:distributed --without judge-by-targets --out .";
    folder.command(convert).arg(&input).assert().code(0);

    let parse = |text: String| serde_json::from_str::<serde_json::Value>(&text).unwrap();
    let present = parse(folder.read("58de6b70.json"));
    let released = parse(std::fs::read_to_string(input.with_extension("json")).unwrap());
    assert_eq!(present["expect"], released["expect"]);
    assert_eq!(present["operations"], released["operations"]);
    for name in ["nodes", "min_insync", "retention", "leases", "stress"] {
        assert_eq!(present["parameters"][name], released["parameters"][name], "{name}");
    }
}
