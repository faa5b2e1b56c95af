package io.braid.perf.groups;

import io.braid.perf.measure.BrokerOptions;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.wire.Connection;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code braid perf groups many}: measures the cost of many groups and their heartbeats. */
@Command(
        name = "many",
        description = "Form many single-member KIP-848 groups on one broker, then send their heartbeats in turn."
                + " Uses raw requests over one connection, with 16 in flight.")
final class ManyCommand extends PerfCommand {

    @Mixin
    private BrokerOptions options;

    @Option(names = "--groups", defaultValue = "1000", description = "Number of groups (default: ${DEFAULT-VALUE}).")
    private int groups;

    @Option(
            names = "--partitions",
            defaultValue = "10",
            description = "Partitions of the subscribed topic (default: ${DEFAULT-VALUE}).")
    private int partitions;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "3",
            description = "Warm-up time (default: ${DEFAULT-VALUE}).")
    private int warmUpSeconds;

    @Option(names = "--seconds", defaultValue = "10", description = "Measurement time (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Override
    public Integer call() throws Exception {
        require(
                groups >= 1 && partitions >= 1 && seconds >= 1 && warmUpSeconds >= 0,
                "--groups, --partitions and --seconds must be positive; the warm-up must not be negative");
        String run = "many-" + Long.toString(System.nanoTime(), 36);
        Map<String, Object> client = options.brokers().forKafka();
        try (Admin admin = Admin.create(client)) {
            ResultLine line =
                    options.line("groups-many", admin).put("groups", groups).put("partitions", partitions);
            admin.createTopics(List.of(new NewTopic(run, Optional.of(partitions), Optional.empty())))
                    .all()
                    .get(60, TimeUnit.SECONDS);
            List<HeartbeatMember> members = IntStream.range(0, groups)
                    .mapToObj(i -> new HeartbeatMember(run + "-" + i, run))
                    .toList();
            try (HeartbeatLoad load =
                    new HeartbeatLoad(new Connection(options.address(spec), options.brokers()), members)) {
                measure(load, line);
            }
            admin.deleteTopics(List.of(run)).all().get(60, TimeUnit.SECONDS);
            print(line);
        }
        return 0;
    }

    private void measure(HeartbeatLoad load, ResultLine line) throws IOException, InterruptedException {
        load.awaitCoordinators();
        Optional<Long> heapBefore = options.heapAfterGc();
        long startedNs = System.nanoTime();
        load.join();
        double joinSeconds = (System.nanoTime() - startedNs) / 1e9;
        line.put("joinMs", joinSeconds * 1e3).put("joinsPerS", groups / joinSeconds);
        Optional<Long> heapAfter = options.heapAfterGc();
        if (heapBefore.isPresent() && heapAfter.isPresent()) {
            line.put("heapBytesPerGroup", (double) (heapAfter.get() - heapBefore.get()) / groups);
        }
        load.beat(TimeUnit.SECONDS.toNanos(warmUpSeconds), new LatencyRecorder());
        LatencyRecorder took = new LatencyRecorder();
        UsageWindow window = UsageWindow.start(options.pids());
        long beats = load.beat(TimeUnit.SECONDS.toNanos(seconds), took);
        UsageWindow.Usage usage = window.stop();
        line.put("heartbeats", beats)
                .put("heartbeatsPerS", beats / usage.seconds())
                .put("cpuMicrosPerHeartbeat", usage.brokerCpuSeconds() * 1e6 / beats);
        took.putInto(line, "");
    }
}
