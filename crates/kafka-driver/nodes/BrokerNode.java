package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.call;
import static org.apache.kafka.controller.Reflection.each;
import static org.apache.kafka.controller.Reflection.get;
import static org.apache.kafka.controller.Reflection.inside;
import static org.apache.kafka.controller.Reflection.make;
import static org.apache.kafka.controller.Reflection.set;
import static org.apache.kafka.controller.Settings.PARTITION;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import kafka.cluster.Partition;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.metadata.MetadataRecordType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.server.DelayedActionQueue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.DirectoryEventHandler;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.purgatory.DelayedOperationPurgatory;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import scala.Function0;
import scala.Option;

/** Kafka's ReplicaManager and LogManager as a node. This class stands for BrokerServer and BrokerMetadataPublisher. */
final class BrokerNode implements Host.Node {
    static final Metrics METRICS = new Metrics();
    static final BrokerTopicStats STATS = new BrokerTopicStats(false);
    static final Function0<MetadataVersion> VERSION = MetadataVersion::latestProduction;
    static final Reflection.ByName VERSION_BY_NAME = name -> name.equals("metadataVersionSupplier") ? VERSION : null;
    /** After a tick, 500 ms have passed. After the other timer, replica.lag.time.max.ms has. */
    private static final String TICK = "tick", LAG = "replica-lag";

    final Settings settings;
    final LogDirectory directory;
    final ReplicaManager replicas;
    final Clock clock = new Clock();
    final List<Fetcher> fetchers = new ArrayList<>();
    private final ControllerLink link = new ControllerLink(this);
    final Function0<Object> epochSupplier = () -> link.epoch;
    private final Apis apis = new Apis(this);
    /** The current step. */
    Step step;
    /** Number of metadata records so far. */
    int applied;
    private MetadataImage image = MetadataImage.EMPTY;
    private int requests;
    private boolean mayHaveWritten = true;
    /** The log's end and its recovery point after the last step. */
    private long end = -1, flushed;

    BrokerNode(int id, Settings settings, Path scratch, Step start) throws Exception {
        this.settings = settings;
        directory = new LogDirectory(id, scratch, start.line);
        var failures = new LogDirFailureChannel(1);
        var cache = Release.metadataCache(id);
        var logs = Release.logManager(directory.config, cache, clock, failures);
        link.previousEpoch = logs.readBrokerEpochFromCleanShutdownFiles().orElse(-1);
        var alterer = make(Release.ALTER_PARTITION_MANAGER, VERSION_BY_NAME, link.channel, clock.scheduler, clock, id,
            epochSupplier, (Supplier<Long>) () -> link.epoch);
        Reflection.ByName purgatories = name -> !name.contains("Purgatory") ? null
            : Option.apply(new DelayedOperationPurgatory<>(name, clock.timer, id, 1000, false, true));
        replicas = make(ReplicaManager.class, purgatories, directory.config, METRICS, clock, clock.scheduler, logs,
            Release.QUOTAS,
            cache, DirectoryEventHandler.NOOP, new DelayedActionQueue(), failures, alterer, STATS, epochSupplier,
                new AtomicBoolean());
        set(replicas, "replicaFetcherManager", Release.fetcherManager(this));
    }

    String nextCorrelation() { return directory.incarnation + "." + ++requests; }

    @Override public void handle(Step next) throws Exception {
        step = next;
        // A message for a former process has no connection to arrive on.
        if (step.body.path("incarnation").asInt(directory.incarnation) != directory.incarnation) return;
        boolean wasCaughtUp = link.isCaughtUp();
        dispatch();
        replicas.tryCompleteActions();
        if (!wasCaughtUp && link.isCaughtUp() && !link.serves) link.contact(false);
        List.copyOf(fetchers).forEach(Fetcher::begin);
        saveFiles();
        if (link.mayStop) shutDown();
        else show();
    }

    private void dispatch() throws Exception {
        boolean isStart = step.name.equals("start");
        if (isStart || step.name.equals(TICK)) step.setTimer(TICK, 8);
        if (isStart || step.name.equals(LAG)) step.setTimer(LAG, 40);
        switch (step.name) {
            case "start" -> start();
            case TICK -> {
                mayHaveWritten |= clock.pass(500);
                link.tick();
                fetchers.forEach(Fetcher::tick);
            }
            case LAG -> mayHaveWritten |= clock.pass(directory.config.replicaLagTimeMaxMs() + 1);
            case "Metadata" -> receiveMetadata();
            case "BrokerRegistrationResponse", "BrokerHeartbeatResponse",
                "AlterPartitionResponse" -> link.receive(step);
            case "FetchResponse", "ListOffsetsResponse" -> {
                for (Fetcher it : List.copyOf(fetchers)) it.resume(step);
            }
            default -> {
                if (link.serves) serve();
                else if (step.name.equals("write")) step.effects.addObject()
                    .set("refuse_write", step.line.get("value"));
                else if (step.name.equals("read")) step.effects.addObject().set("refuse_read", step.line.get("read"));
            }
        }
    }

    private void serve() throws IOException {
        switch (step.name) {
            case "write" -> apis.produce(step);
            case "read" -> apis.consume(step);
            case "Fetch" -> apis.serveFollower(step);
            case "ListOffsets" -> apis.listOffsets(step);
            case "shut-down" -> {
                link.leaves = true;
                replicas.beginControlledShutdown();
                link.contact(false);
            }
            default -> throw new LinkageError(step.name + " is not simulated");
        }
    }

    /** A run begins with a working cluster, so the first process is registered already. */
    private void start() throws Exception {
        if (directory.incarnation > 1) {
            directory.saveSegments(step);
            link.contact(false);
            return;
        }
        var initial = MetadataLog.initial(settings);
        link.epoch = initial.cluster.registration(directory.config.nodeId()).epoch();
        link.serves = true;
        publish(initial.records.stream().map(ApiMessageAndVersion::message).toList());
        clock.pass(0);
    }

    private void receiveMetadata() throws Exception {
        if (link.epoch < 0 && settings.has("register-first")) return;
        var records = new ArrayList<ApiMessage>();
        int offset = step.body.get("first").asInt();
        for (JsonNode it : step.body.get("records")) {
            if (offset++ >= applied) records.add(Step.read(MetadataRecordType.fromId(it.get("type").shortValue())
                .newMetadataRecord(), it));
        }
        if (!records.isEmpty()) publish(records);
    }

    private void publish(List<ApiMessage> records) throws Exception {
        boolean isFirst = applied == 0;
        var delta = new MetadataDelta.Builder().setImage(image).build();
        records.forEach(delta::replay);
        applied += records.size();
        image = delta.apply(make(MetadataProvenance.class, applied - 1L, 1, true));
        call(replicas.metadataCache(), "setImage", image);
        if (isFirst) {
            replicas.logManager().startup(replicas.metadataCache().getAllTopics(), log -> false);
            // ReplicaManager.startup would also start a thread for failed directories.
            clock.later(0, directory.config.replicaLagTimeMaxMs() / 2, () -> call(replicas, "maybeShrinkIsr"));
        }
        if (delta.topicsDelta() != null && !keepsPendingIsr()) replicas.applyDelta(delta.topicsDelta(), image);
        if (isFirst) replicas.startHighWatermarkCheckPointThread();
        else if (delta.configsDelta() != null) {
            replicas.logManager().updateTopicConfig(PARTITION.topic(), image.configs()
                .configProperties(MetadataLog.TOPIC), false, false);
        }
        fetchers.forEach(it -> it.backsOff = false);
        mayHaveWritten = true;
    }

    private boolean keepsPendingIsr() {
        Partition partition = partition();
        return settings.has("keep-pending-isr") && partition != null && partition.partitionState().isInflight()
            && partition.getPartitionEpoch() == image.topics().getPartition(PARTITION.topicId(), 0).partitionEpoch;
    }

    /** Null until the first metadata has come. */
    private Partition partition() { return inside(replicas.onlinePartition(PARTITION.topicPartition())); }

    private void saveFiles() throws IOException {
        if (applied > 0) {
            var log = replicas.localLogOrException(PARTITION.topicPartition());
            if (log.logEndOffset() != end) directory.saveSegments(step);
            // Calls of fsync cannot be seen, only the recovery point. A truncation is taken to be durable.
            boolean hasFlushed = end >= 0 && log.recoveryPoint() > flushed && log.recoveryPoint() == log.logEndOffset();
            if (hasFlushed || log.logEndOffset() < end || log.logEndOffset() == 0 && end < 0) step.effect("sync");
            mayHaveWritten |= log.logEndOffset() != end;
            end = log.logEndOffset();
            flushed = log.recoveryPoint();
        }
        if (mayHaveWritten) directory.saveCheckpoints(step);
        mayHaveWritten = false;
    }

    private void shutDown() throws Exception {
        clock.pass(0);
        replicas.shutdown(true);
        replicas.logManager().shutdown(link.epoch);
        directory.saveSegments(step);
        step.effect("sync");
        directory.saveCheckpoints(step);
        step.effects.add("stop");
    }

    private void show() throws IOException {
        ObjectNode view = step.answer.putObject("view"), log = view.putObject("log");
        log.set("entries", directory.entries);
        if (!link.serves) view.put("summary", "starting");
        Partition partition = partition();
        if (partition == null) {
            log.put("epoch", 0).put("committed", directory.checkpointedHw());
            return;
        }
        log.put("epoch", partition.getLeaderEpoch()).put("committed", partition.localLogOrException().highWatermark());
        if (!link.serves || !partition.isLeader()) return;
        var state = partition.partitionState();
        TreeSet<Integer> isr = new TreeSet<>(each(state.isr())), joining = new TreeSet<>(each(state.maximalIsr()));
        joining.removeAll(isr);
        int minimum = Integer.parseInt(image.configs().configMapForResource(MetadataLog.TOPIC)
            .get(Settings.MIN_INSYNC));
        isr.forEach(log.put("leads", true).put("min_insync", Math.min(minimum, settings.brokers()))
            .putArray("isr")::add);
        String pending = !joining.isEmpty() ? ", adding " + joining : state.isInflight() ? ", shrinking" : "";
        view.put("summary", "ISR " + isr + pending + ", partition epoch " + partition.getPartitionEpoch());
    }

    @Override public void discard() throws IOException {
        if (!link.mayStop) {
            for (Object log : each(replicas.logManager().allLogs())) call(log, Release.CLOSE_LOG);
            for (Object lock : each(get(replicas.logManager(), "dirLocks"))) call(lock, "destroy");
        }
        directory.delete();
    }
}
