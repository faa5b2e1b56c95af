package io.braid.perf.profile;

import io.braid.perf.profile.PartRules.Decision;
import io.braid.perf.profile.SampledStack.Frame;
import io.braid.perf.profile.ThreadTimes.Times;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Breaks down the CPU time of one or more processes by {@link Part}. Each thread's CPU time is known exactly, and is
 * apportioned by its stack samples. Owned by one thread.
 */
final class CpuBreakdown {
    private static final long ENDED = -1;
    private static final List<String> BROKERS = List.of("io.braid.", "kafka.", "org.apache.kafka.");

    private final Map<Part, Ranking> places = new EnumMap<>(Part.class);
    double userSeconds;
    double kernelSeconds;
    long samples;
    long minorFaults;

    /** The time spent in interpreted or C1-compiled Java code. */
    double coldSeconds;

    /** Adds the CPU time and the stack samples of one process over the same interval. */
    void add(ThreadTimes used, List<SampledStack> stacks) {
        userSeconds += used.process().user();
        kernelSeconds += used.process().kernel();
        minorFaults += used.minorFaults();
        Map<Long, List<SampledStack>> byThread = new HashMap<>();
        for (SampledStack stack : stacks) {
            long thread = used.threads().containsKey(stack.threadId()) ? stack.threadId() : ENDED;
            byThread.computeIfAbsent(thread, id -> new ArrayList<>()).add(stack);
            samples += stack.samples();
        }
        // Without kernel frames, stacks end at the system call, so spread user and kernel time over all stacks.
        boolean kernelSeen = stacks.stream().anyMatch(SampledStack::inKernel);
        Times ended = used.ended();
        double counted = ended.seconds()
                + used.threads().values().stream().mapToDouble(Times::seconds).sum();
        // Thread times are rounded, so scale them to the exact process time.
        double exact = counted == 0 ? 0 : used.process().seconds() / counted;
        used.threads()
                .forEach((id, times) -> spread(times.times(exact), byThread.getOrDefault(id, List.of()), kernelSeen));
        // If no thread exited, the remainder is rounding error and is spread over all stacks.
        spread(ended.times(exact), byThread.getOrDefault(ENDED, stacks), kernelSeen);
    }

    private void spread(Times times, List<SampledStack> stacks, boolean kernelSeen) {
        if (kernelSeen) {
            spread(times.user(), times.name(), stacks, stack -> !stack.inKernel());
            spread(times.kernel(), times.name(), stacks, SampledStack::inKernel);
        } else {
            spread(times.user() + times.kernel(), times.name(), stacks, stack -> true);
        }
    }

    private void spread(double time, String thread, List<SampledStack> stacks, Predicate<SampledStack> wanted) {
        if (time <= 0) {
            return;
        }
        if (stacks.isEmpty()) {
            add(PartRules.byThread(thread).orElse(Part.REST), "thread " + thread, time);
            return;
        }
        List<SampledStack> fitting = stacks.stream().filter(wanted).toList();
        List<SampledStack> all = fitting.isEmpty() ? stacks : fitting;
        double total = all.stream().mapToLong(SampledStack::samples).sum();
        for (SampledStack stack : all) {
            double share = time * stack.samples() / total;
            Decision decision = PartRules.decide(stack);
            add(decision.part(), place(decision.by(), stack), share);
            if (stack.cold()) {
                coldSeconds += share;
            }
        }
    }

    private void add(Part part, String place, double time) {
        places.computeIfAbsent(part, p -> new Ranking()).add(place, time);
    }

    private static String place(String by, SampledStack stack) {
        return stack.frames().stream()
                .map(Frame::name)
                .filter(name -> BROKERS.stream().anyMatch(name::startsWith))
                .findFirst()
                .filter(name -> !name.equals(by))
                .map(name -> by + " < " + name)
                .orElse(by);
    }

    double seconds(Part part) {
        return places.getOrDefault(part, new Ranking()).total();
    }

    /** Returns the total CPU time of the processes. */
    double seconds() {
        return places.values().stream().mapToDouble(Ranking::total).sum();
    }

    /** Returns the most expensive call sites of a part, in descending order. */
    List<Ranking.Share> top(Part part, int limit) {
        return places.getOrDefault(part, new Ranking()).top(limit);
    }
}
