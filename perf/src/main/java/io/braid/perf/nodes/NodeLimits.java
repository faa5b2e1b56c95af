package io.braid.perf.nodes;

import io.braid.perf.measure.Driver;
import io.braid.perf.measure.ProcFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Tracks a process's file descriptors and memory maps against their limits, on a dedicated thread. Thread-safe. */
public final class NodeLimits implements AutoCloseable {
    private static final long INTERVAL_MS = TimeUnit.SECONDS.toMillis(1);
    private static final Path MAP_LIMIT = Path.of("/proc/sys/vm/max_map_count");

    /**
     * The peak usage and the limits. All values are 0 before the first sample.
     *
     * @param mostFds the peak number of file descriptors
     * @param fdLimit the file descriptor limit, or -1 if unlimited
     */
    public record Seen(long mostFds, long fdLimit, long mostMaps, long mapLimit) {}

    private final LongSupplier pid;
    private final Driver driver = new Driver();
    private Seen seen = new Seen(0, 0, 0, 0);

    /** @param pid supplies the current pid, or -1 if the process is not running; must be thread-safe */
    public NodeLimits(LongSupplier pid) {
        this.pid = pid;
        sample();
        driver.every("node-limits", INTERVAL_MS, this::sample);
    }

    public synchronized Seen seen() {
        return seen;
    }

    synchronized void sample() {
        long now = pid.getAsLong();
        if (now < 0) {
            return;
        }
        try (Stream<String> maps = Files.lines(ProcFiles.of(now, "maps"), StandardCharsets.ISO_8859_1)) {
            long fds = ProcFiles.entries(ProcFiles.of(now, "fd")).size();
            long mapped = maps.count();
            long fdLimit = openFiles(Files.readString(ProcFiles.of(now, "limits")));
            long mapLimit = Long.parseLong(Files.readAllLines(MAP_LIMIT).get(0).trim());
            seen = new Seen(Math.max(seen.mostFds(), fds), fdLimit, Math.max(seen.mostMaps(), mapped), mapLimit);
        } catch (IOException | java.io.UncheckedIOException e) {
            // The process has exited; keep the previous values.
        }
    }

    /**
     * Parses the soft open file limit from /proc/PID/limits. A JVM raises it to the hard limit.
     *
     * @return the limit, or -1 if unlimited
     */
    static long openFiles(String limits) {
        return limits.lines()
                .filter(line -> line.startsWith("Max open files"))
                .map(line -> line.substring("Max open files".length()).trim().split("\\s+", -1)[0])
                .filter(value -> !value.equals("unlimited"))
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElse(-1);
    }

    @Override
    public void close() {
        driver.close();
    }
}
