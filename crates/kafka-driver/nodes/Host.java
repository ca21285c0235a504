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
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.slf4j.LoggerFactory;
import org.slf4j.impl.StaticLoggerBinder;

/** Speaks highwater-node/1 for any number of brokers and controllers. No code of Kafka runs between two lines. */
public final class Host {
    /** A broker or the controller. */
    interface Node {
        void handle(Step step) throws Exception;

        default void discard() throws Exception {}
    }

    private final Map<Long, Node> instances = new HashMap<>();
    private Path scratch;
    /** A failure outside a step. Each later line is answered with it. */
    private Throwable broken;

    public static void main(String[] arguments) {
        var pipe = new FileOutputStream(FileDescriptor.out);
        System.setOut(System.err);
        try {
            var host = new Host();
            var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line; (line = lines.readLine()) != null; ) {
                JsonNode answer = host.answer(Step.JSON.readTree(line));
                if (answer != null) pipe.write((answer + "\n").getBytes(StandardCharsets.UTF_8));
            }
        } catch (Throwable thrown) {
            thrown.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        // Unlike a return, this waits for no thread of Kafka. Unlike a halt, it runs shutdown hooks, such as JaCoCo's.
        System.exit(0);
    }

    private JsonNode answer(JsonNode line) {
        try {
            if (broken == null) return dispatch(line);
        } catch (Throwable thrown) {
            thrown.printStackTrace();
            broken = thrown;
        }
        return line.get("op").asText().equals("forget") ? null : cannotRun(rootCause(broken));
    }

    private JsonNode dispatch(JsonNode line) throws Exception {
        switch (line.get("op").asText()) {
            case "hello":
                scratch = Path.of(line.get("scratch").asText());
                WatchedFile.install();
                // Registering metrics with JMX is slow.
                KafkaYammerMetrics.defaultRegistry().removeListener(get(KafkaYammerMetrics.INSTANCE, "jmxReporter"));
                LoggerFactory.getLogger("").error("a test");
                if (StaticLoggerBinder.ERRORS.isEmpty()) throw new LinkageError("only SLF4J 1 shows Kafka's errors");
                return Hello.answer();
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
                if (settings.spareBrokers() >= settings.brokers()) {
                    return Step.JSON.createObjectNode().put("error", "--spares: give fewer than --nodes");
                }
                instances.put(instance, id == Step.CONTROLLER ? new ControllerNode(settings)
                    : new BrokerNode(id, settings, scratch, step));
            }
            instances.get(instance).handle(step);
        } catch (Throwable thrown) {
            return failure(thrown, new StackTraceElement[0]);
        }
        // Kafka catches most exceptions, and logs them.
        for (var error : StaticLoggerBinder.ERRORS) {
            Throwable logged = error.thrown();
            // Kafka logs this whenever a reassignment adds a replica.
            boolean isNewReplica = logged.toString().endsWith("to exist, but it was missing. Creating...");
            if (!isNewReplica && !(logged instanceof NotEnoughReplicasException)) return failure(logged, error.caughtAt());
        }
        return step.answer;
    }

    private static Throwable rootCause(Throwable it) { return it.getCause() == null ? it : rootCause(it.getCause()); }

    private static boolean isOurs(String name) {
        Class<?> type = Class.forName(Host.class.getModule(), name);
        return type == null || type.getProtectionDomain() == Host.class.getProtectionDomain();
    }

    private static JsonNode cannotRun(Throwable cause) {
        return Step.JSON.createObjectNode()
            .put("error", "cannot run Kafka: " + cause + "; HIGHWATER_STDERR=1 shows the stack trace");
    }

    /** The innermost frame of Kafka or of our nodes. Our files only pass Kafka's calls on. */
    private static Optional<StackTraceElement> innermost(StackTraceElement[] frames) {
        return Arrays.stream(frames).filter(it -> it.getClassName().contains("kafka."))
            .filter(it -> !it.getClassName().equals(WatchedChannel.class.getName())).findFirst();
    }

    /**
     * Whatever Kafka has caught and logged is a finding, and so is whatever leaves a step. The one exception is a failure
     * of our own classes. Those always have a stack trace, whereas many of Kafka and Scala have none.
     */
    private JsonNode failure(Throwable thrown, StackTraceElement[] caughtAt) {
        thrown.printStackTrace();
        Throwable cause = rootCause(thrown);
        var origin = innermost(cause.getStackTrace());
        if (cause instanceof LinkageError || cause instanceof VirtualMachineError
            || origin.filter(it -> isOurs(it.getClassName())).isPresent()) {
            return cannotRun(cause);
        }
        ObjectNode answer = Step.JSON.createObjectNode();
        origin.or(() -> innermost(caughtAt))
            .ifPresent(it -> answer.put("at", it.getFileName() + ", line " + it.getLineNumber()));
        return answer.put("failed", cause.toString().replaceAll(Pattern.quote(scratch.toString()) + ".\\d+", ""));
    }
}
