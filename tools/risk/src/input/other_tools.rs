//! Files of other tools. They lack the state of the partitions, so the operator needs a command instead.

const DESCRIBE: &str = "kafka-topics.sh --bootstrap-server localhost:9092 --describe";

/// What the text is, and which command to run; `None` if it is of no known tool.
pub(super) fn advice(text: &str) -> Option<String> {
    let has = |first: &[&str]| {
        text.lines()
            .map(str::split_whitespace)
            .any(|words| words.take(first.len()).eq(first.iter().copied()))
    };
    let is_of_rpk = has(&["PARTITION", "LEADER", "EPOCH"])
        || has(&["NAME", "PARTITIONS", "REPLICAS"])
        || has(&["======="])
            && ["SUMMARY", "CLUSTER", "BROKERS", "CONFIGS"].iter().any(|title| has(&[title]));
    let (kind, command) = if text.contains("kafka.strimzi.io/v") && text.contains("apiVersion") {
        ("a resource of Strimzi", format!("kubectl exec BROKER-POD -- bin/{DESCRIBE}"))
    } else if has(&["services:"]) {
        (
            "a file of Docker Compose",
            format!("docker compose exec BROKER-SERVICE /opt/kafka/bin/{DESCRIBE}"),
        )
    } else if is_of_rpk {
        (
            "output of rpk",
            format!(
                "{DESCRIBE} (only for Kafka: Redpanda replicates by Raft, which is not modelled)"
            ),
        )
    } else {
        return None;
    };
    Some(format!("this is {kind}, which lacks the in-sync replicas; give the output of: {command}"))
}
