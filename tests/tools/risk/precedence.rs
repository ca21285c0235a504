//! Whose setting counts. `real/` tests the same rules on a running Kafka.

use crate::tools::risk::{Folder, IN_SYNC, group};
use highwater_base::dice::seeds;
use highwater_base::test_size::sized;
use highwater_engine::search::Dice;
use serde_json::Value;

/// The name of a setting in JSON, for topics and for nodes, then its less durable value and its more durable one.
const SETTINGS: [[&str; 5]; 3] = [
    ["min_insync_replicas", "min.insync.replicas", "min.insync.replicas", "1", "2"],
    ["flush", "flush.messages", "log.flush.interval.messages", "9", "1"],
    [
        "unclean_elections",
        "unclean.leader.election.enable",
        "unclean.leader.election.enable",
        "true",
        "false",
    ],
];

/// Draws one setting at every level, and prints what Kafka's tools would.
#[test]
fn no_partition_is_more_durable_than_its_nodes_make_it() {
    for seed in seeds(sized(90, 2000)) {
        let (folder, mut dice) = (Folder::new(), Dice::new(seed, 0));
        let [field, of_topic, of_node, weak, strong] = SETTINGS[seed as usize % 3];
        let mut draw = |one_in| dice.chance(1, one_in).then(|| dice.pick(&[weak, strong, strong]));
        let (own, cluster, dynamic) = (draw(4), draw(6), [draw(8), draw(8), draw(8), None]);
        let files = [draw(1), draw(2), draw(1), draw(2)];
        let at = |node: usize| own.or(dynamic[node]).or(cluster).or(files[node]);
        let line =
            |key, value: Option<&str>| value.map_or(String::new(), |it| format!("{key}={it}"));
        let described = |heading: &str, key, value: Option<&str>| {
            format!(
                "{heading} are:\n{}\n",
                value.map_or(String::new(), |it| format!("  {key}={it} sensitive=false"))
            )
        };
        let mut all = described("Default configs for brokers in the cluster", of_node, cluster);
        for (node, role) in ["broker", "broker", "broker", "controller"].into_iter().enumerate() {
            let (id, setting) = (node + 1, line(of_node, files[node]));
            folder.write(
                &format!("n{id}"),
                format!("node.id={id}\nprocess.roles={role}\n{setting}\n"),
            );
            all += &described(&format!("Dynamic configs for broker {id}"), of_node, dynamic[node]);
        }
        folder
            .write("dynamic", all)
            .write("own", described("Dynamic configs for topic t", of_topic, own));
        folder.topic(&line(of_topic, at(dice.below(3) as usize)), IN_SYNC);
        let is_durable = if weak == "true" {
            at(3) != Some(weak)
        } else {
            (0..3).all(|it| at(it) == Some(strong))
        };
        let is_called_durable = |more| {
            let report = folder.risk(&format!("t n1 n2 n3 n4 dynamic {more} --failures 1"), 0);
            report["groups"][0][field]
                == if field == "flush" { Value::Bool(true) } else { strong.parse().unwrap() }
        };
        assert_eq!(is_called_durable("own"), is_durable, "seed {seed}");
        assert!(is_durable || !is_called_durable(""), "seed {seed}");
    }
}

#[test]
fn differing_brokers_risk_both_records_and_writes() {
    let folder = Folder::new();
    let one = b"# M\xfcnchen\nnode.id=1\nmin.insync.replicas : \\\n  3\n";
    folder.write("one", one).write("two", "KAFKA_NODE_ID: \"2\"\n#min.insync.replicas=3\n");
    let report = folder.topic("", IN_SYNC).risk("t one two --stop 3", 1);
    assert_eq!(report["groups"][0]["min_insync_replicas"], 1);
    folder.risk("t two --stop 3", 0);
}

#[test]
fn a_new_cluster_takes_the_controllers_minimum() {
    let folder = Folder::new();
    folder
        .write("broker", "process.roles=broker\nmin.insync.replicas=2\n")
        .write("controller", "process.roles=controller");
    let minimum = |version| {
        let options = format!("broker controller --replication-factor 3 --kafka-version {version}");
        folder.risk(&options, 0)["groups"][0]["min_insync_replicas"].clone()
    };
    assert_eq!(["4.0", "4.1"].map(minimum), [2, 1]);
}

#[test]
fn settings_that_only_look_alike_do_not_count() {
    let folder = Folder::new();
    folder
        .write("server", "node.id=1\nmetrics.reporter.acks=0\n")
        .write("client", "acks=1\nmin.insync.replicas=3\n");
    folder
        .topic("", IN_SYNC)
        .write("offsets", folder.read("t").replace("Topic: t", "Topic: __consumer_offsets"));
    let report = folder.risk("t offsets server client --require-writes crash", 0);
    assert_eq!(["t-0", "__consumer_offsets-0"].map(|it| &group(&report, it)["acks"]), ["1", "all"]);
}

#[test]
fn kraft_elects_uncleanly_only_from_3_9() {
    let folder = Folder::new();
    folder.topic("unclean.leader.election.enable=true", "1,2 Isr: 1,2 Elr:");
    for (installed, does) in [("3.8", false), ("3.9", true)] {
        let feature = format!(
            "Feature: metadata.version SupportedMaxVersion: {installed}-IV0 FinalizedVersionLevel: 3.8-IV0 Epoch: 9"
        );
        folder.write("f", feature);
        folder.risk("t f --require lag+stop --accept-loss forgotten-expansion", does.into());
        folder.risk("t f --require-writes lag+stop", (!does).into());
    }
}

#[test]
fn kcat_and_a_topics_own_settings_do_not_show_the_minimum_of_a_cluster_with_elr() {
    let (folder, mut cluster) = (Folder::new(), super::truth::Cluster::draw(&mut Dice::new(0, 0)));
    cluster.version = "4.4";
    cluster.enable_elr();
    cluster.topics.iter_mut().for_each(|it| it.own.clear());
    let files = cluster.describe(&folder)(&["kcat", "features", "own"]);
    let report = folder.any_verdict(&format!("{files} --require lag --failures 1")).unwrap();
    assert!(report["requirements"][0]["met"].is_null(), "{}", report["summary"]["lines"]);
}
