package highwater;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How far a broker has synced each log, according to its own output. Its checkpoint of recovery points would be up to a
 * minute old. A broker announces a sync before it begins, so a sync that was under way counts as complete.
 */
final class Syncs {
    /** The loggers that announce syncs, at the level DEBUG. The name depends on the version. */
    static final List<String> LOGGERS =
            List.of("kafka.log.UnifiedLog", "org.apache.kafka.storage.internals.log.UnifiedLog");
    private static final Pattern LINE = Pattern.compile("\\[UnifiedLog partition=([^,]+), dir=.*\\] "
            + "(?:Flushing log up to offset .*with recovery point ([0-9]+)|Truncating to offset ([0-9]+))");

    private final Path output;
    private final Map<String, Long> ends = new HashMap<>();
    private long position;

    Syncs(Path output) {
        this.output = output;
    }

    /** The offset after the synced records of each log, by the name of its folder. The broker must be down. */
    Map<String, Long> ends() throws IOException {
        try (FileChannel file = FileChannel.open(output).position(position)) {
            BufferedReader lines = new BufferedReader(Channels.newReader(file, StandardCharsets.ISO_8859_1));
            String line;
            while ((line = lines.readLine()) != null) {
                Matcher found = LINE.matcher(line);
                if (!found.find()) {
                    continue;
                }
                long before = ends.getOrDefault(found.group(1), 0L);
                ends.put(found.group(1), found.group(2) != null
                        ? Math.max(before, Long.parseLong(found.group(2)))
                        : Math.min(before, Long.parseLong(found.group(3))));
            }
            position = file.position();
        }
        return ends;
    }

    /** Ignores all syncs so far. */
    void forget() throws IOException {
        ends().clear();
    }
}
