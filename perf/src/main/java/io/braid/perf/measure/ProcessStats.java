package io.braid.perf.measure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
        Path proc = Path.of("/proc", Long.toString(pid));
        Map<String, Long> figures = new LinkedHashMap<>();
        for (String line : Files.readAllLines(proc.resolve("status"))) {
            if (line.startsWith("VmRSS:")) {
                figures.put("rssBytes", number(line) * 1024);
            } else if (line.startsWith("RssAnon:")) {
                figures.put("rssAnonBytes", number(line) * 1024);
            } else if (line.startsWith("Threads:")) {
                figures.put("threads", number(line));
            }
        }
        try (Stream<Path> descriptors = Files.list(proc.resolve("fd"))) {
            figures.put("fds", descriptors.count());
        }
        List<String> maps = Files.readAllLines(proc.resolve("maps"), StandardCharsets.ISO_8859_1);
        figures.put("maps", (long) maps.size());
        figures.put(
                "dataFileMaps",
                maps.stream().filter(map -> map.contains("/shards/")).count());
        putSwitches(proc, figures);
        return figures;
    }

    /** Returns the resident bytes excluding mapped files. Counts ZGC's heap once, although it is mapped three times. */
    public static long memoryWithoutFiles(long pid) throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(pid), "smaps_rollup")).stream()
                .filter(line -> line.startsWith("Pss_Anon:") || line.startsWith("Pss_Shmem:"))
                .mapToLong(line -> number(line) * 1024)
                .sum();
    }

    /** Returns the minor and major page faults of the processes since their start. */
    public static long pageFaults(List<Long> pids) throws IOException {
        long faults = 0;
        for (long pid : pids) {
            String[] fields = fieldsAfterName(
                    Files.readString(Path.of("/proc", Long.toString(pid), "stat"), StandardCharsets.ISO_8859_1));
            faults += Long.parseLong(fields[7]) + Long.parseLong(fields[9]);
        }
        return faults;
    }

    private static String[] fieldsAfterName(String stat) {
        return stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    }

    /** Returns the CPU seconds of the live JIT compiler threads of the JVMs. */
    public static double jitCpuSeconds(List<Long> pids) throws IOException {
        return threadCpuSeconds(pids, " CompilerThre");
    }

    /** Returns the CPU seconds of the live threads whose names, which Linux cuts to 15 characters, have this suffix. */
    public static double threadCpuSeconds(List<Long> pids, String suffix) throws IOException {
        long ticks = 0;
        for (long pid : pids) {
            try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
                ticks +=
                        threads.mapToLong(thread -> threadTicks(thread, suffix)).sum();
            }
        }
        return ticks / TICKS_PER_SECOND;
    }

    private static long threadTicks(Path thread, String suffix) {
        try {
            String stat = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
            if (!stat.contains(suffix + ")")) {
                return 0;
            }
            String[] fields = fieldsAfterName(stat);
            return Long.parseLong(fields[11]) + Long.parseLong(fields[12]); // User and system time.
        } catch (IOException e) {
            return 0; // The thread has exited.
        }
    }

    /** Returns the sums of {@link #process} over several processes. */
    public static Map<String, Long> processes(List<Long> pids) throws IOException {
        Map<String, Long> sum = new LinkedHashMap<>();
        for (long pid : pids) {
            process(pid).forEach((name, value) -> sum.merge(name, value, Long::sum));
        }
        return sum;
    }

    private static void putSwitches(Path proc, Map<String, Long> figures) throws IOException {
        long voluntary = 0;
        long involuntary = 0;
        List<Path> threads;
        try (Stream<Path> found = Files.list(proc.resolve("task"))) {
            threads = found.toList();
        }
        for (Path thread : threads) {
            List<String> status;
            try {
                status = Files.readAllLines(thread.resolve("status"));
            } catch (NoSuchFileException e) {
                continue; // The thread has exited.
            } catch (IOException e) {
                if (!Files.exists(thread)) {
                    continue; // An exited thread can also cause "no such process".
                }
                throw e;
            }
            for (String line : status) {
                if (line.startsWith("voluntary_ctxt_switches:")) {
                    voluntary += number(line);
                } else if (line.startsWith("nonvoluntary_ctxt_switches:")) {
                    involuntary += number(line);
                }
            }
        }
        figures.put("voluntarySwitches", voluntary);
        figures.put("involuntarySwitches", involuntary);
    }

    private static long number(String line) {
        return Long.parseLong(line.replaceAll("\\D", ""));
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
            return ticks / TICKS_PER_SECOND;
        } catch (IOException e) {
            return Double.NaN;
        }
    }

    /** The user, nice, system, irq, softirq and steal fields in the first line of /proc/stat. */
    private static final int[] BUSY_FIELDS = {1, 2, 3, 6, 7, 8};

    private static final double TICKS_PER_SECOND = 100;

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
