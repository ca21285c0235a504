//! `docs/reference/protocols.md` and `docs/reference/kafka.md` are correct: their commands have the stated exit codes, and each rule
//! prevents the described failure.

use crate::support::files::project;
use crate::support::page;
use crate::support::page::Ends::{self, Elsewhere, Slow, With};
use highwater::isr::IsrModel;
use highwater::kraft::{KraftModel, Preset};
use highwater::model::{Model, Rule};
use highwater_others::raft::RaftRule;
use highwater_others::wal::WalRule;
use serde_json::Value;

const PROTOCOLS: &str = "docs/reference/protocols.md";
const KAFKA: &str = "docs/reference/kafka.md";

const COMMANDS_OF_PROTOCOLS: &[(Ends, &str)] = &[
    (With(0), "highwater list rules --model wal"),
    (With(1), "highwater search --model wal"),
    (Slow(&With(0)), "highwater ablate --model async"),
    (With(0), "highwater lab 7 --protocol raft"),
    (Slow(&With(0)), "highwater lab compare"),
    (With(0), "highwater list invariants --model isr"),
    (With(1), "highwater search --variant hardened --invariant acked-by-leader"),
    (With(0), "highwater replay corpus/regressions/hardened-without-match-before-append.json"),
    (
        With(1),
        "highwater explore --variant hardened --hw known-per-node --reads below-hw --operations write=2,controller_elect=2,read,lease_read,tick",
    ),
    // `tests/checker/engines/examples.rs` tests this command.
    (
        Elsewhere,
        "cargo run --release --example viewstamped_replication -- replay examples/viewstamped_replication.json",
    ),
];

const COMMANDS_OF_KAFKA: &[(Ends, &str)] = &[
    (With(0), "highwater replay corpus/regressions/kraft-kip-966-without-broker-epochs.json"),
    (With(1), "highwater explore --model kraft:kip-966 --without broker-epochs"),
    (Slow(&With(0)), "highwater ablate --model kraft:kip-966"),
    (
        With(1),
        "highwater explore --model kraft:kip-966 --recovery last-leader --no-data-loss-shutdowns 1",
    ),
    (
        With(1),
        "highwater explore --model kraft:kip-966 --equal-epoch apply --brokers 3 --replication-factor 3 --init-isr-size 3 --lags 1 --fencings 1 --data-loss-shutdowns 0 --invariant acknowledged-on-leader",
    ),
    // These commands need a JDK: `.ci/kafka/scenarios` tests them.
    (
        Elsewhere,
        "mvn -f crates/kafka-driver/pom.xml dependency:copy-dependencies -DoutputDirectory=$PWD/jars",
    ),
    (
        Elsewhere,
        "highwater play corpus/regressions/kraft-kip-966-recovery-last-leader.json --kafka jars",
    ),
    (
        Elsewhere,
        "highwater play corpus/played/kraft-replaced-disk.json --kafka jars -- log.flush.interval.messages=1",
    ),
    // It runs for minutes.
    (
        Elsewhere,
        "highwater explore --model kraft:kip-966 --brokers 3 --replication-factor 3 --init-isr-size 2 --fingerprint-bits 80",
    ),
];

#[test]
fn commands_about_protocols_have_their_exit_codes() {
    check(PROTOCOLS, COMMANDS_OF_PROTOCOLS);
}

#[test]
fn commands_about_kafka_have_their_exit_codes() {
    check(KAFKA, COMMANDS_OF_KAFKA);
}

fn check(page: &str, commands: &[(Ends, &str)]) {
    let folder = tempfile::tempdir().unwrap();
    page::check(page, commands, |command| {
        let arguments = command.strip_prefix("highwater ").unwrap().split(' ');
        let mut highwater = crate::support::command::command();
        let corpus = project("corpus");
        let arguments = arguments.map(|one| match one.strip_prefix("corpus") {
            Some(rest) => format!("{}{rest}", corpus.display()),
            None => one.to_owned(),
        });
        let output = highwater.args(arguments).current_dir(folder.path()).output().unwrap();
        (String::from_utf8(output.stdout).unwrap(), output.status.code().unwrap())
    });
}

/// Reads a file of the repository at run time, so that tests need not be compiled again after a change in it.
fn read(file: &str) -> String {
    std::fs::read_to_string(project(file)).unwrap()
}

/// The one row of a page that has `name` in its first or second column.
fn row<'a>(page: &'a str, name: &str) -> &'a str {
    let named = format!("`{name}`");
    let is_of =
        |row: &&str| row.split(" | ").take(2).any(|cell| cell.trim_matches(['|', ' ']) == named);
    let mut rows = page.lines().filter(|line| line.starts_with("| ")).filter(is_of);
    let row = rows.next().unwrap_or_else(|| panic!("no row describes {name}"));
    assert_eq!(rows.next(), None, "{name} has two rows");
    row
}

/// A scenario of `corpus/regressions/`.
fn scenario(name: &str) -> Value {
    serde_json::from_str(&read(&format!("corpus/regressions/{name}.json"))).unwrap()
}

fn steps(scenario: &Value) -> usize {
    scenario["operations"].as_array().unwrap().len()
}

/// A page has a row for each rule that only `hardened` has.
#[test]
fn each_correction_of_a_published_protocol_is_described() {
    let page = read(PROTOCOLS);
    let section = |title: &str| {
        let (_, rest) = page.split_once(&format!("\n## {title}\n")).unwrap();
        rest.split("\n## ").next().unwrap()
    };
    let published = IsrModel::default();
    for rule in IsrModel::default().rules().iter().filter(|rule| rule.is_on(&published).is_none()) {
        row(section("ISR replication"), rule.name());
        scenario(&format!("hardened-without-{}", rule.name()));
    }
    for rule in WalRule::ALL.iter().filter(|rule| !rule.is_published()) {
        row(section("Log shipping"), rule.name());
    }
    for rule in RaftRule::ALL.iter().filter(|rule| !rule.is_published()) {
        row(section("Raft"), rule.name());
    }
}

#[test]
fn optional_invariants_are_those_that_the_page_names() {
    let page = read(PROTOCOLS);
    for model in ["isr", "async", "wal", "raft"] {
        let listed =
            crate::support::command::highwater(&["list", "invariants", "--model", model], 0);
        let listed = String::from_utf8(listed.get_output().stdout.clone()).unwrap();
        let optional = listed.lines().filter(|line| line.contains("[optional: checked only"));
        let names = optional.map(|line| format!("`{}`", line.split(' ').next().unwrap()));
        let said = format!("\n| `{model}` | {} |\n", names.collect::<Vec<_>>().join(", "));
        assert!(page.contains(&said), "{said}");
    }
}

#[test]
fn the_page_has_the_lengths_of_kafka_scenarios() {
    let page = read(KAFKA);
    let model = KraftModel::of(Preset::Kip966);
    let rules = model.rules();
    for rule in rules.iter().filter(|rule| rule.is_on(&model) == Some(true)).map(Rule::name) {
        let steps = steps(&scenario(&format!("kraft-kip-966-without-{rule}")));
        // The last one has a paragraph of its own.
        let is_said = if rule == "remember-after-recovery" {
            page.lines().any(|line| {
                line.contains(&format!("`{rule}`")) && line.ends_with(&format!("({steps} steps)."))
            })
        } else {
            row(&page, rule).ends_with(&format!(" | {steps} |"))
        };
        assert!(is_said, "{rule} takes {steps} steps");
    }
    for recovery in ["last-leader", "aggressive"] {
        let steps = steps(&scenario(&format!("kraft-kip-966-recovery-{recovery}")));
        assert!(row(&page, recovery).ends_with(&format!(" | lost | {steps} |")), "{recovery}");
    }
}

#[test]
fn published_specifications_break_where_the_page_says() {
    let page = read(KAFKA);
    for (model, invariant) in [
        ("truncate-to-hw", "weak-isr"),
        ("101", "weak-isr"),
        ("279", "strong-isr"),
        ("320-first-try", "weak-isr"),
    ] {
        let scenario = scenario(&format!("kip-{model}-{invariant}"));
        let size = ["replicas", "max_records", "max_leader_epoch"]
            .map(|name| scenario["parameters"][name].to_string())
            .join(", ");
        let said = format!(" | {size} | {} |", steps(&scenario));
        assert!(row(&page, &format!("kip:{model}")).ends_with(&said), "{model}: {said}");
    }
}
