package io.braid.perf.groups;

import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Timing;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.ClusterBenchmark;
import io.braid.perf.wire.Connection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code braid perf groups many}: measures the cost of many groups and their heartbeats. */
@Command(
        name = "many",
        description = "Form many single-member KIP-848 groups on one broker, then send their heartbeats in turn."
                + " Uses raw requests over one connection, with 16 in flight.")
final class ManyCommand extends ClusterBenchmark {

    @Option(names = "--groups", description = "Number of groups.")
    private int groups = 1_000;

    @Option(names = "--partitions", description = "Partitions of the subscribed topic.")
    private int partitions = 10;

    @Mixin
    private Timing time = new Timing(3, 10);

    @Override
    protected void run() throws Exception {
        ResultLine line = line("groups-many").put("groups", groups).put("partitions", partitions);
        String topic = createTopic(partitions);
        List<HeartbeatMember> members = IntStream.range(0, groups)
                .mapToObj(i -> new HeartbeatMember(topic + "-" + i, topic))
                .toList();
        try (Connection connection = new Connection(cluster.address(spec), cluster.brokers())) {
            connection.awaitCoordinators(
                    CoordinatorType.GROUP,
                    members.stream().map(HeartbeatMember::group).toList());
            measure(new HeartbeatLoad(connection, members), line);
            print(line);
        }
    }

    private void measure(HeartbeatLoad load, ResultLine line) throws Exception {
        double joinSeconds = timeWithHeap(line, "heapBytesPerGroup", groups, load::join);
        line.put("joinMs", joinSeconds * 1e3).put("joinsPerS", groups / joinSeconds);
        load.beat(TimeUnit.SECONDS.toNanos(time.warmUpSeconds), new LatencyRecorder());
        LatencyRecorder took = new LatencyRecorder();
        UsageWindow window = UsageWindow.start(cluster.pids());
        long beats = load.beat(TimeUnit.SECONDS.toNanos(time.seconds), took);
        UsageWindow.Usage usage = window.stop();
        line.put("heartbeats", beats)
                .put("heartbeatsPerS", beats / usage.seconds())
                .put("cpuMicrosPerHeartbeat", usage.brokerCpuSeconds() * 1e6 / beats);
        took.putInto(line, "");
    }
}
