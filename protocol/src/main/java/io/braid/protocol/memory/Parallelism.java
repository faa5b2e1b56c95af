package io.braid.protocol.memory;

import java.util.Map;

/**
 * Limits the threads and buffer pools whose number follows the cores. A container without a CPU limit sees all cores of its machine,
 * although its memory may suffice for only a few.
 *
 * @param cores the processors that the JVM reports
 * @param marginBytes the direct memory for the pool's partly used chunks and for the caches of threads
 */
public record Parallelism(int cores, long marginBytes) {
    /** Each thread gets a 4 MiB chunk of the pool, and 2 MiB for cached buffers. */
    private static final long THREAD_BYTES = 6 << 20;

    private static final long CACHE_BYTES = 2 << 20;

    /** One cached buffer of each size up to 32 KiB. */
    private static final long CACHE_ROW_BYTES = 192 << 10;

    private static final int NETTY_CACHE_ROWS = 256;

    /** Raft has only a few connections, but each new one would start another of two threads per core. */
    private static final int MAX_RAFT_THREADS = 4;

    public static Parallelism ofProcess() {
        return new Parallelism(Runtime.getRuntime().availableProcessors(), MemoryShare.BUFFER_MARGIN.bytes());
    }

    /** Returns the size of a pool that has one thread per core. */
    public int threads() {
        return Math.min(cores, affordable());
    }

    private int affordable() {
        return (int) Math.max(2, marginBytes / THREAD_BYTES);
    }

    /**
     * Returns the system properties that size Netty's buffer pool, and the copy of Netty in Ratis. They must be set before either
     * allocates a buffer.
     *
     * @param eventLoops the number of network threads
     */
    public Map<String, Integer> nettyProperties(int eventLoops) {
        int arenas = Math.min(2 * cores, affordable());
        long cacheBytes = Math.max(0, marginBytes - arenas * (THREAD_BYTES - CACHE_BYTES)) / eventLoops;
        int rows = Integer.highestOneBit((int) Math.max(4, Math.min(NETTY_CACHE_ROWS, cacheBytes / CACHE_ROW_BYTES)));
        return Map.of(
                "io.netty.allocator.numDirectArenas", arenas,
                "io.netty.allocator.numHeapArenas", arenas,
                "io.netty.allocator.smallCacheSize", rows,
                "io.netty.allocator.normalCacheSize", rows / 4,
                "org.apache.ratis.thirdparty.io.netty.eventLoopThreads", Math.min(2 * cores, MAX_RAFT_THREADS));
    }
}
