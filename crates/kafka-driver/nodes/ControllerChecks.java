package org.apache.kafka.controller;

import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

import java.util.Arrays;

/** Checks what Kafka promises about one step of its controller. */
record ControllerChecks(
        ControllerNode controller,
        Step step,
        PartitionRegistration before,
        PartitionRegistration after) {

    void run() {
        checkLeader();
        checkIsr();
        if (controller.settings.hasElr()) {
            checkEligible();
        }
        if (after.partitionEpoch != before.partitionEpoch) {
            checkAdditions();
            checkCompletion();
        }
    }

    private boolean isFenced(int id) {
        return controller.log.cluster.registration(id).fenced();
    }

    private boolean isActive(int id) {
        return !isFenced(id) && !controller.log.cluster.registration(id).inControlledShutdown();
    }

    /** Heartbeats can overtake each other here. Kafka then takes a stopping broker for running. */
    private boolean mayServe(int id) {
        long epoch = controller.log.cluster.registration(id).epoch();
        return isActive(id) || !isFenced(id) && controller.revived.contains(epoch);
    }

    private String stateOf(int id) {
        return "node-" + id + (isFenced(id) ? " is fenced" : " is shutting down");
    }

    private void checkLeader() {
        if (after.hasLeader()) {
            step.check(
                    "active-leader",
                    mayServe(after.leader),
                    () -> stateOf(after.leader) + ", but the controller has it as leader");
            return;
        }
        for (int id : after.isr.length > 0 ? after.isr : after.elr) {
            step.check(
                    "active-leader",
                    !isActive(id) || !Replicas.contains(after.replicas, id),
                    () -> "the partition has no leader, but node-" + id + " could lead");
        }
    }

    private void checkIsr() {
        for (int id : after.isr) {
            boolean joins = !Replicas.contains(before.isr, id);
            // Without ELR, the last member stays.
            boolean mayStay = !joins && after.isr.length == 1 && !controller.settings.hasElr();
            step.check(
                    "unfenced-isr",
                    mayServe(id) || mayStay,
                    () -> stateOf(id) + (joins ? ", and joins the ISR" : ", and stays in the ISR"));
        }
    }

    private void checkEligible() {
        ControllerNode.Restart restart = controller.restart;
        int unclean = restart != null && !restart.isClean() ? restart.id() : -1;
        if (unclean > 0 && !restart.isKeptByWorkaround()) {
            step.check(
                    "eligible-replicas",
                    !Replicas.contains(after.elr, unclean),
                    () -> "node-" + unclean + " has stopped uncleanly, but is eligible");
        }
        int replicas = Math.min(before.replicas.length, after.replicas.length);
        if (after.isr.length >= Math.min(controller.operator.minimum(), replicas)
                || step.name.equals("change-min-insync")
                || after.leaderRecoveryState == LeaderRecoveryState.RECOVERING
                        && after.leader != before.leader) {
            return;
        }
        for (int id : Operator.candidates(before)) {
            boolean isKept = Operator.candidates(after).contains(id);
            step.check(
                    "eligible-replicas",
                    isKept || id == unclean || !Replicas.contains(after.replicas, id),
                    () ->
                            "node-"
                                    + id
                                    + (restart != null && restart.id() == id
                                            ? " has stopped cleanly"
                                            : " has every committed record")
                                    + ", and the ISR is below the minimum, but it is not eligible");
        }
    }

    private void checkAdditions() {
        for (int id : after.replicas) {
            boolean isNew =
                    !Replicas.contains(before.replicas, id)
                            || Replicas.contains(before.addingReplicas, id);
            // A further reassignment takes the replicas of an unfinished one as given.
            boolean isReplaced = step.isAction() && Replicas.contains(before.replicas, id);
            if (isNew && !isReplaced && !Replicas.contains(after.addingReplicas, id)) {
                step.reach(Situation.ADDITION, true);
                step.check(
                        "reassignment-in-sync",
                        Replicas.contains(after.isr, id),
                        () ->
                                "the reassignment is complete, but the added node-"
                                        + id
                                        + " is not in the ISR");
            }
        }
    }

    private void checkCompletion() {
        if (Operator.isMoving(after)) {
            return;
        }
        var target = controller.operator.target;
        controller.operator.target = null;
        if (target != null) {
            step.check(
                    "operator-requests",
                    target.equals(Replicas.toList(after.replicas)),
                    () ->
                            "the reassignment to "
                                    + target
                                    + " ends with the replicas "
                                    + Arrays.toString(after.replicas));
        }
        if (after.replicas.length < before.replicas.length) {
            int[] former = Replicas.copyWithout(before.isr, before.addingReplicas);
            step.reach(Situation.REMOVAL, true);
            step.reach(
                    Situation.COMPLETION_BELOW_MINIMUM,
                    after.isr.length < controller.settings.minimum());
            step.check(
                    "reassignment-in-sync",
                    after.isr.length >= Math.min(former.length, after.replicas.length),
                    () ->
                            "the reassignment to "
                                    + Arrays.toString(after.replicas)
                                    + " cuts the ISR from "
                                    + Arrays.toString(former)
                                    + " to "
                                    + Arrays.toString(after.isr)
                                    + ", instead of waiting for the replicas that stay");
        }
    }
}
