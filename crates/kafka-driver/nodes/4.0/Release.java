package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.make;
import static org.apache.kafka.controller.Settings.PARTITION;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import kafka.log.LogManager;
import kafka.server.DefaultAlterPartitionManager;
import kafka.server.FailedPartitions;
import kafka.server.KafkaConfig;
import kafka.server.QuotaFactory;
import kafka.server.RemoteLeaderEndPoint;
import kafka.server.ReplicaFetcherManager;
import kafka.server.ReplicaFetcherThread;
import kafka.server.ReplicaManager;
import kafka.server.ReplicationQuotaManager;
import kafka.server.metadata.KRaftMetadataCache;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.utils.AppInfoParser;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.common.RequestLocal;
import org.apache.kafka.server.config.ReplicationQuotaManagerConfig;
import org.apache.kafka.server.network.BrokerEndPoint;
import org.apache.kafka.server.quota.QuotaType;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.server.storage.log.FetchParams;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

/** The classes and signatures of Kafka 4.0 that differ in other releases. */
final class Release {
    static final ReplicationQuotaManager QUOTA = new ReplicationQuotaManager(
        make(ReplicationQuotaManagerConfig.class, 11, Long.MAX_VALUE), BrokerNode.METRICS,
            QuotaType.LEADER_REPLICATION, new Clock());
    static final Object QUOTAS = make(QuotaFactory.QuotaManagers.class, QUOTA);
    static final Class<?> ALTER_PARTITION_MANAGER = DefaultAlterPartitionManager.class;
    static final String VERSION = AppInfoParser.getVersion();
    static final String CLOSE_LOG = "closeHandlers";

    private Release() {}

    static LogContext logContext() { return new LogContext(); }

    static MemoryRecords records(ByteBuffer bytes) { return MemoryRecords.readableRecords(bytes); }

    static KRaftMetadataCache metadataCache(int id) {
        return new KRaftMetadataCache(id, () -> KRaftVersion.KRAFT_VERSION_0);
    }

    static Object fetchStates(Map<?, ?> states) { return CollectionConverters.asScala(states); }

    static LogManager logManager(KafkaConfig config, KRaftMetadataCache cache, Clock clock,
            LogDirFailureChannel failures) {
        return LogManager.apply(config, CollectionConverters.asScala(List.<String>of()), cache, clock.scheduler, clock,
            BrokerNode.STATS, failures, true);
    }

    static ReplicaFetcherManager fetcherManager(BrokerNode broker) {
        return new ReplicaFetcherManager(broker.directory.config, broker.replicas, BrokerNode.METRICS, broker.clock,
                Option.empty(), QUOTA, BrokerNode.VERSION, broker.epochSupplier) {
            @Override public ReplicaFetcherThread createFetcherThread(int number, BrokerEndPoint leader) {
                return new Fetcher(broker, leader, failedPartitions()).thread;
            }
        };
    }

    static ReplicaFetcherThread fetcherThread(ReplicaManager replicas, RemoteLeaderEndPoint leader,
            FailedPartitions failed) {
        return new ReplicaFetcherThread("fetcher", leader, replicas.config(), failed, replicas, QUOTA, "",
                BrokerNode.VERSION) {
            @Override public void start() {}
        };
    }

    static FetchParams fetchParams(FetchRequest it, Optional<ClientMetadata> client) {
        return new FetchParams(it.version(), it.replicaId(), it.replicaEpoch(), it.maxWait(), it.minBytes(),
            it.maxBytes(), FetchIsolation.of(it), client);
    }

    /** Appends one record with acks=all. */
    static void append(ReplicaManager replicas, byte[] value, Consumer<Errors> respond) {
        var batches = Map.of(PARTITION.topicPartition(), MemoryRecords.withRecords(Compression.NONE,
            new SimpleRecord(1L, null, value)));
        replicas.appendRecords(120_000, (short) -1, false, AppendOrigin.CLIENT, CollectionConverters.asScala(batches),
                all -> {
            respond.accept(all.values().iterator().next().error);
            return BoxedUnit.UNIT;
        }, Option.empty(), stats -> BoxedUnit.UNIT, RequestLocal.noCaching(), replicas.appendRecords$default$10(),
            replicas.appendRecords$default$11());
    }

    static ControllerResult<?> createTopics(ReplicationControlManager manager, ControllerRequestContext context,
            CreateTopicsRequestData request) {
        return manager.createTopics(context, request, Set.of());
    }

    static ControllerResult<ApiError> alterConfig(ConfigurationControlManager manager, Map<String,
            Map.Entry<AlterConfigOp.OpType, String>> changes) {
        return manager.incrementalAlterConfig(MetadataLog.TOPIC, changes, false);
    }
}
