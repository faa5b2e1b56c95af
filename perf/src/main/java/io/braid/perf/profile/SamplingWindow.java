package io.braid.perf.profile;

import io.braid.perf.measure.ProcFiles;
import io.braid.perf.measure.UsageWindow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** An interval during which processes are sampled. Owned by one thread; blocks. */
final class SamplingWindow {
    private static final long KERNEL_THREADS = 2;

    private final List<Long> pids;
    private final StackSampler sampler;
    private final Map<Long, ThreadTimes> before = new HashMap<>();
    private final UsageWindow usage;
    private final double kernelThreadsBefore;
    private final KernelCounters countersBefore;

    SamplingWindow(List<Long> pids, StackSampler sampler) throws IOException, InterruptedException {
        this.pids = List.copyOf(pids);
        this.sampler = sampler;
        for (long pid : pids) {
            sampler.start(pid);
            before.put(pid, ThreadTimes.of(pid));
        }
        usage = UsageWindow.start(pids);
        kernelThreadsBefore = kernelThreadSeconds();
        countersBefore = KernelCounters.of(pids);
    }

    /**
     * The resources used during the interval.
     *
     * @param account the CPU breakdown of the sampled processes
     * @param usage the usage of this process and the machine
     * @param kernelThreadSeconds the CPU time of kernel threads, which write back data for all processes
     * @param counters the kernel counters of the processes and the machine
     */
    record Used(CpuBreakdown account, UsageWindow.Usage usage, double kernelThreadSeconds, KernelCounters counters) {}

    Used end() throws IOException, InterruptedException {
        UsageWindow.Usage all = usage.stop();
        KernelCounters counters = KernelCounters.of(pids).since(countersBefore);
        double kernelThreads = kernelThreadSeconds() - kernelThreadsBefore;
        Map<Long, ThreadTimes> used = new HashMap<>();
        for (long pid : pids) {
            used.put(pid, ThreadTimes.of(pid).since(before.get(pid)));
        }
        CpuBreakdown account = new CpuBreakdown();
        for (long pid : pids) {
            account.add(used.get(pid), sampler.stop(pid));
        }
        return new Used(account, all, Math.max(0, kernelThreads), counters);
    }

    /** Returns the CPU time of kernel threads, which perform background write-back. */
    private static double kernelThreadSeconds() throws IOException {
        return ProcFiles.stats(Path.of("/proc")).stream()
                .filter(process -> process.parent() == KERNEL_THREADS)
                .mapToDouble(process -> process.user() + process.kernel())
                .sum();
    }
}
