package highwater;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Writes the configuration files of nodes. */
final class Options {
    /** Times and buffers that tolerate busy machines. Settings that keep records safe are unchanged. */
    private static final String QUICK = """
            initial.broker.registration.timeout.ms=600000
            controller.quorum.request.timeout.ms=20000
            replica.high.watermark.checkpoint.interval.ms=500
            group.initial.rebalance.delay.ms=0
            offsets.topic.replication.factor=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            log.cleaner.dedupe.buffer.size=4194304
            """;

    /** Minimum and maximum. */
    private static final long[] SESSION_MILLIS = {10_000, 60_000};
    /** The session timeout, as a multiple of this program's startup time. */
    private static final int SESSION_BY_START = 10;
    private static final long FIRST_USE = System.currentTimeMillis();

    private Options() {}

    /** Writes the options of the Java virtual machine and of both logging libraries. */
    static void write(Path folder) throws IOException {
        String jars = System.getProperty("java.class.path");
        jars = jars.substring(0, jars.lastIndexOf(File.pathSeparator)); // The last entry is this driver.
        // Codecs unpack their native libraries, which a killed node does not delete.
        Path temporary = Files.createDirectories(folder.resolve("tmp"));
        Path log4j = folder.resolve("log4j.properties");
        Files.writeString(log4j, """
                log4j.rootLogger=INFO,out
                log4j.appender.out=org.apache.log4j.ConsoleAppender
                log4j.appender.out.layout=org.apache.log4j.PatternLayout
                log4j.appender.out.layout.ConversionPattern=%d %p %m (%c)%n
                """ + debug("log4j.logger.%s=DEBUG"));
        Files.writeString(folder.resolve("java.options"), String.join("\n",
                "-Xmx300m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", Archive.option(),
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=info",
                "-Dorg.slf4j.simpleLogger.showDateTime=true",
                "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS",
                debug("-Dorg.slf4j.simpleLogger.log.%s=debug"),
                "-Dorg.apache.logging.log4j.level=INFO",
                quoted("-Dlog4j.configuration=" + log4j.toUri()),
                quoted("-Djava.io.tmpdir=" + temporary),
                "-cp", quoted(jars), ""));
    }

    /** A line in this format for each logger that must write at the level DEBUG. */
    private static String debug(String format) {
        return String.join("\n", Syncs.LOGGERS.stream().map(format::formatted).toList());
    }

    static String quoted(String option) {
        return '"' + option.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    static void controller(Node node, int port, int relay, Map<String, String> more) throws IOException {
        // Since Kafka 3.9, a controller advertises its address to brokers. Earlier versions reject this setting.
        String advertised = Kafka.isAtLeast(3, 9) ? "advertised.listeners=CONTROLLER://127.0.0.1:" + relay : "";
        // The controller drops heartbeats that have waited for half of this interval.
        String patience = "broker.heartbeat.interval.ms=20000";
        String listeners = "listeners=CONTROLLER://127.0.0.1:" + port;
        write(node, "controller", node.id, relay, more, listeners, advertised, patience);
    }

    static void broker(
            Node node, Node controller, int controllerRelay, int clients, int others, int relay,
            Map<String, String> more) throws IOException {
        write(node, "broker", controller.id, controllerRelay, more,
                "listeners=CLIENTS://127.0.0.1:" + clients + ",BROKERS://127.0.0.1:" + others,
                "advertised.listeners=CLIENTS://127.0.0.1:" + clients + ",BROKERS://127.0.0.1:" + relay,
                "inter.broker.listener.name=BROKERS",
                "broker.heartbeat.interval.ms=500"); // A broker is unfenced in response to a heartbeat.
    }

    private static void write(
            Node node, String role, int controller, int relay, Map<String, String> more, String... listeners)
            throws IOException {
        Files.writeString(node.properties(), """
                process.roles=%s
                node.id=%d
                controller.quorum.voters=%d@127.0.0.1:%d
                controller.listener.names=CONTROLLER
                listener.security.protocol.map=CONTROLLER:PLAINTEXT,CLIENTS:PLAINTEXT,BROKERS:PLAINTEXT
                log.dirs=%s
                """.formatted(role, node.id, controller, relay, escaped(node.data))
                + String.join("\n", listeners) + "\n" + QUICK
                + "broker.session.timeout.ms=" + sessionMillis() + "\n" + settings(more));
    }

    /**
     * The time without heartbeats after which the controller fences a broker. Since Kafka 4.0, a killed broker cannot
     * return earlier, so the time is short on fast machines: it depends on how long this program took to start.
     */
    static long sessionMillis() {
        long started = ManagementFactory.getRuntimeMXBean().getStartTime();
        long needed = SESSION_BY_START * (FIRST_USE - started);
        return Kafka.isAtLeast(4, 0) ? Math.max(SESSION_MILLIS[0], Math.min(needed, SESSION_MILLIS[1])) : SESSION_MILLIS[1];
    }

    /** The user's settings. They come last, so that they override others. */
    private static String settings(Map<String, String> more) {
        StringBuilder lines = new StringBuilder();
        more.forEach((name, value) -> lines.append(name).append('=').append(value).append('\n'));
        return lines.toString();
    }

    /** Escapes a path for properties files. */
    private static String escaped(Path path) {
        return path.toString().replace("\\", "\\\\");
    }
}
