//! The released command line works: options, names, exit codes and JSON fields. `.ci/run` runs these tests at full size.

mod nightly_summary;
mod recorded;

use assert_cmd::Command;
use assert_cmd::cargo::cargo_bin;
use highwater_base::test_size::{is_full, sized};
use highwater_tests::command::{ANY_VERDICT, Folder, Printed};
use highwater_tests::files::{files, project};
use rayon::prelude::*;

/// Every command, option and possible value that `--help` of the released versions lists.
const OPTIONS: &str = concat!(
    include_str!("options.txt"),
    include_str!("options-850572b8.txt"),
    include_str!("options-4ea14d30.txt")
);
/// Short runs that name every parameter, invariant, operation, rule and profile of each model.
const MODELS: &str = include_str!("models.txt");
const JSON_FIELDS: &str = include_str!("json-fields.txt");

/// Whether `highwater` accepts these arguments, whatever the verdict is.
fn is_accepted(words: &str) -> bool {
    let folder = tempfile::tempdir().unwrap();
    let mut highwater = Command::new(cargo_bin!("highwater"));
    highwater.timeout(recorded::LIMIT).args(words.split(' ')).current_dir(&folder);
    let code = highwater.output().unwrap().status.code().expect(words);
    assert!(code == 2 || ANY_VERDICT.contains(&code), "{words}: exit code {code}");
    code != 2
}

#[test]
fn released_options_are_accepted() {
    // With a final --help, arguments are parsed and nothing runs.
    let is_known = |words: &str| is_accepted(&format!("{words} --help"));
    let options: Vec<_> = OPTIONS.lines().step_by(sized(8, 1)).collect();
    let unknown: Vec<_> = options.into_par_iter().filter(|words| !is_known(words)).collect();
    assert_eq!(unknown, [""; 0]);
    assert!(!is_known("search --never-released"));
    assert!(!is_known("search --variant never-released"));
}

#[test]
fn released_names_of_each_model_are_accepted() {
    let lines = MODELS.lines().step_by(sized(8, 1));
    let unknown: Vec<_> = lines.filter(|words| !is_accepted(words)).collect();
    assert_eq!(unknown, [""; 0]);
    assert!(!is_accepted("search --sequences 1 --invariant never-released"));
}

/// The command of a recorded line, with files of the corpus where they are.
fn highwater(words: &[&str]) -> Command {
    let mut highwater = Command::new(cargo_bin!("highwater"));
    for word in &words[1..] {
        let is_file = word.starts_with("corpus/");
        let root = if is_file { concat!(env!("CARGO_MANIFEST_DIR"), "/") } else { "" };
        highwater.arg(format!("{root}{word}"));
    }
    highwater
}

#[test]
fn released_commands_keep_exit_codes_and_json_fields() {
    // `ladder` takes longer than all others together.
    let records =
        JSON_FIELDS.split("$ ").filter(|it| is_full() || !it.starts_with("highwater ladder"));
    recorded::check(&records.collect::<Vec<_>>().join("$ "), highwater);
}

#[test]
#[should_panic(expected = "highwater list models --json: /[]/never_released string")]
fn a_missing_json_field_is_reported() {
    let list =
        "$ highwater list models --json\nexit 0\n/[]/name string\n/[]/never_released string\n";
    recorded::check(list, highwater);
}

/// Unlike a shrunk run, a long one passes through most of the protocol, and names hundreds of its messages.
#[test]
fn unshrunk_findings_keep_their_results() {
    assert_results_are_kept("tests/released/unshrunk/ef290e4c", 20);
}

/// These runs of revision 2 of `isr:distributed` end with various cases.
#[test]
fn findings_of_responsive_keep_their_results() {
    assert_results_are_kept("tests/released/unshrunk/4ea14d30", 12);
    assert_results_are_kept("tests/released/shrunk/4ea14d30", 4);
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
    assert!(night.contains(&format!(" replayed {} scenarios\n", findings.len())), "{night}");
}

/// These runs of revision 3 of `isr:distributed` end with a latency or a slow follower.
#[test]
fn stalls_with_delayed_messages_keep_their_results() {
    assert_results_are_kept("tests/released/unshrunk/58de6b70", 9);
    assert_results_are_kept("tests/released/shrunk/58de6b70", 4);
}

/// These violations need a timer that is late in the recovery, although a node leads.
#[test]
fn findings_that_need_a_late_timer_keep_their_results() {
    assert_results_are_kept("tests/released/shrunk/58de6b70-late-timers", 2);
}

/// A scenario does not expect a kind of violation, so the name of each file ends with it.
#[test]
fn stalls_with_delayed_messages_keep_their_kinds() {
    let folder = Folder::new();
    for file in files(project("tests/released/shrunk/58de6b70")) {
        let replay = folder.command("replay --json").arg(&file).assert().code(0).json();
        let kind = replay["violations"][0]["kind"].as_str().unwrap();
        let name = file.file_stem().unwrap().to_str().unwrap();
        assert!(name.ends_with(kind), "{name}: {kind}");
    }
}

/// The scenario beside the input is its conversion by the release. An input does not store a revision.
#[test]
fn a_fuzz_input_keeps_its_parameters_and_result() {
    let input = project("tests/released/inputs/58de6b70");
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
