//! No answer contradicts a loss that real brokers have shown, and all other answers stay decided.

use crate::tools::risk::{Folder, IN_SYNC, each, group, sets, texts};
use serde_json::{Value, json};

const USUAL: &str = "min.insync.replicas=2";
const STRICT: &str = "min.insync.replicas=3";
const FIVE: &str = "1,2,3,4,5 Isr: 1,2,3,4,5 Elr:";
const ONE_OUT: &str = "1,2,3 Isr: 1,3 Elr:";

/// Each loss of the manual, with settings, a state and failures that suffice for it.
const RUNS: [(&str, &str, &str, &str); 6] = [
    ("moved-replica", USUAL, "1,2,3 Isr: 1 Elr: 2,3 Adding Replicas: 2", "stop"),
    ("forgotten-expansion", USUAL, IN_SYNC, "lag+stop"),
    ("late-request", USUAL, IN_SYNC, "lag+cut-off+stop"),
    ("raised-minimum", STRICT, "1,2,3 Isr: 1,3 Elr: 2", "stop+stop"),
    // With three replicas, the model itself loses a record by these failures.
    ("unregistered-fetch", "min.insync.replicas=5", FIVE, "lag+crash+power-loss+stop"),
    ("leader-again", USUAL, IN_SYNC, "stop+stop"),
];

fn names(known_losses: &Value) -> Vec<&str> {
    each(known_losses).map(|it| it["name"].as_str().unwrap()).collect()
}

/// The rows of the first table of a page, without its heading.
fn first_table(page: &str) -> impl Iterator<Item = Vec<&str>> {
    let lines = page.lines().skip_while(|it| !it.starts_with("|-")).skip(1);
    lines.take_while(|it| it.starts_with('|')).map(|it| it.split('|').map(str::trim).collect())
}

#[test]
fn every_loss_of_the_manual_is_in_the_table() {
    let page = include_str!("../../../docs/reference/kafka-losses.md");
    let listed: Vec<_> = first_table(page).map(|row| row[3].trim_matches('`')).collect();
    assert_eq!(listed, RUNS.map(|it| it.0));
    assert_eq!(page.matches("✗ VIOLATED").count(), listed.len(), "a loss lacks its row");
    let refusal = Folder::new().run("risk topics.txt --accept-loss all", 2);
    assert!(refusal.contains(&format!("[possible values: {}]", listed.join(", "))), "{refusal}");
    let manual = include_str!("../../../docs/reference/risk.md");
    assert!(listed.iter().all(|name| manual.contains(&format!("| [`{name}`]"))));
}

#[test]
fn every_other_bug_of_kafka_is_modelled_or_a_stall() {
    let page = include_str!("../../../docs/reference/bugs.md");
    let links: Vec<_> =
        first_table(page).map(|row| row[1].split(['(', ')']).nth(1).unwrap()).collect();
    let [stale_epochs, cleared_eligible] =
        ["kafka-losses.md#a-stale-file-of-epochs", "kafka-code.md#saved-findings"];
    let last_leader = "kafka.md#data-loss-by-the-last-known-leader";
    assert_eq!(links, ["kafka-losses.md", stale_epochs, last_leader, cleared_eligible]);
    let two = "--replication-factor 2 --min-insync-replicas 2";
    Folder::new().risk(&format!("{two} --require crash+power-loss"), 1);
    Folder::new().risk(&format!("{two} --require-writes crash+crash"), 1);
}

#[test]
fn each_loss_leaves_its_failures_undecided_until_it_is_accepted() {
    let folder = Folder::new();
    for (name, configs, state, failures) in RUNS {
        let others: Vec<_> = RUNS.iter().map(|it| it.0).filter(|&it| it != name).collect();
        let options = format!(
            "t features.txt --failures 1 --require {failures} --accept-loss {}",
            others.join(",")
        );
        let answer = &folder.topic(configs, state).risk(&options, 3)["requirements"][0];
        assert_eq!(answer["met"], Value::Null);
        assert_eq!(answer["known_losses"], json!([{"name": name, "partitions": ["t-0"]}]));
        let accepted = folder.risk(&format!("{options},{name}"), 0);
        assert!(texts(&accepted["accepted_losses"]).contains(&name));
    }
}

#[test]
fn answers_that_no_known_loss_contradicts_stay_decided() {
    let folder = Folder::new();
    for (configs, state, question, code) in [
        (USUAL, IN_SYNC, "--require any,rack-power-loss,lag+unreachable --racks 1=a,2=b,3=c", 0),
        (USUAL, IN_SYNC, "--require all-power-loss --flush on", 0),
        (USUAL, IN_SYNC, "--require-writes crash", 0),
        (USUAL, IN_SYNC, "--stop 1 --require any", 0),
        (USUAL, IN_SYNC, "--require lag+crash+power-loss", 1),
        (USUAL, ONE_OUT, "--require unreachable", 0),
        (STRICT, IN_SYNC, "--require any+any,lag+crash+crash", 0),
        (STRICT, "1,2,3 Isr: 1,3 Elr: 2", "--require any", 0),
        ("", "1 Isr: 1 Elr:", "--require lag+crash+crash", 0),
        ("", "1,2 Isr: 1,2 Elr:", "--require stop+stop --accept-loss forgotten-expansion", 0),
    ] {
        folder.topic(configs, state).risk(&format!("t features.txt --failures 1 {question}"), code);
    }
}

#[test]
fn a_follower_that_is_out_has_lagged_already() {
    let report = Folder::new().topic(USUAL, ONE_OUT).risk("t features.txt --require stop", 3);
    assert_eq!(names(&report["requirements"][0]["known_losses"]), ["forgotten-expansion"]);
    assert_eq!(report["groups"][0]["survives_failures"], 0);
}

/// Kafka's code shows this in `examples/kafka/4.4/forgotten-second-expansion.json`.
#[test]
fn eligible_followers_can_both_rejoin_before_one_stop() {
    let folder = Folder::new();
    folder.topic(USUAL, "1,2,3 Isr: 1 Elr: 2,3");
    let report = folder.risk("t endpoints.txt --require stop --accept-loss raised-minimum", 3);
    assert_eq!(names(&report["requirements"][0]["known_losses"]), ["forgotten-expansion"]);
}

#[test]
fn stopping_a_leader_is_undecided_while_a_follower_can_rejoin() {
    let folder = Folder::new();
    let stop = |state: &str, options: &str, code| {
        folder.topic(USUAL, state).risk(&format!("t --failures 1 {options}"), code)["stop"].clone()
    };
    let lagging = "1,2,3,4 Isr: 1,2,3 Elr:";
    let undecided = stop(lagging, "--stop 1", 3);
    assert_eq!(undecided["safe"], Value::Null);
    assert_eq!(names(&undecided["known_losses"]), ["forgotten-expansion"]);
    assert!(folder.run("risk t --stop 1", 3).contains("Wait until all replicas are in sync"));
    stop(lagging, "--stop 1 --accept-loss forgotten-expansion", 0);
    stop(lagging, "--stop 2", 0);
    stop(&format!("{lagging} Adding Replicas: 4"), "--stop 1", 0);
    folder.write("fenced", "ID HOST PORT STATE\n4 d 1 fenced\n");
    stop(lagging, "fenced --stop 1", 0);

    // Broker 2 is the preferred replica, so it can be elected just before its stop.
    let displaced = "2,1,3,4 Isr: 1,2,3,4 Elr:";
    assert_eq!(names(&stop(displaced, "--stop 1,2", 3)["known_losses"]), ["leader-again"]);
    stop(displaced, "--stop 1,3", 0);
    stop("1,2,3,4 Isr: 1,2,3,4 Elr:", "--stop 1,2", 0);
}

#[test]
fn every_format_names_the_loss_and_the_way_to_accept_it() {
    let folder = Folder::new();
    let line = "risk t --require lag+crash --html page.html";
    let text = folder.topic(USUAL, IN_SYNC).run(line, 3);
    let verdict = "UNKNOWN whether `lag+crash` loses no record: the known loss forgotten-expansion can hit t-0.";
    assert!(text.starts_with(verdict), "{text}");
    let json = folder.risk("t --require lag+crash", 3)["summary"]["lines"].to_string();
    for output in [text, folder.read("page.html"), json] {
        assert!(output.contains(verdict), "{output}");
        assert!(output.contains("add --accept-loss forgotten-expansion"), "{output}");
    }
    folder.run(&format!("{line} --accept-loss late-request"), 3);
    let accepted = folder.run(&format!("{line} --accept-loss forgotten-expansion"), 0);
    let verdict = "MET: `lag+crash` loses no record.\nAccepted, and left out of all answers: forgotten-expansion.";
    assert!(accepted.starts_with(verdict), "{accepted}");
}

#[test]
fn counts_and_survived_failures_include_known_losses() {
    let folder = Folder::new();
    let text = folder.topic(USUAL, IN_SYNC).run("risk t features.txt --all --html page.html", 0);
    for output in [text, folder.read("page.html")] {
        for words in [
            "1 by two (t; 1 only by known losses)",
            "needs 2 failures (3 without the known losses forgotten-expansion, leader-again)",
            "lag+stop (forgotten-expansion)",
            "any failure of one broker",
        ] {
            assert!(output.contains(words), "{words}: {output}");
        }
    }
    for (options, lost, survived) in
        [("", 1, 1), ("--accept-loss forgotten-expansion,leader-again", 0, 2)]
    {
        let report = folder.risk(&format!("t features.txt {options}"), 0);
        assert_eq!(report["summary"]["lose_records"], json!({"now": 0, "one": 0, "two": lost}));
        assert_eq!(report["groups"][0]["survives_failures"], survived);
    }
}

#[test]
fn a_known_loss_by_one_failure_is_worse_than_usual() {
    let folder = Folder::new();
    folder.topic(STRICT, "1,2,3,4,5 Isr: 1,2,3,4 Elr:");
    let is_usual = |options| {
        folder.risk(&format!("t features.txt --failures 2 {options}"), 0)["groups"][0]["usual"]
            .clone()
    };
    assert_eq!(is_usual(""), false);
    assert_eq!(is_usual("--accept-loss forgotten-expansion"), true);
}

#[test]
fn a_remedy_names_the_known_losses_that_it_leaves() {
    let folder = Folder::new();
    let report = folder.risk("topics.txt features.txt", 0);
    let orders = group(&report, "orders-0");
    assert_eq!(sets(&orders["losses"])[..2], ["all-power-loss", "lag+crash+power-loss"]);
    let left = |loss: usize| {
        let remedies = each(&orders["losses"][loss]["remedies"]);
        remedies.map(|it| texts(&it["known_losses"]).join(",")).collect::<Vec<_>>()
    };
    assert_eq!(left(0), [""]);
    assert_eq!(left(1), ["raised-minimum", "forgotten-expansion,late-request,leader-again"]);
    let marked = "flush.messages=1 (leaves forgotten-expansion)";
    assert!(folder.run("risk topics.txt features.txt --topic events", 0).contains(marked));
    let accepted = "risk topics.txt features.txt --topic events --accept-loss forgotten-expansion";
    assert!(!folder.run(accepted, 0).contains(marked));
}

#[test]
fn no_step_silently_leaves_a_requirement_undecided() {
    let folder = Folder::new();
    folder.topic(STRICT, IN_SYNC);
    let step = |options| {
        let options = format!("t features.txt --require lag+crash {options}");
        folder.risk(&options, 0)["summary"]["actions"][0].clone()
    };
    assert_eq!(step("")["commands"], json!([]));
    assert!(step("")["words"].as_str().unwrap().contains("--accept-loss"));
    assert!(step("--accept-loss forgotten-expansion")["commands"].to_string().contains(USUAL));
}

#[test]
fn the_nearest_requirement_is_one_that_can_be_met() {
    let folder = Folder::new();
    let five = "--replication-factor 5 --failures 1";
    let nearest = |options| {
        let options = format!("{five} --acks 1 --require lag+stop+crash+disk-loss {options}");
        folder.risk(&options, 1)["requirements"][0]["nearest"].clone()
    };
    assert_eq!(nearest("--accept-loss unregistered-fetch"), Value::Null);
    let failures = texts(&nearest("")).join("+");
    folder.risk(&format!("{five} --min-insync-replicas 5 --flush on --require {failures}"), 0);
}

#[test]
fn an_offline_partition_does_not_await_a_replica_that_may_be_empty() {
    let folder = Folder::new();
    folder.topic(USUAL, "1,2,3 Isr: Elr: 2,3 Adding Replicas: 2");
    folder.write("t", folder.read("t").replace("Leader: 1", "Leader: none"));
    let text = folder.run("risk t features.txt --failures 1", 0);
    assert!(text.contains("Bring broker 3 back: no other can lead"), "{text}");
}
