//! `--resume` continues folders of other builds, with their original options.

use crate::support::command::{ANY_VERDICT, executable, limited};
use crate::support::files::{copy_of, project};
use assert_cmd::Command;
use assert_cmd::assert::Assert;
use highwater::invariants::InvariantId;
use predicates::str::contains;
use serde_json::Value;
use std::io::Write;
use std::path::{Path, PathBuf};

/// The same program with another digest, due to additional bytes at its end.
fn rebuilt(folder: &Path) -> PathBuf {
    let program = folder.join("highwater");
    std::fs::copy(executable(), &program).unwrap();
    std::fs::OpenOptions::new().append(true).open(&program).unwrap().write_all(b"\n").unwrap();
    program
}

fn run(program: &Path, folder: &Path, arguments: &str) -> Assert {
    let mut command: Command = limited(program);
    command.current_dir(folder).args(arguments.split(' ')).assert()
}

/// The JSON output without time and memory.
fn json(assert: &Assert) -> Value {
    let mut json: Value = serde_json::from_slice(&assert.get_output().stdout).unwrap();
    for field in ["timing", "bytes", "bytes_on_disk", "files"] {
        if let Value::Object(fields) = &mut json {
            fields.remove(field);
        }
    }
    json
}

/// The number of states in the JSON of `explore`, of `live`, or of a `live` that stopped early.
fn visited(assert: &Assert) -> u64 {
    let json = json(assert);
    ["distinct", "states", "states_found"].iter().find_map(|field| json[field].as_u64()).unwrap()
}

#[test]
fn any_build_resumes_with_the_folders_options() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, highwater) = (folder.path(), executable());
    let rebuilt = rebuilt(folder);
    for (number, (code, options)) in [
(0, "explore --variant hardened --without epoch-check --nodes 2 --no-second-phase --keep-going \
             --operations submit=1,controller_elect=1,crash_losing=1,restart,tick"),
(0, "explore --model kip:320 --log-size 2 --max-records 2 --symmetry --fingerprint-bits 100"),
(3, "explore --model wal --max-depth 6 --invariant none"),
(3, "explore --model kraft:kip-966 --fencings 1 --max-depth 7"),
(3, "live --variant hardened --operations write+submit=2,isolate=1,heal=1,tick --fair tick"),
]
    .into_iter()
    .enumerate()
    {
        let whole = run(&highwater, folder, &format!("{options} --json")).code(code);
        let states = format!("states-{number}");
        let (command, _) = options.split_once(' ').unwrap();
        let (option, part, limit) = match command {
            "live" => ("--checkpoint", "--max-states 600", ""),
            _ => ("--disk", "--memory 50000 --max-states 600", "--memory 50000"),
        };
        let first = run(&highwater, folder, &format!("{options} {option} {states} {part} --json"));
assert!(visited(&first.code(3)) < visited(&whole), "nothing is left to resume: {options}");
        let depth = options.split_once("--max-depth ").map(|(_, depth)| &depth[..1]);
        let depth = depth.map_or(String::new(), |depth| format!(" --max-depth {depth}"));
        let go_on = format!("{command} --resume {states}{depth} --json {limit}");
        let resumed = run(&rebuilt, folder, go_on.trim_end()).code(code);
        assert_eq!(json(&resumed), json(&whole), "{options}");
    }
}

#[test]
fn options_that_contradict_a_folder_are_refused() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, highwater) = (folder.path(), executable());
    run(&highwater, folder, "explore --nodes 2 --max-states 500 --disk states").code(1);
    for (options, reason) in [
        ("--nodes 3", "nodes is"),
        ("--model raft", "--model: states belongs to the model isr, not raft"),
        ("--variant hardened", "title is published there, not hardened"),
        ("--without epoch-check", "remove the conflicting options"),
        ("--operations tick", "bounds is"),
        ("--no-second-phase", "second phase is true there, not false"),
        ("--fingerprint-bits 60", "fingerprint bits is 64 there, not 60"),
        ("--invariant none", "properties is"),
    ] {
        let refused = run(&highwater, folder, &format!("explore --resume states {options}"));
        refused.code(2).stderr(contains(reason));
    }
    // Options that agree with the folder are accepted.
    let again = "explore --resume states --nodes 2 --model isr --max-states 600";
    run(&highwater, folder, again).code(1).stdout(contains("VIOLATED committed-on-min-insync"));
}

const FURTHER_EPOCHS: &str =
    r#"not checked: saved without these checks; a scenario gets them by "further_epochs": true"#;

/// The rules of `isr:distributed` that came after each folder was written.
const LACKING_RULES: [(&str, &str); 3] = [
    (
        "distributed",
        "judge-by-targets keep-busy-followers drop-deaf-followers wait-for-catch-up join-in-turn stop-when-deaf \
         hand-over fence-old-heartbeats",
    ),
    ("distributed-revision-2", "judge-by-targets join-in-turn stop-when-deaf hand-over"),
    ("distributed-revision-3", "join-in-turn stop-when-deaf hand-over"),
];

/// Each folder of `corpus/explorations` has an unfinished exploration by the released or an early version.
#[test]
fn folders_of_early_builds_open() {
    let explorations = project("corpus/explorations");
    let scratch = tempfile::tempdir().unwrap();
    let mut opened = 0;
    for exploration in std::fs::read_dir(explorations).unwrap() {
        let exploration = exploration.unwrap().path();
        if !exploration.is_dir() {
            continue;
        }
        let command = std::fs::read_to_string(exploration.join("command")).unwrap();
        let mut whole = format!("{} --json", command.trim_end());
        // An exploration keeps its invariants, and `isr` has gained some since.
        if command.starts_with("explore")
            && !command.contains("--model")
            && !command.contains("--invariant")
        {
            whole +=
                &format!(" --invariant {}", InvariantId::GENERAL.map(|it| it.name()).join(","));
        }
        let whole = run(&executable(), scratch.path(), &whole).code(ANY_VERDICT);
        let code = whole.get_output().status.code().unwrap();
        let (name, _) = command.split_once(' ').unwrap();
        let states = exploration.join("states");
        let has_workers = states.join("worker-1").exists();
        for workers in
            ["", " --workers 2", " --workers 3"].iter().take(if has_workers { 3 } else { 1 })
        {
            let copy = copy_of(&states);
            let go_on = format!("{name} --json --resume {}{workers}", copy.path().display());
            let resumed = run(&executable(), scratch.path(), &go_on).code(code);
            let resumed = json(&resumed);
            // The protocol of a model may have changed since. A later release may add fields to a result.
            let Ok(released) = std::fs::read(exploration.join("result.json")) else {
                assert_eq!(resumed, json(&whole), "{command}{workers}");
                continue;
            };
            let mut released: serde_json::Map<_, _> = serde_json::from_slice(&released).unwrap();
            // It goes on with the checks of its release, and names those that the model has gained.
            if command.contains("isr:distributed")
                && let Some(open) = released.get_mut("not_applicable")
            {
                open["further epochs"] = FURTHER_EPOCHS.into();
            }
            // An earlier revision is today's protocol without the later rules.
            if let Some((_, rules)) = LACKING_RULES.iter().find(|it| exploration.ends_with(it.0)) {
                released["rules"] =
                    format!("isr:distributed without {}", rules.replace(' ', " without ")).into();
                // This estimate comes from the hashes of the states, which each release computes anew.
                released["collision_probability"]["actual"] =
                    resumed["collision_probability"]["actual"].clone();
            }
            for (field, value) in &released {
                assert_eq!(&resumed[field], value, "{command}: {field}");
            }
        }
        opened += 1;
    }
    assert!(opened > 5, "{opened}");
}
