package io.braid.perf.measure;

import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The memory that broker JVMs have in use. Unlike the resident size, it does not depend on how much of the heap the
 * collector has touched. It excludes the kernel's memory for sockets. Unknown values are NaN.
 *
 * @param heapBytes the live objects after a full collection
 * @param nativeBytes the outstanding malloc allocations, which include direct buffers and native TLS state
 */
public record BrokerMemory(double heapBytes, double nativeBytes) {
    private static final Pattern MALLOC = Pattern.compile("C-Heap outstanding allocations: (\\d+)K");

    /** HotSpot frees the unused working memory of its compilers every five seconds. */
    private static final long COMPILER_CLEANUP_MS = 5_500;

    /** Measures idle brokers. Blocks for several seconds. */
    public static BrokerMemory of(List<Long> pids) throws IOException, InterruptedException {
        if (pids.isEmpty()) {
            return new BrokerMemory(Double.NaN, Double.NaN);
        }
        double heap = 0;
        for (long pid : pids) {
            heap += (double) ProcessStats.heapAfterGc(pid);
        }
        Thread.sleep(COMPILER_CLEANUP_MS);
        double malloc = 0;
        for (long pid : pids) {
            Matcher found = MALLOC.matcher(Jcmd.of(pid).run("VM.info")); // reported only with glibc
            malloc += found.find() ? 1024 * Double.parseDouble(found.group(1)) : Double.NaN;
        }
        return new BrokerMemory(heap, malloc);
    }

    /** Adds the growth per connection since an earlier measurement. */
    public void putGrowth(ResultLine line, BrokerMemory before, int connections) {
        double heap = (heapBytes - before.heapBytes) / connections;
        double malloc = (nativeBytes - before.nativeBytes) / connections;
        line.put("heapBytesPerConnection", heap)
                .put("nativeBytesPerConnection", malloc)
                .put("memoryBytesPerConnection", heap + malloc);
    }
}
