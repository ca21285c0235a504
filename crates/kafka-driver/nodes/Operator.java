package org.apache.kafka.controller;

import static org.apache.kafka.controller.Settings.PARTITION;

import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** An operator's requests to the controller. None asks for fewer copies than the run promises. */
final class Operator {
    /** The replicas that the running reassignment must end with; null if that is not known. */
    List<Integer> target;

    private final ControllerNode controller;
    private boolean hasRaisedMinimum;

    Operator(ControllerNode controller) {
        this.controller = controller;
    }

    static boolean isMoving(PartitionRegistration it) {
        return it.addingReplicas.length + it.removingReplicas.length > 0;
    }

    /** The ISR, and then the ELR. */
    static List<Integer> candidates(PartitionRegistration it) {
        return IntStream.concat(IntStream.of(it.isr), IntStream.of(it.elr)).boxed().toList();
    }

    int minimum() {
        return controller.settings.minimum() + (hasRaisedMinimum ? 1 : 0);
    }

    void act(Step step) {
        MetadataLog log = controller.log;
        var ids = controller.settings.ids();
        int peer = step.line.path("peer").asInt();
        switch (step.name) {
            case "elect-preferred" -> electPreferred(step);
            case "reassign" -> {
                var replicas = new ArrayList<>(ids);
                Collections.rotate(replicas, 1 - peer);
                reassign(step, replicas);
            }
            case "reassign-without" -> reassignWithout(step, ids, peer);
            case "remove-replica" -> {
                var it = log.partition();
                var staying = Replicas.copyWithout(it.replicas, it.removingReplicas);
                reassignWithout(step, Replicas.toList(staying), peer);
            }
            case "cancel-reassignment" -> cancel(step);
            case "change-min-insync" -> changeMinimum(step);
            case "ask-wrongly" -> askWrongly(step);
            default -> throw new LinkageError(step.name + " is not simulated");
        }
    }

    private void electPreferred(Step step) {
        MetadataLog log = controller.log;
        var before = log.partition();
        int first = before.replicas[0];
        boolean canLead = Replicas.contains(before.isr, first) && log.cluster.isActive(first);
        if (ask(step, Situation.ELECTS, log.replication.maybeBalancePartitionLeaders())
                && canLead) {
            var after = log.partition();
            // The same record may complete a reassignment that removes it.
            boolean isRemoved = !Replicas.contains(after.replicas, first);
            require(
                    step,
                    after.leader == first || isRemoved,
                    "node-" + first + " is preferred and in the ISR, but is not elected");
        }
    }

    private static void require(Step step, boolean holds, String violation) {
        step.check("operator-requests", holds, () -> violation);
    }

    private void reassignWithout(Step step, List<Integer> all, int peer) {
        var others = all.stream().filter(id -> id != peer).toList();
        if (others.size() >= controller.settings.minimum()) {
            reassign(step, others);
        }
    }

    private void reassign(Step step, List<Integer> replicas) {
        // Kafka merges a request with a running one, and does not say how.
        boolean isAlone = !isMoving(controller.log.partition());
        if (ask(step, Situation.REASSIGNS, reassignment(replicas))) {
            target = isAlone ? replicas : null;
            var after = controller.log.partition();
            var staying =
                    Replicas.toList(Replicas.copyWithout(after.replicas, after.removingReplicas));
            require(
                    step,
                    !isAlone || staying.equals(replicas),
                    "the reassignment to " + replicas + " leads to the replicas " + staying);
        }
    }

    private void cancel(Step step) {
        var before = controller.log.partition();
        if (ask(step, List.of(), reassignment(null))) {
            boolean isCancelled = isMoving(before) && !isMoving(controller.log.partition());
            step.reach(Situation.CANCELLATION, isCancelled);
            boolean isClean = Replicas.copyWithout(before.isr, before.addingReplicas).length > 0;
            if (isMoving(before) && isClean) {
                require(
                        step,
                        isCancelled,
                        "a former replica is in the ISR, but the reassignment is not cancelled");
            }
            if (isCancelled && target != null) {
                target =
                        Replicas.toList(
                                Replicas.copyWithout(before.replicas, before.addingReplicas));
            }
        }
    }

    /** Kafka clears the eligible replicas at any change of the minimum. */
    private void changeMinimum(Step step) {
        Settings settings = controller.settings;
        MetadataLog log = controller.log;
        if (settings.fixesMinimum()
                || settings.has("wait-for-leader") && !log.partition().hasLeader()
                || settings.keepsIntactEligible()
                        && log.partition().isr.length < settings.minimum()) {
            return;
        }
        int other = settings.minimum() + (hasRaisedMinimum ? 0 : 1);
        var change = log.configuration(MetadataLog.TOPIC, Settings.MIN_INSYNC, "" + other);
        if (ask(step, Situation.CHANGES_MINIMUM, change)) {
            step.reach(
                    Situation.LOWERS_MINIMUM,
                    hasRaisedMinimum && log.partition().isr.length == other);
            hasRaisedMinimum = !hasRaisedMinimum;
            int effective = log.effectiveMinimum();
            require(
                    step,
                    effective == Math.min(other, log.partition().replicas.length),
                    "the minimum is set to " + other + ", but the controller uses " + effective);
            controller.configured = log.records.size();
        }
    }

    /** Makes each request that Kafka must refuse now. */
    private void askWrongly(Step step) {
        MetadataLog log = controller.log;
        int stranger = controller.settings.brokers() + 1;
        for (var replicas : List.of(List.<Integer>of(), List.of(1, 1), List.of(1, stranger))) {
            mustRefuse(step, "a reassignment to " + replicas, reassignment(replicas));
        }
        if (!isMoving(log.partition())) {
            mustRefuse(step, "a cancellation without a reassignment", reassignment(null));
        }
        if (log.partition().hasLeader()) {
            var request = new ElectLeadersRequestData().setElectionType(ElectionType.UNCLEAN.value);
            request.topicPartitions()
                    .add(
                            new ElectLeadersRequestData.TopicPartitions()
                                    .setTopic(PARTITION.topic())
                                    .setPartitions(List.of(0)));
            mustRefuse(
                    step,
                    "an unclean election beside a leader",
                    log.replication.electLeaders(request));
        }
        if (controller.settings.hasElr()) {
            var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
            mustRefuse(
                    step,
                    "a minimum for one broker, in spite of ELR",
                    log.configuration(broker, Settings.MIN_INSYNC, "1"));
        }
    }

    private static void mustRefuse(Step step, String request, ControllerResult<?> result) {
        require(step, result.records().isEmpty(), "the controller accepts " + request);
    }

    /** Null cancels the running one. */
    private ControllerResult<?> reassignment(List<Integer> replicas) {
        var topic =
                new ReassignableTopic()
                        .setName(PARTITION.topic())
                        .setPartitions(List.of(new ReassignablePartition().setReplicas(replicas)));
        return controller.log.replication.alterPartitionReassignments(
                new AlterPartitionReassignmentsRequestData().setTopics(List.of(topic)));
    }

    /**
     * Commits a request's result, unless a workaround forbids it. {@code situations} are those of
     * the request below the minimum, in a move, and without a leader.
     */
    private boolean ask(Step step, List<Situation> situations, ControllerResult<?> result) {
        MetadataLog log = controller.log;
        var before = log.partition();
        if (controller.settings.keepsLastEligible() && endangers(before, log.after(result))) {
            return false;
        }
        var states =
                List.of(
                        before.hasLeader()
                                && before.isr.length < Math.min(minimum(), before.replicas.length),
                        isMoving(before),
                        !before.hasLeader());
        for (int i = 0; i < situations.size(); i++) {
            step.reach(situations.get(i), states.get(i));
        }
        log.commit(result);
        if (!result.records().isEmpty()) {
            step.feature("acts " + states + (before.elr.length > 0));
        }
        return true;
    }

    /** Whether a change leaves so few complete replicas that the run's power losses can hit all. */
    private boolean endangers(PartitionRegistration before, PartitionRegistration after) {
        var left = complete(after);
        return !left.containsAll(complete(before))
                && left.size() < controller.settings.minimum()
                && left.stream().allMatch(controller.settings::canLose);
    }

    /** The replicas that stay, and that the controller takes for complete. */
    static List<Integer> complete(PartitionRegistration it) {
        return IntStream.of(Replicas.copyWithout(it.replicas, it.removingReplicas))
                .filter(candidates(it)::contains)
                .boxed()
                .toList();
    }
}
