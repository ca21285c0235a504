//! Losses, remedies, stops and requirements of a described cluster.

use crate::tools::risk::{Folder, IN_SYNC, each, group, sets, texts};
use serde_json::{Value, json};

const HEALTHY: &str = "topics.txt endpoints.txt features.txt";
const DEGRADED: &str = "topics-broker-4-down.txt endpoints.txt features.txt";

/// The remedies of a group's loss by these failures.
fn remedies(group: &Value, failures: &str) -> Vec<String> {
    let place = sets(&group["losses"]).iter().position(|set| set == failures).unwrap();
    let name = |remedy: &Value| {
        let changes = each(&remedy["changes"]).map(|change| change["change"].as_str().unwrap());
        changes.collect::<Vec<_>>().join(" + ")
    };
    each(&group["losses"][place]["remedies"]).map(name).collect()
}

fn losses(options: &str) -> Vec<String> {
    sets(&Folder::new().risk(options, 0)["groups"][0]["losses"])
}

#[test]
fn groups_have_their_smallest_losses_and_remedies() {
    let report = Folder::new().risk(HEALTHY, 0);
    let order: Vec<_> =
        each(&report["groups"]).map(|it| texts(&it["partitions"]).join(" ")).collect();
    assert_eq!(order, ["events-0", "events-1", "profiles-0", "orders-0 orders-1", "invoices-0"]);

    let orders = group(&report, "orders-0");
    assert_eq!(
        sets(&orders["losses"]),
        ["all-power-loss", "lag+crash+power-loss", "lag+crash+disk-loss"]
    );
    assert_eq!(remedies(orders, "all-power-loss"), ["flush.messages=1"]);
    assert_eq!(
        remedies(orders, "lag+crash+power-loss"),
        ["min.insync.replicas=3", "flush.messages=1"]
    );
    assert_eq!(orders["survives_failures"], 1);
    assert_eq!(sets(&orders["outages"]), ["unreachable", "all-power-loss", "lag+lag"]);

    let events = group(&report, "events-0");
    assert_eq!(
        remedies(events, "rack-power-loss"),
        ["flush.messages=1", "a rack for each replica"]
    );
    let rack = json!([{"failure": "rack-power-loss", "brokers": [1, 2], "rack": "east"}]);
    assert_eq!(events["losses"][0]["events"], rack);
    assert!(sets(&group(&report, "profiles-0")["losses"]).contains(&"lag+stop+stop".into()));
    assert_eq!(
        remedies(group(&report, "invoices-0"), "disk-loss+all-power-loss"),
        Vec::<String>::new()
    );
    assert_eq!(texts(&report["notes"]), ["Compaction is not modelled: profiles."]);
}

#[test]
fn a_replica_that_is_out_counts_as_failed() {
    let report = Folder::new().risk(DEGRADED, 0);
    assert_eq!(sets(&group(&report, "events-1")["losses"]), ["power-loss", "disk-loss"]);
    let orders = group(&report, "orders-1");
    assert_eq!(texts(&orders["partitions"]), ["orders-0", "orders-1"]);
    assert_eq!(orders["survives_failures"], 0);
    assert_eq!(sets(&orders["outages"]), ["lag"]);
}

#[test]
fn records_are_at_risk_while_there_is_no_leader() {
    let folder = Folder::new();
    let offline = |settings: &str| {
        let heading =
            format!("Topic: t PartitionCount: 1 ReplicationFactor: 2 Configs: {settings}");
        let partition =
            "Topic: t Partition: 0 Leader: none Replicas: 5,6 Isr: Elr: 6 LastKnownElr: 6";
        folder.write("offline", format!("{heading}\n{partition}\n")).risk("offline", 0)["groups"][0]
            .clone()
    };
    let clean = offline("");
    assert_eq!(clean["losses"][0]["words"], "broker 6 loses power");
    assert_eq!(sets(&clean["outages"]), [""]);
    let unclean = offline("unclean.leader.election.enable=true");
    assert_eq!(
        (sets(&unclean["losses"]), &unclean["survives_failures"]),
        (vec![String::new()], &Value::Null)
    );
}

#[test]
fn versions_differ_in_their_losses() {
    let of = |version| {
        losses(&format!("--replication-factor 4 --min-insync-replicas 2 --flush on {version}"))
    };
    assert!(of("").contains(&"unreachable+crash+disk-loss".into()));
    assert!(of("--kafka-version 4.0").contains(&"unreachable+disk-loss".into()));
    assert_eq!(of("--kafka-version 3.5.2"), of("--kafka-version 4.0"));
    // KAFKA-14139 needs three failures, however many replicas there are.
    assert!(of("--kafka-version 3.4").contains(&"lag+stop+disk-loss".into()));

    let too_high = "--replication-factor 1 --min-insync-replicas 2 --require-writes lag";
    Folder::new().risk(&format!("{too_high} --kafka-version 3.7"), 0);
    Folder::new().risk(&format!("{too_high} --kafka-version 3.6"), 1);
}

#[test]
fn each_loss_replays_and_each_remedy_is_clean() {
    let folder = Folder::new();
    for options in
        [HEALTHY, DEGRADED, "topics.txt --acks 1", "topics.txt --kafka-version 3.4 --stop 3"]
    {
        let report = folder.risk(options, 0);
        let mut remedied = 0;
        for loss in each(&report["groups"]).flat_map(|group| each(&group["losses"])) {
            let replay =
                |file: &Value| folder.run(&format!("replay {}", file.as_str().unwrap()), 0);
            assert!(
                replay(&loss["scenario"]).contains("VIOLATED acknowledged-on-leader"),
                "{loss}"
            );
            for remedy in each(&loss["remedies"]).filter(|remedy| !remedy["scenario"].is_null()) {
                assert!(!replay(&remedy["scenario"]).contains("VIOLATED"), "{remedy}");
                remedied += 1;
            }
        }
        assert_ne!(remedied, 0, "{options}");
    }
}

#[test]
fn a_stop_is_safe_unless_it_stops_writes_or_loses() {
    let folder = Folder::new();
    let stop = |options: &str, code| folder.risk(options, code)["stop"].clone();
    assert_eq!(stop(&format!("{HEALTHY} --stop 3"), 0)["safe"], true);
    assert_eq!(stop(&format!("{DEGRADED} --stop 4"), 0)["safe"], true);
    let mut stopped = stop(&format!("{DEGRADED} --stop 3"), 1)["stops_writes"].clone();
    stopped.as_array_mut().unwrap().sort_by_key(ToString::to_string);
    assert_eq!(texts(&stopped), ["events-1", "invoices-0", "orders-0", "orders-1"]);
    let rack = stop(&format!("{HEALTHY} --stop-rack east"), 1);
    assert_eq!(
        (&rack["brokers"], texts(&rack["stops_writes"])),
        (&json!([1, 2]), vec!["events-0", "profiles-0"])
    );
    // Broker 2 leads only this partition.
    assert_eq!(
        texts(&stop(&format!("{HEALTHY} --stop 2 --acks 1"), 1)["loses_records"]),
        ["invoices-0"]
    );
    assert!(
        folder
            .run("risk topics.txt --stop 9", 2)
            .contains("no broker 9; expected one of 1, 2, 3, 4")
    );
    assert!(folder.run(&format!("risk {HEALTHY} --stop-rack eats"), 2).contains("no rack eats"));
}

#[test]
fn a_requirement_fails_the_pipeline() {
    let folder = Folder::new();
    let text = folder.run(&format!("risk {HEALTHY} --require any,rack-power-loss"), 1);
    assert!(text.starts_with(
        "MET: `any` loses no record.\nNOT MET: `rack-power-loss` can lose records of events-0.\n"
    ));
    folder.risk(&format!("{HEALTHY} --require rack-power-loss --flush on"), 0);
    folder.risk(&format!("{HEALTHY} --require-writes crash"), 0);
    folder.risk(&format!("{HEALTHY} --require-writes rack-cut-off"), 1);
    // A requirement raises the bound.
    folder.risk("--replication-factor 3 --failures 1 --require any+any+any", 1);
    assert!(
        folder
            .run("risk topics.txt --require rack-power-loss", 2)
            .contains("the rack of broker 1 is unknown")
    );
    assert!(folder.run("risk topics.txt --require power", 2).contains("power-loss"));
}

#[test]
fn a_partition_that_is_too_large_is_never_safe() {
    let folder = Folder::new();
    let brokers = "1,2,3,4,5,6,7,8,9";
    let wide = format!(
        "Topic: w PartitionCount: 1 ReplicationFactor: 9 Configs:\nTopic: w Partition: 0 Leader: 1 Replicas: {brokers} \
         Isr: {brokers}"
    );
    assert!(
        folder
            .write("wide", wide)
            .run("risk wide", 0)
            .contains("NOT CHECKED, with more than 8 replicas: w-0")
    );
    assert_eq!(folder.risk("wide --stop 1", 3)["stop"]["safe"], Value::Null);
    assert!(folder.run("risk wide --require any", 3).starts_with("UNKNOWN"));
}

#[test]
fn the_answer_does_not_depend_on_threads() {
    let on = |threads| Folder::new().run(&format!("risk {DEGRADED} --json --threads {threads}"), 0);
    assert_eq!(on(1), on(4));
}

#[test]
fn names_of_racks_stay_text() {
    let folder = Folder::new();
    let text =
        folder.run("risk topics.txt --racks 1=<b>\u{7},2=<b>\u{7},3=c,4=d --html page.html", 0);
    assert!(text.contains("rack <b>\\u{7} (1,2) loses power"), "{text}");
    let page = folder.read("page.html");
    let page = page.replacen("<b>Highwater</b>", "", 1);
    assert!(page.contains("rack &lt;b&gt;") && !page.contains("<b>"));
    assert!(page.contains("Not modelled: the loss of the controllers' quorum"));
}

#[test]
fn shrinking_keeps_the_settings_of_the_model_kafka() {
    let folder = Folder::new();
    let text = folder.run("search --model kafka --min-insync-replicas 2 --broker-ids 7,8,9", 1);
    assert!(text.contains("replication factor 3, min insync replicas 2"), "{text}");
    assert!(text.contains("broker 9"), "{text}");
    assert!(folder.run("explore --model kafka --failures 1", 0).contains("clean"));
    assert!(
        folder.run("explore --model kafka --broker-ids 1,2", 2).contains("replication_factor is 3")
    );
}

#[test]
fn old_records_are_at_risk_where_writes_are_refused() {
    let refusing = "--replication-factor 1 --min-insync-replicas 2 --kafka-version 3.6";
    assert_eq!(losses(refusing), ["power-loss", "disk-loss"]);
}

#[test]
fn a_stop_does_not_narrow_a_requirement() {
    let options = format!("{HEALTHY} --stop 4 --require rack-power-loss");
    let report = Folder::new().risk(&options, 1);
    assert_eq!(report["stop"]["safe"], true);
    assert!(texts(&report["requirements"][0]["failing"]).contains(&"events-0"));
}

#[test]
fn a_stop_names_the_quorum_and_waiting_partitions() {
    let folder = Folder::new();
    folder.write("server", "node.id=1\ncontroller.quorum.voters=1@a:1,3@b:1,4@c:1\n");
    let options = "--replication-factor 4 server --stop";
    assert_eq!(folder.risk(&format!("{options} 1,2"), 0)["stop"]["stops_quorum"], false);
    assert!(
        folder.run(&format!("risk {options} 1,3"), 1).contains("stops the controllers' quorum")
    );
    let text = folder.run(&format!("risk {DEGRADED} --min-insync-replicas 3 --stop 4"), 0);
    assert!(text.contains("WARNING: without writes, and waiting for broker 4: "), "{text}");
}

#[test]
fn an_unreachable_leader_is_one_failure() {
    let folder = Folder::new();
    let require = "t features.txt --accept-loss forgotten-expansion,leader-again --require";
    folder.topic("", IN_SYNC).risk(&format!("{require} any+any"), 1);
    folder.risk(&format!("{require} disk-loss+disk-loss"), 0);
    folder.topic("min.insync.replicas=2", IN_SYNC).risk(&format!("{require} any+any"), 0);
    let text = folder.run("risk t features.txt --require-writes any", 1);
    assert!(
        text.contains(
            "keeps two copies of each record; the nearest that can be met is `disk-loss`"
        ),
        "{text}"
    );
    let nearest = |failures| {
        folder.risk(&format!("t --require {failures}"), 1)["requirements"][0]["nearest"].clone()
    };
    assert_eq!(nearest("all-power-loss"), Value::Null);
    assert_eq!(texts(&nearest("any+any+any")).len(), 3);
}

#[test]
fn eligible_replicas_that_run_have_not_crashed() {
    let folder = Folder::new();
    let require = "--require any --accept-loss forgotten-expansion,raised-minimum";
    folder.topic("min.insync.replicas=2", "1,2,3 Isr: 1 Elr: 2,3");
    folder.risk(&format!("t endpoints.txt {require}"), 0);
    folder.risk(&format!("t {require}"), 1);
}

#[test]
fn exempt_topics_are_named_and_not_checked() {
    let folder = Folder::new();
    let text = folder.run(&format!("risk {HEALTHY} --stop-rack east --exempt ev*,*of*s"), 0);
    assert!(text.starts_with("SAFE") && text.contains("not checked: events, profiles."), "{text}");
    folder.risk(&format!("{HEALTHY} --stop-rack east --exempt event,*of*s"), 1);
    assert_eq!(texts(&folder.risk("topics.txt --topic *es", 0)["exempt"]), ["events", "orders"]);
    assert!(folder.run("risk topics.txt --topic order", 2).contains("no described topic matches"));
    assert!(folder.run("risk topics.txt --exempt *", 2).contains("leaves no topic"));
}

#[test]
fn a_topics_own_setting_decides_its_notes() {
    let folder = Folder::new();
    for (of_broker, own) in [
        ("log.cleanup.policy=compact", "cleanup.policy=delete"),
        ("log.flush.interval.ms=1000", "flush.ms=9223372036854775807"),
        ("log.flush.interval.messages=1000", "flush.messages=9223372036854775807"),
    ] {
        // One broker that has the feature is enough for a note.
        folder.write("1.properties", "node.id=1\nlog.cleanup.policy=delete\n");
        folder.write("2.properties", format!("node.id=2\n{of_broker}\n"));
        let notes = |configs| {
            let report = folder.topic(configs, IN_SYNC).risk("t 1.properties 2.properties", 0);
            texts(&report["notes"]).iter().filter(|it| it.ends_with(": t.")).count()
        };
        assert_eq!([notes(""), notes(own)], [1, 0], "{of_broker}");
    }
}
