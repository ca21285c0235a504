package org.apache.kafka.controller;

import static org.apache.kafka.controller.Settings.PARTITION;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.utils.Utils;

/** A broker's real files. They are copied from the simulated disk at a start. */
final class LogDirectory {
    private static final String FOLDER = PARTITION.topicPartition().toString();
    /** For each broker, the configurations whose directories are free. Parsing one is slow. */
    private static final Map<Integer, ArrayDeque<KafkaConfig>> SPARE = new HashMap<>();
    private static int count;

    final KafkaConfig config;
    /** The number of this process among those of its broker, from 1. */
    final int incarnation;
    private final Path path;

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
        start.at("/disk/checkpoints/unsynced").forEach(name -> WatchedFile.UNSYNCED.add(path.resolve(name.asText())));
    }

    boolean isUnsynced(String checkpoint) { return WatchedFile.UNSYNCED.contains(path.resolve(checkpoint)); }

    private static KafkaConfig configure(int id, Path path) {
        var values = new HashMap<>(Map.of(
            "process.roles", "broker", "node.id", "" + id, "log.dirs", path.toString(),
            "controller.listener.names", "CONTROLLER", "controller.quorum.voters", "0@controller.invalid:1",
            "log.cleaner.enable", "false", "log.retention.ms", "-1",
            // Each saved disk has the indexes, so they are small. As with Kafka's default size, no run must fill one.
            "log.index.size.max.bytes", "4800",
            "num.recovery.threads.per.data.dir", "1",
            // The fetcher's backoff reads the system's clock, so Fetcher does the waiting.
            "replica.fetch.backoff.ms", "0"));
        // Retention keeps only the last segment that has a record.
        values.put("log.retention.bytes", "1");
        return new KafkaConfig(values, false);
    }

    ObjectNode checkpoints() throws IOException {
        ObjectNode files = Step.JSON.createObjectNode();
        for (String name : names("")) {
            boolean isCheckpoint = !List.of(".lock", "meta.properties").contains(name) && !name.startsWith(FOLDER);
            if (isCheckpoint) files.put(name, Files.readAllBytes(path.resolve(name)));
        }
        for (String name : names(FOLDER + "/")) {
            if (!name.contains("/0")) files.put(name, Files.readAllBytes(path.resolve(name)));
        }
        return files;
    }

    Segments segments() throws IOException {
        var files = new TreeMap<String, byte[]>();
        for (String name : names(FOLDER + "/")) {
            if (name.contains("/0") && !name.endsWith(".deleted")) {
                files.put(name, Files.readAllBytes(path.resolve(name)));
            }
        }
        return new Segments(files);
    }

    /** The HW with which Kafka will load the log: the last number of its checkpoint. */
    int checkpointedHw() throws IOException {
        Path file = path.resolve("replication-offset-checkpoint");
        String[] words = ("0 " + (Files.exists(file) ? Files.readString(file) : "")).split("\\s+");
        return words[words.length - 1].matches("\\d+") ? Integer.parseInt(words[words.length - 1]) : 0;
    }

    void restoreLogStart(int offset) throws IOException {
        Files.writeString(path.resolve("log-start-offset-checkpoint"),
            "0\n1\n" + PARTITION.topic() + " 0 " + offset + "\n");
    }

    private List<String> names(String folder) {
        return Stream.ofNullable(path.resolve(folder).toFile().list()).flatMap(Arrays::stream).sorted()
            .map(folder::concat).toList();
    }

    void delete() throws IOException {
        WatchedFile.UNSYNCED.removeIf(it -> it.startsWith(path));
        Utils.delete(path.toFile());
        SPARE.get(config.nodeId()).push(config);
    }
}
