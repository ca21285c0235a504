//! Drives a real cluster. `HIGHWATER_KAFKA` names the folder with Kafka's jars; `.ci/kafka/scenarios` runs these tests.

use highwater_data_folders::{Filter, Folder, Kind, validate};
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, ChildStdout, Stdio};
use std::time::{Duration, Instant};

/// Generous, for busy machines.
const LIMIT: Duration = Duration::from_secs(300);
/// Keeps a follower in the ISR while its fetches are held.
const PATIENT: &str = "replica.lag.time.max.ms=600000";

/// The driver's process, which ends when its standard input is closed.
struct Driver {
    process: Child,
    requests: Option<ChildStdin>,
    answers: BufReader<ChildStdout>,
    /// The answers that clients received.
    told: Vec<Value>,
}

impl Driver {
    fn start(folder: &Path, settings: &[&str]) -> Self {
        let mut command = highwater_kafka_driver::command(&kafka(), folder).unwrap();
        command.args(settings);
        let log = std::fs::File::create(folder.join("driver.log")).unwrap();
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(log);
        let mut process = command.spawn().unwrap();
        let requests = process.stdin.take();
        let answers = BufReader::new(process.stdout.take().unwrap());
        Self { process, requests, answers, told: Vec::new() }
    }

    fn hear(&mut self, request: &Value) -> Value {
        writeln!(self.requests.as_mut().unwrap(), "{request}").unwrap();
        let mut line = String::new();
        self.answers.read_line(&mut line).unwrap();
        serde_json::from_str(&line).unwrap()
    }

    fn ask(&mut self, request: &Value) -> Value {
        let answer = self.hear(request);
        for failure in ["error", "refused", "cannot"] {
            assert!(answer.get(failure).is_none(), "{request}: {answer}");
        }
        answer
    }

    fn step(&mut self, step: &Value) {
        self.ask(&json!({"do": "step", "step": step}));
    }

    fn observe(&mut self) -> Value {
        let mut seen = self.ask(&json!({"do": "observe"}));
        self.told.append(seen["answers"].as_array_mut().unwrap());
        seen
    }

    /// Waits until the observed fields have these values.
    fn wait_for(&mut self, expected: &Value) {
        let fields = expected.as_object().unwrap();
        self.wait_until(&expected.to_string(), |seen| {
            fields.iter().all(|(field, value)| seen[field] == *value)
        });
    }

    /// Waits for a condition, and returns the observation that satisfies it.
    fn wait_until(&mut self, expected: &str, is_so: impl Fn(&Value) -> bool) -> Value {
        let end = Instant::now() + LIMIT;
        loop {
            let seen = self.observe();
            if is_so(&seen) {
                return seen;
            }
            assert!(Instant::now() < end, "expected {expected}, and it is {seen}");
            std::thread::sleep(Duration::from_millis(100));
        }
    }

    /// Starts a cluster of these brokers, all of which are replicas.
    fn start_cluster(&mut self, folder: &Path, nodes: &[&str], logs: u64) {
        let mut hello = hello(folder);
        hello["nodes"] = json!(nodes);
        hello["settings"] = json!({"min_insync_replicas": nodes.len().min(2)});
        self.ask(&hello);
        self.ask(&json!({"do": "start", "logs": logs}));
    }

    /// Cuts a broker's power, and returns the end of its first log.
    fn end_after_power_loss(&mut self, node: &str) -> Value {
        self.step(&json!({"op": "lose-power", "node": node}));
        self.observe()["nodes"][node]["end"].take()
    }

    /// Reads a log, and waits for the answer.
    fn read(&mut self, number: u64, log: u64) -> Value {
        self.step(&json!({"op": "read", "read": number, "log": log}));
        self.answer("read", number)
    }

    /// Waits for the answer to this client's write or read.
    fn answer(&mut self, client: &str, number: u64) -> Value {
        let end = Instant::now() + LIMIT;
        loop {
            if let Some(answer) = self.told.iter().find(|answer| answer[client] == number) {
                return answer.clone();
            }
            assert!(Instant::now() < end, "nobody answers {client} {number}");
            self.observe();
            std::thread::sleep(Duration::from_millis(100));
        }
    }
}

impl Drop for Driver {
    fn drop(&mut self) {
        self.requests = None;
        let _ = self.process.wait();
    }
}

/// Waits until a broker has saved the offset 1 in this checkpoint, which it rewrites every few seconds.
fn wait_for_saved_offset(file: &Path) {
    let end = Instant::now() + LIMIT;
    let is_saved = |line: &str| line.split(' ').nth(2) == Some("1");
    while !std::fs::read_to_string(file).is_ok_and(|saved| saved.lines().any(is_saved)) {
        assert!(Instant::now() < end, "{} lacks the offset 1", file.display());
        std::thread::sleep(Duration::from_millis(100));
    }
}

/// The first copy of the folder of `node`, and the last copy of every other node's folder.
fn with_first_copy_of(node: &str, copies: &Value) -> Vec<Folder> {
    let copies: Vec<PathBuf> = serde_json::from_value(copies.clone()).unwrap();
    let name = |copy: &Path| copy.file_name().unwrap().to_str().unwrap().to_owned();
    let is_its = |copy: &&PathBuf| name(copy).split('-').nth(1) == Some(node);
    let first = copies.iter().find(is_its).unwrap();
    let others = copies.iter().filter(|copy| name(copy).ends_with("-end") && !is_its(copy));
    others.chain([first]).map(|copy| Folder::read(copy).unwrap()).collect()
}

/// The folder with Kafka's jars.
fn kafka() -> PathBuf {
    std::env::var_os("HIGHWATER_KAFKA")
        .expect("HIGHWATER_KAFKA names the folder with Kafka's jars")
        .into()
}

fn hello(folder: &Path) -> Value {
    json!({
        "do": "hello", "format": "highwater-driver/1", "folder": folder, "nodes": ["1", "2"],
        "settings": {"replicas": ["1", "2"], "min_insync_replicas": 2},
    })
}

#[test]
#[ignore = "needs Apache Kafka: run .ci/kafka/scenarios"]
fn settings_that_kafka_would_ignore_are_refused() {
    let folder = tempfile::tempdir().unwrap();
    let answer = |setting| {
        let mut driver = Driver::start(folder.path(), &[setting]);
        let answer = driver.hear(&hello(folder.path()));
        answer["refused"].as_str().or(answer["error"].as_str()).map(str::to_owned)
    };
    for (setting, why) in [
        ("unclean.leader.elections=true", "brokers have no setting \"unclean.leader.elections\""),
        ("producer.ack=1", "producers have no setting \"ack\""),
        ("disk.lost.batches=some", "expected a number of batches"),
        ("acks", "as in name=value"),
        ("min.insync.replicas=1", "contradicts the scenario, which has 2; set it with"),
        ("default.replication.factor=1", "cannot be set: the driver assigns the replicas"),
        ("log.dir=elsewhere", "choose its place with --out"),
        ("producer.value.serializer=Mine", "cannot be set: the driver writes text"),
    ] {
        let error = answer(setting).unwrap();
        assert!(error.contains(why), "{setting}: {error}");
    }
    for setting in [
        "unclean.leader.election.enable=true",
        "producer.acks=1",
        "disk.lost.batches=1",
        "min.insync.replicas=2",
    ] {
        assert_eq!(answer(setting), None, "{setting}");
    }
}

#[test]
#[ignore = "needs Apache Kafka: run .ci/kafka/scenarios"]
fn kafka_loses_a_record_that_two_brokers_acknowledged() {
    let folder = tempfile::tempdir().unwrap();
    let mut driver = Driver::start(folder.path(), &[]);
    driver.ask(&hello(folder.path()));
    driver.ask(&json!({"do": "start"}));
    // A follower's fetch waits at its leader for new records. Once held, it must not deliver the write that follows.
    driver.step(&json!({"op": "hold", "kind": "fetch", "from": "2", "to": "1"}));
    driver.step(&json!({"op": "write", "write": 1, "value": "v1", "ack": "all"}));
    let is_held = |seen: &Value| !seen["held"].as_array().unwrap().is_empty();
    let seen = driver.wait_until("a fetch or its answer is held", is_held);
    assert_eq!(seen["nodes"]["2"]["end"], 0, "a fetch got through: {seen}");
    driver.step(&json!({"op": "release", "kind": "fetch", "from": "2", "to": "1"}));
    assert_eq!(driver.answer("write", 1), json!({"write": 1, "accepted": true, "offset": 0}));
    // Without the high watermark, folders cannot prove a loss.
    let saved = folder.path().join("nodes/1/replication-offset-checkpoint");
    wait_for_saved_offset(&saved);
    driver.step(&json!({"op": "kill", "node": "1"}));
    driver.wait_for(&json!({"leader": "2", "isr": ["2"]}));
    driver.step(&json!({"op": "lose-power", "node": "2"}));
    driver.wait_for(&json!({"leader": null, "isr": []}));
    driver.step(&json!({"op": "start", "node": "1"}));
    driver.step(&json!({"op": "start", "node": "2"}));
    driver.wait_for(&json!({"leader": "2"}));
    // Broker 1 rejoins only after broker 2 has begun to serve clients.
    driver.wait_until("both are in sync", |seen| seen["isr"].as_array().unwrap().len() == 2);
    assert_eq!(driver.read(1, 1), json!({"read": 1, "records": []}), "the record is lost");

    let copies = driver.ask(&json!({"do": "stop"}))["folders"].take();
    let report = validate(&with_first_copy_of("1", &copies), &Filter::default(), &|_| {});
    let mut found = report.findings().map(|(_, finding)| finding.kind);
    assert!(found.any(|kind| matches!(kind, Kind::CommittedBatches | Kind::CommittedKept)));
}

#[test]
#[ignore = "needs Apache Kafka: run .ci/kafka/scenarios"]
fn a_read_fails_unless_it_reaches_the_end() {
    let folder = tempfile::tempdir().unwrap();
    let mut driver = Driver::start(folder.path(), &[PATIENT]);
    // Broker 1 leads the logs 1 and 2, and broker 3 leads log 3.
    driver.start_cluster(folder.path(), &["1", "2", "3"], 3);
    driver.step(&json!({"op": "write", "write": 3, "log": 3, "value": "v3"}));
    assert_eq!(driver.answer("write", 3)["accepted"], true);

    // Broker 2 takes over with a record above its high watermark. It cannot know whether that was acknowledged.
    driver.step(&json!({"op": "hold", "kind": "fetch", "from": "3", "to": "1"}));
    driver.step(&json!({"op": "hold", "kind": "fetch", "from": "3", "to": "2"}));
    driver.step(&json!({"op": "write", "write": 1, "value": "v1"}));
    driver.step(&json!({"op": "write", "write": 2, "log": 2, "value": "v2"}));
    let second = folder.path().join("nodes/2/logs-0/00000000000000000000.log");
    driver.wait_until("broker 2 has both records", |seen| {
        seen["nodes"]["2"]["end"] == 1 && second.metadata().is_ok_and(|file| file.len() > 0)
    });
    driver.step(&json!({"op": "kill", "node": "1"}));
    driver.wait_for(&json!({"leader": "2"}));
    let mut reads = 0..;
    let mut read_until = |driver: &mut Driver, log, field: &str, expected: Value| {
        let end = Instant::now() + LIMIT;
        loop {
            let answer = driver.read(reads.next().unwrap(), log);
            if answer[field] == expected {
                return;
            }
            // A slow broker can make a read fail for another reason, but never makes it short.
            assert!(answer["failed"].is_string() && Instant::now() < end, "log {log}: {answer}");
        }
    };
    for log in [1, 2] {
        read_until(&mut driver, log, "failed", json!("broker 2 answers OFFSET_NOT_AVAILABLE"));
    }
    read_until(&mut driver, 3, "records", json!([[0, "v3"]]));
    driver.step(&json!({"op": "read", "read": 1000, "node": "2"}));
    assert_eq!(driver.answer("read", 1000)["records"], json!([]), "a named node shows its view");

    driver.step(&json!({"op": "release", "kind": "fetch", "from": "3", "to": "2"}));
    read_until(&mut driver, 1, "records", json!([[0, "v1"]]));
    read_until(&mut driver, 2, "records", json!([[0, "v2"]]));

    driver.step(&json!({"op": "kill", "node": "2"}));
    driver.step(&json!({"op": "kill", "node": "3"}));
    for log in [1, 2] {
        read_until(&mut driver, log, "failed", json!("the partition has no leader"));
    }
}

#[test]
#[ignore = "needs Apache Kafka: run .ci/kafka/scenarios"]
fn settings_of_the_user_replace_those_of_the_driver() {
    let folder = tempfile::tempdir().unwrap();
    // Kafka rejects each of the first two together with the driver's own values.
    let settings = [
        "producer.enable.idempotence=true",
        "producer.linger.ms=20000",
        "producer.batch.size=0",
        "min.insync.replicas=2",
    ];
    let mut driver = Driver::start(folder.path(), &settings);
    driver.ask(&json!({"do": "hello", "format": "highwater-driver/1", "folder": folder.path(), "nodes": ["1", "2"]}));
    driver.ask(&json!({"do": "start", "logs": 2}));
    for log in [1, 2] {
        driver.step(&json!({"op": "write", "write": log, "log": log, "value": "v"}));
        assert_eq!(driver.answer("write", log)["accepted"], true);
    }
    // The hello names no minimum, so the user's applies. With a minimum of 1, broker 2 would not stay eligible.
    driver.step(&json!({"op": "kill", "node": "2"}));
    driver.wait_for(&json!({"isr": ["1"], "eligible": ["2"]}));
}

#[test]
#[ignore = "needs Apache Kafka: run .ci/kafka/scenarios"]
fn a_power_loss_removes_only_unsynced_records() {
    let folder = tempfile::tempdir().unwrap();
    let settings = ["log.flush.interval.messages=2", PATIENT];
    let mut driver = Driver::start(folder.path(), &settings);
    driver.start_cluster(folder.path(), &["1", "2"], 0);
    let write = |driver: &mut Driver, number: u64, ack: &str| {
        driver.step(&json!({"op": "write", "write": number, "value": "v", "ack": ack}));
        assert_eq!(driver.answer("write", number)["accepted"], true);
    };
    // Broker 1 syncs two records, and later truncates them. The record that replaces them is not synced.
    driver.step(&json!({"op": "hold", "kind": "fetch", "from": "2", "to": "1"}));
    write(&mut driver, 1, "1");
    write(&mut driver, 2, "1");
    driver.step(&json!({"op": "kill", "node": "1"}));
    driver.step(&json!({"op": "start", "node": "1"}));
    driver.wait_until("broker 1 follows", |seen| {
        seen["leader"] == "2"
            && seen["isr"].as_array().unwrap().len() == 2
            && seen["nodes"]["1"]["end"] == 0
    });
    write(&mut driver, 3, "all");
    assert_eq!(driver.end_after_power_loss("1"), 0);

    write(&mut driver, 4, "1");
    write(&mut driver, 5, "1");
    assert_eq!(driver.end_after_power_loss("2"), 2, "two of three records are synced");
}

#[test]
#[ignore = "needs Apache Kafka: run .ci/kafka/scenarios"]
fn a_power_loss_keeps_records_that_a_timer_synced() {
    let folder = tempfile::tempdir().unwrap();
    let settings = [
        "log.flush.interval.ms=100",
        "log.flush.scheduler.interval.ms=100",
        "log.flush.offset.checkpoint.interval.ms=100",
    ];
    let mut driver = Driver::start(folder.path(), &settings);
    driver.start_cluster(folder.path(), &["1"], 0);
    driver.step(&json!({"op": "write", "write": 1, "value": "v"}));
    wait_for_saved_offset(&folder.path().join("nodes/1/recovery-point-offset-checkpoint"));
    assert_eq!(driver.end_after_power_loss("1"), 1);
}

#[test]
#[ignore = "needs Apache Kafka: run .ci/kafka/scenarios"]
fn records_of_every_codec_are_read_and_lose_power() {
    for (codec, number) in ["gzip", "snappy", "lz4", "zstd"].into_iter().zip(1..) {
        let folder = tempfile::tempdir().unwrap();
        let setting = format!("producer.compression.type={codec}");
        let mut driver = Driver::start(folder.path(), &[&setting]);
        driver.start_cluster(folder.path(), &["1"], 2);
        for log in [1, 2] {
            driver.step(&json!({"op": "write", "write": log, "log": log, "value": "v"}));
            assert_eq!(driver.answer("write", log)["accepted"], true, "{codec}");
            assert_eq!(driver.read(log, log)["records"], json!([[0, "v"]]), "{codec}");
        }
        let segment = folder.path().join("nodes/1/orders-0/00000000000000000000.log");
        assert_eq!(std::fs::read(segment).unwrap()[22] & 7, number, "the batch is not in {codec}");
        assert_eq!(driver.observe()["nodes"]["1"]["end"], 1, "{codec}");
        assert_eq!(driver.end_after_power_loss("1"), 0, "{codec}");
    }
}
