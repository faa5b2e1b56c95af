package io.braid.perf.groups;

import io.braid.perf.measure.CoordinatorCommand;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.wire.Connection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf groups many}: measures the cost of many groups and their heartbeats. */
@Command(
        name = "many",
        description = "Form many single-member KIP-848 groups on one broker, then send their heartbeats in turn."
                + " Uses raw requests over one connection, with 16 in flight.")
final class ManyCommand extends CoordinatorCommand {

    @Option(names = "--groups", description = "Number of groups.")
    private int groups = 1_000;

    @Option(names = "--partitions", description = "Partitions of the subscribed topic.")
    private int partitions = 10;

    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Warm-up time.")
    private int warmUpSeconds = 3;

    @Option(names = "--seconds", description = "Measurement time.")
    private int seconds = 10;

    @Override
    public Integer call() throws Exception {
        require(
                groups >= 1 && partitions >= 1 && seconds >= 1 && warmUpSeconds >= 0,
                "--groups, --partitions and --seconds must be positive; the warm-up must not be negative");
        return report(this::measure);
    }

    private boolean measure(ResultLine line) throws Exception {
        line.put("groups", groups).put("partitions", partitions);
        createTopic(partitions);
        List<HeartbeatMember> members = IntStream.range(0, groups)
                .mapToObj(i -> new HeartbeatMember(run + "-" + i, run))
                .toList();
        try (Connection connection = new Connection(options.address(spec), options.brokers())) {
            connection.awaitCoordinators(
                    CoordinatorType.GROUP,
                    members.stream().map(HeartbeatMember::group).toList());
            measure(new HeartbeatLoad(connection, members), line);
            return true;
        }
    }

    private void measure(HeartbeatLoad load, ResultLine line) throws Exception {
        double joinSeconds = timeWithHeap(line, "heapBytesPerGroup", groups, load::join);
        line.put("joinMs", joinSeconds * 1e3).put("joinsPerS", groups / joinSeconds);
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
