//! `highwater ablate` and `--without`, as a user types them.

use crate::support::command::{Folder, Printed, run};
use crate::support::files::operations;
use predicates::str::contains;

#[test]
fn ablate_finds_the_violation_behind_each_rule() {
    let folder = Folder::new();
    let json = folder.run("ablate --rule epoch-check,commit-on-min-insync --json", 0).json();
    let guards = json["guards"].as_array().unwrap();
    assert_eq!(guards.len(), 2);
    assert_eq!(guards[0]["name"], "epoch-check");
    assert_eq!(guards[0]["caught_by"], "stale-epoch-rejection");
    assert_eq!(guards[1]["caught_by"], "committed-on-min-insync");
    for guard in guards {
        let file = folder.path(guard["file"].as_str().unwrap());
        assert_eq!(operations(&file) as u64, guard["ops"].as_u64().unwrap());
        folder.command("replay").arg(&file).assert().code(0);
    }
}

#[test]
fn ablation_needs_a_clean_variant() {
    run("ablate --variant published", 2).stderr(contains("published itself violates"));
    run("ablate --rule courage", 2).stderr(contains("epoch-check"));
}

#[test]
fn an_uncaught_rule_is_marked_and_sets_the_exit_code() {
    // One sequence is not enough to show what a rarely needed rule prevents.
    run("ablate --rule wait-above-min-insync --sequences 1", 1)
        .stdout(contains("wait-above-min-insync NOT CAUGHT"));
}

#[test]
fn a_disabled_rule_stays_disabled_in_the_written_file() {
    let folder = Folder::new();
    let search = folder.run("search --variant hardened --without fence-waiting-writes --json", 1);
    let json = search.json();
    assert_eq!(json["variant"], "hardened-without-fence-waiting-writes");
    let file = folder.path(json["findings"][0]["file"].as_str().unwrap());
    let content = std::fs::read_to_string(&file).unwrap();
    assert!(content.contains("\"without\": [\"fence-waiting-writes\"]"), "{content}");
    folder.command("replay").arg(&file).assert().code(0);
    // With the rule back, the same operations are harmless.
    let mended = content.replace("  \"without\": [\"fence-waiting-writes\"],\n", "");
    std::fs::write(&file, mended).unwrap();
    folder.command("replay").arg(&file).assert().code(1).stdout(contains("NOT AS EXPECTED"));
    run("search --without fence-waiting-writes", 2).stderr(contains(
        "published has no rule \"fence-waiting-writes\"; it exists with variant hardened",
    ));
}
