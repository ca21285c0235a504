package org.apache.kafka.controller;

import static org.apache.kafka.controller.Settings.PARTITION;

import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;

import scala.Option;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The consumers at one broker. */
final class Reader {
    /**
     * A message that stands for a client, who brings the latest offset from one broker to another.
     */
    static final String TOLD = "ClientKnows";

    /** A consumer's fetch.max.wait.ms, which outlasts some ticks. */
    private static final int WAIT_MS = 10_000;

    private final BrokerNode broker;

    /**
     * The greatest latest offset that a client has been told, and the leader epoch of that answer.
     */
    private long told;

    private int toldIn;

    Reader(BrokerNode broker) {
        this.broker = broker;
    }

    /** A consumer reads all that it can, also at a follower. Deleted records count as read. */
    void read(Step step) {
        int read = step.line.get("read").asInt();
        var values = new ArrayList<Integer>();
        broker.disk.entries.deleted.forEach(it -> values.add(it.get(1).asInt()));
        if (!fetchRest(values)) {
            step.effects.addObject().put("refuse_read", read);
            return;
        }
        values.forEach(step.effect("answer_log").put("read", read).putArray("values")::add);
        if (step.line.has("level")) {
            awaitNext(values.size());
        }
        long latest = broker.settings.isPlain() ? -1 : latestOffset();
        if (latest > told) {
            told = latest;
            toldIn = broker.partition().getLeaderEpoch();
            broker.settings.ids().stream()
                    .filter(id -> id != broker.id())
                    .forEach(id ->
                            step.send(id, TOLD, "latest offset " + told, "" + toldIn)
                                    .put("offset", told)
                                    .put("epoch", toldIn));
        }
    }

    private static FetchRequest request(int offset, int waitMs) {
        var wanted =
                new FetchRequest.PartitionData(
                        PARTITION.topicId(), offset, -1, 1 << 20, Optional.empty());
        return FetchRequest.Builder.forConsumer(
                        (short) 13, waitMs, 1, Map.of(PARTITION.topicPartition(), wanted))
                .build();
    }

    /** The consumer stays for the next record. {@link Apis} checks that it gets that in time. */
    private void awaitNext(int offset) {
        broker.apis.fetch(
                request(offset, WAIT_MS),
                (data, batches) ->
                        broker.step.reach(
                                Situation.WAITING_CONSUMER, !batches.isEmpty() && !broker.leads()));
    }

    /** A fetch returns records of one segment. Returns whether the first one has succeeded. */
    private boolean fetchRest(List<Integer> values) {
        int from = values.size();
        boolean[] isServed = {false};
        broker.apis.fetch(
                request(from, 0),
                (data, batches) -> {
                    isServed[0] = data.errorCode() == 0;
                    for (var it : batches) {
                        boolean isNext = it.isValid() && it.offset() == values.size();
                        broker.step.check(
                                "record-offsets",
                                isNext,
                                () ->
                                        "a consumer gets no intact record for offset "
                                                + values.size());
                        if (isNext) {
                            values.add(it.value());
                        }
                    }
                });
        if (values.size() > from
                && broker.partition().localLogOrException().numberOfSegments() > 1) {
            fetchRest(values);
        }
        return isServed[0];
    }

    void receive(Step step) {
        if (step.body.get("offset").asLong() > told) {
            told = step.body.get("offset").asLong();
            toldIn = step.body.get("epoch").asInt();
        }
    }

    /** The client asks again. It knows the leader epoch, so a deposed leader refuses it. */
    void afterStep() {
        long latest =
                told > 0 && broker.leads() && broker.partition().getLeaderEpoch() >= toldIn
                        ? latestOffset()
                        : -1;
        if (latest >= 0) {
            broker.step.check(
                    "latest-offset",
                    latest >= told,
                    () ->
                            "a client was told the latest offset "
                                    + told
                                    + " in leader epoch "
                                    + toldIn
                                    + ", and node-"
                                    + broker.id()
                                    + " tells it "
                                    + latest);
        }
    }

    /** The answer to a consumer's ListOffsets, or -1. */
    private long latestOffset() {
        try {
            return !broker.leads()
                    ? -1
                    : broker.replicas
                            .fetchOffsetForTimestamp(
                                    PARTITION.topicPartition(),
                                    ListOffsetsRequest.LATEST_TIMESTAMP,
                                    Option.apply(IsolationLevel.READ_UNCOMMITTED),
                                    Optional.empty(),
                                    true)
                            .timestampAndOffsetOpt()
                            .get()
                            .offset;
        } catch (OffsetNotAvailableException tooEarly) {
            return -1;
        }
    }
}
