package highwater;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Further logs, so that one fault tests many logs. They are the partitions of one topic, with leaders on different
 * brokers. They are accessed with Kafka's public clients. A log is never emptied: a run starts at its current end, and
 * reads only from there on.
 */
final class Logs {
    /** Maximum number of logs, including the log that is compared with a model. */
    static final int MAX = 50;
    static final String TOPIC = "logs";
    /** The time for which a read waits for a leader that knows the end of the log. */
    static final long ELECTION_NANOS = 10_000_000_000L;
    static final int RETRY_MILLIS = 100;
    private static final int READY_SECONDS = 300;
    private static final int CLIENT_MILLIS = 30_000;
    /** Maximum time for which one send may block. A run sends to many logs, so these times add up. */
    private static final int BLOCK_MILLIS = 1000;

    private final Cluster cluster;
    private final Clients clients;
    private final Map<String, KafkaProducer<String, String>> producers = new HashMap<>();
    private final Map<TopicPartition, Long> begins = new HashMap<>();
    private final BlockingQueue<Read> reads = new LinkedBlockingQueue<>();
    private final AtomicInteger unanswered = new AtomicInteger();
    private List<String> topics;
    private Admin admin;

    private record Read(int number, TopicPartition log) {}

    Logs(Cluster cluster, Clients clients) {
        this.cluster = cluster;
        this.clients = clients;
    }

    /** Starts a run with this many logs, once all replicas are in sync and all preferred leaders lead. */
    void begin(int logs) throws Exception {
        if (admin == null) {
            admin = Admin.create(options());
            topics = logs > 1 ? List.of(Settings.TOPIC, TOPIC) : List.of(Settings.TOPIC);
            create(logs - 1);
            Thread reader = new Thread(this::readAll, "reads");
            reader.setDaemon(true);
            reader.start();
        }
        producers.values().forEach(KafkaProducer::flush);
        cluster.until("clients of the last run have ended", READY_SECONDS, () -> clients.areIdle() && !isReading());
        cluster.until("all replicas are in sync", READY_SECONDS, () -> partitions().allMatch(
                partition -> partition.leader() != null && partition.isr().size() == partition.replicas().size()));
        cluster.until("the first replicas lead", READY_SECONDS, () -> {
            try {
                admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
            } catch (ExecutionException notYet) {
                return false;
            }
            return partitions().allMatch(partition ->
                    partition.leader() != null && partition.leader().id() == partition.replicas().get(0).id());
        });
        cluster.until("the leader serves clients", READY_SECONDS, () -> Topic.readyLeader(cluster) >= 0);
        Map<TopicPartition, OffsetSpec> all = new HashMap<>();
        all.put(new TopicPartition(Settings.TOPIC, 0), OffsetSpec.latest());
        for (int log = 0; log < logs - 1; log++) {
            all.put(new TopicPartition(TOPIC, log), OffsetSpec.latest());
        }
        cluster.until("the ends of all logs are known", READY_SECONDS, () -> {
            try {
                admin.listOffsets(all).all().get().forEach((log, end) -> begins.put(log, end.offset()));
                return true;
            } catch (ExecutionException notYet) {
                return false;
            }
        });
        clients.begin(begins.get(new TopicPartition(Settings.TOPIC, 0)));
    }

    private Map<String, Object> options() {
        String servers = cluster.ports.values().stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        return new HashMap<>(Map.of("bootstrap.servers", servers, "reconnect.backoff.max.ms", 500));
    }

    private void create(int logs) throws Exception {
        Map<Integer, List<Integer>> assignments = new HashMap<>();
        for (int log = 0; log < logs; log++) {
            List<Integer> replicas = new ArrayList<>(cluster.settings.replicas);
            Collections.rotate(replicas, log);
            assignments.put(log, replicas);
        }
        if (logs > 0) {
            String inSync = "" + cluster.settings.minInsyncReplicas;
            NewTopic topic = new NewTopic(TOPIC, assignments).configs(Map.of("min.insync.replicas", inSync));
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    private Stream<TopicPartitionInfo> partitions() throws Exception {
        try {
            return admin.describeTopics(topics).allTopicNames().get().values().stream()
                    .flatMap(topic -> topic.partitions().stream());
        } catch (ExecutionException notYet) {
            return Stream.of(new TopicPartitionInfo(0, null, List.of(), List.of()));
        }
    }

    /** Sends a record without waiting for the answer. */
    void write(int number, int log, String value, String acks) {
        KafkaProducer<String, String> producer = producers.computeIfAbsent(acks, this::producer);
        producer.send(new ProducerRecord<>(TOPIC, log - 2, null, value), (written, error) -> {
            if (error != null) {
                clients.add(Clients.failed(number, error));
            } else if (acks.equals("all") && !written.hasOffset()) {
                // The broker knows the record from an earlier attempt, but does not return its offset.
                clients.add(Clients.failed(number, new IllegalStateException("written, but nobody says where")));
            } else {
                clients.add(Clients.accepted(number, written));
            }
        });
    }

    private KafkaProducer<String, String> producer(String acks) {
        // Kafka recognizes repeated sends only with acks=all. Otherwise, each record is sent only once.
        boolean isSafe = cluster.settings.producer.getOrDefault("acks", acks).equals("all");
        Map<String, Object> options = options();
        options.putAll(Map.of(
                "acks", acks,
                "enable.idempotence", isSafe,
                "retries", isSafe ? Integer.MAX_VALUE : 0,
                "linger.ms", 0,
                "request.timeout.ms", CLIENT_MILLIS / 2,
                "delivery.timeout.ms", CLIENT_MILLIS,
                "max.block.ms", BLOCK_MILLIS,
                // Otherwise the producer forgets all logs when no broker is up, and then blocks for each of them.
                "metadata.recovery.strategy", "none"));
        Settings.override(options, cluster.settings.producer);
        return new KafkaProducer<>(options, new StringSerializer(), new StringSerializer());
    }

    void read(int number, int log) {
        unanswered.incrementAndGet();
        reads.add(new Read(number, new TopicPartition(TOPIC, log - 2)));
    }

    boolean isReading() {
        return unanswered.get() > 0;
    }

    /** Answers waiting reads, until the process ends. */
    private void readAll() {
        while (true) {
            List<Read> waiting = new ArrayList<>();
            try {
                waiting.add(reads.take());
                reads.drainTo(waiting);
                answer(waiting);
                unanswered.addAndGet(-waiting.size());
            } catch (InterruptedException over) {
                return;
            }
        }
    }

    /** Answers each read with its whole log, or with a failure. A log that fails does not make the others fail. */
    private void answer(List<Read> waiting) throws InterruptedException {
        Map<TopicPartition, String> failures = new HashMap<>();
        Map<TopicPartition, Long> ends = ends(waiting.stream().map(Read::log).distinct().toList(), failures);
        Map<TopicPartition, ArrayNode> records = new HashMap<>();
        ends.keySet().forEach(log -> records.put(log, JsonNodeFactory.instance.arrayNode()));
        // Skip logs without records of this run. If one ends before the run's start, it has lost older records.
        List<TopicPartition> unread = new ArrayList<>(ends.keySet());
        unread.removeIf(log -> ends.get(log) <= begins.get(log));
        Map<String, Object> options = options();
        options.putAll(Map.of("auto.offset.reset", "none", "enable.auto.commit", false));
        try (var consumer = new KafkaConsumer<>(options, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(unread);
            unread.forEach(log -> consumer.seek(log, begins.get(log)));
            long limit = System.nanoTime() + CLIENT_MILLIS * 1_000_000L;
            while (!unread.isEmpty()) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                    TopicPartition log = new TopicPartition(record.topic(), record.partition());
                    records.get(log).addArray().add(record.offset()).add(record.value());
                    if (record.offset() + 1 >= ends.get(log)) {
                        unread.remove(log);
                    }
                }
                if (!unread.isEmpty() && System.nanoTime() > limit) {
                    throw new KafkaException("not all records came within " + CLIENT_MILLIS + " ms");
                }
            }
        } catch (KafkaException why) {
            unread.forEach(log -> failures.put(log, why.toString()));
        }
        for (Read read : waiting) {
            if (failures.containsKey(read.log())) {
                clients.failRead(read.number(), failures.get(read.log()));
            } else {
                ObjectNode answer = JsonNodeFactory.instance.objectNode().put("read", read.number());
                clients.add(answer.set("records", records.get(read.log()).deepCopy()));
            }
        }
    }

    /** The ends of these logs. For a log whose end stays unknown, adds the reason to `failures`. */
    private Map<TopicPartition, Long> ends(List<TopicPartition> logs, Map<TopicPartition, String> failures)
            throws InterruptedException {
        Map<TopicPartition, Long> ends = new HashMap<>();
        logs.forEach(log -> failures.put(log, "the leaders of other logs did not answer in time"));
        long limit = System.nanoTime() + ELECTION_NANOS;
        while (true) {
            for (TopicPartition log : List.copyOf(failures.keySet())) {
                if (System.nanoTime() > limit) {
                    return ends;
                }
                try {
                    ends.put(log, Topic.end(cluster, log).offset());
                    failures.remove(log);
                } catch (IOException why) {
                    failures.put(log, why.getMessage() == null ? why.toString() : why.getMessage());
                }
            }
            if (failures.isEmpty()) {
                return ends;
            }
            Thread.sleep(RETRY_MILLIS);
        }
    }
}
