package io.braid.perf.groups;

import io.braid.perf.measure.Driver;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Timing;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.ClusterBenchmark;
import io.braid.perf.measure.load.FixedSchedule;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code braid perf groups commits}: measures offset commit throughput and latency. */
@Command(
        name = "commits",
        description = "Commit offsets in many groups concurrently and report throughput and latency percentiles.")
final class CommitsCommand extends ClusterBenchmark {

    @Option(names = "--groups", description = "Concurrent groups.")
    private int groups = 20;

    @Option(names = "--partitions", description = "Offsets per commit.")
    private int partitions = 10;

    @Range(min = 0)
    @Option(names = "--rate", description = "Total commits per second; 0 means unlimited.")
    private int rate;

    @Mixin
    private Timing time = new Timing(5, 20);

    private final LatencyRecorder took = new LatencyRecorder();
    private final LongAdder failed = new LongAdder();

    @Override
    protected void run() {
        ResultLine line = line("groups-commits");
        String topic = createTopic(partitions);
        UsageWindow window = UsageWindow.start(cluster.pids());
        long countFromNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(time.warmUpSeconds);
        Driver driver = new Driver();
        for (int i = 0; i < groups; i++) {
            String group = topic + "-" + i;
            driver.start(group, () -> commit(group, topic, countFromNs));
        }
        driver.finish();
        UsageWindow.Usage usage = window.stop();
        long commits = took.count();
        line.put("groups", groups)
                .put("offsetsPerCommit", partitions)
                .put("rate", rate)
                .put("seconds", time.seconds)
                .put("commits", commits)
                .put("commitsPerS", (double) commits / time.seconds)
                .put("cpuPercent", usage.cpuPercent())
                .put("failed", failed.sum());
        took.putInto(line, "");
        print(line);
        check(failed.sum() == 0 && commits > 0);
    }

    /** Commits one group's offsets synchronously in a loop. Uses manual assignment, so that only commits are measured. */
    private void commit(String group, String topic, long countFromNs) {
        long endNs = countFromNs + TimeUnit.SECONDS.toNanos(time.seconds);
        try (var consumer = cluster.brokers().consumer(Map.of("group.id", group, "enable.auto.commit", false))) {
            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
            for (int partition = 0; partition < partitions; partition++) {
                offsets.put(new TopicPartition(topic, partition), new OffsetAndMetadata(0));
            }
            consumer.assign(offsets.keySet());
            FixedSchedule schedule = new FixedSchedule(System.nanoTime(), Math.max(1, rate));
            // Commit at least once, because a consumer's start can outlast a short run on a busy machine.
            for (long number = 0; number == 0 || System.nanoTime() - endNs < 0; number++) {
                OffsetAndMetadata next = new OffsetAndMetadata(number + 1);
                offsets.replaceAll((partition, before) -> next);
                long sinceNs = rate > 0 ? schedule.await(number * groups) : System.nanoTime();
                try {
                    consumer.commitSync(offsets, Duration.ofSeconds(30));
                    if (sinceNs - countFromNs >= 0) {
                        took.record(System.nanoTime() - sinceNs);
                    }
                } catch (RuntimeException e) {
                    failed.increment();
                }
            }
        }
    }
}
