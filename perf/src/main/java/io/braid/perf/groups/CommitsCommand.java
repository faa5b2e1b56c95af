package io.braid.perf.groups;

import io.braid.perf.measure.CoordinatorCommand;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.FixedSchedule;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf groups commits}: measures offset commit throughput and latency. */
@Command(
        name = "commits",
        description = "Commit offsets in many groups concurrently and report throughput and latency percentiles.")
final class CommitsCommand extends CoordinatorCommand {

    @Option(names = "--groups", description = "Concurrent groups.")
    private int groups = 20;

    @Option(names = "--partitions", description = "Offsets per commit.")
    private int partitions = 10;

    @Option(names = "--rate", description = "Total commits per second; 0 means unlimited.")
    private int rate;

    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Warm-up time.")
    private int warmUpSeconds = 5;

    @Option(names = "--seconds", description = "Measurement time.")
    private int seconds = 20;

    private final LatencyRecorder took = new LatencyRecorder();
    private final LongAdder failed = new LongAdder();

    @Override
    public Integer call() throws Exception {
        require(
                groups >= 1 && partitions >= 1 && rate >= 0 && warmUpSeconds >= 0 && seconds >= 1,
                "--groups, --partitions and --seconds must be positive; the rate and warm-up must not be negative");
        return report(this::measure);
    }

    private boolean measure(ResultLine line) throws Exception {
        createTopic(partitions);
        UsageWindow window = UsageWindow.start(options.pids());
        long countFromNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUpSeconds);
        Driver driver = new Driver();
        for (int i = 0; i < groups; i++) {
            String group = run + "-" + i;
            driver.start(group, () -> commit(group, countFromNs));
        }
        driver.finish();
        UsageWindow.Usage usage = window.stop();
        long commits = took.count();
        line.put("groups", groups)
                .put("offsetsPerCommit", partitions)
                .put("rate", rate)
                .put("seconds", seconds)
                .put("commits", commits)
                .put("commitsPerS", (double) commits / seconds)
                .put("cpuPercent", 100 * usage.brokerCpuSeconds() / usage.seconds())
                .put("failed", failed.sum());
        took.putInto(line, "");
        return failed.sum() == 0 && commits > 0;
    }

    /** Commits one group's offsets synchronously in a loop. Uses manual assignment, so that only commits are measured. */
    private void commit(String group, long countFromNs) {
        long endNs = countFromNs + TimeUnit.SECONDS.toNanos(seconds);
        try (var consumer = options.brokers().consumer(Map.of("group.id", group, "enable.auto.commit", false))) {
            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
            for (int partition = 0; partition < partitions; partition++) {
                offsets.put(new TopicPartition(run, partition), new OffsetAndMetadata(0));
            }
            consumer.assign(offsets.keySet());
            FixedSchedule schedule = new FixedSchedule(System.nanoTime(), Math.max(1, rate));
            for (long number = 0; System.nanoTime() - endNs < 0; number++) {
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
