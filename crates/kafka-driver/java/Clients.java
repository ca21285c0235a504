package highwater;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;

/** Producers and consumers, and the answers that they received. */
final class Clients {
    private static final int WAIT_MILLIS = 300_000;
    private final Queue<ObjectNode> answers = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    /** The offset from which this run's consumers read. */
    private volatile long begin;

    /** The user's settings for producers. */
    private final Map<String, String> settings;

    Clients(Map<String, String> settings) {
        this.settings = settings;
    }

    /** Starts a run, with new clients that read from this offset on. */
    void begin(long offset) {
        begin = offset;
        answers.clear();
    }

    boolean areIdle() {
        return waiting.get() == 0;
    }

    void add(ObjectNode answer) {
        answers.add(answer);
    }

    /** Moves the new answers to `to`. */
    void describe(ArrayNode to) {
        ObjectNode answer;
        while ((answer = answers.poll()) != null) {
            to.add(answer);
        }
    }

    boolean haveAnswer(int write) {
        return answers.stream().anyMatch(answer -> answer.path("write").asInt(-1) == write);
    }

    /**
     * Sends a record once, because a retry could write it a second time, in another epoch. The answer may come late or
     * never, so do not wait for it.
     */
    void write(int number, String key, String value, String acks, int port) {
        Map<String, Object> options = new HashMap<>(Map.of(
                "bootstrap.servers", "127.0.0.1:" + port,
                "client.id", "write-" + number,
                "acks", acks,
                "enable.idempotence", "false",
                "retries", "0",
                "linger.ms", "0",
                "request.timeout.ms", WAIT_MILLIS,
                "delivery.timeout.ms", WAIT_MILLIS,
                "max.block.ms", WAIT_MILLIS));
        Settings.override(options, settings);
        KafkaProducer<String, String> producer =
                new KafkaProducer<>(options, new StringSerializer(), new StringSerializer());
        waiting.incrementAndGet();
        Thread thread = new Thread(() -> {
            try (producer) {
                ProducerRecord<String, String> record = new ProducerRecord<>(Settings.TOPIC, 0, key, value);
                answers.add(accepted(number, producer.send(record).get()));
            } catch (Exception failed) {
                answers.add(failed(number, failed.getCause() == null ? failed : failed.getCause()));
            } finally {
                waiting.decrementAndGet();
            }
        }, "write " + number);
        thread.setDaemon(true);
        thread.start();
    }

    static ObjectNode accepted(int number, RecordMetadata written) {
        ObjectNode answer = JsonNodeFactory.instance.objectNode().put("write", number).put("accepted", true);
        return written.hasOffset() ? answer.put("offset", written.offset()) : answer;
    }

    /** A write that was not acknowledged. Most errors do not say whether the record was written. */
    static ObjectNode failed(int number, Throwable why) {
        ObjectNode answer = JsonNodeFactory.instance.objectNode().put("write", number).put("accepted", false);
        return answer.put("why", why.getClass().getSimpleName() + ": " + why.getMessage());
    }

    /** Answers a write for which there is no leader. */
    void refuse(int number) {
        answers.add(failed(number, new IllegalStateException("the partition has no leader")));
    }

    /** Answers a read with those of these records that belong to this run. */
    void read(int number, List<Topic.Entry> entries) {
        ObjectNode answer = JsonNodeFactory.instance.objectNode().put("read", number);
        ArrayNode records = answer.putArray("records");
        for (Topic.Entry entry : entries) {
            if (entry.offset() >= begin) {
                records.addArray().add(entry.offset()).add(entry.value());
            }
        }
        answers.add(answer);
    }

    /** Answers a read that did not reach the end. A short read would make the remaining records look lost. */
    void failRead(int number, String why) {
        answers.add(JsonNodeFactory.instance.objectNode().put("read", number).put("failed", why));
    }
}
