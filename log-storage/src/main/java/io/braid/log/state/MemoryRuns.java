package io.braid.log.state;

import io.braid.log.disk.RangeReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Stores runs on the heap, for benchmarks and tests. Thread-safe. */
public final class MemoryRuns implements RunStore {
    private final Map<Long, byte[]> runs = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();
    private final AtomicLong reads = new AtomicLong();

    @Override
    public long create(Contents contents) throws IOException {
        long id = lastId.incrementAndGet();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        contents.write(id, out);
        runs.put(id, out.toByteArray());
        return id;
    }

    @Override
    public RangeReader open(long id) throws IOException {
        byte[] bytes = runs.get(id);
        if (bytes == null) {
            throw new NoSuchFileException("run " + id);
        }
        return new RangeReader() {
            @Override
            public long size() {
                return bytes.length;
            }

            @Override
            public boolean read(ByteBuffer target, long position) {
                reads.incrementAndGet();
                target.put(bytes, (int) position, (int) Math.min(target.remaining(), bytes.length - position));
                return !target.hasRemaining();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public CorruptStateException onCorrupt(long id, String reason) {
        return new CorruptStateException("run " + id + " " + reason);
    }

    /** Returns a run's bytes, without copying them. */
    public byte[] bytes(long id) {
        return runs.get(id);
    }

    /** Returns the number of reads so far. */
    public long reads() {
        return reads.get();
    }

    /** Deletes all other runs. */
    public void keepOnly(Collection<Long> ids) {
        runs.keySet().retainAll(ids);
    }
}
