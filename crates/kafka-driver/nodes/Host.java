package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.get;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.slf4j.impl.StaticLoggerBinder;

/** Speaks highwater-node/1 for any number of brokers and controllers. No code of Kafka runs between two lines. */
public final class Host {
    /** A broker or the controller. */
    interface Node {
        void handle(Step step) throws Exception;

        default void discard() throws Exception {}
    }

    private static final String HELLO = """
        {"protocol": "highwater-node/1", "name": "apache-kafka", "nodes": 3, "steps": [40, 160], "seeds": 2,
         "faults": "drop,reorder,cut,pause,crash,power_loss", "files": ["checkpoints", "segments"],
         "claims": ["log", "electable", "refusing-below-min-insync"],
         "except": {"follower-hw": "a follower takes the HW of a new leader, which may be lower",
                    "fresh-reads": "a consumer may read an earlier committed prefix"},
         "replica": {"actions": [{"name": "shut-down", "needs": "operator"}]},
         "controller": {"actions": [{"name": "elect-preferred", "needs": "operator"},
                                    {"name": "reassign", "with_peer": true, "needs": "operator"},
                                    {"name": "change-min-insync", "needs": "operator"}]},
         "options": [
           {"name": "settings", "default": "safe", "help": "Kafka's settings, as NAME=VALUE; they can also follow --"},
           {"name": "operator", "default": 0, "max": 1,
            "help": "1: controlled shutdowns, preferred elections, reassignments, changes of min.insync.replicas"}],
         "rules": [
           {"name": "keep-pending-isr", "off": true,
            "help": "Not in Kafka: a leader with a pending ISR change skips a record of its own partition epoch."},
           {"name": "ordered-isr-requests", "off": true,
            "help": "Not in Kafka: the controller drops an AlterPartition request that a later one has overtaken."},
           {"name": "wait-for-leader", "off": true,
            "help": "Not in Kafka: min.insync.replicas cannot be changed while the partition has no leader."},
           {"name": "register-first", "workaround": true,
            "help": "Assumed: a broker applies no metadata before it is registered."},
           {"name": "ordered-registration", "workaround": true,
            "help": "Assumed: a registration does not arrive after that of the broker's next process."}]}""";

    private final Map<Long, Node> instances = new HashMap<>();
    private Path scratch;

    public static void main(String[] arguments) {
        var pipe = new FileOutputStream(FileDescriptor.out);
        System.setOut(System.err);
        try {
            // Registering metrics with JMX is slow.
            KafkaYammerMetrics.defaultRegistry().removeListener(get(KafkaYammerMetrics.INSTANCE, "jmxReporter"));
            var host = new Host();
            var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line; (line = lines.readLine()) != null; ) {
                JsonNode answer = host.answer(Step.JSON.readTree(line));
                if (answer != null) pipe.write((answer + "\n").getBytes(StandardCharsets.UTF_8));
            }
        } catch (Throwable thrown) {
            thrown.printStackTrace();
        }
        Runtime.getRuntime().halt(0);
    }

    private JsonNode answer(JsonNode line) throws Exception {
        switch (line.get("op").asText()) {
            case "hello":
                scratch = Path.of(line.get("scratch").asText());
                return ((ObjectNode) Step.JSON.readTree(HELLO)).put("version", Release.VERSION);
            case "option":
                return Step.JSON.createObjectNode().put("error", Settings.refusal(line.get("value").asText()));
            case "forget":
                Node node = instances.remove(line.get("instance").asLong());
                if (node != null) node.discard();
                return null;
            default:
                return step(line);
        }
    }

    private JsonNode step(JsonNode line) {
        var step = new Step(line);
        long instance = line.get("instance").asLong();
        StaticLoggerBinder.ERRORS.clear();
        try {
            if (step.name.equals("start")) {
                var settings = Settings.of(line);
                int id = line.get("id").asInt();
                instances.put(instance, id == Step.CONTROLLER ? new ControllerNode(settings)
                    : new BrokerNode(id, settings, scratch, step));
            }
            instances.get(instance).handle(step);
        } catch (Throwable thrown) {
            return failure(thrown);
        }
        // Kafka catches most exceptions, and logs them.
        for (Throwable logged : StaticLoggerBinder.ERRORS) {
            if (!(logged instanceof NotEnoughReplicasException)) return failure(logged);
        }
        return step.answer;
    }

    private JsonNode failure(Throwable thrown) {
        thrown.printStackTrace();
        while (thrown.getCause() != null) thrown = thrown.getCause();
        ObjectNode answer = Step.JSON.createObjectNode();
        if (thrown instanceof LinkageError || thrown instanceof VirtualMachineError) {
            return answer.put("error", "cannot run Kafka " + Release.VERSION + ": " + thrown);
        }
        Arrays.stream(thrown.getStackTrace()).filter(it -> it.getClassName().contains("kafka.")).findFirst()
            .ifPresent(it -> answer.put("at", it.getFileName() + ", line " + it.getLineNumber()));
        return answer.put("failed", thrown.toString().replaceAll(Pattern.quote(scratch.toString()) + ".\\d+", ""));
    }
}
