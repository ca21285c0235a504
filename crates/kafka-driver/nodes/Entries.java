package org.apache.kafka.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** A broker's whole log as the invariants see it: the leader epoch and the value of each record. */
final class Entries {
    ArrayNode all = Step.JSON.createArrayNode();

    /**
     * The records before the log's start. Only the checks have them; a follower gets them beside a
     * response.
     */
    final ArrayNode deleted = Step.JSON.createArrayNode();

    /**
     * The end of the real log. It can be before the end of the deleted records, which nobody needs.
     */
    int end;

    /** The values that were written without idempotence, so that a retry would repeat them. */
    final Set<Integer> anonymous = new HashSet<>();

    /** Takes the batches of segments that begin at this offset. */
    void read(int first, List<Segments.Batch> batches) {
        all = Step.JSON.createArrayNode();
        fill(first);
        for (var it : batches) {
            fill(it.offset());
            if (!it.hasProducer()) {
                anonymous.add(it.value());
            }
            if (it.offset() < deleted.size()) {
                all.add(deleted.get(it.offset()));
            } else {
                all.addArray().add(it.epoch()).add(it.isValid() ? (Integer) it.value() : null);
            }
        }
        end = all.size();
        fill(deleted.size());
    }

    /** A gap in the offsets becomes blank entries, which agree with no other log. */
    private void fill(int until) {
        while (all.size() < until) {
            all.add(
                    all.size() < deleted.size()
                            ? deleted.get(all.size())
                            : Step.JSON.createArrayNode().add(0).addNull());
        }
    }

    /** Notes the start of the log, which this step may have moved. */
    void startAt(long start, Step step) {
        JsonNode source =
                step.body.path("deleted").size() >= start ? step.body.path("deleted") : all;
        step.reach(Situation.DELETION, start > deleted.size());
        while (deleted.size() < Math.min(start, source.size())) {
            deleted.add(source.get(deleted.size()));
        }
    }

    /** The value at an offset, or 0. */
    int valueAt(long offset) {
        return all.path((int) offset).path(1).asInt();
    }

    int epochAt(long offset) {
        return all.path((int) offset).path(0).asInt();
    }

    /** The offset of a value, or -1. */
    int offsetOf(int value) {
        return IntStream.range(0, all.size())
                .filter(it -> valueAt(it) == value)
                .findFirst()
                .orElse(-1);
    }
}
