package io.braid.simulation.scale;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * The cost of an operation that is repeated on the same input.
 *
 * @param ns the median thread CPU time, which excludes waiting but includes cache interference from other work
 * @param allocatedBytes the minimum over all repetitions, which is independent of other work
 */
record Measured(long ns, long allocatedBytes) {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int WARM_UP = 3;
    /** The heap that {@link #retained} fills: large enough that unrelated garbage does not distort the result. */
    private static final long RETAINED_BYTES = 48 << 20;

    private static final int MAX_COPIES = 20_000;

    /** Receives results, so that the compiler cannot eliminate the work. */
    @SuppressWarnings("unused")
    private static volatile Object sink;

    double us() {
        return ns / 1e3;
    }

    interface Operation<E extends Exception> {
        Object run() throws E;
    }

    static <E extends Exception> Measured of(int repetitions, Operation<E> operation) throws E {
        long[] times = new long[repetitions];
        long least = Long.MAX_VALUE;
        for (int i = -WARM_UP; i < repetitions; i++) {
            long allocated = THREADS.getCurrentThreadAllocatedBytes();
            long started = THREADS.getCurrentThreadCpuTime();
            sink = operation.run();
            long took = THREADS.getCurrentThreadCpuTime() - started;
            least = Math.min(least, THREADS.getCurrentThreadAllocatedBytes() - allocated);
            if (i >= 0) {
                times[i] = took;
            }
        }
        sink = null;
        Arrays.sort(times);
        return new Measured(times[repetitions / 2], least);
    }

    /** Measures a single run. */
    static Measured once(Runnable operation) {
        long allocated = THREADS.getCurrentThreadAllocatedBytes();
        long started = THREADS.getCurrentThreadCpuTime();
        operation.run();
        return new Measured(
                THREADS.getCurrentThreadCpuTime() - started, THREADS.getCurrentThreadAllocatedBytes() - allocated);
    }

    /** Returns the additional heap bytes that each created object retains. */
    static long retained(Supplier<?> make) {
        long allocated = THREADS.getCurrentThreadAllocatedBytes();
        sink = make.get();
        allocated = Math.max(16, THREADS.getCurrentThreadAllocatedBytes() - allocated);
        sink = null;
        Object[] kept = new Object[(int) Math.max(1, Math.min(MAX_COPIES, RETAINED_BYTES / allocated))];
        long before = usedHeap();
        for (int i = 0; i < kept.length; i++) {
            kept[i] = make.get();
        }
        sink = kept;
        long bytes = (usedHeap() - before) / kept.length;
        sink = null;
        return bytes;
    }

    private static long usedHeap() {
        Runtime runtime = Runtime.getRuntime();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 2; i++) {
            System.gc();
            least = Math.min(least, runtime.totalMemory() - runtime.freeMemory());
        }
        return least;
    }
}
