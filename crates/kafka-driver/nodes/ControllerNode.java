package org.apache.kafka.controller;

import static org.apache.kafka.controller.Settings.PARTITION;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.DuplicateBrokerRegistrationException;
import org.apache.kafka.common.errors.StaleBrokerEpochException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;

/** The controller as a node: it takes requests, and sends each broker the metadata records that it lacks. */
final class ControllerNode implements Host.Node {
    private static final String SESSION = "session-";
    private static final int SESSION_TICKS = 20;

    Settings settings;
    MetadataLog log;
    private final ControllerView view = new ControllerView(this);
    /** For each broker: its latest process that has made contact, and the number of records that this has confirmed. */
    final int[] incarnation = new int[9], confirmed = new int[9];
    /** For each broker: the correlation of its latest AlterPartition request that has arrived. */
    private final int[][] latestRequest = new int[9][2];
    private boolean hasRaisedMinimum;
    /** Number of records after the last change of the minimum. */
    int configured;

    ControllerNode(Settings settings) {
        this.settings = settings;
        log = new MetadataLog(settings);
        Arrays.fill(incarnation, 1);
        Arrays.fill(confirmed, log.records.size());
    }

    @Override public void handle(Step step) throws IOException {
        int before = log.records.size();
        if (step.line.has("config")) settings = Settings.of(step.line);
        log.electsUnfenced = Release.IS_4_0 && settings.has("elect-unfenced");
        log.forgetsRemoved = settings.has("forget-removed");
        switch (step.name) {
            case "start" -> {
                if (!step.line.get("disk").isNull() || step.line.has("new_disk")) {
                    step.answer.put("error", "--faults: Kafka's controller stands for a quorum, and cannot restart");
                }
                step.effect("save").put("disk", true);
                step.effect("sync");
                settings.ids().forEach(id -> step.setTimer(SESSION + id, SESSION_TICKS));
            }
            case "BrokerRegistration" -> register(step);
            case "BrokerHeartbeat" -> heartbeat(step);
            case "AlterPartition" -> alterPartition(step);
            case "elect-preferred" -> log.commit(log.replication.maybeBalancePartitionLeaders());
            case "reassign" -> {
                var replicas = new ArrayList<>(settings.ids());
                Collections.rotate(replicas, 1 - step.line.get("peer").asInt());
                reassign(replicas);
            }
            case "reassign-without" -> {
                var others = settings.ids().stream().filter(id -> id != step.line.get("peer").asInt()).toList();
                if (others.size() >= settings.minimum()) reassign(others);
            }
            case "change-min-insync" -> changeMinimum();
            case "fail-over" -> {
                log = new MetadataLog(log.records);
                settings.ids().forEach(id -> step.setTimer(SESSION + id, SESSION_TICKS));
                step.reach(Situation.FAILOVER, true);
            }
            default -> {
                log.expire(Integer.parseInt(step.name.substring(SESSION.length())));
                while (log.commit(log.replication.maybeFenceOneStaleBroker())) continue;
            }
        }
        String summary = view.show(step);
        for (int id : settings.ids()) {
            boolean hasAsked = step.body.path("incarnation").asInt() == incarnation[id] && step.from() == id;
            if (log.records.size() > (hasAsked ? confirmed[id] : before)) sendMetadata(step, id, summary);
        }
    }

    int minimum() { return settings.minimum() + (hasRaisedMinimum ? 1 : 0); }

    /** Kafka clears the eligible replicas at any change of the minimum. */
    private void changeMinimum() {
        if (settings.fixesMinimum() || settings.has("wait-for-leader") && !log.partition().hasLeader()) return;
        if (settings.keepsIntactEligible() && log.partition().isr.length < settings.minimum()) return;
        hasRaisedMinimum = !hasRaisedMinimum;
        log.configure(Settings.MIN_INSYNC, "" + minimum());
        configured = log.records.size();
    }

    private void register(Step step) {
        int id = step.from(), process = step.body.get("incarnation").asInt();
        if (process < incarnation[id] && settings.has("ordered-registration")) return;
        if (process > incarnation[id]) {
            incarnation[id] = process;
            confirmed[id] = 0;
        }
        // By the time of a retry, the former process's session is over, although it may not be fenced yet.
        long registered = log.registered(id);
        if (step.body.get("retry").asBoolean() && registered < process) log.expire(id);
        boolean isIntact = settings.keepsIntactEligible() && step.body.get("lostIn").asInt() <= registered;
        long previous = isIntact ? log.cluster.registration(id).epoch() : step.body.get("previous").asLong();
        try {
            long epoch = log.register(id, process, previous);
            step.send(id, "BrokerRegistrationResponse", "broker epoch " + epoch, "" + process)
                .put("incarnation", process).put("epoch", epoch);
        } catch (DuplicateBrokerRegistrationException refused) {
            // The broker tries again.
        }
    }

    private void heartbeat(Step step) {
        JsonNode body = step.body;
        int id = step.from(), process = body.get("incarnation").asInt(), offset = body.get("offset").asInt();
        if (process == incarnation[id]) confirmed[id] = Math.max(confirmed[id], offset + 1);
        try {
            var reply = log.heartbeat(new BrokerHeartbeatRequestData().setBrokerId(id).setBrokerEpoch(body.get("epoch")
                .asLong())
                .setCurrentMetadataOffset(offset).setWantFence(!body.get("ready").asBoolean())
                    .setWantShutDown(body.get("leaves").asBoolean()));
            step.setTimer(SESSION + id, SESSION_TICKS);
            // Other responses have no effect on a broker.
            if (reply.shouldShutDown() ? body.get("leaves").asBoolean() : !reply.isFenced() && !body.get("serves")
                    .asBoolean()) {
                step.send(id, "BrokerHeartbeatResponse", reply.shouldShutDown() ? "shut down" : "unfenced", ""
                    + process)
                    .put("incarnation", process).put("stop", reply.shouldShutDown());
            }
        } catch (StaleBrokerEpochException refused) {
            // The broker tries again.
        }
    }

    private void alterPartition(Step step) throws IOException {
        int[] number = Arrays.stream(step.correlation().split("\\.")).mapToInt(Integer::parseInt).toArray();
        if (Arrays.compare(number, latestRequest[step.from()]) > 0) latestRequest[step.from()] = number;
        else if (settings.has("ordered-isr-requests")) return;
        try {
            var request = Step.read(new AlterPartitionRequestData(), step.body);
            var data = log.commit(log.replication.alterPartition(MetadataLog.context(step.version()), request));
            var it = data.topics().get(0).partitions().get(0);
            String accepted = "ISR " + it.isr() + ", partition epoch " + it.partitionEpoch();
            step.respond(step, it.errorCode() == 0 ? accepted : Errors.forCode(it.errorCode()).name(), data)
                .put("error", it.errorCode()).put("configured", configured);
            step.reach(Situation.REFUSED_ISR, it.errorCode() != 0);
            step.feature("error " + it.errorCode());
        } catch (ApiException refused) {
            Errors error = Errors.forException(refused);
            step.respond(step, error.name(), new AlterPartitionResponseData().setErrorCode(error.code()))
                .put("error", error.code());
        }
    }

    private void reassign(List<Integer> replicas) {
        var partition = new AlterPartitionReassignmentsRequestData.ReassignablePartition().setReplicas(replicas);
        var topic = new AlterPartitionReassignmentsRequestData.ReassignableTopic().setName(PARTITION.topic())
            .setPartitions(List.of(partition));
        log.commit(log.replication.alterPartitionReassignments(new AlterPartitionReassignmentsRequestData()
            .setTopics(List.of(topic))));
    }

    private void sendMetadata(Step step, int id, String summary) {
        ArrayNode records = step.send(id, "Metadata", summary, incarnation[id] + "@" + confirmed[id] + "-"
            + log.records.size())
            .put("incarnation", incarnation[id]).put("first", confirmed[id]).putArray("records");
        step.showAs("to partition epoch " + log.partition().partitionEpoch
            + (configured > confirmed[id] ? ", minimum " + minimum() : ""));
        for (var record : log.records.subList(confirmed[id], log.records.size())) {
            Step.write(record.message(), record.version(), records.addObject().put("type", record.message().apiKey()));
        }
    }
}
