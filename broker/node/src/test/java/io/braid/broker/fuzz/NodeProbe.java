package io.braid.broker.fuzz;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.lang.management.ThreadMXBean;
import java.util.HashMap;
import java.util.Map;

/** Measures the node's JVM from within. The test writes one byte to the node's input, and reads one line of its output. */
final class NodeProbe implements Runnable {
    /** Requests the CPU time of the node's Java threads since the last such request. */
    static final int CPU_NS = 'c';

    /** Requests the heap usage after a full collection. */
    static final int LIVE_HEAP_BYTES = 'h';

    static final String PREFIX = "probe=";

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final Map<Long, Long> lastCpuNs = new HashMap<>();

    @Override
    public void run() {
        try {
            for (int request; (request = System.in.read()) >= 0; ) {
                System.out.print(PREFIX + (request == CPU_NS ? cpuNs() : liveHeapBytes()) + "\n");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long cpuNs() {
        long sum = 0;
        for (long id : threads.getAllThreadIds()) {
            long now = threads.getThreadCpuTime(id); // negative if the thread has ended
            sum += Math.max(0, now - lastCpuNs.getOrDefault(id, 0L));
            lastCpuNs.put(id, now);
        }
        return sum;
    }

    private static long liveHeapBytes() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }
}
