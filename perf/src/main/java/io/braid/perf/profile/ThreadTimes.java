package io.braid.perf.profile;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The CPU time of a process and its threads, read from /proc with a resolution of 10 ms. Immutable.
 *
 * @param threads the live threads, by operating system id
 * @param process the total, including threads that have exited
 * @param minorFaults the page faults that required no disk read
 */
record ThreadTimes(Map<Long, Times> threads, Times process, long minorFaults) {
    private static final double TICKS_PER_SECOND = 100;
    // Field indexes in /proc/PID/stat, counted from the state field that follows the name.
    private static final int PARENT = 1;
    private static final int MINOR_FAULTS = 7;
    private static final int USER = 11;
    private static final int KERNEL = 12;

    ThreadTimes {
        threads = Map.copyOf(threads);
    }

    /**
     * User and kernel CPU time in seconds.
     *
     * @param name the thread or process name, truncated to 15 characters
     */
    record Times(String name, double user, double kernel) {
        double seconds() {
            return user + kernel;
        }

        Times times(double factor) {
            return new Times(name, user * factor, kernel * factor);
        }

        Times minus(Times earlier) {
            return new Times(name, Math.max(0, user - earlier.user), Math.max(0, kernel - earlier.kernel));
        }
    }

    /** Reads the CPU time used since the process started. */
    static ThreadTimes of(long pid) throws IOException {
        Path process = Path.of("/proc", Long.toString(pid));
        Map<Long, Times> threads = new HashMap<>();
        try (DirectoryStream<Path> tasks = Files.newDirectoryStream(process.resolve("task"))) {
            for (Path task : tasks) {
                try {
                    threads.put(Long.parseLong(task.getFileName().toString()), times(stat(task)));
                } catch (IOException e) {
                    // The thread has exited.
                }
            }
        }
        String all = stat(process);
        return new ThreadTimes(threads, times(all), Long.parseLong(fields(all)[MINOR_FAULTS]));
    }

    private static String stat(Path directory) throws IOException {
        return Files.readString(directory.resolve("stat"), StandardCharsets.ISO_8859_1);
    }

    /** Parses a line of /proc/PID/stat. The name may contain spaces and parentheses. */
    static Times times(String stat) {
        String[] fields = fields(stat);
        return new Times(
                stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')')),
                Long.parseLong(fields[USER]) / TICKS_PER_SECOND,
                Long.parseLong(fields[KERNEL]) / TICKS_PER_SECOND);
    }

    /** Returns the parent process id from a line of /proc/PID/stat. */
    static String parent(String stat) {
        return fields(stat)[PARENT];
    }

    private static String[] fields(String stat) {
        return stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    }

    /** Returns the increase since an earlier reading. */
    ThreadTimes since(ThreadTimes earlier) {
        Map<Long, Times> used = new HashMap<>();
        threads.forEach((id, now) -> {
            Times before = earlier.threads.get(id);
            used.put(id, before == null ? now : now.minus(before));
        });
        return new ThreadTimes(used, process.minus(earlier.process), minorFaults - earlier.minorFaults);
    }

    /** Returns the CPU time of exited threads, which appears only in the process total. */
    Times ended() {
        double user = threads.values().stream().mapToDouble(Times::user).sum();
        double kernel = threads.values().stream().mapToDouble(Times::kernel).sum();
        return process.minus(new Times("", user, kernel));
    }
}
