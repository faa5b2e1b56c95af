package io.braid.perf.mirror;

import io.braid.perf.measure.ProcessStats;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * The measured part of a copy. It excludes the first quarter of the records, which covers startup and most of the JIT
 * compilation.
 *
 * @param cpuSeconds the CPU time of the target's broker and of the copier's own processes
 */
record CopyWindow(long records, double seconds, double cpuSeconds) {
    private static final long POLL_MS = 100;
    private static final long STALL_S = 120;

    /** Watches the target's end offsets until they add up to {@code total}. */
    static CopyWindow measure(Admin target, List<TopicPartition> partitions, long total, List<Long> pids)
            throws InterruptedException, TimeoutException {
        Map<TopicPartition, OffsetSpec> ends =
                partitions.stream().collect(Collectors.toMap(Function.identity(), partition -> OffsetSpec.latest()));
        long warmUp = await(target, ends, total / 4);
        long startNs = System.nanoTime();
        double startCpu = ProcessStats.cpuSeconds(pids);
        await(target, ends, total);
        return new CopyWindow(
                total - warmUp, (System.nanoTime() - startNs) / 1e9, ProcessStats.cpuSeconds(pids) - startCpu);
    }

    private static long await(Admin target, Map<TopicPartition, OffsetSpec> ends, long wanted)
            throws InterruptedException, TimeoutException {
        long copied = 0;
        long progressNs = System.nanoTime();
        while (true) {
            long now = copied(target, ends);
            if (now >= wanted) {
                return now;
            } else if (now > copied) {
                copied = now;
                progressNs = System.nanoTime();
            } else if (System.nanoTime() - progressNs > TimeUnit.SECONDS.toNanos(STALL_S)) {
                throw new TimeoutException("the copy has stayed at " + copied + " records for " + STALL_S + " s");
            }
            Thread.sleep(POLL_MS);
        }
    }

    private static long copied(Admin target, Map<TopicPartition, OffsetSpec> ends) throws InterruptedException {
        try {
            return target.listOffsets(ends).all().get().values().stream()
                    .mapToLong(ListOffsetsResultInfo::offset)
                    .sum();
        } catch (ExecutionException e) {
            return 0; // The copier has not created the topic yet.
        }
    }
}
