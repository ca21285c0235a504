//! The nightly run in a user's folder, which has no corpus and no fuzz crate.

use crate::support::command::{ANY_VERDICT, Folder, NO_VIOLATION, Printed, limited, night_of};
use crate::support::example;
use crate::support::files::files;
use assert_cmd::assert::Assert;
use highwater_cli::report::{Ending, NightlyResult};
use std::fs;

fn result(folder: &Folder) -> NightlyResult {
    serde_json::from_str(&folder.read("out/summary.json")).unwrap()
}

/// Runs the guide's model.
fn fixed_leader(folder: &Folder, line: &str) -> Assert {
    let mut command = limited(example::program("fixed_leader"));
    command.current_dir(folder.path(".")).args(line.split_whitespace()).assert()
}

/// Its nightly run.
fn night(folder: &Folder, options: &str) -> Assert {
    let night = format!("nightly --out out --seed 1 --show-coverage {}", night_of(500));
    fixed_leader(folder, &format!("{night} {options}"))
}

#[test]
fn built_in_models_need_no_corpus_and_no_fuzz_crate() {
    for model in ["isr", "kip:320", "kraft:kip-966", "wal", "raft", "async"] {
        let folder = Folder::new();
        // Only the first shard disables rules, which takes long.
        let line = format!("nightly --out out --for 1ms --seed 1 --shard 2/2 --model {model}");
        let run = folder.command(&line).arg("--show-coverage").assert().code(NO_VIOLATION);
        assert_eq!(run.errors().lines().count(), 1, "only the seed: {}", run.errors());
        let stages = result(&folder).stages;
        for name in ["corpus regressions", "fuzz"] {
            let stage = stages.iter().find(|stage| stage.name == name).unwrap();
            assert_eq!(stage.ending, Ending::LeftOut, "{model}: {name}");
            assert!(run.text().contains(&format!("left out: {}\n", stage.did)), "{}", run.text());
        }
    }
}

#[test]
fn smaller_bounds_hide_nothing_that_search_finds() {
    let folder = Folder::new();
    let night = |options, code| {
        folder
            .run(
                &format!("nightly --out out --seed 1 --model kafka {} {options}", night_of(2500)),
                code,
            )
            .text()
    };
    let printed = night("", 1);
    assert!(
        printed.contains("failures 3\n") && printed.contains("search --failures 1 "),
        "{printed}"
    );
    let printed = night("--failures 1", 0);
    assert!(printed.contains(" no findings\n") && printed.contains("failures 1"), "{printed}");
    assert!(!printed.contains("search --failures"), "{printed}");
    for (model, stage) in [
        ("kraft:3.5", "search --no-data-loss-shutdowns 0 --leader-shrinks 0"),
        ("raft", "search calm --append-entries-max 1"),
    ] {
        let line = format!("nightly --out out --for 1ms --seed 1 --shard 2/2 --model {model}");
        folder.command(&line).assert().code(ANY_VERDICT);
        let names: Vec<_> = result(&folder).stages.into_iter().map(|stage| stage.name).collect();
        for name in [stage, stage.split(" --").next().unwrap()] {
            assert!(names.iter().any(|known| known == name), "{name} is not in {names:?}");
        }
    }
}

#[test]
fn a_stored_finding_fails_until_its_bug_is_fixed() {
    let (folder, bug) = (Folder::new(), "--without sync-before-send");
    let printed = night(&folder, "").code(0).text();
    assert!(printed.starts_with("clean: ") && printed.contains("1 of 1 rules caught"), "{printed}");
    fixed_leader(&folder, &format!("search --sequences 20000 {bug} --out corpus/regressions"))
        .code(1);
    let [file] = files(folder.path("corpus/regressions")).try_into().unwrap();
    let by_stored = "1 of 1 rules caught, 1 by stored counterexamples";
    assert!(!printed.contains(by_stored) && night(&folder, "").code(0).text().contains(by_stored));
    let tests = "--regression corpus/regressions";
    let printed = night(&folder, &format!("{tests} {bug}")).code(1).text();
    assert!(printed.contains("0 of 1 scenario passed; failed: "), "{printed}");
    // After a fix in the code, the file's own configuration is clean.
    let mut json: serde_json::Value = serde_json::from_slice(&fs::read(&file).unwrap()).unwrap();
    json.as_object_mut().unwrap().remove("without").unwrap();
    fs::write(&file, json.to_string()).unwrap();
    let printed = night(&folder, "--shard 2/2").code(1).text();
    for part in ["but the run is clean", "If you fixed this bug", "--regression"] {
        assert!(printed.contains(part), "{printed}");
    }
    let printed = night(&folder, &format!("{tests} --shard 2/2")).code(0).text();
    assert!(printed.contains("1 of 1 scenario passed\n"), "{printed}");
    assert!(!printed.contains("keep findings there"), "{printed}");
}

#[test]
fn the_program_has_a_counterexample_for_each_rule() {
    for model in ["isr", "isr:distributed", "isr:fetch", "raft", "wal", "async"] {
        let folder = Folder::new();
        folder
            .command(&format!("nightly --out out --for 1ms --model {model}"))
            .assert()
            .code(NO_VIOLATION);
        let stage = result(&folder).stages.into_iter().find(|it| it.name == "ablation").unwrap();
        let all = stage.did.split(' ').next().unwrap();
        assert_eq!(
            stage.did,
            format!("{all} of {all} rules caught, {all} by stored counterexamples")
        );
    }
}

#[test]
fn a_harmless_scenario_shows_no_need_for_a_rule() {
    let folder = Folder::new();
    fixed_leader(&folder, "ablate --out corpus/regressions").code(0);
    let [file] = files(folder.path("corpus/regressions")).try_into().unwrap();
    let mut json: serde_json::Value = serde_json::from_slice(&fs::read(&file).unwrap()).unwrap();
    json.as_object_mut().unwrap().remove("expect").unwrap();
    json["operations"].as_array_mut().unwrap().truncate(1);
    fs::write(&file, json.to_string()).unwrap();
    assert!(night(&folder, "").code(0).text().contains("1 of 1 rules caught\n"));
}

#[test]
fn a_night_with_too_few_sequences_asks_for_more() {
    let line = format!("nightly --out out --seed 0 --model async {}", night_of(1));
    let printed = Folder::new().run(&line, 3).text();
    assert!(printed.contains("next: raise --sequences"), "{printed}");
}
