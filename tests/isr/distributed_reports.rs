//! A counterexample of `isr:distributed` says what went wrong, also without the name of its rule.

use crate::support::command::{Folder, Printed, run};
use crate::support::files::{files, project, regression, same_as_file};
use highwater_base::test_size::sized;

/// `HIGHWATER_UPDATE=1 cargo test --release whole_reports` writes them.
#[test]
fn whole_reports_are_as_in_their_files() {
    let rules = [
        // The harm, and its circumstances. Only leases need times.
        "keep-proposal",
        "allow-for-drift",
        "wait-out-lease",
        "sync-decisions",
        "fence-old-processes",
        "distrust-restarted",
        "end-epoch-on-refusal",
        // Stalls.
        "keep-busy-followers",
        "drop-deaf-followers",
        "wait-for-catch-up",
    ];
    let mut all = files(project("models/isr-distributed/scenarios"));
    all.extend(rules.map(|rule| regression(&format!("isr-distributed-without-{rule}.json"))));
    all.push(project("tests/isr/slow-outsider.json"));
    // No rule prevents this one.
    all.push(project("tests/isr/excess-losses.json"));
    for file in all {
        // Reports name their file, so its path must not depend on the checkout.
        let file = file.strip_prefix(project("")).unwrap();
        let text = Folder::new()
            .command("replay")
            .current_dir(project(""))
            .arg(file)
            .env("COLUMNS", "100")
            .assert()
            .code(0)
            .text();
        let name =
            file.file_stem().unwrap().to_str().unwrap().trim_start_matches("isr-distributed-");
        // The first line has the file's path.
        same_as_file(&format!("tests/isr/reports/{name}.txt"), text.split_once('\n').unwrap().1);
    }
}

#[test]
fn a_long_finding_gives_way_to_a_short_one() {
    let search = "search --model isr:distributed --without sync-decisions --nodes 3 --min-insync 2";
    let lengths = (0..sized(1, 4)).map(|seed| {
        let text = run(&format!("{search} --seed {seed}"), 1).text();
        text.lines().next().unwrap().rsplit(' ').next().unwrap().parse().unwrap()
    });
    let lengths: Vec<usize> = lengths.collect();
    assert!(lengths.iter().all(|&it| it <= 16), "{lengths:?}");
}

#[test]
fn a_violation_at_the_controller_marks_its_lane() {
    let file = regression("isr-distributed-without-number-isr-changes.json");
    let json = run(&format!("replay {} --json", file.display()), 0).json();
    assert_eq!(json["actors"][3], "controller");
    assert_eq!(json["violations"][0]["actors"], serde_json::json!([0, 1, 2, 3]));
}
