package highwater;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.BrokerRegistrationChangeRecord;
import org.apache.kafka.common.metadata.FenceBrokerRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecordJsonConverter;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.metadata.UnfenceBrokerRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.metadata.PartitionRegistration;

/**
 * The controller's decisions, from its own log. Brokers learn of them later or may be down, so their answers could be
 * outdated.
 */
final class MetadataLog {
    private final Path segment;
    private long position;
    private Uuid topic;
    private final Set<Integer> unfenced = new HashSet<>();
    /** The last registration number of each broker. */
    private final Map<Integer, Long> registrations = new HashMap<>();
    /** The partition of the topic, or null if it does not exist yet. */
    private PartitionRegistration partition;
    private Uuid logsTopic;
    /** The partitions of the further logs, by number. */
    private final Map<Integer, PartitionRegistration> logs = new HashMap<>();

    MetadataLog(Path controller) {
        segment = controller.resolve("__cluster_metadata-0/00000000000000000000.log");
    }

    /** The current state of the partition. */
    synchronized PartitionRegistration partition() throws IOException {
        read();
        return partition;
    }

    /** The current state of any log's partition, or null if it does not exist. */
    synchronized PartitionRegistration partition(TopicPartition log) throws IOException {
        read();
        return log.equals(Topic.LOG) ? partition : logs.get(log.partition());
    }

    /** The unfenced brokers, which may lead and be in sync. */
    synchronized Set<Integer> unfenced() throws IOException {
        read();
        return new HashSet<>(unfenced);
    }

    /** The number of a broker's last registration, or -1. */
    synchronized long registration(int broker) throws IOException {
        read();
        return registrations.getOrDefault(broker, -1L);
    }

    private void read() throws IOException {
        for (Batches.Batch batch : Batches.read(segment, position)) {
            position = batch.fileEnd();
            if (!batch.control()) {
                for (byte[] value : batch.values()) {
                    ByteBufferAccessor input = new ByteBufferAccessor(ByteBuffer.wrap(value));
                    replay(MetadataRecordSerde.INSTANCE.read(input, value.length).message());
                }
            }
        }
    }

    private void replay(ApiMessage message) {
        if (message instanceof TopicRecord record && record.name().equals(Settings.TOPIC)) {
            topic = record.topicId();
        } else if (message instanceof PartitionRecord record && record.topicId().equals(topic)) {
            partition = new PartitionRegistration(record);
        } else if (message instanceof PartitionChangeRecord record && record.topicId().equals(topic)) {
            partition = partition.merge(record);
        } else if (message instanceof TopicRecord record && record.name().equals(Logs.TOPIC)) {
            logsTopic = record.topicId();
        } else if (message instanceof PartitionRecord record && record.topicId().equals(logsTopic)) {
            logs.put(record.partitionId(), new PartitionRegistration(record));
        } else if (message instanceof PartitionChangeRecord record && record.topicId().equals(logsTopic)) {
            logs.put(record.partitionId(), logs.get(record.partitionId()).merge(record));
        } else if (message instanceof RegisterBrokerRecord record) {
            registrations.put(record.brokerId(), record.brokerEpoch());
            fence(record.brokerId(), record.fenced() ? 1 : -1);
        } else if (message instanceof BrokerRegistrationChangeRecord record) {
            fence(record.brokerId(), record.fenced());
        } else if (message instanceof FenceBrokerRecord record) {
            fence(record.id(), 1);
        } else if (message instanceof UnfenceBrokerRecord record) {
            fence(record.id(), -1);
        } else if (message.getClass().getSimpleName().equals("ClearElrRecord") && partition != null) {
            partition = partition.merge(noEligibleReplicas());
        }
    }

    /** Created from JSON, because the Java classes of older versions lack these fields. */
    private PartitionChangeRecord noEligibleReplicas() {
        ObjectNode change = JsonNodeFactory.instance.objectNode();
        change.put("partitionId", 0).put("topicId", topic.toString());
        change.putArray("eligibleLeaderReplicas");
        change.putArray("lastKnownElr");
        return PartitionChangeRecordJsonConverter.read(change, PartitionChangeRecord.HIGHEST_SUPPORTED_VERSION);
    }

    private void fence(int broker, int fenced) {
        if (fenced > 0) {
            unfenced.remove(broker);
        } else if (fenced < 0) {
            unfenced.add(broker);
        }
    }

    /** Adds leader, epoch, ISR and eligible replicas. Versions without eligible replicas omit the latter. */
    void describe(ObjectNode answer) throws IOException {
        PartitionRegistration state = partition();
        if (state != null) {
            answer.put("leader", state.leader < 0 ? null : "" + state.leader);
            answer.put("epoch", state.leaderEpoch);
            put(answer, "isr", state.isr);
            putSince37(answer, "eligible", state, "elr");
        }
    }

    /** Adds facts that models do not have. */
    void note(ObjectNode note) throws IOException {
        put(note, "unfenced", unfenced().stream().mapToInt(Integer::intValue).sorted().toArray());
        PartitionRegistration state = partition();
        if (state != null) {
            put(note, "replicas", state.replicas);
            putSince37(note, "last_known_eligible", state, "lastKnownElr");
        }
    }

    private static void putSince37(ObjectNode answer, String name, PartitionRegistration state, String field) {
        try {
            put(answer, name, (int[]) PartitionRegistration.class.getField(field).get(state));
        } catch (ReflectiveOperationException before37) {
            return;
        }
    }

    private static void put(ObjectNode answer, String name, int[] brokers) {
        ArrayNode names = answer.putArray(name);
        for (int broker : brokers) {
            names.add("" + broker);
        }
    }
}
