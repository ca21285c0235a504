//! Nights with two independent bugs have two findings, and open two issues in all.

#![cfg(unix)]

use crate::checker::programs::raw;
use crate::support::command::{Folder, NO_VIOLATION, Printed, night_of};
use crate::support::github;
use highwater_base::test_size::sized;
use highwater_cli::report::{NightlyFinding, NightlyResult};

/// Opens the issues of these summaries. Returns all issues so far.
fn issues_after(folder: &Folder, summaries: &str) -> Vec<String> {
    github::report(folder, summaries).assert().code(1);
    github::issues(folder)
}

fn block<'t>(markdown: &'t str, language: &str) -> &'t str {
    markdown.split(&format!("```{language}\n")).nth(1).unwrap().split("\n```").next().unwrap()
}

/// Runs a night, and checks that each output has two findings.
fn night(folder: &Folder, out: &str, options: &str) -> NightlyResult {
    let _ = std::fs::remove_dir_all(folder.path(out));
    let printed = folder.run(&format!("nightly --out {out} {options}"), 1).text();
    assert_eq!(printed.matches("\n✗").count(), 2, "{options}: {printed}");
    let markdown = folder.read(&format!("{out}/summary.md"));
    assert_eq!(markdown.split("## Stages").next().unwrap().matches("\n### ").count(), 2);
    let result: NightlyResult =
        serde_json::from_str(&folder.read(&format!("{out}/summary.json"))).unwrap();
    assert_eq!(result.findings.len(), 2);
    assert!(
        result.findings.iter().all(|it| folder.path(out).join(it.page.as_ref().unwrap()).exists())
    );
    result
}

fn has_two_findings(model: &str, rules: [&str; 2], sequences: u64, nights: u64) {
    let folder = Folder::new();
    for seed in 0..nights {
        for shard in [1, 2] {
            let options = format!(
                "--model {model} --without {} --seed {seed} --shard {shard}/2 {}",
                rules.join(","),
                night_of(sequences)
            );
            let findings = night(&folder, &format!("out-{shard}"), &options).findings;
            for rule in rules {
                let finding =
                    findings.iter().find(|it| it.signature == format!("prevented-by-{rule}"));
                let NightlyFinding { file: Some(file), invariant: Some(invariant), .. } =
                    finding.expect(&options)
                else {
                    panic!("{finding:?}")
                };
                folder.run(&format!("replay {file} --with {rule} --invariant {invariant}"), 0);
            }
        }
        assert_eq!(issues_after(&folder, "out-1/summary.json out-2/summary.json").len(), 2);
    }
    for issue in issues_after(&folder, "out-2/summary.json") {
        assert!(issue.contains("](https://example.com/a/b/actions/runs/7#artifacts)"), "{issue}");
        assert_eq!(issue.matches("](").count(), issue.matches("](https://").count());
        let (elsewhere, line) =
            (Folder::new(), block(&issue, "sh").strip_prefix("highwater ").unwrap());
        elsewhere.write(line.strip_prefix("replay ").unwrap(), block(&issue, "json"));
        assert!(elsewhere.run(line, 0).text().contains("VIOLATED "));
    }
}

#[test]
fn two_bugs_of_isr_are_two_findings() {
    has_two_findings("isr", ["commit-on-min-insync", "lag-by-first-missing"], 5000, sized(2, 4));
}

#[test]
fn two_bugs_of_nodes_are_two_findings() {
    has_two_findings("isr:fetch", ["wait-for-joiner", "confirm-reads"], 1000, sized(1, 4));
}

#[test]
fn a_summary_of_an_earlier_release_keeps_its_symptoms() {
    let folder = Folder::new();
    let printed = folder
        .command("nightly --out out --for 1ms --seed 0 --shard 2/2 --json")
        .assert()
        .code(NO_VIOLATION);
    let mut result: NightlyResult = serde_json::from_value(printed.json()).unwrap();
    for (model, first, later, issues) in [
        ("isr", "a", "loss", 1),
        ("isr", "loss", "", 1),
        ("isr", "b", "loss", 2),
        ("isr", "c", "b", 2),
        ("raft", "a", "loss", 3),
    ] {
        let explanation =
            format!("This bug first shows as: {first}\nThis bug also leads to: {later}");
        let finding = NightlyFinding::other(first.into(), "search", explanation);
        let scenario = Some(serde_json::json!({"model": model, "operations": []}));
        result.findings = vec![NightlyFinding { scenario, ..finding }];
        folder.write("summary.json", serde_json::to_vec(&result).unwrap());
        assert_eq!(issues_after(&folder, "summary.json").len(), issues, "{model} {first} {later}");
    }
    result.findings =
        vec![NightlyFinding::other("regression-[a](b)<i>".into(), "`", String::new())];
    assert!(result.markdown().contains(r"### regression-\[a\](b)\<i\>"), "{}", result.markdown());
}

#[test]
fn a_night_does_not_disable_workarounds() {
    let folder = Folder::new();
    let mut night = folder.command("nightly --out out --for 1ms --seed 0 --program");
    let printed = night.arg(raw("states rule-off")).assert().code(NO_VIOLATION).text();
    assert!(
        printed.contains("no rules to disable; workarounds stay on: leader-reads"),
        "{printed}"
    );
}
