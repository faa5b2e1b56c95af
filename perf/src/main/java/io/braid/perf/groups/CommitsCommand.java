package io.braid.perf.groups;

import io.braid.perf.measure.BrokerOptions;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code braid perf groups commits}: measures offset commit throughput and latency. */
@Command(
        name = "commits",
        description = "Commit offsets in many groups concurrently and report throughput and latency percentiles.")
final class CommitsCommand extends PerfCommand {

    @Mixin
    private BrokerOptions options;

    @Option(names = "--groups", defaultValue = "20", description = "Concurrent groups (default: ${DEFAULT-VALUE}).")
    private int groups;

    @Option(
            names = "--partitions",
            defaultValue = "10",
            description = "Offsets per commit (default: ${DEFAULT-VALUE}).")
    private int partitions;

    @Option(
            names = "--rate",
            defaultValue = "0",
            description = "Total commits per second; 0 means unlimited (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "5",
            description = "Warm-up time (default: ${DEFAULT-VALUE}).")
    private int warmUpSeconds;

    @Option(names = "--seconds", defaultValue = "20", description = "Measurement time (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Override
    public Integer call() throws Exception {
        require(
                groups >= 1 && partitions >= 1 && rate >= 0 && warmUpSeconds >= 0 && seconds >= 1,
                "--groups, --partitions and --seconds must be positive; the rate and warm-up must not be negative");
        String run = Long.toString(System.nanoTime(), 36);
        String topic = "commits-" + run;
        Map<String, Object> client = options.brokers().forKafka();
        client.put("enable.auto.commit", "false");
        LatencyRecorder took = new LatencyRecorder();
        try (Admin admin = Admin.create(client)) {
            ResultLine line = options.line("groups-commits", admin);
            admin.createTopics(List.of(new NewTopic(topic, Optional.of(partitions), Optional.empty())))
                    .all()
                    .get(60, TimeUnit.SECONDS);
            UsageWindow window = UsageWindow.start(options.pids());
            long failed = commit(client, run, topic, took);
            UsageWindow.Usage usage = window.stop();
            admin.deleteTopics(List.of(topic)).all().get(60, TimeUnit.SECONDS);
            long commits = took.count();
            line.put("groups", groups)
                    .put("offsetsPerCommit", partitions)
                    .put("rate", rate)
                    .put("seconds", seconds)
                    .put("commits", commits)
                    .put("commitsPerS", (double) commits / seconds)
                    .put("cpuPercent", 100 * usage.brokerCpuSeconds() / usage.seconds())
                    .put("failed", failed);
            took.putInto(line, "");
            print(line);
            return failed == 0 && commits > 0 ? 0 : 1;
        }
    }

    /** Runs the groups and returns the number of failed commits. */
    private long commit(Map<String, Object> client, String run, String topic, LatencyRecorder took) throws Exception {
        long nowNs = System.nanoTime();
        long countFromNs = nowNs + TimeUnit.SECONDS.toNanos(warmUpSeconds);
        Committer.Times times = new Committer.Times(
                countFromNs,
                countFromNs + TimeUnit.SECONDS.toNanos(seconds),
                rate == 0 ? 0 : TimeUnit.SECONDS.toNanos(1) * groups / rate);
        ExecutorService threads = Executors.newFixedThreadPool(groups);
        try {
            List<Future<Long>> running = new ArrayList<>();
            for (int i = 0; i < groups; i++) {
                Map<String, Object> member = new HashMap<>(client);
                member.put("group.id", "commits-" + run + "-" + i);
                running.add(threads.submit(new Committer(member, topic, partitions, times, took)));
            }
            long failed = 0;
            for (Future<Long> one : running) {
                failed += one.get();
            }
            return failed;
        } finally {
            threads.shutdownNow();
        }
    }
}
