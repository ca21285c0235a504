package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.has;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/** The configuration of a run. Its seed varies what the user has not fixed; saved findings rely on its meaning. */
record Settings(int brokers, int seed, JsonNode rules, boolean drawsUnsynced, Map<String, String> values,
                boolean hasLoad) {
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
        int brokers = start.get("nodes").asInt(), seed = start.get("seed").asInt();
        var values = parse(config.get("settings").asText());
        boolean drawsUnsynced = seed >= 4 && !values.containsKey(FLUSH);
        KNOWN.forEach(it -> values.putIfAbsent(it.name, it.safe));
        // Only eligible leader replicas promise to survive a power loss without syncs.
        drawsUnsynced &= values.get(ELR).equals("1");
        if (drawsUnsynced) values.put(FLUSH, "" + Long.MAX_VALUE);
        return new Settings(brokers, seed, config, drawsUnsynced, values, start.has("load"));
    }

    boolean hasSmallFetches() { return seed % 2 == 1 && !hasLoad; }

    /** Whether the producer never retries, no client lists offsets, and a fetcher has no other partition. */
    boolean isPlain() { return seed < 2; }

    boolean syncsEachRecord() { return values.get(FLUSH).equals("1"); }

    boolean hasElr() { return values.get(ELR).equals("1"); }

    boolean keepsLastEligible() { return has("keep-last-eligible") && !syncsEachRecord(); }

    /** The wider workaround, whose effects are in the messages of saved findings. */
    boolean keepsIntactEligible() { return has("keep-intact-eligible") && !keepsLastEligible() && !syncsEachRecord(); }

    boolean canLose(int id) { return !syncsEachRecord() && !keepsUnsynced(id); }

    boolean fixesMinimum() {
        return rules.get("operator").asInt() == 2 && rules.get("settings").asText().contains(MIN_INSYNC);
    }

    int minimum() { return Integer.parseInt(values.get(MIN_INSYNC)); }

    /** Whether a broker keeps even unsynced records. KIP-966 survives losses on fewer brokers than the minimum. */
    boolean keepsUnsynced(int id) {
        return drawsUnsynced && Math.floorMod(id + 1 - seed / 2, brokers) >= Math.min(minimum(), brokers) - 1;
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
        var words = List.of(text.split("[\\s,]+"));
        for (String setting : words) {
            if (List.of("", "safe", "varied").contains(setting)) continue;
            String[] parts = setting.replace("log.flush.interval.messages", FLUSH).split("=", 2);
            Known known = KNOWN.stream().filter(it -> it.name.equals(parts[0])).findAny().orElseThrow(() ->
                new IllegalArgumentException(parts[0] + " is not simulated; the settings are " + KNOWN.stream()
                    .map(Known::name).toList()));
            if (parts.length < 2 || !parts[1].matches(known.pattern) || values.put(parts[0], parts[1]) != null) {
                throw new IllegalArgumentException(setting + ": give it once, with the value " + known.expected);
            }
        }
        if (words.contains("safe")) values.putIfAbsent(FLUSH, "1");
        return values;
    }

    boolean has(String rule) { return rules.get(rule).asBoolean(); }

    List<Integer> ids() { return IntStream.rangeClosed(1, brokers).boxed().toList(); }

    int spareBrokers() { return rules.get("spares").asInt(); }

    /** The replicas at the start. */
    List<Integer> replicas() { return ids().subList(0, brokers - spareBrokers()); }

    static Uuid directory(int broker) { return new Uuid(9, 1000 + broker); }
}
