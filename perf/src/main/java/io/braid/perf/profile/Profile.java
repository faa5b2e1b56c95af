package io.braid.perf.profile;

import java.util.DoubleSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Aggregates the events of a flight recording. Performs no I/O; owned by one thread. */
final class Profile {
    private static final int STACK_DEPTH = 8;
    private static final double NANOS_PER_MS = 1e6;
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    final Ranking methods = new Ranking();
    final Ranking nativeMethods = new Ranking();
    /** The stacks by thread group. */
    final Map<String, Ranking> stacks = new TreeMap<>();

    final Ranking threads = new Ranking();
    /** The allocated bytes by type and call site. */
    final Ranking allocations = new Ranking();
    /** The wait time in milliseconds by lock and call site. */
    final Ranking locks = new Ranking();
    /** The pause time in milliseconds by collector. */
    final Ranking pauses = new Ranking();

    private final DoubleSummaryStatistics cpu = new DoubleSummaryStatistics();
    private long heapAfterGcBytes = -1;

    /** Adds a sample of a thread running Java code. */
    void running(String thread, Stack stack) {
        methods.add(stack.top(), 1);
        stacks.computeIfAbsent(kind(thread), kind -> new Ranking()).add(stack.text(STACK_DEPTH), 1);
    }

    /** Adds a sample of a thread in native code, where it may be blocked in a selector, read or write. */
    void inNative(Stack stack) {
        nativeMethods.add(stack.site(), 1);
    }

    /** Adds an allocation sample with the given weight in bytes. */
    void allocated(String type, long bytes, Stack stack) {
        allocations.add(type + " at " + stack.site(), (double) bytes);
    }

    /** Adds a wait for a contended lock. */
    void waitedForLock(String lock, long ns, Stack stack) {
        locks.add(lock + " at " + stack.ours().orElse(stack.top()), ns / NANOS_PER_MS);
    }

    void collected(String name, long pausedNs) {
        pauses.add(name, pausedNs / NANOS_PER_MS);
    }

    void heapAfterGc(long bytes) {
        heapAfterGcBytes = bytes;
    }

    /** Adds a thread's CPU load over one second, as a fraction of all processors. */
    void threadCpu(String thread, double share) {
        threads.add(kind(thread), share);
    }

    /** Adds the process's CPU load over one second, as a fraction of all processors. */
    void processCpu(double share) {
        cpu.accept(share);
    }

    /** Groups similar threads by replacing the numbers in their names with {@code N}. */
    static String kind(String thread) {
        return NUMBER.matcher(thread).replaceAll("N");
    }

    /** Returns the number of samples in Java code. */
    long samples() {
        return (long) methods.total();
    }

    /** Returns the heap usage after the last GC, or -1 if there was none. */
    long heapAfterGcBytes() {
        return heapAfterGcBytes;
    }

    /** Returns the mean CPU load in percent of all processors, or NaN without samples. */
    double cpuPercent() {
        return cpu.getCount() == 0 ? Double.NaN : 100 * cpu.getAverage();
    }
}
