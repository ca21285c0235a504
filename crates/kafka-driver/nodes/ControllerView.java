package org.apache.kafka.controller;

import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

import java.util.Arrays;
import java.util.List;

/** Shows the controller to the invariants, the pictures and the search. */
final class ControllerView {
    private final ControllerNode controller;
    private List<Integer> electable = List.of();
    private String election = "";

    ControllerView(ControllerNode controller) {
        this.controller = controller;
    }

    /** Returns the text by which saved findings name metadata, so it must not change. */
    String show(Step step, PartitionRegistration before) {
        MetadataLog log = controller.log;
        PartitionRegistration it = log.partition();
        var ids = controller.settings.ids();
        var fenced = ids.stream().filter(id -> log.cluster.registration(id).fenced()).toList();
        var refused =
                ids.stream().filter(id -> controller.incarnation[id] > log.registered(id)).toList();
        if (it.partitionEpoch != before.partitionEpoch) {
            noteChange(step, before, it);
        }
        String text =
                (it.hasLeader() ? "leader " + it.leader : "no leader")
                        + " in epoch "
                        + it.leaderEpoch
                        + ", ISR "
                        + Arrays.toString(it.isr)
                        + ", partition epoch "
                        + it.partitionEpoch
                        + listed("ELR", Replicas.toList(it.elr))
                        + listed("fenced", fenced);
        String summary =
                text
                        + ", minimum "
                        + controller.operator.minimum()
                        + election
                        + listed("last known leader", Replicas.toList(it.lastKnownElr))
                        + listed(
                                "replicas",
                                it.replicas.length < ids.size()
                                        ? Replicas.toList(it.replicas)
                                        : List.of())
                        + listed("adding", Replicas.toList(it.addingReplicas))
                        + listed("removing", Replicas.toList(it.removingReplicas))
                        + listed("registration refused", refused);
        // A process cannot lead before it is registered, and its registration takes the broker out
        // again.
        electable =
                Operator.candidates(it).stream()
                        .filter(id -> Replicas.contains(it.replicas, id))
                        .filter(id -> electable.contains(id) || !refused.contains(id))
                        .toList();
        var view = step.answer.putObject("view").put("summary", summary);
        electable.forEach(view.putArray("electable")::add);
        Epochs.name(view, it.leaderEpoch, it.leader, Replicas.toList(it.isr));
        var epochs = new Epochs().partition(it.partitionEpoch);
        ids.forEach(id -> epochs.broker(id, log.cluster.registration(id).epoch()));
        epochs.addTo(view);
        return text;
    }

    private void noteChange(Step step, PartitionRegistration before, PartitionRegistration it) {
        if (it.leader != before.leader) {
            boolean isEligible = Replicas.contains(before.elr, it.leader);
            boolean isUnclean =
                    it.hasLeader() && it.leaderRecoveryState == LeaderRecoveryState.RECOVERING;
            election =
                    isUnclean ? ", elected uncleanly" : isEligible ? ", elected from the ELR" : "";
            step.reach(Situation.ELIGIBLE_LEADER, isEligible);
        }
        boolean isLeaderBehind =
                it.hasLeader() && controller.confirmed[it.leader] < controller.configured;
        step.feature(
                List.of(
                                it.isr.length,
                                it.elr.length > 0,
                                it.leaderEpoch > before.leaderEpoch,
                                isLeaderBehind)
                        .toString());
    }

    private static String listed(String label, List<Integer> brokers) {
        return brokers.isEmpty() ? "" : ", " + label + " " + brokers;
    }
}
