package org.apache.kafka.controller;

import static org.apache.kafka.controller.Settings.PARTITION;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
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

    private final Settings settings;
    private final MetadataLog log;
    /** For each broker: its latest process that has made contact, and the number of records that this has confirmed. */
    private final int[] incarnation = new int[9], confirmed = new int[9];
    /** For each broker: the correlation of its latest AlterPartition request that has arrived. */
    private final int[][] latestRequest = new int[9][2];
    private boolean hasRaisedMinimum;

    ControllerNode(Settings settings) {
        this.settings = settings;
        log = new MetadataLog(settings);
        Arrays.fill(incarnation, 1);
        Arrays.fill(confirmed, log.records.size());
    }

    @Override public void handle(Step step) throws IOException {
        int before = log.records.size();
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
            case "reassign" -> prefer(step.line.get("peer").asInt());
            case "change-min-insync" -> {
                if (settings.has("wait-for-leader") && !log.partition().hasLeader()) break;
                hasRaisedMinimum = !hasRaisedMinimum;
                int minimum = Integer.parseInt(settings.values().get(Settings.MIN_INSYNC));
                log.configure(Settings.MIN_INSYNC, "" + (minimum + (hasRaisedMinimum ? 1 : 0)));
            }
            default -> {
                log.expire(Integer.parseInt(step.name.substring(SESSION.length())));
                while (log.commit(log.replication.maybeFenceOneStaleBroker())) continue;
            }
        }
        String summary = show(step);
        for (int id : settings.ids()) {
            boolean hasAsked = step.body.path("incarnation").asInt() == incarnation[id] && step.from() == id;
            if (log.records.size() > (hasAsked ? confirmed[id] : before)) sendMetadata(step, id, summary);
        }
    }

    private void register(Step step) {
        int id = step.from(), process = step.body.get("incarnation").asInt();
        if (process < incarnation[id] && settings.has("ordered-registration")) return;
        if (process > incarnation[id]) {
            incarnation[id] = process;
            confirmed[id] = 0;
        }
        // By the time of a retry, the former process's session is over, although it may not be fenced yet.
        long registered = log.cluster.registration(id).incarnationId().getLeastSignificantBits();
        if (step.body.get("retry").asBoolean() && registered < process) log.expire(id);
        try {
            long epoch = log.register(id, process, step.body.get("previous").asLong());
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
            step.respond(step, it.errorCode() == 0 ? accepted : Errors.forCode(it.errorCode()).name(), data);
        } catch (ApiException refused) {
            Errors error = Errors.forException(refused);
            step.respond(step, error.name(), new AlterPartitionResponseData().setErrorCode(error.code()));
        }
    }

    /** Reassigns the partition to the same brokers, with this one first. */
    private void prefer(int id) {
        var replicas = new ArrayList<>(settings.ids());
        Collections.rotate(replicas, 1 - id);
        var partition = new AlterPartitionReassignmentsRequestData.ReassignablePartition().setReplicas(replicas);
        var topic = new AlterPartitionReassignmentsRequestData.ReassignableTopic().setName(PARTITION.topic())
            .setPartitions(List.of(partition));
        log.commit(log.replication.alterPartitionReassignments(new AlterPartitionReassignmentsRequestData()
            .setTopics(List.of(topic))));
    }

    private String show(Step step) {
        var it = log.partition();
        var fenced = settings.ids().stream().filter(id -> log.cluster.registration(id).fenced()).toList();
        if (fenced.contains(it.leader)) step.answer.put("failed", "the controller has elected a fenced broker");
        String summary = (it.hasLeader() ? "leader " + it.leader : "no leader") + " in epoch " + it.leaderEpoch
            + ", ISR " + Arrays.toString(it.isr) + ", partition epoch " + it.partitionEpoch
            + (it.elr.length > 0 ? ", ELR " + Arrays.toString(it.elr) : "") + (fenced.isEmpty() ? "" : ", fenced "
                + fenced);
        ArrayNode electable = step.answer.putObject("view").put("summary", summary).putArray("electable");
        IntStream.concat(IntStream.of(it.isr), IntStream.of(it.elr)).forEach(electable::add);
        return summary;
    }

    private void sendMetadata(Step step, int id, String summary) {
        ArrayNode records = step.send(id, "Metadata", summary, incarnation[id] + "@" + confirmed[id] + "-"
            + log.records.size())
            .put("incarnation", incarnation[id]).put("first", confirmed[id]).putArray("records");
        for (var record : log.records.subList(confirmed[id], log.records.size())) {
            Step.write(record.message(), record.version(), records.addObject().put("type", record.message().apiKey()));
        }
    }
}
