package highwater;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestDataJsonConverter;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestDataJsonConverter;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestDataJsonConverter;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.metadata.PartitionRegistration;

/**
 * Requests about the topic and its only partition. Settings are converted from JSON by Kafka's own converters, because
 * the names of its classes differ between versions.
 */
final class Topic {
    static final TopicPartition LOG = new TopicPartition(Settings.TOPIC, 0);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int LIMIT_MILLIS = 30_000;
    /** A broker that does not answer within this time is described without its high watermark. */
    private static final int GLANCE_MILLIS = 1000;
    private static final int END_MILLIS = 10_000;
    private static final int MEGABYTE = 1 << 20;
    private static final String MIN_ISR = "min.insync.replicas";

    /** The last version of a fetch request that only leaders answer. */
    private static final int AT_LEADER = 10;
    /** Since version 11, consumers can read from any replica (KIP-392); since version 13, topics have no names. */
    private static final int AT_ANY_REPLICA = 12;

    /** The first version of a request for offsets that a leader refuses while its high watermark lags (KIP-207). */
    private static final int WITHOUT_LAG = 5;

    /** The replica id of consumers. Before Kafka 3.5, this was not the default. */
    private static final int CONSUMER = -1;

    record Entry(long offset, String value) {}

    /** The offset after a log's committed records, and the port of the leader that reported it. */
    record End(int port, long offset) {}

    private Topic() {}

    static void create(Cluster cluster) throws Exception {
        JsonNode request = JSON.readTree("""
                {"timeoutMs": %d, "validateOnly": false, "topics": [{
                  "name": "%s", "numPartitions": -1, "replicationFactor": -1,
                  "assignments": [{"partitionIndex": 0, "brokerIds": %s}],
                  "configs": [{"name": "%s", "value": "%d"}]}]}"""
                .formatted(LIMIT_MILLIS, Settings.TOPIC, cluster.settings.replicas, MIN_ISR,
                        cluster.settings.minInsyncReplicas));
        CreateTopicsResponseData answer = new CreateTopicsResponseData();
        ApiMessage message = CreateTopicsRequestDataJsonConverter.read(request, (short) 5);
        ask(cluster, ApiKeys.CREATE_TOPICS, 5, message, answer);
        answer.topics().forEach(made -> accept(made.errorCode(), made.errorMessage()));
    }

    static void configure(Cluster cluster, int minInsyncReplicas) throws Exception {
        JsonNode request = JSON.readTree("""
                {"validateOnly": false, "resources": [{"resourceType": 2, "resourceName": "%s",
                  "configs": [{"name": "%s", "configOperation": 0, "value": "%d"}]}]}"""
                .formatted(Settings.TOPIC, MIN_ISR, minInsyncReplicas));
        IncrementalAlterConfigsResponseData answer = new IncrementalAlterConfigsResponseData();
        ApiMessage message = IncrementalAlterConfigsRequestDataJsonConverter.read(request, (short) 1);
        ask(cluster, ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1, message, answer);
        answer.responses().forEach(done -> accept(done.errorCode(), done.errorMessage()));
    }

    static void reassign(Cluster cluster, List<Integer> replicas) throws Exception {
        JsonNode request = JSON.readTree("""
                {"timeoutMs": %d, "topics": [{"name": "%s", "partitions": [{"partitionIndex": 0, "replicas": %s}]}]}"""
                .formatted(LIMIT_MILLIS, Settings.TOPIC, replicas));
        AlterPartitionReassignmentsResponseData answer = new AlterPartitionReassignmentsResponseData();
        ApiMessage message = AlterPartitionReassignmentsRequestDataJsonConverter.read(request, (short) 0);
        ask(cluster, ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 0, message, answer);
        accept(answer.errorCode(), answer.errorMessage());
        answer.responses().forEach(of -> of.partitions().forEach(to -> accept(to.errorCode(), to.errorMessage())));
    }

    /** Sends a request to a running broker, once it listens. */
    private static void ask(Cluster cluster, ApiKeys api, int version, ApiMessage request, ApiMessage answer)
            throws Exception {
        cluster.until("a broker takes requests", LIMIT_MILLIS / 1000, () -> {
            try {
                Wire.ask(cluster.anyPort(), api, version, request, answer, LIMIT_MILLIS);
                return true;
            } catch (ConnectException notYet) {
                return false;
            }
        });
    }

    private static void accept(short code, String message) {
        if (code != 0) {
            throw Answer.refused(Errors.forCode(code) + (message == null ? "" : ": " + message));
        }
    }

    /** The leader, if it knows that it leads and serves clients in this epoch; otherwise -1. */
    static int readyLeader(Cluster cluster) throws IOException {
        PartitionRegistration partition = cluster.metadata.partition();
        if (partition == null || partition.leader < 0 || !cluster.broker(partition.leader).isUp()) {
            return -1;
        }
        try {
            int port = cluster.ports.get(partition.leader);
            PartitionData answer = fetch(port, AT_LEADER, partition.leaderEpoch, 0, 1, LIMIT_MILLIS);
            return answer.errorCode() == 0 ? partition.leader : -1;
        } catch (IOException notYet) {
            return -1;
        }
    }

    /** The high watermark known to this replica, or -1 if it does not answer. */
    static long highWatermark(int port) {
        try {
            PartitionData answer = fetch(port, AT_ANY_REPLICA, -1, 0, 1, GLANCE_MILLIS);
            return answer.errorCode() == 0 ? answer.highWatermark() : -1;
        } catch (IOException down) {
            return -1;
        }
    }

    /**
     * An end that is beyond all acknowledged records of a log. Leader and epoch are those of the controller, because a
     * deposed leader would report an earlier end. Throws an IOException if no leader can tell the end.
     */
    static End end(Cluster cluster, TopicPartition log) throws IOException {
        PartitionRegistration state = cluster.metadata.partition(log);
        if (state == null || state.leader < 0) {
            throw new IOException("the partition has no leader");
        }
        if (cluster.broker(state.leader).isPaused()) {
            throw new IOException("the leader is paused");
        }
        ListOffsetsPartition partition = new ListOffsetsPartition()
                .setPartitionIndex(log.partition())
                .setCurrentLeaderEpoch(state.leaderEpoch)
                .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP);
        ListOffsetsTopic topic = new ListOffsetsTopic().setName(log.topic()).setPartitions(List.of(partition));
        ListOffsetsRequestData request = new ListOffsetsRequestData().setReplicaId(CONSUMER).setTopics(List.of(topic));
        int port = cluster.ports.get(state.leader);
        ListOffsetsResponseData response = new ListOffsetsResponseData();
        Wire.ask(port, ApiKeys.LIST_OFFSETS, WITHOUT_LAG, request, response, END_MILLIS);
        var answer = response.topics().get(0).partitions().get(0);
        if (answer.errorCode() != 0) {
            throw new IOException("broker " + state.leader + " answers " + Errors.forCode(answer.errorCode()));
        }
        return new End(port, answer.offset());
    }

    /**
     * The records that a consumer reads, up to the high watermark, from the leader or any replica. Throws an
     * IOException if they stop before the offset `end`.
     */
    static List<Entry> read(int port, boolean atFollower, long end) throws IOException {
        List<Entry> entries = new ArrayList<>();
        long next = 0;
        while (true) {
            PartitionData answer =
                    fetch(port, atFollower ? AT_ANY_REPLICA : AT_LEADER, -1, next, MEGABYTE, LIMIT_MILLIS);
            accept(answer.errorCode(), null);
            long before = next;
            for (var batch : FetchResponse.recordsOrFail(answer).batches()) {
                for (var record : batch) {
                    byte[] value = new byte[Math.max(0, record.valueSize())];
                    if (record.hasValue()) {
                        record.value().get(value);
                    }
                    entries.add(new Entry(record.offset(), new String(value)));
                }
                next = batch.nextOffset();
            }
            if (next == before || next >= answer.highWatermark()) {
                if (next < end) {
                    throw new IOException("the records stop at offset " + next + ", before the end at " + end);
                }
                return entries;
            }
        }
    }

    private static PartitionData fetch(int port, int version, int epoch, long offset, int bytes, int limit)
            throws IOException {
        FetchPartition partition = new FetchPartition()
                .setPartition(0)
                .setCurrentLeaderEpoch(epoch)
                .setFetchOffset(offset)
                .setPartitionMaxBytes(bytes);
        FetchTopic topic = new FetchTopic().setTopic(Settings.TOPIC).setPartitions(List.of(partition));
        FetchRequestData request = new FetchRequestData().setReplicaId(CONSUMER).setTopics(List.of(topic));
        FetchResponseData answer = new FetchResponseData();
        Wire.ask(port, ApiKeys.FETCH, version, request, answer, limit);
        accept(answer.errorCode(), null);
        return answer.responses().get(0).partitions().get(0);
    }
}
