package org.apache.kafka.controller;

import static org.apache.kafka.controller.Settings.PARTITION;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.utils.Utils;

/** A broker's real files. They are copied from the simulated disk at a start, and back whenever they change. */
final class LogDirectory {
    private static final String CHECKPOINTS = "checkpoints", SEGMENTS = "segments";
    private static final String FOLDER = PARTITION.topicPartition().toString();
    /** For each broker, the configurations whose directories are free. Parsing one is slow. */
    private static final Map<Integer, ArrayDeque<KafkaConfig>> SPARE = new HashMap<>();
    private static int count;

    final KafkaConfig config;
    /** The number of this process among those of its broker, from 1. */
    final int incarnation;
    /** The leader epoch and the value of each record. */
    ArrayNode entries = Step.JSON.createArrayNode();
    private final Path path;
    private final Map<String, JsonNode> saved = new HashMap<>();

    LogDirectory(int id, Path scratch, JsonNode start) throws IOException {
        var spare = SPARE.computeIfAbsent(id, it -> new ArrayDeque<>());
        config = spare.isEmpty() ? configure(id, scratch.resolve("" + count++)) : spare.pop();
        path = Files.createDirectory(Path.of(config.originals().get("log.dirs").toString()));
        Files.writeString(path.resolve("meta.properties"),
            "version=1\ncluster.id=" + Settings.CLUSTER + "\nnode.id=" + id + "\ndirectory.id="
                + Settings.directory(id) + "\n");
        // An empty disk has lost the count, which must not begin again.
        incarnation = 1 + start.at("/disk/checkpoints/starts").asInt(1000 * start.path("new_disk").asInt());
        for (JsonNode group : start.get("disk")) {
            for (var file : group.path("files").properties()) {
                Files.createDirectories(path.resolve(file.getKey()).getParent());
                Files.write(path.resolve(file.getKey()), file.getValue().binaryValue());
            }
        }
    }

    private static KafkaConfig configure(int id, Path path) {
        return new KafkaConfig(Map.of(
            "process.roles", "broker", "node.id", "" + id, "log.dirs", path.toString(),
            "controller.listener.names", "CONTROLLER", "controller.quorum.voters", "0@controller.invalid:1",
            "log.cleaner.enable", "false", "log.retention.ms", "-1", "log.index.size.max.bytes", "96",
            "num.recovery.threads.per.data.dir", "1",
            // The fetcher's backoff reads the system's clock, so Fetcher does the waiting.
            "replica.fetch.backoff.ms", "0"), false);
    }

    /** Kafka syncs each checkpoint as it writes it. */
    void saveCheckpoints(Step step) throws IOException {
        ObjectNode content = Step.JSON.createObjectNode().put("starts", incarnation), files =
            content.putObject("files");
        for (String name : names("")) {
            if (!List.of(".lock", "meta.properties", FOLDER).contains(name)) files.put(name,
                Files.readAllBytes(path.resolve(name)));
        }
        for (String name : names(FOLDER + "/")) {
            if (!name.contains("/0")) files.put(name, Files.readAllBytes(path.resolve(name)));
        }
        if (save(step, CHECKPOINTS, content)) step.effect("sync").put("file", CHECKPOINTS);
    }

    /** The files of a segment are named after its first offset. */
    void saveSegments(Step step) throws IOException {
        ObjectNode content = Step.JSON.createObjectNode(), files = content.putObject("files");
        entries = Step.JSON.createArrayNode();
        for (String name : names(FOLDER + "/")) {
            if (!name.contains("/0")) continue;
            byte[] bytes = Files.readAllBytes(path.resolve(name));
            files.put(name, bytes);
            if (!name.endsWith(".log")) continue;
            for (var batch : Release.records(ByteBuffer.wrap(bytes)).batches()) {
                for (var record : batch) entries.addArray().add(batch.partitionLeaderEpoch())
                    .add(record.value().getInt());
            }
        }
        save(step, SEGMENTS, content);
    }

    /** The HW with which Kafka will load the log: the last number of its checkpoint. */
    int checkpointedHw() throws IOException {
        Path file = path.resolve("replication-offset-checkpoint");
        String[] words = ("0 " + (Files.exists(file) ? Files.readString(file) : "")).split("\\s+");
        return Math.min(Integer.parseInt(words[words.length - 1]), entries.size());
    }

    private List<String> names(String folder) {
        return Stream.ofNullable(path.resolve(folder).toFile().list()).flatMap(Arrays::stream).sorted()
            .map(folder::concat).toList();
    }

    private boolean save(Step step, String file, ObjectNode content) {
        if (content.equals(saved.put(file, content))) return false;
        step.effect("save").put("file", file).set("disk", content);
        return true;
    }

    void delete() throws IOException {
        Utils.delete(path.toFile());
        SPARE.get(config.nodeId()).push(config);
    }
}
