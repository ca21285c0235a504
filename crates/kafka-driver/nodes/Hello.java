package org.apache.kafka.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.io.IOException;

/** What the nodes declare to Highwater. */
final class Hello {
    private static final String TEXT =
            """
            {"protocol": "highwater-node/1", "name": "apache-kafka", "nodes": 3, "steps": [40, 200], "seeds": 10,
             "faults": "drop,reorder,cut,pause,crash,power_loss", "files": ["checkpoints", "segments"],
             "untested_faults": ["io_error"], "controller_epoch": "partition epoch",
             "rereads_config": true, "counts_from_zero": true, "few_cases": true, "latency": 3,
             "claims": ["log", "electable", "assignment", "fencing", "refusing-below-min-insync",
                        "leader-writes", "local-reads", "committed-reads", "responsive",
                        "surviving-slow-followers", "serving-under-load", "failing-over"],
             "draws": [{}, {}, {}, {}, {"nodes": 4, "spares": 1}, {"nodes": 4, "spares": 1},
                       {"settings": "eligible.leader.replicas.version=0"},
                       {"settings": "min.insync.replicas=1 flush.messages=1", "operator": 1,
                        "faults": "drop,reorder,cut,pause,crash,power_loss"}],
             "except": {"follower-hw": "a follower takes the HW of a new leader, which may be lower",
                        "fresh-reads": "a consumer may read an earlier committed prefix"},
             "invariants": [
               {"name": "record-offsets", "help": "a record is acknowledged and read at its offset in the log"},
               {"name": "latest-offset", "help": "no later leader tells a client a lower latest offset (KIP-207)"},
               {"name": "unfenced-isr",
                "help": "a broker that is fenced or stopping leaves the ISR, and does not join it (KIP-841)"},
               {"name": "reassignment-in-sync",
                "help": "a reassignment completes only when the added replicas are in sync, and does not shrink the \
            ISR below what its replicas allow (KIP-455)"},
               {"name": "replica-offsets",
                "help": "log start, HW and log end are in order; a follower takes its leader's log start, and no \
            record of a later epoch"},
               {"name": "leader-progress",
                "help": "the HW does not wait for a fenced, stopping or silent follower outside the ISR, and a \
            lagging member is removed"},
               {"name": "prompt-answers",
                "help": "a waiting producer, follower or consumer is answered as soon as it can be, and acks=1 \
            needs no minimum"},
               {"name": "active-leader",
                "help": "the leader is neither fenced nor stopping, and there is one if any replica could lead"},
               {"name": "eligible-replicas",
                "help": "below the minimum, complete replicas stay eligible, unless they stop uncleanly; a clean stop \
            syncs the log (KIP-966)"},
               {"name": "operator-requests",
                "help": "a valid request of an operator has its effect, and an invalid one has none"}],
             "replica": {"actions": [{"name": "shut-down", "needs": "operator"},
                                     {"name": "shut-down-busy", "needs": "operator"},
                                     {"name": "roll", "needs": "operator"},
                                     {"name": "delete-records", "needs": "operator"},
                                     {"name": "delete-one-record", "needs": "operator"},
                                     {"name": "delete-all-records", "needs": "operator"}]},
             "controller": {"actions": [{"name": "elect-preferred", "needs": "operator"},
                                        {"name": "reassign", "with_peer": true, "needs": "operator"},
                                        {"name": "reassign-without", "with_peer": true, "needs": "operator"},
                                        {"name": "remove-replica", "with_peer": true, "needs": "operator"},
                                        {"name": "cancel-reassignment", "needs": "operator"},
                                        {"name": "change-min-insync", "needs": "operator"},
                                        {"name": "ask-wrongly", "needs": "operator"},
                                        {"name": "fail-isr-change", "needs": "operator"},
                                        {"name": "fail-over", "needs": "operator"}]},
             "options": [
               {"name": "settings", "default": "varied",
                "help": "Kafka's settings, as NAME=VALUE; they can also follow --"},
               {"name": "spares", "default": 0, "max": 7,
                "help": "How many of the brokers begin without a replica"},
               {"name": "operator", "default": 2, "max": 2,
                "help": "0: no operator, retention or failover; 1: all of these; 2: all, but a given minimum stays"}],
             "rules": [
               {"name": "keep-pending-isr", "off": true, "workaround": true,
                "help": "Not in Kafka: a leader with a pending ISR change skips a record of its own partition epoch."},
               {"name": "ordered-isr-requests", "off": true, "workaround": true,
                "help": "Not in Kafka: the controller drops an AlterPartition request that a later one has overtaken."},
               {"name": "wait-for-leader", "off": true, "workaround": true,
                "help": "Not in Kafka: min.insync.replicas cannot be changed while the partition has no leader."},
               {"name": "minimum-before-isr", "off": true, "workaround": true,
                "help": "Not in Kafka: a leader learns a new min.insync.replicas before any later ISR."},
               {"name": "register-first", "off": true, "workaround": true, "was_on": true,
                "help": "Not in Kafka: a broker applies no metadata before it is registered."},
               {"name": "keep-last-eligible", "off": true, "workaround": true,
                "help": "Not in Kafka: without syncs, neither a crash nor an operator ends the eligibility of the \
            last complete replica that cannot lose records. It keeps its log start too."},
               {"name": "keep-intact-eligible", "off": true, "workaround": true,
                "help": "Not in Kafka; for saved findings, and without effect beside keep-last-eligible: without \
            syncs, any crash that loses nothing counts as a clean stop, the minimum stays while the ISR is below it, \
            and a log's start is durable at once."},
               {"name": "forget-removed", "off": true, "workaround": true,
                "help": "Not in Kafka: a replica that a reassignment removes is no longer eligible."},
               {"name": "keep-deleted-epochs", "off": true, "workaround": true,
                "help": "Not in Kafka: a leader notices that a follower diverges before the start of its log."},
               {"name": "reset-followers", "off": true, "workaround": true,
                "help": "Not in Kafka: a leader that has skipped a leader epoch forgets the offsets of its followers."},
               {"name": "flush-epochs", "off": true, "workaround": true,
                "help": "Not in Kafka: a truncation writes the file of leader epochs at once, and not in the \
            background."},
               {"name": "drop-replaced-records", "off": true, "workaround": true,
                "help": "Not in Kafka: a response is not sent once its records have been replaced by ones of no later \
            leader epoch."},
               {"name": "elect-unfenced", "off": true, "workaround": true,
                "help": "Not in Kafka 4.0: a fenced last known leader is not elected (KAFKA-19522)."},
               {"name": "ordered-registration", "workaround": true,
                "help": "Assumed: a registration does not arrive after that of the broker's next process."}]}\
            """;

    private Hello() {}

    static JsonNode answer() throws IOException {
        var hello = ((ObjectNode) Step.JSON.readTree(TEXT)).put("version", Release.VERSION);
        for (Situation it : Situation.values()) {
            hello.withArray("situations").add(it.words);
        }
        return hello;
    }
}
