package org.apache.kafka.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import kafka.cluster.Partition;

import org.apache.kafka.storage.internals.log.LogSegment;

import java.io.IOException;
import java.util.HashMap;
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

    void afterShutdown() throws IOException {
        if (isRemoved) {
            entries.deleted.removeAll();
        }
        Segments segments = broker.directory.segments();
        entries.read(segments.firstOffset(), segments.batches());
        synced = entries.end;
        saveSegments(segments);
        broker.step.effect("sync");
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
        if (wasForced && !isDirty || shape.end == 0 || broker.settings.spares(broker.id())) {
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

    /** Kafka syncs each checkpoint as it writes it. Our own notes stand beside them. */
    private void saveCheckpoints() throws IOException {
        if (mayHaveNewCheckpoints) {
            checkpoints = broker.directory.checkpoints();
            mayHaveNewCheckpoints = false;
        }
        ObjectNode content =
                Step.JSON.createObjectNode().put("starts", broker.directory.incarnation);
        content.put("removed", isRemoved).put("lostIn", lostIn);
        content.put("end", broker.settings.syncsEachRecord() ? 0 : entries.end);
        content.putArray("deleted").addAll(entries.deleted);
        content.set("files", checkpoints);
        if (save(CHECKPOINTS, content)) {
            broker.step.effect("sync").put("file", CHECKPOINTS);
        }
    }

    private boolean save(String file, ObjectNode content) {
        boolean isNew = !content.equals(saved.put(file, content));
        if (isNew) {
            broker.step.effect("save").put("file", file).set("disk", content);
        }
        return isNew;
    }
}
