//! No command replaces or removes a file that Highwater has not written.

use crate::checker::programs::raw;
use crate::support::command::{Folder, Printed, night_of};
use crate::support::files::{project, regression};
use assert_cmd::assert::Assert;
use std::fs;

const PAGE: &str =
    "<!doctype html>\n<html lang=\"en\"><title>Notes · Highwater</title><style></style>";

/// Files of a user, with names and beginnings like those of Highwater's.
const FOREIGN: &[(&str, &str)] = &[
    ("index.html", PAGE),
    ("bug.html", PAGE),
    ("search.html", PAGE),
    ("explore.html", PAGE),
    ("ablate.html", PAGE),
    ("summary.md", "# Highwater nightly: clean\n\nMy notes.\n"),
    ("summary.json", "{\n  \"verdict\": \"clean\"\n}\n"),
    ("corpus/searched-isr-hardened.json", "{\n  \"searched\": true\n}\n"),
    ("production.jsonl", "{\"format\":\"highwater-trace/1\",\"nodes\":[\"a\"]}\n"),
    ("README.md", "These are fuzz inputs.\n"),
    ("0123456789abcdef", "This name is not the digest of this text.\n"),
    ("0123456789abcdef0123456789abcdef01234567", "Notes on a commit.\n"),
    (".written", "by me\n"),
    ("replicas-come-back.json", "{}\n"),
    ("bug.json", "{}\n"),
    ("bug-1/scenario.json", "{}\n"),
    ("run-notes.txt", "A note.\n"),
    ("progress.tmp", "Half done.\n"),
    ("progress", "Half done.\n"),
];

/// Every command that writes, with its exit code if the folder `own` has those files. With 2, it names the first word.
const COMMANDS: &[(i32, &str, &str)] = &[
    (2, "bug.html", "replay bug.json --html own/bug.html"),
    (2, "bug.html", "replay bug.json bug.json --html own"),
    (2, "production.jsonl", "replay bug.json --trace-out own/production.jsonl"),
    (2, "index.html", "report bug.json --out own"),
    (2, "search.html", "search --variant hardened --for 9h --html own"),
    (2, "explore.html", "explore --variant hardened --html own"),
    (2, "explore.html", "explore --any-network --model isr:distributed --html own"),
    (2, "progress", "explore --variant hardened --disk own"),
    (2, "progress", "live --checkpoint own"),
    (2, "ablate.html", "ablate --html own"),
    (2, "index.html", "lab 7 --protocol isr --html own"),
    (2, "summary.json", "nightly --for 9h --out own"),
    (2, "summary.json", "nightly --for 9h --out own --program PROGRAM"),
    (2, "searched-isr-hardened.json", "nightly --for 9h --out out --no-fuzz --fuzz-dir own"),
    (2, "index.html", "validate trace run.jsonl --html own/index.html"),
    (2, "bug.json", "validate trace run.jsonl --against isr --scenario-out own/bug.json"),
    (2, "index.html", "validate history HISTORY --model register --html own/index.html"),
    (2, "index.html", "validate kafka BROKER --html own/index.html"),
    (2, "index.html", "play PLAYED --driver false --html own/index.html"),
    (2, "index.html", "play --driver false --html own/index.html"),
    (2, "index.html", "risk --replication-factor 2 --failures 1 --html own/index.html"),
    (2, ".written", "risk --replication-factor 2 --failures 1 --out own"),
    (1, "", "search --sequences 500 --out own"),
    (1, "", "explore --model kip:101 --replicas 2 --max-leader-epoch 2 --out own"),
    (1, "", "live --operations write=1,isolate=1,heal=1,tick --out own"),
    (0, "", "ablate --rule epoch-check --out own"),
    (0, "", "shrink bug.json --out own"),
    (0, "", "corpus generate own --model raft --sequences 4"),
    (0, "", "corpus from-scenario bug.json --out own"),
    (0, "", "corpus to-scenario own/bug.json --model raft --out own"),
    (0, "", "corpus minimize own --model raft"),
];

fn with_inputs() -> Folder {
    let folder = Folder::new();
    fs::copy(regression("hardened-without-epoch-check.json"), folder.path("bug.json")).unwrap();
    folder.run("replay bug.json --trace-out run.jsonl", 0);
    folder
}

fn run(folder: &Folder, line: &str) -> Assert {
    let words = line.split(' ').map(|word| match word {
        "PROGRAM" => raw("states").into(),
        "HISTORY" => project("corpus/histories/stale-read.edn"),
        "BROKER" => project("corpus/brokers/1"),
        "PLAYED" => regression("kraft-kip-966-recovery-last-leader.json"),
        word => word.into(),
    });
    folder.command("").args(words).assert()
}

#[test]
fn every_command_leaves_foreign_files_unchanged() {
    for &(code, in_the_way, line) in COMMANDS {
        let folder = with_inputs();
        let path = |name| folder.path("own").join(name);
        for (name, content) in FOREIGN {
            fs::create_dir_all(path(name).parent().unwrap()).unwrap();
            fs::write(path(name), content).unwrap();
        }
        let ended = run(&folder, line).append_context("command", line).code(code);
        if code == 2 {
            assert!(ended.errors().contains(&format!("{in_the_way}: exists")), "{ended}");
        }
        for (name, content) in FOREIGN {
            assert_eq!(fs::read_to_string(path(name)).unwrap_or_default(), *content, "{line}");
        }
    }
}

#[test]
fn each_summary_of_a_night_is_guarded_by_itself() {
    for (name, content) in
        FOREIGN.iter().filter(|it| it.0.contains("summary") || it.0 == "index.html")
    {
        let folder = Folder::new();
        folder.write(name, content);
        let errors = folder.run("nightly --for 9h --out .", 2).errors();
        assert!(errors.contains(&format!("{name}: exists")), "{errors}");
        assert_eq!(folder.read(name), *content);
    }
}

#[test]
fn commands_replace_their_own_files() {
    let folder = with_inputs();
    let night =
        format!("nightly {} --seed 0 --shrink-for 1s --variant published --out out", night_of(20));
    for (code, line) in [
        (0, "replay bug.json --html page.html --trace-out run.jsonl"),
        (1, "validate history HISTORY --model register --html page.html"),
        (0, "report bug.json --out pages"),
        (1, "search --sequences 500 --html pages"),
        (0, "risk --replication-factor 2 --failures 1 --html page.html"),
        (1, &night),
    ] {
        for _ in 0..2 {
            run(&folder, line).append_context("command", line.to_owned()).code(code);
        }
    }
    folder.run("replay bug.json --html run.jsonl", 2);
    folder.run("replay bug.json --trace-out page.html", 2);
}

#[test]
fn resuming_keeps_a_note_in_the_checkpoint() {
    let folder = Folder::new();
    folder.run("explore --model kip:320 --replicas 2 --max-depth 5 --disk states", 3);
    let notes = ["states/run-notes.txt", "states/run-7", "states/progress.tmp"];
    for note in &notes {
        folder.write(note, "mine");
    }
    folder.run("explore --resume states", 0);
    assert_eq!(notes.map(|note| folder.read(note)), ["mine"; 3]);
}

#[test]
fn minimizing_removes_inputs_of_libfuzzer_and_lists_the_rest() {
    let folder = Folder::new();
    // The name is the SHA-1 of the content.
    let input = folder.write("a9993e364706816aba3e25717850c26c9cd0d89d", "abc");
    let note = folder.write("note", "abc");
    let printed = folder.run("corpus minimize . --model raft", 0).text();
    assert!(printed.contains("left alone: ./note: not named by its digest"), "{printed}");
    assert!(note.exists() && !input.exists());
}
