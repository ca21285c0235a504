package highwater;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/** Reads the batches of a segment file (format 2), whether its broker is up or not. */
final class Batches {
    private static final int HEADER = 61;
    private static final int CODEC = 7;
    private static final int CONTROL = 1 << 5;

    /**
     * `end` is the offset after the last record, `fileEnd` the position after the batch, in bytes. A compressed batch
     * has no `values`: only those of the metadata log are needed, which is never compressed.
     */
    record Batch(long end, int epoch, boolean control, long fileEnd, List<byte[]> values) {}

    private Batches() {}

    /** All complete batches from position `from` on. A missing file has none. */
    static List<Batch> read(Path segment, long from) throws IOException {
        List<Batch> batches = new ArrayList<>();
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.max(0, file.size() - from));
            while (bytes.hasRemaining() && file.read(bytes, from + bytes.position()) >= 0) {}
            bytes.flip();
            while (bytes.remaining() >= HEADER) {
                int start = bytes.position();
                int length = 12 + bytes.getInt(start + 8);
                if (length < HEADER || bytes.remaining() < length) {
                    break; // The batch is being written, or its broker ended while writing it.
                }
                long end = bytes.getLong(start) + bytes.getInt(start + 23) + 1;
                boolean control = (bytes.getShort(start + 21) & CONTROL) != 0;
                boolean isCompressed = (bytes.getShort(start + 21) & CODEC) != 0;
                int count = isCompressed ? 0 : bytes.getInt(start + 57);
                ByteBuffer records = bytes.slice(start + HEADER, length - HEADER);
                int epoch = bytes.getInt(start + 12);
                bytes.position(start + length);
                batches.add(new Batch(end, epoch, control, from + start + length, values(records, count)));
            }
        } catch (NoSuchFileException none) {
            return batches;
        }
        return batches;
    }

    private static List<byte[]> values(ByteBuffer records, int count) {
        ByteBufferAccessor input = new ByteBufferAccessor(records);
        List<byte[]> values = new ArrayList<>();
        for (int record = 0; record < count; record++) {
            int next = input.readVarint();
            next += records.position();
            records.get(); // attributes
            input.readVarlong(); // timestamp
            input.readVarint(); // offset
            int key = input.readVarint();
            records.position(records.position() + Math.max(0, key));
            byte[] value = new byte[Math.max(0, input.readVarint())];
            records.get(value);
            values.add(value);
            records.position(next);
        }
        return values;
    }
}
