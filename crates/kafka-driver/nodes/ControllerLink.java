package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.proxy;

import java.io.IOException;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AlterPartitionResponse;
import org.apache.kafka.server.common.ControllerRequestCompletionHandler;
import org.apache.kafka.server.common.NodeToControllerChannelManager;

/** A broker's requests to the controller. It stands for BrokerLifecycleManager, which has its own thread. */
final class ControllerLink {
    long epoch = -1, previousEpoch = -1;
    /** What {@code previousEpoch} should be, by our own notes. */
    long stoppedIn = -1;
    boolean serves, leaves, mayStop, leadsOthers;
    private final BrokerNode broker;
    /** The AlterPartition request in flight. */
    private AbstractRequest alter;
    private ControllerRequestCompletionHandler onAltered;
    private String awaited;
    private int age;
    private boolean lacksEpoch, hasFailed;

    final NodeToControllerChannelManager channel = proxy(NodeToControllerChannelManager.class, it -> {
        alter = ((AbstractRequest.Builder<?>) it[0]).build();
        onAltered = (ControllerRequestCompletionHandler) it[1];
        sendAlter(hasFailed ? ", again after an error" : "");
    });

    ControllerLink(BrokerNode broker) { this.broker = broker; }

    /** Whether the broker has seen the record of its own registration. */
    boolean isCaughtUp() { return epoch >= 0 && broker.applied > epoch; }

    /** The request in flight, as a part of coverage features. */
    String pending() { return alter == null ? "" : lacksEpoch ? " asking without an epoch" : " asking"; }

    void tick() {
        contact(true);
        if (alter != null && ++age > 1) sendAlter(", again after a timeout");
    }

    void contact(boolean isRetry) {
        int incarnation = broker.directory.incarnation, offset = broker.applied - 1;
        if (epoch < 0) {
            String summary = (previousEpoch < 0 ? "after an unclean stop" : "after a clean stop")
                + (isRetry ? ", again" : "");
            broker.step.send(Step.CONTROLLER, "BrokerRegistration", summary, "" + incarnation)
                .put("incarnation", incarnation).put("previous", previousEpoch).put("retry", isRetry)
                .put("lostIn", broker.disk.lostIn).put("stoppedIn", stoppedIn);
        } else {
            String summary = leaves ? "shutting down" : serves ? "running" : isCaughtUp() ? "ready" : "starting";
            var body = broker.step.send(Step.CONTROLLER, "BrokerHeartbeat", summary, incarnation + "@" + offset)
                .put("incarnation", incarnation)
                .put("epoch", epoch).put("offset", offset).put("ready", isCaughtUp()).put("serves", serves)
                    .put("leaves", leaves);
            if (leadsOthers) body.put("leadsOthers", true);
            broker.step.sentWith(new Epochs().broker(broker.id(), epoch));
        }
    }

    void receive(Step step) throws IOException {
        if (step.name.equals("BrokerRegistrationResponse")) {
            // A broker that has forgotten the deletion of its whole log would truncate it, and so not be complete.
            if (broker.applied == 0 && step.body.get("kept").asBoolean() && broker.settings.keepsLastEligible()) {
                broker.directory.restoreLogStart(broker.disk.entries.deleted.size());
                broker.disk.mayHaveNewCheckpoints = true;
            }
            if (epoch < 0) epoch = step.body.get("epoch").asLong();
        } else if (step.name.equals("BrokerHeartbeatResponse")) {
            mayStop = step.body.get("stop").asBoolean();
            serves = true;
        } else if (alter != null && step.correlation().equals(awaited)) {
            if (broker.settings.has("minimum-before-isr") && broker.applied < step.body.path("configured").asInt()) {
                return;
            }
            alter = null;
            hasFailed = step.body.get("error").asInt() == Errors.UNKNOWN_SERVER_ERROR.code();
            onAltered.onComplete(step.asResponse(new AlterPartitionResponse(Step.read(new AlterPartitionResponseData(),
                step.body))));
        }
    }

    private void sendAlter(String remark) {
        awaited = broker.nextCorrelation();
        age = 0;
        broker.step.reach(Situation.FAILED_ISR_CHANGE, hasFailed);
        var it = ((AlterPartitionRequestData) alter.data()).topics().get(0).partitions().get(0);
        var isr = it.newIsrWithEpochs().stream().map(member -> member.brokerId()).toList();
        String summary = "ISR " + isr + ", partition epoch " + it.partitionEpoch();
        broker.step.send(Step.CONTROLLER, "AlterPartition", summary, awaited, alter.data(), alter.version());
        var epochs = it.newIsrWithEpochs().stream().map(member -> member.brokerEpoch()).toList();
        broker.step.showAs(summary + ", broker epochs " + epochs + remark);
        broker.step.sentIn(it.leaderEpoch());
        broker.step.sentWith(Epochs.of((AlterPartitionRequestData) alter.data()));
        lacksEpoch = epochs.contains(-1L);
    }
}
