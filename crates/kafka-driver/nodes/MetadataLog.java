package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.call;
import static org.apache.kafka.controller.Reflection.invoke;
import static org.apache.kafka.controller.Reflection.make;
import static org.apache.kafka.controller.Settings.PARTITION;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.metadata.BrokerRegistrationChangeRecord;
import org.apache.kafka.common.metadata.ClearElrRecord;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.metadata.BrokerHeartbeatReply;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.metadata.VersionRange;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.timeline.SnapshotRegistry;

/** Kafka's control managers. It stands for QuorumController and its Raft log: each record is committed at once. */
final class MetadataLog {
    static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, PARTITION.topic());
    private static final long SESSION_MS = 9000;
    private static final Map<String, VersionRange> FEATURES =
        new TreeMap<>(QuorumFeatures.defaultSupportedFeatureMap(true));
    private static final Map<Settings, MetadataLog> INITIAL = new HashMap<>();

    final List<ApiMessageAndVersion> records = new ArrayList<>();
    final ClusterControlManager cluster;
    ReplicationControlManager replication;
    private final FeatureControlManager features;
    private final ConfigurationControlManager configs;
    private final Clock clock = new Clock();
    /** Whether to undo the election of a fenced broker, which is KAFKA-19522. */
    boolean electsUnfenced;
    boolean forgetsRemoved;
    /** Whether the broker of the current heartbeat counts as the leader of some other partition. */
    boolean leadsOthers;

    static MetadataLog initial(Settings settings) { return INITIAL.computeIfAbsent(settings, MetadataLog::new); }

    /** A controller that becomes active after it has replayed these records. */
    MetadataLog(List<ApiMessageAndVersion> earlier) {
        var registry = new SnapshotRegistry(Release.logContext());
        features = new FeatureControlManager.Builder().setSnapshotRegistry(registry)
            .setQuorumFeatures(make(QuorumFeatures.class, Step.CONTROLLER, FEATURES, List.of(Step.CONTROLLER))).build();
        cluster = new ClusterControlManager.Builder().setClusterId(Settings.CLUSTER).setTime(clock)
            .setSnapshotRegistry(registry)
            .setBrokerShutdownHandler((id, isClean, out) -> replication.handleBrokerShutdown(id, isClean, out))
            .setSessionTimeoutNs(SESSION_MS * 1_000_000).setFeatureControlManager(features).build();
        configs = new ConfigurationControlManager.Builder().setSnapshotRegistry(registry).setFeatureControl(features)
            .setKafkaConfigSchema(KafkaRaftServer.configSchema()).build();
        replication = new ReplicationControlManager.Builder().setSnapshotRegistry(registry)
            .setConfigurationControl(configs)
            .setClusterControl(cluster).setFeatureControl(features).build();
        pretendOtherPartitions(registry);
        commit(ControllerResult.of(earlier, null));
        cluster.activate();
    }

    /** All brokers are registered and unfenced, and the topic exists. */
    MetadataLog(Settings settings) {
        this(List.of());
        enable("metadata.version", MetadataVersion.latestProduction().featureLevel());
        enable(Settings.ELR, Short.parseShort(settings.values().get(Settings.ELR)));
        for (int id : settings.ids()) {
            long epoch = register(id, 1, -1);
            heartbeat(new BrokerHeartbeatRequestData().setBrokerId(id).setBrokerEpoch(epoch)
                .setCurrentMetadataOffset(records.size() - 1));
        }
        var topic = new CreateTopicsRequestData.CreatableTopic().setName(TOPIC.name()).setNumPartitions(-1)
            .setReplicationFactor((short) -1);
        topic.assignments().add(new CreateTopicsRequestData.CreatableReplicaAssignment()
            .setBrokerIds(settings.replicas()));
        var request = new CreateTopicsRequestData();
        request.topics().add(topic);
        ControllerResult<?> created = invoke(replication, "createTopics", context((short) 7), request, Set.of(), false);
        // Kafka has drawn a random id.
        created.records().forEach(it -> call(it.message(), "setTopicId", PARTITION.topicId()));
        commit(created);
        for (String name : List.of(Settings.MIN_INSYNC, Settings.UNCLEAN, Settings.FLUSH)) configure(name,
            settings.values().get(name));
    }

    /** Only a broker that leads some partition enters a controlled shutdown. Any other is fenced at once. */
    private void pretendOtherPartitions(SnapshotRegistry registry) {
        try {
            Reflection.set(replication, "brokersToIsrs", new BrokersToIsrs(registry) {
                @Override boolean hasLeaderships(int id) {
                    return super.hasLeaderships(id) || leadsOthers && !cluster.inControlledShutdown(id);
                }
            });
        } catch (IllegalAccessException refused) {
            throw new LinkageError(refused.toString());
        }
    }

    int effectiveMinimum() { return call(replication, "getTopicEffectiveMinIsr", PARTITION.topic()); }

    static ControllerRequestContext context(short version) {
        return new ControllerRequestContext(new RequestHeaderData().setRequestApiVersion(version),
            KafkaPrincipal.ANONYMOUS, OptionalLong.empty());
    }

    PartitionRegistration partition() { return replication.getPartition(PARTITION.topicId(), 0); }

    private void enable(String feature, short level) {
        var record = new FeatureLevelRecord().setName(feature).setFeatureLevel(level);
        commit(ControllerResult.of(List.of(new ApiMessageAndVersion(record, (short) 0)), null));
    }

    private void configure(String name, String value) {
        ApiError error = commit(configuration(TOPIC, name, value));
        if (error.isFailure()) throw new LinkageError(error.messageWithFallback());
    }

    ControllerResult<ApiError> configuration(ConfigResource of, String name, String value) {
        var changes = Map.of(name, Map.entry(AlterConfigOp.OpType.SET, value));
        return invoke(configs, "incrementalAlterConfig", of, changes, false);
    }

    /** The partition as it would be after this result. */
    PartitionRegistration after(ControllerResult<?> result) {
        var it = partition();
        for (var record : result.records()) {
            if (record.message() instanceof PartitionChangeRecord change) it = it.merge(change);
            else if (record.message() instanceof ClearElrRecord) {
                it = it.merge(new PartitionChangeRecord().setEligibleLeaderReplicas(List.of()));
            }
        }
        return it;
    }

    <T> T commit(ControllerResult<T> result) {
        for (var versioned : result.records()) {
            ApiMessage record = versioned.message();
            if (electsUnfenced && record instanceof PartitionChangeRecord it && electsFenced(it, result)) {
                it.setLeader(-1).setIsr(List.of()).setLastKnownElr(null).setLeaderRecoveryState((byte) -1);
            }
            if (forgetsRemoved && record instanceof PartitionChangeRecord it && it.replicas() != null) {
                var eligible = Optional.ofNullable(it.eligibleLeaderReplicas())
                    .orElse(Replicas.toList(partition().elr));
                if (!it.replicas().containsAll(eligible)) {
                    it.setEligibleLeaderReplicas(eligible.stream().filter(it.replicas()::contains).toList());
                }
            }
            if (record instanceof RegisterBrokerRecord it) cluster.replay(it, records.size());
            else if (record instanceof BrokerRegistrationChangeRecord it) cluster.replay(it);
            else if (record instanceof FeatureLevelRecord it) features.replay(it);
            else if (record instanceof ConfigRecord it) configs.replay(it);
            else if (record instanceof TopicRecord it) replication.replay(it);
            else if (record instanceof PartitionRecord it) replication.replay(it);
            else if (record instanceof PartitionChangeRecord it) replication.replay(it);
            else if (record instanceof ClearElrRecord it) replication.replay(it);
            else throw new LinkageError(record + " is not simulated");
            records.add(versioned);
        }
        return result.response();
    }

    private boolean electsFenced(PartitionChangeRecord change, ControllerResult<?> among) {
        return change.leader() > 0 && !cluster.isActive(change.leader()) && among.records().stream().noneMatch(it ->
            it.message() instanceof BrokerRegistrationChangeRecord other && other.brokerId() == change.leader()
                && other.fenced() < 0);
    }

    /** The number of the broker's process that is registered. */
    long registered(int id) { return cluster.registration(id).incarnationId().getLeastSignificantBits(); }

    long register(int id, int incarnation, long previousEpoch) {
        var request = new BrokerRegistrationRequestData().setBrokerId(id).setClusterId(Settings.CLUSTER)
            .setIncarnationId(new Uuid(id, incarnation)).setPreviousBrokerEpoch(previousEpoch)
                .setLogDirs(List.of(Settings.directory(id)));
        // Only a name: no socket is ever opened.
        request.listeners().add(new BrokerRegistrationRequestData.Listener().setName("PLAINTEXT")
            .setHost(id + ".invalid").setPort(1));
        FEATURES.forEach((name, range) -> request.features().add(
            new BrokerRegistrationRequestData.Feature().setName(name).setMinSupportedVersion(range.min())
                .setMaxSupportedVersion(range.max())));
        return commit(cluster.registerBroker(request, records.size(), features.finalizedFeatures(Long.MAX_VALUE),
            true)).epoch();
    }

    BrokerHeartbeatReply heartbeat(BrokerHeartbeatRequestData request) {
        int id = request.brokerId(), before = records.size();
        cluster.trackBrokerHeartbeat(id, request.brokerEpoch());
        var reply = commit(replication.processBrokerHeartbeat(request, cluster.registerBrokerRecordOffset(id)
            .getAsLong()));
        if (reply.inControlledShutdown() && records.size() > before) {
            cluster.heartbeatManager().maybeUpdateControlledShutdownOffset(id, records.size() - 1);
        }
        return reply;
    }

    /** Moves a broker's last contact into the past. The clock stands still, so each session has its own timer. */
    void expire(int id) {
        long epoch = cluster.registration(id).epoch();
        if (!cluster.heartbeatManager().hasValidSession(id, epoch)) return;
        clock.sleep(-2 * SESSION_MS);
        cluster.trackBrokerHeartbeat(id, epoch);
        clock.sleep(2 * SESSION_MS);
    }
}
