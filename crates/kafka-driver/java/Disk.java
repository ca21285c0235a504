package highwater;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Copies brokers' folders, and simulates their loss of data.
 *
 * <p>Kafka does not wait for its disk: a record is acknowledged when it is in the files of the ISR, which the operating
 * system writes to disk at any later time. A log is synced only when a segment is full, in a clean shutdown, and after
 * `log.flush.interval.messages` or `.ms`, which are off by default. A restart after a crash does not sync it either. So
 * a power loss can remove everything that was added to the last segment since Kafka last synced it, since the system
 * last wrote it to disk, or since the last power loss.
 *
 * <p>All other files are written, synced and then renamed: checkpoints, `leader-epoch-checkpoint`,
 * `partition.metadata`, `quorum-state`. They may refer to lost records, which Kafka repairs on startup. Indexes are
 * rebuilt from the log. Brokers do not sync their copy of the metadata log either, and fetch what it lacks.
 */
final class Disk {
    private Disk() {}

    /** Copies the files that are checked later. A log that is being written may end within a batch. */
    static void copy(Path from, Path to) throws IOException {
        for (Path file : files(from)) {
            String name = file.getFileName().toString();
            if (name.endsWith("index") || name.equals(".lock") || name.endsWith(".tmp")) {
                continue;
            }
            Path copy = to.resolve(from.relativize(file));
            Files.createDirectories(copy.getParent());
            try {
                Files.copy(file, copy);
            } catch (NoSuchFileException renamed) {
                continue; // A running broker replaces its checkpoints.
            }
        }
    }

    /**
     * Removes the unsynced data of a stopped broker. `written` is a copy of the data on disk at an earlier time, or
     * null. `synced` has the offset up to which Kafka has synced each log.
     */
    static void losePower(Path data, Path written, Map<String, Long> synced) throws IOException {
        for (Path file : files(data)) {
            String name = file.getFileName().toString();
            if (name.endsWith("index")) {
                Files.delete(file);
            } else if (name.endsWith(".log") && isLastSegment(file)) {
                Path before = written == null ? null : written.resolve(data.relativize(file));
                long kept = before != null && Files.exists(before) ? common(file, before) : 0;
                long end = synced.getOrDefault(file.getParent().getFileName().toString(), 0L);
                for (Batches.Batch batch : Batches.read(file, 0)) {
                    kept = batch.end() <= end ? Math.max(kept, batch.fileEnd()) : kept;
                }
                cut(file, kept);
            }
        }
    }

    /** Removes the last batches of each log of a stopped broker, synced or not, as a broken disk does. */
    static void loseBatches(Path data, int number) throws IOException {
        for (Path file : number == 0 ? List.<Path>of() : files(data)) {
            // Skip Kafka's own topics.
            if (file.getParent().getFileName().toString().startsWith("__")) {
                continue;
            }
            if (file.toString().endsWith("index")) {
                Files.delete(file);
            } else if (file.toString().endsWith(".log") && isLastSegment(file)) {
                List<Batches.Batch> batches = Batches.read(file, 0);
                int kept = Math.max(0, batches.size() - number);
                cut(file, kept == 0 ? 0 : batches.get(kept - 1).fileEnd());
            }
        }
    }

    private static boolean isLastSegment(Path log) throws IOException {
        List<Path> segments = files(log.getParent()).stream().filter(file -> file.toString().endsWith(".log")).toList();
        return segments.get(segments.size() - 1).equals(log);
    }

    /** Truncates a log after the last complete batch within its first `bytes` bytes. */
    private static void cut(Path log, long bytes) throws IOException {
        long end = 0;
        for (Batches.Batch batch : Batches.read(log, 0)) {
            end = batch.fileEnd() <= bytes ? batch.fileEnd() : end;
        }
        try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
            file.truncate(end);
        }
    }

    /** The length of the common prefix. The log may have been truncated and written again since the copy. */
    private static long common(Path one, Path other) throws IOException {
        long difference = Files.mismatch(one, other);
        return difference < 0 ? Files.size(one) : difference;
    }

    /** The end offset of a log. */
    static long end(Path log) throws IOException {
        Path last = null;
        for (Path file : files(log)) {
            last = file.toString().endsWith(".log") ? file : last;
        }
        if (last == null) {
            return 0;
        }
        List<Batches.Batch> batches = Batches.read(last, 0);
        String start = last.getFileName().toString().replace(".log", "");
        return batches.isEmpty() ? Long.parseLong(start) : batches.get(batches.size() - 1).end();
    }

    static void delete(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /** All files below a folder, sorted by name. A running broker can replace some at any time. */
    private static List<Path> files(Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                files.add(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException why) throws IOException {
                if (why instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE;
                }
                throw why;
            }
        });
        Collections.sort(files);
        return files;
    }
}
