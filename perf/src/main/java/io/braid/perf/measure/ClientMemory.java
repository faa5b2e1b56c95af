package io.braid.perf.measure;

import io.netty.util.internal.PlatformDependent;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;

/**
 * A snapshot of this process's memory usage.
 *
 * @param heapBytes the used heap, including garbage unless sampled with {@link #afterGc}
 * @param directBytes the direct buffers of the JDK and Netty
 * @param rssBytes the resident set size, or -1 if /proc is unavailable
 * @param threads the number of live threads
 */
public record ClientMemory(long heapBytes, long directBytes, long rssBytes, int threads) {
    /** Returns the current usage. */
    public static ClientMemory now() {
        return new ClientMemory(
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed(),
                directNow(),
                residentBytes(),
                ManagementFactory.getThreadMXBean().getThreadCount());
    }

    /** Runs a full GC, which pauses all threads, and returns the usage. */
    public static ClientMemory afterGc() {
        ManagementFactory.getMemoryMXBean().gc();
        return now();
    }

    private static long residentBytes() {
        return ProcFiles.counters(ProcFiles.lines(Path.of("/proc/self/status"))).getOrDefault("VmRSS", -1L);
    }

    private static long directNow() {
        long jdk = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
        // Netty counts only memory that bypasses the JDK's accounting, and returns -1 if it does not use any.
        return jdk + Math.max(0, PlatformDependent.usedDirectMemory());
    }
}
