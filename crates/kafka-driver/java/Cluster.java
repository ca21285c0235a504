package highwater;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.metadata.PartitionRegistration;

/** A controller, its brokers, and a relay in front of each. */
final class Cluster {
    private static final int START_SECONDS = 600;
    static final String CONTROLLER = "controller";
    static final String HEARTBEAT = "broker-heartbeat";

    final Settings settings;
    final Traffic traffic = new Traffic();
    final Map<Integer, Node> brokers = new TreeMap<>();
    /** The port of each broker for clients. */
    final Map<Integer, Integer> ports = new TreeMap<>();
    final MetadataLog metadata;
    private final Requests requests;
    private final Node controller;
    private final Snapshots snapshots;
    private final String cluster = Uuid.randomUuid().toString().replaceFirst("^-", "A");
    private int controllerPort;
    private boolean ended;

    Cluster(Settings settings, Requests requests) throws IOException {
        this.settings = settings;
        this.requests = requests;
        Reaper reaper = new Reaper();
        int free = settings.brokers.stream().mapToInt(Integer::intValue).max().orElse(0) + 1;
        controller = new Node(Math.max(100, free), settings.folder, reaper);
        metadata = new MetadataLog(controller.data);
        for (int id : settings.brokers) {
            brokers.put(id, new Node(id, settings.folder, reaper));
        }
        snapshots = new Snapshots(settings.folder.resolve("copies"));
    }

    boolean hasStarted() {
        return !ports.isEmpty();
    }

    /** Deletes the copies of earlier runs. */
    void forgetCopies() throws IOException {
        snapshots.forget();
    }

    /** Returns when the topic has its first leader, and this leader is ready for clients. */
    void start() throws Exception {
        if (!ports.isEmpty()) {
            throw Answer.error("\"start\" came twice");
        }
        Files.createDirectories(settings.folder);
        Options.write(settings.folder);
        controllerPort = freePort();
        int relay = new Relay(traffic, CONTROLLER, controllerPort).port();
        Options.controller(controller, controllerPort, relay, settings.properties);
        launch(controller, cluster);
        for (Node broker : brokers.values()) {
            int clients = freePort();
            int others = freePort();
            ports.put(broker.id, clients);
            int relayed = new Relay(traffic, "" + broker.id, others).port();
            Options.broker(broker, controller, relay, clients, others, relayed, settings.properties);
            launch(broker, cluster);
        }
        until("all brokers are registered", START_SECONDS, () -> {
            for (Node broker : brokers.values()) {
                if (!broker.isUp()) {
                    throw Answer.error("broker " + broker.id + " has ended; see " + broker.id + ".log");
                }
            }
            return metadata.unfenced().containsAll(settings.brokers);
        });
        Topic.create(this);
        until("the topic has a leader", START_SECONDS, () -> Topic.readyLeader(this) >= 0);
        Archive.make(broker(leader()).process());
    }

    private void launch(Node node, String cluster) throws Exception {
        Kafka.format(cluster, node.properties(), settings.hasEligibleReplicas);
        node.start(-1);
    }

    /** Restarts a broker. */
    void start(Node broker) throws IOException {
        broker.start(metadata.registration(broker.id));
    }

    static Traffic.Message heartbeat(Node broker) {
        return new Traffic.Message(HEARTBEAT, "" + broker.id, CONTROLLER, false);
    }

    /**
     * Whether a broker runs, and has been unfenced since its last start. A broker whose heartbeats are held cannot be
     * unfenced, so it only needs a new registration.
     */
    boolean isIn(Node broker) throws IOException {
        boolean isAdmitted = metadata.unfenced().contains(broker.id)
                || traffic.holds(heartbeat(broker));
        return broker.isIn(metadata.registration(broker.id), isAdmitted);
    }

    /** A port that the system never assigns to a connection, so that it is free when a broker restarts. */
    private static int freePort() throws IOException {
        for (int attempt = 0; attempt < 1000; attempt++) {
            try (ServerSocket door = new ServerSocket()) {
                int port = ThreadLocalRandom.current().nextInt(12_000, 32_000);
                door.bind(new InetSocketAddress(Wire.HERE, port));
                return port;
            } catch (IOException taken) {
                continue;
            }
        }
        throw Answer.error("found no free port between 12000 and 32000");
    }

    /** A condition to wait for. */
    interface Condition {
        boolean holds() throws Exception;
    }

    void until(String what, int seconds, Condition condition) throws Exception {
        long limit = System.nanoTime() + seconds * 1_000_000_000L;
        while (!condition.holds()) {
            if (!controller.isUp()) {
                throw Answer.error("the controller has ended; see " + controller.id + ".log");
            }
            if (requests.areOver()) {
                throw Answer.error("standard input has ended, so nobody waits until " + what);
            }
            if (System.nanoTime() > limit) {
                throw Answer.error("waited " + seconds + " s, but not so: " + what);
            }
            Thread.sleep(50);
        }
    }

    Node broker(int id) {
        Node broker = brokers.get(id);
        if (broker == null) {
            throw Answer.error("there is no broker " + id);
        }
        return broker;
    }

    /** The leader according to the controller, or -1. */
    int leader() throws IOException {
        PartitionRegistration partition = metadata.partition();
        return partition == null ? -1 : partition.leader;
    }

    /** The port of a broker that can answer, preferably the leader. */
    int anyPort() throws IOException {
        List<Integer> candidates = new ArrayList<>(ports.keySet());
        int leader = leader();
        candidates.sort((one, other) -> Boolean.compare(other == leader, one == leader));
        for (int id : candidates) {
            if (broker(id).isUp() && !broker(id).isPaused()) {
                return ports.get(id);
            }
        }
        throw Answer.refused("no broker is up");
    }

    /**
     * Lets the controller fence a broker immediately, as it would after `broker.session.timeout.ms` without heartbeats.
     * So this timeout can be long, and brokers on a busy machine are not fenced by mistake. A running broker will ask
     * to be unfenced.
     */
    void fence(Node broker) throws IOException {
        long registration = metadata.registration(broker.id);
        if (metadata.unfenced().contains(broker.id)) {
            BrokerHeartbeatRequestData request = new BrokerHeartbeatRequestData()
                    .setBrokerId(broker.id)
                    .setBrokerEpoch(registration)
                    .setCurrentMetadataOffset(registration)
                    .setWantFence(true);
            BrokerHeartbeatResponseData answer = new BrokerHeartbeatResponseData();
            Wire.ask(controllerPort, ApiKeys.BROKER_HEARTBEAT, 0, request, answer, 30_000);
            if (answer.errorCode() != 0) {
                throw Answer.refused("the controller does not fence broker " + broker.id + ": "
                        + Errors.forCode(answer.errorCode()));
            }
        }
    }

    void kill(Node broker) throws Exception {
        broker.kill();
        traffic.end("" + broker.id);
        snapshots.take(broker, "killed");
        Disk.loseBatches(broker.data, settings.lostBatches());
    }

    void stop(Node broker) throws Exception {
        broker.stop();
        traffic.end("" + broker.id);
        snapshots.takeWritten(broker, "stopped");
        Disk.loseBatches(broker.data, settings.lostBatches());
    }

    void losePower(Node broker) throws Exception {
        broker.kill();
        traffic.end("" + broker.id);
        Disk.losePower(broker.data, snapshots.written(broker), broker.syncs.ends());
        snapshots.takeWritten(broker, "lost-power");
        Disk.loseBatches(broker.data, settings.lostBatches());
    }

    /** Gives a stopped broker an empty disk. Formatting gives its folder a new id, which the controller sees. */
    void replaceDisk(Node broker) throws Exception {
        if (broker.isUp()) {
            throw Answer.refused("broker " + broker.id + " is up");
        }
        Disk.delete(broker.data);
        broker.syncs.forget();
        Kafka.format(cluster, broker.properties(), settings.hasEligibleReplicas);
        snapshots.takeWritten(broker, "replaced-disk");
    }

    /** Marks the current files of this broker as written to disk. */
    void writeOut(Node broker) throws Exception {
        snapshots.takeWritten(broker, "written-out");
    }

    /** Ends all processes, and returns copies of their folders. */
    List<String> stop() throws Exception {
        end();
        for (Node broker : brokers.values()) {
            snapshots.take(broker, "end");
        }
        snapshots.take(controller, "end");
        return snapshots.all();
    }

    void end() throws InterruptedException {
        if (!ended) {
            ended = true;
            for (Node broker : brokers.values()) {
                broker.kill();
            }
            controller.kill();
        }
    }
}
