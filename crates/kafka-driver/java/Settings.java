package highwater;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import kafka.server.KafkaConfig;
import org.apache.kafka.clients.producer.ProducerConfig;

/** The settings of a run. */
final class Settings {
    static final String TOPIC = "orders";
    private static final String PRODUCER = "producer.";
    private static final String LISTENER = "listener.name.";
    private static final String LOST_BATCHES = "disk.lost.batches";
    private static final String MIN_ISR = "min.insync.replicas";
    /** Settings that would have no effect or break the driver, separated by spaces, each group with the reason. */
    private static final Map<String, String> FIXED = Map.of(
            "process.roles node.id broker.id controller.quorum.voters controller.quorum.bootstrap.servers",
            "the driver runs one controller, and a broker for each node of the scenario; leave it out",
            "listeners advertised.listeners controller.listener.names listener.security.protocol.map "
                    + "inter.broker.listener.name security.inter.broker.protocol producer.bootstrap.servers "
                    + "producer.security.protocol",
            "the driver relays plain text between ports of its choice on this machine; leave it out",
            "log.dir log.dirs metadata.log.dir",
            "the driver keeps each node's data in the folder of the run; choose its place with --out",
            "num.partitions default.replication.factor",
            "the driver assigns the replicas of its topics; set their number with the model's --nodes or "
                    + "--replication-factor, or in the \"parameters\" of the scenario file",
            "producer.key.serializer producer.value.serializer producer.transactional.id",
            "the driver writes text, without transactions; leave it out",
            "producer.partitioner.class producer.partitioner.ignore.keys producer.partitioner.availability.timeout.ms "
                    + "producer.partitioner.adaptive.partitioning.enable",
            "the driver chooses the partition of each record; leave it out");

    final Path folder;
    final List<Integer> brokers;
    /** The replicas, in order of preference: the first is the first leader. */
    final List<Integer> replicas;
    final int minInsyncReplicas;
    /** Whether the controller tracks eligible leader replicas (KIP-966), the default since Kafka 4.1. */
    final boolean hasEligibleReplicas;
    /** Settings of all nodes, as in `server.properties`. */
    final Map<String, String> properties = new TreeMap<>();
    /** Settings of producers. */
    final Map<String, String> producer = new TreeMap<>();

    /** Number of batches that each log loses at its end whenever its broker stops. */
    private int lostBatches;

    /** `arguments` are settings as in `server.properties`. Those with the prefix `producer.` are for producers. */
    Settings(JsonNode hello, String[] arguments) {
        String format = hello.path("format").asText();
        if (!format.equals("highwater-driver/1")) {
            throw Answer.error("this driver speaks highwater-driver/1, not " + format);
        }
        if (!hello.hasNonNull("folder")) {
            throw Answer.error("\"folder\" is missing: where the run may keep its files");
        }
        folder = Path.of(hello.get("folder").asText()).toAbsolutePath().normalize();
        JsonNode settings = hello.path("settings");
        brokers = numbers(hello.path("nodes"));
        replicas = settings.has("replicas") ? numbers(settings.get("replicas")) : brokers;
        hasEligibleReplicas = settings.path("eligible_leader_replicas").asBoolean(true);
        JsonNode more = settings.path("properties");
        more.fieldNames().forEachRemaining(name -> properties.put(name, more.get(name).asText()));
        JsonNode ofProducers = settings.path("producer");
        ofProducers.fieldNames().forEachRemaining(name -> take(PRODUCER + name, ofProducers.get(name).asText()));
        for (String argument : arguments) {
            String[] setting = argument.split("=", 2);
            if (setting.length < 2) {
                throw Answer.error("expected a setting of Kafka, as in name=value, not \"" + argument + "\"");
            }
            take(setting[0], setting[1]);
        }
        minInsyncReplicas = minInsyncReplicas(settings.path("min_insync_replicas"));
        if (brokers.isEmpty()) {
            throw Answer.error("\"nodes\" names no broker: scenarios of the models kraft:... and isr do, while kip:... is "
                    + "about versions that had no KRaft");
        }
        if (replicas.isEmpty() || !brokers.containsAll(replicas)) {
            throw Answer.error("\"replicas\" must name at least one broker, and only those of \"nodes\"");
        }
    }

    /** The topics' value, which overrides that of the brokers. The model depends on it, so the two must agree. */
    private int minInsyncReplicas(JsonNode ofScenario) {
        String given = properties.getOrDefault(MIN_ISR, ofScenario.asText("1")).trim();
        if (!given.matches("[0-9]{1,6}")) {
            throw Answer.error(MIN_ISR + " is \"" + given + "\", expected a number of replicas");
        }
        int number = Integer.parseInt(given);
        if (number != ofScenario.asInt(number)) {
            throw Answer.refused(MIN_ISR + "=" + given + " contradicts the scenario, which has " + ofScenario
                    + "; set it with the model's --min-insync-replicas or --min-isr, or in the \"parameters\" of the "
                    + "scenario file");
        }
        return number;
    }

    /** Refuses unknown names. Kafka would ignore them, so that a misspelt setting had no effect. */
    private void take(String name, String value) {
        FIXED.forEach((names, why) -> {
            if (List.of(names.split(" ")).contains(name)) {
                throw Answer.refused(name + " cannot be set: " + why);
            }
        });
        if (name.equals(LOST_BATCHES)) {
            if (!value.matches("[0-9]{1,6}")) {
                throw Answer.error(name + " is \"" + value + "\", expected a number of batches from 0 to 999999");
            }
            lostBatches = Integer.parseInt(value);
        } else if (name.startsWith(PRODUCER)) {
            String own = name.substring(PRODUCER.length());
            if (!ProducerConfig.configNames().contains(own)) {
                throw Answer.error("Kafka's producers have no setting \"" + own + "\"");
            }
            producer.put(own, own.equals("acks") && value.equals("-1") ? "all" : value);
        } else if (KafkaConfig.configNames().contains(name) || name.startsWith(LISTENER)) {
            properties.put(name, value);
        } else {
            throw Answer.error("Kafka's brokers have no setting \"" + name + "\"; those of producers begin with "
                    + PRODUCER);
        }
    }

    /** Adds the user's settings to a producer's options, and adapts those options that Kafka would then reject. */
    static void override(Map<String, Object> options, Map<String, String> user) {
        options.putAll(user);
        ToLongFunction<String> number = name -> Long.parseLong(options.getOrDefault(name, 0).toString().trim());
        if (Boolean.parseBoolean(user.get("enable.idempotence"))) {
            options.put("retries", user.getOrDefault("retries", "" + Integer.MAX_VALUE));
        } else if (number.applyAsLong("retries") == 0
                || number.applyAsLong("max.in.flight.requests.per.connection") > 5) {
            options.put("enable.idempotence", false);
        }
        long linger = number.applyAsLong("linger.ms");
        long request = number.applyAsLong("request.timeout.ms");
        long delivery = number.applyAsLong("delivery.timeout.ms");
        if (!user.containsKey("delivery.timeout.ms")) {
            options.put("delivery.timeout.ms", (int) Math.min(Math.max(delivery, linger + request), Integer.MAX_VALUE));
        } else if (!user.containsKey("request.timeout.ms")) {
            options.put("request.timeout.ms", (int) Math.min(request, delivery - linger));
        }
    }

    /** The time without heartbeats after which the controller fences a broker. */
    long sessionMillis() {
        String given = properties.get("broker.session.timeout.ms");
        return given == null ? Options.sessionMillis() : Long.parseLong(given.trim());
    }

    int lostBatches() {
        return lostBatches;
    }

    /** The numbers of brokers, whose names are their `node.id`. */
    static List<Integer> numbers(JsonNode names) {
        List<Integer> numbers = new ArrayList<>();
        for (JsonNode name : names) {
            numbers.add(number(name));
        }
        return numbers;
    }

    static int number(JsonNode name) {
        String text = name.asText();
        if (!text.matches("[0-9]{1,6}")) {
            throw Answer.error("brokers of Kafka are numbers from 0 to 999999, not \"" + text + "\"");
        }
        return Integer.parseInt(text);
    }
}
