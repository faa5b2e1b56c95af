package io.braid.perf.measure;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;

/**
 * Measures the resource usage of the brokers, this process and the rest of the machine over an interval. Owned by one
 * thread.
 */
public final class UsageWindow {
    private static final double MICROS = 1e6;
    private static final double GB = 1e9;

    private final List<Long> pids;
    private final Usage before;

    private UsageWindow(List<Long> pids) {
        this.pids = List.copyOf(pids);
        before = counters();
    }

    /**
     * Starts the interval.
     *
     * @param pids the broker processes; if empty, the broker measurements are null
     */
    public static UsageWindow start(List<Long> pids) {
        return new UsageWindow(pids);
    }

    /** Returns the usage since the start. */
    public Usage stop() {
        return counters().plus(-1, before);
    }

    private Usage counters() {
        double seconds = System.nanoTime() / 1e9;
        double broker = pids.isEmpty() ? Double.NaN : ProcessStats.cpuSeconds(pids);
        return new Usage(
                seconds, broker, clientCpuSeconds(), ProcessStats.machineCpuSeconds(), allocatedBytes(), gcMs());
    }

    /**
     * The resource usage over an interval.
     *
     * @param brokerCpuSeconds the CPU time of all brokers, or NaN if unknown
     * @param clientCpuSeconds the CPU time of this process, including JIT and GC
     * @param machineCpuSeconds the CPU time of all processes
     * @param clientAllocatedBytes the heap allocation of the threads that are still alive at the end
     * @param clientGcMs the GC time of this process
     */
    public record Usage(
            double seconds,
            double brokerCpuSeconds,
            double clientCpuSeconds,
            double machineCpuSeconds,
            long clientAllocatedBytes,
            long clientGcMs) {
        /** Returns the brokers' CPU load in percent of one core. */
        public double cpuPercent() {
            return 100 * brokerCpuSeconds / seconds;
        }

        /** Returns the total of two intervals. */
        public Usage plus(Usage other) {
            return plus(1, other);
        }

        private Usage plus(int sign, Usage other) {
            return new Usage(
                    seconds + sign * other.seconds,
                    brokerCpuSeconds + sign * other.brokerCpuSeconds,
                    clientCpuSeconds + sign * other.clientCpuSeconds,
                    machineCpuSeconds + sign * other.machineCpuSeconds,
                    clientAllocatedBytes + sign * other.clientAllocatedBytes,
                    clientGcMs + sign * other.clientGcMs);
        }

        /**
         * Adds {@code cpuSecondsPerGb}, {@code cpuMicrosPerRecord} (brokers), {@code clientCpuSecondsPerGb},
         * {@code clientCpuMicrosPerRecord}, {@code clientAllocatedBytesPerRecord}, {@code clientGcMs},
         * {@code cpuPercent}, {@code clientCpuPercent} and {@code otherCpuPercent}. 100% is one core.
         *
         * @param bytes the total size of the record values
         */
        public void putInto(ResultLine line, long records, long bytes) {
            line.put("cpuSecondsPerGb", brokerCpuSeconds * GB / bytes);
            line.put("cpuMicrosPerRecord", brokerCpuSeconds * MICROS / records);
            line.put("clientCpuSecondsPerGb", clientCpuSeconds * GB / bytes);
            line.put("clientCpuMicrosPerRecord", clientCpuSeconds * MICROS / records);
            line.put("clientAllocatedBytesPerRecord", (double) clientAllocatedBytes / records);
            line.put("clientGcMs", clientGcMs);
            line.put("cpuPercent", cpuPercent());
            line.put("clientCpuPercent", 100 * clientCpuSeconds / seconds);
            double known = clientCpuSeconds + (Double.isNaN(brokerCpuSeconds) ? 0 : brokerCpuSeconds);
            // The machine's counter has a resolution of 10 ms and may lag slightly.
            line.put("otherCpuPercent", Math.max(0, 100 * (machineCpuSeconds - known) / seconds));
        }
    }

    private static double clientCpuSeconds() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime() / 1e9;
    }

    private static long allocatedBytes() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long sum = 0;
        for (long bytes : threads.getThreadAllocatedBytes(threads.getAllThreadIds())) {
            sum += Math.max(0, bytes); // An exited thread reports -1.
        }
        return sum;
    }

    private static long gcMs() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
    }
}
