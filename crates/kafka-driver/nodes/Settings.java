package org.apache.kafka.controller;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/** The configuration of a run. */
record Settings(int brokers, boolean hasSmallFetches, JsonNode rules, Map<String, String> values) {
    static final String CLUSTER = "highwaterhighwaterhigA";
    static final TopicIdPartition PARTITION = new TopicIdPartition(new Uuid(7, 7), 0, "t");
    static final String MIN_INSYNC = "min.insync.replicas", ELR = "eligible.leader.replicas.version";
    static final String UNCLEAN = "unclean.leader.election.enable", FLUSH = "flush.messages";

    private record Known(String name, String safe, String pattern, String expected) {}

    private static final List<Known> KNOWN = List.of(
        new Known(MIN_INSYNC, "2", "[1-8]", "1 to 8"),
        new Known(UNCLEAN, "false", "true|false", "true or false"),
        new Known(FLUSH, "1", "[1-9]\\d{0,17}|" + Long.MAX_VALUE, "a positive number"),
        new Known(ELR, "1", "[01]", "0 or 1"));

    static Settings of(JsonNode start) {
        JsonNode config = start.get("config");
        return new Settings(start.get("nodes").asInt(), start.get("seed").asLong() % 2 == 1, config,
            parse(config.get("settings").asText()));
    }

    /** Why these settings cannot be obeyed, or null. */
    static String refusal(String text) {
        try {
            parse(text);
            return null;
        } catch (IllegalArgumentException refused) {
            return refused.getMessage();
        }
    }

    private static Map<String, String> parse(String text) {
        var values = new HashMap<String, String>();
        for (String setting : text.split("[\\s,]+")) {
            if (setting.isEmpty() || setting.equals("safe")) continue;
            String[] parts = setting.replace("log.flush.interval.messages", FLUSH).split("=", 2);
            Known known = KNOWN.stream().filter(it -> it.name.equals(parts[0])).findAny().orElseThrow(() ->
                new IllegalArgumentException(parts[0] + " is not simulated; the settings are " + KNOWN.stream()
                    .map(Known::name).toList()));
            if (parts.length < 2 || !parts[1].matches(known.pattern) || values.put(parts[0], parts[1]) != null) {
                throw new IllegalArgumentException(setting + ": give it once, with the value " + known.expected);
            }
        }
        KNOWN.forEach(it -> values.putIfAbsent(it.name, it.safe));
        return values;
    }

    boolean has(String rule) { return rules.get(rule).asBoolean(); }

    List<Integer> ids() { return IntStream.rangeClosed(1, brokers).boxed().toList(); }

    static Uuid directory(int broker) { return new Uuid(9, 1000 + broker); }
}
