package io.braid.perf.load;

import io.braid.perf.measure.ClientMemory;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.ResultLine;
import java.util.function.LongSupplier;

/** Tracks peak memory usage by sampling ten times per second on a dedicated thread. */
final class MemoryPeak implements AutoCloseable {
    private static final long INTERVAL_MS = 100;

    private final LongSupplier buffered;
    private final Driver driver = new Driver();
    private volatile long bufferedBytes;
    private volatile ClientMemory most = new ClientMemory(0, 0, 0, 0);

    /** @param buffered supplies the bytes buffered in the producer; must be thread-safe */
    MemoryPeak(LongSupplier buffered) {
        this.buffered = buffered;
        sample();
        driver.every("perf-memory", INTERVAL_MS, this::sample);
    }

    private synchronized void sample() {
        bufferedBytes = Math.max(bufferedBytes, buffered.getAsLong());
        ClientMemory now = ClientMemory.now();
        most = new ClientMemory(
                Math.max(most.heapBytes(), now.heapBytes()),
                Math.max(most.directBytes(), now.directBytes()),
                Math.max(most.rssBytes(), now.rssBytes()),
                Math.max(most.threads(), now.threads()));
    }

    long bufferedBytes() {
        return bufferedBytes;
    }

    /**
     * Adds {@code bufferedBytesMax}, {@code clientHeapBytesMax} (garbage included), {@code clientDirectBytesMax}, {@code
     * clientRssBytesMax} and {@code clientHeapLimitBytes}.
     */
    void putInto(ResultLine line) {
        ClientMemory seen = most;
        line.put("bufferedBytesMax", bufferedBytes)
                .put("clientHeapBytesMax", seen.heapBytes())
                .put("clientDirectBytesMax", seen.directBytes())
                .put("clientRssBytesMax", seen.rssBytes())
                .put("clientHeapLimitBytes", Runtime.getRuntime().maxMemory());
    }

    @Override
    public void close() {
        driver.close();
    }
}
