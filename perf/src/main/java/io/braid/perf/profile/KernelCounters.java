package io.braid.perf.profile;

import io.braid.perf.measure.ProcFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Kernel counters: system calls and I/O bytes of processes, and page allocations of the whole machine. Counters that
 * this user cannot read are omitted. Immutable.
 */
record KernelCounters(Map<String, Long> counts) {
    private static final Map<String, String> OF_A_PROCESS =
            Map.of("rchar", "bytesRead", "wchar", "bytesWritten", "syscr", "readCalls", "syscw", "writeCalls");
    private static final String ALLOCATED = "pgalloc_";

    KernelCounters {
        counts = Map.copyOf(counts);
    }

    /** Reads the current counter values. */
    static KernelCounters of(List<Long> pids) {
        List<String> lines = new ArrayList<>(ProcFiles.lines(Path.of("/proc/vmstat")));
        pids.forEach(pid -> lines.addAll(ProcFiles.lines(ProcFiles.of(pid, "io"))));
        return parse(lines);
    }

    /** Sums lines of /proc/PID/io and /proc/vmstat. */
    static KernelCounters parse(List<String> lines) {
        Map<String, Long> sums = new TreeMap<>();
        ProcFiles.counters(lines).forEach((counter, value) -> {
            String name = counter.startsWith(ALLOCATED) ? "pagesAllocated" : OF_A_PROCESS.get(counter);
            if (name != null) {
                sums.merge(name, value, Long::sum);
            }
        });
        return new KernelCounters(sums);
    }

    /** Returns the increase since an earlier reading. */
    KernelCounters since(KernelCounters earlier) {
        Map<String, Long> more = new TreeMap<>(counts);
        more.replaceAll((name, count) -> count - earlier.counts.getOrDefault(name, 0L));
        return new KernelCounters(more);
    }
}
