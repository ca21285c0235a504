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
             "untested_faults": ["io_error"],
             "rereads_config": true, "counts_from_zero": true,
             "claims": ["log", "electable", "assignment", "refusing-below-min-insync"],
             "except": {"follower-hw": "a follower takes the HW of a new leader, which may be lower",
                        "fresh-reads": "a consumer may read an earlier committed prefix"},
             "invariants": [
               {"name": "record-offsets", "help": "a record is acknowledged and read at its offset in the log"},
               {"name": "latest-offset", "help": "no later leader tells a client a lower latest offset (KIP-207)"},
               {"name": "unfenced-isr", "help": "no fenced broker joins the ISR (KIP-841)"},
               {"name": "reassignment-in-sync",
                "help": "a reassignment completes only when the added replicas are in sync (KIP-455)"}],
             "replica": {"actions": [{"name": "shut-down", "needs": "operator"},
                                     {"name": "roll", "needs": "operator"},
                                     {"name": "delete-records", "needs": "operator"}]},
             "controller": {"actions": [{"name": "elect-preferred", "needs": "operator"},
                                        {"name": "reassign", "with_peer": true, "needs": "operator"},
                                        {"name": "reassign-without", "with_peer": true, "needs": "operator"},
                                        {"name": "change-min-insync", "needs": "operator"},
                                        {"name": "fail-over", "needs": "operator"}]},
             "options": [
               {"name": "settings", "default": "varied",
                "help": "Kafka's settings, as NAME=VALUE; they can also follow --"},
               {"name": "operator", "default": 2, "max": 2,
                "help": "0: no operator, retention or failover; 1: all of these; 2: all, but a given minimum stays"}],
             "rules": [
               {"name": "keep-pending-isr", "off": true,
                "help": "Not in Kafka: a leader with a pending ISR change skips a record of its own partition epoch."},
               {"name": "ordered-isr-requests", "off": true,
                "help": "Not in Kafka: the controller drops an AlterPartition request that a later one has overtaken."},
               {"name": "wait-for-leader", "off": true,
                "help": "Not in Kafka: min.insync.replicas cannot be changed while the partition has no leader."},
               {"name": "minimum-before-isr", "off": true,
                "help": "Not in Kafka: a leader learns a new min.insync.replicas before any later ISR."},
               {"name": "register-first", "off": true, "was_on": true,
                "help": "Not in Kafka: a broker applies no metadata before it is registered."},
               {"name": "keep-intact-eligible", "off": true,
                "help": "Not in Kafka: without syncs, a broker stays eligible until it has really lost a record."},
               {"name": "forget-removed", "off": true,
                "help": "Not in Kafka: a replica that a reassignment removes is no longer eligible."},
               {"name": "keep-deleted-epochs", "off": true,
                "help": "Not in Kafka: a leader notices that a follower diverges before the start of its log."},
               {"name": "elect-unfenced", "off": true,
                "help": "Not in Kafka 4.0: a fenced last known leader is not elected (KAFKA-19522)."},
               {"name": "ordered-registration", "workaround": true,
                "help": "Assumed: a registration does not arrive after that of the broker's next process."}]}""";

    private Hello() {}

    static JsonNode answer() throws IOException {
        var hello = ((ObjectNode) Step.JSON.readTree(TEXT)).put("version", Release.VERSION);
        for (Situation it : Situation.values()) {
            hello.withArray("situations").add(it.words);
        }
        return hello;
    }
}
