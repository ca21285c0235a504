package org.apache.kafka.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.DuplicateBrokerRegistrationException;
import org.apache.kafka.common.errors.StaleBrokerEpochException;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.metadata.BrokerRegistrationChangeRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.protocol.Errors;

/** The controller as a node: it takes requests, and sends each broker the metadata records that it lacks. */
final class ControllerNode implements Host.Node {
    private static final String SESSION = "session-";
    private static final int SESSION_TICKS = 20;

    /** The registration of a new process, with the truth about the end of its former one. */
    record Restart(int id, boolean isClean, boolean isKeptByWorkaround) {}

    Settings settings;
    MetadataLog log;
    /** That of the current step, or null. */
    Restart restart;
    final Operator operator = new Operator(this);
    private final ControllerView view = new ControllerView(this);
    /** For each broker: its latest process that has made contact, and the number of records that this has confirmed. */
    final int[] incarnation = new int[9], confirmed = new int[9];
    /** For each broker: its latest process that a workaround has kept eligible. */
    private final int[] kept = new int[9];
    /** The broker epochs of the processes whose wish to stop has been followed by an earlier heartbeat. */
    final Set<Long> revived = new HashSet<>();
    /** For each broker: the correlation of its latest AlterPartition request that has arrived. */
    private final int[][] latestRequest = new int[9][2];
    /** Number of records after the last change of the minimum. */
    int configured;
    /** Whether the next AlterPartition request fails, without an effect. */
    private boolean failsNext;

    ControllerNode(Settings settings) {
        this.settings = settings;
        log = new MetadataLog(settings);
        Arrays.fill(incarnation, 1);
        Arrays.fill(confirmed, log.records.size());
    }

    @Override public void handle(Step step) throws IOException {
        int before = log.records.size();
        var former = log.partition();
        restart = null;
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
            case "fail-over" -> {
                log = new MetadataLog(log.records);
                settings.ids().forEach(id -> step.setTimer(SESSION + id, SESSION_TICKS));
                step.reach(Situation.FAILOVER, true);
                step.check("operator-requests", log.partition().equals(former), () -> "a failover changes the partition");
            }
            case "fail-isr-change" -> failsNext = true;
            default -> {
                if (step.isAction()) operator.act(step);
                else fence(Integer.parseInt(step.name.substring(SESSION.length())));
            }
        }
        if (log.records.size() > before) new ControllerChecks(this, step, former, log.partition()).run();
        String summary = view.show(step, former);
        for (int id : settings.ids()) {
            boolean hasAsked = step.body.path("incarnation").asInt() == incarnation[id] && step.from() == id;
            if (log.records.size() > (hasAsked ? confirmed[id] : before)) sendMetadata(step, id, summary);
        }
    }

    private void fence(int id) {
        log.expire(id);
        while (log.commit(log.replication.maybeFenceOneStaleBroker())) continue;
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
        long former = log.cluster.registration(id).epoch();
        boolean isClean = step.body.get("stoppedIn").asLong() == former;
        boolean isKept = !isClean && step.body.get("lostIn").asInt() <= registered && isNeeded(id);
        try {
            long epoch = log.register(id, process, isKept ? former : step.body.get("previous").asLong());
            if (registered != process) restart = new Restart(id, isClean, isKept);
            if (registered != process && isKept) kept[id] = process;
            step.send(id, "BrokerRegistrationResponse", "broker epoch " + epoch, "" + process)
                .put("incarnation", process).put("epoch", epoch).put("kept", kept[id] == process);
        } catch (DuplicateBrokerRegistrationException refused) {
            // The broker tries again.
        }
    }

    /** Whether a workaround takes the crash of this broker for a clean stop, if it has lost nothing. */
    private boolean isNeeded(int id) {
        return settings.keepsIntactEligible() || settings.keepsLastEligible()
            && Operator.complete(log.partition()).stream().allMatch(other -> other == id || settings.canLose(other));
    }

    private void heartbeat(Step step) {
        JsonNode body = step.body;
        int id = step.from(), process = body.get("incarnation").asInt(), offset = body.get("offset").asInt();
        if (process == incarnation[id]) confirmed[id] = Math.max(confirmed[id], offset + 1);
        if (log.cluster.registration(id).inControlledShutdown() && !body.get("leaves").asBoolean()) {
            revived.add(body.get("epoch").asLong());
        }
        log.leadsOthers = body.has("leadsOthers");
        try {
            var reply = log.heartbeat(new BrokerHeartbeatRequestData().setBrokerId(id).setBrokerEpoch(body.get("epoch")
                .asLong())
                .setCurrentMetadataOffset(offset).setWantFence(!body.get("ready").asBoolean())
                    .setWantShutDown(body.get("leaves").asBoolean()));
            step.setTimer(SESSION + id, SESSION_TICKS);
            if (body.get("leaves").asBoolean()) {
                step.check("operator-requests", !log.cluster.isActive(id),
                    () -> "node-" + id + " asks to shut down, but stays active");
            }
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
            if (failsNext) {
                failsNext = false;
                throw Errors.UNKNOWN_SERVER_ERROR.exception();
            }
            var request = Step.read(new AlterPartitionRequestData(), step.body);
            var data = log.commit(log.replication.alterPartition(MetadataLog.context(step.version()), request));
            var it = data.topics().get(0).partitions().get(0);
            String accepted = "ISR " + it.isr() + ", partition epoch " + it.partitionEpoch();
            step.respond(step, it.errorCode() == 0 ? accepted : Errors.forCode(it.errorCode()).name(), data)
                .put("error", it.errorCode()).put("configured", configured);
            if (it.errorCode() == 0) step.sentWith(new Epochs().partition(it.partitionEpoch()));
            step.reach(Situation.REFUSED_ISR, it.errorCode() != 0);
            var proposed = request.topics().get(0).partitions().get(0).newIsrWithEpochs();
            step.reach(Situation.STOPPING_PROPOSED, it.errorCode() == Errors.INELIGIBLE_REPLICA.code()
                && proposed.stream().anyMatch(member -> log.cluster.inControlledShutdown(member.brokerId())));
            step.feature("error " + it.errorCode());
        } catch (ApiException refused) {
            Errors error = Errors.forException(refused);
            step.respond(step, error.name(), new AlterPartitionResponseData().setErrorCode(error.code()))
                .put("error", error.code());
        }
    }

    private void sendMetadata(Step step, int id, String summary) {
        ArrayNode records = step.send(id, "Metadata", summary, incarnation[id] + "@" + confirmed[id] + "-"
            + log.records.size())
            .put("incarnation", incarnation[id]).put("first", confirmed[id]).putArray("records");
        var it = log.partition();
        step.showAs((it.hasLeader() ? "leader " + it.leader : "no leader") + ", ISR " + Arrays.toString(it.isr)
            + ", partition epoch " + it.partitionEpoch
            + (configured > confirmed[id] ? ", minimum " + operator.minimum() : ""));
        var batch = log.records.subList(confirmed[id], log.records.size());
        // News of a broker counts in any partition epoch.
        if (batch.stream().noneMatch(one -> one.message() instanceof RegisterBrokerRecord
                || one.message() instanceof BrokerRegistrationChangeRecord)) {
            step.sentWith(new Epochs().partition(it.partitionEpoch));
        }
        for (var record : batch) {
            Step.write(record.message(), record.version(), records.addObject().put("type", record.message().apiKey()));
        }
    }
}
