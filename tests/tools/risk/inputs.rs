//! Files as Kafka's tools print them, and as people paste them.

use crate::support::command::command;
use crate::tools::risk::{Folder, each, texts};
use serde_json::{Value, json};

const FILES: [&str; 3] = ["topics.txt", "endpoints.txt", "features.txt"];

fn assumed(report: &Value) -> Vec<String> {
    let words =
        |it: &Value| format!("{}={}", it["name"].as_str().unwrap(), it["value"].as_str().unwrap());
    each(&report["assumed"]).map(words).collect()
}

#[test]
fn pasted_files_give_the_same_answer() {
    let folder = Folder::new();
    let expected = folder.risk(&FILES.join(" "), 0);
    let each_line = |text: &str, form: &str| {
        text.lines().map(|line| form.replace("{}", line)).collect::<String>()
    };
    let forms: [&dyn Fn(&str) -> String; 9] = [
        &|text| format!("{text}pod \"kafka-client\" deleted\n(base) ops@k1 kafka (main) % "),
        &|text| text.replace('\t', "    "),
        &|text| each_line(text, "{}\n").replace('\t', " ").replace(" \n", "\n"),
        &|text| format!("\u{feff}{}", text.replace('\n', "\r\n")),
        &|text| text.replace('\t', "\u{a0}\u{a0}"),
        &|text| each_line(text, "> {}\n\n"),
        &|text| each_line(text, "\u{1b}[1;32m{}\u{1b}[0m\n"),
        &|text| {
            format!(
                "```console\n$ bin/kafka-topics.sh \\\n  --bootstrap-server b:9092 --describe\n{text}```\n"
            )
        },
        &|text| {
            format!(
                "[kafka@kafka-1 ~]$ ./describe\nSLF4J: Class path contains multiple SLF4J bindings.\n[2026-01-02 \
                 03:04:05,678] WARN [AdminClient clientId=adminclient-1] Connection to node 4 failed\n{text}kafka@k1:~$ "
            )
        },
    ];
    for form in forms {
        let all: String = FILES.map(|file| form(&folder.read(file)) + "\n").concat();
        assert_eq!(folder.write("all", &all).risk("all", 0), expected, "{all}");
    }
    let piped = FILES.map(|file| folder.read(file)).concat();
    let output =
        command().current_dir(&folder.0).args(["risk", "-", "--json"]).write_stdin(piped).unwrap();
    assert_eq!(serde_json::from_slice::<Value>(&output.stdout).unwrap(), expected);
}

/// A wrapped `Configs:` would silently lose a setting.
#[test]
fn wrapped_or_cut_files_give_the_answer_or_the_line() {
    let folder = Folder::new();
    let (expected, topics) = (folder.risk("topics.txt", 0), folder.read("topics.txt"));
    let wrapped = (30..190).step_by(3).map(|width| {
        let lines = topics.lines().flat_map(|line| line.as_bytes().chunks(width));
        lines.collect::<Vec<_>>().join(&b'\n')
    });
    let without_a_line = (0..topics.lines().count()).map(|left_out| {
        let lines = topics.lines().enumerate().filter(|&(number, _)| number != left_out);
        lines.map(|(_, line)| format!("{line}\n")).collect::<String>().into_bytes()
    });
    for text in wrapped.chain(without_a_line) {
        folder.write("pasted", &text);
        let output =
            command().current_dir(&folder.0).args(["risk", "pasted", "--json"]).output().unwrap();
        if output.status.success() {
            assert_eq!(serde_json::from_slice::<Value>(&output.stdout).unwrap(), expected);
        } else {
            let error = String::from_utf8_lossy(&output.stderr);
            assert!(output.status.code() == Some(2) && error.contains("pasted, line "), "{error}");
        }
    }
}

#[test]
fn bad_input_names_its_line_and_a_remedy() {
    let folder = Folder::new();
    let topics = folder.read("topics.txt");
    for (text, message) in [
        (
            topics.replace("replicas=2,flush", "replicas=two,flush"),
            "line 4: min.insync.replicas is `two`, expected",
        ),
        (
            topics.replace("Isr: 1,2\t", "Isr: 1,7\t"),
            "line 2: broker 7 is in Isr, but not in Replicas",
        ),
        (
            topics.replace("Topic: events", "Topic: ../events"),
            "line 1: `../events` is no topic's name",
        ),
        (
            topics.clone() + "Error while executing topic command : Timed out\n",
            "line 11: unknown line `Error while",
        ),
        (
            topics.clone() + &folder.read("topics-broker-4-down.txt"),
            "line 11: events differs in bad, line 1",
        ),
        (
            topics.clone() + &folder.read("endpoints.txt").replace("north  un", "north  "),
            "line 1: broker 4 is in an ISR of events",
        ),
        ("spring.kafka.producer.acks=0\n".into(), "line 1: acks=0 acknowledges nothing"),
        ("log4j.rootLogger=INFO\n".into(), "bad: nothing here describes a cluster"),
        (String::new(), "bad: nothing here describes a cluster"),
    ] {
        let error = folder.write("bad", text).run("risk bad", 2);
        assert!(error.contains(message), "{error}");
    }
    assert!(folder.run("risk endpoints.txt", 2).contains("no topic is described"));
    assert!(folder.run("risk topics.txt --replication-factor 2", 2).contains("conflicts"));
}

#[test]
fn old_tools_and_gaps_get_the_weaker_assumption() {
    let folder = Folder::new();
    let old = "Topic:t\tPartitionCount:1\tReplicationFactor:2\tConfigs:segment.bytes=1073741824\n\
               \tTopic: t\tPartition: 0\tLeader: 0\tReplicas: 0,1\tIsr: 1,0\tOffline: \n";
    let versions = "k0:9092 (id: 0 rack: r 1) -> (\n\tProduce(0): 0 to 9 [usable: 9],\n\tVote(52): UNSUPPORTED\n)\n\
                    k1:9092 (id: 1 rack: r 1 isFenced: false) -> (\n)\n";
    let report = folder.write("old", old).write("versions", versions).risk("old versions", 0);
    let defaults =
        ["min.insync.replicas=1", "unclean.leader.election.enable=false", "flush.messages=never"];
    let quorum = ["the controllers=keep their quorum"];
    assert_eq!(assumed(&report), [&["version=2.8", "acks=all"][..], &defaults, &quorum].concat());
    assert_eq!(report["groups"][0]["losses"][0]["words"], "rack r 1 (0,1) loses power");

    let report = folder.risk("topics.txt", 0);
    assert_eq!(assumed(&report)[..2], ["version=4.4", "eligible.leader.replicas.version=0"]);
    assert!(
        texts(&report["notes"])
            .iter()
            .any(|note| note.starts_with("Failures of racks are not checked"))
    );
    assert_eq!(
        assumed(&folder.risk("topics.txt features.txt --acks -1", 0)),
        [&["the listed Configs=hold on all nodes"], &defaults[1..], &quorum].concat()
    );
}

#[test]
fn kcat_gives_no_verdict_without_the_settings() {
    let folder = Folder::new();
    let listed = "Metadata for all topics (from broker 1: k1:9092/1):\n 2 brokers:\n  broker 1 at k1:9092 (controller)\n  \
        broker 2 at k2:9092\n 1 topics:\n  topic \"t\" with 2 partitions:\n    \
        partition 1, leader -1, replicas: 3, isrs: , Broker: Leader not available\n    \
        partition 0, leader 1, replicas: 1,2,3, isrs: 1,2\n";
    assert_eq!(folder.write("k", listed).risk("k --stop 1", 3)["summary"]["down"], json!([3]));
    folder.risk("k --stop 1 --min-insync-replicas 1", 0);
    folder.risk("k --stop 1 --min-insync-replicas 2", 1);
    assert!(
        folder
            .write("k", listed.replace("1 topics", "2 topics"))
            .run("risk k", 2)
            .contains("topics are missing")
    );
}

#[test]
fn files_of_other_tools_get_a_command() {
    for (text, kind) in [
        ("services:\n  kafka:\n    image: apache/kafka\n", "Docker Compose"),
        ("apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\n", "Strimzi"),
        ("SUMMARY\r\n=======\r\nNAME  t\r\n", "rpk"),
    ] {
        let error = Folder::new().write("other", text).run("risk other", 2);
        assert!(
            error.contains(kind) && error.contains("kafka-topics.sh --bootstrap-server"),
            "{error}"
        );
    }
}

#[test]
fn properties_alone_describe_a_new_topic() {
    let folder = Folder::new();
    let properties = "broker.id=1\nbroker.rack=a\ndefault.replication.factor=2\nmin.insync.replicas=2\n\
                      zookeeper.connect=z:2181\nlog.flush.interval.ms=1000\n";
    let report =
        folder.write("server", properties).write("producer", "acks=1").risk("server producer", 0);
    let found = [&report["version"], &report["acks"], &report["groups"][0]["replication_factor"]];
    assert_eq!(found, [&json!("3.4"), &json!("1"), &json!(2)]);
    let notes = texts(&report["notes"]).join(" ");
    assert!(notes.contains("ZooKeeper") && notes.contains("too late"), "{notes}");
}
