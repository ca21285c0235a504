package org.apache.kafka.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/** One step of a node: its input, and its effects. Requests and responses travel in Kafka's wire format. */
final class Step {
    static final ObjectMapper JSON = new ObjectMapper();
    static final int CONTROLLER = 0;

    final JsonNode line, body;
    /** The kind of the message, the name of the timer or action, or else the operation. */
    final String name;
    final ObjectNode answer = JSON.createObjectNode();
    final ArrayNode effects = answer.putArray("effects");
    private final Set<String> passed = new HashSet<>();

    Step(JsonNode line) {
        this.line = line;
        body = line.path("body");
        name = line.get(line.has("kind") ? "kind" : line.has("name") ? "name" : "op").asText();
    }

    boolean isAction() { return line.get("op").asText().equals("act"); }

    int from() { return line.get("from").asInt(); }

    /** Stands for the connection and the correlation id. */
    String correlation() { return body.get("correlation").asText(); }

    short version() { return body.get("version").shortValue(); }

    ObjectNode effect(String kind) { return effects.addObject().putObject(kind); }

    void setTimer(String timer, int ticks) { effect("set_timer").put("name", timer).put("ticks", ticks); }

    /** Returns the message's body. In files, {@code tag} tells messages with the same summary apart. */
    ObjectNode send(int to, String kind, String summary, String tag) {
        return effect("send").put("to", to).put("kind", kind).put("summary", summary).put("text", summary + " #" + tag)
            .putObject("body");
    }

    ObjectNode send(int to, String kind, String summary, String correlation, ApiMessage data, short version) {
        return write(data, version, send(to, kind, summary, correlation).put("correlation", correlation));
    }

    ObjectNode respond(Step request, String summary, ApiMessage data) {
        return send(request.from(), request.name + "Response", summary, request.correlation(), data, request.version());
    }

    /** Replaces the summary of the message that was just sent. Its text stays, because saved findings name it. */
    void showAs(String summary) { ((ObjectNode) effects.get(effects.size() - 1).get("send")).put("summary", summary); }

    /** Tells the search what has happened, so that it goes on from rare steps. */
    void feature(String name) { answer.withArray("features").add(name); }

    void reach(Situation situation, boolean isReached) {
        if (isReached) feature(situation.words);
    }

    /** Reports the check of an invariant that {@link Hello} declares. */
    void check(String invariant, boolean holds, Supplier<String> violation) {
        if (holds && !passed.add(invariant)) return;
        effect("check").put("invariant", invariant).put("violated", holds ? null : violation.get());
    }

    /** States the leader epoch of the message that was just sent. */
    void sentIn(int epoch) { ((ObjectNode) effects.get(effects.size() - 1).get("send")).put("epoch", epoch); }

    /** States the further epochs of the message that was just sent. */
    void sentWith(Epochs epochs) { epochs.addTo((ObjectNode) effects.get(effects.size() - 1).get("send")); }

    ClientResponse asResponse(AbstractResponse response) {
        return new ClientResponse(new RequestHeader(response.apiKey(), version(), "", 0), null, "", 0, 0, false, null,
            null, response);
    }

    static ObjectNode write(ApiMessage data, short version, ObjectNode into) {
        var cache = new ObjectSerializationCache();
        var buffer = ByteBuffer.allocate(data.size(cache, version));
        data.write(new ByteBufferAccessor(buffer), cache, version);
        return into.put("version", version).put("data", buffer.array());
    }

    static <T extends ApiMessage> T read(T empty, JsonNode from) throws IOException {
        empty.read(new ByteBufferAccessor(ByteBuffer.wrap(from.get("data").binaryValue())), from.get("version")
            .shortValue());
        return empty;
    }
}
