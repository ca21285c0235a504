//! A bug has one issue, and all that is new about it goes there.

#![cfg(unix)]

use crate::checker::programs::raw;
use crate::support::command::{Folder, NO_VIOLATION, Printed, night_of};
use crate::support::files::{files, regression};
use crate::support::github;
use highwater_cli::report::{NightlyFinding, NightlyResult};
use serde_json::json;
use std::fs;

/// Reports the night in `out`, and returns all issues.
fn issues_after(folder: &Folder) -> Vec<String> {
    github::report(folder, "out/summary.json").assert().code(1);
    github::issues(folder)
}

/// Runs a night that has a finding.
fn night(folder: &Folder, options: &[&str]) -> NightlyResult {
    let sequences = if options.contains(&"--program") { 30 } else { 2500 };
    let mut nightly = folder.command(&format!("nightly --out out {} --json", night_of(sequences)));
    serde_json::from_value(nightly.args(options).assert().code(1).json()).unwrap()
}

/// The first or later violations of a finding.
type Kinds = &'static [&'static str];

/// Writes a summary with findings of `model`, each with its signature and its violations.
fn summary(folder: &Folder, model: &str, findings: &[(&str, Kinds, Kinds)]) {
    let printed = folder
        .command("nightly --out out --for 1ms --seed 0 --shard 2/2 --json")
        .assert()
        .code(NO_VIOLATION);
    let mut result: NightlyResult = serde_json::from_value(printed.json()).unwrap();
    for &(signature, first, later) in findings {
        result.coverage[0]["symptoms"][signature] = json!({"first": first, "later": later});
        result.findings.push(NightlyFinding {
            scenario: Some(json!({"model": model, "operations": [signature]})),
            ..NightlyFinding::other(signature.into(), "search", "x".repeat(19_000))
        });
    }
    folder.write("out/summary.json", serde_json::to_vec(&result).unwrap());
}

#[test]
fn a_finding_that_resembles_an_issue_becomes_a_comment() {
    let folder = Folder::new();
    let cases: [(_, _, Kinds, Kinds, _, _); 6] = [
        ("isr", "a", &["a"], &["loss"], 1, 0),
        ("isr", "loss", &["loss"], &[], 1, 0),
        ("isr", "loss-after-a", &["a"], &["loss"], 1, 0),
        ("isr", "b", &["b"], &["loss"], 2, 1),
        ("isr", "c", &["c"], &["b"], 2, 1),
        ("raft", "a", &["a"], &["loss"], 3, 2),
    ];
    for (model, signature, first, later, number, home) in cases {
        summary(&folder, model, &[(signature, first, later)]);
        let issues = issues_after(&folder);
        assert_eq!(issues.len(), number, "{model} {signature}");
        assert!(issues[home].contains(&format!("\n    \"{signature}\"\n")), "{model} {signature}");
        assert_eq!(issues_after(&folder), issues, "nothing is said twice");
    }
}

#[test]
fn titles_and_texts_fit_the_limits_of_github() {
    let (folder, long) = (Folder::new(), "ü".repeat(300));
    let names = [&*long, "b", "c", "d", "e"];
    summary(&folder, "isr", &names.map(|name| (name, &["a"] as Kinds, &[] as Kinds))[..1]);
    let issues = issues_after(&folder);
    assert_eq!(issues[0].lines().next().unwrap().chars().count(), 256);
    assert_eq!(issues_after(&folder), issues, "a cut title is recognized");
    summary(&folder, "isr", &names.map(|name| (name, &["a"] as Kinds, &[] as Kinds)));
    let [issue] = issues_after(&folder).try_into().unwrap();
    let lengths: Vec<_> = issue.split("Variant `").map(str::len).collect();
    assert!(lengths.len() == 4 && lengths.iter().all(|&it| it < 65_536), "{lengths:?}");
}

#[test]
fn issues_of_an_earlier_release_are_recognized() {
    let folder = Folder::new();
    fs::create_dir(folder.path("issues")).unwrap();
    let with_lines = "Nightly: loss\n#1\nThis bug first shows as: a, b\r\nThis bug also leads to: loss\n  \"model\": \"isr\",\n";
    folder.write("issues/1", with_lines);
    folder.write("issues/2", "Nightly: prevented-by-r\n#2\n  \"model\": \"isr\",\n");
    let panic =
        "  the operation `write v1 at node-1` panics: KeyError: 3 at replica.py:9. The state was …";
    folder.write(
        "issues/3",
        format!("Nightly: no-panic-replica.py:9\n#3\n{panic}\n  \"model\": \"raw\",\n"),
    );
    let before = github::issues(&folder);
    summary(&folder, "isr", &[("b", &["b"], &[]), ("prevented-by-r", &["prevented-by-r"], &[])]);
    assert_eq!(issues_after(&folder), before);
    night(&folder, &["--seed", "0", "--program", &raw("states throws")]);
    let after = issues_after(&folder);
    assert!(
        after.len() == 3 && after[2].contains("replica.py:12"),
        "the line has moved: {after:?}"
    );
}

#[test]
fn an_exit_has_one_issue_whichever_step_reaches_it() {
    let folder = Folder::new();
    for seed in ["1", "2"] {
        let result = night(&folder, &["--seed", seed, "--program", &raw("states dies")]);
        let [finding] = &result.findings[..] else { panic!("{:?}", result.findings) };
        assert!(finding.signature.starts_with("no-panic-the-program-has-ended-"), "{finding:?}");
        assert!(!finding.signature.contains("node"), "{finding:?}");
        assert_eq!(issues_after(&folder).len(), 1);
    }
}

#[test]
fn a_failing_regression_test_joins_the_issue_of_its_bug() {
    let (folder, broken) = (Folder::new(), ["--without", "epoch-check", "--seed", "1"]);
    night(&folder, &broken);
    assert_eq!(issues_after(&folder).len(), 1);
    for place in ["tests/epochs", "corpus/regressions"] {
        fs::create_dir_all(folder.path(place)).unwrap();
    }
    let mut scenario: serde_json::Value =
        serde_json::from_slice(&fs::read(regression("hardened-without-epoch-check.json")).unwrap())
            .unwrap();
    folder.write("tests/epochs/saved.json", scenario.to_string());
    scenario["expect"] = json!({"verdict": "clean"});
    folder.write("corpus/regressions/pinned.json", scenario.to_string());
    let mut result = night(&folder, &[&broken[..], &["--regression", "tests"]].concat());
    // Even if the searches of this night have missed the bug.
    result.findings.retain(|it| it.signature.starts_with("regression-"));
    folder.write("out/summary.json", serde_json::to_vec(&result).unwrap());
    let [issue] = issues_after(&folder).try_into().unwrap();
    assert!(
        issue.contains("### regression-saved") && issue.contains("### regression-pinned"),
        "{issue}"
    );
}

#[test]
fn each_distinct_violation_is_saved_and_reported() {
    let folder = Folder::new();
    let result = night(&folder, &["--seed", "1", "--program", &raw("states never-saves")]);
    let invariants: Vec<_> =
        result.findings.iter().filter_map(|it| it.invariant.as_deref()).collect();
    assert!(
        invariants[0] == "acked-durability" && invariants.contains(&"committed-prefix-agreement")
    );
    let (issues, page) = (issues_after(&folder).concat(), folder.read("out/index.html"));
    assert!(page.contains("violated: raw, seed 1, "), "{page}");
    for NightlyFinding { signature, file, page: link, .. } in &result.findings {
        assert!(issues.contains(&format!("### {signature}\n")), "{signature}");
        assert!(files(folder.path("out/findings")).contains(&folder.path(file.as_ref().unwrap())));
        assert!(page.contains(&format!("href=\"{}\"", link.as_ref().unwrap())), "{signature}");
    }
}

#[test]
fn unshrunk_findings_share_an_issue_that_their_cause_takes_over() {
    let folder = Folder::new();
    let without = |rule, seed, time| {
        night(&folder, &["--without", rule, "--seed", seed, "--shrink-for", time])
    };
    for seed in ["1", "2"] {
        let result = without("elect-from-isr", seed, "1ns");
        assert!(result.findings.len() > 2);
        assert!(result.stages.last().unwrap().did.contains("not fully shrunk"));
        let [issue] = issues_after(&folder).try_into().unwrap();
        assert!(issue.starts_with("Nightly: not-shrunk\n"), "{issue}");
        for NightlyFinding { signature, file, .. } in &result.findings {
            assert_eq!(issue.matches(&format!("### {signature}\n")).count(), 1, "{signature}");
            assert!(folder.path(file.as_ref().unwrap()).is_file());
        }
    }
    summary(&folder, "isr", &[("another-bug", &["another-bug"], &[])]);
    assert_eq!(issues_after(&folder).len(), 2);
    without("elect-from-isr", "3", "10m");
    let issues = issues_after(&folder);
    assert!(
        issues.len() == 2 && issues[0].contains("### prevented-by-elect-from-isr"),
        "{issues:?}"
    );
    without("hw-over-isr", "3", "10m");
    assert_eq!(issues_after(&folder).len(), 3, "the issue has its cause");
}
