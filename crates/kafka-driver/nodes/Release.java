package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.call;
import static org.apache.kafka.controller.Reflection.has;
import static org.apache.kafka.controller.Reflection.invoke;
import static org.apache.kafka.controller.Reflection.make;
import static org.apache.kafka.controller.Reflection.type;
import static org.apache.kafka.controller.Settings.PARTITION;

import kafka.server.KafkaConfig;
import kafka.server.ReplicaManager;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.config.ReplicationQuotaManagerConfig;
import org.apache.kafka.server.quota.QuotaType;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.server.storage.log.FetchParams;
import org.apache.kafka.storage.internals.log.AppendOrigin;

import scala.Function1;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

import java.lang.reflect.Array;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** The classes and signatures that differ among the releases 4.0 to 4.4. */
@SuppressWarnings("unchecked")
final class Release {
    private static final String APACHE = "org.apache.kafka.";
    private static final String[] UTILS = {
        APACHE + "common.utils.internals", APACHE + "common.utils"
    };
    private static final String[] RECORDS = {
        APACHE + "common.record.internal", APACHE + "common.record"
    };
    private static final String[] SERVER = {
        APACHE + "server.quota",
        APACHE + "server.partition",
        APACHE + "metadata",
        "kafka.server",
        "kafka.server.metadata"
    };
    private static final Class<?> LOG_CONTEXT = type("LogContext", UTILS);
    private static final Class<?> CACHE = type("KRaftMetadataCache", SERVER);
    private static final Class<?> BATCHES = type("MemoryRecords", RECORDS);
    private static final Class<?> RECORD = type("SimpleRecord", RECORDS);
    private static final Class<?> LOG_MANAGER =
            type("LogManager", APACHE + "storage.internals.log", "kafka.log");
    private static final Object QUOTA =
            make(
                    type("ReplicationQuotaManager", SERVER),
                    make(ReplicationQuotaManagerConfig.class, 11, Long.MAX_VALUE),
                    BrokerNode.METRICS,
                    QuotaType.LEADER_REPLICATION,
                    new Clock());
    static final Object QUOTAS = make(type("QuotaFactory$QuotaManagers", SERVER), QUOTA);
    static final Class<?> ALTER_PARTITION_MANAGER = type("DefaultAlterPartitionManager", SERVER);
    static final String VERSION = call(type("AppInfoParser", UTILS), "getVersion");
    static final boolean IS_4_0 = VERSION.startsWith("4.0.");

    private Release() {}

    static <T> T quota() {
        return (T) QUOTA;
    }

    static <T> T logContext() {
        return (T) make(LOG_CONTEXT, "");
    }

    static Object metadataCache(int id) {
        return make(CACHE, id, (Supplier<KRaftVersion>) () -> KRaftVersion.KRAFT_VERSION_0);
    }

    static Object logManager(KafkaConfig config, Object cache, Clock clock, Object failures) {
        return invoke(
                kafka.log.LogManager.class,
                "apply",
                config,
                Set.of(),
                CollectionConverters.asScala(List.of()),
                cache,
                clock.scheduler,
                clock,
                BrokerNode.STATS,
                failures,
                true);
    }

    /** Loads the logs, and deletes one whose replica has been removed. */
    static void loadLogs(ReplicaManager replicas, MetadataImage image) {
        var assigned =
                Replicas.toList(image.topics().getPartition(PARTITION.topicId(), 0).replicas);
        String test = has(LOG_MANAGER, "isStrayReplica") ? "isStrayReplica" : "isStrayKraftReplica";
        Function<Object, Object> isStray =
                log ->
                        invoke(
                                LOG_MANAGER,
                                test,
                                assigned,
                                replicas.config().nodeId(),
                                image.topics(),
                                log);
        var topics = Set.of(PARTITION.topic());
        invoke(
                replicas.logManager(),
                "startup",
                topics,
                CollectionConverters.asScala(topics),
                isStray,
                (Function1<Object, Object>) isStray::apply);
    }

    static void close(Object log) {
        call(log, has(log, "closeQuietly") ? "closeQuietly" : "closeHandlers");
    }

    /** A map as the fetcher's interfaces have it. */
    static Object map(Map<?, ?> it) {
        return IS_4_0 ? CollectionConverters.asScala(it) : it;
    }

    static FetchParams fetchParams(FetchRequest it, Optional<ClientMetadata> client) {
        List<Object> all =
                List.of(
                        it.version(),
                        it.replicaId(),
                        it.replicaEpoch(),
                        (long) it.maxWait(),
                        it.minBytes(),
                        it.maxBytes(),
                        FetchIsolation.of(it),
                        client);
        return Reflection.construct(
                FetchParams.class, all.subList(IS_4_0 ? 0 : 1, all.size()).toArray());
    }

    /** Appends one record. The producer -1 is not idempotent. */
    static void append(
            ReplicaManager replicas,
            short acks,
            long producer,
            byte[] value,
            Consumer<ProduceResponse.PartitionResponse> respond) {
        Object records = Array.newInstance(RECORD, 1);
        Array.set(records, 0, Reflection.construct(RECORD, Clock.START, value));
        int first = producer < 0 ? -1 : 0;
        Object batch =
                call(
                        BATCHES,
                        "withIdempotentRecords",
                        Compression.NONE,
                        producer,
                        (short) first,
                        first,
                        records);
        Function1<Object, Object> callback =
                all -> {
                    Object responses =
                            all instanceof Map<?, ?> map
                                    ? map.values()
                                    : ((scala.collection.Map<?, ?>) all).values();
                    Reflection.<ProduceResponse.PartitionResponse>each(responses).forEach(respond);
                    return BoxedUnit.UNIT;
                };
        var batches = Map.of(IS_4_0 ? PARTITION.topicPartition() : PARTITION, batch);
        Reflection.callWithDefaults(
                replicas,
                "appendRecords",
                120_000L,
                acks,
                false,
                AppendOrigin.CLIENT,
                CollectionConverters.asScala(batches),
                callback);
    }
}
