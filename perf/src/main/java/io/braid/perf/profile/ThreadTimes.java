package io.braid.perf.profile;

import io.braid.perf.measure.ProcFiles;
import java.io.IOException;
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
        Map<Long, Times> threads = new HashMap<>();
        ProcFiles.stats(ProcFiles.of(pid, "task")).forEach(thread -> threads.put(thread.id(), times(thread)));
        ProcFiles.Stat all = ProcFiles.stat(pid);
        return new ThreadTimes(threads, times(all), all.minorFaults());
    }

    static Times times(ProcFiles.Stat stat) {
        return new Times(stat.name(), stat.user(), stat.kernel());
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
