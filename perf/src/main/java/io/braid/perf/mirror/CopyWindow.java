package io.braid.perf.mirror;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.Wait;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * The measured part of a copy. It excludes the first quarter of the records, which covers startup and most of the JIT
 * compilation.
 *
 * @param cpuSeconds the CPU time of the target's broker and of the copier's own processes
 */
record CopyWindow(long records, double seconds, double cpuSeconds) {
    private static final long POLL_MS = 100;
    private static final Duration STALL = Duration.ofMinutes(2);

    /** Watches the target's end offsets until they add up to {@code total}. */
    static CopyWindow measure(Admin target, List<TopicPartition> partitions, long total, List<Long> pids) {
        Map<TopicPartition, OffsetSpec> ends =
                partitions.stream().collect(Collectors.toMap(Function.identity(), partition -> OffsetSpec.latest()));
        long warmUp = await(target, ends, total / 4);
        long startNs = System.nanoTime();
        double startCpu = ProcessStats.cpuSeconds(pids);
        await(target, ends, total);
        return new CopyWindow(
                total - warmUp, (System.nanoTime() - startNs) / 1e9, ProcessStats.cpuSeconds(pids) - startCpu);
    }

    private static long await(Admin target, Map<TopicPartition, OffsetSpec> ends, long wanted) {
        return wanted - Wait.forNone("records are not copied", STALL, POLL_MS, () -> wanted - copied(target, ends));
    }

    private static long copied(Admin target, Map<TopicPartition, OffsetSpec> ends) {
        try {
            return AdminCalls.get(target.listOffsets(ends).all()).values().stream()
                    .mapToLong(ListOffsetsResultInfo::offset)
                    .sum();
        } catch (KafkaException e) {
            return 0; // The copier has not created the topic yet.
        }
    }
}
