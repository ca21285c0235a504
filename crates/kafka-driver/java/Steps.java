package highwater;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Performs the steps of a run, and observes their effects. */
final class Steps {
    static final List<String> NAMES = List.of(
            "write", "read", "kill", "stop", "start", "lose-power", "write-out", "pause", "resume", "fence", "cut",
            "heal", "hold", "release", "reassign", "configure", "replace-disk");
    private static final int LEADER_SECONDS = 300;

    private final Cluster cluster;
    private final Clients clients;
    private final Logs logs;
    /** The last observation, and the time of the last change or step. */
    private ObjectNode seen;
    private long since;
    /** All messages held since the last step. Nodes give up held messages, and send them again. */
    private final Set<JsonNode> held = new HashSet<>();

    Steps(Cluster cluster) {
        this.cluster = cluster;
        clients = new Clients(cluster.settings.producer);
        logs = new Logs(cluster, clients);
    }

    /** Starts another run, with this many logs. */
    void begin(int number) throws Exception {
        logs.begin(number);
        cluster.forgetCopies();
    }

    void take(JsonNode step) throws Exception {
        try {
            act(step);
        } finally {
            seen = null;
            held.clear();
        }
    }

    private void act(JsonNode step) throws Exception {
        String name = step.path("op").asText();
        switch (name) {
            case "write" -> write(step);
            case "read" -> read(step);
            case "kill" -> {
                cluster.kill(up(step));
                notice(step);
            }
            case "fence" -> cluster.fence(broker(step));
            case "stop" -> stop(up(step));
            case "start" -> start(step);
            case "lose-power" -> {
                cluster.losePower(broker(step));
                notice(step);
            }
            case "replace-disk" -> cluster.replaceDisk(broker(step));
            case "write-out" -> cluster.writeOut(broker(step));
            case "pause" -> {
                up(step).pause();
                notice(step);
            }
            case "resume" -> up(step).resume();
            case "cut" -> cluster.traffic.cut(node(step, "from"), node(step, "to"));
            case "heal" -> {
                if (!cluster.traffic.heal(node(step, "from"), node(step, "to"))) {
                    throw Answer.refused("the link was not cut");
                }
            }
            case "hold" -> hold(messages(step));
            case "release" -> {
                if (!cluster.traffic.release(messages(step))) {
                    throw Answer.refused("no such messages are held: \"release\" needs the fields that \"hold\" had");
                }
            }
            case "reassign" -> Topic.reassign(cluster, Settings.numbers(needed(step, "replicas")));
            case "configure" -> Topic.configure(cluster, needed(step, "min_insync_replicas").asInt());
            default -> throw Answer.cannot("there is no step \"" + name + "\"; there are " + String.join(", ", NAMES));
        }
    }

    private static JsonNode needed(JsonNode step, String field) {
        if (!step.hasNonNull(field)) {
            throw Answer.error("\"" + field + "\" is missing in " + step);
        }
        return step.get(field);
    }

    private Node broker(JsonNode step) {
        return cluster.broker(Settings.number(needed(step, "node")));
    }

    private Node up(JsonNode step) {
        Node broker = broker(step);
        if (!broker.isUp()) {
            throw Answer.refused("broker " + broker.id + " is down");
        }
        return broker;
    }

    /** Fences a stopped broker. With `"noticed": false`, the controller must notice by itself. */
    private void notice(JsonNode step) throws IOException {
        if (step.path("noticed").asBoolean(true)) {
            cluster.fence(broker(step));
        }
    }

    /** Shuts a broker down. It asks the controller to move its partitions, and waits for the answer. */
    private void stop(Node broker) throws Exception {
        if (cluster.traffic.holds(Cluster.heartbeat(broker))) {
            throw Answer.refused("broker " + broker.id + " cannot shut down while its heartbeats are held");
        }
        cluster.stop(broker);
    }

    private void start(JsonNode step) throws IOException {
        Node broker = broker(step);
        if (broker.isUp()) {
            throw Answer.refused("broker " + broker.id + " is up");
        }
        cluster.start(broker);
    }

    /** The node at an end of a link: a broker or the controller. */
    private String node(JsonNode step, String field) {
        JsonNode node = needed(step, field);
        return node.asText().equals(Cluster.CONTROLLER)
                ? Cluster.CONTROLLER
                : "" + cluster.broker(Settings.number(node)).id;
    }

    private Traffic.Hold messages(JsonNode step) {
        String kind = step.hasNonNull("kind") ? step.get("kind").asText() : null;
        String from = step.hasNonNull("from") ? node(step, "from") : null;
        String to = step.hasNonNull("to") ? node(step, "to") : null;
        boolean onlyAnswers = kind != null && kind.endsWith(Traffic.ANSWER);
        String asked = onlyAnswers ? kind.substring(0, kind.length() - Traffic.ANSWER.length()) : kind;
        return new Traffic.Hold(asked, from, to, onlyAnswers);
    }

    /** Holds messages. A broker whose heartbeats are held is fenced immediately, without waiting for the timeout. */
    private void hold(Traffic.Hold messages) throws IOException {
        cluster.traffic.hold(messages);
        if (Cluster.HEARTBEAT.equals(messages.kind()) && messages.from() != null && !messages.onlyAnswers()) {
            cluster.fence(cluster.broker(Integer.parseInt(messages.from())));
        }
    }

    /** Returns when the record is in the log or was refused, so that later steps cannot overtake it. */
    private void write(JsonNode step) throws Exception {
        int number = needed(step, "write").asInt();
        if (step.path("log").asInt(1) > 1) {
            logs.write(number, step.get("log").asInt(), needed(step, "value").asText(), step.path("ack").asText("all"));
            return;
        }
        int to = step.hasNonNull("node") ? up(step).id : leader();
        if (to < 0) {
            clients.refuse(number);
            return;
        }
        Path log = cluster.broker(to).data.resolve(Settings.TOPIC + "-0");
        long before = Disk.end(log);
        String key = step.hasNonNull("key") ? step.get("key").asText() : null;
        String acks = step.path("ack").asText("all");
        clients.write(number, key, needed(step, "value").asText(), acks, cluster.ports.get(to));
        cluster.until("the record is written or refused", LEADER_SECONDS,
                () -> clients.haveAnswer(number) || Disk.end(log) > before || cluster.broker(to).isPaused());
    }

    private void read(JsonNode step) throws Exception {
        if (step.path("log").asInt(1) > 1) {
            logs.read(needed(step, "read").asInt(), step.get("log").asInt());
            return;
        }
        int number = needed(step, "read").asInt();
        try {
            clients.read(number, step.hasNonNull("node")
                    ? Topic.read(cluster.ports.get(up(step).id), true, 0)
                    : readAtLeader());
        } catch (IOException why) {
            clients.failRead(number, why.getMessage() == null ? why.toString() : why.getMessage());
        }
    }

    /** All committed records. A new leader gets some time to learn that it leads, and what is committed. */
    private List<Topic.Entry> readAtLeader() throws Exception {
        long limit = System.nanoTime() + Logs.ELECTION_NANOS;
        while (true) {
            try {
                Topic.End end = Topic.end(cluster, Topic.LOG);
                return Topic.read(end.port(), false, end.offset());
            } catch (IOException | Answer why) {
                if (cluster.leader() < 0 || System.nanoTime() > limit) {
                    throw why instanceof IOException failed ? failed : new IOException(why.getMessage());
                }
                Thread.sleep(Logs.RETRY_MILLIS);
            }
        }
    }

    /** The leader, as soon as it serves clients; -1 if there is none. */
    private int leader() throws Exception {
        cluster.until("the leader serves clients", LEADER_SECONDS, () -> {
            int leader = cluster.leader();
            return leader < 0 || cluster.broker(leader).isPaused() || Topic.readyLeader(cluster) >= 0;
        });
        return cluster.leader();
    }

    /** Adds the fields that `play` compares, and a note with further facts about the run. */
    void observe(ObjectNode answer) throws IOException {
        cluster.metadata.describe(answer);
        ObjectNode nodes = answer.putObject("nodes");
        for (Node broker : cluster.brokers.values()) {
            ObjectNode node = nodes.putObject("" + broker.id).put("up", cluster.isIn(broker));
            node.put("end", Disk.end(broker.data.resolve(Settings.TOPIC + "-0")));
            Integer port = cluster.ports.get(broker.id);
            long highWatermark = broker.isUp() && !broker.isPaused() && port != null ? Topic.highWatermark(port) : -1;
            if (highWatermark >= 0) {
                node.put("hw", highWatermark);
            }
        }
        clients.describe(answer.putArray("answers"));
        cluster.traffic.describe(answer.putArray("held"));
        cluster.metadata.note(answer.putObject("note"));
        answer.put("at_rest", isAtRest(answer));
    }

    /** Whether no node is starting, and nothing has changed for so long that silent brokers have been fenced. */
    private boolean isAtRest(ObjectNode answer) throws IOException {
        ObjectNode now = answer.deepCopy();
        boolean isNews = false;
        for (JsonNode message : now.remove("held")) {
            isNews |= held.add(message);
        }
        if (isNews || !now.equals(seen)) {
            seen = now;
            since = System.nanoTime();
        }
        for (Node broker : cluster.brokers.values()) {
            if (broker.isUp() && !cluster.isIn(broker)) {
                return false;
            }
        }
        long quiet = 2 * Math.max(Options.sessionMillis(), cluster.settings.sessionMillis());
        return !logs.isReading() && System.nanoTime() - since > quiet * 1_000_000;
    }
}
