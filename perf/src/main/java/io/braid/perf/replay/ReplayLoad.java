package io.braid.perf.replay;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.ChildProcess;
import io.braid.perf.measure.OneOf;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.ClusterBenchmark;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import picocli.CommandLine.Option;

/** The options and steps that the replay commands share. */
abstract class ReplayLoad extends ClusterBenchmark {
    /** The maximum overhead of a record without a key and headers, in a batch of up to 1 MiB. */
    private static final int RECORD_OVERHEAD = 13;

    private static final long MAX_ENCODED_BYTES = 256 << 20;

    @Option(
            names = "--limit",
            description = "Measure the machine's limit: start a minimal server that only appends to temporary"
                    + " files and reads them with sendfile, and use it instead of a broker.")
    private boolean limit;

    @Range(min = JsonValues.MIN_BYTES, max = 1_000_000)
    @Option(names = "--size", paramLabel = "BYTES", description = "Size of each JSON value.")
    int size = 1024;

    @Range(min = 1 << 10, max = 1 << 20)
    @Option(
            names = "--batch",
            paramLabel = "BYTES",
            description = "Batch size before compression, from 1024 to 1048576.")
    private int batchBytes = 128 << 10;

    @Range(max = 64)
    @Option(
            names = "--batches",
            paramLabel = "N",
            description = "Maximum batches per Produce request, one per partition.")
    private int batches = 1;

    @OneOf({"none", "gzip", "snappy", "lz4", "zstd"})
    @Option(names = "--compression", paramLabel = "CODEC", description = "Codec: none, gzip, snappy, lz4 or zstd.")
    private String compression = "none";

    @Range(max = 2_000)
    @Option(names = "--partitions", paramLabel = "N", description = "Partitions, divided among the connections.")
    private int partitions = 16;

    @Range(max = Short.MAX_VALUE)
    @Option(names = "--replicas", paramLabel = "N", description = "Replication factor.")
    private int replicas = 1;

    @Range(max = 64)
    @Option(names = "--connections", paramLabel = "N", description = "Connections per broker.")
    private int connections = 4;

    @Range(max = 86_400)
    @Option(names = "--seconds", description = "Measurement time.")
    int seconds = 10;

    @Range(min = 0, max = 86_400)
    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Warm-up time.")
    int warmUpSeconds = 5;

    @Option(names = "--gb", description = "Maximum data to write per step, after compression.")
    private double gb = 2;

    /** Returns the name of the workload in the result line. */
    abstract String workload();

    abstract void warmUp(Generator generator) throws IOException, InterruptedException;

    abstract Traffic measure(Generator generator) throws IOException, InterruptedException;

    /** Adds the results that only this load has. */
    void putDetails(ResultLine line) {}

    @Override
    protected final void run() throws IOException, InterruptedException {
        validate();
        long encodedBytes = (long) partitions * shape().records() * size;
        require(
                encodedBytes <= MAX_ENCODED_BYTES,
                "one batch per partition needs " + encodedBytes + " bytes, but the limit is " + MAX_ENCODED_BYTES
                        + "; reduce --partitions or --batch");
        if (limit) {
            try (ChildProcess server = LimitServer.spawn(partitions)) {
                int port = Integer.parseInt(server.requestLine().join());
                var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
                ResultLine line = new ResultLine(workload()).put("broker", "limit");
                replay(line, "perf-replay", Collections.nCopies(partitions, address), List.of(server.pid()));
            }
        } else {
            ResultLine line = line(workload());
            String topic = createReadyTopic(partitions, replicas);
            replay(line, topic, AdminCalls.leaders(admin(), topic), cluster.pids());
        }
    }

    private void replay(ResultLine line, String topic, List<InetSocketAddress> leaders, List<Long> pids)
            throws IOException, InterruptedException {
        try (Generator generator = new Generator()) {
            RequestShape shape = shape();
            List<Assignment> assignments = Assignment.of(topic, leaders, connections);
            putSettings(line, shape, assignments.size());
            generator.connect(assignments, shape);
            UsageWindow.start(pids).stop(); // Loads its classes before the measurement.
            warmUp(generator);
            log("measuring");
            double jitBefore = ProcessStats.jitCpuSeconds(pids);
            UsageWindow window = UsageWindow.start(pids);
            Traffic traffic = measure(generator);
            UsageWindow.Usage usage = window.stop();
            double jit = Math.max(0, ProcessStats.jitCpuSeconds(pids) - jitBefore);
            putResults(line, traffic, usage);
            line.put("jitPercentOfCpu", 100 * jit / usage.brokerCpuSeconds());
            generator.verifyEndOffsets();
            print(line);
        }
    }

    void validate() {

        if (limit) {
            rejectWith("--limit", "--bootstrap", "--command-config", "--broker", "--pid", "--replicas");
        } else {
            require(cluster.brokers().plain(), "replay supports only security.protocol=PLAINTEXT");
        }
    }

    final void rejectWith(String option, String... others) {
        for (String other : others) {
            require(
                    !spec.commandLine().getParseResult().hasMatchedOption(other),
                    other + " cannot be combined with " + option);
        }
    }

    RequestShape shape() {
        int records = (batchBytes - DefaultRecordBatch.RECORD_BATCH_OVERHEAD) / (size + RECORD_OVERHEAD);
        return new RequestShape(
                size, Math.max(1, records), batches, Compression.of(compression).build());
    }

    final long maxBytes() {
        return (long) (gb * 1e9);
    }

    private void putSettings(ResultLine line, RequestShape shape, int openConnections) {
        line.put("client", "replay")
                .put("size", size)
                .put("recordsPerBatch", shape.records())
                .put("batches", shape.batches())
                .put("compression", compression)
                .put("partitions", partitions)
                .put("replicas", replicas)
                .put("connections", openConnections);
    }

    private void putResults(ResultLine line, Traffic traffic, UsageWindow.Usage usage) {
        long bytes = traffic.records() * size;
        line.putRate(traffic.records(), usage.seconds())
                .put("requestsPerS", traffic.requests() / usage.seconds())
                .put("mbPerS", bytes / 1e6 / usage.seconds())
                .put("wireMbPerS", traffic.wireBytes() / 1e6 / usage.seconds());
        putDetails(line);
        usage.putInto(line, traffic.records(), bytes);
    }
}
