//! The summary of a released night opens whole, and still reports its finding.

use crate::support::command::{Folder, Printed};
use serde_json::Value;

const SUMMARY: &str = include_str!("nights/850572b8.json");

fn folder() -> Folder {
    let folder = Folder::new();
    folder.write("summary.json", SUMMARY);
    folder
}

#[test]
fn it_keeps_every_field_and_its_finding_replays() {
    let folder = folder();
    let opened = folder.run("report nightly summary.json --json", 1).json();
    let [opened, stored] = [opened, SUMMARY.parse::<Value>().unwrap()].map(|mut summary| {
        // Reading may change their last digit.
        for stage in summary["stages"].as_array_mut().unwrap() {
            stage["seconds"] = format!("{:.6}", stage["seconds"].as_f64().unwrap()).into();
        }
        summary
    });
    for (name, value) in stored.as_object().unwrap() {
        assert_eq!(&opened[name], value, "{name}");
    }
    folder.write("finding.json", opened["findings"][0]["scenario"].to_string());
    let replayed = folder.run("replay finding.json", 0).text();
    assert!(replayed.contains("VIOLATED stale-epoch-rejection"), "{replayed}");
}

#[cfg(unix)]
#[test]
fn its_issue_keeps_its_title() {
    use crate::support::github::{issues, report};
    let folder = folder();
    report(&folder, "summary.json").assert().code(1);
    let issues = issues(&folder);
    assert_eq!(issues.len(), 1);
    assert!(issues[0].starts_with("Nightly: prevented-by-epoch-check\n"), "{}", issues[0]);
}
