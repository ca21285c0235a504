package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.call;
import static org.apache.kafka.controller.Reflection.each;
import static org.apache.kafka.controller.Reflection.get;
import static org.apache.kafka.controller.Reflection.inside;
import static org.apache.kafka.controller.Reflection.invoke;
import static org.apache.kafka.controller.Reflection.make;
import static org.apache.kafka.controller.Reflection.set;
import static org.apache.kafka.controller.Settings.PARTITION;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.SynchronousQueue;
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
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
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
    /** A purgatory has 512 maps. So all brokers share one for the requests that never come. */
    private static final Set<String> USED_PURGATORIES =
        Set.of("delayedProducePurgatoryParam", "delayedFetchPurgatoryParam");
    private static final Option<?> IDLE_PURGATORY =
        Option.apply(new DelayedOperationPurgatory<>("", new Clock().timer, 0, 1000, false, true));
    /** After a tick, 500 ms have passed. After the other timer, replica.lag.time.max.ms has. */
    static final String TICK = "tick", LAG = "replica-lag";

    Settings settings;
    final LogDirectory directory;
    final ReplicaManager replicas;
    final Clock clock = new Clock();
    final List<Fetcher> fetchers = new ArrayList<>();
    final ControllerLink link = new ControllerLink(this);
    final Function0<Object> epochSupplier = () -> link.epoch;
    final Apis apis = new Apis(this);
    final Disk disk = new Disk(this);
    final Producer producer = new Producer(this);
    private final Reader reader = new Reader(this);
    private final BrokerChecks checks = new BrokerChecks(this);
    private final BrokerView view = new BrokerView(this);
    /** Checks that need the log as it is after the step. */
    final List<Runnable> afterSaving = new ArrayList<>();
    /** The current step. */
    Step step;
    /** Number of metadata records so far. */
    int applied;
    MetadataImage image = MetadataImage.EMPTY;
    private int requests;

    BrokerNode(int id, Settings settings, Path scratch, Step start) throws Exception {
        this.settings = settings;
        directory = new LogDirectory(id, scratch, start.line);
        var failures = new LogDirFailureChannel(1) {
            /** Kafka's thread would end the JVM. The error that it logs is a violation already. */
            @Override public String takeNextOfflineLogDir() throws InterruptedException {
                return new SynchronousQueue<String>().take();
            }
        };
        var cache = Release.metadataCache(id);
        var logs = Release.logManager(directory.config, cache, clock, failures);
        link.previousEpoch = Reflection.<OptionalLong>call(logs, "readBrokerEpochFromCleanShutdownFiles").orElse(-1);
        var alterer = make(Release.ALTER_PARTITION_MANAGER, VERSION_BY_NAME, link.channel, clock.scheduler, clock, id,
            epochSupplier, (Supplier<Long>) () -> link.epoch);
        Reflection.ByName purgatories = name -> !name.contains("Purgatory") ? null
            : !USED_PURGATORIES.contains(name) ? IDLE_PURGATORY
            : Option.apply(new DelayedOperationPurgatory<>(name, clock.timer, id, 1000, false, true));
        replicas = make(ReplicaManager.class, purgatories, directory.config, METRICS, clock, clock.scheduler, logs,
            Release.QUOTAS,
            cache, DirectoryEventHandler.NOOP, new DelayedActionQueue(), failures, alterer, STATS, epochSupplier,
                new AtomicBoolean());
        set(replicas, "replicaFetcherManager", Fetcher.manager(this));
    }

    int id() { return directory.config.nodeId(); }

    String nextCorrelation() { return directory.incarnation + "." + ++requests; }

    @Override public void handle(Step next) throws Exception {
        step = next;
        if (step.line.has("config")) settings = Settings.of(step.line);
        // A message for a former process has no connection to arrive on.
        if (step.body.path("incarnation").asInt(directory.incarnation) != directory.incarnation) return;
        boolean wasCaughtUp = link.isCaughtUp();
        dispatch();
        if (!wasCaughtUp && link.isCaughtUp() && !link.serves) link.contact(false);
        List.copyOf(fetchers).forEach(Fetcher::begin);
        if (settings.has("flush-epochs")) disk.mayHaveNewCheckpoints |= clock.runAtOnce("leader-epoch-cache-flush");
        if (applied > 0 && !disk.isRemoved && !isAssigned()) {
            // To the invariants, only a node that stops may give up its records.
            disk.isRemoved = true;
            link.mayStop = true;
        }
        disk.afterStep();
        afterSaving.forEach(Runnable::run);
        afterSaving.clear();
        if (!step.name.equals("start")) checks.afterStep();
        apis.afterStep();
        producer.afterStep();
        reader.afterStep();
        if (link.mayStop) shutDown();
        else view.show();
    }

    private void dispatch() throws Exception {
        boolean isStart = step.name.equals("start");
        if (isStart || step.name.equals(TICK)) step.setTimer(TICK, 8);
        if (isStart || step.name.equals(LAG)) step.setTimer(LAG, 40);
        switch (step.name) {
            case "start" -> start();
            case TICK -> {
                // Under load, time passes evenly: one jump would expel any follower that is a record behind.
                disk.mayHaveNewCheckpoints |= clock.pass(settings.hasLoad() ? lag() / 5 : 500);
                link.tick();
                fetchers.forEach(Fetcher::tick);
            }
            case LAG -> disk.mayHaveNewCheckpoints |= clock.pass(settings.hasLoad() ? 0 : lag() + 1);
            case Reader.TOLD -> reader.receive(step);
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

    private long lag() { return directory.config.replicaLagTimeMaxMs(); }

    private void serve() throws IOException {
        switch (step.name) {
            case "write" -> producer.write(step);
            case Producer.RETRY -> producer.retry();
            case "read" -> reader.read(step);
            case "delete-records" -> {
                if (leads()) apis.deleteRecords(-1);
            }
            case "delete-one-record" -> {
                if (leads()) apis.deleteRecords(partition().logStartOffset() + 1);
            }
            case "delete-all-records" -> {
                if (leads()) apis.deleteRecords(partition().localLogOrException().logEndOffset());
            }
            case "roll" -> roll();
            case "Fetch" -> apis.serveFollower(step);
            case "ListOffsets" -> apis.listOffsets(step);
            case "shut-down", "shut-down-busy" -> {
                if (!link.leaves) link.leadsOthers = step.name.equals("shut-down-busy");
                // Kafka also stops cleanly if the controller has not consented in time.
                link.mayStop = link.leaves && !settings.isPlain();
                link.leaves = true;
                replicas.beginControlledShutdown();
                link.contact(false);
            }
            default -> throw new LinkageError(step.name + " is not simulated");
        }
        // KafkaApis does this after each request, and nothing does it at other times.
        replicas.tryCompleteActions();
    }

    /** Retention deletes the earlier segments, and the active one rolls. */
    private void roll() throws IOException {
        if (partition() == null) return;
        var log = partition().localLogOrException();
        log.deleteOldSegments();
        if (log.activeSegment().size() > 0) invoke(log, "roll");
        step.check("operator-requests", log.activeSegment().baseOffset() == log.logEndOffset(),
            () -> "after a roll, the active segment of node-" + id() + " does not begin at the log's end");
        clock.pass(0);
    }

    /** A run begins with a working cluster, so the first process is registered already. */
    private void start() throws Exception {
        if (directory.incarnation > 1) {
            disk.restart();
            link.stoppedIn = disk.stoppedIn;
            link.contact(false);
            return;
        }
        var initial = MetadataLog.initial(settings);
        link.epoch = initial.cluster.registration(directory.config.nodeId()).epoch();
        link.serves = true;
        publish(initial.records.stream().map(ApiMessageAndVersion::message).toList());
        disk.isRemoved = !isAssigned();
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
        boolean hadNoLog = partition() == null;
        if (!records.isEmpty()) publish(records);
        // A task writes the topic id of a new log.
        if (hadNoLog) clock.pass(0);
    }

    private void publish(List<ApiMessage> records) throws Exception {
        boolean isFirst = applied == 0;
        int[] former = leads() ? assignment().replicas : null;
        var delta = new MetadataDelta.Builder().setImage(image).build();
        records.forEach(delta::replay);
        applied += records.size();
        image = delta.apply(make(MetadataProvenance.class, applied - 1L, 1, true));
        call(replicas.metadataCache(), "setImage", image);
        if (isFirst) {
            Release.loadLogs(replicas, image);
            disk.stoppedIn = -1;
            replicas.startup();
            // That has started a thread for failed directories.
            call(get(replicas, "logDirFailureHandler"), "initiateShutdown");
        }
        boolean hasNewConfig = !isFirst && delta.configsDelta() != null;
        if (hasNewConfig && settings.has("minimum-before-isr")) configure();
        if (former != null && partition().localLogOrException().highWatermark() < disk.entries.end) {
            step.reach(Situation.MINIMUM_WITH_UNCOMMITTED, hasNewConfig);
            step.reach(Situation.REPLICAS_WITH_UNCOMMITTED, !Arrays.equals(former, assignment().replicas));
        }
        step.reach(Situation.LEADS_AGAIN, former != null && assignment().leader == id()
            && assignment().leaderEpoch > partition().getLeaderEpoch() + 1);
        if (settings.has("reset-followers")) resetFollowers();
        if (delta.topicsDelta() != null && !keepsPendingIsr()) replicas.applyDelta(delta.topicsDelta(), image);
        if (isFirst) replicas.startHighWatermarkCheckPointThread();
        if (hasNewConfig) configure();
        fetchers.forEach(it -> it.backsOff = false);
        disk.mayHaveNewCheckpoints |= isFirst || delta.topicsDelta() != null;
    }

    private void configure() {
        var properties = image.configs().configProperties(MetadataLog.TOPIC);
        replicas.logManager().updateTopicConfig(PARTITION.topic(), properties, false, false);
    }

    /** A leader that has skipped an epoch cannot know whom its followers have followed meanwhile. */
    private void resetFollowers() {
        Partition partition = partition();
        if (partition == null || assignment().leaderEpoch <= partition.getLeaderEpoch() + 1) return;
        for (Object it : each(partition.remoteReplicas())) call(it, "resetReplicaState", 0L, 0L, true, false);
    }

    /** The partition by this broker's metadata. */
    PartitionRegistration assignment() { return image.topics().getPartition(PARTITION.topicId(), 0); }

    private boolean isAssigned() { return Replicas.contains(assignment().replicas, id()); }

    /** The effective min.insync.replicas by this broker's metadata. */
    int minimum() {
        String configured = image.configs().configMapForResource(MetadataLog.TOPIC).get(Settings.MIN_INSYNC);
        return Math.min(Integer.parseInt(configured), assignment().replicas.length);
    }

    /** The leader's idea of each follower's log end; -1 before its first fetch. */
    Map<Integer, Long> followerOffsets() {
        var all = new TreeMap<Integer, Long>();
        for (Object it : each(partition().remoteReplicas())) {
            all.put(call(it, "brokerId"), call(call(it, "stateSnapshot"), "logEndOffset"));
        }
        return all;
    }

    boolean leads() { return link.serves && partition() != null && partition().isLeader(); }

    private boolean keepsPendingIsr() {
        Partition partition = partition();
        return settings.has("keep-pending-isr") && partition != null && partition.partitionState().isInflight()
            && partition.getPartitionEpoch() == assignment().partitionEpoch;
    }

    /** Null until the first metadata has come, and without a replica. */
    Partition partition() { return inside(replicas.onlinePartition(PARTITION.topicPartition())); }

    private void shutDown() throws Exception {
        clock.pass(0);
        var channels = disk.channels();
        replicas.shutdown(true);
        replicas.logManager().shutdown(link.epoch);
        disk.afterShutdown(channels);
        step.effects.add("stop");
    }

    @Override public void discard() throws IOException {
        if (!link.mayStop) {
            for (Object log : each(replicas.logManager().allLogs())) Release.close(log);
            for (Object lock : each(get(replicas.logManager(), "dirLocks"))) call(lock, "destroy");
        }
        directory.delete();
    }
}
