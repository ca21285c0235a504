package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.set;

import org.apache.kafka.storage.internals.log.LogSegment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;

/** The file of a segment, which notes whether Kafka has really synced it. */
final class WatchedChannel extends FileChannel {
    /** Whether it has been written since its last sync. */
    boolean isDirty;

    boolean wasForced;
    private final FileChannel file;

    private WatchedChannel(FileChannel file) {
        this.file = file;
    }

    /** Begins to watch a segment, unless it is watched already. */
    static WatchedChannel of(LogSegment segment) throws IllegalAccessException {
        if (!(segment.log().channel() instanceof WatchedChannel)) {
            set(segment.log(), "channel", new WatchedChannel(segment.log().channel()));
        }
        return (WatchedChannel) segment.log().channel();
    }

    @Override
    public void force(boolean withMetadata) {
        isDirty = false;
        wasForced = true;
    }

    @Override
    protected void implCloseChannel() throws IOException {
        file.close();
    }

    @Override
    public int read(ByteBuffer to) throws IOException {
        return file.read(to);
    }

    @Override
    public long read(ByteBuffer[] to, int offset, int length) throws IOException {
        return file.read(to, offset, length);
    }

    @Override
    public int read(ByteBuffer to, long position) throws IOException {
        return file.read(to, position);
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        isDirty = true;
        return file.write(from);
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) throws IOException {
        isDirty = true;
        return file.write(from, offset, length);
    }

    @Override
    public int write(ByteBuffer from, long position) throws IOException {
        isDirty = true;
        return file.write(from, position);
    }

    @Override
    public long position() throws IOException {
        return file.position();
    }

    @Override
    public FileChannel position(long position) throws IOException {
        file.position(position);
        return this;
    }

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        file.truncate(size);
        return this;
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel to) throws IOException {
        return file.transferTo(position, count, to);
    }

    @Override
    public long transferFrom(ReadableByteChannel from, long position, long count)
            throws IOException {
        isDirty = true;
        return file.transferFrom(from, position, count);
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) throws IOException {
        return file.map(mode, position, size);
    }

    @Override
    public FileLock lock(long position, long size, boolean isShared) throws IOException {
        return file.lock(position, size, isShared);
    }

    @Override
    public FileLock tryLock(long position, long size, boolean isShared) throws IOException {
        return file.tryLock(position, size, isShared);
    }
}
