package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.call;
import static org.apache.kafka.controller.Reflection.each;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import kafka.cluster.Partition;

import org.apache.kafka.storage.internals.log.LogSegment;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Copies a broker's files to its simulated disk, and decides what a power loss can take. */
final class Disk {
    private static final String CHECKPOINTS = "checkpoints";
    private static final String SEGMENTS = "segments";

    /** What tells whether the files of a log have changed. */
    private record Shape(long start, long end, int segments, Object epoch) {}

    final Entries entries = new Entries();

    /** Whether the broker has no replica, because of a reassignment. */
    boolean isRemoved;

    /**
     * The last process of this broker that has started with fewer records than it had had; 0 for
     * none.
     */
    int lostIn;

    /** The broker epoch of a clean stop, until the next process has loaded its log; else -1. */
    long stoppedIn = -1;

    boolean mayHaveNewCheckpoints = true;
    private final BrokerNode broker;
    private final Map<String, JsonNode> saved = new HashMap<>();
    private ObjectNode checkpoints;
    private Shape shape;

    /** The end of the records that are known to be durable. */
    private int synced;

    Disk(BrokerNode broker) {
        this.broker = broker;
    }

    /**
     * Kafka loads its log only with the first metadata. Until then, it counts as its intact
     * records.
     */
    void restart() throws IOException {
        JsonNode notes = broker.step.line.at("/disk/checkpoints");
        notes.path("deleted").forEach(entries.deleted::add);
        isRemoved = notes.path("removed").asBoolean();
        stoppedIn = notes.path("stoppedIn").asLong(-1);
        synced = broker.step.line.at("/disk/segments/synced").asInt();
        Segments segments = broker.directory.segments();
        var intact = segments.batches().stream().takeWhile(Segments.Batch::isValid).toList();
        entries.read(segments.firstOffset(), intact);
        boolean hasLost = entries.end < notes.path("end").asInt() || !notes.isObject();
        lostIn = hasLost ? broker.directory.incarnation : notes.path("lostIn").asInt();
        broker.step.reach(Situation.LOSS, hasLost);
        broker.step.reach(Situation.TORN_BATCH, intact.size() < segments.batches().size());
        saveSegments(segments);
    }

    void afterStep() throws Exception {
        if (broker.partition() != null) {
            isRemoved = false;
            saveLog(broker.partition());
        }
        saveCheckpoints();
    }

    /** The files that have undeleted records. Ask for them before Kafka closes them. */
    List<WatchedChannel> channels() throws IOException, IllegalAccessException {
        var all = new ArrayList<WatchedChannel>();
        for (Object log : each(broker.replicas.logManager().allLogs())) {
            for (LogSegment segment : Reflection.<LogSegment>each(call(log, "logSegments"))) {
                if (segment.readNextOffset() > entries.deleted.size()) {
                    all.add(WatchedChannel.of(segment));
                }
            }
        }
        return all;
    }

    void afterShutdown(List<WatchedChannel> channels) throws IOException {
        if (isRemoved) {
            entries.deleted.removeAll();
        }
        Segments segments = broker.directory.segments();
        entries.read(segments.firstOffset(), segments.batches());
        boolean isSynced =
                channels.stream().noneMatch(it -> it.isDirty)
                        && (Math.max(synced, entries.deleted.size()) >= entries.end
                                || channels.stream().anyMatch(it -> it.wasForced));
        broker.step.check(
                "eligible-replicas",
                isSynced,
                () -> "node-" + broker.id() + " stops cleanly, but has not synced its log");
        synced = isSynced ? entries.end : synced;
        saveSegments(segments);
        if (isSynced) {
            broker.step.effect("sync");
        }
        stoppedIn = broker.link.epoch;
        mayHaveNewCheckpoints = true;
        saveCheckpoints();
    }

    private void saveLog(Partition partition) throws Exception {
        var log = partition.localLogOrException();
        boolean wasForced = false;
        boolean isDirty = false;
        for (LogSegment segment : log.logSegments()) {
            var channel = WatchedChannel.of(segment);
            wasForced |= channel.wasForced;
            isDirty |= channel.isDirty;
            channel.wasForced = false;
        }
        Shape before = shape;
        shape =
                new Shape(
                        log.logStartOffset(),
                        log.logEndOffset(),
                        log.numberOfSegments(),
                        log.latestEpoch());
        if (shape.equals(before) && !wasForced) {
            return;
        }
        boolean hasGrown = before != null && shape.end > before.end;
        boolean isAppend =
                hasGrown
                        && before.end > 0
                        && before.equals(
                                new Shape(shape.start, before.end, shape.segments, shape.epoch));
        mayHaveNewCheckpoints |= !isAppend;
        broker.step.reach(Situation.NEW_BEGINNING, hasGrown && shape.start == shape.end);
        broker.step.reach(Situation.ROLL, before != null && shape.segments > before.segments);
        if (before != null && shape.start > before.start && broker.settings.keepsIntactEligible()) {
            // A broker that has forgotten its log's start may truncate the log, and so is not
            // intact.
            broker.replicas.logManager().checkpointLogStartOffsets();
            mayHaveNewCheckpoints = true;
        }
        Segments segments = broker.directory.segments();
        entries.startAt(shape.start, broker.step);
        entries.read(segments.firstOffset(), segments.batches());
        if (wasForced && !isDirty || shape.end == 0 || broker.settings.keepsUnsynced(broker.id())) {
            synced = (int) shape.end;
            saveSegments(segments);
            broker.step.effect("sync");
            return;
        }
        if (before != null && shape.end < before.end) {
            // The cut is durable at once, but the unsynced records before it are not.
            synced = Math.min(synced, (int) shape.end);
            saveSegments(segments.before(synced));
            broker.step.effect("sync");
            if (synced == shape.end) {
                return;
            }
        } else if (hasGrown && !broker.settings.isPlain()) {
            saveSegments(segments.torn());
        }
        saveSegments(segments);
    }

    private void saveSegments(Segments segments) {
        ObjectNode content = Step.JSON.createObjectNode().put("synced", synced);
        segments.files().forEach(content.putObject("files")::put);
        save(SEGMENTS, content);
    }

    /** Our own notes stand beside the checkpoints, and are always durable. */
    private void saveCheckpoints() throws IOException {
        if (mayHaveNewCheckpoints) {
            checkpoints = broker.directory.checkpoints();
            mayHaveNewCheckpoints = false;
        }
        ObjectNode content =
                Step.JSON.createObjectNode().put("starts", broker.directory.incarnation);
        content.put("removed", isRemoved).put("lostIn", lostIn).put("stoppedIn", stoppedIn);
        content.put("end", broker.settings.syncsEachRecord() ? 0 : entries.end);
        content.putArray("deleted").addAll(entries.deleted);
        content.set("files", checkpoints);
        var unsynced = new ArrayList<String>();
        checkpoints.fieldNames().forEachRemaining(unsynced::add);
        unsynced.removeIf(it ->
                !broker.directory.isUnsynced(it) || broker.settings.keepsUnsynced(broker.id()));
        if (save(CHECKPOINTS, zeroed(content, unsynced))) {
            broker.step.effect("sync").put("file", CHECKPOINTS);
        }
        if (!unsynced.isEmpty()) {
            unsynced.forEach(content.putArray("unsynced")::add);
            save(CHECKPOINTS, content);
        }
    }

    /** After a power loss, a file that was renamed without a sync can have its length alone. */
    private static ObjectNode zeroed(ObjectNode content, List<String> names) throws IOException {
        ObjectNode left = names.isEmpty() ? content : content.deepCopy();
        ObjectNode files = (ObjectNode) left.get("files");
        for (String name : names) {
            files.put(name, new byte[files.get(name).binaryValue().length]);
        }
        return left;
    }

    private boolean save(String file, ObjectNode content) {
        boolean isNew = !content.equals(saved.put(file, content));
        if (isNew) {
            broker.step.effect("save").put("file", file).set("disk", content);
        }
        return isNew;
    }
}
