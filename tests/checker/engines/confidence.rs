//! The statistical value of a clean search.

use crate::support::command::{Printed, command, highwater};
use highwater_base::test_size::sized;
use predicates::prelude::PredicateBooleanExt;
use predicates::str::contains;
use serde_json::Value;
use std::path::Path;

const CLEAN: [&str; 5] = ["search", "--variant", "hardened", "--sequences", "3000"];

/// The JSON of a search of the hardened partition, without its timing.
fn search(folder: &Path, arguments: &[&str]) -> Value {
    let mut search = command();
    search.current_dir(folder).args(CLEAN).args(["--keep-going", "--json"]).args(arguments);
    let output = search.assert().code(0).get_output().stdout.clone();
    let mut json: Value = serde_json::from_slice(&output).unwrap();
    json.as_object_mut().unwrap().remove("timing").unwrap();
    json
}

#[test]
fn a_clean_search_reports_its_confidence() {
    let clean = highwater(&CLEAN, 0).words();
    for part in [
        " fewer than 0.10 % of such sequences violate an invariant (95 % confidence) Coverage ",
        " % of further sequences would do something that none has done; ",
    ] {
        assert!(clean.contains(part), "{clean}");
    }
    // A search this short tests nothing.
    let short = ["search", "--variant", "hardened", "--sequences", "1", "--ops", "1..1"];
    highwater(&short, 0).stdout(contains("\nNOT TESTED: stale-epoch-rejection, "));
    // After a violation, or without checks, no confidence is stated.
    for (arguments, code) in [(["search", "--keep-going"], 1), (["search", "--invariant=none"], 3)]
    {
        let arguments = [&arguments[..], &["--sequences", "300"]].concat();
        highwater(&arguments, code).stdout(contains("confidence").not());
    }
}

#[test]
fn estimates_do_not_depend_on_threads_or_shards() {
    let folder = tempfile::tempdir().unwrap();
    let whole = search(folder.path(), &["--threads", "1"]);
    assert_eq!(whole, search(folder.path(), &["--threads", "3"]));
    let unseen = &whole["confidence"]["unseen"];
    let number = |field: &str| unseen[field].as_f64().unwrap();
    assert!(0.0 < number("at_least") && number("at_least") < number("estimate"), "{unseen}");
    assert!(number("estimate") < number("at_most") && number("at_most") < 0.2, "{unseen}");
    assert!(whole["confidence"]["behaviours"].as_u64().unwrap() > 1_000);
    assert!(whole.get("seen").is_none(), "only parts have what the whole is made of");

    let parts = ["1/3", "2/3", "3/3"].map(|part| {
        let file = folder.path().join(part.replace('/', "-"));
        let mut json = search(folder.path(), &["--shard", part]);
        assert!(json["seen"].is_string());
        json["timing"] = serde_json::json!({"seconds": 1.0});
        std::fs::write(&file, json.to_string()).unwrap();
        file
    });
    let merge = |code| {
        let mut merge = command();
        merge.args(["report", "merge", "--json"]).args(&parts);
        let output = merge.assert().code(code).get_output().stdout.clone();
        serde_json::from_slice::<Value>(&output).unwrap()
    };
    assert_eq!(merge(0)["confidence"], whole["confidence"]);
    // Files of older versions, which did not count behaviours, can be merged too, but give no estimate.
    let mut former: Value = serde_json::from_slice(&std::fs::read(&parts[1]).unwrap()).unwrap();
    let fields = former.as_object_mut().unwrap();
    assert!(fields.remove("seen").is_some() && fields.remove("confidence").is_some());
    std::fs::write(&parts[1], former.to_string()).unwrap();
    assert_eq!(merge(0)["confidence"], Value::Null);
}

#[test]
fn a_search_runs_until_the_requested_coverage() {
    let folder = tempfile::tempdir().unwrap();
    let until = |covered: &str, arguments: &[&str]| {
        let mut search = command();
        let raft = ["search", "--model", "kip:320", "--json", "--until-covered", covered];
        search.current_dir(&folder).args(raft).args(arguments).assert()
    };
    let json = |assert: assert_cmd::assert::Assert| -> Value {
        serde_json::from_slice(&assert.get_output().stdout).unwrap()
    };
    let [most, more] = ["90%", "97%"].map(|covered| {
        let one = json(until(covered, &["--threads", "1"]).code(0));
        let two = json(until(covered, &["--threads", "2"]).code(0));
        assert_eq!(one["sequences"], two["sequences"]);
        assert_eq!(one["stopped"], true);
        (one["sequences"].as_u64().unwrap(), one["confidence"]["unseen"]["at_most"].as_f64())
    });
    assert!(most.0 < more.0 && most.1 <= Some(0.1) && more.1 <= Some(0.03), "{most:?} {more:?}");
    until("97%", &["--sequences", "600"])
        .code(3)
        .stdout(contains("the search ended before it reached --until-covered 97%"));
    until("97", &[]).code(2).stderr(contains("as in 99%"));
    until("97%", &["--shard", "1/2"]).code(2).stderr(contains("cannot be used with"));
}

#[test]
fn calibration_compares_estimates_with_a_long_search() {
    let calibrate = [
        "search",
        "--model",
        "kip:async-isr",
        "--calibrate",
        "40",
        "--sequences",
        sized("15", "50"),
    ];
    highwater(&calibrate, 0).stdout(contains("\nkip:async-isr  ").and(contains("NOT").not()));
    let json = highwater(&[&calibrate[..], &["--json"]].concat(), 0);
    let rows: Value = serde_json::from_slice(&json.get_output().stdout).unwrap();
    let number = |field: &str| rows[0][field].as_f64().unwrap();
    assert!(number("at_least") <= number("unseen") && number("unseen") <= number("at_most"));
    assert!((0.95..=1.0).contains(&number("held")), "{rows}");
    // All behaviours of this small model can be listed, and 50,000 sequences see most of them.
    assert!(
        number("possible") > 100.0 && number("never_seen") < 0.2 * number("possible"),
        "{rows}"
    );
}
