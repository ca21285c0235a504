package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.each;

import kafka.cluster.Partition;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** Checks what Kafka promises about a replica's offsets, and about a leader's progress. */
final class BrokerChecks {
    /** The leader recomputes its HW when any of these changes. */
    private record Inputs(long end, int partitionEpoch, Map<Integer, Long> followers) {}

    private final BrokerNode broker;

    /** For each follower: when it has last fetched, or been in the ISR. */
    private final Map<Integer, Long> lastSeen = new HashMap<>();

    private Inputs inputs;
    private int minimum;
    private long end;

    BrokerChecks(BrokerNode broker) {
        this.broker = broker;
    }

    void afterStep() {
        Partition partition = broker.partition();
        if (partition != null) {
            checkOffsets(partition);
        }
        if (partition != null && partition.isLeader()) {
            checkProgress(partition);
        } else {
            inputs = null;
        }
    }

    private String name() {
        return "node-" + broker.id();
    }

    private void checkOffsets(Partition partition) {
        Step step = broker.step;
        var log = partition.localLogOrException();
        long start = log.logStartOffset();
        long hw = log.highWatermark();
        boolean hasFetched = step.name.equals("FetchResponse") && log.logEndOffset() > end;
        end = log.logEndOffset();
        step.check(
                "replica-offsets",
                start <= hw && hw <= end && log.recoveryPoint() <= end,
                () ->
                        "%s has the log start %d, the HW %d, the recovery point %d and the log end %d"
                                .formatted(name(), start, hw, log.recoveryPoint(), end));
        if (!hasFetched) {
            return;
        }
        int epoch = broker.disk.entries.epochAt(end - 1);
        step.check(
                "replica-offsets",
                epoch <= partition.getLeaderEpoch(),
                () ->
                        ("%s follows in leader epoch %d, but appends a record of epoch %d, whose leader "
                                        + "has not checked its log")
                                .formatted(name(), partition.getLeaderEpoch(), epoch));
        int deleted = step.body.path("deleted").size();
        step.check(
                "replica-offsets",
                start >= deleted,
                () ->
                        "%s keeps the log start %d, although its leader's is %d"
                                .formatted(name(), start, deleted));
    }

    private void checkProgress(Partition partition) {
        Step step = broker.step;
        Collection<Integer> isr = each(partition.partitionState().isr());
        Inputs before = inputs;
        inputs = new Inputs(end, partition.getPartitionEpoch(), broker.followerOffsets());
        int formerMinimum = minimum;
        minimum = broker.minimum();
        isr.forEach(id -> lastSeen.put(id, broker.clock.milliseconds()));
        if (step.name.equals("Fetch")) {
            lastSeen.put(step.from(), broker.clock.milliseconds());
            noteStoppingFollower(isr);
        }
        if (!inputs.equals(before) && isr.size() >= Math.max(formerMinimum, minimum)) {
            checkHw(partition);
        }
        // A leader asks for one change at a time, even if metadata has overtaken the response.
        boolean mayAsk =
                !partition.partitionState().isInflight() && broker.link.pending().isEmpty();
        if (step.name.equals(BrokerNode.LAG) && !broker.settings.hasLoad() && mayAsk) {
            inputs.followers.forEach((id, offset) ->
                    step.check(
                            "leader-progress",
                            offset == end || !isr.contains(id),
                            () ->
                                    "node-%d has lagged for replica.lag.time.max.ms, but %s keeps it in the ISR"
                                            .formatted(id, name())));
        }
    }

    private void noteStoppingFollower(Collection<Integer> isr) {
        int id = broker.step.from();
        var registration = broker.image.cluster().broker(id);
        boolean isStopping = registration.inControlledShutdown() && !registration.fenced();
        boolean hasCaughtUp = inputs.followers.getOrDefault(id, -1L) == end;
        broker.step.reach(
                Situation.STOPPING_FETCHES, isStopping && hasCaughtUp && !isr.contains(id));
    }

    private void checkHw(Partition partition) {
        Collection<Integer> members = each(partition.partitionState().maximalIsr());
        long hw = partition.localLogOrException().highWatermark();
        long reached =
                inputs.followers.entrySet().stream()
                        .filter(it -> members.contains(it.getKey()) || mayJoin(it.getKey()))
                        .mapToLong(Map.Entry::getValue)
                        .reduce(end, Math::min);
        broker.step.check(
                "leader-progress",
                hw >= reached,
                () ->
                        ("the HW of %s stays at %d, although its ISR has reached %d, and any other "
                                        + "follower is fenced, stopping or silent")
                                .formatted(name(), hw, reached));
    }

    /** The HW waits for a follower outside the ISR only if that could join soon. */
    private boolean mayJoin(int id) {
        var registration = broker.image.cluster().broker(id);
        long silence = broker.clock.milliseconds() - lastSeen.getOrDefault(id, 0L);
        return !registration.fenced()
                && !registration.inControlledShutdown()
                && silence <= broker.directory.config.replicaLagTimeMaxMs();
    }
}
