package io.braid.perf.measure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Reads the resource usage of processes from /proc and jcmd. Requires Linux and processes of the same user. Stateless;
 * blocks.
 */
public final class ProcessStats {
    private ProcessStats() {}

    /** Returns the total CPU time of a process in milliseconds, or -1 if it has exited. */
    public static long cpuMs(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().totalCpuDuration())
                .map(Duration::toMillis)
                .orElse(-1L);
    }

    /** Returns the total user and system CPU seconds of the processes, ignoring those that have exited. */
    public static double cpuSeconds(List<Long> pids) {
        return pids.stream().mapToLong(pid -> Math.max(0, cpuMs(pid))).sum() / 1e3;
    }

    /**
     * Returns {@code rssBytes}, {@code rssAnonBytes}, {@code threads}, {@code fds}, {@code maps}, {@code dataFileMaps}
     * (mapped shard files), and the {@code voluntarySwitches} and {@code involuntarySwitches} of the live threads.
     */
    public static Map<String, Long> process(long pid) throws IOException {
        Map<String, Long> status = ProcFiles.counters(pid, "status");
        List<String> maps = Files.readAllLines(ProcFiles.of(pid, "maps"), StandardCharsets.ISO_8859_1);
        Map<String, Long> ofThreads = ProcFiles.counters(ProcFiles.entries(ProcFiles.of(pid, "task")).stream()
                .flatMap(thread -> ProcFiles.lines(thread.resolve("status")).stream())
                .toList());
        Map<String, Long> figures = new LinkedHashMap<>();
        figures.put("rssBytes", status.get("VmRSS"));
        figures.put("rssAnonBytes", status.get("RssAnon"));
        figures.put("threads", status.get("Threads"));
        figures.put("fds", (long) ProcFiles.entries(ProcFiles.of(pid, "fd")).size());
        figures.put("maps", (long) maps.size());
        figures.put(
                "dataFileMaps",
                maps.stream().filter(map -> map.contains("/shards/")).count());
        figures.put("voluntarySwitches", ofThreads.getOrDefault("voluntary_ctxt_switches", 0L));
        figures.put("involuntarySwitches", ofThreads.getOrDefault("nonvoluntary_ctxt_switches", 0L));
        figures.values().removeIf(Objects::isNull);
        return figures;
    }

    /** Returns the resident bytes excluding mapped files. Counts ZGC's heap once, although it is mapped three times. */
    public static long memoryWithoutFiles(long pid) throws IOException {
        Map<String, Long> sizes = ProcFiles.counters(pid, "smaps_rollup");
        return sizes.getOrDefault("Pss_Anon", 0L) + sizes.getOrDefault("Pss_Shmem", 0L);
    }

    /** Returns the minor and major page faults of the processes since their start. */
    public static long pageFaults(List<Long> pids) throws IOException {
        long faults = 0;
        for (long pid : pids) {
            ProcFiles.Stat stat = ProcFiles.stat(pid);
            faults += stat.minorFaults() + stat.majorFaults();
        }
        return faults;
    }

    /** Returns the CPU seconds of the live JIT compiler threads of the JVMs. */
    public static double jitCpuSeconds(List<Long> pids) throws IOException {
        return threadCpuSeconds(pids, " CompilerThre");
    }

    /** Returns the CPU seconds of the live threads whose names, which Linux cuts to 15 characters, have this suffix. */
    public static double threadCpuSeconds(List<Long> pids, String suffix) throws IOException {
        double seconds = 0;
        for (long pid : pids) {
            for (ProcFiles.Stat thread : ProcFiles.stats(ProcFiles.of(pid, "task"))) {
                seconds += thread.name().endsWith(suffix) ? thread.user() + thread.kernel() : 0;
            }
        }
        return seconds;
    }

    /** Returns the sums of {@link #process} over several processes. */
    public static Map<String, Long> processes(List<Long> pids) throws IOException {
        Map<String, Long> sum = new LinkedHashMap<>();
        for (long pid : pids) {
            process(pid).forEach((name, value) -> sum.merge(name, value, Long::sum));
        }
        return sum;
    }

    /**
     * Returns the machine's CPU seconds since boot, excluding idle and I/O wait time, or NaN without /proc/stat.
     * Subtracting the broker and client CPU time yields the background load.
     */
    public static double machineCpuSeconds() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/stat"))) {
            String[] fields = lines.findFirst().orElse("").trim().split("\\s+", -1);
            long ticks = 0;
            for (int field : BUSY_FIELDS) {
                ticks += Long.parseLong(fields[field]);
            }
            return ticks / ProcFiles.TICKS_PER_SECOND;
        } catch (IOException e) {
            return Double.NaN;
        }
    }

    /** The user, nice, system, irq, softirq and steal fields in the first line of /proc/stat. */
    private static final int[] BUSY_FIELDS = {1, 2, 3, 6, 7, 8};

    /**
     * Triggers a full GC in a JVM and returns its live heap in bytes.
     *
     * @throws IOException if the process has exited or is not a JVM of this user
     */
    public static long heapAfterGc(long pid) throws IOException, InterruptedException {
        String text = Jcmd.of(pid).run("GC.class_histogram");
        String total = text.lines()
                .filter(line -> line.startsWith("Total"))
                .findFirst()
                .orElseThrow(() -> new IOException(
                        "unexpected jcmd output: " + text.lines().findFirst().orElse("nothing")));
        return Long.parseLong(total.trim().split("\\s+", -1)[2]);
    }
}
