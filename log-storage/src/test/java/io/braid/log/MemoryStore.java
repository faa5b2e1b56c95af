package io.braid.log;

import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Serves segments and indexes from byte arrays, without sendfile or memory mapping. */
final class MemoryStore implements SegmentStore {
    final Map<Path, byte[]> files = new ConcurrentHashMap<>();
    final AtomicInteger openReaders = new AtomicInteger();

    /** Moves a closed log's segments and indexes into memory. Leaves zeros on disk, so that a local read fails. */
    void moveFrom(Path shard) throws IOException {
        for (Path file : DurableFiles.list(shard)) {
            if (file.getFileName().toString().matches(".*\\.(log|idx)") && !files.containsKey(file)) {
                files.put(file, Files.readAllBytes(file));
                Files.write(file, new byte[files.get(file).length]);
            }
        }
    }

    /** Files written since {@link #moveFrom} are loaded from disk. */
    @Override
    public RangeReader open(Path file) throws IOException {
        byte[] bytes = files.containsKey(file) ? files.get(file) : Files.readAllBytes(file);
        openReaders.incrementAndGet();
        return new RangeReader() {
            private volatile boolean closed;

            @Override
            public long size() {
                return bytes.length;
            }

            @Override
            public boolean read(ByteBuffer target, long position) throws IOException {
                if (closed) {
                    throw new ClosedChannelException();
                }
                int from = (int) Math.min(position, bytes.length);
                target.put(bytes, from, Math.min(target.remaining(), bytes.length - from));
                return !target.hasRemaining();
            }

            @Override
            public synchronized void close() {
                if (!closed) {
                    closed = true;
                    openReaders.decrementAndGet();
                }
            }
        };
    }
}
