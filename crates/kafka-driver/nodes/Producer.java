package org.apache.kafka.controller;

import org.apache.kafka.common.protocol.Errors;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * The producers at one broker. Each record has its own, which retries when the broker becomes
 * leader. One with acks=1 is not idempotent, and never retries.
 */
final class Producer {
    static final String RETRY = "producer-retry";

    /** Number of the latest records that are retried. */
    private static final int WINDOW = 3;

    private final BrokerNode broker;

    /** The values that have been in this broker's log, and that it has not acknowledged. */
    private final TreeSet<Integer> unanswered = new TreeSet<>();

    /** The values whose requests wait for an answer. */
    private final List<Integer> waiting = new ArrayList<>();

    private int seen;
    private int ledEpoch;

    Producer(BrokerNode broker) {
        this.broker = broker;
    }

    void write(Step request) {
        send(request.line.get("value").asInt(), request);
    }

    void retry() {
        Entries entries = broker.disk.entries;
        for (int value : List.copyOf(unanswered)) {
            int offset = entries.offsetOf(value);
            if (broker.leads()) {
                broker.step.reach(
                        offset < 0 ? Situation.RETRY_AFTER_TRUNCATION : Situation.DUPLICATE, true);
                send(value, null);
            }
        }
    }

    void afterStep() {
        waiting.forEach(this::checkWaiting);
        if (broker.settings.isPlain()) {
            return;
        }
        Entries entries = broker.disk.entries;
        for (seen = Math.min(seen, entries.all.size()); seen < entries.all.size(); seen++) {
            unanswered.add(entries.valueAt(seen));
        }
        unanswered.remove(0);
        unanswered.removeAll(entries.anonymous);
        // A producer gives up before its record is deleted.
        entries.deleted.forEach(it -> unanswered.remove(it.get(1).asInt()));
        while (unanswered.size() > WINDOW) {
            unanswered.pollFirst();
        }
        if (broker.leads() && broker.partition().getLeaderEpoch() > ledEpoch) {
            ledEpoch = broker.partition().getLeaderEpoch();
            if (!unanswered.isEmpty()) {
                broker.step.setTimer(RETRY, 0);
            }
        }
    }

    private void checkWaiting(int value) {
        boolean leads = broker.leads();
        broker.step.check(
                "prompt-answers",
                leads
                        && broker.disk.entries.offsetOf(value)
                                >= broker.partition().localLogOrException().highWatermark(),
                () ->
                        "the producer of v%d still waits at node-%d, which %s"
                                .formatted(
                                        value,
                                        broker.id(),
                                        leads ? "has committed it" : "no longer leads"));
    }

    boolean hasLostRecord() {
        return unanswered.stream().anyMatch(it -> broker.disk.entries.offsetOf(it) < 0);
    }

    /** {@code first} is the step of the first attempt, or null for a retry. */
    private void send(int value, Step first) {
        boolean isWeak = first != null && first.line.has("level");
        long producer = broker.settings.isPlain() || isWeak ? -1 : value;
        waiting.add(value);
        Release.append(
                broker.replicas,
                (short) (isWeak ? 1 : -1),
                producer,
                ByteBuffer.allocate(4).putInt(value).array(),
                response -> {
                    Step step = broker.step;
                    waiting.remove((Integer) value);
                    step.feature("produce " + response.error);
                    if (isWeak) {
                        step.check(
                                "prompt-answers",
                                response.error != Errors.NOT_ENOUGH_REPLICAS,
                                () ->
                                        "v"
                                                + value
                                                + " has acks=1, but is refused for too few replicas");
                    }
                    // After any other error, the record may be in the log.
                    boolean isRefused =
                            response.error == Errors.NOT_ENOUGH_REPLICAS
                                    || response.error == Errors.NOT_LEADER_OR_FOLLOWER;
                    if (isRefused && step == first) {
                        step.effects.addObject().put("refuse_write", value);
                    } else if (response.error == Errors.NONE) {
                        unanswered.remove(value);
                        step.effects.addObject().put("acknowledge", value);
                        broker.afterSaving.add(() ->
                                step.check(
                                        "record-offsets",
                                        broker.disk.entries.valueAt(response.baseOffset) == value,
                                        () ->
                                                "v"
                                                        + value
                                                        + " is acknowledged at offset "
                                                        + response.baseOffset
                                                        + ", but is not there"));
                    } else if (first != null && broker.settings.hasLoad()) {
                        // Only the first answer counts, so other runs wait for a retry's.
                        step.effects.addObject().put("fail_write", value);
                    }
                });
    }
}
