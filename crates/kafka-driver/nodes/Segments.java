package org.apache.kafka.controller;

import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.FetchResponse;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The files of a log's segments, by their paths. Each is named after its first offset. */
record Segments(TreeMap<String, byte[]> files) {
    /** A batch, which has one record. {@code end} is its last position in its file. */
    record Batch(int offset, int epoch, int value, boolean hasProducer, boolean isValid, int end) {}

    static List<Batch> batches(byte[] bytes) {
        var all = new ArrayList<Batch>();
        var data =
                new FetchResponseData.PartitionData()
                        .setRecords(
                                new ByteBufferAccessor(ByteBuffer.wrap(bytes))
                                        .readRecords(bytes.length));
        int end = 0;
        for (var it : FetchResponse.recordsOrFail(data).batches()) {
            end += it.sizeInBytes();
            all.add(
                    new Batch(
                            (int) it.baseOffset(),
                            it.partitionLeaderEpoch(),
                            it.iterator().next().value().getInt(),
                            it.hasProducerId(),
                            it.isValid(),
                            end));
        }
        return all;
    }

    List<Batch> batches() {
        return logs().flatMap(name -> batches(files.get(name)).stream()).toList();
    }

    int firstOffset() {
        return logs().findFirst().map(Segments::offsetOf).orElse(0);
    }

    /** The files without the records from this offset on. */
    Segments before(int offset) {
        var kept = new Segments(new TreeMap<>(files));
        int last = Math.max(offset, firstOffset());
        kept.files.keySet().removeIf(name -> offsetOf(name) > last);
        for (String name : kept.logs().toList()) {
            var earlier = batches(files.get(name)).stream().filter(it -> it.offset < offset);
            kept.files.put(
                    name,
                    Arrays.copyOf(files.get(name), earlier.mapToInt(Batch::end).max().orElse(0)));
        }
        return kept;
    }

    /** The files if the last one has grown, but its last bytes have not reached the disk. */
    Segments torn() {
        var copy = new TreeMap<>(files);
        String name = Collections.max(logs().toList());
        byte[] bytes = files.get(name).clone();
        // A record ends with four bytes of its value, and a count of headers.
        Arrays.fill(bytes, Math.max(0, bytes.length - 5), bytes.length, (byte) 0);
        copy.put(name, bytes);
        return new Segments(copy);
    }

    private Stream<String> logs() {
        return files.keySet().stream().filter(it -> it.endsWith(".log"));
    }

    private static int offsetOf(String name) {
        return Integer.parseInt(name, name.indexOf('/') + 1, name.indexOf('.'), 10);
    }
}
