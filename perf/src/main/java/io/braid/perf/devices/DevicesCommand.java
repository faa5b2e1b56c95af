package io.braid.perf.devices;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.BrokerMemory;
import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Timing;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.ClusterBenchmark;
import io.braid.perf.measure.load.RecordValues;
import io.braid.perf.wire.BoringSslContext;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code braid perf devices}: measures many connections that each send one small record per second. */
@Command(
        name = "devices",
        description = {
            "Measure many connections that each send one small record per second, evenly spaced, with acks=all.",
            "Prints a JSON line with acknowledgment latency and, with --pid, broker CPU per record and memory per"
                    + " connection. Supports PLAINTEXT, and SSL without client certificates."
        })
public final class DevicesCommand extends ClusterBenchmark {
    private static final int MAX_SIZE = 8 << 10;

    /** One connection in this many is open before the first memory measurement. */
    private static final int BASELINE_DIVISOR = 20;

    @Range(min = 2)
    @Option(names = "--connections", paramLabel = "N", description = "Connections; must be below ulimit -n.")
    private int connections = 10_000;

    @Range(min = RecordValues.MIN_BYTES, max = MAX_SIZE)
    @Option(names = "--size", paramLabel = "BYTES", description = "Value size.")
    private int size = 100;

    @Option(names = "--partitions", paramLabel = "N", description = "Partitions; each connection writes to one.")
    private int partitions = 16;

    @Option(names = "--replicas", paramLabel = "N", description = "Replication factor.")
    private int replicas = 1;

    @Mixin
    private Timing time = new Timing(30, 15);

    @Override
    protected void run() throws IOException, InterruptedException {
        Optional<SslContext> tls = tls(cluster.brokers());
        ResultLine line = line(spec.name())
                .put("client", "devices")
                .put("connections", connections)
                .put("tls", tls.isPresent())
                .put("size", size)
                .put("partitions", partitions)
                .put("replicas", replicas);
        try (Devices devices = new Devices(targets(createReadyTopic(partitions, replicas)), tls)) {
            measure(devices, line);
            print(line);
        }
    }

    private Optional<SslContext> tls(Brokers brokers) throws IOException {
        String protocol = brokers.forKafka()
                .getOrDefault("security.protocol", "PLAINTEXT")
                .toString();
        if (protocol.equalsIgnoreCase("PLAINTEXT")) {
            return Optional.empty();
        }
        require(protocol.equalsIgnoreCase("SSL"), "security.protocol must be PLAINTEXT or SSL, but is " + protocol);
        Optional<SslContext> tls = BoringSslContext.of(brokers);
        require(tls.isPresent(), "SSL requires BoringSSL, host name verification and no client certificate");
        return tls;
    }

    private List<Devices.Target> targets(String topic) {
        byte[] value = new RecordValues(size).next(0, 0);
        List<InetSocketAddress> leaders = AdminCalls.leaders(admin(), topic);
        return IntStream.range(0, partitions)
                .mapToObj(i -> new Devices.Target(leaders.get(i), DeviceRequests.produce(topic, i, value)))
                .toList();
    }

    /**
     * Starts with a few connections at the full rate, so that loaded classes and buffer pools are part of the baseline.
     * Each connection sends only one record between the memory measurements, so that log indexes hardly grow.
     */
    private void measure(Devices devices, ResultLine line) throws IOException, InterruptedException {
        int baseline = Math.max(1, connections / BASELINE_DIVISOR);
        long halfWarmUp = (long) connections * time.warmUpSeconds / 2;
        log("warming up");
        devices.growTo(baseline);
        devices.send(halfWarmUp, connections);
        BrokerMemory before = BrokerMemory.of(cluster.pids());
        log("opening " + connections + " connections");
        devices.growTo(connections);
        devices.send(connections, connections);
        BrokerMemory.of(cluster.pids()).putGrowth(line, before, connections - baseline);
        devices.send(halfWarmUp, connections);

        log("measuring");
        long faultsBefore = ProcessStats.pageFaults(cluster.pids());
        UsageWindow window = UsageWindow.start(cluster.pids());
        LatencyRecorder latencies = devices.send((long) connections * time.seconds, connections);
        UsageWindow.Usage usage = window.stop();
        if (!cluster.pids().isEmpty()) {
            line.put("pageFaultsPerS", (ProcessStats.pageFaults(cluster.pids()) - faultsBefore) / usage.seconds());
        }
        long records = latencies.count();
        line.putRate(records, usage.seconds());
        latencies.putInto(line, "");
        usage.putInto(line, records, records * size);
        line.putAll(ProcessStats.processes(cluster.pids()));
    }
}
