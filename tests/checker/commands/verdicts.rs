//! The exit code, the text, the JSON and the page of a command have one verdict.

use crate::support::command::{Folder, Printed, night_of};
use crate::support::files::regression;
use serde_json::Value;

/// A row has a command, its exit code, the beginning of its verdict's line, and the verdict in its JSON.
const ROWS: [(&str, i32, &str, &str); 19] = [
    ("search --variant hardened --sequences 2000", 0, "clean: ", "clean"),
    ("search --variant hardened --sequences 1", 0, "clean: ", "clean"),
    (
        "search --variant hardened --sequences 1 --require-coverage",
        3,
        "undecided (not tested",
        "undecided",
    ),
    ("search --variant hardened --sequences 9 --until-covered 99%", 3, "undecided (", "undecided"),
    ("search --variant hardened --sequences 9 --invariant none", 3, "undecided (", "undecided"),
    (
        // These steps could make the controller decide, which tests its epochs.
        "search --model isr:fetch --sequences 1 --ops 1..1 --invariant stale-epoch-rejection \
         --weights timeout=0,drop=0,crash=0,power_loss=0",
        3,
        "undecided (no invariant",
        "undecided",
    ),
    ("search --sequences 5000", 1, "violated: ", "violated"),
    ("explore --variant hardened --operations write=1,tick", 0, "exhausted: clean", "exhausted"),
    ("explore --variant hardened --max-states 10", 3, "budget reached (", "budget reached"),
    (
        "explore --variant hardened --operations tick --invariant stale-epoch-rejection",
        3,
        "undecided: no state",
        "undecided",
    ),
    ("explore --model kip:truncate-to-hw", 1, "violated: ", "violated"),
    (
        "explore --any-network --model isr:fetch --operations write=1",
        0,
        "exhausted: clean",
        "exhausted",
    ),
    (
        "explore --any-network --model isr:fetch --operations write=1 --max-states 3",
        3,
        "undecided: nothing is proved",
        "undecided",
    ),
    (
        "explore --any-network --model isr:fetch --operations write=1 --invariant client-linearizability",
        3,
        "undecided: no run",
        "undecided",
    ),
    (
        "explore --any-network --model isr:fetch --operations write=1,read=1 --without read-below-hw",
        1,
        "violated: ",
        "violated",
    ),
    ("live --variant hardened --sequences 200", 0, "clean: ", "clean"),
    ("live --variant hardened --max-states 3", 3, "undecided: ", "undecided"),
    ("live --fair none", 1, "violated: ", "violated"),
    (
        "live --variant hardened --operations submit=1,isolate=1,tick=1",
        3,
        "undecided: ",
        "undecided",
    ),
];

fn assert_badge(page: &str, code: i32, command: &str) {
    for (badge, its_code) in [("✓ Clean<", 0), ("✗ Violated<", 1), ("? No verdict<", 3)] {
        assert_eq!(page.contains(badge), code == its_code, "{command}: {badge}");
    }
}

/// Only an undecided result has its reasons, and each has a cause that decides.
fn assert_reasons(json: &Value, code: i32, command: &str) {
    let reasons = json["why_undecided"].as_array().map_or(&[][..], Vec::as_slice);
    assert_eq!(reasons.is_empty(), code != 3, "{command}: {reasons:?}");
    let deciding = ["limit", "nothing-tested", "never-judged", "unfinished", "not-tested"];
    assert!(
        reasons.iter().all(|it| deciding.iter().any(|cause| it["cause"] == *cause)),
        "{reasons:?}"
    );
}

#[test]
fn each_form_of_a_result_has_the_same_verdict() {
    for (command, code, line, verdict) in ROWS {
        let (folder, name) = (Folder::new(), command.split(' ').next().unwrap());
        let html = if name == "live" { "" } else { "--html pages" };
        let text = folder.run(&format!("{command} {html}"), code).text();
        assert!(text.lines().any(|it| it.starts_with(line)), "{command}: {text}");
        let json = folder.run(&format!("{command} --json"), code).json();
        assert_eq!(json["verdict"], verdict, "{command}");
        assert_reasons(&json, code, command);
        if !html.is_empty() {
            assert_badge(&folder.read(&format!("pages/{name}.html")), code, command);
        }
        if name == "search" {
            folder.write("search.json", json.to_string());
            assert_eq!(
                folder.run("report merge search.json --json", code).json()["verdict"],
                verdict
            );
        }
    }
}

#[test]
fn each_form_of_a_night_has_the_same_verdict() {
    for (options, sequences, code, verdict) in [
        ("--model isr:fetch", 1000, 0, "clean"),
        ("--model isr:fetch", 1, 3, "incomplete"),
        ("--model isr:fetch --without sync-log", 1000, 1, "violated"),
    ] {
        let folder = Folder::new();
        let night =
            format!("nightly --out out --seed 0 --shard 2/2 {options} {}", night_of(sequences));
        let text = folder.run(&night, code).text();
        assert!(text.starts_with(&format!("{verdict}: ")), "{text}");
        let json: Value = folder.read("out/summary.json").parse().unwrap();
        assert_eq!(json["verdict"], verdict);
        assert_reasons(&json, code, &night);
        assert!(
            folder.read("out/summary.md").starts_with(&format!("# Highwater nightly: {verdict}\n"))
        );
        assert_badge(&folder.read("out/index.html"), code, &night);
    }
}

#[test]
fn each_form_of_a_replay_and_a_test_has_the_same_verdict() {
    let folder = Folder::new();
    let finding = std::fs::read(regression("isr-distributed-without-keep-hw.json")).unwrap();
    folder.write("finding.json", finding);
    for (options, code, verdict, result) in [
        ("--without keep-hw", 1, "violated", "failed"),
        ("--with keep-hw", 0, "clean", "passed"),
        ("--with keep-hw --invariant none", 3, "undecided", "undecided"),
    ] {
        let replay = format!("replay finding.json {options}");
        assert_eq!(folder.run(&format!("{replay} --json"), code).json()["verdict"], verdict);
        let text = folder.run(&format!("{replay} --html page.html"), code).text();
        assert_eq!(text.contains("VIOLATED"), code == 1, "{text}");
        assert_eq!(text.contains("\nundecided"), code == 3, "{text}");
        assert!(
            folder.read("page.html").contains(&format!("\"verdict\":\"{verdict}\"")),
            "{options}"
        );

        let test = format!("{replay} --regression --similar 5");
        let json = folder.run(&format!("{test} --json"), code).json();
        assert_eq!(json["result"], result);
        assert_reasons(&json, code, &test);
        let text = folder.run(&test, code).text().to_lowercase();
        assert!(text.contains(&format!("\n{result} finding.json")), "{text}");
    }
}

#[test]
fn shards_that_are_undecided_alone_may_be_clean_together() {
    let folder = Folder::new();
    let search =
        "search --variant hardened --sequences 4000 --keep-going --require-coverage --json --shard";
    let mut first = folder.run(&format!("{search} 1/2"), 0).json();
    first["coverage"]["invariants"]["recovery"]["tested"] = 0.into();
    first["verdict"] = "undecided".into();
    folder.write("2.json", folder.run(&format!("{search} 2/2"), 0).text());
    folder.write("1.json", first.to_string());
    folder.run("report merge 1.json 2.json", 0);
    // Counts that do not explain a shard's verdict cannot lift it.
    first["coverage"]["invariants"]["recovery"]["tested"] = 1.into();
    folder.write("1.json", first.to_string());
    assert!(folder.run("report merge 1.json 2.json", 3).text().starts_with("undecided ("));
    // A gap that another shard closes does not hide that time has cut off a run.
    first["coverage"]["invariants"]["recovery"]["tested"] = 0.into();
    first["why_undecided"] =
        serde_json::json!([{"cause": "unfinished", "subject": "time has cut off sequence 7"}]);
    folder.write("1.json", first.to_string());
    assert!(folder.run("report merge 1.json 2.json", 3).text().starts_with("undecided ("));
}
