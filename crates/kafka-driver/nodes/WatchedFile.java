package org.apache.kafka.controller;

import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.storage.internals.checkpoint.OffsetCheckpoints;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.FileNotFoundException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/**
 * A checkpoint that is being written, which notes whether Kafka syncs it. No subclass can see a
 * call of {@code getFD().sync()}, so Kafka's classes of checkpoints are loaded with our names in
 * place of the JDK's.
 */
public final class WatchedFile extends FileOutputStream {
    /** The files that have been written since their last sync, under their final names. */
    static final Set<Path> UNSYNCED = new HashSet<>();

    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;

    /** The length of each other kind of constant in a class file, by its tag. */
    private static final int[] LENGTHS = {
        0, 0, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2
    };

    private final Path path;

    /** Stands for a FileDescriptor. */
    public final class Descriptor {
        private Descriptor() {}

        /** Notes the sync. */
        public void sync() {
            UNSYNCED.remove(path);
        }
    }

    /** Opens a checkpoint, or the temporary file that will replace it. */
    public WatchedFile(File file) throws FileNotFoundException {
        super(file);
        path = Path.of(file.getAbsolutePath().replaceFirst("\\.tmp$", ""));
    }

    /** Stands for {@code getFD}. */
    public Descriptor descriptor() {
        return new Descriptor();
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        UNSYNCED.add(path);
        super.write(bytes, offset, length);
    }

    /** A build that syncs through the channel is trusted. */
    @Override
    public FileChannel getChannel() {
        UNSYNCED.remove(path);
        return super.getChannel();
    }

    /** Must come before Kafka uses any checkpoint. */
    static void install() throws IOException, IllegalAccessException {
        load(MetadataVersion.class, "CheckpointFile");
        load(OffsetCheckpoints.class, "CleanShutdownFileHandler");
        load(OffsetCheckpoints.class, "PartitionMetadataFile");
    }

    private static void load(Class<?> neighbour, String name)
            throws IOException, IllegalAccessException {
        try (var file = neighbour.getResourceAsStream(name + ".class")) {
            if (file != null) {
                MethodHandles.privateLookupIn(neighbour, MethodHandles.lookup())
                        .defineClass(withOurNames(file.readAllBytes()));
            }
        }
    }

    /** Changes only texts in the pool of constants (JVM Specification, section 4.4). */
    private static byte[] withOurNames(byte[] original) throws IOException {
        String ours = WatchedFile.class.getName().replace('.', '/');
        var bytes = new ByteArrayOutputStream();
        var in = new DataInputStream(new ByteArrayInputStream(original));
        var out = new DataOutputStream(bytes);
        out.writeLong(in.readLong());
        int count = in.readUnsignedShort();
        out.writeShort(count);
        for (int slot = 1; slot < count; ) {
            int tag = in.readUnsignedByte();
            out.writeByte(tag);
            if (tag == UTF8) {
                out.writeUTF(
                        in.readUTF()
                                .replace("java/io/FileOutputStream", ours)
                                .replace("java/io/FileDescriptor", ours + "$Descriptor")
                                .replaceFirst("^getFD$", "descriptor"));
            } else {
                out.write(in.readNBytes(LENGTHS[tag]));
            }
            slot += tag == LONG || tag == DOUBLE ? 2 : 1;
        }
        in.transferTo(out);
        return bytes.toByteArray();
    }
}
